//! `replay`: runs a scenario, and shows each step.

mod regression;
mod step;

use crate::lab::any::{AnyRegistration, AnyScenario};
use crate::lab::help::OUTPUT;
use crate::lab::options::{InvariantOptions, thread_pool};
use crate::lab::output::{print, width};
use crate::lab::pages::{Pages, free_name};
use crate::lab::rules::{RuleOptions, Rules};
use crate::lab::{Exit, Failed, Lab};
use crate::regression::{SimilarOption, scenarios_in};
use crate::report::next_steps;
use clap::Args;
use highwater_base::page::PAGE;
use highwater_base::parallel::lock;
use highwater_base::text::{printable, shell_quoted, typed};
use highwater_base::{input, stop};
use highwater_engine::scenario::{Expectation, text_in};
use highwater_engine::watch::rescuing;
use highwater_render::{Picture, trace_json, trace_text, with_story};
use highwater_trace::RECORDED_TRACE;
use serde::Serialize;
use serde_json::value::RawValue;
use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// Run scenario files, and show what each operation does
#[derive(Args, Debug)]
#[command(after_help = "\
Exit code 0 if the run is as the scenario expects (clean, if it expects nothing), 1 if not, 2 if a file is not a
scenario, 3 if a limit ended the run or kept its liveness test from being judged, the expected invariant was not checked, or a run that expects to be clean has all its
operations refused. For several files, 1 overrides 3.
With --regression, --variant, --with or --without, a run is expected to be clean, whatever its file says.

