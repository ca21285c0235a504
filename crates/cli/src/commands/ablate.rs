//! `ablate`: disables each rule in turn, and shows which invariants detect it.

use crate::commands::search::{LengthOption, not_reproduced, of_ablation};
use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::{print, print_json};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, interrupt, parse};
use crate::report::survey;
use crate::report::{Finding, fixed_in_words};
use clap::Args;
use highwater_base::text::{counted, expected, table};
use highwater_engine::model::{Checked, Rule, ablated, rules_on};
use highwater_engine::scenario::Found;
use highwater_engine::search::{Ablation, SequenceOptions, ablate_telling};
use highwater_registry::Registration;
use highwater_render::Picture;
use highwater_types::PropertyId;
use indicatif::ProgressBar;
use serde_json::{Value, json};
use std::ops::RangeInclusive;
use std::path::PathBuf;

/// Disable each rule in turn, and show which invariant needs it
#[derive(Args, Debug)]
#[command(after_help = "\
Prints a matrix of disabled rules and violated invariants. Each cell is the length of the shortest counterexample found.
0: even without operations, the write that tests recovery fails.

Exit code 0 if every rule is needed by some invariant, 1 if one is not, 2 for bad input or if an invariant is violated
even with all rules, 3 if the check was incomplete, 4 if the model is not deterministic, 130 if interrupted.

Examples:
  highwater ablate
  highwater ablate --html pages
  highwater ablate --json")]
pub(crate) struct Ablate {
    /// Disable only these rules, each in turn; see `list rules` [default: all]
    #[arg(long = "rule", value_name = "RULES", value_delimiter = ',', value_parser = parse::name)]
    rules: Vec<String>,

    /// Run at most N sequences for each rule
    #[arg(long, default_value = "1000000", value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    sequences: u64,

    #[command(flatten)]
    length: LengthOption,

    /// Seed of all sequences
    #[arg(long, default_value = "0", value_name = "N")]
    seed: u64,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write the shortest scenario for each rule into this folder
    #[arg(long, default_value = "findings", value_name = "DIR")]
    out: PathBuf,

    /// Write the matrix (ablate.html) and a page for each scenario into this folder
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,

    /// Print JSON: `{guards: [{name, statement, caught_by, ops, file, violates, sequences, lengths}], interrupted, fixed}`
    #[arg(long)]
    json: bool,
}

/// The row of a rule in the matrix.
struct Row<M: Checked> {
    name: &'static str,
    statement: &'static str,
    ablation: Ablation<M>,
    lengths: RangeInclusive<u32>,
    file: Option<PathBuf>,
}

impl Ablate {
    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let model = given.configure(registered.strict.clone())?;
        let rules = self.asked_for(&model)?;
        require_writable(&self.out)?;
        Pages::require_folder(self.html.as_deref(), "ablate.html")?;
        interrupt::listen()?;
        let pool = thread_pool(self.threads)?;
        let rows = pool.install(|| self.rows(registered, &model, &rules))?;
        let is_missed = |row: &&Row<M>| row.ablation.shortest.is_empty();
        let missed = rows.iter().filter(is_missed).count();
        let gave_up = rows.iter().filter(is_missed).all(|row| row.ablation.undecided > 0);
        let examined = rows.len();
        let all = rules.len();
        let guards: Vec<_> = rows.iter().map(Row::json).collect();
        let fixed = model.fixed_parameters().to_json();
        let json = json!({ "guards": guards, "interrupted": examined < all, "fixed": fixed });
        if self.json {
            print_json(&json)?;
        } else {
            print(&text(&model, &rows))?;
            if examined < all {
                print(&format!("interrupted: {examined} of {all} rules examined\n"))?;
            }
        }
        self.write_pages(&model, &rows, &json)?;
        Ok(match missed {
            _ if examined < all => Exit::Interrupted,
            0 => Exit::Clean,
            1.. if gave_up => Exit::Undecided,
            1.. => Exit::Violated,
        })
    }

    /// Writes the matrix and the scenarios as pages, if `--html` is given.
    fn write_pages<M: Checked>(
        &self,
        model: &M,
        rows: &[Row<M>],
        result: &Value,
    ) -> Result<(), Failed> {
        let Some(folder) = &self.html else { return Ok(()) };
        let (mut pages, list) = (Pages::default(), folder.join("ablate.html"));
        let mut found = Vec::new();
        for row in rows {
            let Some(((_, shrunk), file)) = row.ablation.caught_by().zip(row.file.as_deref())
            else {
                continue;
            };
            let finding = Finding::new(&shrunk.case, None);
            found.push((row.name, pages.add_of(&list, file, Picture::of(&finding.file))?));
        }
        let survey = survey::of_ablation(&model.title(), result, &found);
        pages.add(list, &survey)?;
        pages.publish(!self.json)
    }

    /// The rules that `--rule` selects; by default all.
    fn asked_for<M: Checked>(&self, model: &M) -> Result<Vec<Rule<M>>, Failed> {
        let mut rules = rules_on(model);
        let is_known = |name: &&String| rules.iter().any(|rule| rule.name() == *name);
        if let Some(foreign) = self.rules.iter().find(|name| !is_known(name)) {
            let expected = expected(foreign, rules.iter().map(Rule::name));
            let of = model.title();
            return Err(Failed::from(format!("--rule: {of} has no rule {foreign:?}; {expected}")));
        }
        if rules.is_empty() {
            return Err(Failed::from(format!(
                "{} has no rules to disable; `list rules` names the models that have some",
                model.title()
            )));
        }
        rules.retain(|rule| {
            self.rules.is_empty() || self.rules.iter().any(|name| name == rule.name())
        });
        Ok(rules)
    }

    fn rows<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
        rules: &[Rule<M>],
    ) -> Result<Vec<Row<M>>, Failed> {
        let progress = of_ablation(rules.len() as u64);
        self.require_clean(registered, model, &progress)?;
        let mut rows = Vec::new();
        for rule in rules {
            let without = ablated(model, rule).map_err(|bad| {
                Failed::from(format!("{} without {}: {}", model.title(), rule.name(), bad.reason))
            })?;
            let tell = |sequences| {
                progress.set_message(format!("{}, {sequences} sequences", rule.name()));
            };
            let (ablation, lengths) = self.search(registered, &without, self.sequences, tell)?;
            let file = match ablation.caught_by() {
                None => None,
                Some((_, shrunk)) => {
                    let sequence = shrunk.candidate.sequence;
                    let found = Found { seed: self.seed, sequence };
                    let file = Finding::new(&shrunk.case, Some(found)).save(&self.out);
                    Some(file.map_err(|error| {
                        Failed::from(format!("{}: {error}", self.out.display()))
                    })?)
                }
            };
            if ablation.is_interrupted {
                break;
            }
            let (name, statement) = (rule.name(), rule.statement());
            rows.push(Row { name, statement, ablation, lengths, file });
            progress.inc(1);
        }
        progress.finish_and_clear();
        Ok(rows)
    }

    /// Refuses a model that already has violations, because removing a rule from it would show nothing.
    fn require_clean<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
        progress: &ProgressBar,
    ) -> Result<(), Failed> {
        let tell = |sequences| progress.set_message(format!("all enabled, {sequences} sequences"));
        let (itself, _) = self.search(registered, model, 16_384, tell)?;
        match itself.caught_by() {
            None => Ok(()),
            Some((property, _)) => Err(Failed::from(format!(
                "{} itself violates {}, so ablation would show nothing; choose a variant that is clean",
                model.title(),
                property.name()
            ))),
        }
    }

    fn search<M: Checked>(
        &self,
        registered: &Registration<M>,
        model: &M,
        sequences: u64,
        tell: impl Fn(u64),
    ) -> Result<(Ablation<M>, RangeInclusive<u32>), Failed> {
        tell(0);
        let go_on = || !interrupt::is_requested();
        let (source, lengths) = self.length.source(registered, model, SequenceOptions::default());
        let ablation = ablate_telling(&source, self.seed, sequences, model.usual(), go_on, tell);
        let ablation = ablation.map_err(|(target, one)| not_reproduced(target, one, self.seed))?;
        // Only a sequence in which the model breaks its contract ends a search this early.
        if ablation.shortest.is_empty()
            && !ablation.is_interrupted
            && ablation.sequences < sequences
        {
            let why = format!(
                "{}, sequence {} of seed {}: the model is faulty, such as not deterministic; \
                 `search --check-determinism` with these rules shows where",
                model.title(),
                ablation.sequences,
                self.seed
            );
            return Err(Failed(why, Exit::Nondeterministic));
        }
        Ok((ablation, lengths))
    }
}

