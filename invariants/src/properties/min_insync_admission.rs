//! `min-insync-admission`: a write is admitted only with enough in-sync replicas, and acknowledged only if all have it.

use crate::InvariantId;
use crate::digest::Digest;
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::commit::Commit;
use crate::vocabulary::{
    AckLevel, Entry, Event, Evidence, Fact, NodeId, NodeSet, Offset, View, WriteId, entry_at,
};
use highwater_types::canonical::{Canonical, Sink};
use std::collections::BTreeSet;

/// An `ALL_ISR` write is appended, and later accepted, only while the ISR has at least `min.insync.replicas` members.
/// When it is accepted, all of them are alive and have this entry, and the high watermark includes it. A write refused
/// at admission does not change the log.
///
/// For nodes and traces, the ISR and the copies are those at the commit of the entry.
#[derive(Debug)]
pub struct MinInsyncAdmission;

/// The writes that are submitted, and neither appended nor refused.
#[derive(Clone, Debug, Default)]
pub struct Submissions {
    /// The leader's log when the last write was submitted. It is needed only for a refusal within the same operation.
    log: Option<(WriteId, NodeId, LogIdentity)>,
    /// The latest `ALL_ISR` write.
    last: Option<WriteId>,
    /// Earlier `ALL_ISR` writes. Only concurrent clients have any, so other models copy nothing.
    earlier: Option<BTreeSet<WriteId>>,
}

impl Submissions {
    /// Forgets `write`, and returns whether it was an `ALL_ISR` write.
    #[inline]
    fn remove(&mut self, write: WriteId) -> bool {
        self.last.take_if(|last| *last == write).is_some()
            || self.earlier.as_mut().is_some_and(|earlier| earlier.remove(&write))
    }
}

/// The log length from which computing a digest would take too long.
const LONG: usize = 256;

/// A log's length and digest, which detect changes without a copy. For a long log, the model's number of rewrites
/// replaces the digest, if available.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct LogIdentity {
    entries: usize,
    digest: Digest,
}

impl LogIdentity {
    #[inline]
    fn of<V: View>(view: &V, node: NodeId) -> Self {
        let (log, mut digest) = (view.log(node), Digest::EMPTY);
        match view.log_rewrites(node).filter(|_| log.len() >= LONG) {
            Some(rewrites) => digest.word(rewrites),
            None => log.encode(&mut digest),
        }
        Self { entries: log.len(), digest }
    }
}

impl Canonical for Submissions {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Invariant for MinInsyncAdmission {
    type Ghost = Submissions;
    const NAME: &'static str = InvariantId::MinInsyncAdmission.name();
    const STATEMENT: &'static str = InvariantId::MinInsyncAdmission.statement();

