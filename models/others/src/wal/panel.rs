//! Draws a group as a panel: a lane for each node, with its log.

use crate::wal::prelude::*;

pub(super) const LEGEND: Legend = Legend {
    group: "synchronous set",
    committed: "",
    marks: &[Mark { name: "disk", meaning: "the last offset that the node has flushed", ..SYNCED }],
};

pub(super) const NAMES: Numbered = Numbered { node: [node_name; 2], value: value_in_words };

fn nodes_in_words(nodes: NodeSet) -> String {
    joined(nodes.iter().map(node_name), ", ", "nobody")
}

pub(super) fn draw(group: &WalGroup, panel: &mut Panel) {
    let accepted = group.promises.accepted.iter().filter(|write| write.is_quorum);
    let accepted = accepted.map(|write| format!("{}@{}", record_in_words(write.record), write.lsn));
    panel.facts = vec![
        ("primary", node_name(group.primary)),
        ("timeline", group.timeline.to_string()),
        ("synchronous", nodes_in_words(group.synchronous)),
        ("accepted at QUORUM", joined(accepted, " ", "nothing")),
    ];
    panel.waiting = group.waiting.iter().map(|waiting| waiting.lsn.0.into()).collect();
    group.hosts.draw(panel, node_name, |id, actor| {
        let WalNode { timeline, log, durable, .. } = group.nodes[id];
        let is_up = group.hosts.up.contains(id);
        let is_alone = group.hosts.peers(id).all(|peer| group.hosts.network.is_cut(id, peer));
        actor.looks = Looks::of([
            (Look::Leads, id == group.primary),
            (Look::Member, group.synchronous.contains(id)),
            (Look::Down, !is_up),
            (Look::CutOff, is_up && is_alone && group.settings.nodes > 1),
        ]);
        actor.epoch = Some(timeline.0.into());
        actor.cells = vec![("timeline", timeline.to_string())];
        actor.marks = vec![Some(group.history.last_index(durable).into())];
        group.history.show(log, &mut actor.log, |record| LogEntry {
            epoch: record.leader_epoch().0.into(),
            text: record_in_words(*record),
        });
    });
}

/// Records with their timelines.
fn records_in_words(records: impl IntoIterator<Item = Entry>) -> String {
    let records =
        records.into_iter().map(|it| format!("{}@{}", record_in_words(it), it.leader_epoch()));
    format!("[{}]", records.collect::<Vec<_>>().join(" "))
}

/// A state on one line, to explain a violation. Each record is shown with its timeline.
pub(super) fn in_words(_: &WalModel, group: &WalGroup) -> String {
    let in_words = |log| records_in_words(group.history.log(log));
    let nodes = group.hosts.all.iter().map(|id| {
        let WalNode { timeline, log, durable, .. } = group.nodes[id];
        let disk = (log != durable).then(|| format!(", on its disk {}", in_words(durable)));
        let disk = disk.unwrap_or_default();
        format!("; {} on timeline {timeline} has {}{disk}", node_name(id), in_words(log))
    });
    let quorum = group.promises.accepted.iter().filter(|write| write.is_quorum);
    format!(
        "{} is the primary, synchronous: {}; accepted at QUORUM: {}{}",
        node_name(group.primary),
        nodes_in_words(group.synchronous),
        records_in_words(quorum.map(|write| write.record)),
        nodes.collect::<String>(),
    )
}
