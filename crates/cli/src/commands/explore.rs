//! `explore`: checks every state that is reachable within bounds.

mod any_network;
#[cfg(feature = "cluster")]
mod distributed;
mod progress;
pub(crate) mod resumed;

use crate::lab::deadline::print_deadline;
use crate::lab::help::{BOUNDS, OUTPUT, WHAT};
use crate::lab::options::{
    InvariantOptions, ModelArguments, require_no_second_phase, require_writable, thread_pool,
};
use crate::lab::output::{print, print_json, warn_of_overflow};
use crate::lab::pages::Pages;
use crate::lab::typed::Typed;
use crate::lab::workers::{TEAM, WorkerOptions};
use crate::lab::{Exit, Failed, Lab, interrupt, memory};
use crate::report::{ExploreReport, Finding, FindingRow, Summary, next_steps, unsaved};
use bytesize::ByteSize;
use clap::Args;
use highwater_base::own_files::cannot_write;
use highwater_base::stop;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::explore::{
    Bounds, Checkpoint, CheckpointError, Exploration, Explored, Extent, Limits, Origin, Reduction,
    Trouble, obstacle,
};
use highwater_engine::model::{Checked, Class};
use highwater_registry::Registration;
use highwater_registry::options::OptionEffects;
use highwater_render::{Picture, TEXT_WIDTH, story_after};
use highwater_types::{Renaming, Selection};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Check every state that is reachable within bounds
#[derive(Args, Debug)]
#[command(after_help = "\
Searches breadth-first, so it finds a shortest counterexample. `exhausted: clean` means that no state within the bounds
violates an invariant, unless two states had the same fingerprint.

--operations write+submit=2,tick allows at most two writes or submits in total per path, any number of ticks, and
nothing else. Refused operations do not count. --any-network needs no bound on deliveries and timeouts, and without
--operations it tries ever larger bounds for about a minute, or as long as --for says.

Exit code 0 if all states are clean, 1 if an invariant is violated or a reachability property is never satisfied, 2 for
bad input, 3 if a limit was reached, 4 if the audit finds the model faulty (a step that is not deterministic, a refusal
that changes the state, an incomplete Hash, a false symmetry), 130 if interrupted before anything was found.

Examples:
  highwater explore
  highwater explore --max-states 10000000 --for 10m
  highwater explore --memory 512MiB --disk states
  highwater explore --resume states
  highwater explore --hosts hosts.txt --process 0")]
pub(crate) struct Explore {
    /// Allow only these operations, as in write=2,tick; see `list operations`
    #[arg(long, value_name = "LIST")]
    operations: Option<String>,

    #[command(flatten)]
    invariants: InvariantOptions,

    /// Prove the invariants of nodes for any delay, loss or copy of messages
    #[arg(long, help_heading = WHAT, conflicts_with_all = ["keep_going", "disk", "resume", "symmetry", "por", "max_depth",
        "fingerprint_bits", "workers", "hosts", "process", "bind", "patience"])]
    any_network: bool,

    /// Continue after the first violation, and report one per invariant
    #[arg(long)]
    keep_going: bool,

    /// Stop after N states
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    max_states: Option<u64>,

    /// Stop after this time, as in 90s, 10m, 2h
    #[arg(long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Option<Duration>,

    /// Spill states to this folder if memory is full, and save progress for --resume
    #[arg(long, visible_alias = "checkpoint", value_name = "DIR", conflicts_with = "resume")]
    disk: Option<PathBuf>,

    /// Continue the exploration in this folder, with its model and options
    #[arg(long, value_name = "DIR")]
    resume: Option<PathBuf>,

    /// Write pages for counterexamples and coverage into this folder
    #[arg(long, value_name = "DIR")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// Do not check that each state settles and recovers
    #[arg(long, help_heading = WHAT)]
    no_second_phase: bool,

    /// Use symmetry reduction: merge states that differ only in node names
    #[arg(long, help_heading = WHAT)]
    symmetry: bool,

    /// Use partial-order reduction: fewer states, same verdict and counterexample length
    #[arg(long, help_heading = WHAT)]
    por: bool,

    /// Explore at most N operations deep
    #[arg(long, help_heading = BOUNDS, value_name = "N")]
    max_depth: Option<usize>,

    /// Memory for visited states, as in 2GiB [default: 3/4 of what is free]
    #[arg(long, help_heading = BOUNDS, visible_alias = "memory", value_name = "SIZE")]
    max_memory: Option<ByteSize>,

    /// Length of fingerprints, 48 to 128: longer ones collide less [default: 64]
    #[arg(long, help_heading = BOUNDS, value_name = "BITS",
        value_parser = clap::value_parser!(u32).range(48..=128))]
    fingerprint_bits: Option<u32>,

    /// Number of threads [default: all cores]
    #[arg(long, help_heading = BOUNDS, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write counterexamples into this folder
    #[arg(long, help_heading = OUTPUT, default_value = "findings", value_name = "DIR")]
    out: PathBuf,

    /// Print all gaps, bounds and counts
    #[arg(long, help_heading = OUTPUT, conflicts_with = "json")]
    show_coverage: bool,

    /// Split the visited states among N workers of this process, to try out --hosts
    #[arg(long, help_heading = TEAM, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    workers: Option<u16>,

    #[command(flatten)]
    team: WorkerOptions,
}

