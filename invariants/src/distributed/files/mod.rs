//! A ledger for several files of a trace, between which there is no order.
//!
//! Each file is in its writer's order, and clocks are not trusted. So the invariants judge a node by what its own file
//! shows before, and compare only those facts of different files that hold in any order.

mod overview;
mod reading;
mod reads;
mod replica;
mod writers;

pub use crate::distributed::Place;
use crate::distributed::{Read, Unsure};
use crate::properties::{
    acked_durability, client_linearizability, committed_prefix_agreement, epoch_order,
    hw_within_isr, linearizable_read_below_hw, min_insync_admission,
};
use crate::vocabulary::{
    AckLevel, Entry, Evidence, LeaderEpoch, NodeId, NodeSet, Offset, Packet, ReadLevel, WriteId,
};
use crate::{INVARIANT_COUNT, InvariantId};
#[doc(hidden)]
pub use client_linearizability::files::read_below_answer;
pub(crate) use overview::Overview;
use smallvec::SmallVec;
use std::collections::BTreeMap;

/// What all files say of their cluster.
#[derive(Clone, Copy, Debug, Default)]
pub struct Cluster {
    /// The number of nodes.
    pub nodes: usize,
    /// The first leader.
    pub leader: Option<NodeId>,
    /// The first epoch.
    pub epoch: LeaderEpoch,
    /// The first ISR; empty in a protocol of majorities.
    pub isr: NodeSet,
    /// The smallest ISR, or else the size of a quorum.
    pub minimum: usize,
    /// Whether [`Logged::Step`] ends each step. Otherwise each line is one.
    pub tells_steps: bool,
    /// Whether nodes need not log their HW before they answer, so that the answers show what is committed.
    pub lacks_hw: bool,
    /// Whether `follower-hw` is waived.
    pub waives_follower_hw: bool,
}

/// A line of a file. An offset names an entry, from 1.
#[derive(Clone, Copy, Debug)]
#[allow(missing_docs, reason = "these are the events of a trace")]
#[non_exhaustive]
pub enum Logged {
    Append { node: NodeId, offset: Offset, entry: Entry, epoch: LeaderEpoch },
    Truncate { node: NodeId, end: Offset },
    Hw { node: NodeId, end: Offset },
    Commit(Offset),
    Crash(NodeId),
    Restart(NodeId),
    Elect { node: NodeId, epoch: LeaderEpoch },
    Leader { node: Option<NodeId>, epoch: LeaderEpoch },
    Isr(NodeSet),
    Fetch { packet: Packet, is_handled: bool },
    Write(WriteId, AckLevel),
    Refuse(WriteId),
    Accept(WriteId),
    Read { read: Read, level: ReadLevel, has_value: bool },
    Step,
    Other,
}

/// The results of the invariants.
#[derive(Debug, Default)]
pub struct Verdicts {
    /// The number of checks, by the number of the invariant.
    pub tested: [u64; INVARIANT_COUNT],
    /// For each invariant, its first violation, or else its first doubt; in the order of the lines.
    pub remarks: Vec<Remark>,
}

/// Collects the [`Verdicts`].
#[derive(Default)]
pub(crate) struct Tally {
    pub tested: [u64; INVARIANT_COUNT],
    remarks: Vec<Remark>,
    unsure: Unsure,
}

/// A line that violates an invariant, or may do so.
#[derive(Debug)]
pub struct Remark {
    /// The invariant.
    pub property: InvariantId,
    /// The line, and the one that it contradicts.
    pub places: [Place; 2],
    /// What the lines show.
    pub evidence: Evidence,
    /// Why they may be right all the same.
    pub doubt: Option<&'static str>,
}

impl Tally {
    pub(crate) const fn pass(&mut self, property: InvariantId) {
        self.tested[property.index()] += 1;
    }

