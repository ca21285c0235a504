//! The sentences that the text and the page share.

use crate::analysis::{Change, Failure, Failures, Loss, Remedy, Way};
use crate::cluster::{Cluster, Partition, some_of};
use crate::report::{Group, Report, Requirement};
use highwater_base::text::{counted, printable};
use highwater_kafka::apache::{Acks, Replicas, Step};
use std::collections::BTreeSet;

pub(super) const NOT_MODELLED: &str = "the loss of the controllers' quorum, compaction, transactions, tiered storage, \
    and ZooKeeper's differences";

fn list(ids: impl IntoIterator<Item = u32>) -> String {
    ids.into_iter().map(|id| id.to_string()).collect::<Vec<_>>().join(",")
}

fn brokers(ids: impl ExactSizeIterator<Item = u32>) -> String {
    format!("{} {}", if ids.len() == 1 { "broker" } else { "brokers" }, list(ids))
}

/// The size and the version of the cluster.
pub(super) fn summary(report: &Report<'_>) -> String {
    let cluster = report.cluster;
    let topics: BTreeSet<_> = report.groups.iter().flat_map(Group::topics).collect();
    let racks = match cluster.racks().len() {
        0 => String::new(),
        count => format!(" in {}", counted(count as u64, "rack")),
    };
    let when = if cluster.stopping.is_empty() { "" } else { "After the stop: " };
    format!(
        "{when}{} of {}, {}{racks}. Kafka {} {} eligible leader replicas, acks={}.",
        counted(cluster.partitions.len() as u64, "partition"),
        counted(topics.len() as u64, "topic"),
        counted(cluster.brokers.len() as u64, "broker"),
        cluster.settings.version,
        if cluster.settings.has_elr() { "with" } else { "without" },
        cluster.settings.acks.name(),
    )
}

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

/// The answers to `--stop` and `--require`, each with whether it is good.
pub(super) fn verdicts(report: &Report<'_>) -> Vec<(bool, String)> {
    let cluster = report.cluster;
    let is_complete = cluster.too_large.is_empty();
    let named = |all: Vec<&Partition>| {
        let names: Vec<_> = all.into_iter().map(Partition::name).collect();
        (!names.is_empty()).then(|| some_of(&names))
    };
    let harm = |requirement: Requirement| {
        let harm =
            if requirement.is_for_writes { "stops writes to" } else { "can lose records of" };
        Some(format!("{harm} {}", named(report.failing(requirement))?))
    };
    let unless_unknown = |good| if is_complete { good } else { "UNKNOWN: as far as checked" };
    let mut verdicts = Vec::new();
    if !cluster.stopping.is_empty() {
        let stopped = brokers(cluster.stopping.iter().copied());
        let quorum = cluster.stops_quorum.then(|| "stops the controllers' quorum".into());
        let harms = Requirement::OF_STOP.into_iter().filter_map(harm);
        let harms: Vec<_> = quorum.into_iter().chain(harms).collect();
        verdicts.push(if harms.is_empty() {
            let safe = unless_unknown("SAFE");
            (
                is_complete,
                format!("{safe}: stopping {stopped} now loses no record and stops no writes."),
            )
        } else {
            (false, format!("NOT SAFE: stopping {stopped} now {}.", harms.join(", and ")))
        });
        let warning = |names| {
            (false, format!("WARNING: without writes, and waiting for {stopped}: {names}."))
        };
        verdicts.extend(named(report.waiting()).map(warning));
    }
    for &requirement in &report.requirements {
        let (failures, met) = (requirement.failures, unless_unknown("MET"));
        let kept = if requirement.is_for_writes { "stops no writes" } else { "loses no record" };
        verdicts.push(match harm(requirement) {
            Some(harm) => (false, format!("NOT MET: `{failures}` {harm}.")),
            None => (is_complete, format!("{met}: `{failures}` {kept}.")),
        });
    }
    verdicts
}

/// The partitions of a group.
pub(super) fn title(group: &Group<'_>) -> String {
    if let [only] = group.partitions[..] {
        return only.name();
    }
    let topics: Vec<_> = group.topics().into_iter().map(str::to_owned).collect();
    let count = group.partitions.len();
    format!("{count} partitions of {}, such as {}", some_of(&topics), group.example().name())
}

