//! The report for programs.

use crate::analysis::{Change, Failure, Failures, Loss, Way};
use crate::cluster::Partition;
use crate::output::scenarios::{Saved, Scenarios, steps};
use crate::output::words;
use crate::report::{Group, Report, Requirement};
use serde_json::{Value, json};

pub(crate) fn json(report: &Report<'_>, scenarios: &Scenarios) -> Value {
    let cluster = report.cluster;
    let named = |all: Vec<&Partition>| all.into_iter().map(Partition::name).collect::<Vec<_>>();
    let failing = |requirement| named(report.failing(requirement));
    // With an unchecked partition, only a failure is certain.
    let verdict = |holds: bool| (!holds || cluster.too_large.is_empty()).then_some(holds);
    let requirement = |&requirement: &Requirement| {
        let failing = failing(requirement);
        json!({
            "failures": names(requirement.failures),
            "of": if requirement.is_for_writes { "writes" } else { "records" },
            "met": verdict(failing.is_empty()),
            "failing": failing,
        })
    };
    let stop = (!cluster.stopping.is_empty()).then(|| {
        let [loses, stops] = Requirement::OF_STOP.map(failing);
        let safe = verdict(loses.is_empty() && stops.is_empty() && !cluster.stops_quorum);
        json!({
            "brokers": cluster.stopping,
            "safe": safe,
            "loses_records": loses,
            "stops_writes": stops,
            "stops_quorum": cluster.stops_quorum,
            "waiting": named(report.waiting()),
        })
    });
    let assumptions =
        cluster.assumptions.iter().map(|it| json!({"name": it.name, "value": it.value}));
    let groups = report.groups.iter().zip(scenarios.of_groups());
    json!({
        "version": cluster.settings.version.name(),
        "eligible_leader_replicas": cluster.settings.has_elr(),
        "acks": cluster.settings.acks.name(),
        "assumed": assumptions.collect::<Vec<_>>(),
        "notes": cluster.notes,
        "not_checked": cluster.too_large,
        "stop": stop,
        "requirements": report.requirements.iter().map(requirement).collect::<Vec<_>>(),
        "groups": groups.map(|(group, saved)| of_group(report, group, saved)).collect::<Vec<_>>(),
    })
}

fn names(failures: Failures) -> Vec<&'static str> {
    failures.iter().map(Failure::name).collect()
}

fn of_group(report: &Report<'_>, group: &Group<'_>, saved: &[Saved]) -> Value {
    let (example, analysis) = (group.example(), &group.analysis);
    let (settings, observed) = (example.situation.settings, example.situation.observed);
    let way = |way: &Way| {
        let events = way.events.iter().map(|&(failure, replicas)| {
            let rack =
                words::rack(report.cluster, group, replicas).filter(|_| failure.is_of_rack());
            json!({"failure": failure.name(), "brokers": group.ids(replicas), "rack": rack})
        });
        json!({
            "failures": names(way.failures),
            "events": events.collect::<Vec<_>>(),
            "words": words::way(report.cluster, group, way),
            "steps": steps(group, way),
        })
    };
    let loss = |(loss, saved): (&Loss, &Saved)| {
        let change = |change: &Change| json!({"change": change.name(), "price": change.price()});
        let remedies = loss.remedies.iter().zip(&saved.remedies).map(|(remedy, file)| {
            let changes: Vec<_> = remedy.0.iter().map(change).collect();
            json!({"changes": changes, "scenario": file.as_ref().map(|file| file.to_string_lossy())})
        });
        let mut json = way(&loss.way);
        json["scenario"] = saved.loss.to_string_lossy().into();
        json["remedies"] = remedies.collect();
        json
    };
    json!({
        "partitions": group.partitions.iter().map(|partition| partition.name()).collect::<Vec<_>>(),
        "example": {
            "partition": example.name(),
            "replicas": example.brokers,
            "leader": observed.leader.map(|at| example.brokers[usize::from(at)]),
            "isr": group.ids(observed.isr),
        },
        "replication_factor": settings.replication_factor,
        "min_insync_replicas": settings.min_insync_replicas,
        "unclean_elections": settings.unclean_elections,
        "flush": settings.flushes,
        "racks_known": example.has_racks,
        "failures_explored": analysis.bound,
        "survives_failures": analysis.survives(),
        "losses": analysis.losses.iter().zip(saved).map(loss).collect::<Vec<_>>(),
        "outages": analysis.outages.iter().map(way).collect::<Vec<_>>(),
    })
}
