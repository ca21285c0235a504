//! Records a model that reports no events: every change in its picture becomes a line.

use crate::line::{Header, Line};
use crate::traced::Tracer;
use highwater_engine::model::{Checked, Outcome};
use highwater_engine::panel::{Actor, Epochs, LogEntry, Look, Looks, Panel};

/// Records the changes in a model's pictures.
#[derive(Clone, Copy, Debug, Default)]
pub struct ByPictures;

/// The indices of two marks in the legend: the known committed end, and the durable end.
fn marks<M: Checked>(model: &M) -> [Option<usize>; 2] {
    let marks = model.facts().legend.marks;
    let place = |is_end| marks.iter().position(|mark| mark.is_usually_the_end == is_end);
    [place(false), place(true)]
}

/// The value of a record in a trace. The line's own `epoch` is only a number, so the protocol's name for it follows.
fn value_of(LogEntry { epoch, text }: &LogEntry, epochs: Epochs) -> String {
    let name = epochs.own_name(*epoch);
    name.map_or_else(|| text.clone(), |name| format!("{text} · {} {name}", epochs.word))
}

fn number(number: u64) -> u32 {
    number.try_into().unwrap_or(u32::MAX)
}

fn epoch(epoch: Option<i64>) -> u32 {
    epoch.and_then(|epoch| epoch.try_into().ok()).unwrap_or_default()
}

impl<M: Checked> Tracer<M> for ByPictures {
    fn kinds(model: &M) -> Option<Vec<&'static str>> {
        let legend = model.facts().legend;
        let [committed, durable] = marks(model);
        let always = ["append", "truncate", "elect", "crash", "restart", "step"];
        let others = [
            ("hw", committed.is_some()),
            ("sync", durable.is_some()),
            ("isr", !legend.group.is_empty()),
            ("commit", !legend.committed.is_empty()),
        ];
        let others = others.into_iter().filter(|(_, is_told)| *is_told).map(|(kind, _)| kind);
        Some(always.into_iter().chain(others).collect())
    }

    fn begin(model: &M, state: &M::State, nodes: &[String]) -> (Header, Vec<Line>) {
        let mut panel = Panel::default();
        model.draw(state, &mut panel);
        let names = panel.actors.iter().enumerate();
        let names = names.map(|(place, actor)| nodes.get(place).unwrap_or(&actor.name).clone());
        let nodes: Vec<_> = names.collect();
        let leads = panel.actors.iter().zip(&nodes).find(|(actor, _)| actor.looks.has(Look::Leads));
        let header = Header {
            leader: leads.map(|(_, name)| name.clone()),
            epoch: epoch(leads.and_then(|(actor, _)| actor.epoch)),
            isr: Some(members(&panel, &nodes)),
            tells_syncs: marks(model)[1].is_some(),
            tells_commits: true,
            tells_steps: true,
            ..Header::of(nodes)
        };
        // The header has the first leader and ISR. All else starts empty, so that the first lines report it.
        let actors = panel.actors.iter();
        let actors = actors.map(|actor| SeenActor { looks: actor.looks, ..SeenActor::default() });
        let (actors, isr) = (actors.collect(), members(&panel, &header.nodes));
        let mut seen = Seen { model, nodes: &header.nodes, panel, actors, isr, committed: 0 };
        let lines = seen.changes();
        (header, lines)
    }

    fn follow(
        model: &M,
        state: &mut M::State,
        operation: &M::Operation,
        nodes: &[String],
    ) -> (Outcome<M::Answer>, Vec<Line>) {
        Seen::from_now_on(model, state, nodes).follow(state, operation)
    }

    fn follow_all(
        model: &M,
        state: &mut M::State,
        operations: &[M::Operation],
        nodes: &[String],
        write: &mut dyn FnMut(&M::Operation, Vec<Line>),
    ) -> bool {
        let mut seen = Seen::from_now_on(model, state, nodes);
        operations.iter().any(|operation| {
            let (outcome, lines) = seen.follow(state, operation);
            write(operation, lines);
            outcome.is_halted()
        })
    }
}

/// The members of the in-sync set, or of the group that takes its place.
fn members(panel: &Panel, nodes: &[String]) -> Vec<String> {
    let all = panel.actors.iter().zip(nodes);
    all.filter(|(actor, _)| actor.looks.has(Look::Member)).map(|(_, name)| name.clone()).collect()
}

