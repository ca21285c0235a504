//! `live`: checks liveness properties.

use crate::commands::explore::resumed::{configured, origin_of, with_model_of};
use crate::commands::explore::{bounds_of, checkpoint_in, require_offered, unusable};
use crate::lab::help::{BOUNDS, WHAT};
use crate::lab::options::{ModelArguments, require_no_second_phase, require_writable, thread_pool};
use crate::lab::output::{print, print_json, warn_of_overflow};
use crate::lab::{Exit, Failed, Lab, interrupt, parse};
use crate::report::{UNBOUNDED, add_why_undecided, fixed_in_words};
use clap::Args;
use highwater_base::files::save_beside;
use highwater_base::text::expected;
use highwater_engine::explore::{Origin, obstacle};
use highwater_engine::live::{Ended, Hunt, Kept};
use highwater_engine::model::Checked;
use highwater_engine::result::{Cause, CheckResult, Verdict};
use highwater_registry::{LivenessChecks, Registration};
use indicatif::ProgressBar;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Check liveness in all fair runs: does something good eventually happen?
#[derive(Args, Debug)]
#[command(after_help = "\
Visits every state within the bounds and considers every infinite run that is fair. A violated property is shown with a
run: operations that lead to a cycle, and the cycle, which can repeat forever (marked ∞).

Exit code 0 if all properties hold, 1 if one is violated, 2 for bad input, 3 if a limit was reached or too
little was tested, 4 if the model is faulty, such as not deterministic, 130 if interrupted.

