//! `min-insync-admission`: a write is admitted only with enough in-sync replicas, and acknowledged only if all have it.

use crate::InvariantId;
use crate::digest::Digest;
use crate::distributed::files::{Act, Answer, Files, IF_COMPLETE, IF_LEADING, Record, Verdicts};
use crate::distributed::{Seen, Sight, Voters};
use crate::invariant::{Finding, Invariant};
use crate::ledger::Ledger;
use crate::vocabulary::commit::{Commit, Demand, copies};
use crate::vocabulary::{
    AckLevel, Entry, Event, Evidence, Fact, NodeId, NodeSet, Offset, View, WriteId, entry_at,
};
use highwater_types::canonical::{Canonical, Sink};
use std::collections::BTreeSet;

/// An `ALL_ISR` write is appended, and later accepted, only while the ISR has at least `min.insync.replicas` members.
/// When it is accepted, all of them are alive and have this entry, and the high watermark includes it. A write refused
/// at admission does not change the log.
///
/// Among nodes and in traces an answer takes time, and may come from any node. So the ISR and the copies are those at
/// the commit of the entry, or those of the latest leader since. A member may be down, and may have lost the entry in a
/// crash. Without an ISR, a quorum must have had the entry.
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
                if ack == AckLevel::AllIsr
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
                        if view.sight() == Sight::Trace
                            && new.all(|it| it.write().is_some_and(|it| it != write))
                        {
                            return Ok(());
                        }
                        let after = LogIdentity::of(view, leader);
                        if after == before {
                            return Ok(());
                        }
                        Err(refusal_changed_log(leader, [before.entries, after.entries]).into())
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

#[cold]
fn refusal_changed_log(leader: NodeId, [before, after]: [usize; 2]) -> Evidence {
    Evidence::new(
        "refused-write-changed-log",
        "a write was refused at admission, yet the log of {leader}, of {before} entries, did not stay as it was, and has {after} now",
    )
    .with("leader", Fact::Node(leader))
    .with("before", Fact::Count(before as u64))
    .with("after", Fact::Count(after as u64))
}

/// Checks an acknowledgement by the present state.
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
    let is_distributed = view.sight() != Sight::Whole;
    if is_distributed && isr.is_empty() {
        let holders = copies(view, offset, entry);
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
    if let Some(dead) = isr.without(view.alive()).iter().next().filter(|_| !is_distributed) {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted while {member}, a member of the ISR {isr}, is down";
        return Err(on_member("accepted-with-dead-isr-member", sentence, dead).into());
    }
    if let Some(member) = isr.iter().find(|&member| !has_had(member)) {
        let sentence = "the ALL_ISR write {entry} at offset {@offset} was accepted, but {member}, a member of the ISR {isr}, has {found} there";
        return Err(on_member("accepted-without-isr-member", sentence, member).into());
    }
    if view.high_watermark() < offset {
        return Err(accepted("accepted-above-hw", ABOVE_HW).into());
    }
    Ok(())
}

const ABOVE_HW: &str = "the ALL_ISR write {entry} at offset {@offset} was accepted, but HW is {hw}";

/// Checks an append, a refusal or a commit of nodes or of a trace.
#[inline]
pub(crate) fn check_seen<V: View>(seen: Seen, view: &V) -> Option<Evidence> {
    match seen {
        // The step may change the ISR and append in either order.
        Seen::Append { node, offset, entry, demands } => {
            let is_below = demands.into_iter().all(Demand::has_small_isr);
            is_below.then(|| appended_below_minimum(node, offset, entry, demands[1]))
        }
        Seen::RefusedEntry { node, lengths } => Some(refusal_changed_log(node, lengths)),
        Seen::Votes { node, from, voters } => without_quorum(node, from, voters, view),
        Seen::Outcomes => {
            let (offset, entry) = view.commits()?.refused()?;
            Some(refused_but_committed(offset, entry))
        }
        Seen::Snapshot(_) | Seen::Isr => None,
    }
}