/// The brokers and the settings of a group.
pub(super) fn settings(group: &Group<'_>) -> String {
    let example = group.example();
    let (settings, observed) = (example.situation.settings, example.situation.observed);
    let mut parts = vec![format!("on {}", brokers(example.brokers.iter().copied()))];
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
    let is_survived = |failure| !analysis.loses_by(Failures::NONE.with(failure));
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

/// The failures of a way, in their order.
pub(super) fn way(cluster: &Cluster, group: &Group<'_>, way: &Way) -> String {
    let event = |(&(failure, replicas), number): (&(Failure, Replicas), usize)| {
        let ids = list(group.ids(replicas));
        let broker = if number == 0 { format!("broker {ids}") } else { ids.clone() };
        let rack =
            format!("rack {} ({ids})", printable(rack(cluster, group, replicas).unwrap_or("?")));
        match failure {
            Failure::Lag => format!("{broker} lags"),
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
    let mut words = way.events.iter().zip(0..).map(event).collect::<Vec<_>>().join(", ");
    if way.events.is_empty() {
        words += if group.example().loses_member() {
            "by the stop alone"
        } else {
            "without further failure"
        };
    }
    let behind = way.steps.iter().filter(|step| matches!(step, Step::StartBehind { .. }));
    let behind: Replicas = behind.filter_map(|step| step.broker()).map(|at| at as u8).collect();
    if !behind.is_empty() {
        words += &format!(", with {} not caught up", list(group.ids(behind)));
    }
    let is_joining = |step: &Step| {
        matches!(step, Step::LosePowerWhileJoining { .. } | Step::ReplaceDiskWhileJoining { .. })
    };
    if way.steps.iter().any(is_joining) {
        words += " (by the race KAFKA-14139)";
    } else if cluster.settings.acks == Acks::Leader && way.steps.contains(&Step::WriteInFlight) {
        words += ", just after a write";
    }
    words
}

/// The smallest sets of failures that stop writes. A power loss of all brokers always does.
pub(super) fn outages(cluster: &Cluster, group: &Group<'_>) -> String {
    let is_obvious = |way: &&Way| way.failures.iter().any(|it| it == Failure::AllPowerLoss);
    let ways = group.analysis.outages.iter().filter(|way| !is_obvious(way));
    let is_now = |way: &Way| way.events.is_empty() && !group.example().loses_member();
    let words = |it| if is_now(it) { "now".into() } else { way(cluster, group, it) };
    let ways: Vec<_> = ways.map(words).collect();
    if ways.is_empty() {
        return format!("not by {} of brokers", counted(group.analysis.bound, "failure"));
    }
    ways.join("; or ")
}

pub(super) fn remedy(remedy: &Remedy) -> String {
    remedy.0.iter().map(|change| change.name()).collect::<Vec<_>>().join(" + ")
}

/// The alternative remedies of a loss.
pub(super) fn remedies(loss: &Loss) -> String {
    let names: Vec<_> = loss.remedies.iter().map(remedy).collect();
    if loss.remedies.iter().any(|remedy| remedy.0.iter().all(|change| change.is_setting())) {
        names.join(" or ")
    } else if names.is_empty() {
        "no setting helps".into()
    } else {
        format!("no setting alone helps; {}", names.join(" or "))
    }
}

/// The price of each kind of change in these groups' remedies.
pub(super) fn prices(groups: &[Group<'_>]) -> Vec<String> {
    let losses = groups.iter().flat_map(|group| &group.analysis.losses);
    let remedies = losses.flat_map(|loss| &loss.remedies);
    let changes: BTreeSet<_> = remedies.flat_map(|remedy| remedy.0.iter().copied()).collect();
    let price = |change: Change| match change {
        Change::MinInsyncReplicas(_) => format!("a higher min.insync.replicas: {}", change.price()),
        Change::AddReplica(_) => format!("another replica: {}", change.price()),
        _ => format!("{}: {}", change.name(), change.price()),
    };
    let mut prices: Vec<_> = changes.into_iter().map(price).collect();
    prices.dedup();
    prices
}

/// The scope of the answer.
pub(super) fn bounds(report: &Report<'_>) -> String {
    let bounds: BTreeSet<_> = report.groups.iter().map(|group| group.analysis.bound).collect();
    let most = counted(bounds.last().copied().unwrap_or_default(), "failure");
    let least = bounds.first().filter(|_| bounds.len() > 1);
    let least =
        least.map_or(String::new(), |least| format!(" (down to {least} with many replicas)"));
    format!(
        "Checked: every order of up to {most}{least}. Any other loss needs more or worse failures. A change prevents \
         the failures of its line, for records written after it."
    )
}
