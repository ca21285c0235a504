//! `play` without a file: plays generated scenarios until clients lose something.

use crate::commands::play::{DriverChoice, Play, Progress, failed};
use crate::commands::search::SequenceArguments;
use crate::lab::options::ModelArguments;
use crate::lab::output::{print, print_json};
use crate::lab::pages::Pages;
use crate::lab::{Exit, Failed, Lab, interrupt, parse};
use clap::parser::ValueSource;
use clap::{ArgMatches, Args};
use highwater_base::page::{PAGE, document, escaped};
use highwater_base::text::{counted, printable};
use highwater_base::verdict::Evidence;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioFile;
use highwater_play::{Campaign, CampaignResult, Downtime, DriverError, Found, Played};
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

const GENERATED: &str = "Generated runs, without FILE";
/// Default duration of generated runs.
const DEFAULT: Duration = Duration::from_secs(600);
/// Time limits for reaching the model's state: with a built-in driver, and with a user's own. If the system never
/// reaches this state, the run waits for the full limit. The limits can be short, because the verdict does not depend
/// on them.
const PATIENCE: [Duration; 2] = [Duration::from_secs(10), Duration::from_secs(2)];
/// Options for generated runs only.
pub(super) const OWN: [&str; 9] = [
    "duration",
    "runs",
    "seed",
    "operations",
    "profile",
    "weights",
    "leave_out",
    "max_down",
    "shrink_for",
];

#[derive(Args, Debug)]
pub(super) struct GeneratedOptions {
    /// Start no further run after this time, as in 90s, 10m, 2h [default: 10m, or no limit with --runs]
    #[arg(help_heading = GENERATED, long = "for", value_name = "TIME", value_parser = crate::lab::duration)]
    duration: Option<Duration>,

    /// Stop after N runs
    #[arg(help_heading = GENERATED, long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    runs: Option<u64>,

    /// Seed of all runs, or `random`
    #[arg(help_heading = GENERATED, long, default_value = "0", value_name = "N", value_parser = parse::seed, allow_negative_numbers = true)]
    seed: u64,

    /// Never take these steps, as in lose-power,cut; see docs/reference/drivers.md
    #[arg(help_heading = GENERATED, long, value_name = "STEPS", value_delimiter = ',', value_parser = parse::name)]
    leave_out: Vec<String>,

    /// Keep at most N nodes down at the same time [default: no limit]
    #[arg(help_heading = GENERATED, long, value_name = "N")]
    max_down: Option<usize>,

    /// Stop shrinking after this time, and report the best so far
    #[arg(help_heading = GENERATED, long, value_name = "TIME", default_value = "10m", value_parser = crate::lab::duration)]
    shrink_for: Duration,

    #[command(flatten)]
    drawn: SequenceArguments,
}

/// Returns a command-line option that has no meaning with a scenario file, if the user gave one.
pub(super) fn option_without_effect(
    matches: &ArgMatches,
    given: &ModelArguments,
) -> Option<String> {
    let is_typed = |id: &&str| matches.value_source(id) == Some(ValueSource::CommandLine);
    let own = OWN.into_iter().find(is_typed).map(|id| match id {
        "duration" => "for".into(),
        "operations" => "ops".into(),
        other => other.replace('_', "-"),
    });
    let of_model = given.model.as_ref().map(|_| "model".into());
    let of_model = of_model.or_else(|| given.without.first().map(|_| "without".into()));
    let of_model = of_model.or_else(|| given.with.first().map(|_| "with".into()));
    own.or(of_model).or_else(|| given.parameters.first().map(|(name, _)| name.clone()))
}

impl Play {
    /// Plays generated scenarios.
    pub(super) fn generate(
        &self,
        lab: &Lab,
        chosen: &DriverChoice,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let registered = given.registered(lab)?;
        let model = given.configure(registered.strict().clone())?;
        let options = &self.generated;
        let source = registered.sequences.source(&model, &options.drawn.of(registered, &model)?);
        Pages::require_place(self.html.as_deref())?;
        interrupt::listen()?;
        let folder = self.folder("play")?;
        let started = Instant::now();
        let limit = options.duration.or(options.runs.is_none().then_some(DEFAULT));
        let may_begin = |runs| {
            limit.is_none_or(|limit| started.elapsed() < limit)
                && options.runs.is_none_or(|most| runs < most)
        };
        let result = self.campaign(registered, model, chosen, &folder, |campaign| {
            let campaign = Campaign {
                source: Some(source),
                seed: options.seed,
                may_begin: &may_begin,
                ..campaign
            };
            campaign.run_with_down(options.max_down)
        })?;
        self.show_campaign(&result, chosen, &folder)
    }

