//! The first lines of a report: the verdicts, the state of the brokers, and the partitions at risk.

use crate::analysis::Failure::{self, Any, DiskLoss, RackPowerLoss, Unreachable};
use crate::analysis::{Failures, Harm, Situation};
use crate::cluster::{Cluster, Partition, brokers_in_words, list, some_of, topics_of};
use crate::output::known;
use crate::report::Report;
use crate::requirement::{Answer, Answers, are_met};
use highwater_base::text::counted;
use std::collections::BTreeSet;

/// The key in JSON for the harm that needs no failure.
const NOW: &str = "now";

/// The answers to `--stop` and `--require`, each with whether it is good.
pub(super) fn verdicts(cluster: &Cluster, answers: &Answers<'_>) -> Vec<(bool, String)> {
    let mut verdicts = Vec::new();
    if let Some(stop) = &answers.stop {
        let stopped = stopped(cluster);
        verdicts.push(verdict("SAFE", &format!("stopping {stopped} now"), stop));
        let warning = |names| {
            (false, format!("WARNING: without writes, and waiting for {stopped}: {names}."))
        };
        verdicts.extend(named(&answers.waiting).map(warning));
        verdicts.extend(stalls(&stop[1]));
    }
    for answer in &answers.requirements {
        let failures = format!("`{}`", answer.requirement.failures);
        let (is_good, mut words) = verdict("MET", &failures, std::slice::from_ref(answer));
        if let Some(nearest) = answer.nearest {
            words += " No setting meets that";
            if answer.requirement.harm == Harm::Outage {
                words += " and keeps two copies of each record";
            }
            words += &match nearest {
                Failures::NONE => ", nor any milder requirement.".into(),
                _ => format!("; the nearest that can be met is `{nearest}`."),
            };
        }
        verdicts.push((is_good, words));
        verdicts.extend(stalls(answer));
    }
    verdicts.extend(known::advice(answers).into_iter().map(|line| (false, line)));
    if !cluster.accepted.is_empty() {
        let names = cluster.accepted.join(", ");
        verdicts.push((true, format!("Accepted, and left out of all answers: {names}.")));
    }
    if answers.stop.as_ref().is_some_and(|it| are_met(it) == Some(true))
        && !cluster.has_offsets_topic
        && !cluster.is_imagined
    {
        verdicts.push((
            true,
            "That covers only the described topics, and __consumer_offsets is not among them."
                .into(),
        ));
    }
    if !cluster.exempt.is_empty() {
        verdicts.push((true, format!("Exempt, and not checked: {}.", some_of(&cluster.exempt))));
    }
    verdicts
}

fn stopped(cluster: &Cluster) -> String {
    let (controllers, brokers): (Vec<u32>, Vec<u32>) =
        cluster.stopping.iter().partition(|id| cluster.quorum.dedicated.contains_key(id));
    let noun = if controllers.len() > 1 { "controllers" } else { "controller" };
    let all = [
        (!brokers.is_empty()).then(|| brokers_in_words(brokers)),
        (!controllers.is_empty()).then(|| format!("{noun} {}", list(controllers))),
    ];
    all.into_iter().flatten().collect::<Vec<_>>().join(" and ")
}

fn stalls(answer: &Answer<'_>) -> Option<(bool, String)> {
    let names = named(&answer.stalled)?;
    let why = "the ISR is below min.insync.replicas";
    Some((false, format!("WARNING: consumers of {names} then get no new records: {why}.")))
}

fn named(partitions: &[&Partition]) -> Option<String> {
    let names: Vec<_> = partitions.iter().map(|it| it.name()).collect();
    (!names.is_empty()).then(|| some_of(&names))
}

