//! Applies operations, and records which guarantees they tested.

use crate::async_primary::prelude::*;

/// Maximum writes per run: each needs a distinct value id.
const WRITES_MAX: usize = u16::MAX as usize - 1;

/// The answer to an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Answer {
    /// Done, without a result.
    Done,
    /// The node is back, but not synchronized, because the primary is down.
    NotCaughtUp,
    /// Written at this offset.
    Written(Offset),
    /// The result of a read.
    Read {
        /// The offset of the node that answered.
        offset: Offset,
        /// The value, if the key has one.
        value: Option<ValueId>,
    },
    /// Idle after this many ticks.
    Idle(u64),
}

answers! { Answer:
    Self::Done => "done";
    Self::NotCaughtUp => "back, and not caught up", "it is back, and not caught up: the primary is down";
    Self::Written(offset) => "acknowledged", format!("acknowledged at offset {offset}");
    Self::Read { offset, value: Some(it) } => "a value", format!("{}, through offset {offset}", value_name(it));
    Self::Read { offset, value: None } => "no value", format!("nothing, through offset {offset}");
    Self::Idle(1) => "at rest", "at rest after 1 tick";
    Self::Idle(ticks) => "at rest", format!("at rest after {ticks} ticks");
}

impl State {
    /// Applies an operation, and records which guarantees it tested. A refused operation changes nothing.
    pub(super) fn apply(&mut self, operation: Op) -> Outcome<Answer> {
        self.checks = News::default();
        let answer = self.perform(operation);
        self.hosts.outcome(answer)
    }

    fn perform(&mut self, operation: Op) -> Granted<Answer> {
        use NetworkFault::{Cut, Delay, Drop, Duplicate, Mend};
        self.hosts.check(operation)?;
        let back = |node, back| Refusal::back(node, back, Answer::Done, Answer::NotCaughtUp);
        match operation {
            Op::Write { key } => return self.write_fresh_value(KeyId(key.into())),
            Op::Read { node, key } => return self.read_at(node, KeyId(key.into())),
            Op::Tick => self.tick(),
            Op::RunUntilIdle => return Ok(self.run_to_quiescence()),
            Op::Fsync { node } => self.fsync(node)?,
            Op::Crash { node } => self.checking_write_loss(|it| it.crash(node, false))?,
            Op::CrashLosing { node } => self.checking_write_loss(|it| it.crash(node, true))?,
            Op::Restart { node } => return back(node, self.restart(node)),
            Op::Isolate { node } => self.isolate(node)?,
            Op::Heal { node } => return back(node, self.heal(node)),
            Op::Promote { node } => self.checking_write_loss(|it| it.promote(node))?,
            Op::DropMessage { node, message } => {
                self.hosts.inject(Drop(self.place(node, message.into())?))?;
            }
            Op::DuplicateMessage { node, message } => {
                self.hosts.inject(Duplicate(self.place(node, message.into())?))?;
            }
            Op::DelayMessage { node, message, ticks } => {
                self.hosts.inject(Delay(self.place(node, message.into())?, ticks.into()))?;
            }
            Op::ReorderMessage { node, message } => self.reorder(node, message.into())?,
            Op::CutLink { node, peer } => self.hosts.inject(Cut(node, peer))?,
            Op::HealLink { node, peer } => self.hosts.inject(Mend(node, peer))?,
        }
        Ok(Answer::Done)
    }

    /// Writes a new, distinct value.
    fn write_fresh_value(&mut self, key: KeyId) -> Granted<Answer> {
        let number = self.writes.len();
        let value = ValueId::from_index(number).filter(|_| number < WRITES_MAX);
        let Some(value) = value else {
            self.hosts.limit = Some("no value is left for another write");
            return Ok(Answer::Done);
        };
        self.write(key, value, AckLevel::Leader).map(|(offset, _)| Answer::Written(offset))
    }