    /// Plays all steps of one scenario, like a generated run.
    pub(super) fn play_all_steps(
        &self,
        registered: &Registration<AnyModel>,
        scenario: &Scenario<AnyModel>,
        downtime: Downtime,
        chosen: &DriverChoice,
        folder: &Path,
    ) -> Result<Exit, Failed> {
        let model = scenario.model.clone();
        let played = self.campaign(registered, model, chosen, folder, |campaign| {
            campaign.again_with(scenario, downtime)
        })?;
        self.show(&played, folder)
    }

    /// Prepares the runs, and passes them to `work`.
    fn campaign<T>(
        &self,
        registered: &Registration<AnyModel>,
        model: AnyModel,
        chosen: &DriverChoice,
        folder: &Path,
        work: impl FnOnce(Campaign<'_>) -> Result<T, DriverError>,
    ) -> Result<T, Failed> {
        let progress = Progress::start();
        let done = work(Campaign {
            registration: registered,
            model,
            source: None,
            seed: 0,
            left_out: &self.generated.leave_out,
            driver: &|folder| self.command(chosen, folder).map_err(|failed| failed.0),
            folder,
            limit: self.limit,
            patience: self.limit.min(PATIENCE[usize::from(chosen.system.is_none())]),
            may_begin: &|_| true,
            shrink_for: self.generated.shrink_for,
            go_on: &|| !interrupt::is_requested(),
            tell: &|words| progress.tell(words),
        });
        progress.finish();
        done.map_err(failed)
    }

    fn show_campaign(
        &self,
        result: &CampaignResult,
        chosen: &DriverChoice,
        folder: &Path,
    ) -> Result<Exit, Failed> {
        let failed = |error| Failed::from(format!("{}: {error}", folder.display()));
        if let Some(found) = &result.found {
            let scenario = ScenarioFile::new(found.scenario.clone()).to_json();
            fs::write(folder.join("scenario.json"), scenario).map_err(failed)?;
            let again = self.again(chosen, folder, Some(&Downtime::of(&found.played.stages)));
            fs::write(folder.join("again.sh"), again).map_err(failed)?;
        }
        let (exit, verdict) = verdict(result);
        if let Some(out) = &self.html {
            let title = "generated runs";
            let of_tally = || {
                let tally = escaped(&result.tally.to_text());
                document(title, &format!("<p><strong>{verdict}</strong></p><pre>{tally}</pre>"))
            };
            PAGE.write(
                out,
                &result.found.as_ref().map_or_else(of_tally, |it| it.played.to_html(title)),
            )?;
        }
        let mut json = json!({
            "format": "highwater-play-runs/1",
            "system": result.system,
            "verdict": verdict,
            "runs": result.tally,
            "violation": result.found.as_ref().map(found_json),
            "folder": folder,
        });
        if let Some(error) = &result.ended {
            json["ended"] = error.to_string().into();
        }
        fs::write(folder.join("runs.json"), format!("{json:#}\n")).map_err(failed)?;
        if self.json {
            print_json(&json)?;
        } else {
            let mut text = format!("{}\n{}", printable(&result.system), result.tally.to_text());
            if let Some(found) = &result.found {
                text.push_str(&found_text(found));
            } else if let Some(error) = &result.ended {
                text.push_str(&format!("{verdict}: {error}\n"));
            } else {
                text.push_str(&format!("{verdict}\n"));
            }
            text.push_str(&format!("all files are in {}\n", folder.display()));
            print(&text)?;
        }
        Ok(exit)
    }
}

/// The exit code, and the verdict in words.
fn verdict(result: &CampaignResult) -> (Exit, &'static str) {
    let evidence = Evidence {
        is_violated: result.found.is_some(),
        is_incomplete: result.ended.is_some() || !result.tally.stuck.is_empty(),
        seen: usize::from(result.tally.judged > 0),
    };
    match &result.ended {
        _ if evidence.is_clean() => (Exit::Clean, "nothing is lost"),
        _ if evidence.is_violated => (Exit::Violated, "violated"),
        Some(DriverError::Interrupted) => (Exit::Interrupted, "interrupted"),
        _ => (Exit::Undecided, "undecided"),
    }
}

fn found_json(found: &Found) -> Value {
    let mut json = found.played.to_json();
    json["run"] = found.run.into();
    json["steps_before"] = found.steps_before.into();
    let (failed, repeated) = found.repeated;
    json["repeated"] = json!({"runs": repeated, "violated": failed});
    json
}

fn found_text(found: &Found) -> String {
    let (failed, repeated) = found.repeated;
    let steps = found.played.stages.iter().filter(|stage| !stage.actions.is_empty()).count();
    format!(
        "run {} failed, and so did {failed} of {}; shrunk from {} to {steps}{}:\n{}",
        found.run,
        counted(u64::from(repeated), "repetition"),
        counted(found.steps_before as u64, "step"),
        if found.may_get_shorter { " before --shrink-for ended it" } else { "" },
        Played { system: String::new(), ..found.played.clone() }.to_text(),
    )
}