/// Help for --operations with the model's default; an empty default means all operations.
pub(crate) fn with_usual_bounds(command: clap::Command, usual: &str) -> clap::Command {
    let usual = if usual.is_empty() { "all" } else { usual };
    command.mut_subcommand("explore", |explore| {
        explore.mut_arg("operations", |operations| {
            let help = operations.get_help().map_or_default(ToString::to_string);
            operations.help(format!("{help} [default: {usual}]"))
        })
    })
}

/// The allowed operations: those of `--operations`, or the model's default.
pub(crate) fn bounds_of<M: Checked>(model: &M, asked: Option<&str>) -> Result<Bounds, Failed> {
    let usual = model.facts().usual_bounds;
    let Some(text) = asked.or((!usual.is_empty()).then_some(usual)) else {
        return Ok(Bounds::none(model));
    };
    Bounds::parse(model, text).map_err(|error| Failed::from(format!("--operations: {error}")))
}

/// Refuses operations of `--operations` that the model never offers: a clean result would seem to cover them.
pub(crate) fn require_offered<M: Checked>(model: &M, asked: Option<&str>) -> Result<(), Failed> {
    let Some(bounds) = asked.map(|_| bounds_of(model, asked)).transpose()? else { return Ok(()) };
    let mut named =
        (0..model.facts().classes.len()).map(Class).filter(|&class| bounds.offers(class));
    let OptionEffects { excludes, .. } = OptionEffects::usual(model);
    named
        .find_map(|class| excludes(model, class))
        .map_or(Ok(()), |why| Err(Failed::from(format!("--operations: {why}"))))
}

/// The model's symmetries, if they also apply to the ghost state of these properties.
fn symmetries_of<M: Checked>(model: &M, selection: Selection) -> Result<Vec<Renaming>, String> {
    let symmetries = model.symmetries()?;
    let asymmetry = symmetries.last().and_then(|renaming| model.asymmetry(selection, renaming));
    asymmetry.map_or(Ok(symmetries), Err)
}

/// A checkpoint that writes to the folder `new`, or else one that resumes from the folder `resume`.
pub(crate) fn checkpoint_in<F: Into<PathBuf>>(
    new: Option<F>,
    resume: Option<F>,
) -> Option<Checkpoint> {
    new.map(Checkpoint::write).or_else(|| resume.map(Checkpoint::resume))
}

/// The error for an unusable checkpoint.
pub(crate) fn unusable(error: &CheckpointError) -> Failed {
    // With a full disk, the last checkpoint remains valid, and there is no verdict yet.
    let exit = if error.is_full { Exit::Undecided } else { Exit::BadInput };
    Failed(error.to_string(), exit)
}

