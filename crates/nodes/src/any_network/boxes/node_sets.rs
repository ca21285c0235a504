//! Sets of one node's states. Equal sets have one number, so each operation on them is computed once.

use super::tracking::{Parts, Tracked, Tracker};
use crate::any_network::ids::{InputId, Interned, List, NodeSetId, NodeStateId, Number, OutboxId};
use crate::any_network::table::{Table, Transition};
use foldhash::HashMap;

#[derive(Clone, Copy, Default)]
pub(super) struct Member {
    pub state: NodeStateId,
    /// The [tracked](super::tracking) messages that its node may have sent on the way to that state.
    pub sent: OutboxId,
}

/// A set, and the untracked messages that the steps to it have sent.
#[derive(Clone, Copy)]
pub(super) struct Outcome {
    pub set: NodeSetId,
    pub sent: OutboxId,
}

/// What holds for a whole set.
#[derive(Clone, Copy)]
pub(super) struct Summary {
    /// The tracked messages of all members.
    pub sent: OutboxId,
    pub is_up: bool,
    pub host_index: u8,
    pub len: u32,
}

pub(super) struct NodeSets {
    pub tracker: Tracker,
    /// The members of a set have one view and different states, in ascending order. They are [packed](pack).
    all: Interned<Box<[u8]>>,
    pub summaries: List<NodeSetId, Summary>,
    unions: HashMap<(OutboxId, OutboxId), OutboxId>,
    inclusions: HashMap<(NodeSetId, NodeSetId), bool>,
    senders: HashMap<(NodeSetId, usize, InputId), NodeSetId>,
    synced: HashMap<NodeSetId, NodeSetId>,
}

impl NodeSets {
    pub(super) fn new(tracked: Tracked) -> Self {
        Self {
            tracker: Tracker::new(tracked),
            all: Interned::default(),
            summaries: List::default(),
            unions: HashMap::default(),
            inclusions: HashMap::default(),
            senders: HashMap::default(),
            synced: HashMap::default(),
        }
    }

    pub(super) fn members(&self, set: NodeSetId) -> Vec<Member> {
        unpack(&self.all[set.index()], self.summaries[set].len)
    }

    /// The set of some members, at least one. Those with the same state become one, with the messages of all.
    pub(crate) fn intern(&mut self, table: &mut Table<'_>, mut members: Vec<Member>) -> NodeSetId {
        members.sort_unstable_by_key(|it| it.state);
        members.dedup_by(|next, kept| {
            let is_same = next.state == kept.state;
            if is_same {
                kept.sent = self.union(table, kept.sent, next.sent);
            }
            is_same
        });
        let packed = pack(&members);
        if let Some(known) = self.all.get_index_of(&packed[..]) {
            return NodeSetId::new(known);
        }
        let outboxes: Interned<_> = members.iter().map(|it| it.sent).collect();
        let sent = outboxes.into_iter().fold(OutboxId::EMPTY, |all, it| self.union(table, all, it));
        let is_up = table.view(members[0].state).is_up;
        let host_index = table.state(members[0].state).host_index as u8;
        self.summaries.push(Summary { sent, is_up, host_index, len: members.len() as u32 });
        NodeSetId::new(self.all.insert_full(packed[..].into()).0)
    }

    /// The messages of two outboxes.
    #[inline]
    pub(super) fn union(
        &mut self,
        table: &mut Table<'_>,
        one: OutboxId,
        other: OutboxId,
    ) -> OutboxId {
        if one == other || other == OutboxId::EMPTY {
            return one;
        }
        self.union_of_different(table, one, other)
    }

    fn union_of_different(
        &mut self,
        table: &mut Table<'_>,
        one: OutboxId,
        other: OutboxId,
    ) -> OutboxId {
        *self.unions.entry((one, other)).or_insert_with(|| {
            let mut all = table.outboxes[one];
            table.inboxes.merge(&mut all, &table.outboxes[other]);
            table.outboxes.intern(all)
        })
    }

