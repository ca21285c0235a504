//! `nightly`: runs all checks within a time budget.

mod configuration;
mod stored;
mod text;
mod totals;

use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::{print, print_json, warn_of_overflow};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, Lab, interrupt, parse};
use crate::nightly::{FuzzPlan, Plan, Project, run_in};
use crate::report::{NightlyResult, NightlyVerdict};
use clap::Args;
use configuration::Configuration;
use highwater_base::files::replace;
use highwater_engine::model::{Model, rules_off};
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use highwater_render::{Index, IndexEntry, Picture};
use indicatif::ProgressBar;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::Duration;
use text::Text;

/// Run all checks within a time budget, and summarize them
#[derive(Args, Debug)]
#[command(after_help = "\
Replays stored scenarios, searches with every profile, disables each safeguard in turn, and runs the fuzz targets. Searches
get half of --for, or all if nothing is fuzzed. Disabling rules takes at most as long again as --for (10s if that is
less), and building fuzz targets takes extra time. A stage that has nothing to check is left out, and the result says so.

It checks the variant with all rules. If that has smaller bounds than `search`, it searches with both.

--out receives summary.md, summary.json (highwater-nightly/1), index.html, findings/ with a shrunk scenario and a page
for each cause, the logs of the fuzz targets, and artifacts/ of libFuzzer.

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

    /// Seed of all sequences [default: a random one, which is printed]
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
        let fuzz_dir = self.fuzz_dir.as_deref().unwrap_or(Path::new("fuzz"));
        let has_fuzz_crate = self.fuzz_dir.is_some() || fuzz_dir.join("Cargo.toml").is_file();
        let pool = thread_pool(self.threads)?;
        let test = |folder| pool.install(|| stored::regression_tests(lab, folder, model));
        let tests = self.regression.as_deref().map(test);
        let project = Project {
            // Fuzz targets start from the corpus, so a project that has them must have one.
            is_corpus_optional: registered.targets.is_empty() || !has_fuzz_crate,
            no_fuzz_reason: if self.no_fuzz {
                "as requested".into()
            } else {
                format!("no fuzz crate in {}; --fuzz-dir names one", fuzz_dir.display())
            },
            wider: configuration.wider.clone(),
            regression_tests: tests.transpose()?,
        };
        require_writable(&self.out)?;
        interrupt::listen()?;
        let fuzz = FuzzPlan { project: fuzz_dir.into(), corpora: fuzz_dir.join("corpus") };
        let plan = Plan {
            must_be_clean: rules_off(model).is_empty()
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
            corpus: self.corpus.clone().unwrap_or_else(|| "corpus".into()),
            fuzz: (has_fuzz_crate && !self.no_fuzz).then_some(fuzz),
        };
        let progress = ProgressBar::new_spinner();
        progress.enable_steady_tick(Duration::from_millis(200));
        let result = pool.install(|| {
            let on_stage = |stage: &str| progress.set_message(stage.to_owned());
            run_in(&project, &plan, || !interrupt::is_requested(), on_stage)
        });
        progress.finish_and_clear();
        let mut result = result?;
        result.stages.insert(0, configuration.stage(registered, given));
        // Totals are kept only in projects that have a fuzz folder.
        if fuzz_dir.is_dir() {
            let widest = project.wider.as_ref().map_or(model, |(wider, _)| wider);
            totals::add_earlier_nights(&mut result, widest, &fuzz_dir.join("corpus"))?;
        }
        self.report(&mut result, model, lab)?;
        Ok(result.verdict.into())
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

    /// Writes the pages and the summaries, and prints the result.
    fn report(
        &self,
        result: &mut NightlyResult,
        model: &AnyModel,
        lab: &Lab,
    ) -> Result<(), Failed> {
        self.write_pages(result, lab)?;
        self.write("summary.md", &result.markdown())?;
        self.write("summary.json", &format!("{:#}\n", json!(result)))?;
        let text = Text { result };
        if self.json {
            return print_json(&json!(result));
        }
        print(&text.report())?;
        if result.verdict == NightlyVerdict::Clean {
            warn_of_overflow(model, false)?;
        }
        print(&text.ending(&self.out))
    }

    /// Writes a page for each finding with a scenario, and an index.
    fn write_pages(&self, result: &mut NightlyResult, lab: &Lab) -> Result<(), Failed> {
        let (mut pages, mut entries) = (Pages::default(), Vec::new());
        for finding in &mut result.findings {
            let (Some(file), Some(scenario)) = (&finding.file, &finding.scenario) else { continue };
            let path = Path::new(file);
            let scenario = lab.parse(path, scenario.to_string().as_bytes())?;
            let picture = Picture { file: file.clone(), ..Picture::of(&scenario) };
            let stem = path.file_stem().unwrap_or_default().to_string_lossy();
            let page = format!("findings/{stem}.html");
            pages.add(self.out.join(&page), &picture.html())?;
            finding.page = Some(page.clone());
            entries.push(IndexEntry::of(&picture, Some(page)));
        }
        let index = Index::of("Highwater nightly", entries);
        pages.add(self.out.join("index.html"), &index.html())?;
        pages.write().map(drop)
    }

    fn write(&self, name: &str, content: &str) -> Result<(), Failed> {
        let file = self.out.join(name);
        let written = replace(&file, content.as_bytes());
        written.map_err(|error| {
            Failed::from(format!("{}: cannot be written: {error}", file.display()))
        })
    }
}