Examples:
  highwater live
  highwater live --variant hardened --operations write+submit=3,isolate=1,heal=1,tick
  highwater live --fair none          what if any part may stop forever?
  highwater live --variant hardened --sequences 100000
  highwater live --variant hardened --for 10m --checkpoint states
  highwater live --resume states
  highwater live --out findings && highwater replay findings/*.json")]
pub(crate) struct Live {
    /// Allow only these operations, as in write=2,tick [default: as `explore`]
    #[arg(long, value_name = "LIST")]
    operations: Option<String>,

    /// Assume these fairness conditions, named as in the output of `live`, or `all`, or `none` [default: all]
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = parse::name)]
    fair: Vec<String>,

    /// Stop after N states
    #[arg(long, value_name = "N", default_value = "10000000")]
    max_states: usize,

    /// Stop after this time, as in 90s, 10m, 2h
    #[arg(long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Option<Duration>,

    /// Write each violating run into this folder, as a scenario
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// Try N random runs instead, for models with too many states; finding nothing is not a proof
    #[arg(long, help_heading = WHAT, value_name = "N", conflicts_with_all = ["operations", "max_states"],
        value_parser = clap::value_parser!(u64).range(1..))]
    sequences: Option<u64>,

    /// Seed of --sequences, or `random`
    #[arg(long, help_heading = WHAT, default_value = "0", value_name = "N", value_parser = parse::seed, requires = "sequences")]
    seed: u64,

    /// Save progress for --resume in this folder, 120 bytes per state
    #[arg(long, help_heading = BOUNDS, value_name = "DIR", conflicts_with_all = ["resume", "sequences"])]
    checkpoint: Option<PathBuf>,

    /// Continue the check in this folder, with the model and options stored there
    #[arg(long, help_heading = BOUNDS, value_name = "DIR", conflicts_with = "sequences")]
    resume: Option<PathBuf>,

    /// Number of threads [default: all cores]
    #[arg(long, help_heading = BOUNDS, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
}

impl Live {
    /// Checks the selected model.
    pub(crate) fn of(&self, lab: &Lab, given: ModelArguments) -> Result<Exit, Failed> {
        let mut given = with_model_of(self.resume.as_deref(), lab, given)?;
        if self.sequences.is_some() {
            given = given.for_sequences(lab)?;
        }
        self.run(given.registered(lab)?, &given)
    }

    pub(crate) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let Some(living) = &registered.living else {
            let name = registered.model.name();
            return Err(Failed::from(format!("the model {name} has no liveness properties")));
        };
        self.out.as_deref().map(require_writable).transpose()?;
        interrupt::listen()?;
        let progress = ProgressBar::new_spinner();
        let (kept, verdict) = if self.sequences.is_some() {
            self.search_lassos(registered, living, given, &progress)?
        } else {
            self.visit(registered, living, given, &progress)?
        };
        if verdict == Verdict::Clean {
            warn_of_overflow(&registered.model, self.json)?;
        }
        if let Some(out) = &self.out {
            for kept in kept.iter().filter(|kept| !kept.scenario.is_empty()) {
                save_beside(out, &kept.promise, ".json", kept.scenario.as_bytes())
                    .map_err(|error| Failed::from(format!("{}: {error}", out.display())))?;
            }
        }
        Ok(verdict.into())
    }

    /// Visits all states.
    fn visit<M: Checked>(
        &self,
        registered: &Registration<M>,
        living: &LivenessChecks<M>,
        given: &ModelArguments,
        progress: &ProgressBar,
    ) -> Result<Verdicts, Failed> {
        let origin = origin_of(self.resume.as_deref())?;
        let origin = origin.as_ref();
        let (usual, usual_bounds) = (living.usual)(&registered.model).unzip();
        let model =
            configured(usual.unwrap_or_else(|| registered.model.for_exploration()), origin, given)?;
        if let Some(why) = obstacle(&model) {
            return Err(Failed::from(why));
        }
        require_no_second_phase(&model)?;
        self.require_known(&(living.fairness)(&model))?;
        require_offered(&model, self.operations.as_deref())?;
        let bounds = self.operations.as_deref().or_else(|| origin.map(Origin::bounds));
        let bounds = bounds_of(&model, bounds.or(usual_bounds))?;
        let model = model.offering_classes(&|class| bounds.offers(class));
        let end = self.end();
        let go_on = |states: usize| {
            progress.set_message(format!("{states} states found"));
            states <= self.max_states && may_go_on(end)
        };
        // Without `--fair`, the resumed folder supplies the fairness conditions.
        let fair_there = origin.filter(|_| self.fair.is_empty()).map(Origin::fairness);
        let is_fair = |name: &str| match &fair_there {
            Some(fair) => fair.contains(&name),
            None => self.is_fair(name),
        };
        self.checkpoint.as_deref().map(require_writable).transpose()?;
        let checkpoint = checkpoint_in(self.checkpoint.as_ref(), self.resume.as_ref());
        let report = thread_pool(self.threads)?
            .install(|| (living.report)(checkpoint.as_ref(), &model, &bounds, &is_fair, &go_on));
        progress.finish_and_clear();
        let report = match report {
            Ok(report) => report,
            Err(Ended::Checkpoint(error)) => return Err(unusable(&error)),
            Err(ended @ Ended::Early(states)) => {
                let gaps = vec![Cause::Unfinished.gap(ended.to_string())];
                let result = CheckResult {
                    gaps,
                    is_interrupted: interrupt::is_requested(),
                    ..CheckResult::default()
                };
                let verdict = result.verdict();
                let json = json!({"verdict": verdict, "states_found": states});
                let text = format!("{UNBOUNDED}\n{verdict}: {ended}; {}\n", self.resume_hint());
                self.say(&text, json, &result)?;
                return Ok((Vec::new(), verdict));
            }
        };
        let mut text = report.to_text();
        // A verdict holds only for these operations.
        if let Some(last) = text.trim_end().rfind('\n').filter(|_| report.flaw().is_none()) {
            text.insert_str(last + 1, &format!("operations: {bounds}\n"));
        }
        let mut json = report.to_json();
        json["operations"] = bounds.to_string().into();
        if report.is_ended() {
            text += &format!("stopped before every property was decided; {}\n", self.resume_hint());
        }
        let verdict = self.say(&text, json, &report.result())?;
        Ok((report.promises, verdict))
    }

    /// Suggests how to continue an interrupted run.
    fn resume_hint(&self) -> String {
        match self.checkpoint.as_ref().or(self.resume.as_ref()) {
            Some(folder) => format!("continue with --resume {}", folder.display()),
            None => "see --max-states, --for, --checkpoint and --sequences".into(),
        }
    }

    /// Looks for lassos in random sequences.
    fn search_lassos<M: Checked>(
        &self,
        registered: &Registration<M>,
        living: &LivenessChecks<M>,
        given: &ModelArguments,
        progress: &ProgressBar,
    ) -> Result<Verdicts, Failed> {
        let model = given.configure(registered.model.clone())?;
        require_no_second_phase(&model)?;
        self.require_known(&(living.fairness)(&model))?;
        let search_lassos = Hunt { seed: self.seed, sequences: self.sequences.unwrap_or_default() };
        let end = self.end();
        let go_on = |sequences: u64| {
            progress.set_message(format!("{sequences} sequences run"));
            may_go_on(end)
        };
        let is_fair = |name: &str| self.is_fair(name);
        let hunted = thread_pool(self.threads)?.install(|| {
            (living.hunt)(&model, &registered.sequences, search_lassos, &is_fair, &go_on)
        });
        progress.finish_and_clear();
        let mut json = hunted.to_json();
        json["fixed"] = model.fixed_parameters().to_json().into();
        let text = format!("{}{}\n", hunted.to_text().trim_end(), fixed_in_words(&json["fixed"]));
        let verdict = self.say(&text, json, &hunted.result())?;
        Ok((hunted.promises, verdict))
    }

    fn end(&self) -> Option<Instant> {
        self.duration.map(|duration| Instant::now() + duration)
    }

    fn is_fair(&self, name: &str) -> bool {
        self.fair.is_empty() || self.fair.iter().any(|asked| asked == "all" || asked == name)
    }

    /// Refuses unknown or contradictory fairness conditions.
    fn require_known(&self, known: &[String]) -> Result<(), Failed> {
        let is_none = |name: &String| name == "none";
        if self.fair.iter().any(is_none) && !self.fair.iter().all(is_none) {
            return Err(Failed::from(
                "--fair: `none` contradicts the other conditions; give it alone",
            ));
        }
        let is_known =
            |name: &&String| ["all", "none"].contains(&name.as_str()) || known.contains(name);
        let Some(unknown) = self.fair.iter().find(|name| !is_known(name)) else { return Ok(()) };
        let known = ["all", "none"].into_iter().chain(known.iter().map(String::as_str));
        let expected = expected(unknown, known);
        Err(Failed::from(format!("--fair: unknown condition {unknown:?}; {expected}")))
    }

    /// Prints a result, and returns its verdict.
    fn say(&self, text: &str, mut json: Value, result: &CheckResult) -> Result<Verdict, Failed> {
        add_why_undecided(&mut json, result);
        if self.json {
            print_json(&json)?;
        } else {
            print(text)?;
        }
        Ok(result.verdict())
    }
}

/// The result of each liveness property, and the overall verdict.
type Verdicts = (Vec<Kept>, Verdict);

fn may_go_on(end: Option<Instant>) -> bool {
    !interrupt::is_requested() && end.is_none_or(|end| Instant::now() < end)
}
