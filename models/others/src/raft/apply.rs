//! Applies operations, and lists those worth trying.

use crate::raft::prelude::*;

/// Maximum messages in flight; more are a message storm.
const MESSAGES_MAX: usize = 1_000;
/// Maximum terms and entries, so that their numbers fit into a state's identity.
const TERMS_MAX: u32 = 60_000;

/// Number of clients that an operation answered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Answered {
    /// Clients with an acknowledged write.
    pub writes: u8,
    /// Clients with a served LINEARIZABLE read.
    pub reads: u8,
}

answers! { Answered:
    Self { writes: 0, reads: 0 } => "done";
    Self { reads: 0, .. } => "write acknowledged";
    Self { writes: 0, .. } => "read served";
    _ => "write acknowledged, read served";
}

/// Adds the operations worth trying in a state, network faults after the others.
pub(super) fn offer(model: &RaftModel, group: &RaftGroup, offered: &mut Vec<Op>) {
    let Hosts { all, up, network, .. } = &group.hosts;
    let leading = || all.iter().filter(|&node| group.members[node].leads());
    for (node, key) in leading().flat_map(|node| (0..model.keys).map(move |key| (node, key))) {
        offered.extend(group.values.checked_add(1).map(|value| Op::Write { node, key, value }));
        offered.extend([Op::Read { node, key }, Op::ReadAtOnce { node, key }]);
    }
    // Without messages and leaders, a tick has no effect.
    let in_flight = network.in_flight();
    offered.extend((in_flight > 0 || leading().next().is_some()).then_some(Op::Tick));
    for node in all.iter() {
        offer! { offered, unless 0;
            TimeOut { node } if up.contains(node) && !group.members[node].leads();
            Crash { node } if up.contains(node);
            Restart { node } if !up.contains(node);
            Isolate { node } if !network.is_isolated(node, *all);
            Heal { node } if all.iter().any(|peer| network.is_cut(node, peer) || network.is_cut(peer, node));
        }
        offer!(offered, unless 0, links of node in group.hosts);
    }
    for nth in 0..in_flight.min(u8::MAX.into()) as u8 {
        offered.extend([Op::DropMessage { nth }, Op::DuplicateMessage { nth }]);
        offered.extend([1, 4].map(|ticks| Op::DelayMessage { nth, ticks }));
        offered.extend((usize::from(nth) + 1 < in_flight).then_some(Op::ReorderMessage { nth }));
    }
    offered.extend([Op::Wait, Op::Recover]);
}

impl RaftGroup {
    /// Applies an operation. A refused one changes nothing.
    pub(super) fn apply(&mut self, operation: Op) -> Outcome<Answered> {
        // `news` lists the guarantees that the last operation tested. A refused operation leaves the list as it was.
        let news = std::mem::take(&mut self.promises.news);
        match self.perform(operation) {
            Err(refusal) => {
                self.promises.news = news;
                Outcome::Refused(refusal.in_short())
            }
            Ok(answered) => {
                // Once all nodes have left a term, none can win its election.
                let oldest = self.members.iter().map(|member| member.term).min();
                self.promises.elected.retain(|(term, _)| Some(*term) >= oldest);
                self.exceeded().map_or(Outcome::Applied(answered), Outcome::Halted)
            }
        }
    }

    /// The limit that the run has exceeded, if any.
    fn exceeded(&self) -> Option<&'static str> {
        let last_term = self.members.iter().map(|member| member.term).max();
        if self.hosts.network.in_flight() > MESSAGES_MAX {
            Some("message storm")
        } else if last_term > Some(TERMS_MAX) || self.history.entries() > TERMS_MAX as usize {
            Some("more terms or entries than a run may have")
        } else {
            None
        }
    }

    /// Refuses an operation that needs a leader if `node` does not believe it leads.
    fn require_leading(&self, node: NodeId) -> Granted<NodeId> {
        let is_leading = self.members[node].leads();
        is_leading.then_some(node).ok_or(Refusal::impossible("the node does not lead"))
    }

    fn perform(&mut self, operation: Op) -> Granted<Answered> {
        use NetworkFault::{Cut, Delay, Drop, Duplicate, Mend, Reorder};
        self.hosts.check(operation)?;
        match operation {
            Op::Write { node, key, value } => {
                let (leader, key) = (self.require_leading(node)?, KeyId(key.into()));
                let written = usize::from(value).checked_sub(1).and_then(ValueId::from_index);
                let written = written.ok_or(Refusal::impossible("values are numbered from 1"))?;
                let ticket = self.submit(leader, Write { key, value: written });
                self.writes.push(ticket);
                self.values = self.values.max(value);
            }
            Op::Read { node, key } => {
                self.start_read(self.require_leading(node)?, KeyId(key.into()));
            }
            Op::ReadAtOnce { node, key } => {
                let (leader, seen) = (self.require_leading(node)?, self.promises.seen);
                let is_fresh = self.is_fresh(leader, KeyId(key.into()), seen);
                self.promises.news.note(Promise::LeaderReadFresh, is_fresh);
            }
            Op::Tick => {
                self.tick();
                return Ok(self.answer_clients());
            }
            Op::Wait => return Ok(self.wait()),
            Op::Recover => return Ok(self.recover()),
            Op::TimeOut { node } => {
                self.hosts.require_up(node)?;
                if self.members[node].leads() {
                    return Err(Refusal::impossible("a leader does not stand for election"));
                }
                self.stand_for_election(node);
            }
            Op::Crash { node } => {
                self.crash(node, false)?;
                self.answer_clients();
            }
            Op::Restart { node } => self.restart(node)?,
            Op::Isolate { node } => self.isolate(node)?,
            Op::Heal { node } => self.heal(node)?,
            Op::DropMessage { nth } => self.hosts.inject(Drop(nth.into()))?,
            Op::DuplicateMessage { nth } => self.hosts.inject(Duplicate(nth.into()))?,
            Op::DelayMessage { nth, ticks } => {
                self.hosts.inject(Delay(nth.into(), ticks.into()))?;
            }
            Op::ReorderMessage { nth } => self.hosts.inject(Reorder(nth.into()))?,
            Op::CutLink { node, peer } => self.hosts.inject(Cut(node, peer))?,
            Op::HealLink { node, peer } => self.hosts.inject(Mend(node, peer))?,
        }
        Ok(Answered::default())
    }
}
