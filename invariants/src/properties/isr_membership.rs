//! `isr-membership`: who is in the ISR (section 3 of the chapter).

use crate::invariant::{Finding, Invariant};
use crate::vocabulary::protocol::{Clause, ProtocolView, Request, Step, matching_end};
use crate::vocabulary::{Entry, Event, Evidence, Fact, MAX_NODES, NodeId, NodeSet};
use highwater_types::canonical::{Canonical, Sink};

/// Lag alone decides who is in the ISR, whatever `min.insync.replicas` is.
///
/// It protects availability: a lagging member blocks every `ALL_ISR` write, and an ISR that is too small refuses them.
#[derive(Debug)]
pub struct IsrMembership;

/// The invariant's own record of the ISR and of lag. It does not trust the leader's.
#[derive(Debug, Default)]
pub struct Members {
    outside: NodeSet,
    /// The last tick at which a serving leader saw each follower caught up.
    caught_up_at: [u64; MAX_NODES],
    /// When the leader got each of its entries: by its append, or by its election. Empty if lag does not depend on it.
    appended_at: Vec<u64>,
    /// The current tick and the lag that ends a membership. Only the encoding needs them.
    now: u64,
    lag_limit: u64,
    nodes: usize,
}

highwater_types::clone_in_place!(Members:
    plain { caught_up_at } copied { appended_at } cloned { outside, now, lag_limit, nodes });

impl Canonical for Members {
    /// Encodes ages, up to the limit, and leaves out those that are 0. The ISR equals that of the view.
    fn encode(&self, sink: &mut impl Sink) {
        let caught_up = (0..).zip(&self.caught_up_at[..self.nodes]);
        for (slot, &at) in caught_up.chain((MAX_NODES as u64..).zip(&self.appended_at)) {
            if at < self.now {
                sink.word(slot << 40 | (self.now - at).min(self.lag_limit));
            }
        }
        sink.word(0);
    }
}

impl Invariant for IsrMembership {
    type Ghost = Members;
    const NAME: &'static str = "isr-membership";
    const STATEMENT: &'static str = "a follower leaves the ISR exactly when it is down, cut off, or behind for the lag \
        timeout, even below min.insync; it joins exactly when it has caught up and is not slow (protects availability)";

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        members: &mut Members,
        step: Step,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let counts_from_appends = view.follows(Clause::LagByFirstMissing);
        match step {
            Step::Refreshed => return members.refresh(view, tested),
            Step::Requested(Request::Isolate(node)) | Step::Event(Event::Crashed { node, .. }) => {
                members.outside.insert(node);
            }
            Step::Event(Event::WriteAppended { .. }) if counts_from_appends => {
                members.appended_at.push(view.now_ticks());
            }
            Step::Event(Event::Elected { node }) => {
                // `leader-election` checks this change of the ISR.
                members.outside = view.nodes().without(view.isr());
                if counts_from_appends {
                    members.appended_at.clear();
                    members.appended_at.resize(view.log(node).len(), view.now_ticks());
                }
            }
            Step::Event(Event::Ticked) => {
                members.now = view.now_ticks();
                members.lag_limit = lag_limit(view);
                members.nodes = view.nodes().len();
            }
            Step::Answered(..) => return members.compare(view),
            _ => {}
        }
        Ok(())
    }
}

/// The lag that ends a membership. The age of an entry includes the time that the network needs to deliver it.
#[inline]
fn lag_limit(view: &impl ProtocolView) -> u64 {
    let timing = view.timing();
    let allowance = if view.follows(Clause::LagByFirstMissing) { timing.delay_ticks } else { 0 };
    timing.lag_timeout_ticks.saturating_add(allowance)
}

#[inline]
fn is_caught_up(view: &impl ProtocolView, follower: NodeId) -> bool {
    let log = view.log(follower);
    let leaders = view.log(view.elected());
    if !view.follows(Clause::RejoinCaughtUp) {
        true
    } else if view.follows(Clause::MatchBeforeJoin) {
        let last_epoch = |log: &[Entry]| log.last().map(|entry| entry.leader_epoch());
        log.len() == leaders.len() && last_epoch(log) == last_epoch(leaders)
    } else {
        log.len() >= leaders.len()
    }
}

impl Members {
    /// The age of the first entry that `follower` lacks, or else the time since it was caught up.
    #[inline(always)]
    fn lag(&self, view: &impl ProtocolView, follower: NodeId) -> u64 {
        let first_missing = self.appended_at.get(matching_end(view, follower).entries());
        view.now_ticks() - first_missing.unwrap_or(&self.caught_up_at[follower.index()])
    }

    #[inline(always)]
    fn refresh(&mut self, view: &impl ProtocolView, tested: &mut u64) -> Result<(), Finding> {
        let mut isr = view.alive().without(self.outside);
        isr.insert(view.elected());
        for follower in view.alive().except(view.elected()).iter() {
            if is_caught_up(view, follower) {
                self.caught_up_at[follower.index()] = view.now_ticks();
                if !view.slow().contains(follower) {
                    isr.insert(follower);
                }
            } else if isr.contains(follower) {
                *tested += 1;
                if self.lag(view, follower) >= lag_limit(view) {
                    isr.remove(follower);
                }
            }
        }
        self.outside = view.nodes().without(isr);
        self.compare(view)
    }

    #[inline]
    fn compare(&self, view: &impl ProtocolView) -> Result<(), Finding> {
        let wrong =
            NodeSet::from_bits(view.nodes().without(self.outside).bits() ^ view.isr().bits());
        wrong.iter().next().map_or(Ok(()), |node| Err(self.explain(view, node).into()))
    }

    #[cold]
    fn explain(&self, view: &impl ProtocolView, node: NodeId) -> Evidence {
        let lag = self.lag(view, node);
        let limit = lag_limit(view);
        let (kind, sentence) = match (view.isr().contains(node), is_caught_up(view, node)) {
            (true, _) if !view.alive().contains(node) => {
                ("member-is-down", "{node} is down, but in the ISR {isr}")
            }
            (true, false) if lag >= limit => (
                "lagging-member",
                "{node} is in the ISR {isr} with a lag of {lag} ticks, but must leave at {limit}",
            ),
            (true, false) => (
                "member-not-caught-up",
                "{node} is in the ISR {isr}, but has not caught up since it left the ISR or was cut off",
            ),
            (true, true) => (
                "member-not-admitted",
                "{node} is in the ISR {isr}, but it is slow, or no serving leader has admitted it",
            ),
            (false, true) => (
                "caught-up-replica-outside",
                "{node} has the leader's log, but is not in the ISR {isr}",
            ),
            (false, false) => (
                "member-removed-early",
                "{node} has left the ISR {isr} with a lag of {lag} ticks, but may stay until {limit}",
            ),
        };
        Evidence::new(kind, sentence)
            .with("node", Fact::Node(node))
            .with("isr", Fact::Nodes(view.isr()))
            .with("lag", Fact::Count(lag))
            .with("limit", Fact::Count(limit))
    }
}
