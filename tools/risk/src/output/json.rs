//! The report for programs.

use crate::actions::Obstacle;
use crate::analysis::{Change, CutSet, Exposure, Failure, Failures, Harm, Remedy};
use crate::cluster::Partition;
use crate::output::scenarios::{Saved, steps};
use crate::output::{Details, Output, known, summary, words};
use crate::report::Report;
use crate::requirement::{Answer, are_met};
use serde_json::{Value, json};

pub(crate) fn json(Output { report, answers, actions, details }: &Output<'_>) -> Value {
    let cluster = report.cluster;
    let named = |all: &[&Partition]| all.iter().map(|it| it.name()).collect::<Vec<_>>();
    let known_losses = |answer: &Answer<'_>| {
        let of_loss = |name| {
            let hit = answer.exposed.iter().filter(|it| it.losses.contains(name));
            json!({"name": name, "partitions": hit.map(|it| it.partition.name()).collect::<Vec<_>>()})
        };
        known::names(&answer.exposed).into_iter().map(of_loss).collect::<Vec<_>>()
    };
    let requirement = |answer: &Answer<'_>| {
        json!({
            "failures": names(answer.requirement.failures),
            "of": if answer.requirement.harm == Harm::Outage { "writes" } else { "records" },
            "met": are_met([answer]),
            "failing": named(&answer.failing),
            "known_losses": known_losses(answer),
            "stops_quorum": answer.loses_quorum,
            "stops_consumers": named(&answer.stalled),
            "nearest": answer.nearest.map(names),
        })
    };
    let stop = answers.stop.as_ref().map(|both @ [records, writes]| {
        json!({
            "brokers": cluster.stopping,
            "safe": are_met(both),
            "loses_records": named(&records.failing),
            "known_losses": known_losses(records),
            "stops_writes": named(&writes.failing),
            "stops_quorum": writes.loses_quorum,
            "stops_consumers": named(&writes.stalled),
            "waiting": named(&answers.waiting),
        })
    });
    let counts = |harm| {
        summary::counts(report, harm)
            .into_iter()
            .map(|it| (it.name, it.harmed.len()))
            .collect::<Value>()
    };
    let verdicts = summary::verdicts(cluster, answers).into_iter().map(|(_, words)| words);
    let actions = actions.iter().map(|it| json!({"words": it.words, "commands": it.commands}));
    let summary = json!({
        "lines": verdicts.chain(summary::lines(report)).collect::<Vec<_>>(),
        "down": cluster.down,
        "out_of_sync": cluster.out_of_sync(),
        "lose_records": counts(Harm::Loss),
        "refuse_writes": counts(Harm::Outage),
        "actions": actions.collect::<Vec<_>>(),
    });
    let assumptions =
        cluster.assumptions.iter().map(|it| json!({"name": it.name, "value": it.value}));
    json!({
        "summary": summary,
        "version": cluster.settings.version.name(),
        "eligible_leader_replicas": cluster.settings.has_elr(),
        "acks": cluster.settings.acks.name(),
        "assumed": assumptions.collect::<Vec<_>>(),
        "notes": cluster.notes,
        "limits": [words::SCOPE],
        "not_checked": cluster.too_large,
        "exempt": cluster.exempt,
        "accepted_losses": cluster.accepted,
        "stop": stop,
        "requirements": answers.requirements.iter().map(requirement).collect::<Vec<_>>(),
        "groups": details.iter().map(|details| of_group(report, details)).collect::<Vec<_>>(),
    })
}

fn names(failures: Failures) -> Vec<&'static str> {
    failures.iter().map(Failure::name).collect()
}

fn of_group(report: &Report<'_>, Details { group, saved, remedies }: &Details<'_>) -> Value {
    let (example, analysis) = (group.example(), &group.analysis);
    let (settings, observed) = (example.situation.settings, example.situation.observed);
    let remedy = |remedy: &Remedy| {
        let change = |change: &Change| json!({"change": change.name(), "price": change.price()});
        json!({
            "changes": remedy.0.iter().map(change).collect::<Vec<_>>(),
            "stops_writes_now": remedies[remedy].obstacle == Some(Obstacle::StopsWrites),
            "obstacle": remedies[remedy].obstacle.map(Obstacle::advice),
            "commands": remedies[remedy].commands,
        })
    };
    let cut_set = |harm, (cut_set, remedies): (&CutSet, &[Remedy])| {
        let events = cut_set.events.iter().map(|&(failure, replicas)| {
            let rack =
                words::rack(report.cluster, group, replicas).filter(|_| failure.is_of_rack());
            json!({"failure": failure.name(), "brokers": group.ids(replicas), "rack": rack})
        });
        json!({
            "failures": names(cut_set.failures),
            "events": events.collect::<Vec<_>>(),
            "words": words::cut_set(report.cluster, group, cut_set),
            "steps": steps(group, harm, cut_set),
            "remedies": remedies.iter().map(remedy).collect::<Vec<_>>(),
        })
    };
    let loss = |(loss, saved): ((&CutSet, &[Remedy]), &Saved)| {
        let mut json = cut_set(Harm::Loss, loss);
        json["scenario"] = saved.loss.to_string_lossy().into();
        for (number, file) in saved.remedies.iter().enumerate() {
            json["remedies"][number]["scenario"] =
                file.as_ref().map(|file| file.to_string_lossy()).into();
            let left = group.left_by(&loss.1[number], loss.0.failures, report.cluster);
            json["remedies"][number]["known_losses"] = json!(left);
        }
        json
    };
    let known_loss = |it: &Exposure| json!({"name": it.name, "failures": names(it.failures)});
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
        "acks": settings.acks.name(),
        "usual": group.is_usual,
        "racks_known": example.has_racks,
        "failures_explored": analysis.bound,
        "survives_failures": analysis.survives(),
        "losses": group.remedied(Harm::Loss).zip(saved).map(loss).collect::<Vec<_>>(),
        "known_losses": analysis.exposures.iter().map(known_loss).collect::<Vec<_>>(),
        "outages": group.remedied(Harm::Outage).map(|it| cut_set(Harm::Outage, it)).collect::<Vec<_>>(),
    })
}
