//! Deprecated items of earlier releases. Each forwards to its replacement.
#![allow(deprecated, missing_docs, non_upper_case_globals)]

use crate::prelude::*;
use highwater_engine::sim::{KernelEvent, KernelTrace};
use highwater_sim::{self as sim, Told, TraceRecord, legacy_methods};

#[deprecated(note = "use `cluster::News`")]
pub type News = sim::News;

macro_rules! signs {
    ($($tested:ident, $result:ident = $property:ident is $holds:literal;)*) => {
        #[deprecated(note = "use `Promise` with `News::is_tested` and `News::is_kept`")]
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Sign { $($tested, $result,)* }

        impl From<Sign> for (u32, Option<bool>) {
            fn from(sign: Sign) -> Self {
                match sign {$(
                    Sign::$tested => (Promise::$property.into(), None),
                    Sign::$result => (Promise::$property.into(), Some($holds)),
                )*}
            }
        }
    };
}

signs! {
    Elected, ElectedTwice = OneLeader is false;
    LeaderHandled, LeaderCut = LeaderAppends is false;
    Applied, AppliedOtherwise = AppliedOnce is false;
    StaleHandled, StaleChanged = StaleChangesNothing is false;
    VoteTested, VoteChanged = VoteStays is false;
    ReadServed, ReadStale = ReadFresh is false;
    LeaderReadServed, LeaderReadStale = LeaderReadFresh is false;
    Recovering, Recovered = Recovers is true;
    MajorityWaited, MajorityCommits = MajorityCommits is true;
}

#[deprecated(note = "use `cluster::TraceEvent`")]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceEvent {
    Kernel(KernelEvent<ShownMessage>),
    Raft(Event),
}

impl TraceEvent {
    fn current(&self) -> sim::TraceEvent<ShownMessage, Event> {
        match self.clone() {
            Self::Kernel(event) => sim::TraceEvent::Kernel(event),
            Self::Raft(event) => sim::TraceEvent::Protocol(event),
        }
    }
    pub fn kind(&self) -> &'static str {
        Told::kind(&self.current())
    }
    pub fn details(&self, names: &impl TraceNames) -> Value {
        Told::details(&self.current(), names)
    }
}

#[deprecated(note = "pass `Timeouts` and a `RaftTrace` to `RaftGroup::new`")]
pub trait Host: KernelTrace<ShownMessage> {
    fn draw(&mut self, node: NodeId, term: Term) -> u64;
    fn raft(&mut self, tick: Tick, event: Event);
}

#[deprecated(note = "use `RaftTrace` and `Timeouts`")]
#[derive(Clone, Debug)]
pub struct Trace {
    pub timeouts: Timeouts,
    pub records: Vec<(Tick, TraceEvent)>,
}

impl Trace {
    pub fn drawing(timeouts: Timeouts) -> Self {
        Self { timeouts, records: Vec::new() }
    }
}

impl Default for Trace {
    fn default() -> Self {
        Self::drawing(Timeouts::Given(Vec::new()))
    }
}

impl KernelTrace<ShownMessage> for Trace {
    const TRACING: bool = true;
    fn kernel(&mut self, tick: Tick, event: KernelEvent<ShownMessage>) {
        self.records.push((tick, TraceEvent::Kernel(event)));
    }
}

impl Host for Trace {
    fn draw(&mut self, node: NodeId, term: Term) -> u64 {
        self.timeouts.draw(node, term)
    }
    fn raft(&mut self, tick: Tick, event: Event) {
        self.records.push((tick, TraceEvent::Raft(event)));
    }
}

/// The state of a node that makes it refuse a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unfit {
    Down,
    Up,
}

#[doc(hidden)]
impl Reason {
    #[deprecated(note = "use `Reason::HigherTermRequestVote`")]
    pub const RequestVote: Self = Self::HigherTermRequestVote;
    #[deprecated(note = "use `Reason::HigherTermVoteResponse`")]
    pub const Vote: Self = Self::HigherTermVoteResponse;
    #[deprecated(note = "use `Reason::AppendEntriesAuthority`")]
    pub const Append: Self = Self::AppendEntriesAuthority;
    #[deprecated(note = "use `Reason::HigherTermAppendResponse`")]
    pub const Appended: Self = Self::HigherTermAppendResponse;
}