Examples:
  highwater replay findings/*.json
  highwater replay FILE --with RULE
  highwater replay --regression findings
  highwater replay FILE --step
  highwater replay FILE --trace
  highwater replay FILE --html page.html
  highwater replay FILE --mermaid > diagram.mmd
  highwater replay FILE --trace-out run.jsonl
  highwater replay FILE --itf --itf-stride 100 > trace.itf.json")]
pub(crate) struct Replay {
    /// Scenario files, plain or gzip, or folders of them, with their subfolders; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Test that the bugs of these findings are fixed: run them, and similar runs, under this program's rules
    #[arg(long, conflicts_with_all = ["step", "trace", "html", "mermaid", "itf", "rust_test", "trace_out"])]
    regression: bool,

    #[command(flatten)]
    similar: SimilarOption,

    /// Number of threads for similar runs [default: all cores]
    #[arg(long, value_name = "N", requires = "regression", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    #[command(flatten)]
    rules: RuleOptions,

    /// Show one step at a time; use the arrow keys
    #[arg(long, conflicts_with_all = ["trace", "mermaid", "itf", "rust_test", "json"])]
    step: bool,

    /// Print every event too
    #[arg(long)]
    trace: bool,

    /// Write a page that shows the run step by step; for several FILEs, or a name without an extension, into this folder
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

/// The end of a replay of several files: those that need a look, and the counts.
fn tally(exits: &[(&Path, Exit)]) -> String {
    let with = |exit| exits.iter().filter(move |it| it.1 == exit).map(|it| it.0);
    let mut text = String::from("\n");
    let mut counts = format!("{} as expected", with(Exit::Clean).count());
    for (exit, word) in [(Exit::Violated, "not as expected"), (Exit::Undecided, "undecided")] {
        for file in with(exit) {
            text += &format!("{word}: {}\n", printable(&file.display().to_string()));
        }
        if let count @ 1.. = with(exit).count() {
            counts += &format!(", {count} {word}");
        }
    }
    format!("{text}{} scenarios: {counts}\n", exits.len())
}

/// A violation outlives a failure of the program, but no other result does.
fn require_sound_program(file: &Path) -> Result<(), Failed> {
    match stop::failure() {
        Some(_) => {
            Err(format!("{}: no result, because the program has failed", file.display()).into())
        }
        None => Ok(()),
    }
}

impl Replay {
    pub(crate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        let files = self.files(lab)?;
        if self.regression {
            return thread_pool(self.threads)?.install(|| self.test(lab, &files));
        }
        let exit = Mutex::new(Exit::Clean);
        let and = |other| {
            let mut exit = lock(&exit);
            *exit = exit.and(other);
            *exit
        };
        rescuing(|| self.replay(lab, &files, &and), &|_, _| {
            Exit::code_of(Ok(and(Exit::Undecided)))
        })?;
        Ok(and(Exit::Clean))
    }

    /// Shows the runs. `note` receives the exit code of each.
    fn replay(
        &self,
        lab: &Lab,
        files: &[PathBuf],
        note: &dyn Fn(Exit) -> Exit,
    ) -> Result<(), Failed> {
        // Standard input can be read only once.
        let read = |file: &PathBuf| {
            let text = text_in(file)?;
            let scenario = self.rules.parse(lab, file, text.as_bytes(), Rules::OfFile)?;
            Ok((self.trace_out.is_some().then_some(text), scenario))
        };
        let scenarios = files.iter().map(read).collect::<Result<Vec<_>, Failed>>()?;
        let is_one_only =
            self.step || self.mermaid || self.itf || self.rust_test || self.trace_out.is_some();
        if is_one_only && files.len() > 1 {
            let options = "--step, --mermaid, --itf, --rust-test and --trace-out";
            return Err(Failed::from(format!("{options} take one FILE")));
        }
        let places = self.places(files)?;
        if let (Some(out), [(Some(text), ruled)]) = (&self.trace_out, &scenarios[..]) {
            self.write_trace(lab.author(&files[0], text.as_bytes())?, &ruled.file, out)?;
        }
        let prints_data = self.json || self.mermaid || self.itf || self.rust_test;
        let (mut pages, mut advice, mut exits) = (Pages::default(), String::new(), Vec::new());
        for (index, (path, (_, ruled))) in files.iter().zip(&scenarios).enumerate() {
            let (file, scenario) = (input::name(path), &ruled.file);
            let selection =
                self.invariants.selection(&scenario.scenario.model, scenario.usual())?;
            let mut picture = if self.rules.are_given() {
                ruled.require_finite(file)?;
                ruled.picture(file, selection)
            } else {
                Picture::checking(scenario, selection).in_file(file)
            };
            picture.is_traced = self.trace;
            if picture.violations.is_empty() {
                require_sound_program(file)?;
            }
            self.show(file, scenario, &picture)?;
            if let Some(place) = places.get(index) {
                pages.add(place.clone(), &picture.html_of_command(None))?;
            }
            let mut exit = exit_of(&picture);
            note(exit);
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
                note(ending);
                exit = exit.and(ending);
            }
            exits.push((file, exit));
            if files.len() == 1 && path == file && !prints_data && !self.step {
                advice = self.advice(file, scenario, &picture);
            }
        }
        pages.publish(!prints_data)?;
        print(&if files.len() > 1 && !prints_data { tally(&exits) } else { advice })
    }

    /// The files, with each folder replaced by its scenario files.
    fn files(&self, lab: &Lab) -> Result<Vec<PathBuf>, Failed> {
        let mut files = Vec::new();
        for file in &self.files {
            files.extend(if file.is_dir() { scenarios_in(lab, file)? } else { vec![file.clone()] });
        }
        Ok(files)
    }

    /// What to do after the replay of a finding; may be empty.
    fn advice(&self, file: &Path, scenario: &AnyScenario, picture: &Picture) -> String {
        if !matches!(scenario.expectation, Some(Expectation::Violated { .. })) {
            return String::new();
        }
        if !picture.violations.is_empty() {
            let is_as_saved = !self.rules.are_given();
            return if is_as_saved {
                next_steps(scenario, picture, [file, file], self.html.is_some())
            } else {
                String::new()
            };
        }
        format!(
            "\nThis run no longer shows the bug. To test that the bug has not just moved:\n  {} replay --regression {}{}\n",
            typed(),
            shell_quoted(&file.display().to_string()),
            self.rules.typed(),
        )
    }

    fn write_trace(
        &self,
        author: &AnyRegistration,
        scenario: &AnyScenario,
        out: &Path,
    ) -> Result<(), Failed> {
        let selection = self.invariants.selection(&scenario.scenario.model, scenario.usual())?;
        RECORDED_TRACE.require_place(out)?;
        let trace = (author.tracing().record)(&scenario.scenario, selection);
        Ok(RECORDED_TRACE.write(out, &trace)?)
    }

    /// The path of each page, if pages are requested.
    fn places(&self, files: &[PathBuf]) -> Result<Vec<PathBuf>, Failed> {
        let Some(out) = &self.html else { return Ok(Vec::new()) };
        let mut names = BTreeSet::new();
        let names_file = if out.exists() { !out.is_dir() } else { out.extension().is_some() };
        let is_one_page = names_file && files.len() == 1 && !self.files[0].is_dir();
        let place = |file: &PathBuf| {
            let name = free_name(&mut names, input::name(file));
            let place = if is_one_page { out.clone() } else { out.join(name) };
            Ok(PAGE.require_place(&place).map(|()| place)?)
        };
        files.iter().map(place).collect()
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
        let whole = || trace_text(scenario) + &picture.text_of_further_violations();
        let trace = if self.trace { whole() } else { String::new() };
        let report = with_story(picture.coloured_text(width()), picture, width());
        print(&format!("{}\n{trace}{report}", file.display()))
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
