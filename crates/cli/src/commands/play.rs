//! `play`: runs scenarios on a real system.

mod generated;
mod progress;

use crate::lab::any::{AnyRegistration, AnyScenario};
use crate::lab::options::ModelArguments;
use crate::lab::output::{print, print_json};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, Lab, System, interrupt};
use clap::{Arg, ArgMatches, Args};
use generated::{GeneratedOptions, option_without_effect};
use highwater_base::account::Account;
use highwater_base::page::PAGE;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::run::run;
use highwater_engine::scenario::{ScenarioFile, text_in};
use highwater_play::{
    Downtime, DriverError, PlayOptions, Played, Request, Verdict, play_with_account,
};
use highwater_registry::plan::{Action, Plan, Unplayable, answers};
use progress::Progress;
use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// Adds an option for each system that the lab knows.
pub(crate) fn with_systems(command: clap::Command, lab: &Lab) -> clap::Command {
    lab.systems.iter().fold(command, |command, system| {
        let arg = Arg::new(system.option).long(system.option).value_name("DIR").help(system.help);
        let arg = arg.value_parser(clap::value_parser!(PathBuf)).conflicts_with("driver");
        command.arg(arg.display_order(0))
    })
}

/// Parses a time limit, which must be positive and finite.
fn limit(text: &str) -> Result<Duration, String> {
    let limit = crate::lab::duration(text)?;
    let allowed = Duration::from_millis(1)..=Duration::from_hours(24);
    allowed
        .contains(&limit)
        .then_some(limit)
        .ok_or_else(|| "expected a time from 1ms to 1day".into())
}

/// Run scenarios on a real system, and check whether clients lose data
#[derive(Args, Debug)]
#[command(after_help = "\
The driver follows the scenario: clients write, and nodes stop and restart. After each step, `play` waits until the
system is in the model's state. The verdict comes from the answers that clients got, and from the disks of Kafka
brokers.

Without FILE, `play` generates scenarios until one loses data, repeats that one, and shrinks it.

Exit code 0 if no data is lost, 1 if data is lost, or if an answer or the in-sync replicas are wrong, 2 for bad input or
if the driver cannot be started, 3 if the verdict is unknown, for example because the driver failed. The output gives the
reason, and names the step at which system and model differ, if any.

Examples:
  highwater play FILE.json --driver ./my-driver
  highwater play --driver ./my-driver --for 5m
  highwater play FILE.json --driver python3 --html page.html -- my-driver.py --port 7000")]
pub(crate) struct Play {
    /// The scenario file; without one, scenarios are generated
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,

    /// Program that controls the system, as described in docs/reference/drivers.md; its own arguments come last, after --
    #[arg(long, value_name = "PROGRAM")]
    driver: Option<PathBuf>,

    /// Save the history, the system's files and a script that repeats the run, in a new folder in DIR
    #[arg(long, default_value = "findings", value_name = "DIR")]
    out: PathBuf,

    /// Wait at most this long for each answer, and for the system to reach the model's state; startup may take five
    /// times as long
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = limit)]
    limit: Duration,

    /// Run all steps of FILE, even after the system differs from the model
    #[arg(long, requires = "file")]
    all_steps: bool,

    /// With --all-steps, shut these nodes down where FILE kills them, as in 1,3
    #[arg(long, requires = "all_steps", value_name = "NODES", value_delimiter = ',')]
    stop: Vec<String>,

    /// With --all-steps, pause these nodes where FILE kills them, and resume them where it starts them
    #[arg(long, requires = "all_steps", value_name = "NODES", value_delimiter = ',')]
    pause: Vec<String>,

    /// Write a page to this file that compares system and model step by step
    #[arg(long, value_name = "OUT")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    generated: GeneratedOptions,

    /// Arguments of the driver
    #[arg(last = true, value_name = "ARGUMENT")]
    arguments: Vec<OsString>,
}

/// The driver: a program of the user, or a built-in one.
struct DriverChoice {
    option: &'static str,
    value: PathBuf,
    system: Option<System>,
}

