//! `nightly`: runs all checks within a time budget.

mod totals;

use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::{print, print_json};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, Lab, interrupt, parse};
use crate::nightly::{FuzzPlan, Plan, Replayed, run};
use crate::report::NightlyResult;
use clap::Args;
use highwater_base::files::replace;
use highwater_engine::model::{Checked, rules_off};
use highwater_registry::Registration;
use highwater_render::{Index, IndexEntry, Picture, TEXT_WIDTH};
use indicatif::ProgressBar;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Run all checks within a time budget, and summarize them
#[derive(Args, Debug)]
#[command(after_help = "\
Replays the corpus, disables each rule in turn, searches with every profile (half of --for, divided equally),
and runs the fuzz targets (the other half; building them takes extra time). --out receives summary.md,
summary.json (highwater-nightly/1), index.html, findings/ with a shrunk scenario and a page for each kind of violation,
the logs of the fuzz targets, and artifacts/ of libFuzzer.

Exit code 0 if all checks are clean, 1 if there are findings, 2 for bad input, 3 if a check could not run (for
example without cargo-fuzz, unless --no-fuzz is given), 130 if interrupted before anything was found.

Examples:
  highwater nightly --out out --for 60s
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

    /// Folder with `regressions/` and the seeds of fuzz targets
    #[arg(long, default_value = "corpus", value_name = "DIR")]
    corpus: PathBuf,

    /// Folder of the fuzz crate, with its `corpus/`
    #[arg(long, default_value = "fuzz", value_name = "DIR")]
    fuzz_dir: PathBuf,

    /// Skip the fuzz targets
    #[arg(long)]
    no_fuzz: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Nightly {
    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
        lab: &Lab,
    ) -> Result<Exit, Failed> {
        let model = given.configure(registered.strict.clone())?;
        require_writable(&self.out)?;
        let pool = thread_pool(self.threads)?;
        interrupt::listen()?;
        let fuzz =
            FuzzPlan { project: self.fuzz_dir.clone(), corpora: self.fuzz_dir.join("corpus") };
        let plan = Plan {
            must_be_clean: rules_off(&model).is_empty()
                && model.title() == registered.strict.title(),
            model: model.clone(),
            sequences: &registered.sequences,
            codec: &*registered.codec,
            targets: registered.targets,
            replay: &|file| {
                let scenario = lab.read(file)?;
                let picture = Picture::of(&scenario);
                Ok(Replayed {
                    is_as_expected: picture.is_as_expected(),
                    text: picture.text(TEXT_WIDTH),
                })
            },
            seed: self.seed,
            duration: self.duration,
            shard: self.shard.unwrap_or((1, 1)),
            out: self.out.clone(),
            corpus: self.corpus.clone(),
            fuzz: (!self.no_fuzz).then_some(fuzz),
        };
        let progress = ProgressBar::new_spinner();
        progress.enable_steady_tick(Duration::from_millis(200));
        let result = pool.install(|| {
            let on_stage = |stage: &str| progress.set_message(stage.to_owned());
            run(&plan, || !interrupt::is_requested(), on_stage)
        });
        progress.finish_and_clear();
        let mut result = result?;
        // Totals are kept only in projects that have a fuzz folder.
        if self.fuzz_dir.is_dir() {
            totals::add_earlier_nights(&mut result, &model, &self.fuzz_dir.join("corpus"))?;
        }
        self.write_pages(&mut result, lab)?;
        self.write("summary.md", &result.markdown())?;
        self.write("summary.json", &format!("{:#}\n", json!(result)))?;
        if self.json {
            print_json(&json!(result))?;
        } else {
            print(&result.markdown())?;
        }
        Ok(result.verdict.into())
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
