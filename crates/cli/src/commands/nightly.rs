//! `nightly`: runs all checks within a time budget.

mod configuration;
mod stored;
mod summary;
mod text;
mod totals;

use crate::lab::options::{ModelArguments, thread_pool};
use crate::lab::output::{error, print, print_json, warn_of_overflow};
use crate::lab::{Exit, Failed, Lab, interrupt, parse};
use crate::nightly::{FuzzPlan, Journal, Plan, quarter_of};
use crate::regression::{SimilarOption, Suite, scenarios_below};
use crate::report::unshrunk;
use crate::report::{NightlyResult, NightlyVerdict, Stage};
use clap::Args;
use configuration::Configuration;
use highwater_base::stop;
use highwater_engine::model::{Model, rules_off};
use highwater_engine::result::Verdict;
use highwater_engine::watch::{self, Unfinished};
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use highwater_render::Picture;
use indicatif::ProgressBar;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::sync::Once;
use std::time::Duration;
use summary::Summaries;
use text::Text;

/// Run all checks within a time budget, and summarize them
#[derive(Args, Debug)]
#[command(after_help = "\
Replays stored scenarios, searches as `search` does and with every profile, disables each rule in turn, and runs the
fuzz targets. Searches get half of --for, or all if nothing is fuzzed; regression tests take up to a quarter of that.
Rules without a stored counterexample take at most --for again (at least 10s). After a finding, the search for hidden causes takes at most a quarter of --for instead (at least
5s), and shrinking --shrink-for. Building fuzz targets takes extra time. A stage that has nothing to check is left out.

It checks the corrected variant of a built-in model, and a program with its own rules and its workarounds. If that has smaller bounds than `search`, it searches with both.

--out receives summary.md, summary.json (highwater-nightly/1), index.html, findings/ with a scenario for each distinct
violation, the logs of the fuzz targets, and artifacts/ of libFuzzer. A violation is saved at once, and the summaries say
`incomplete` until the end, so a killed run loses nothing. Files that Highwater has not written are never replaced.

Exit code 0 if all checks are clean, 1 if there are findings, 2 for bad input, 3 if a check could not run (for
example without cargo-fuzz, unless --no-fuzz is given), 130 if interrupted before anything was found.

Examples:
  highwater nightly --out out --for 60s
  highwater nightly --out out --for 30m --regression regressions
  highwater nightly --out out --for 40m --shard 2/4 --seed 20260101
  highwater nightly --out out --for 60s --no-fuzz")]
pub(crate) struct Nightly {
    /// Write all results into this folder
    #[arg(long, value_name = "DIR")]
    out: PathBuf,

    /// Run searches and fuzz targets for this time, as in 90s, 10m, 2h
    #[arg(long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Duration,

    /// End the searches early: the usual one and each search for further causes after N sequences, the profiles after a
    /// third of that, and each proof after N states
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    sequences: Option<u64>,

    /// Shrink findings for at most this time in all, new ones first [default: a quarter of --for, at least 5s]
    #[arg(long, value_name = "TIME", value_parser = crate::lab::duration)]
    shrink_for: Option<Duration>,

    /// Seed of all sequences [default: a random one]
    #[arg(long, default_value = "random", hide_default_value = true, value_name = "N", value_parser = parse::seed)]
    seed: u64,

    /// Run only part I of N; all parts need the same --seed
    #[arg(long, value_name = "I/N", value_parser = parse::shard, requires = "seed")]
    shard: Option<(u64, u64)>,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Replay the findings in this folder as regression tests: each fails while its bug exists
    #[arg(long, value_name = "DIR")]
    regression: Option<PathBuf>,

    #[command(flatten)]
    similar: SimilarOption,

    /// Folder with `regressions/`, whose files must end as they expect, and the seeds of fuzz targets [default: corpus,
    /// if it exists]
    #[arg(long, value_name = "DIR")]
    corpus: Option<PathBuf>,