    pub(crate) fn fail(
        &mut self,
        property: InvariantId,
        places: [Place; 2],
        evidence: Evidence,
        doubt: Option<&'static str>,
    ) {
        let doubt =
            doubt.or_else(|| places.iter().find_map(|&it| self.unsure.doubt(it, &evidence)));
        self.tested[property.index()] += u64::from(doubt.is_none());
        self.remarks.retain(|it| it.property != property || it.doubt.is_none() || doubt.is_some());
        if self.remarks.iter().all(|it| it.property != property) {
            self.remarks.push(Remark { property, places, evidence, doubt });
        }
    }
}

pub(crate) const IF_COMPLETE: &str = "That is a violation if the files are complete";
pub(crate) const IF_LEADING: &str = "That is a violation unless the node had heard of a later leader; log a `fetch` \
    line when it does";
pub(crate) const UNLESS_CRASHED: &str = "That is a violation unless the node had just crashed, as another file may \
    show; let each node log its own `restart`";
pub(crate) const UNLESS_OTHERS_KNEW: &str = "That is a violation unless another node had committed it by then; let the \
    node log `hw` before it answers";

/// Checks the files of a cluster.
pub fn check_logs(cluster: Cluster, files: &[Vec<Logged>], unsure: Unsure) -> Verdicts {
    let mut tally = Tally { unsure, ..Tally::default() };
    let files = reading::read(Overview::of(cluster, files), files, &mut tally);
    reads::check_foreign(&files, &mut tally);
    committed_prefix_agreement::files::check(&files, &mut tally);
    min_insync_admission::files::check(&files, &mut tally);
    linearizable_read_below_hw::files::check(&files, &mut tally);
    acked_durability::check_files(&files, &mut tally);
    epoch_order::check_files(&files, &mut tally);
    hw_within_isr::files::check(&files, &mut tally);
    client_linearizability::files::check(&files, &mut tally);
    tally.remarks.sort_by_key(|it| it.places[0]);
    Verdicts { tested: tally.tested, remarks: tally.remarks }
}

/// What the files have shown. A `usize` is the index of a record, unless it is said otherwise.
#[derive(Debug, Default)]
pub(crate) struct Files {
    pub overview: Overview,
    pub records: Vec<Record>,
    /// The records with each epoch and offset. There should be one.
    pub written: BTreeMap<(LeaderEpoch, Offset), SmallVec<usize, 1>>,
    /// The records of each write. There are several after a retry.
    pub of_write: BTreeMap<WriteId, SmallVec<usize, 1>>,
    /// Each append: its record, and the index of the append before it in that log. So an index stands for a log.
    pub appends: Vec<(usize, Option<usize>)>,
    /// Each time that a node took a record for committed, by offset.
    pub claims: BTreeMap<Offset, SmallVec<Claim, 1>>,
    /// The greatest HW of any node, and the first line with it.
    pub high_watermark: Offset,
    pub highest: Option<(NodeId, Place)>,
    pub elections: Vec<Election>,
    /// The last offset that the appends of a node have skipped, as after a snapshot.
    pub snapshot_ends: BTreeMap<NodeId, Offset>,
    /// The elections that others than their winners have logged.
    pub foreign_elections: Vec<(NodeId, LeaderEpoch, Place)>,
    /// The records that a leader has cut from its log, and not got again, by offset, content and node.
    pub cuts: BTreeMap<(Offset, u64, NodeId), (usize, LeaderAction)>,
    /// The appends by which leaders have admitted `ALL_ISR` writes with a small ISR.
    pub admissions: Vec<(usize, LeaderAction)>,
    /// Each change of a leader's HW or ISR, with the last record below that HW.
    pub isr_claims: Vec<(usize, LeaderAction)>,
    /// The nodes that are down at the end of a file.
    pub down_at_end: NodeSet,
    /// The acknowledgements of `ALL_ISR` writes.
    pub answers: Vec<Answer>,
    pub attempts: BTreeMap<WriteId, Attempts>,
    /// All reads, except weak ones in the file of their node.
    pub reads: Vec<ReadLine>,
    /// Whether a file has an ISR that no leader has logged. Then a leader's own file may lack changes.
    pub has_foreign_isr: bool,
    /// The nodes that such an ISR lacks.
    pub removed_by_others: NodeSet,
}