impl Play {
    pub(crate) fn run(
        &self,
        lab: &Lab,
        matches: &ArgMatches,
        mut given: ModelArguments,
    ) -> Result<Exit, Failed> {
        let chosen = self.chosen(lab, matches)?;
        // `play`'s own options are not parameters of the model.
        given.parameters.retain(|(name, _)| !generated::OWN.contains(&name.as_str()));
        let Some(file) = &self.file else { return self.generate(lab, &chosen, &given) };
        if let Some(option) = option_without_effect(matches, &given) {
            return Err(Failed::from(format!(
                "--{option} is for generated runs: leave out this option, or the file {}",
                file.display()
            )));
        }
        let bytes = text_in(file)?.into_bytes();
        let registered = lab.author(file, &bytes)?;
        let scenario = ScenarioFile::parse(&registered.model, file, &bytes)?;
        let (plan, violated) = plan(registered, file, &scenario)?;
        let (scenario, downtime) = (scenario.scenario, self.downtime(&plan)?);
        Pages::require_place(self.html.as_deref())?;
        interrupt::listen()?;
        let stem = file.file_stem().unwrap_or_default().to_string_lossy();
        let folder = self.folder(&stem)?;
        let unwritable = |error| Failed::from(format!("{}: {error}", folder.display()));
        std::fs::write(folder.join("scenario.json"), &bytes).map_err(unwritable)?;
        let again = self.again(&chosen, &folder, self.all_steps.then_some(&downtime));
        std::fs::write(folder.join("again.sh"), again).map_err(unwritable)?;
        if self.all_steps {
            return self.play_all_steps(registered, &scenario, downtime, &chosen, &folder);
        }
        let progress = Progress::start();
        let play_options = PlayOptions { answers: answers(&scenario), ..PlayOptions::default() };
        let played = play_with_account(
            &play_options,
            Request {
                plan: &plan,
                violated: violated.as_deref(),
                driver: self.command(&chosen, &folder)?,
                folder: &folder,
                limit: self.limit,
                go_on: &|| !interrupt::is_requested(),
                tell: &|words| progress.tell(words),
            },
        );
        progress.finish();
        self.show(&played.map_err(failed)?, &folder)
    }

    /// The nodes that are not killed. Each must be one that the plan kills.
    fn downtime(&self, plan: &Plan) -> Result<Downtime, Failed> {
        let is_killed = |node: &String| {
            let kill = Action::Kill { node: node.clone() };
            plan.stages.iter().any(|stage| stage.actions.contains(&kill))
        };
        if let Some(node) = self.stop.iter().chain(&self.pause).find(|node| !is_killed(node)) {
            let nodes = plan.nodes.join(", ");
            return Err(format!(
                "--stop, --pause: the scenario kills no node {node:?}; its nodes are {nodes}"
            )
            .into());
        }
        if let Some(node) = self.stop.iter().find(|node| self.pause.contains(node)) {
            return Err(format!("--stop and --pause both name the node {node}: keep one").into());
        }
        Ok(Downtime {
            stopped: self.stop.iter().cloned().collect(),
            paused: self.pause.iter().cloned().collect(),
        })
    }

    /// Prints the result in the requested form.
    fn show(&self, (played, account): &(Played, Account), folder: &Path) -> Result<Exit, Failed> {
        if let Some(out) = &self.html {
            let title = self.file.as_deref().unwrap_or(folder).display().to_string();
            PAGE.write(out, &played.to_html(&title))?;
        }
        if self.json {
            let mut json = played.to_json();
            json["run"] = folder.display().to_string().into();
            json["records"] = account.to_json();
            print_json(&json)?;
        } else {
            print(&format!("{}all files are in {}\n", played.to_text(), folder.display()))?;
        }
        Ok(match played.verdict {
            Verdict::Violated => Exit::Violated,
            Verdict::Protected => Exit::Clean,
            Verdict::Undecided => Exit::Undecided,
        })
    }