fn verdict(good: &str, subject: &str, answers: &[Answer<'_>]) -> (bool, String) {
    let (mut kept, mut harms) = (Vec::new(), Vec::new());
    for answer in answers {
        let (none, some) = match answer.requirement.harm {
            Harm::Loss => ("loses no record", "can lose records of"),
            Harm::Outage => ("stops no writes", "stops writes to"),
        };
        kept.push(none);
        harms.extend(answer.loses_quorum.then(|| "stops the controllers' quorum".into()));
        harms.extend(named(&answer.failing).map(|names| format!("{some} {names}")));
    }
    let exposed = || answers.iter().flat_map(|it| &it.exposed);
    let known = named(&exposed().map(|it| it.partition).collect::<Vec<_>>())
        .map(|names| format!("{} can hit {names}", known::in_words(known::names(exposed()))));
    let why = answers.iter().find_map(|it| it.unknown).map(String::from).into_iter().chain(known);
    let (kept, why) = (kept.join(" and "), why.collect::<Vec<_>>().join("; "));
    match are_met(answers) {
        Some(true) => (true, format!("{good}: {subject} {kept}.")),
        Some(false) => (false, format!("NOT {good}: {subject} {}.", harms.join(", and "))),
        None => (false, format!("UNKNOWN whether {subject} {kept}: {why}.")),
    }
}

/// The partitions that some failures can harm.
pub(super) struct Count<'c> {
    /// The key in JSON.
    pub(super) name: &'static str,
    words: &'static str,
    pub(super) harmed: Vec<&'c Partition>,
    /// The number of them that only known losses can hit.
    exposed: usize,
}

/// Failures that were not checked are left out.
pub(super) fn counts<'c>(report: &Report<'c>, harm: Harm) -> Vec<Count<'c>> {
    let all: &[(_, _, &[Failure])] = match harm {
        Harm::Loss => &[
            (NOW, "without a failure", &[]),
            ("one", "by one failure of a broker", &[Any]),
            ("two", "by two", &[Any, Any]),
            ("rack", "by a rack's power loss", &[RackPowerLoss]),
        ],
        Harm::Outage => &[
            (NOW, "without a failure", &[]),
            ("one", "if one broker goes down", &[DiskLoss]),
            ("two", "if two do", &[DiskLoss, DiskLoss]),
            ("rack", "if a rack does", &[RackPowerLoss]),
            ("unreachable", "if followers cannot reach their leader", &[Unreachable]),
        ],
    };
    let is_checked = |failures: &[Failure]| {
        report.groups.iter().all(|it| {
            failures.len() <= it.analysis.bound.into()
                && (failures != [RackPowerLoss] || it.example().has_racks)
        })
    };
    let checked = all.iter().filter(|(.., failures)| is_checked(failures));
    checked
        .map(|&(name, words, set)| {
            let failures = set.iter().copied().collect();
            let mut harmed: Vec<_> =
                if harm == Harm::Outage && report.cluster.loses_quorum(failures) == Ok(true) {
                    report.cluster.partitions.iter().collect()
                } else {
                    report.harmed(harm, failures).collect()
                };
            let modelled = harmed.len();
            if harm == Harm::Loss {
                harmed.extend(report.exposed(failures).map(|it| it.partition));
            }
            Count { name, words, exposed: harmed.len() - modelled, harmed }
        })
        .collect()
}

pub(super) fn lines(report: &Report<'_>) -> Vec<String> {
    let cluster = report.cluster;
    let mut lines = vec![size(cluster)];
    lines.extend((!cluster.is_imagined).then(|| health(cluster)));
    lines.extend(removed_eligible(cluster));
    if cluster.is_hypothetical && !cluster.is_imagined {
        lines.insert(1, "WHAT IF: the options differ from the files. For steps and commands, run risk without them.".into());
    }
    let subject = if cluster.stopping.is_empty() {
        "Partitions that"
    } else {
        "After the stop, partitions that"
    };
    for (harm, verb) in [(Harm::Loss, "can lose records"), (Harm::Outage, "refuse writes")] {
        let mut counts = counts(report, harm);
        counts.retain(|it| it.name != NOW || !it.harmed.is_empty());
        // Only the mildest harmful failures name their topics, so that the line stays short.
        let mildest = counts.iter().position(|it| !it.harmed.is_empty());
        let words = |(at, Count { words, harmed, exposed, .. }): (usize, &Count<'_>)| {
            let topics =
                (Some(at) == mildest && !cluster.is_imagined).then(|| some_of(&topics_of(harmed)));
            let known = (*exposed > 0).then(|| format!("{exposed} only by known losses"));
            let notes = topics.into_iter().chain(known).reduce(|one, two| one + "; " + &two);
            format!(
                "{} {words}{}",
                harmed.len(),
                notes.map_or(String::new(), |it| format!(" ({it})"))
            )
        };
        let counts: Vec<_> = counts.iter().enumerate().map(words).collect();
        lines.push(format!("{subject} {verb}: {}.", counts.join(", ")));
    }
    lines.extend(quorum(cluster));
    let subject = match cluster.partitions.len() - report.unusual().count() {
        0 => return lines,
        all if all == cluster.partitions.len() => "All partitions are".into(),
        1 => "1 partition is".into(),
        some => format!("{some} partitions are"),
    };
    let [needed, modelled] = [report.usual.survives(), report.usual.survives_in_model()]
        .map(|survived| survived.map_or(0, |count| count + 1));
    let names = report.usual.known_losses(Any.times(needed));
    let without =
        (needed < modelled).then(|| format!(" ({modelled} without {})", known::in_words(names)));
    lines.push(format!(
        "{subject} as safe as the usual three replicas with min.insync.replicas=2, or safer. A loss there needs {needed} \
         failures{}, or all brokers to lose power at once.",
        without.unwrap_or_default()
    ));
    lines
}

