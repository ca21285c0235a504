//! `write-progress`: what must be accepted and committed (section 2 of the chapter).

use crate::invariant::{Finding, Invariant};
use crate::vocabulary::protocol::{
    Clause, ProtocolView, Reply, Request, Step, has_min_insync, known_high_watermark, matching_end,
};
use crate::vocabulary::{
    AckLevel, Entry, Event, Evidence, Fact, LeaderEpoch, NodeId, Offset, WriteId,
};
use highwater_types::canonical::{Canonical, Sink};

/// A write is refused or fails only for a reason that the protocol names, and is committed and accepted as soon as the
/// ISR has it.
///
/// It protects availability: a partition that refuses every write keeps all invariants about data.
#[derive(Debug)]
pub struct WriteProgress;

/// The writes without an answer.
#[derive(Debug, Default)]
pub struct Writes {
    /// The write that the leader has taken in this operation, and the entry that it must append.
    submitted: Option<(AckLevel, Entry)>,
    /// The answer that the leader has recorded for that write.
    answer: Option<Reply>,
    waiting: Vec<Waiting>,
    now: u64,
    /// The revision of the view in which the HW was last checked.
    checked: Option<u64>,
}

highwater_types::clone_in_place!(Writes: copied { waiting } cloned { submitted, answer, now, checked });

#[derive(Clone, Copy, Debug)]
struct Waiting {
    write: WriteId,
    ack: AckLevel,
    offset: Offset,
    leader_epoch: LeaderEpoch,
    deadline: u64,
}

impl Canonical for Writes {
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(self.waiting.len() as u64);
        for waiting in &self.waiting {
            sink.word(u64::from(waiting.leader_epoch.0) << 32 | u64::from(waiting.offset.0));
            sink.word(waiting.deadline.saturating_sub(self.now));
        }
    }
}

impl Invariant for WriteProgress {
    type Ghost = Writes;
    const NAME: &'static str = "write-progress";
    const STATEMENT: &'static str = "a serving leader accepts a LEADER write at once, and admits an ALL_ISR write if \
        |ISR| >= min.insync; once the ISR has an entry, it is committed, applied and acknowledged; a write fails only \
        by its timeout, too small an ISR or the loss of its leader (protects availability)";

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        writes: &mut Writes,
        step: Step,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if step.follows_refresh()
            && writes.checked != view.revision()
            && view.live_leader().is_some()
        {
            writes.checked = view.revision();
            check_commit(view)?;
        }
        match step {
            Step::Requested(Request::Write(_)) => {
                writes.submitted = None;
                writes.answer = None;
                Ok(())
            }
            Step::Event(Event::WriteSubmitted { write, key, value, ack }) => {
                *tested += 1;
                writes.submitted =
                    Some((ack, Entry::new(view.leader_epoch(), key, value).of_write(write)));
                if can_take(ack, view) {
                    return Ok(());
                }
                let sentence = "a write was taken without a serving leader, or at a level other than LEADER and ALL_ISR";
                Err(Evidence::new("invalid-write-taken", sentence).into())
            }
            Step::Event(Event::WriteRefused { .. }) => writes.refused(view),
            Step::Event(Event::WriteAppended { write, offset, .. }) => {
                writes.appended(write, offset, view)
            }
            Step::Event(Event::WriteAnswered { write, accepted, .. }) => {
                writes.answered(write, accepted, view)
            }
            Step::Event(Event::Ticked) => {
                writes.now = view.now_ticks();
                writes.waiting.iter().try_for_each(|waiting| waiting.may_wait(view))
            }
            Step::Answered(Request::Write(ack), reply) => writes.returned(ack, reply, view),
            _ => Ok(()),
        }
    }
}

#[inline]
fn can_take(ack: AckLevel, view: &impl ProtocolView) -> bool {
    matches!(ack, AckLevel::Leader | AckLevel::AllIsr) && view.live_leader().is_some()
}

/// The last offset that `node` has confirmed to the leader.
#[inline]
fn confirmed(view: &impl ProtocolView, node: NodeId) -> Offset {
    if view.follows(Clause::CountMatching) {
        matching_end(view, node)
    } else {
        view.log_end_offset(node)
    }
}

#[inline]
fn isr_has(view: &impl ProtocolView, offset: Offset) -> bool {
    view.isr()
        .iter()
        .all(|member| view.log_end_offset(member) >= offset && confirmed(view, member) >= offset)
}

/// Checks that the HW and the applied entries are not too low. Other invariants check that they are not too high.
#[inline(never)]
fn check_commit(view: &impl ProtocolView) -> Result<(), Finding> {
    let high_watermark = view.high_watermark();
    let next = known_high_watermark(view, view.elected()).min(high_watermark).next();
    if isr_has(view, next) && (has_min_insync(view) || !view.follows(Clause::CommitOnMinInsync)) {
        let sentence = "every member of the ISR {isr} has offset {@offset}, but the leader has not committed it";
        return Err(evidence("hw-lags-behind-isr", sentence, next, view).into());
    }
    if !view.follows(Clause::SharedHw) {
        return Ok(());
    }
    for node in view.alive().iter() {
        let applied = view.applied_high_watermark(node);
        if applied < high_watermark && applied < matching_end(view, node) {
            let sentence =
                "{node} has the committed entry at offset {@offset}, but has not applied it";
            let evidence = evidence("committed-entry-not-applied", sentence, applied.next(), view);
            return Err(evidence.with("node", Fact::Node(node)).into());
        }
    }
    Ok(())
}

