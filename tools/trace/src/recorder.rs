//! Records a run of a model as a trace.

use crate::line::{Header, Line};
use highwater_invariants::{
    Belief, Entry, Event, LeaderEpoch, Names, NodeId, NodeSet, Observer, Offset, Settled, View,
};
use highwater_ticks::{ack_level, read_level};

/// Observes a model, and writes lines for its events and changes.
pub struct Recorder<'n> {
    names: &'n dyn Names,
    seen: Seen,
    /// The lines written so far.
    pub lines: Vec<Line>,
}

/// The last observed state of a partition.
struct Seen {
    alive: NodeSet,
    leader: Option<NodeId>,
    epoch: LeaderEpoch,
    isr: NodeSet,
    committed: Offset,
    nodes: Vec<SeenNode>,
}

impl Seen {
    /// The state without the logs, which are expensive to copy.
    fn of(view: &impl View) -> Self {
        Self {
            alive: view.alive(),
            leader: view.leader(),
            epoch: view.leader_epoch(),
            isr: view.isr(),
            committed: Offset::ZERO,
            nodes: vec![SeenNode::default(); view.nodes().len()],
        }
    }
}

#[derive(Clone, Default)]
struct SeenNode {
    /// See [`View::node_revision`] and [`View::log_rewrites`]: they show which logs have changed.
    revision: Option<u64>,
    rewrites: Option<u64>,
    log: Vec<Entry>,
    high_watermark: Offset,
    durable: Option<Vec<Entry>>,
    belief: Option<Belief>,
}

impl<'n> Recorder<'n> {
    /// Starts with the state in `view`, and writes the existing logs first.
    pub fn new(names: &'n dyn Names, view: &impl View) -> (Header, Self) {
        let all = view.nodes();
        let durable = |node| view.durable(node).map(|_| Vec::new());
        let nodes: Vec<_> = all
            .iter()
            .map(|node| SeenNode { durable: durable(node), ..SeenNode::default() })
            .collect();
        let header = Header {
            min_insync_replicas: view.min_insync_replicas(),
            leader: view.leader().map(|leader| names.node(leader)),
            epoch: view.leader_epoch().0,
            isr: (view.isr() != all)
                .then(|| view.isr().iter().map(|node| names.node(node)).collect()),
            tells_syncs: nodes.iter().any(|node| node.durable.is_some()),
            tells_commits: true,
            tells_steps: true,
            ..Header::of(all.iter().map(|node| names.node(node)).collect())
        };
        let seen = Seen { alive: all, nodes, ..Seen::of(view) };
        let mut recorder = Self { names, seen, lines: Vec::new() };
        recorder.compare(None, view);
        (header, recorder)
    }

    /// Starts with the state in `view`, and writes only later events.
    pub(crate) fn from_now_on(names: &'n dyn Names, view: &impl View) -> Self {
        let nodes = view.nodes().iter().map(|node| {
            // A model that packs its logs shows only single entries.
            let mut log = view.log(node).to_vec();
            let packed = log.len() as u32 + 1..=view.log_end_offset(node).0;
            log.extend(packed.filter_map(|offset| view.entry(node, Offset(offset))));
            SeenNode {
                revision: view.node_revision(node),
                rewrites: view.log_rewrites(node),
                log,
                high_watermark: view.applied_high_watermark(node),
                durable: view.durable(node).map(<[Entry]>::to_vec),
                belief: view.belief(node),
            }
        });
        let seen =
            Seen { committed: view.high_watermark(), nodes: nodes.collect(), ..Seen::of(view) };
        Self { names, seen, lines: Vec::new() }
    }

    fn name(&self, node: NodeId) -> String {
        self.names.node(node)
    }

    fn all_names(&self, nodes: NodeSet) -> Vec<String> {
        nodes.iter().map(|node| self.name(node)).collect()
    }

    /// Writes all changes, except the one that `event` itself reports.
    fn compare(&mut self, event: Option<Event>, view: &impl View) {
        // The ISR that has admitted a write comes before its append.
        if matches!(event, Some(Event::WriteAppended { .. })) {
            self.compare_isr(view);
        }
        for node in view.nodes().iter() {
            self.compare_node(node, view);
        }
        let crashed = match event {
            Some(Event::Crashed { node, .. }) => Some(node),
            _ => None,
        };
        for node in view.nodes().iter().filter(|&node| crashed != Some(node)) {
            match (self.seen.alive.contains(node), view.alive().contains(node)) {
                (true, false) => self.lines.push(Line::Down { node: self.name(node) }),
                (false, true) => self.lines.push(Line::Restart { node: self.name(node) }),
                _ => {}
            }
        }
        self.seen.alive = view.alive();
        let leads = (view.leader(), view.leader_epoch());
        let is_elected = matches!(event, Some(Event::Elected { node }) if leads.0 == Some(node));
        if leads != (self.seen.leader, self.seen.epoch) && !is_elected {
            let node = leads.0.map(|leader| self.name(leader));
            self.lines.push(Line::Leader { node, epoch: leads.1.0 });
        }
        (self.seen.leader, self.seen.epoch) = leads;
        self.compare_isr(view);
        if view.high_watermark() != self.seen.committed {
            self.seen.committed = view.high_watermark();
            self.lines.push(Line::Commit { end: view.high_watermark().0 });
        }
    }