/// Warns of brokers that the controller may elect although a reassignment has removed them.
fn removed_eligible(cluster: &Cluster) -> Option<String> {
    let harmed = cluster.partitions.iter().filter(|it| !it.removed_eligible.is_empty());
    let each = |it: &Partition| {
        format!("{} ({})", it.name(), brokers_in_words(it.removed_eligible.iter().copied()))
    };
    let names: Vec<_> = harmed.map(each).collect();
    (!names.is_empty()).then(|| {
        format!(
            "WARNING: a removed replica is still eligible to lead {}. Do not assign it again while Elr names it: it has \
             deleted its log, and its election would empty the partition.",
            some_of(&names)
        )
    })
}

/// The mildest failure that stops the controllers' quorum.
fn quorum(cluster: &Cluster) -> Option<String> {
    let all: [(&[Failure], _); 4] = [
        (&[], "by the stop"),
        (&[DiskLoss], "if one broker goes down"),
        (&[RackPowerLoss], "if a rack goes down"),
        (&[DiskLoss, DiskLoss], "if two brokers go down"),
    ];
    let loses = |set: &[Failure]| cluster.loses_quorum(set.iter().copied().collect()) == Ok(true);
    let (_, when) = all.into_iter().find(|(set, _)| loses(set))?;
    Some(format!(
        "The controllers lose their quorum {when}, and without it any partition can refuse writes."
    ))
}

fn size(cluster: &Cluster) -> String {
    let topics: BTreeSet<_> = cluster.partitions.iter().map(|it| &it.topic).collect();
    let racks = match cluster.racks().len() {
        0 => String::new(),
        count => format!(" in {}", counted(count as u64, "rack")),
    };
    format!(
        "{} of {}, {}{racks}. Kafka {}{} {} eligible leader replicas, acks={}.",
        counted(cluster.partitions.len() as u64, "partition"),
        counted(topics.len() as u64, "topic"),
        counted(cluster.brokers.len() as u64, "broker"),
        cluster.settings.version,
        if cluster.is_version_guessed { " (a guess)" } else { "" },
        if cluster.settings.has_elr() { "with" } else { "without" },
        cluster.settings.acks.name(),
    )
}

fn health(cluster: &Cluster) -> String {
    let all = [
        ("Broker", cluster.down.clone(), "down"),
        ("Broker", cluster.out_of_sync(), "out of sync"),
        ("Controller", cluster.quorum.out.clone(), "down or behind"),
    ];
    let sentence = |(noun, ids, state): (_, BTreeSet<u32>, _)| match ids.len() {
        0 => None,
        1 => Some(format!("{noun} {} is {state}.", list(ids))),
        _ => Some(format!("{noun}s {} are {state}.", list(ids))),
    };
    let those = |is_meant: &dyn Fn(&Situation) -> bool| {
        named(&cluster.partitions.iter().filter(|it| is_meant(&it.situation)).collect::<Vec<_>>())
    };
    let outages = [
        ("OFFLINE, without a leader", those(&|it| it.members() == 0)),
        ("OFFLINE for writes", those(&|it| it.members() > 0 && !it.accepts_writes(it.members()))),
        (
            "OFFLINE for consumers of new records",
            those(&|it| it.accepts_writes(it.members()) && !it.serves_consumers(it.members())),
        ),
    ];
    let outages =
        outages.into_iter().filter_map(|(state, names)| Some(format!("{state}: {}.", names?)));
    let mut sentences: Vec<_> = outages.chain(all.into_iter().filter_map(sentence)).collect();
    sentences.extend(cluster.quorum.has_unnamed_laggard.then(|| "A controller is behind.".into()));
    sentences.extend(cluster.is_moving.then(|| "A reassignment is running.".into()));
    if sentences.is_empty() { "All brokers are in sync.".into() } else { sentences.join(" ") }
}
