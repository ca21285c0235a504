//! `follower-catch-up`: what the leader sends, and what a follower takes (sections 2 to 5 of the chapter).

use crate::invariant::{Finding, Invariant};
use crate::vocabulary::protocol::{
    Clause, ProtocolView, Reply, Request, Step, Transfer, matching_end,
};
use crate::vocabulary::{Event, Evidence, Fact, NodeId, NodeSet, Offset};
use highwater_types::canonical::{Canonical, Sink};

/// The leader sends each new entry at once. After an election, and when a follower returns, it sends the missing
/// entries: one by one while it retains them, or else as a snapshot. A follower takes what continues its log.
///
/// It protects availability. Retries would hide a missing packet from `recovery`, but writes would time out. Together
/// with `write-progress`, it gives the guarantee that every write is accepted in a run without faults. The choice
/// between entries and a snapshot is only the chapter's rule.
#[derive(Debug)]
pub struct FollowerCatchUp;

/// The followers to which the leader must send the end of its log, within this operation and this tick.
#[derive(Clone, Debug, Default)]
pub struct Due(NodeSet);

/// It is empty between operations.
impl Canonical for Due {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Invariant for FollowerCatchUp {
    type Ghost = Due;
    const NAME: &'static str = "follower-catch-up";
    const STATEMENT: &'static str = "after a write, an election or a follower's return, the leader at once sends what \
        the follower lacks, unless it is slow: retained entries, or else a snapshot; a follower takes every packet \
        that continues its log (protects availability)";

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        Due(due): &mut Due,
        step: Step,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let is_exact = view.follows(Clause::ExactCatchUp);
        match step {
            Step::Event(Event::WriteAppended { .. }) => *due = view.nodes().except(view.elected()),
            Step::Event(Event::Elected { node }) if is_exact => *due = view.nodes().except(node),
            Step::Requested(Request::Return(node)) if is_exact => _ = due.insert(node),
            Step::Answered(_, Reply::Refused) => *due = NodeSet::EMPTY,
            Step::Answered(..) | Step::Event(Event::Ticked) if !due.is_empty() => {
                return check_unsent(std::mem::take(due), view);
            }
            Step::Sent(transfer) => {
                *tested += 1;
                if transfer.end == view.log_end_offset(view.elected()) {
                    due.remove(transfer.follower);
                }
                return check_sent(transfer, view);
            }
            Step::Delivered(transfer) if is_exact => return check_delivered(transfer, view),
            _ => {}
        }
        Ok(())
    }
}

/// Whether the log of `follower` is a prefix of the leader's.
#[inline]
fn is_prefix(view: &impl ProtocolView, follower: NodeId) -> bool {
    matching_end(view, follower) == view.log_end_offset(follower)
}

#[inline(never)]
fn check_unsent(due: NodeSet, view: &impl ProtocolView) -> Result<(), Finding> {
    let Some(leader) = view.live_leader() else { return Ok(()) };
    let end = view.log_end_offset(leader);
    for follower in due.and(view.alive()).without(view.slow()).iter() {
        if view.log_end_offset(follower) != end || !is_prefix(view, follower) {
            let sentence = "the log of {follower} differs from the leader's, but the leader did not send it its log through offset {offset}";
            return Err(violation("not-sent", sentence, follower, end));
        }
    }
    Ok(())
}

#[inline]
fn check_sent(transfer: Transfer, view: &impl ProtocolView) -> Result<(), Finding> {
    let Transfer { follower, leader_epoch, end, is_snapshot } = transfer;
    let held = view.log_end_offset(follower);
    let dropped = view.log(view.elected()).len().saturating_sub(view.timing().retained_entries);
    let (kind, sentence) = if leader_epoch != view.leader_epoch() {
        (
            "sent-in-other-epoch",
            "the packet with offset {@offset} for {follower} does not carry the current leader epoch",
        )
    } else if !is_snapshot && view.slow().contains(follower) {
        ("sent-to-slow-follower", "{follower} is slow, but was sent the entry at offset {@offset}")
    } else if !view.follows(Clause::ExactCatchUp) {
        return Ok(());
    } else if is_snapshot && held.entries() >= dropped && is_prefix(view, follower) {
        (
            "needless-snapshot",
            "{follower} was sent a snapshot, although the leader retains all entries that it lacks",
        )
    } else if !is_snapshot && end.entries() <= dropped {
        (
            "sent-beyond-retention",
            "{follower} was sent the entry at offset {@offset}, which is too old to be retained",
        )
    } else if !is_snapshot && end <= held && is_prefix(view, follower) {
        ("needless-entry", "{follower} was sent the entry at offset {@offset}, which it has")
    } else {
        return Ok(());
    };
    Err(violation(kind, sentence, follower, end))
}

#[inline]
fn check_delivered(transfer: Transfer, view: &impl ProtocolView) -> Result<(), Finding> {
    let Transfer { follower, leader_epoch, end, is_snapshot } = transfer;
    let held = view.log_end_offset(follower);
    let is_ignored = if is_snapshot {
        held < end || !is_prefix(view, follower)
    } else {
        held.next() == end && is_prefix(view, follower)
    };
    let are_up = || view.alive().contains(follower) && view.live_leader().is_some();
    if is_ignored && leader_epoch == view.leader_epoch() && are_up() {
        let sentence = "{follower} did not take a packet of the current leader that brings its log to offset {offset}";
        return Err(violation("packet-not-taken", sentence, follower, end));
    }
    Ok(())
}

#[cold]
fn violation(
    kind: &'static str,
    sentence: &'static str,
    follower: NodeId,
    offset: Offset,
) -> Finding {
    Evidence::new(kind, sentence)
        .with("follower", Fact::Node(follower))
        .with("offset", Fact::Offset(offset))
        .into()
}
