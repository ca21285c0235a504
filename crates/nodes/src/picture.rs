//! Pictures of a cluster: a lane for each node.

use crate::log_view::value_in;
use crate::world::{Simulator, World};
use crate::{Id, LogView};
use highwater_engine::panel::{Actor, Legend, LogEntry, Look, Looks, Mark, Panel};
use highwater_invariants::NodeSet;

pub(crate) const LEGEND: Legend = Legend { group: "ISR", committed: "", marks: &[COMMITTED] };

const COMMITTED: Mark = Mark {
    name: "HW",
    meaning: "the last offset that the node knows to be committed",
    is_usually_the_end: false,
};

pub(crate) fn draw(simulator: Simulator<'_>, world: &World, panel: &mut Panel) {
    let (shared, setup) = (&world.shared, simulator.setup);
    let logs: Vec<_> = Id::all(setup.nodes).filter_map(|node| world.log(simulator, node)).collect();
    let leader = logs.iter().filter(|log| log.leads).max_by_key(|log| log.epoch);
    let isr = leader.map_or(NodeSet::EMPTY, |leader| leader.isr);
    panel.cut_links.clear();
    for (place, id) in setup.ids().enumerate() {
        panel.cut_links.extend(shared.wire.cut_from(id).map(|to| (place, setup.place(to))));
        let is_cut = |other| shared.wire.is_cut(id, other) && shared.wire.is_cut(other, id);
        let actor = panel.actor(place);
        actor.name = id.to_string();
        actor.looks = Looks::of([
            (Look::Leads, logs.get(place).is_some_and(|log| log.leads)),
            (Look::Member, isr.contains(id.into())),
            (Look::Down, shared.down.contains(&id)),
            (
                Look::CutOff,
                setup.hosts() > 1 && setup.ids().all(|other| other == id || is_cut(other)),
            ),
            (Look::Slow, shared.paused.contains(&id)),
        ]);
        match logs.get(place) {
            Some(log) => {
                draw_log(log, actor);
                actor.cells.extend(world.hosts[place].process.summary().map(|words| ("", words)));
            }
            None => actor.cells = vec![("", world.hosts[place].process.in_words())],
        }
    }
}

fn draw_log(log: &LogView, actor: &mut Actor) {
    actor.epoch = Some(log.epoch.0.into());
    actor.cells = vec![("epoch", log.epoch.to_string())];
    actor.marks = vec![Some(log.committed.0.into())];
    let shown = log.entries.iter().map(|&entry| LogEntry {
        epoch: entry.leader_epoch().0.into(),
        text: value_in(entry).map_or("–".into(), |value| value.to_string()),
    });
    actor.log.write(shown.collect());
}
