//! The sentences that the text and the page share.

use crate::actions::Obstacle;
use crate::analysis::{Change, CutSet, Failure, Failures, Harm, Remedy};
use crate::cluster::{Cluster, Partition, brokers_in_words, list, some_of, topics_of};
use crate::output::{Details, known};
use crate::report::{Group, Report};
use highwater_base::text::{counted, harmless, printable};
use highwater_kafka::apache::{Acks, Replicas, Step};
use std::collections::BTreeSet;

pub(super) const NOT_MODELLED: &str = "the loss of the controllers' quorum, compaction, transactions, tiered storage, \
    and ZooKeeper's differences";

/// What the model leaves out, and where the losses that it hides are described.
pub(super) const SCOPE: &str = "Late messages, and your own changes of replicas or settings, are not explored. \
    For their known losses, see docs/reference/risk.md#known-losses.";

/// Each assumption with its hint; equal hints in a row are given once.
pub(super) fn assumptions(cluster: &Cluster) -> Vec<String> {
    let runs = cluster.assumptions.chunk_by(|one, two| one.hint == two.hint);
    runs.map(|run| {
        let values: Vec<_> = run
            .iter()
            .map(|it| {
                format!("{}{}{}", it.name, if it.name.contains(' ') { " " } else { "=" }, it.value)
            })
            .collect();
        format!("{} ({})", values.join(", "), run[0].hint)
    })
    .collect()
}

/// The partitions of a group.
pub(super) fn title(group: &Group<'_>) -> String {
    if let [only] = group.partitions[..] {
        return only.name();
    }
    let topics = topics_of(&group.partitions);
    let count = group.partitions.len();
    format!("{count} partitions of {}, such as {}", some_of(&topics), group.example().name())
}

/// The brokers and the settings of a group.
pub(super) fn settings(group: &Group<'_>) -> String {
    let example = group.example();
    let (settings, observed) = (example.situation.settings, example.situation.observed);
    let mut parts = vec![format!("on {}", brokers_in_words(example.brokers.iter().copied()))];
    if observed.leader.is_none() {
        parts.push("no leader".into());
    } else if observed.isr != settings.replicas() {
        parts.push(format!("ISR {}", list(group.ids(observed.isr))));
    }
    let stopping = example.situation.stopping;
    parts.extend((!stopping.is_empty()).then(|| format!("{} stopped", list(group.ids(stopping)))));
    parts.push(format!("min.insync.replicas={}", settings.min_insync_replicas));
    parts.extend(settings.unclean_elections.then(|| "unclean elections".into()));
    parts.extend(settings.flushes.then(|| "flush.messages=1".into()));
    parts.join(", ")
}

/// The failures that lose no record; `None` if there are none.
pub(super) fn survives(group: &Group<'_>) -> Option<String> {
    let analysis = &group.analysis;
    let is_survived = |failure| analysis.keeps_records(Failures::NONE.with(failure));
    let mut parts = Vec::new();
    match analysis.survives()? {
        0 if is_survived(Failure::PowerLoss) => parts.push("a power loss of a broker".into()),
        0 if is_survived(Failure::Crash) => parts.push("a crash".into()),
        0 => {}
        1 => parts.push("any failure of one broker".into()),
        count if count == analysis.bound => {
            parts.push(format!("any {count} failures of brokers (more were not tried)"));
        }
        count => parts.push(format!("any {count} failures of brokers")),
    }
    if is_survived(Failure::AllPowerLoss) {
        parts.push("a power loss of all".into());
    } else if group.example().has_racks && is_survived(Failure::RackPowerLoss) {
        parts.push("a rack's power loss".into());
    }
    (!parts.is_empty()).then(|| parts.join(", or "))
}

/// The rack of these replicas of the example, if it is known.
pub(super) fn rack<'c>(
    cluster: &'c Cluster,
    group: &Group<'_>,
    replicas: Replicas,
) -> Option<&'c str> {
    cluster.brokers[group.ids(replicas).first()?].as_deref()
}