impl Explore {
    /// Explores the selected model.
    pub(crate) fn of(&self, lab: &Lab, given: ModelArguments) -> Result<Exit, Failed> {
        let given = resumed::with_model_of(self.resume.as_deref(), lab, given)?;
        self.run(given.registered(lab)?, &given)
    }

    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let origin = resumed::origin_of(self.resume.as_deref())?;
        let origin = origin.as_ref();
        let model = resumed::configured(registered.model.for_exploration(), origin, given)?;
        if self.any_network {
            return self.prove(&model, &given.typed);
        }
        obstacle(&model).map_or(Ok(()), |why| Err(Failed::from(why)))?;
        require_offered(&model, self.operations.as_deref())?;
        let bounds = self.operations.as_deref().or_else(|| origin.map(Origin::bounds));
        let bounds = bounds_of(&model, bounds)?;
        let model = model.offering_classes(&|class| bounds.offers(class));
        // The resumed folder supplies the options that the command line omits.
        let is = |typed: bool, name: &str| typed || origin.is_some_and(|origin| origin.is(name));
        let has_second_phase = origin.is_none_or(|origin| origin.is("second_phase"));
        let usual = match origin {
            Some(origin) => resumed::selection_of(origin, &model),
            None => model.usual_of_states(),
        };
        let bits = self.fingerprint_bits.or_else(|| origin?.fingerprint_bits());
        let selection = self.invariants.selection(&model, usual)?;
        let symmetries = if is(self.symmetry, "symmetry") {
            symmetries_of(&model, selection).map_err(|why| format!("--symmetry: {why}"))?
        } else {
            Vec::new()
        };
        let mut exploration = Exploration {
            bounds,
            selection,
            second_phase: model.run_facts().later_phases.is_some()
                && has_second_phase
                && !self.no_second_phase,
            keep_going: is(self.keep_going, "keep_going"),
            fingerprint_bits: bits.unwrap_or(64),
            symmetries,
            reduction: None,
            limits: Limits {
                states_max: self.max_states.unwrap_or(u64::MAX),
                depth_max: self.max_depth.unwrap_or(usize::MAX),
                memory_max: memory::budget(self.max_memory)?,
            },
            model: &model,
        };
        if !exploration.second_phase {
            require_no_second_phase(&model)?;
        }
        if is(self.por, "reduced") {
            let Exploration { selection, second_phase, .. } = exploration;
            let reduction = Reduction::of(&model, selection, second_phase);
            exploration.reduction =
                Some(reduction.map_err(|why| Failed::from(format!("--por: {why}")))?);
        }
        self.run_and_print(&exploration, &given.typed)
    }

    /// Explores, and prints the result.
    fn run_and_print<M: Checked>(
        &self,
        exploration: &Exploration<'_, M>,
        options: &Typed,
    ) -> Result<Exit, Failed> {
        require_writable(&self.out)?;
        Pages::require_folder(self.html.as_deref(), "explore.html")?;
        interrupt::listen()?;
        if let Some(folder) = &self.disk {
            require_writable(folder)?;
        }
        let workers = self.team.workers(self.workers.map(usize::from))?;
        let started = Instant::now();
        print_deadline(self.duration);
        let explored = match workers {
            None => self.explore_alone(exploration, started)?,
            #[cfg(feature = "cluster")]
            Some(workers) => self.explore_distributed(exploration, workers, started)?,
        };
        let is_in_time = self.duration.is_none_or(|limit| started.elapsed() < limit);
        // An interruption within the time limit comes from a user, perhaps at another worker.
        let was_stopped =
            interrupt::is_requested() || explored.extent == Extent::Interrupted && is_in_time;
        let report = ExploreReport::of(exploration, &explored, was_stopped);
        if self.team.is_first() {
            self.tell(&report, &explored, started.elapsed(), options)?;
            if report.is_clean() {
                warn_of_overflow(exploration.model, self.json)?;
            }
        } else {
            eprintln!("done: process 0 prints the result");
        }
        Ok(report.result().verdict().into())
    }

    /// Explores on the threads of this process alone.
    fn explore_alone<M: Checked>(
        &self,
        exploration: &Exploration<'_, M>,
        started: Instant,
    ) -> Result<Explored<M>, Failed> {
        let pool = thread_pool(self.threads)?;
        let is_in_time = || self.duration.is_none_or(|limit| started.elapsed() < limit);
        let mut progress = progress::Bar::new(started, exploration.fingerprint_bits);
        let checkpoint = checkpoint_in(self.disk.as_ref(), self.resume.as_ref());
        let explored = pool.install(|| {
            let proceed = || !interrupt::is_requested() && is_in_time();
            stop::within(self.duration, || {
                exploration.run_with(checkpoint.as_ref(), proceed, |done| progress.show(done))
            })
        });
        progress.finish();
        explored.map_err(|trouble| self.failed(&trouble))
    }

    /// Explains why there is no answer, and how to continue.
    fn failed(&self, trouble: &Trouble) -> Failed {
        match trouble {
            Trouble::Folder(error) if interrupt::is_requested() => {
                Failed(unusable(error).0, Exit::Interrupted)
            }
            Trouble::Folder(error) => unusable(error),
            Trouble::Different(_) => Failed::from(trouble.to_string()),
            Trouble::Team(lost) => {
                let advice = match self.disk.as_ref().or(self.resume.as_ref()) {
                    Some(folder) if Checkpoint::resume(folder).is_there() => {
                        let folder = folder.display();
                        format!("continue with --resume {folder}, on any number of machines")
                    }
                    Some(_) => "nothing was saved yet, so start again".into(),
                    None => "start again, with --disk to be able to resume".into(),
                };
                Failed(format!("{lost}. There is no verdict; {advice}"), Exit::Undecided)
            }
        }
    }

    /// Prints the result, and saves findings.
    fn tell<M: Checked>(
        &self,
        report: &ExploreReport<'_, M>,
        explored: &Explored<M>,
        time: Duration,
        options: &Typed,
    ) -> Result<(), Failed> {
        // Findings are shown even if they cannot be saved.
        let seconds = time.as_secs_f64();
        let saved = self.save(report.findings(), &|pages| report.html(pages, seconds, options));
        let files = saved.as_deref().unwrap_or_default();
        let rate = explored.distinct() as f64 / seconds;
        if self.json {
            let mut json = report.json();
            json["files"] = files.into();
            json["timing"] = serde_json::json!({"seconds": seconds, "states_per_second": rate});
            print_json(&json)?;
        } else {
            let summary = report.summary(Some(seconds), options);
            self.print(&report.runs_in_words(), &summary, report.findings(), files)?;
        }
        saved.map(drop)
    }

    /// Prints the `runs` of the findings and the summary, and then the first finding's story and its next steps.
    fn print<M: Checked>(
        &self,
        runs: &str,
        summary: &Summary,
        findings: &[Finding<M>],
        files: &[String],
    ) -> Result<(), Failed> {
        let mut text = runs.to_owned();
        text += &if self.show_coverage { summary.whole_text() } else { summary.text() };
        text.extend(files.iter().map(|it| format!("  {} replay {}\n", typed(), shell_quoted(it))));
        text.extend(findings.iter().skip(files.len()).map(|it| unsaved(&it.file.to_value())));
        if let Some(finding) = findings.first() {
            let picture = Picture::of(&finding.file);
            text += &story_after(runs, &picture, TEXT_WIDTH);
            let next = |file: &String| {
                next_steps(&finding.file, &picture, [file.as_ref(), &self.out], self.html.is_some())
            };
            text.extend(files.first().map(next));
        }
        print(&text)
    }

    /// Writes findings and pages, and returns the files of the findings.
    fn save<M: Checked>(
        &self,
        findings: &[Finding<M>],
        survey: &dyn Fn(&[FindingRow]) -> String,
    ) -> Result<Vec<String>, Failed> {
        let (mut pages, mut found) = (Pages::default(), Vec::new());
        let list = self.html.as_ref().map(|folder| folder.join("explore.html"));
        let save = |finding: &Finding<M>| {
            let file = finding.save(&self.out).map_err(|error| cannot_write(&self.out, &error))?;
            if let Some(list) = &list {
                found.push(pages.add_of(list, &file, Picture::of(&finding.file))?);
            }
            Ok(file.display().to_string())
        };
        let files = findings.iter().map(save).collect::<Result<Vec<_>, Failed>>()?;
        if let Some(list) = list {
            pages.add(list, &survey(&found))?;
        }
        pages.publish(!self.json)?;
        Ok(files)
    }
}