    fn compare_isr(&mut self, view: &impl View) {
        if view.isr() != self.seen.isr {
            self.seen.isr = view.isr();
            self.lines.push(Line::Isr { isr: self.all_names(view.isr()) });
        }
    }

    fn compare_node(&mut self, node: NodeId, view: &impl View) {
        let seen = &mut self.seen.nodes[node.index()];
        let revision = view.node_revision(node);
        if revision.is_some() && revision == seen.revision {
            return;
        }
        seen.revision = revision;
        let name = self.names.node(node);
        let end = view.log_end_offset(node).entries();
        let entries = |from: usize| {
            (from + 1..=end).filter_map(|offset| view.entry(node, Offset(offset as u32)))
        };
        let rewrites = view.log_rewrites(node);
        let has_only_grown = rewrites.is_some() && rewrites == seen.rewrites;
        seen.rewrites = rewrites;
        let common = if has_only_grown {
            seen.log.len()
        } else {
            seen.log.iter().zip(entries(0)).take_while(|(one, other)| *one == other).count()
        };
        if common < seen.log.len() {
            self.lines.push(Line::Truncate { node: name.clone(), end: common as u32 });
            seen.log.truncate(common);
        }
        for (entry, offset) in entries(common).zip(common as u32..) {
            self.lines.push(Line::Append {
                node: name.clone(),
                offset,
                epoch: entry.leader_epoch().0,
                key: self.names.key(entry.key()),
                value: self.names.value(entry.value()),
                write: entry.write().map(|write| write.0),
            });
            seen.log.push(entry);
        }
        if view.durable(node) != seen.durable.as_deref() {
            seen.durable = view.durable(node).map(<[Entry]>::to_vec);
            let end = seen.durable.as_ref().map_or(0, Vec::len) as u32;
            self.lines.push(Line::Sync { node: name.clone(), end });
        }
        if view.applied_high_watermark(node) != seen.high_watermark {
            seen.high_watermark = view.applied_high_watermark(node);
            self.lines.push(Line::Hw { node: name.clone(), end: seen.high_watermark.0 });
        }
        if view.belief(node) != seen.belief {
            seen.belief = view.belief(node);
            if let Some(Belief { leads, isr, high_watermark }) = seen.belief {
                let isr = self.all_names(isr);
                self.lines.push(Line::Belief { node: name, leads, isr, end: high_watermark.0 });
            }
        }
    }

    /// The line for an event; `None` if other lines report it.
    fn line(&self, event: Event) -> Option<Line> {
        Some(match event {
            Event::WriteSubmitted { write, key, value, ack } => Line::Write {
                write: write.0,
                key: self.names.key(key),
                value: self.names.value(value),
                ack: ack_level(ack).into(),
            },
            Event::WriteRefused { write } => Line::Refuse { write: write.0 },
            // Reported by the leader's `append`, and by `commit`.
            Event::WriteAppended { .. } | Event::HighWatermarkAdvanced { .. } => return None,
            Event::WriteAnswered { write, accepted, .. } => Line::Ack { write: write.0, accepted },
            Event::ReadServed { level, node, key, value, offset } => Line::Read {
                level: read_level(level).into(),
                node: self.name(node),
                key: self.names.key(key),
                value: value.map(|value| self.names.value(value)),
                end: offset.0,
            },
            Event::PacketArrived(packet) | Event::PacketHandled(packet) => Line::Fetch {
                node: self.name(packet.receiver),
                from: self.name(packet.source),
                leader: self.name(packet.source_leader),
                epoch: packet.leader_epoch.0,
                handled: matches!(event, Event::PacketHandled(_)),
            },
            Event::Elected { node } => {
                Line::Elect { node: self.name(node), epoch: self.seen.epoch.0 }
            }
            Event::Crashed { node, lost_unfsynced } => {
                Line::Crash { node: self.name(node), lost_unsynced: lost_unfsynced }
            }
            Event::Ticked => Line::Tick {},
            Event::OperationEnded => Line::Step { operation: None },
            Event::Settled(settled) => rest(settled),
            Event::RecoveryStarted => Line::FaultsStop {},
            Event::RecoveryEnded { write_accepted, ticks } => {
                Line::Recovered { write_accepted, ticks }
            }
        })
    }
}

fn rest(settled: Settled) -> Line {
    let (outcome, ticks, in_flight, budget) = match settled {
        Settled::Idle { ticks } => ("idle", ticks, 0, 0),
        Settled::StillBusy { ticks, in_flight } => ("busy", ticks, in_flight, 0),
        Settled::WakesAgain { ticks, in_flight } => ("wakes", ticks, in_flight, 0),
        Settled::OverBudget { in_flight, budget } => ("over-budget", 0, in_flight, budget),
    };
    Line::Rest { ticks, in_flight, outcome: outcome.into(), budget }
}

impl Observer for Recorder<'_> {
    fn observe<V: View>(&mut self, event: Event, view: &V) {
        self.compare(Some(event), view);
        self.lines.extend(self.line(event));
    }
}