    #[inline]
    fn check<V: View>(
        ghost: &mut Submissions,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::WriteSubmitted { write, ack, .. } => {
                let log_of = |leader| LogIdentity::of(view, leader);
                ghost.log = view.leader().map(|leader| (write, leader, log_of(leader)));
                // A distributed view reports no appends.
                if ack == AckLevel::AllIsr
                    && !V::IS_DISTRIBUTED
                    && let Some(earlier) = ghost.last.replace(write)
                {
                    ghost.earlier.get_or_insert_default().insert(earlier);
                }
                Ok(())
            }
            Event::WriteRefused { write } => {
                ghost.remove(write);
                match ghost.log.take() {
                    Some((submitted, leader, before)) if submitted == write => {
                        *tested += 1;
                        // While an answer travels, the leader may append other writes, or be deposed.
                        let mut new = view.log(leader).iter().skip(before.entries);
                        if view.weak_commits().is_some()
                            && !V::IS_DISTRIBUTED
                            && new.all(|it| it.write().is_some_and(|it| it != write))
                        {
                            return Ok(());
                        }
                        refused_without_trace(before, LogIdentity::of(view, leader), leader)
                    }
                    _ => Ok(()),
                }
            }
            Event::WriteAppended { write, offset, entry } => {
                // After the append of another write, the saved log can no longer be compared. If the same write was
                // appended and is then refused, the log must equal the saved one.
                ghost.log.take_if(|(submitted, ..)| *submitted != write);
                if ghost.remove(write) && view.isr().len() < view.min_insync_replicas() {
                    *tested += 1;
                    let sentence = "the ALL_ISR write {entry} was appended at offset {@offset} with the ISR {isr}, fewer than min.insync.replicas = {min}";
                    return Err(evidence(
                        "appended-below-min-insync",
                        sentence,
                        offset,
                        entry,
                        view,
                    )
                    .into());
                }
                Ok(())
            }
            Event::WriteAnswered {
                ack: AckLevel::AllIsr, accepted: true, offset, entry, ..
            } => {
                *tested += 1;
                match view
                    .weak_commits()
                    .filter(|_| entry_at(ledger.history(), offset) == Some(entry))
                {
                    Some(weak) => weak
                        .0
                        .get(&offset)
                        .map_or(Ok(()), |&it| Err(weakly_committed(offset, it).into())),
                    None => accepted_rightly(offset, entry, view),
                }
            }
            _ => Ok(()),
        }
    }
}

fn refused_without_trace(
    before: LogIdentity,
    after: LogIdentity,
    leader: NodeId,
) -> Result<(), Finding> {
    if before == after {
        return Ok(());
    }
    Err(Evidence::new(
        "refused-write-changed-log",
        "a write was refused at admission, yet the log of {leader}, of {before} entries, did not stay as it was, and has {after} now",
    )
    .with("leader", Fact::Node(leader))
    .with("before", Fact::Count(before.entries as u64))
    .with("after", Fact::Count(after.entries as u64))
    .into())
}

#[inline]
fn accepted_rightly<V: View>(offset: Offset, entry: Entry, view: &V) -> Result<(), Finding> {
    let isr = view.isr();
    let accepted = |kind, sentence| evidence(kind, sentence, offset, entry, view);
    let on_member = |kind, sentence, member| {
        let found = entry_at(view.log(member), offset);
        accepted(kind, sentence)
            .with("member", Fact::Node(member))
            .with("found", Fact::Entry(found))
    };
    let has_had = |node| view.has_had(node, offset, entry);
    if V::IS_DISTRIBUTED && isr.is_empty() {
        let holders: NodeSet = view.nodes().iter().filter(|&node| has_had(node)).collect();
        if holders.len() < view.min_insync_replicas() {
            let sentence = "the write {entry} at offset {@offset} was accepted while only {holders} had it, fewer than the quorum of {min}";
            return Err(accepted("accepted-without-quorum", sentence)
                .with("holders", Fact::Nodes(holders))
                .into());
        }
    } else if isr.len() < view.min_insync_replicas() {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted with the ISR {isr}, fewer than min.insync.replicas = {min}";
        return Err(accepted("accepted-below-min-insync", sentence).into());
    }
    if let Some(dead) = isr.without(view.alive()).iter().next().filter(|_| !V::IS_DISTRIBUTED) {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted while {member}, a member of the ISR {isr}, is down";
        return Err(on_member("accepted-with-dead-isr-member", sentence, dead).into());
    }
    if let Some(member) = isr.iter().find(|&member| !has_had(member)) {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted, but {member}, a member of the ISR {isr}, has {found} there";
        return Err(on_member("accepted-without-isr-member", sentence, member).into());
    }
    if view.high_watermark() < offset {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted, but HW is {hw}";
        return Err(accepted("accepted-above-hw", sentence).into());
    }
    Ok(())
}

