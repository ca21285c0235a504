//! `replay`: runs a scenario, and shows each step.

mod step;

use crate::lab::any::AnyScenario;
use crate::lab::help::OUTPUT;
use crate::lab::options::InvariantOptions;
use crate::lab::output::{print, width};
use crate::lab::pages::{Pages, free_name, require_place};
use crate::lab::{Exit, Failed, Lab};
use clap::Args;
use highwater_base::files::replace;
use highwater_base::input;
use highwater_engine::scenario::{ScenarioError, text_in};
use highwater_render::{Picture, trace_json, trace_text};
use highwater_trace::Trace;
use serde::Serialize;
use serde_json::value::RawValue;
use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

/// Run scenario files, and show what each operation does
#[derive(Args, Debug)]
#[command(after_help = "\
Exit code 0 if the run is as the scenario expects (clean, if it expects nothing), 1 if not, 2 if a file is not a
scenario, 3 if a limit ended the run or the expected invariant was not checked. For several files, 1 overrides 3.

Examples:
  highwater replay findings/*.json
  highwater replay FILE --step
  highwater replay FILE --trace
  highwater replay FILE --html page.html
  highwater replay FILE --mermaid > diagram.mmd
  highwater replay FILE --trace-out run.jsonl
  highwater replay FILE --itf --itf-stride 100 > trace.itf.json")]
pub(crate) struct Replay {
    /// Scenario files, plain or gzip; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Show one step at a time; use the arrow keys
    #[arg(long, conflicts_with_all = ["trace", "mermaid", "itf", "rust_test", "json"])]
    step: bool,

    /// Print every event too
    #[arg(long)]
    trace: bool,

    /// Write a page that shows the run step by step; for several FILEs, into this folder
    #[arg(long, value_name = "OUT")]
    html: Option<PathBuf>,

    /// Print a Mermaid sequence diagram, for READMEs and issues
    #[arg(long, help_heading = OUTPUT, conflicts_with_all = ["itf", "rust_test", "json", "trace"])]
    mermaid: bool,

    /// Print JSON in the Informal Trace Format of TLA+ and Quint, at most 20 MB
    #[arg(long, help_heading = OUTPUT, conflicts_with_all = ["rust_test", "json", "trace"])]
    itf: bool,

    /// Keep every N-th state of --itf, plus the first, the violating and the last
    #[arg(long, help_heading = OUTPUT, value_name = "N", requires = "itf", default_value = "1")]
    itf_stride: NonZeroUsize,

    /// Print a Rust test that passes once nothing is violated
    #[arg(long, help_heading = OUTPUT, conflicts_with_all = ["json", "trace"])]
    rust_test: bool,

    /// Write the run to this file as a trace for `validate trace`
    #[arg(long, help_heading = OUTPUT, value_name = "OUT")]
    trace_out: Option<PathBuf>,

    #[command(flatten)]
    invariants: InvariantOptions,

    /// Print JSON, one line for each file; its schema is crates/render/src/replay.schema.json
    #[arg(long)]
    json: bool,
}

const COMES_BACK: &str = "\nthe operations marked ∞ ran three times, and lead back to the same state: they can repeat \
                          forever\n";

const DOES_NOT_COME_BACK: &str =
    "\nNOT FOREVER: the operations from `cycle_from` on do not lead back to their first state\n";

/// The exit code of a run.
fn exit_of(picture: &Picture) -> Exit {
    match picture.is_as_expected() {
        Some(true) => Exit::Clean,
        Some(false) => Exit::Violated,
        None => Exit::Undecided,
    }
}

impl Replay {
    pub(crate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        // Standard input can be read only once.
        let read = |file: &PathBuf| {
            let text = text_in(file)?;
            let scenario = lab.parse(file, text.as_bytes())?;
            Ok((self.trace_out.is_some().then_some(text), scenario))
        };
        let scenarios = self.files.iter().map(read).collect::<Result<Vec<_>, ScenarioError>>()?;
        let is_one_only =
            self.step || self.mermaid || self.itf || self.rust_test || self.trace_out.is_some();
        if is_one_only && self.files.len() > 1 {
            let options = "--step, --mermaid, --itf, --rust-test and --trace-out";
            return Err(Failed::from(format!("{options} take one FILE")));
        }
        if let (Some(out), [(Some(text), scenario)]) = (&self.trace_out, &scenarios[..]) {
            self.write_trace(lab, text.as_bytes(), scenario, out)?;
        }
        let prints_data = self.json || self.mermaid || self.itf || self.rust_test;
        let mut exit = Exit::Clean;
        let places = self.places()?;
        let mut pages = Pages::default();
        for (index, (file, (_, scenario))) in self.files.iter().zip(&scenarios).enumerate() {
            let file = input::name(file);
            let selection =
                self.invariants.selection(&scenario.scenario.model, scenario.usual())?;
            let picture = Picture {
                file: file.display().to_string(),
                ..Picture::checking(scenario, selection)
            };
            self.show(file, scenario, &picture)?;
            if let Some(place) = places.get(index) {
                pages.add(place.clone(), &picture.html())?;
            }
            exit = exit.and(exit_of(&picture));
            if let Some(comes_back) = scenario.comes_back() {
                let (said, ending) = if comes_back {
                    (COMES_BACK, Exit::Clean)
                } else {
                    (DOES_NOT_COME_BACK, Exit::Violated)
                };
                // Machine-readable output omits this message, so only the exit code reports the result.
                if !prints_data {
                    print(said)?;
                }
                exit = exit.and(ending);
            }
        }
        pages.publish(!prints_data)?;
        Ok(exit)
    }

    fn write_trace(
        &self,
        lab: &Lab,
        bytes: &[u8],
        scenario: &AnyScenario,
        out: &Path,
    ) -> Result<(), Failed> {
        let file = &self.files[0];
        let selection = self.invariants.selection(&scenario.scenario.model, scenario.usual())?;
        let trace = (lab.author(file, bytes)?.tracing().record)(&scenario.scenario, selection);
        // Only an earlier trace or an empty file may be replaced.
        let there = std::fs::read(out).unwrap_or_default();
        let failed = |why: String| Failed::from(format!("{}: {why}", out.display()));
        if !there.is_empty() && Trace::read(out).is_err() {
            return Err(failed("exists and is not a trace; choose another name".into()));
        }
        replace(out, trace.as_bytes())
            .map_err(|error| failed(format!("cannot be written: {error}")))
    }

    /// The path of each page, if pages are requested.
    fn places(&self) -> Result<Vec<PathBuf>, Failed> {
        let Some(out) = &self.html else { return Ok(Vec::new()) };
        let mut names = BTreeSet::new();
        let place = |file: &PathBuf| {
            let name = free_name(&mut names, input::name(file));
            let place = if self.files.len() == 1 { out.clone() } else { out.join(name) };
            require_place(&place).map(|()| place)
        };
        self.files.iter().map(place).collect()
    }

    fn show(&self, file: &Path, scenario: &AnyScenario, picture: &Picture) -> Result<(), Failed> {
        if self.step {
            return step::walk(picture).map_err(|why| Failed::from(why.to_owned()));
        }
        if self.mermaid {
            return print(&picture.mermaid());
        }
        if self.itf {
            let trace = picture.itf(self.itf_stride);
            return print(
                &trace.map_err(|error| Failed::from(format!("{}: {error}", file.display())))?,
            );
        }
        if self.rust_test {
            return print(&picture.rust_test());
        }
        if self.json {
            let trace = self.trace.then(|| trace_json(scenario)).transpose()?;
            let json = serde_json::to_string(&Json { picture, trace })?;
            return print(&format!("{json}\n"));
        }
        let trace = if self.trace { trace_text(scenario) } else { String::new() };
        print(&format!("{}\n{trace}{}", file.display(), picture.coloured_text(width())))
    }
}

/// The output of `--json`.
#[derive(Serialize)]
struct Json<'p> {
    #[serde(flatten)]
    picture: &'p Picture,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<Box<RawValue>>,
}
