//! A scenario file for each loss, and for the same steps under each of its remedies.

use crate::analysis::{Change, Loss, Way, replayed};
use crate::output::words;
use crate::report::{Group, Report};
use highwater_base::files::save_beside;
use highwater_base::text::printable;
use highwater_engine::model::Operation;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::{Expectation, ScenarioFile};
use highwater_kafka::apache::{Kafka, Settings, Step};
use std::path::{Path, PathBuf};

/// The files of all losses, in the order of the report.
pub(crate) struct Scenarios(Vec<Vec<Saved>>);

/// The files of one loss.
pub(super) struct Saved {
    pub(super) loss: PathBuf,
    pub(super) remedies: Vec<Option<PathBuf>>,
}

/// The part of a topic's name in the name of a file.
const TOPIC_MAX: usize = 80;

impl Scenarios {
    pub(crate) fn save(report: &Report<'_>, folder: &Path) -> Result<Self, String> {
        let of_group = |group: &Group<'_>| {
            group.analysis.losses.iter().map(|loss| save(report, group, loss, folder)).collect()
        };
        let saved: std::io::Result<_> = report.groups.iter().map(of_group).collect();
        let folder = printable(&folder.to_string_lossy());
        saved
            .map(Self)
            .map_err(|error| format!("{folder}: {error}; choose another folder with --out"))
    }

    pub(super) fn of_groups(&self) -> impl Iterator<Item = &[Saved]> {
        self.0.iter().map(Vec::as_slice)
    }

    pub(super) fn first(&self) -> Option<&Path> {
        self.0.iter().flatten().next().map(|saved| saved.loss.as_path())
    }
}

/// The steps of a way, with the ids of the example's brokers.
fn operations(group: &Group<'_>, steps: &[Step]) -> Vec<Step> {
    let brokers = &group.example().brokers;
    steps.iter().map(|step| step.renumbered(|at| brokers[at as usize])).collect()
}

pub(super) fn steps(group: &Group<'_>, way: &Way) -> Vec<String> {
    operations(group, &way.steps).iter().map(Operation::in_words).collect()
}

/// A remedy can make the write fail. Then the brokers are repaired and the producer tries again, so that the scenario has
/// a record to check.
fn with_retry(settings: Settings, steps: &[Step]) -> Vec<Step> {
    let mut state = replayed(settings, steps);
    let mut retried = steps.to_vec();
    let is_repair = |step: &Step| matches!(step, Step::Start { .. } | Step::Heal { .. });
    for step in Step::of_partition(settings).filter(is_repair).chain([Step::Write]) {
        if let Ok(after) = state.after(settings, step) {
            state = after;
            retried.push(step);
        }
    }
    if retried[steps.len()..].contains(&Step::Write) { retried } else { steps.to_vec() }
}

fn save(
    report: &Report<'_>,
    group: &Group<'_>,
    loss: &Loss,
    folder: &Path,
) -> std::io::Result<Saved> {
    let (example, way) = (group.example(), &loss.way);
    let situation = example.situation.when_written();
    let topic = &example.topic[..example.topic.len().min(TOPIC_MAX)];
    let stem = format!("{topic}-{}.{}", example.number, way.failures);
    let name = format!("{}: {}", example.name(), words::way(report.cluster, group, way));
    let write = |stem: &str, name: String, settings: Settings| {
        let steps = with_retry(settings, &way.steps);
        let mut brokers = example.brokers.clone();
        let is_free = |id: &u32| !report.cluster.brokers.contains_key(id);
        let added = usize::from(settings.replication_factor) - brokers.len();
        brokers.extend((1..u32::MAX).filter(is_free).take(added));
        let failures = way.steps.iter().filter(|step| step.is_failure()).count() as u8;
        let scenario =
            Scenario::new(Kafka::new(settings, brokers, failures), operations(group, &steps));
        let expected =
            scenario.verdict().failures.first().map_or(Expectation::Clean, Expectation::of);
        let file =
            ScenarioFile { name, expectation: Some(expected), ..ScenarioFile::new(scenario) };
        save_beside(folder, stem, ".json", file.to_json().as_bytes())
    };
    // A scenario has brokers but no racks, so it cannot show a change of racks.
    let remedies = loss.remedies.iter().map(|remedy| {
        let (settings, changes) = (remedy.applied_to(&situation).settings, words::remedy(remedy));
        let stem = format!("{stem}.with-{}", changes.replace(" + ", "+").replace([' ', '='], "-"));
        (!remedy.0.contains(&Change::Spread))
            .then(|| write(&stem, format!("{name}; with {changes}"), settings))
            .transpose()
    });
    let remedies = remedies.collect::<Result<_, _>>()?;
    Ok(Saved { loss: write(&stem, name.clone(), situation.settings)?, remedies })
}