/// The failures of a cut set, in their order.
pub(super) fn cut_set(cluster: &Cluster, group: &Group<'_>, cut_set: &CutSet) -> String {
    let event = |(&(failure, replicas), number): (&(Failure, Replicas), usize)| {
        let ids = list(group.ids(replicas));
        let broker = if number == 0 { format!("broker {ids}") } else { ids.clone() };
        let rack =
            format!("rack {} ({ids})", printable(rack(cluster, group, replicas).unwrap_or("?")));
        match failure {
            Failure::Lag => format!("{broker} lags"),
            Failure::Unreachable => format!("followers cannot reach {broker}"),
            Failure::Stop => format!("{broker} is stopped"),
            Failure::CutOff => format!("{broker} is cut off"),
            Failure::Crash | Failure::Any => format!("{broker} crashes"),
            Failure::PowerLoss => format!("{broker} loses power"),
            Failure::DiskLoss => format!("{broker} gets a new disk"),
            Failure::RackCutOff => format!("{rack} is cut off"),
            Failure::RackPowerLoss => format!("{rack} loses power"),
            Failure::AllPowerLoss => "all brokers lose power".into(),
        }
    };
    let mut words = cut_set.events.iter().zip(0..).map(event).collect::<Vec<_>>().join(", ");
    if cut_set.events.is_empty() {
        words += if group.example().loses_member() {
            "by the stop alone"
        } else {
            "without further failure"
        };
    }
    let behind = cut_set.steps.iter().filter(|step| matches!(step, Step::StartBehind { .. }));
    let behind: Replicas = behind.filter_map(|step| step.broker()).map(|at| at as u8).collect();
    if !behind.is_empty() {
        words += &format!(", with {} not caught up", list(group.ids(behind)));
    }
    let is_joining = |step: &Step| {
        matches!(step, Step::LosePowerWhileJoining { .. } | Step::ReplaceDiskWhileJoining { .. })
    };
    if cut_set.steps.iter().any(is_joining) {
        words += " (by the race KAFKA-14139)";
    } else if group.example().situation.settings.acks == Acks::Leader
        && cut_set.steps.contains(&Step::WriteInFlight)
    {
        words += ", just after a write";
    }
    words
}

/// The smallest sets of failures that do a harm, each with its remedies. A power loss of all always stops writes.
pub(super) fn cut_sets(
    cluster: &Cluster,
    details: &Details<'_>,
    harm: Harm,
) -> Vec<(String, String)> {
    let group = details.group;
    let is_obvious = |cut_set: &CutSet| {
        harm == Harm::Outage && cut_set.failures.iter().any(|it| it == Failure::AllPowerLoss)
    };
    let is_now = |cut_set: &CutSet| {
        harm == Harm::Outage && cut_set.events.is_empty() && !group.example().loses_member()
    };
    let words = |(it, all): (&CutSet, &[Remedy])| {
        let advice = |remedy| {
            let left = (harm == Harm::Loss).then(|| group.left_by(remedy, it.failures, cluster));
            details.remedies[remedy].words.clone() + &known::left(left.unwrap_or_default())
        };
        let all: Vec<_> = all.iter().map(advice).collect();
        (
            if is_now(it) { "now".into() } else { cut_set(cluster, group, it) },
            if all.is_empty() { "no setting helps".into() } else { all.join(" or ") },
        )
    };
    group.remedied(harm).filter(|(cut_set, _)| !is_obvious(cut_set)).map(words).collect()
}

pub(super) fn remedy(remedy: &Remedy) -> String {
    remedy.0.iter().map(|change| change.name()).collect::<Vec<_>>().join(" + ")
}