#[doc(hidden)]
impl Member {
    #[deprecated(note = "use `Member::default`")]
    pub const NEW: Self = Self {
        term: 0,
        vote: None,
        log: EntryId::START,
        role: Role::Follower,
        applied: EntryId::START,
        deadline: Tick(0),
        heartbeat_due: Tick(0),
        votes: NodeSet::EMPTY,
        answered: NodeSet::EMPTY,
        next: [0; MAX_NODE_IDS],
        matched: [0; MAX_NODE_IDS],
    };
}

#[doc(hidden)]
impl RaftConfiguration {
    #[deprecated(note = "use `Timeouts::Drawn`")]
    pub const fn timeouts(&self) -> Timeouts {
        Timeouts::Drawn { ticks: self.election_timeout_ticks, seed: self.seed }
    }
}

#[doc(hidden)]
#[deprecated(note = "use `RaftGroup::promises`, which the group keeps up to date")]
impl Promises {
    pub fn compare_votes(&mut self, before: &Member, after: &Member) {
        self.note_vote(before, after);
        if after.term < before.term {
            self.news.note(Promise::VoteStays, false);
        }
    }
    pub fn forget_old_terms(&mut self, group: &RaftGroup) {
        let oldest = group.members.iter().map(|member| member.term).min();
        self.elected.retain(|(term, _)| Some(*term) >= oldest);
    }
}

/// Runs a request, then takes its election timeouts from `host` and passes its events to `host`.
///
/// A deadline set during a request has no effect before the next tick, so it can be replaced afterwards.
fn hosted<T>(
    group: &mut RaftGroup,
    host: &mut impl Host,
    request: impl FnOnce(&mut RaftGroup) -> T,
) -> T {
    // These placeholders are `node + term + 1`, which preserves the term of each draw.
    let placeholders = Timeouts::InTurn { nodes: usize::MAX, least_ticks: 1 };
    let timeouts = std::mem::replace(&mut group.timeouts, placeholders);
    let own = std::mem::replace(&mut group.hosts.trace, sim::Trace::recording());
    let answer = request(group);
    group.timeouts = timeouts;
    let trace = std::mem::replace(&mut group.hosts.trace, own);
    for TraceRecord { tick, mut event } in trace.records().iter().cloned() {
        if let sim::TraceEvent::Protocol(Event::DeadlineReset { node, deadline, timeout }) =
            &mut event
        {
            *timeout = host.draw(*node, (*timeout - 1) as Term - node.index() as Term);
            *deadline = tick.after(*timeout);
            group.members[*node].deadline = *deadline;
        }
        match event {
            _ if !host.is_on() => {}
            sim::TraceEvent::Kernel(event) => host.kernel(tick, event),
            sim::TraceEvent::Protocol(event) => host.raft(tick, event),
        }
    }
    answer
}

#[doc(hidden)]
#[deprecated(note = "use `hosts`, `leader`, `read` and `to_golden` of `cluster::Group`")]
impl RaftGroup {
    pub fn group(&self) -> &Self {
        self
    }
    pub fn settings(&self) -> &Settings {
        &self.settings
    }
    pub fn history(&self) -> &History {
        &self.history
    }
    pub fn now(&self) -> Tick {
        self.hosts.now()
    }
    pub fn in_flight(&self) -> usize {
        self.hosts.network.in_flight()
    }
    pub fn nodes(&self) -> NodeSet {
        self.hosts.all
    }
    pub fn member(&self, node: NodeId) -> &Member {
        &self.members[node]
    }
    pub fn is_cut(&self, node: NodeId, peer: NodeId) -> bool {
        self.hosts.network.is_cut(node, peer)
    }
    pub fn leader_but(&self, excluded: Option<NodeId>) -> Option<NodeId> {
        self.leader(excluded)
    }
    pub fn is_running(&self, read: ReadContext) -> bool {
        self.reads.iter().any(|waiting| waiting.context == read)
    }
    pub fn forget_read(&mut self, read: ReadContext) {
        self.reads.retain(|waiting| waiting.context != read);
    }
    pub fn value_at(&self, node: NodeId, key: KeyId) -> Option<ValueId> {
        value(&self.history, self.members[node].applied, key)
    }
    pub fn read_at_leader<H: Host>(
        &self,
        leader: NodeId,
        level: ReadLevel,
        key: KeyId,
        host: &mut H,
    ) -> Option<ValueId> {
        hosted(&mut self.clone(), host, |it| it.answer_read(leader, level, key))
    }
}

legacy_methods!(RaftGroup, LegacyGroup);