    fn chosen(&self, lab: &Lab, matches: &ArgMatches) -> Result<DriverChoice, Failed> {
        if let Some(value) = self.driver.clone() {
            return Ok(DriverChoice { option: "driver", value, system: None });
        }
        let known = lab.systems.iter().find_map(|system| {
            let value = matches.get_one::<PathBuf>(system.option)?.clone();
            Some(DriverChoice { option: system.option, value, system: Some(*system) })
        });
        known.ok_or_else(|| {
            let others = lab.systems.iter().map(|system| format!(" or --{} DIR", system.option));
            let others: String = others.collect();
            Failed::from(format!("no system is named: give --driver PROGRAM{others}"))
        })
    }

    fn command(&self, chosen: &DriverChoice, folder: &Path) -> Result<Command, Failed> {
        let mut command = match chosen.system {
            Some(system) => (system.driver)(&chosen.value, folder)?,
            None => Command::new(&chosen.value),
        };
        command.args(&self.arguments);
        Ok(command)
    }

    /// A new folder for this run.
    fn folder(&self, stem: &str) -> Result<PathBuf, Failed> {
        let made = std::fs::create_dir_all(&self.out).and_then(|()| self.out.canonicalize());
        let failed = |error| Failed::from(format!("{}: {error}", self.out.display()));
        let out = made.map_err(failed)?;
        let mut number = 1_u32;
        loop {
            let folder = out.join(format!("{stem}-{number}"));
            match std::fs::create_dir(&folder) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
                made => return made.map(|()| folder).map_err(failed),
            }
        }
    }

    /// A script that repeats the run; `all_steps` says how nodes go down if all steps are played.
    fn again(&self, chosen: &DriverChoice, folder: &Path, all_steps: Option<&Downtime>) -> String {
        let all_steps = all_steps.map_or_else(String::new, |Downtime { stopped, paused }| {
            let nodes =
                stopped.iter().map(|it| ("stop", it)).chain(paused.iter().map(|it| ("pause", it)));
            nodes.fold("--all-steps ".into(), |all, (step, node)| {
                format!("{all}--{step} {} ", shell_quoted(node))
            })
        });
        let quoted = |path: &Path| shell_quoted(&path.to_string_lossy());
        let here = std::env::current_dir().unwrap_or_default();
        // The absolute path of this program, which may be missing in PATH.
        let program = std::env::current_exe().map_or_else(|_| typed().into(), |it| quoted(&it));
        let arguments = self.arguments.iter().map(|one| format!(" {}", quoted(Path::new(one))));
        format!(
            "#!/bin/sh\n# Repeats this run; further options may follow.\ncd {} || exit 2\nexec {} play {} {}--{} {} \
             --limit {} --out {} \"$@\" --{}\n",
            quoted(&here),
            program,
            quoted(&folder.join("scenario.json")),
            all_steps,
            chosen.option,
            quoted(&chosen.value),
            shell_quoted(&humantime::format_duration(self.limit).to_string()),
            quoted(folder.parent().unwrap_or(folder)),
            arguments.collect::<String>()
        )
    }
}

/// The exit code and message of a run without a result.
fn failed(error: DriverError) -> Failed {
    match error {
        DriverError::NotStarted(why) => Failed::from(why),
        DriverError::Failed(why) => Failed(why, Exit::Undecided),
        DriverError::Interrupted => Failed("stopped".into(), Exit::Interrupted),
    }
}

/// Translates a scenario into a plan for a real system. Also returns the property that the model violates.
fn plan(
    registered: &AnyRegistration,
    file: &Path,
    scenario: &AnyScenario,
) -> Result<(Plan, Option<String>), Failed> {
    let plan = registered.plan(&scenario.scenario).map_err(|Unplayable { operation, why }| {
        let file = file.display();
        let words = format!("{file}: operation {operation} cannot be played: {why}");
        Failed(words, Exit::Undecided)
    })?;
    let verdict = run(&scenario.scenario, scenario.usual());
    let violated = verdict.failures.first().map(|one| one.property().name().to_owned());
    Ok((plan, violated))
}