impl<M: Checked> Row<M> {
    fn json(&self) -> Value {
        let caught = self.ablation.caught_by();
        let violates = self.ablation.shortest.iter().map(|(property, shrunk)| {
            (property.name().to_owned(), json!(shrunk.case.scenario.operations.len()))
        });
        json!({
            "name": self.name,
            "statement": self.statement,
            "caught_by": caught.map(|(property, _)| property.name().to_owned()),
            "ops": caught.map(|(_, shrunk)| shrunk.case.scenario.operations.len()),
            "file": self.file.as_ref().map(|file| file.display().to_string()),
            "violates": violates.collect::<serde_json::Map<_, _>>(),
            "sequences": self.ablation.sequences,
            "lengths": [self.lengths.start(), self.lengths.end()],
        })
    }
}

/// The matrix. Columns are numbered, since the names of invariants are long.
fn text<M: Checked>(model: &M, rows: &[Row<M>]) -> String {
    let is_hit =
        |property: &PropertyId| rows.iter().any(|row| row.ablation.shortest.contains_key(property));
    let columns: Vec<_> = model.properties().into_iter().filter(is_hit).collect();
    let numbers = (1..=columns.len()).map(|number| number.to_string());
    let mut lines = vec![["without".to_owned()].into_iter().chain(numbers).collect()];
    for row in rows {
        let cells = columns.iter().map(|property| {
            let shrunk = row.ablation.shortest.get(property);
            shrunk
                .map_or("·".to_owned(), |shrunk| shrunk.case.scenario.operations.len().to_string())
        });
        let mark = match &row.ablation {
            one if !one.shortest.is_empty() => "",
            one if one.undecided > 0 => " UNDECIDED",
            _ => " NOT CAUGHT",
        };
        lines.push([format!("{}{mark}", row.name)].into_iter().chain(cells).collect());
    }
    let legend = columns
        .iter()
        .zip(1..)
        .map(|(property, number)| format!("  {number:>2}  {}\n", property.name()));
    let missed: Vec<_> = rows.iter().filter(|row| row.ablation.shortest.is_empty()).collect();
    let tried = missed.iter().map(|Row { name, ablation, lengths, .. }| {
        let (sequences, min, max) = (counted(ablation.sequences, "sequence"), lengths.start(), lengths.end());
        format!("without {name}: nothing found in {sequences}, lengths {min} to {max}; see --sequences and --ops\n")
    });
    format!(
        "{}\ncells: operations in the shortest violation found; columns:\n{}\n{}{} of {} rules caught{}\n",
        table(&lines),
        legend.collect::<String>(),
        tried.collect::<String>(),
        rows.len() - missed.len(),
        rows.len(),
        fixed_in_words(&model.fixed_parameters().to_json().into())
    )
}
