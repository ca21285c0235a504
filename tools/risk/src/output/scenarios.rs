//! A scenario file for each loss, and for the same steps under each of its remedies.

use crate::analysis::{Change, CutSet, Harm, Remedy, replayed};
use crate::output::folder::Folder;
use crate::output::words;
use crate::report::{Group, Report};
use highwater_engine::model::Operation;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::{Expectation, ScenarioFile};
use highwater_kafka::apache::{Kafka, Settings, Step};
use std::path::PathBuf;

/// The files of one loss.
pub(super) struct Saved {
    pub(super) loss: PathBuf,
    pub(super) remedies: Vec<Option<PathBuf>>,
}

/// The part of a topic's name in the name of a file.
const TOPIC_MAX: usize = 80;

/// The steps of a cut set, with the ids of the example's brokers.
fn operations(group: &Group<'_>, steps: &[Step]) -> Vec<Step> {
    let brokers = &group.example().brokers;
    steps.iter().map(|step| step.renumbered(|at| brokers[at as usize])).collect()
}

pub(super) fn steps(group: &Group<'_>, harm: Harm, cut_set: &CutSet) -> Vec<String> {
    let settings = group.example().situation.for_harm(harm).settings;
    let words = |(number, step): (usize, &Step)| {
        let leader = replayed(settings, &cut_set.steps[..number]).leader();
        let is_of_leader =
            leader.is_some_and(|it| cut_set.steps[number] == Step::Lag { broker: it.into() });
        step.in_words() + if is_of_leader { ": its followers cannot reach it" } else { "" }
    };
    operations(group, &cut_set.steps).iter().enumerate().map(words).collect()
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

pub(super) fn save(
    report: &Report<'_>,
    group: &Group<'_>,
    (cut_set, remedies): (&CutSet, &[Remedy]),
    folder: &mut Folder<'_>,
) -> std::io::Result<Saved> {
    let example = group.example();
    let situation = example.situation.for_harm(Harm::Loss);
    let topic = &example.topic[..example.topic.len().min(TOPIC_MAX)];
    let stem = format!("{topic}-{}.{}", example.number, cut_set.failures);
    let name = format!("{}: {}", example.name(), words::cut_set(report.cluster, group, cut_set));
    let mut write = |stem: &str, name: String, settings: Settings| {
        let steps = with_retry(settings, &cut_set.steps);
        let mut brokers = example.brokers.clone();
        let is_free = |id: &u32| !report.cluster.brokers.contains_key(id);
        let added = usize::from(settings.replication_factor) - brokers.len();
        brokers.extend((1..u32::MAX).filter(is_free).take(added));
        let failures = cut_set.steps.iter().filter(|step| step.is_failure()).count() as u8;
        let scenario =
            Scenario::new(Kafka::new(settings, brokers, failures), operations(group, &steps));
        let expected =
            scenario.verdict().failures.first().map_or(Expectation::Clean, Expectation::of);
        let file =
            ScenarioFile { name, expectation: Some(expected), ..ScenarioFile::new(scenario) };
        folder.add_scenario(stem, &file.to_json())
    };
    // A scenario has no racks, and its first steps lead to the present ISR. So it cannot show a change of those.
    let remedies = remedies.iter().map(|remedy| {
        let (settings, changes) = (remedy.applied_to(&situation).settings, words::remedy(remedy));
        let stem = format!("{stem}.with-{}", changes.replace(" + ", "+").replace([' ', '='], "-"));
        (!remedy.0.iter().any(|it| matches!(it, Change::Spread(_) | Change::Restore)))
            .then(|| write(&stem, format!("{name}; with {changes}"), settings))
            .transpose()
    });
    let remedies = remedies.collect::<Result<_, _>>()?;
    Ok(Saved { loss: write(&stem, name.clone(), situation.settings)?, remedies })
}