#[deprecated(note = "use the methods of `cluster::Group`")]
impl dyn LegacyGroup {
    pub fn leader(&self) -> Option<NodeId> {
        self.legacy().leader(None)
    }
    pub fn commit_index(&self, node: NodeId) -> Index {
        self.legacy().commit_index(node)
    }
    pub fn last_index(&self, node: NodeId) -> Index {
        self.legacy().last_index(node)
    }
    pub fn has_converged(&self) -> bool {
        self.legacy().has_converged()
    }
    pub fn submit<H: Host>(&mut self, leader: NodeId, write: Write, host: &mut H) -> Ticket {
        hosted(self.legacy_mut(), host, |it| it.submit(leader, write))
    }
    pub fn is_committed(&self, ticket: &Ticket) -> bool {
        self.legacy().is_committed(ticket)
    }
    pub fn may_be_committed(&self, ticket: &Ticket) -> bool {
        self.legacy().may_be_committed(ticket)
    }
    pub fn start_read<H: Host>(&mut self, leader: NodeId, host: &mut H) -> ReadContext {
        // `complete_read` supplies the key.
        hosted(self.legacy_mut(), host, |it| it.start_read(leader, KeyId(0)))
    }
    pub fn has_quorum(&self, read: ReadContext) -> bool {
        let group = self.legacy();
        group.reads.iter().any(|waiting| waiting.context == read && group.has_quorum(waiting))
    }
    pub fn complete_read<H: Host>(
        &mut self,
        leader: NodeId,
        read: ReadContext,
        key: KeyId,
        host: &mut H,
    ) -> Option<ValueId> {
        hosted(self.legacy_mut(), host, |it| {
            it.forget_read(read);
            let term = it.members[leader].term;
            it.hosts.tell(|| Event::ReadIndexCompleted { leader, term, context: read });
            it.answer_read(leader, ReadLevel::Linearizable, key)
        })
    }
    pub fn tick<H: Host>(&mut self, host: &mut H) {
        hosted(self.legacy_mut(), host, Group::tick);
    }
    pub fn fsync<H: Host>(&mut self, node: NodeId, host: &mut H) -> Result<(), Unfit> {
        hosted(self.legacy_mut(), host, |it| it.fsync(node)).map_err(|_| Unfit::Down)
    }
    pub fn crash<H: Host>(&mut self, node: NodeId, loses: bool, host: &mut H) -> Result<(), Unfit> {
        hosted(self.legacy_mut(), host, |it| it.crash(node, loses)).map_err(|_| Unfit::Down)
    }
    pub fn restart<H: Host>(&mut self, node: NodeId, host: &mut H) -> Result<(), Unfit> {
        hosted(self.legacy_mut(), host, |it| it.restart(node)).map_err(|_| Unfit::Up)
    }
    pub fn isolate<H: Host>(&mut self, node: NodeId, host: &mut H) {
        let _ = hosted(self.legacy_mut(), host, |it| it.isolate(node));
    }
    pub fn heal<H: Host>(&mut self, node: NodeId, host: &mut H) {
        let _ = hosted(self.legacy_mut(), host, |it| it.heal(node));
    }
}

#[cfg(test)]
mod tests {
    use crate::{RaftGroup, RaftSettings, RaftTrace, Sign, Timeouts, Trace};

    /// The old calls, without the trait `Group` in scope.
    fn fail_over(group: &mut RaftGroup, host: &mut Trace) {
        (0..40).for_each(|_| group.tick(host));
        let leader = group.leader().unwrap();
        group.crash(leader, false, host).unwrap();
        assert!(group.crash(leader, false, host).is_err());
        (0..80).for_each(|_| group.tick(host));
        assert!(group.leader_but(Some(leader)).is_some() && group.has_converged());
    }

    #[test]
    fn old_and_new_calls_give_the_same_run() {
        use highwater_sim::Group;
        let timeouts = Timeouts::InTurn { nodes: 3, least_ticks: 8 };
        let mut old =
            RaftGroup::new(RaftSettings::DEFAULTS, timeouts.clone(), RaftTrace::recording());
        let (mut new, mut host) = (old.clone(), Trace::drawing(timeouts));
        fail_over(&mut old, &mut host);
        (0..40).for_each(|_| new.tick());
        new.crash(new.leader(None).unwrap(), false).unwrap();
        (0..80).for_each(|_| new.tick());

        let events = new.hosts().trace.records()[old.hosts().trace.records().len()..].iter();
        assert!(events.map(|it| it.event.clone()).eq(host.records.iter().map(|it| it.1.current())));
        let news = old.promises().news;
        assert!(news.has(Sign::Elected) && !news.has(Sign::ElectedTwice));
    }
}