    fn read_at(&mut self, node: NodeId, key: KeyId) -> Granted<Answer> {
        let ReadAnswer { offset, value, .. } = self.read(key, ReadLevel::Local, Some(node))?;
        let (own, primary) = (self.image(node), self.primary_image());
        let newest = self.history.value(primary.log, key);
        self.checks.note(Promise::ReadFresh, value == newest);
        self.checks.note(Promise::ReadOfHistory, own.replication_id == primary.replication_id);
        Ok(Answer::Read { offset, value })
    }

    /// Runs `act`, and records whether the primary still has the last write.
    fn checking_write_loss(&mut self, act: impl FnOnce(&mut Self) -> Granted<()>) -> Granted<()> {
        let before = self.last_write(self.primary_image());
        act(self)?;
        self.checks.note(Promise::WriteStays, self.last_write(self.primary_image()) == before);
        Ok(())
    }

    /// Lets the next message to `node` overtake message `nth` to it.
    pub(super) fn reorder(&mut self, node: NodeId, nth: usize) -> Granted<()> {
        let behind = self.place(node, nth + 1)?;
        // This also reorders messages to other nodes, which has no effect.
        (self.place(node, nth)?..behind)
            .try_for_each(|place| self.hosts.inject(NetworkFault::Reorder(place)))
    }

    /// The index, among all messages in flight, of message `nth` to `node`.
    pub(super) fn place(&self, node: NodeId, nth: usize) -> Granted<usize> {
        let all = self.hosts.network.messages().enumerate();
        let mut places = all.filter(|(_, (_, message))| message.destination == node);
        places.nth(nth).map(|(place, _)| place).ok_or(Refusal::NoSuchMessage)
    }

    pub(super) fn in_flight_to(&self, node: NodeId) -> usize {
        self.hosts.network.messages().filter(|(_, message)| message.destination == node).count()
    }

    /// Ticks until the group is idle, and records whether the replicas then equal the primary.
    ///
    /// Each message in flight causes at most one synchronization, which causes at most one more, an empty one. This
    /// takes a few message delays, so a group that is busy after 64 delays never becomes idle.
    fn run_to_quiescence(&mut self) -> Answer {
        let in_flight = self.hosts.network.in_flight();
        let latest = self.hosts.network.messages().map(|(due, _)| due).max();
        let until_latest = latest.map_or(0, |latest| latest.since(self.hosts.now()));
        let delays = self.settings.delay_ticks.saturating_mul(64);
        if let Ok(ticks) = self.settle(delays.saturating_add(until_latest)) {
            self.checks.note(Promise::ComesToRest, true);
            if let Some(is_equal) = self.is_equal() {
                self.checks.note(Promise::EqualAtRest, is_equal);
            }
            return Answer::Idle(ticks);
        }
        // Each message can trigger a resend of the backlog, and each resent message another resend. More messages than
        // that are a message storm.
        let backlog = self.settings.backlog_entries.saturating_add(1);
        let usual =
            (in_flight + self.settings.nodes).saturating_mul(backlog.saturating_mul(backlog));
        if self.hosts.limit.is_none() || self.hosts.network.in_flight() > usual {
            self.checks.note(Promise::ComesToRest, false);
        }
        self.hosts.limit.get_or_insert("did not come to rest");
        Answer::Done
    }

    /// Whether all nodes that the primary reaches have its offset and data; `None` if it reaches none.
    fn is_equal(&self) -> Option<bool> {
        let (hosts, primary) = (&self.hosts, self.primary_image());
        let reached = hosts.peers(self.primary).filter(|&node| {
            hosts.up.contains(self.primary)
                && hosts.up.contains(node)
                && !hosts.network.is_cut(self.primary, node)
        });
        let is_like_primary = reached.map(|node| {
            let image = self.image(node);
            image.is_at(primary) && self.has_same_data(image, primary)
        });
        is_like_primary.reduce(|all, one| all && one)
    }
}
