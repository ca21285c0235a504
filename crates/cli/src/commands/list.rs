//! The command `list`.

use crate::lab::output::{print, print_json};
use crate::lab::{Exit, Failed, Lab};
use clap::{Args, ValueEnum};
use highwater_engine::model::{Checked, Class, choice_for};
use highwater_registry::Registration;
use highwater_types::Selection;
use serde_json::json;

/// List models, variants, rules, invariants, operations or profiles
#[derive(Args, Debug)]
#[command(after_help = "\
Exit code 0, or 2 for bad input.

Examples:
  highwater list invariants
  highwater list operations --json")]
pub(crate) struct List {
    /// What to list
    what: Option<Listing>,

    /// List only what this model has [default: all models]
    #[arg(long)]
    model: Option<String>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum, Debug)]
pub(crate) enum Listing {
    Models,
    Variants,
    /// Rules that --without disables
    Rules,
    Invariants,
    Operations,
    Profiles,
}

/// A name with its description.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Row {
    name: &'static str,
    statement: String,
}

impl List {
    pub(crate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        let rows = self.rows(self.what.ok_or_else(nothing_to_list)?, lab)?;
        if self.json {
            let rows: Vec<_> = rows
                .iter()
                .map(|Row { name, statement }| json!({"name": name, "statement": statement}))
                .collect();
            print_json(&json!(rows))?;
        } else {
            let width = rows.iter().map(|row| row.name.len()).max().unwrap_or(0);
            let lines = rows.iter().map(|Row { name, statement }| {
                format!("{}\n", format!("{name:width$}  {statement}").trim_end())
            });
            print(&lines.collect::<String>())?;
        }
        Ok(Exit::Clean)
    }

    fn rows(&self, what: Listing, lab: &Lab) -> Result<Vec<Row>, Failed> {
        if let Some(name) = &self.model {
            if what == Listing::Models {
                return Err(Failed::from(
                    "--model: `list models` is about all models; leave the option out",
                ));
            }
            let unknown = || Failed::from(format!("--model: {}", lab.unknown_model(name)));
            let rows = rows_of(lab.registered_as(name).ok_or_else(unknown)?, what);
            // Every model has a list of rules, though it may be empty.
            if rows.is_empty() && matches!(what, Listing::Variants | Listing::Profiles) {
                let what = format!("{what:?}").to_lowercase();
                return Err(Failed::from(format!("--model: the model {name} has no {what}")));
            }
            return Ok(rows);
        }
        Ok(merged(lab, what))
    }
}

/// The error for a missing topic. Clap's own does not list the topics.
fn nothing_to_list() -> Failed {
    let topics = Listing::value_variants().iter().filter_map(Listing::to_possible_value);
    let topics: Vec<_> = topics.map(|topic| topic.get_name().to_owned()).collect();
    Failed::from(format!("WHAT is missing; expected one of {}", topics.join(", ")))
}

/// The rows of all models, without repetition. A row ends with the names of the models that have it, unless the first
/// model is among them.
fn merged(lab: &Lab, what: Listing) -> Vec<Row> {
    let mut rows: Vec<(Row, Vec<usize>)> = Vec::new();
    for (model, registered) in lab.models.iter().enumerate() {
        for row in rows_of(registered, what) {
            match rows.iter_mut().find(|(known, _)| *known == row) {
                Some((_, of)) => of.push(model),
                None => rows.push((row, vec![model])),
            }
        }
    }
    let told = |(row, of): (Row, Vec<usize>)| {
        if what == Listing::Models || of.contains(&0) {
            return row;
        }
        Row { statement: format!("{} [{}]", row.statement, families(lab, &of)), ..row }
    };
    rows.into_iter().map(told).collect()
}

/// The names of these models. If all models of a family are among them, the family is named instead.
fn families(lab: &Lab, of: &[usize]) -> String {
    let mut names: Vec<String> = Vec::new();
    for &model in of {
        let family = lab.models[model].family();
        let is_of_family = |member: &usize| lab.models[*member].family() == family;
        let mut all = (0..lab.models.len()).filter(is_of_family);
        let is_whole = all.all(|member| of.contains(&member));
        let name =
            if is_whole { family.trim_start_matches("the ") } else { lab.models[model].name() };
        if names.iter().all(|known| known != name) {
            names.push(name.to_owned());
        }
    }
    names.join(", ")
}

/// Names an option with which `holds` holds for the model. `None` if there is none.
fn option_for<M: Checked>(model: &M, holds: impl Fn(&M) -> bool) -> Option<String> {
    let (parameter, choice) = choice_for(model, holds)?;
    Some(format!("only with --{} {choice}", parameter.option()))
}

/// The rows that a model contributes to a list.
fn rows_of<M: Checked>(registered: &Registration<M>, what: Listing) -> Vec<Row> {
    let model = &registered.model;
    let facts = model.facts();
    let row = |name: &'static str, statement: &str| Row { name, statement: statement.to_owned() };
    match what {
        Listing::Models => vec![row(model.name(), &registered.statement)],
        Listing::Variants => {
            registered.variants.iter().map(|(name, says)| row(name, says)).collect()
        }
        Listing::Profiles => {
            registered.sequences.profiles.iter().map(|one| row(one.name, one.purpose)).collect()
        }
        Listing::Rules => {
            let told = model.rules().into_iter().filter_map(|rule| {
                let has = |model: &M| rule.is_on(model).is_some();
                let note = match rule.note() {
                    note if has(&registered.strict) => note.to_owned(),
                    _ => option_for(&registered.strict, has)?,
                };
                let note = if note.is_empty() { note } else { format!(" [{note}]") };
                Some(row(rule.name(), &format!("{}{note}", rule.statement())))
            });
            told.collect()
        }
        Listing::Invariants => {
            let usual = model.usual().or(model.must_be_seen());
            let told = model.properties().into_iter().map(|one| {
                if Selection::only(one).and(usual).is_empty() {
                    let is_usual = |it: &M| !Selection::only(one).and(it.usual()).is_empty();
                    let by_name = || format!("checked only with --invariant {}", one.name());
                    let only = option_for(model, is_usual).unwrap_or_else(by_name);
                    return Row {
                        name: one.name(),
                        statement: format!("{} [optional: {only}]", one.statement()),
                    };
                }
                Row { name: one.name(), statement: one.statement().to_owned() }
            });
            told.collect()
        }
        Listing::Operations => {
            let (kinds, statements) = (facts.kinds, facts.statements);
            let kinds = kinds.iter().enumerate();
            let kinds = kinds.map(|(kind, name)| row(name, statements.get(kind).unwrap_or(&"")));
            let classes = facts.classes.iter().enumerate();
            let classes = classes.filter(|(_, class)| !facts.kinds.contains(class));
            let classes = classes.map(|(number, class)| {
                row(
                    class,
                    &format!(
                        "explore --operations only: {}",
                        (facts.describe_class)(Class(number))
                    ),
                )
            });
            kinds.chain(classes).collect()
        }
    }
}