/// The first commit after `from` whose entry has never had a quorum of any leader's voters.
fn without_quorum<V: View>(
    node: NodeId,
    from: Offset,
    voters: Voters,
    view: &V,
) -> Option<Evidence> {
    let commits = view.commits()?;
    let offsets = (from.0 + 1..=view.high_watermark().0).map(Offset);
    let mut entries = offsets.filter_map(|offset| Some((offset, view.entry(node, offset)?)));
    let (offset, entry) = entries.find(|&new| commits.voted(from).all(|it| it != new))?;
    let holders = copies(view, offset, entry);
    let all = || voters.sets.into_iter().flat_map(NodeSet::iter).collect();
    let sentence = "{node} has committed {entry} at offset {@offset} while only {holders} had it, no quorum of the voters {voters}";
    let evidence = Evidence::new("committed-without-quorum", sentence)
        .with("node", Fact::Node(node))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("holders", Fact::Nodes(holders));
    Some(
        evidence
            .with("voters", Fact::Nodes(voters.set_without_quorum(holders).unwrap_or_else(all))),
    )
}

const IF_ISR_IS_LOGGED: &str = "That is a violation if the leader logs each change of its ISR";

/// Checks several files. The ISR is the one in the file of the leader.
pub(crate) fn check_files(files: &Files, verdicts: &mut Verdicts) {
    let if_logged = files.has_foreign_isr.then_some(IF_ISR_IS_LOGGED);
    for &(record, act) in &files.admissions {
        let Record { offset, entry, .. } = files.records[record];
        let Some(demand) = files.overview.small_isr(act) else { continue };
        let evidence = appended_below_minimum(act.node, offset, entry, demand);
        verdicts.fail(MinInsyncAdmission::ID, [act.place; 2], evidence, if_logged);
    }
    for answer in &files.answers {
        check_own_hw(files, answer, verdicts);
        check_commit(files, answer, if_logged, verdicts);
        check_copies(files, answer, verdicts);
    }
    for (&write, &(open, refusal)) in &files.attempts {
        let mut records = files.records_of(write);
        if let Some(place) = refusal.filter(|_| open <= 0)
            && let Some((record, other)) = records.find_map(|it| Some((it, files.commit_of(it)?)))
        {
            let evidence = refused_but_committed(record.offset, record.entry);
            verdicts.fail(MinInsyncAdmission::ID, [place, other], evidence, None);
        }
    }
}

/// A leader acknowledges a record that it has written only after its own commit, unless it passes on the answer of
/// another leader.
fn check_own_hw(files: &Files, answer: &Answer, verdicts: &mut Verdicts) {
    let (overview, records) = (&files.overview, files.records_of(answer.write));
    let Some((act, hw)) = answer.leader.filter(|_| !overview.cluster.lacks_hw) else { return };
    let Some(own) = records.clone().find(|it| it.epoch == act.epoch && it.offset > hw) else {
        return;
    };
    let is_committed_by_others = records.clone().any(|it| {
        it.commits.iter().any(|commit| commit.epoch != act.epoch)
            || files.commit_of(it).is_some()
                && (it.epoch != act.epoch || !overview.with_hw.contains(act.node))
    });
    if !is_committed_by_others {
        // A successor that has learned of the commit as a follower was elected after the answer.
        let successor = overview.leaders.iter().find(|(epoch, _)| **epoch > act.epoch);
        let mut claims = files.claims.get(&own.offset).into_iter().flatten();
        let is_sure = act.epoch == overview.last_epoch
            || successor
                .is_some_and(|(_, &it)| claims.any(|claim| claim.by == Some((it, act.epoch))));
        let evidence = Evidence::new("accepted-above-hw", ABOVE_HW)
            .with("entry", Fact::Entry(Some(own.entry)))
            .with("offset", Fact::Offset(own.offset))
            .with("hw", Fact::Offset(hw));
        let doubt = (!is_sure).then_some(IF_LEADING);
        verdicts.fail(MinInsyncAdmission::ID, [answer.place; 2], evidence, doubt);
    }
}