impl Writes {
    fn refused(&mut self, view: &impl ProtocolView) -> Result<(), Finding> {
        let end = view.log_end_offset(view.elected());
        self.answer = Some(Reply::Written(false, end));
        let sentence = match self.submitted {
            Some((AckLevel::Leader, _)) => {
                "a LEADER write was refused, but min.insync.replicas applies only to ALL_ISR writes"
            }
            _ if has_min_insync(view) => {
                "an ALL_ISR write was refused, although the ISR {isr} meets min.insync.replicas = {min}"
            }
            _ => return Ok(()),
        };
        Err(evidence("refused-at-admission", sentence, end, view).into())
    }

    #[inline]
    fn appended(
        &mut self,
        write: WriteId,
        offset: Offset,
        view: &impl ProtocolView,
    ) -> Result<(), Finding> {
        let Some((ack, entry)) = self.submitted else { return Ok(()) };
        let log = view.log(view.elected());
        if log.last() != Some(&entry) || log.len() != offset.entries() {
            let sentence =
                "the leader's log does not end with the write {entry} at offset {@offset}";
            let evidence = evidence("other-entry-appended", sentence, offset, view);
            return Err(evidence.with("entry", Fact::Entry(Some(entry))).into());
        }
        let timeout = if ack == AckLevel::Leader { 0 } else { view.timing().ack_timeout_ticks };
        let leader_epoch = view.leader_epoch();
        let deadline = view.now_ticks().saturating_add(timeout);
        self.waiting.push(Waiting { write, ack, offset, leader_epoch, deadline });
        Ok(())
    }

    #[inline]
    fn answered(
        &mut self,
        write: WriteId,
        accepted: bool,
        view: &impl ProtocolView,
    ) -> Result<(), Finding> {
        let Some(index) = self.waiting.iter().position(|waiting| waiting.write == write) else {
            return Err(Evidence::new(
                "answered-twice",
                "a write that was not waiting got an answer",
            )
            .into());
        };
        let waiting = self.waiting.remove(index);
        if self.is_submitted(write) {
            self.answer = Some(Reply::Written(accepted, waiting.offset));
        }
        let (kind, sentence) = if waiting.ack == AckLevel::Leader {
            if accepted && view.now_ticks() == waiting.deadline {
                return Ok(());
            }
            LEADER_WRITE_WAITS
        } else if accepted
            || view.now_ticks() >= waiting.deadline
            || !has_min_insync(view)
            || waiting.has_lost_leader(view)
        {
            return Ok(());
        } else {
            (
                "failed-without-reason",
                "the write at offset {@offset} failed before its timeout, although its leader serves and the ISR {isr} meets min.insync.replicas = {min}",
            )
        };
        Err(evidence(kind, sentence, waiting.offset, view).into())
    }

    #[inline]
    fn is_submitted(&self, write: WriteId) -> bool {
        self.submitted.is_some_and(|(_, entry)| entry.write() == Some(write))
    }

    /// Checks what the client gets at the end of its operation.
    #[inline]
    fn returned(
        &self,
        ack: AckLevel,
        reply: Reply,
        view: &impl ProtocolView,
    ) -> Result<(), Finding> {
        let (kind, sentence) = match (reply, self.waiting.last()) {
            (Reply::Refused, _) if !can_take(ack, view) => return Ok(()),
            (Reply::Refused, _) => {
                ("refused-by-serving-leader", "a write got an error, although the leader serves")
            }
            (Reply::Done, Some(last)) if self.is_submitted(last.write) => {
                return last.may_wait(view);
            }
            _ if self.answer == Some(reply) => return Ok(()),
            _ => (
                "wrong-answer",
                "the client of a write got an answer other than the leader's decision",
            ),
        };
        Err(Evidence::new(kind, sentence).into())
    }
}

const LEADER_WRITE_WAITS: (&str, &str) =
    ("leader-write-not-accepted", "the LEADER write at offset {@offset} was not accepted at once");

impl Waiting {
    #[inline]
    fn has_lost_leader(self, view: &impl ProtocolView) -> bool {
        view.live_leader().is_none() || view.leader_epoch() != self.leader_epoch
    }

    #[inline]
    fn may_wait(self, view: &impl ProtocolView) -> Result<(), Finding> {
        let (kind, sentence) = if self.ack == AckLevel::Leader {
            LEADER_WRITE_WAITS
        } else if view.now_ticks() >= self.deadline {
            ("waits-past-timeout", "the write at offset {@offset} has no answer at its timeout")
        } else if view.follows(Clause::WaitAboveMinInsync) && !has_min_insync(view) {
            (
                "waits-below-min-insync",
                "the write at offset {@offset} keeps waiting, although the ISR {isr} is below min.insync.replicas = {min}",
            )
        } else if view.follows(Clause::FenceWaitingWrites) && self.has_lost_leader(view) {
            (
                "waits-without-leader",
                "the write at offset {@offset} keeps waiting, although its leader is down or deposed",
            )
        } else if view.high_watermark() >= self.offset && isr_has(view, self.offset) {
            (
                "committed-write-waits",
                "the write at offset {@offset} keeps waiting, although it is committed and the ISR {isr} has it",
            )
        } else {
            return Ok(());
        };
        Err(evidence(kind, sentence, self.offset, view).into())
    }
}

#[cold]
fn evidence(
    kind: &'static str,
    sentence: &'static str,
    offset: Offset,
    view: &impl ProtocolView,
) -> Evidence {
    Evidence::new(kind, sentence)
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(view.isr()))
        .with("min", Fact::Count(view.min_insync_replicas() as u64))
}