    /// Folder of the fuzz crate, with its `corpus/` [default: fuzz, if it exists]
    #[arg(long, value_name = "DIR")]
    fuzz_dir: Option<PathBuf>,

    /// Skip the fuzz targets
    #[arg(long)]
    no_fuzz: bool,

    /// Print all gaps, the stages, and how often each operation was applied and each invariant tested
    #[arg(long, conflicts_with = "json")]
    show_coverage: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Nightly {
    pub(crate) fn run(
        &self,
        registered: &Registration<AnyModel>,
        given: &ModelArguments,
        lab: &Lab,
    ) -> Result<Exit, Failed> {
        let configuration = Configuration::of(registered, given)?;
        let model = &configuration.strict;
        self.require_named_folders()?;
        let fuzz_dir = self.fuzz_dir();
        let has_fuzz_crate = self.fuzz_dir.is_some() || fuzz_dir.join("Cargo.toml").is_file();
        let (pool, progress) = (thread_pool(self.threads)?, ProgressBar::new_spinner());
        let regression_files = self.regression_files(lab)?;
        let proceed = || !interrupt::is_requested() && stop::failure().is_none();
        let say = |line: &str| progress.suspend(|| error(line));
        let suite = Suite {
            files: regression_files.as_deref().unwrap_or_default(),
            lab,
            replay: &|lab, file| stored::regression_test(lab, file, model),
            similar: self.similar.similar,
            time: None,
            proceed: &proceed,
            say: &say,
            on_progress: &|done, all| progress.set_message(format!("{done} of {all} similar runs")),
        };
        let summaries = Summaries::new(&self.out);
        summaries.require_places()?;
        let fuzz = FuzzPlan { project: fuzz_dir.into(), corpora: fuzz_dir.join("corpus") };
        let plan = Plan {
            must_be_clean: rules_off(model) == rules_off(&registered.strict)
                && model.title() == registered.strict.title(),
            model: model.clone(),
            sequences: &registered.sequences,
            codec: &*registered.codec,
            targets: registered.targets,
            replay: &|file| stored::replay(lab, file),
            seed: self.seed,
            duration: self.duration,
            shard: self.shard.unwrap_or((1, 1)),
            out: self.out.clone(),
            corpus: self.corpus().into(),
            fuzz: (has_fuzz_crate && !self.no_fuzz).then_some(fuzz),
            // Fuzz targets start from the corpus, so a project that has them must have one.
            is_corpus_optional: registered.targets.is_empty() || !has_fuzz_crate,
            no_fuzz_reason: if self.no_fuzz {
                "as requested".into()
            } else {
                format!("no fuzz crate in {}; --fuzz-dir names one", fuzz_dir.display())
            },
            wider: configuration.wider.clone(),
            configuration: Some(configuration.stage(registered, given)),
            regression_tests: regression_files.is_some().then_some(suite),
            sequences_max: self.sequences.unwrap_or(u64::MAX),
            shrink_for: self.shrink_for.unwrap_or(quarter_of(self.duration)),
            stored: &|| {
                let pinned = self.corpus().join("regressions");
                stored::scenarios(
                    lab,
                    [&*pinned].into_iter().chain(self.regression.as_deref()),
                    model,
                )
            },
            picture: &|file| lab.read(file).ok().as_ref().map(Picture::of),
            // The end of the nightly run reports a file that cannot be written.
            publish: &|result| drop(summaries.write(result)),
            on_saved: &|invariant, file| say(&unshrunk::announcement(invariant, file)),
        };
        if let Some(folder) = self.folder_of_totals() {
            totals::require_place(plan.widest(), &folder)?;
        }
        interrupt::listen()?;
        let journal = Journal::new(&plan, &proceed);
        let so_far = summaries.path("summary.md").map_or_else(
            || format!("{} cannot be written, so read the result here", self.out.display()),
            |file| format!("the result so far is in {}", file.display()),
        );
        error(&format!("seed {}; {so_far}", self.seed));
        progress.enable_steady_tick(Duration::from_millis(200));
        let end = || {
            progress.finish_and_clear();
            self.report(&journal, &summaries)
        };
        let noted = Once::new();
        let rescue = |step: &Unfinished, may_run: bool| {
            // Reading a scenario starts its nodes, which may block too.
            let run =
                if may_run { stop::fallible(|| step.scenario(model)).flatten() } else { None };
            noted.call_once(|| journal.abandon(step, run.as_ref()));
            if may_run {
                stop::fallible(|| journal.rescue(step));
            }
            Exit::code_of(end())
        };
        watch::trail_all_runs(true);
        let stages = || journal.run(&mut |stage| progress.set_message(stage.to_owned()));
        let night = || pool.install(|| stop::fallible(stages)).transpose();
        watch::rescuing(night, &rescue).inspect_err(|_| progress.finish_and_clear())?;
        end()
    }

    fn corpus(&self) -> &Path {
        self.corpus.as_deref().unwrap_or(Path::new("corpus"))
    }

    fn fuzz_dir(&self) -> &Path {
        self.fuzz_dir.as_deref().unwrap_or(Path::new("fuzz"))
    }

    /// Totals are kept only in projects that have a fuzz folder.
    fn folder_of_totals(&self) -> Option<PathBuf> {
        self.fuzz_dir().is_dir().then(|| self.fuzz_dir().join("corpus"))
    }

    fn regression_files(&self, lab: &Lab) -> Result<Option<Vec<PathBuf>>, Failed> {
        let Some(folder) = &self.regression else { return Ok(None) };
        scenarios_below(folder, &|it| lab.has_written(it)).map(Some).map_err(|error| {
            Failed::from(format!("--regression: {}: cannot be read: {error}", folder.display()))
        })
    }

    /// Refuses a folder that the user has named and that is missing.
    fn require_named_folders(&self) -> Result<(), Failed> {
        let regressions = self.corpus.as_ref().map(|corpus| corpus.join("regressions"));
        for (option, folder) in [("--corpus", &regressions), ("--fuzz-dir", &self.fuzz_dir)] {
            if let Some(folder) = folder.as_ref().filter(|folder| !folder.is_dir()) {
                return Err(Failed::from(format!(
                    "{option}: {}: there is no such folder; create it, or leave out the option",
                    folder.display()
                )));
            }
        }
        Ok(())
    }

    /// Ends the nightly run: writes the pages and the summaries, and prints the result.
    fn report(
        &self,
        journal: &Journal<'_, AnyModel>,
        summaries: &Summaries<'_>,
    ) -> Result<Exit, Failed> {
        if stop::failure().is_some() && !journal.has_finding() {
            // The summaries say `incomplete`, and the host of the program reports its failure.
            return Ok(Exit::BadInput);
        }
        let mut result = journal.end();
        let mut errors = summary::write_pages(&mut result, journal, &self.out);
        if let Some(folder) = self.folder_of_totals() {
            errors.extend(totals::add_earlier_nights(&mut result, journal.widest(), &folder).err());
        }
        let note = |result: &mut NightlyResult, errors: &[Failed]| {
            result.stages.extend(errors.iter().map(|it| Stage::not_run("files", &it.0)));
            result.conclude();
        };
        note(&mut result, &errors);
        // If one summary cannot be written, the others must say so.
        let errors = summaries.write(&result);
        if !errors.is_empty() {
            note(&mut result, &errors);
            for Failed(why, _) in &errors {
                error(why);
            }
            summaries.write(&result);
        }
        if self.json {
            print_json(&json!(result))?;
        } else {
            let text = Text {
                result: &result,
                shows_coverage: self.show_coverage,
                summaries,
                story: summary::story(&result, journal),
            };
            print(&text.report())?;
            if result.verdict == NightlyVerdict::Clean {
                warn_of_overflow(journal.widest(), false)?;
            }
        }
        Ok(Verdict::from(result.verdict).into())
    }
}