    /// A member after a transition, and the untracked messages that this sends. With `syncs`, its disk is synced.
    #[inline]
    pub(super) fn after(
        &mut self,
        table: &mut Table<'_>,
        member: Member,
        transition: Transition,
        syncs: bool,
    ) -> (Member, OutboxId) {
        let Parts { tracked, untracked } = self.tracker.split(table, transition.sent);
        let state = if syncs { table.synced(transition.to) } else { transition.to };
        (Member { state, sent: self.union(table, member.sent, tracked) }, untracked)
    }

    /// Whether a set has each state of another, with at least its messages.
    #[inline]
    pub(crate) fn includes(
        &mut self,
        table: &mut Table<'_>,
        all: NodeSetId,
        some: NodeSetId,
    ) -> bool {
        if all == some || self.summaries[all].len < self.summaries[some].len {
            return all == some;
        }
        if let Some(&known) = self.inclusions.get(&(all, some)) {
            return known;
        }
        let [more, less] = [all, some].map(|it| self.members(it));
        let mut more = more.iter();
        let includes = less.iter().all(|own| {
            let found = more.find(|it| it.state >= own.state).filter(|it| it.state == own.state);
            found.is_some_and(|it| self.union(table, it.sent, own.sent) == it.sent)
        });
        self.inclusions.insert((all, some), includes);
        includes
    }

    /// The members that may have sent a tracked message. At least one must have.
    pub(super) fn senders(
        &mut self,
        table: &mut Table<'_>,
        set: NodeSetId,
        (receiver, input): (usize, InputId),
    ) -> NodeSetId {
        if let Some(&known) = self.senders.get(&(set, receiver, input)) {
            return known;
        }
        let message = table.inboxes.of([input]);
        let mut members = self.members(set);
        members.retain(|it| table.inboxes.includes(table.outboxes[it.sent][receiver], message));
        let senders = self.intern(table, members);
        self.senders.insert((set, receiver, input), senders);
        senders
    }

    /// The same set with synced disks.
    pub(super) fn synced(&mut self, table: &mut Table<'_>, set: NodeSetId) -> NodeSetId {
        if let Some(&known) = self.synced.get(&set) {
            return known;
        }
        let sync = |it: &Member| Member { state: table.synced(it.state), ..*it };
        let members = self.members(set).iter().map(sync).collect();
        let synced = self.intern(table, members);
        self.synced.insert(set, synced);
        synced
    }

    /// The same set after its node has lost entries, which outdates its messages to the controller.
    pub(super) fn outdated(&mut self, table: &mut Table<'_>, set: NodeSetId) -> NodeSetId {
        let controller = table.simulator.nodes;
        let mut members = self.members(set);
        for member in &mut members {
            let mut outbox = table.outboxes[member.sent];
            outbox[controller] = table.outdated(outbox[controller], table.view(member.state).node);
            member.sent = table.outboxes.intern(outbox);
        }
        self.intern(table, members)
    }
}

/// Sorted members in about 2 bytes each: the distance from the last state, and the messages if they differ from the last.
fn pack(members: &[Member]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(3 * members.len());
    let mut write = |number: usize| {
        leb128::write::unsigned(&mut bytes, number as u64).expect("a vector takes any bytes");
    };
    let mut last = Member::default();
    for &member in members {
        let differs = member.sent != last.sent;
        write((member.state.index() - last.state.index()) << 1 | usize::from(differs));
        if differs {
            write(member.sent.index());
        }
        last = member;
    }
    bytes
}

fn unpack(mut bytes: &[u8], len: u32) -> Vec<Member> {
    let mut read = || leb128::read::unsigned(&mut bytes).expect("a number is complete") as usize;
    let mut last = Member::default();
    let next = |_| {
        let head = read();
        last.state = NodeStateId::new(last.state.index() + (head >> 1));
        if head & 1 == 1 {
            last.sent = OutboxId::new(read());
        }
        last
    };
    (0..len).map(next).collect()
}