/// A remedy for a group, with what an operator must know before applying it.
pub(super) fn advice(
    cluster: &Cluster,
    group: &Group<'_>,
    remedy: &Remedy,
    obstacle: Option<Obstacle>,
) -> String {
    let example = group.example();
    let grown = remedy.applied_to(&example.situation).settings.replication_factor;
    // A setting is for the whole topic, whose other partitions may have fewer replicas.
    let fewest = || {
        let topics = topics_of(&group.partitions);
        let all = topics.iter().flat_map(|topic| cluster.topic(topic));
        let is_other = |it: &&Partition| {
            group
                .partitions
                .binary_search_by_key(&(&it.topic, it.number), |it| (&it.topic, it.number))
                .is_err()
        };
        all.filter(is_other).map(Partition::replicas).fold(grown, u8::min)
    };
    let words = |&change: &Change| match change {
        Change::Restore => restoration(cluster, example),
        Change::MinInsyncReplicas(count)
            if obstacle != Some(Obstacle::StopsWrites) && count >= fewest() =>
        {
            change.name() + " (each restart stops writes)"
        }
        Change::LowerMinInsyncReplicas(_) => change.name() + " (risks records)",
        _ => change.name(),
    };
    remedy.0.iter().map(words).collect::<Vec<_>>().join(" + ")
        + &obstacle.map_or(String::new(), |it| format!(" ({})", it.mark()))
}

/// What completes the ISR of a partition.
fn restoration(cluster: &Cluster, partition: &Partition) -> String {
    let has_leader = partition.situation.observed.leader.is_some();
    let mut ids = partition.ids(partition.situation.missing());
    if !has_leader && !ids.iter().all(|id| cluster.up.contains(id)) {
        ids.retain(|id| !cluster.up.contains(id));
    }
    let adding = partition.ids(partition.situation.observed.adding);
    let is_copying = |id: &u32| has_leader && adding.contains(id) && !cluster.down.contains(id);
    let (copying, away): (Vec<_>, Vec<_>) = ids.into_iter().partition(is_copying);
    let mut steps = Vec::new();
    if !away.is_empty() {
        steps.push(format!("bring {} back", brokers_in_words(away)));
    }
    if !copying.is_empty() {
        steps.push(format!("wait for the move to {}", brokers_in_words(copying)));
    }
    steps.join(" + ")
}

/// Commands to paste. An error ends them.
pub(super) fn script(commands: &[String]) -> String {
    commands.iter().map(|command| harmless(command)).collect::<Vec<_>>().join(" &&\n")
}

/// The price of each kind of change in these groups' remedies.
pub(super) fn prices<'g>(groups: impl Iterator<Item = &'g Group<'g>>) -> Vec<String> {
    let cut_sets =
        groups.flat_map(|group| group.remedied(Harm::Loss).chain(group.remedied(Harm::Outage)));
    let changes: BTreeSet<_> =
        cut_sets.flat_map(|(_, all)| all).flat_map(|it| it.0.iter().copied()).collect();
    let price = |change: Change| match change {
        Change::Restore | Change::LowerMinInsyncReplicas(_) => None,
        Change::MinInsyncReplicas(_) => {
            Some(format!("a higher min.insync.replicas: {}", change.price()))
        }
        Change::AddReplica(_) => Some(format!("another replica: {}", change.price())),
        _ => Some(format!("{}: {}", change.name(), change.price())),
    };
    let mut prices: Vec<_> = changes.into_iter().filter_map(price).collect();
    prices.dedup();
    prices
}

/// The scope of the answer.
pub(super) fn bounds(report: &Report<'_>) -> String {
    let bounds: BTreeSet<_> = report.groups.iter().map(|group| group.analysis.bound).collect();
    let most = counted(bounds.last().copied().unwrap_or_default(), "failure");
    let least = bounds.first().filter(|_| bounds.len() > 1);
    let least = least.map_or(String::new(), |least| {
        format!(" (down to {least} for safer partitions, or those with many replicas)")
    });
    format!(
        "Checked: every order of up to {most}{least}. Any other loss needs more or worse failures. A change prevents \
         the failures of its line, for records written after it, apart from the known losses that it leaves."
    )
}
