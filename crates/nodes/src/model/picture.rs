//! Pictures of a cluster: a lane for each node.

use crate::interface::log_view::value_in;
use crate::world::setup::{LogAccess, Setup};
use crate::world::{Simulator, World};
use crate::{Id, LogView};
use highwater_base::debug_text::brief;
use highwater_engine::collections::Set;
use highwater_engine::panel::{Actor, Epochs, Legend, LogEntry, Look, Looks, Mark, Panel};
use highwater_engine::vocabulary::{COMPACTED, NO_VALUE};
use highwater_invariants::{Entry, NodeId, NodeSet};

pub(crate) const LEGEND: Legend = Legend { group: "ISR", committed: "", marks: &[COMMITTED] };

/// The legend for logs that count from 0.
pub(crate) const LEGEND_FROM_ZERO: Legend = Legend {
    marks: &[Mark {
        meaning: "the next offset after those that the node knows to be committed",
        ..COMMITTED
    }],
    ..LEGEND
};

const COMMITTED: Mark = Mark {
    name: "HW",
    meaning: "the last offset that the node knows to be committed",
    is_usually_the_end: false,
};

pub(crate) fn draw(simulator: Simulator<'_>, world: &World, panel: &mut Panel) {
    let shared = &world.shared;
    let setup = simulator.setup;
    // A node whose restart has panicked has no view, but the others must keep their places.
    let log = |node| setup.log.map(|_| world.log(simulator, node).unwrap_or_default());
    let logs: Vec<_> = Id::all(setup.nodes).filter_map(log).collect();
    let leader = logs.iter().filter(|log| log.leads).max_by_key(|log| log.epoch);
    let isr = leader.map_or(NodeSet::EMPTY, |leader| leader.isr);
    panel.epochs =
        setup.log.map_or_default(|log| Epochs { word: log.epoch, name: log.epoch_in_words });
    panel.cut_links.clear();
    for (host_index, id) in setup.ids().enumerate() {
        panel
            .cut_links
            .extend(shared.wire.cut_from(id).map(|to| (host_index, setup.host_index(to))));
        let is_cut = |other| shared.wire.is_cut(id, other) && shared.wire.is_cut(other, id);
        let actor = panel.actor(host_index);
        actor.name = id.to_string();
        actor.looks = Looks::of([
            (Look::Leads, logs.get(host_index).is_some_and(|log| log.leads)),
            (Look::Member, isr.contains(id.into())),
            (Look::Down, shared.down.contains(&id)),
            (
                Look::CutOff,
                setup.hosts() > 1 && setup.ids().all(|other| other == id || is_cut(other)),
            ),
            (Look::Slow, shared.paused.contains(&id)),
        ]);
        let process = &world.hosts[host_index].process;
        if let Some((log, access)) =
            logs.get(host_index).filter(|log| !log.is_absent).zip(setup.log)
        {
            draw_log(log, access, actor);
            draw_extras(log, setup, actor);
            actor.cells.extend(process.summary().map(|words| ("", words)));
        } else {
            // A node may have given up its log.
            actor.epoch = None;
            actor.group = Vec::new();
            actor.marks = Vec::new();
            actor.log.write(Vec::new());
            // The disk of a program with real code has whole files.
            let hides_disk =
                setup.keeps_instances() && host_index < logs.len() && shared.down.contains(&id);
            actor.cells = vec![("", if hides_disk { "no log".into() } else { process.in_words() })];
        }
    }
}

fn draw_log(log: &LogView, access: LogAccess, actor: &mut Actor) {
    actor.epoch = Some(log.epoch.0.into());
    actor.group = log.isr.iter().filter(|_| log.leads).map(NodeId::index).collect();
    actor.cells = vec![(access.epoch, (access.epoch_in_words)(log.epoch.0.into()))];
    if log.claimed > log.committed {
        actor.cells.push(("claims HW", log.claimed.to_string()));
    }
    actor.marks = vec![Some(log.committed.0.into())];
    let shown = |&entry: &Entry| LogEntry {
        epoch: entry.leader_epoch().0.into(),
        text: value_in(entry).map_or(NO_VALUE.into(), |value| value.to_string()),
    };
    if log.compacted() == 0 {
        return actor.log.show(&log.entries, None, |entry| entry.content(), shown);
    }
    let entries = log.entries.iter().enumerate();
    let entries: Vec<_> =
        entries.map(|(index, entry)| (index >= log.compacted()).then_some(entry)).collect();
    let compacted = || LogEntry { epoch: 0, text: COMPACTED.into() };
    actor.log.show(
        &entries,
        None,
        |it| it.map_or(u64::MAX, |it| it.content()),
        |it| it.map_or_else(compacted, shown),
    );
}

/// Adds the snapshot, the applied state, and the members unless all nodes vote.
fn draw_extras(log: &LogView, setup: &Setup, actor: &mut Actor) {
    let numbers = |nodes: Set<Id>| {
        nodes.iter().map(|it| (it.index() + 1).to_string()).collect::<Vec<_>>().join(",")
    };
    if log.compacted() > 0 {
        actor.cells.push(("snapshot", log.compacted().to_string()));
    }
    if let Some(applied) = log.applied().filter(|it| it.entries > 0) {
        let state = brief(&format!("{:?}", applied.state));
        actor.cells.push(("applied", format!("{}: {state}", applied.entries)));
    }
    let members = log.members().unwrap_or_default();
    if members.sets().any(|set| set.len() != setup.nodes) {
        actor.cells.push(("voters", members.sets().map(numbers).collect::<Vec<_>>().join(" and ")));
    }
    if !members.learners.is_empty() {
        actor.cells.push(("learners", numbers(members.learners)));
    }
}