/// A model's picture, and the last recorded state.
struct Seen<'a, M> {
    model: &'a M,
    nodes: &'a [String],
    panel: Panel,
    actors: Vec<SeenActor>,
    isr: Vec<String>,
    committed: u32,
}

#[derive(Default)]
struct SeenActor {
    looks: Looks,
    log: Vec<LogEntry>,
    committed: u32,
    durable: u32,
}

impl<'a, M: Checked> Seen<'a, M> {
    /// Starts with the state `state`, and records only later changes.
    fn from_now_on(model: &'a M, state: &M::State, nodes: &'a [String]) -> Self {
        let panel = Panel::default();
        let mut seen =
            Self { model, nodes, panel, actors: Vec::new(), isr: Vec::new(), committed: 0 };
        model.draw(state, &mut seen.panel);
        seen.changes();
        seen
    }

    fn follow(
        &mut self,
        state: &mut M::State,
        operation: &M::Operation,
    ) -> (Outcome<M::Answer>, Vec<Line>) {
        let outcome = self.model.apply(state, operation);
        self.model.draw(state, &mut self.panel);
        let mut lines = self.changes();
        lines.push(Line::Step { operation: None });
        (outcome, lines)
    }

    /// Lines for everything that changed in the picture.
    fn changes(&mut self) -> Vec<Line> {
        let Self { model, nodes, panel, actors, .. } = self;
        let mut lines = Vec::new();
        let marks = marks(*model);
        actors.resize_with(panel.actors.len(), SeenActor::default);
        for ((actor, name), seen) in panel.actors.iter_mut().zip(*nodes).zip(actors) {
            seen.look_at(actor, marks, panel.epochs, name, &mut lines);
        }
        let isr = members(panel, nodes);
        if isr != self.isr {
            self.isr.clone_from(&isr);
            lines.push(Line::Isr { isr });
        }
        let committed = number(panel.committed.unwrap_or_default());
        if committed != self.committed {
            self.committed = committed;
            lines.push(Line::Commit { end: committed });
        }
        lines
    }
}

impl SeenActor {
    fn look_at(
        &mut self,
        actor: &mut Actor,
        [committed, durable]: [Option<usize>; 2],
        epochs: Epochs,
        name: &str,
        lines: &mut Vec<Line>,
    ) {
        let node = || name.to_owned();
        // A redrawn part of the log may be unchanged.
        let kept = actor.log.take_kept();
        let entries = actor.log.entries();
        let pairs = self.log[kept..].iter().zip(&entries[kept..]);
        let common = kept + pairs.take_while(|(known, entry)| known == entry).count();
        let is_cut = common < self.log.len();
        if is_cut {
            lines.push(Line::Truncate { node: node(), end: number(common as u64) });
        }
        lines.extend(entries.iter().zip(0..).skip(common).map(|(entry, offset)| Line::Append {
            node: node(),
            offset,
            epoch: epoch(Some(entry.epoch)),
            key: String::new(),
            value: value_of(entry, epochs),
            write: None,
        }));
        self.log.truncate(common);
        self.log.extend_from_slice(&entries[common..]);
        let end = |mark: Option<usize>| {
            let place = mark.and_then(|mark| *actor.marks.get(mark)?);
            number(place.unwrap_or_default())
        };
        let (committed, durable) = (end(committed), end(durable));
        if durable != self.durable {
            lines.push(Line::Sync { node: node(), end: durable });
        }
        if committed != self.committed {
            lines.push(Line::Hw { node: node(), end: committed });
        }
        let is_new = |look| (self.looks.has(look), actor.looks.has(look));
        // As in all traces, the lost data is reported before the crash.
        if is_new(Look::Down) == (false, true) {
            let lost_unsynced = is_cut || committed < self.committed || durable < self.durable;
            lines.push(Line::Crash { node: node(), lost_unsynced });
        }
        if is_new(Look::Down) == (true, false) {
            lines.push(Line::Restart { node: node() });
        }
        if is_new(Look::Leads) == (false, true) {
            lines.push(Line::Elect { node: node(), epoch: epoch(actor.epoch) });
        }
        (self.looks, self.committed, self.durable) = (actor.looks, committed, durable);
    }
}