#[cold]
fn weakly_committed(offset: Offset, Commit { node, entry, demand, copies }: Commit) -> Evidence {
    let (kind, sentence) = if demand.isr.is_empty() {
        (
            "accepted-without-quorum",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it while only {holders} had it, fewer than the quorum of {min}",
        )
    } else if demand.isr.len() < demand.minimum {
        (
            "accepted-below-min-insync",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it with the ISR {isr}, fewer than min.insync.replicas = {min}",
        )
    } else {
        (
            "accepted-without-isr-member",
            "the write {entry} at offset {@offset} was accepted, but {node} committed it with the ISR {isr} while only {holders} had it",
        )
    };
    Evidence::new(kind, sentence)
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("node", Fact::Node(node))
        .with("isr", Fact::Nodes(demand.isr))
        .with("holders", Fact::Nodes(copies))
        .with("min", Fact::Count(demand.minimum as u64))
}

#[cold]
fn evidence<V: View>(
    kind: &'static str,
    sentence: &'static str,
    offset: Offset,
    entry: Entry,
    view: &V,
) -> Evidence {
    Evidence::new(kind, sentence)
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(view.isr()))
        .with("min", Fact::Count(view.min_insync_replicas() as u64))
        .with("hw", Fact::Offset(view.high_watermark()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Partition, Run, entry, nodes, value};
    use crate::vocabulary::KeyId;

    const LOG: [Entry; 2] = [entry(1, 0, 0), entry(1, 1, 1)];
    const ACCEPTED: Event = answered(true, AckLevel::AllIsr, 2);

    const fn answered(accepted: bool, ack: AckLevel, offset: u32) -> Event {
        Event::WriteAnswered {
            write: WriteId(0),
            ack,
            accepted,
            offset: Offset(offset),
            entry: LOG[1],
        }
    }

    fn after(event: Event, change: impl FnOnce(&mut Partition)) -> Run {
        let mut run = Run::new(InvariantId::MinInsyncAdmission, Partition::with_log(&LOG, 2));
        change(&mut run.partition);
        run.tell(event);
        run
    }

    #[test]
    fn an_acceptance_needs_min_insync_members() {
        after(ACCEPTED, |partition| partition.set_isr(nodes([0]))).assert_violated(
            "accepted-below-min-insync",
            "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted with the ISR {node-1}, fewer than min.insync.replicas = 2",
        );
    }

    #[test]
    fn an_acceptance_needs_every_member_alive() {
        let kill = |partition: &mut Partition| {
            partition.crash(2, false);
            partition.set_isr(nodes([0, 1, 2]));
        };
        after(ACCEPTED, kill).assert_violated(
            "accepted-with-dead-isr-member",
            "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted while node-3, a member of the ISR {node-1, node-2, node-3}, is down",
        );
    }

    #[test]
    fn an_acceptance_needs_that_same_entry_on_every_member() {
        after(ACCEPTED, |partition| partition.set_log(1, &LOG[..1])).assert_violated(
            "accepted-without-isr-member",
            "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted, but node-2, a member of the ISR {node-1, node-2, node-3}, has nothing there",
        );
        for other in [entry(2, 1, 1), entry(1, 0, 1), entry(1, 1, 0)] {
            let run = after(ACCEPTED, |partition| partition.set_log(1, &[LOG[0], other, LOG[0]]));
            assert_eq!(run.findings().violations[0].evidence.kind(), "accepted-without-isr-member");
        }
    }

    #[test]
    fn an_acceptance_needs_hw_at_or_past_the_entry() {
        after(ACCEPTED, |partition| partition.set_high_watermark(1)).assert_violated(
            "accepted-above-hw",
            "the ALL_ISR write k1=v1 of epoch 1 at offset 2 was accepted, but HW is 1",
        );
    }

    #[test]
    fn an_acceptance_at_offset_zero_is_a_violation() {
        after(answered(true, AckLevel::AllIsr, 0), |_| ()).assert_violated(
            "accepted-without-isr-member",
            "the ALL_ISR write k1=v1 of epoch 1 at offset 0 was accepted, but node-1, a member of the ISR {node-1, node-2, node-3}, has nothing there",
        );
    }

    #[test]
    fn a_valid_acceptance_passes() {
        after(ACCEPTED, |_| ()).assert_holds();
        let shrink = |partition: &mut Partition| {
            partition.set_isr(nodes([0, 1]));
            partition.set_log(2, &[]);
            partition.append_everywhere(entry(1, 0, 3));
            partition.commit(3);
        };
        after(ACCEPTED, shrink).assert_holds();
    }

    #[test]
    fn other_answers_are_not_checked() {
        let shrink = |partition: &mut Partition| partition.set_isr(nodes([0]));
        after(answered(false, AckLevel::AllIsr, 2), shrink).assert_untested();
        after(answered(true, AckLevel::Leader, 2), shrink).assert_untested();
    }

    fn submitted(ack: AckLevel) -> Run {
        let mut run = Run::new(InvariantId::MinInsyncAdmission, Partition::with_log(&LOG, 2));
        run.tell(Event::WriteSubmitted { write: WriteId(3), key: KeyId(0), value: value(2), ack });
        run
    }

    #[test]
    fn a_refused_write_must_not_change_the_log() {
        let refused = Event::WriteRefused { write: WriteId(3) };
        for ack in [AckLevel::AllIsr, AckLevel::Leader] {
            let mut run = submitted(ack);
            run.partition.append(0, entry(1, 0, 2));
            run.tell(refused);
            run.assert_violated(
                "refused-write-changed-log",
                "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 3 now",
            );
            let mut run = submitted(ack);
            run.partition.set_log(0, &[LOG[1], LOG[0]]);
            run.tell(refused);
            run.assert_violated(
                "refused-write-changed-log",
                "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 2 now",
            );
            let mut run = submitted(ack);
            run.tell(refused);
            run.assert_holds();
        }
    }

    #[test]
    fn only_leader_writes_are_appended_below_the_minimum() {
        let appended = |ack, isr: NodeSet, later_writes| {
            let mut run = submitted(ack);
            for write in (4..).take(later_writes).map(WriteId) {
                run.tell(Event::WriteSubmitted {
                    write,
                    key: KeyId(0),
                    value: value(3),
                    ack: AckLevel::AllIsr,
                });
            }
            run.partition.set_isr(isr);
            run.partition.append(0, entry(1, 0, 2));
            run.tell(Event::WriteAppended {
                write: WriteId(3),
                offset: Offset(3),
                entry: entry(1, 0, 2),
            });
            run
        };
        for later_writes in 0..3 {
            appended(AckLevel::AllIsr, nodes([0]), later_writes).assert_violated(
                "appended-below-min-insync",
                "the ALL_ISR write k0=v2 of epoch 1 was appended at offset 3 with the ISR {node-1}, fewer than min.insync.replicas = 2",
            );
            appended(AckLevel::AllIsr, nodes([0, 1]), later_writes).assert_untested();
            appended(AckLevel::Leader, nodes([0]), later_writes).assert_untested();
        }
    }

    #[test]
    fn a_refusal_is_checked_against_its_own_write() {
        let mut run = submitted(AckLevel::AllIsr);
        run.partition.append(0, entry(1, 0, 2));
        run.tell(Event::WriteRefused { write: WriteId(4) });
        run.assert_untested();
    }

    #[test]
    fn an_appended_write_must_not_be_refused() {
        let (offset, entry) = (Offset(3), entry(1, 0, 2));
        let refused_after_append_of = |write| {
            let mut run = submitted(AckLevel::AllIsr);
            run.partition.append(0, entry);
            run.tell(Event::WriteAppended { write, offset, entry });
            run.tell(Event::WriteRefused { write: WriteId(3) });
            run
        };
        refused_after_append_of(WriteId(3)).assert_violated(
            "refused-write-changed-log",
            "a write was refused at admission, yet the log of node-1, of 2 entries, did not stay as it was, and has 3 now",
        );
        refused_after_append_of(WriteId(2)).assert_untested();
    }
}
