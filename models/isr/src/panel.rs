//! Draws a partition as a panel.

use crate::Partition;
use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Mark, Panel};
use highwater_invariants::{Entry, Names, View};
use highwater_ticks::{SYNCED, draw_links};

pub(super) const LEGEND: Legend =
    Legend { group: "ISR", committed: "HW", marks: &[APPLIED, SYNCED] };
const APPLIED: Mark = Mark {
    name: "HW",
    meaning: "the last offset that the node has applied",
    is_usually_the_end: false,
};

pub(super) fn draw(partition: &Partition, names: &dyn Names, panel: &mut Panel) {
    let all = partition.nodes();
    let leader = partition.current_leader();
    let isr: Vec<_> = partition.isr().iter().map(|node| names.node(node)).collect();
    panel.tick = Some(partition.now().0);
    panel.facts = vec![
        ("leader", names.node(leader)),
        ("epoch", partition.leader_epoch().to_string()),
        ("ISR", isr.join(" ")),
    ];
    panel.committed = Some(partition.high_watermark().0.into());
    panel.waiting = partition.pending_offsets().map(|offset| offset.0.into()).collect();
    draw_links(&partition.network, all, panel);
    for node in all.iter() {
        let actor = panel.actor(node.index());
        actor.name = names.node(node);
        actor.looks = Looks::of([
            (Look::Leads, leader == node),
            (Look::Member, partition.isr().contains(node)),
            (Look::Down, !partition.alive().contains(node)),
            (Look::CutOff, partition.network.is_isolated(node, all)),
            (Look::Slow, partition.slow.contains(node)),
        ]);
        let marks = [partition.applied_high_watermark(node), partition.durable_offset(node)];
        actor.marks = marks.map(|offset| Some(offset.0.into())).to_vec();
        let tell = |entry: &Entry| LogEntry {
            epoch: entry.leader_epoch().0.into(),
            text: format!("{}={}", names.key(entry.key()), names.value(entry.value())),
        };
        let write = |entry: &Entry| entry.write().map_or(u64::MAX, |write| write.0.into());
        actor.log.show(partition.log(node), partition.log_rewrites(node), write, tell);
    }
}