/// An election that its winner has logged.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Election {
    pub epoch: LeaderEpoch,
    pub place: Place,
    /// The index of the last append in the winner's log, and the greatest end that this log can have.
    pub last: Option<usize>,
    pub end: Offset,
    /// Whether the file only suggests that the log is empty.
    pub is_guess: bool,
}

/// The requests and refusals of a write.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Attempts {
    /// Its requests less its refusals.
    pub open: i64,
    /// The file of its last request, and whether any file has two.
    pub file: Option<usize>,
    pub is_retried: bool,
    pub is_accepted: bool,
    pub refusal: Option<Place>,
}

/// An entry at an offset.
#[derive(Debug)]
pub(crate) struct Record {
    pub offset: Offset,
    pub entry: Entry,
    /// The epoch in which it was written. Under a waiver of `epoch-order`, the entry has none.
    pub epoch: LeaderEpoch,
    /// Its first append in the files.
    pub place: Place,
    /// The nodes that have had it, those that have it at the end, and those that have lost it in a crash.
    pub copies: NodeSet,
    pub keepers: NodeSet,
    pub losers: NodeSet,
    /// The leaders that have advanced their HW over it.
    pub commits: SmallVec<LeaderAction, 1>,
}

/// A line of a node that believes that it leads.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LeaderAction {
    pub node: NodeId,
    pub epoch: LeaderEpoch,
    pub place: Place,
    /// Its ISR, if its file tells. Of the ISRs before and after the step, this is the larger.
    pub isr: Option<NodeSet>,
    /// The nodes that are in that ISR during the whole step.
    pub members: NodeSet,
    /// For a commit with a small ISR: the line at which the ISR became large enough.
    pub isr_restored_at: Option<Place>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Claim {
    pub record: usize,
    pub place: Place,
    /// The node, and the latest epoch that its file has shown. `None` if an answer stands for the claim.
    pub by: Option<(NodeId, LeaderEpoch)>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Answer {
    pub write: WriteId,
    pub place: Place,
    /// If the line is in the file of a leader: that leader, and its HW.
    pub leader: Option<(LeaderAction, Offset)>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct ReadLine {
    pub read: Read,
    pub level: ReadLevel,
    pub has_value: bool,
    pub place: Place,
    /// If the line is in the node's file, which has its HW: the greatest one so far.
    pub own_hw: Option<Offset>,
    /// If it is in the node's file, and the node leads: its epoch.
    pub leads_in: Option<LeaderEpoch>,
}

impl Record {
    /// Whether it is this entry. Only some lines name the write.
    pub(crate) fn is(&self, entry: Entry) -> bool {
        let writes = self.entry.write().zip(entry.write());
        self.entry.content() == entry.content() && writes.is_none_or(|(one, other)| one == other)
    }

    /// Whether a leader of a later epoch has committed it, perhaps without the knowledge of an earlier one.
    pub(crate) fn is_committed_after(&self, epoch: LeaderEpoch) -> bool {
        self.commits.iter().any(|it| it.epoch > epoch)
    }
}

impl Files {
    /// The record that was first claimed at an offset, and that line.
    pub(crate) fn committed(&self, offset: Offset) -> Option<(&Record, Place)> {
        let claim = self.claims.get(&offset)?.first()?;
        Some((&self.records[claim.record], claim.place))
    }

    /// The line that shows this record to be committed.
    pub(crate) fn commit_of(&self, record: &Record) -> Option<Place> {
        let (committed, place) = self.committed(record.offset)?;
        committed.is(record.entry).then_some(place)
    }

    /// The nodes that have had a record, or whose files cannot show that they have not.
    pub(crate) fn possible_copies(&self, record: &Record) -> NodeSet {
        record.copies.iter().chain(self.overview.likely_hiding(record.offset).iter()).collect()
    }

    pub(crate) fn records_of(&self, write: WriteId) -> impl Iterator<Item = &Record> + Clone {
        self.of_write.get(&write).into_iter().flatten().map(|&it| &self.records[it])
    }
}