/// An acknowledged record was committed with a large enough ISR, or the ISR has grown before the answer.
fn check_commit(
    files: &Files,
    answer: &Answer,
    if_logged: Option<&'static str>,
    verdicts: &mut Verdicts,
) {
    let overview = &files.overview;
    let Some(record) = files.records_of(answer.write).find(|it| !it.commits.is_empty()) else {
        return;
    };
    let is_sound = |act: Act| overview.small_isr(act).is_none() || act.mended.is_some();
    let mut commits = record.commits.iter().copied();
    let own = answer.leader.and_then(|(leader, _)| {
        commits.clone().find(|it| it.epoch == leader.epoch && it.place < answer.place)
    });
    let (weak, is_sure) = if let Some(own) = own {
        // In the leader's file, the order is known.
        let is_excused = own.mended.is_some_and(|it| it < answer.place)
            || commits.any(|it| it.epoch < own.epoch && is_sound(it));
        ((!is_excused).then_some(own), overview.is_sure(own))
    } else {
        let last = commits.clone().max_by_key(|it| it.epoch).filter(|_| !commits.any(is_sound));
        (last, last.is_some_and(|it| it.epoch == overview.last_epoch))
    };
    if let Some((act, demand)) = weak.and_then(|it| Some((it, overview.small_isr(it)?))) {
        let commit = Commit { node: act.node, entry: record.entry, demand, copies: record.copies };
        let may_be_inherited = record.epoch < act.epoch && !overview.is_complete();
        let doubt = if_logged
            .or((!is_sure).then_some(IF_LEADING))
            .or(may_be_inherited.then_some(IF_COMPLETE));
        let evidence = weakly_committed(record.offset, commit);
        verdicts.fail(MinInsyncAdmission::ID, [answer.place, act.place], evidence, doubt);
    } else if if_logged.is_none()
        && record.commits.iter().any(|&it| it.isr.is_some() && overview.small_isr(it).is_none())
    {
        verdicts.pass(MinInsyncAdmission::ID);
    }
}

/// Enough logs have had an acknowledged record. The files cannot show when.
fn check_copies(files: &Files, answer: &Answer, verdicts: &mut Verdicts) {
    let cluster = files.overview.cluster;
    let minimum = if cluster.minimum == 0 { cluster.nodes / 2 + 1 } else { cluster.minimum };
    let most = files.records_of(answer.write).max_by_key(|it| it.copies.len());
    if let Some(record) = most.filter(|it| it.copies.len() < minimum)
        && files.overview.is_complete()
    {
        let sentence =
            "{entry} was acknowledged, but only {copies} of the {min} needed logs had it";
        let evidence = Evidence::new("accepted-without-quorum", sentence)
            .with("entry", Fact::Entry(Some(record.entry)))
            .with("copies", Fact::Count(record.copies.len() as u64))
            .with("min", Fact::Count(minimum as u64));
        verdicts.fail(MinInsyncAdmission::ID, [answer.place; 2], evidence, Some(IF_COMPLETE));
    }
}

#[cold]
fn appended_below_minimum(node: NodeId, offset: Offset, entry: Entry, demand: Demand) -> Evidence {
    let sentence = "{node} appended {entry} at offset {@offset} with the ISR {isr}, fewer than min.insync.replicas = {min}";
    Evidence::new("appended-below-min-insync", sentence)
        .with("node", Fact::Node(node))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("isr", Fact::Nodes(demand.isr))
        .with("min", Fact::Count(demand.minimum as u64))
}

#[cold]
fn refused_but_committed(offset: Offset, entry: Entry) -> Evidence {
    Evidence::new(
        "refused-write-committed",
        "the write {entry} was refused, but it is committed at offset {@offset}",
    )
    .with("entry", Fact::Entry(Some(entry)))
    .with("offset", Fact::Offset(offset))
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
mod tests;
