//! Reads each file in its order, and follows what its nodes know.

use crate::distributed::files::{
    Act, Answer, Claim, Files, IF_COMPLETE, Overview, Place, ReadLine, Record, Told, Verdicts,
};
use crate::distributed::{Excuses, Receiver};
use crate::properties::hw_monotonicity;
use crate::properties::linearizable_read_below_hw::Read;
use crate::properties::stale_epoch_rejection::arrivals::ReceiverBefore;
use crate::vocabulary::{Entry, LeaderEpoch, NodeId, NodeSet, Offset, Packet};
use smallvec::SmallVec;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};

#[derive(Clone, Default)]
struct Replica {
    /// The index of the append at each offset: a file may begin in the middle of a log.
    log: BTreeMap<Offset, usize>,
    /// The number of changes of the log.
    changes: u64,
    high_watermark: Offset,
    greatest_hw: Offset,
    /// The records up to this offset are among the claims.
    claimed: Offset,
    /// Whether it has cut its log below its HW since that last changed.
    has_cut_committed: bool,
    is_down: bool,
    /// The latest epoch of its own lines.
    epoch: LeaderEpoch,
    /// Whether it may have stopped leading in that epoch.
    has_resigned: bool,
    /// The ISR that its file has told in that epoch, now and at the beginning of the step.
    isr: Option<NodeSet>,
    earlier_isr: Option<NodeSet>,
    /// The records that it has committed with a small ISR, which has not grown since.
    weak: Vec<usize>,
}

struct Reading {
    files: Files,
    verdicts: Verdicts,
    replicas: Vec<Replica>,
    excuses: Excuses,
    receivers: ReceiverBefore,
    /// The nodes of the present file, the latest epoch in any of its lines, and its present line.
    owners: NodeSet,
    epoch: LeaderEpoch,
    place: Place,
    /// The number of admissions before the present step.
    admitted: usize,
    /// The nodes with `hw` lines in the present step: the least HW that each may have at its end, and the line of its
    /// last fall.
    floors: BTreeMap<NodeId, (Offset, Place)>,
    /// The ISR of the previous line, if it has one.
    previous_isr: Option<NodeSet>,
    /// The ISRs that any file has, and those that leaders have logged.
    isrs: BTreeSet<u16>,
    isrs_of_leaders: BTreeSet<u16>,
}

/// Returns what the files show, and the verdicts that need only one line and those before it.
pub(super) fn read(overview: Overview, files: &[Vec<(usize, Told)>]) -> (Files, Verdicts) {
    let cluster = overview.cluster;
    let isr = Some(cluster.isr);
    let replica = Replica { epoch: cluster.epoch, isr, earlier_isr: isr, ..Replica::default() };
    let mut reading = Reading {
        files: Files { overview, ..Files::default() },
        verdicts: Verdicts::default(),
        replicas: vec![replica; cluster.nodes],
        excuses: Excuses::default(),
        receivers: ReceiverBefore::default(),
        owners: NodeSet::EMPTY,
        epoch: cluster.epoch,
        place: (0, 0),
        admitted: 0,
        floors: BTreeMap::new(),
        previous_isr: None,
        isrs: BTreeSet::new(),
        isrs_of_leaders: BTreeSet::new(),
    };
    for (file, lines) in files.iter().enumerate() {
        (reading.owners, reading.epoch) = (reading.files.overview.owners[file], cluster.epoch);
        reading.previous_isr = None;
        for &(number, told) in lines {
            reading.place = (file, number);
            reading.take(told);
            if !cluster.tells_steps || matches!(told, Told::Step) {
                reading.end_step();
            }
        }
        // The step that is cut off may yet have admitted them.
        reading.files.admissions.truncate(reading.admitted);
        reading.check_high_watermarks(Some(IF_COMPLETE));
    }
    reading.files.has_foreign_isr = !reading.isrs.is_subset(&reading.isrs_of_leaders);
    if cluster.lacks_hw {
        reading.files.claim_answers();
    }
    (reading.files, reading.verdicts)
}

impl Reading {
    fn take(&mut self, told: Told) {
        let (place, previous_isr) = (self.place, self.previous_isr.take());
        match told {
            Told::Append { node, offset, entry, epoch } => self.append(node, offset, entry, epoch),
            Told::Truncate { node, end } => self.truncate(node, end),
            Told::Hw { node, end } => self.take_high_watermark(node, end),
            Told::Crash(node) => {
                let replica = &mut self.replicas[node.index()];
                (replica.is_down, replica.has_resigned) = (true, true);
                self.excuses.crash(node);
            }
            Told::Restart(node) => self.replicas[node.index()].is_down = false,
            Told::Elect { node, epoch } => {
                self.announce(Some(node), epoch);
                self.elect(node, epoch, previous_isr);
            }
            Told::Leader { node, epoch } => self.announce(node, epoch),
            Told::Isr(isr) => self.take_isr(isr),
            Told::Fetch { packet, is_handled } => self.take_packet(packet, is_handled),
            Told::Write(write, _) => self.files.attempts.entry(write).or_default().0 += 1,
            Told::Refuse(write) => {
                let (open, refusal) = self.files.attempts.entry(write).or_default();
                (*open, *refusal) = (*open - 1, Some(place));
            }
            Told::Accept(write) if self.files.overview.waits_for_all.contains(&write) => {
                let acts = self.owners.iter().filter_map(|node| self.act_of(node));
                let leader = acts.max_by_key(|it| it.epoch);
                let leader = leader.map(|it| (it, self.replicas[it.node.index()].greatest_hw));
                self.files.answers.push(Answer { write, place, leader });
            }
            Told::LinearizableRead { node, key, value, end } => {
                let has_hw = self.owners.and(self.files.overview.with_hw).contains(node);
                let own_hw = has_hw.then(|| self.replicas[node.index()].greatest_hw);
                let leads_in = self.act_of(node).map(|it| it.epoch);
                let read = Read { node, key, value, end };
                self.files.reads.push(ReadLine { read, place, own_hw, leads_in });
            }
            Told::Accept(_) | Told::Step => self.previous_isr = previous_isr,
        }
    }

    /// The present line as an act of a leader, if it is in the node's own file, which shows it to lead.
    fn act_of(&self, node: NodeId) -> Option<Act> {
        let &Replica { epoch, has_resigned, isr, earlier_isr, .. } = &self.replicas[node.index()];
        let leads = !has_resigned && self.files.overview.leaders.get(&epoch) == Some(&node);
        let isr = isr.zip(earlier_isr).map(|(now, before)| larger(now, before));
        let act = Act { node, epoch, place: self.place, isr, mended: None };
        (leads && self.owners.contains(node)).then_some(act)
    }

    fn learn(&mut self, node: NodeId, epoch: LeaderEpoch) {
        let (replica, overview) = (&mut self.replicas[node.index()], &self.files.overview);
        self.epoch = self.epoch.max(epoch);
        if epoch > replica.epoch {
            (replica.epoch, replica.has_resigned) = (epoch, false);
            replica.weak.clear();
            if overview.tells_isr {
                (replica.isr, replica.earlier_isr) = (None, None);
            }
            if overview.cluster.waives_follower_hw {
                self.excuses.enter_epoch(node);
            }
        }
    }

    /// Another writer of the file may know of this leader before its nodes do. So they are neither taken to know of it,
    /// nor to lead any longer.
    fn announce(&mut self, leader: Option<NodeId>, epoch: LeaderEpoch) {
        self.epoch = self.epoch.max(epoch);
        for node in self.owners.iter().filter(|&node| Some(node) != leader) {
            let replica = &mut self.replicas[node.index()];
            replica.has_resigned |= epoch >= replica.epoch;
        }
    }

    /// Whether the present file shows no node, and each node has a file, but none shows this one.
    fn may_be_file_of(&self, node: NodeId) -> bool {
        let Overview { owners, is_whole, .. } = &self.files.overview;
        self.owners.is_empty() && *is_whole && owners.iter().all(|it| !it.contains(node))
    }

    /// `isr` is that of the line before.
    fn elect(&mut self, node: NodeId, epoch: LeaderEpoch, isr: Option<NodeSet>) {
        if !(self.owners.contains(node) || self.may_be_file_of(node)) {
            return;
        }
        let last = self.replicas[node.index()].log.last_key_value().map(|(_, &append)| append);
        if last.is_some() || self.files.overview.is_whole {
            self.files.elections.push((epoch, last, self.place));
        }
        self.learn(node, epoch);
        let replica = &mut self.replicas[node.index()];
        replica.has_resigned &= epoch < replica.epoch;
        if let Some(isr) = isr {
            (replica.isr, replica.earlier_isr) = (Some(isr), Some(isr));
            self.isrs_of_leaders.insert(isr.bits());
        }
    }

    fn take_isr(&mut self, isr: NodeSet) {
        self.previous_isr = Some(isr);
        self.isrs.insert(isr.bits());
        if self.files.overview.leaders.get(&self.epoch).is_some_and(|&it| self.may_be_file_of(it)) {
            self.isrs_of_leaders.insert(isr.bits());
        }
        for node in self.owners.iter() {
            let replica = &mut self.replicas[node.index()];
            (replica.isr, replica.earlier_isr) = (Some(isr), replica.earlier_isr.or(Some(isr)));
            let Some(act) = self.act_of(node) else { continue };
            self.isrs_of_leaders.insert(isr.bits());
            if self.files.overview.small_isr(Act { isr: Some(isr), ..act }).is_none() {
                for record in self.replicas[node.index()].weak.drain(..) {
                    let commits = self.files.records[record].commits.iter_mut();
                    commits.filter(|it| it.node == node).for_each(|it| it.mended = Some(act.place));
                }
                // The lines of one step are in no certain order.
                self.files.admissions.truncate(self.admitted);
            }
        }
    }

    /// Within a step, a HW may fall and rise again.
    fn check_high_watermarks(&mut self, doubt: Option<&'static str>) {
        while let Some((node, (floor, place))) = self.floors.pop_first() {
            let now = self.replicas[node.index()].high_watermark;
            hw_monotonicity::files::check_step(
                node,
                [floor, now],
                place,
                doubt,
                &mut self.verdicts,
            );
        }
    }

    fn end_step(&mut self) {
        self.check_high_watermarks(None);
        self.admitted = self.files.admissions.len();
        for node in self.owners.iter() {
            self.replicas[node.index()].earlier_isr = self.replicas[node.index()].isr;
        }
    }

    fn append(&mut self, node: NodeId, offset: Offset, entry: Entry, epoch: LeaderEpoch) {
        self.learn(node, epoch);
        self.truncate(node, Offset(offset.0 - 1));
        let record = self.files.record(offset, entry, epoch, self.place);
        let is_new = self.files.records[record].copies.insert(node);
        self.files.records[record].keepers.insert(node);
        self.files.cuts.remove(&(offset, entry.content(), node));
        let replica = &mut self.replicas[node.index()];
        self.files.appends.push((record, replica.log.get(&Offset(offset.0 - 1)).copied()));
        replica.log.insert(offset, self.files.appends.len() - 1);
        replica.changes += 1;
        // Only its leader writes a new record of an epoch.
        let is_author = is_new && epoch == replica.epoch;
        replica.has_resigned &= !is_author;
        if offset <= replica.high_watermark && !self.excuses.has_crashed(node) {
            self.claim(node, record);
        }
        let overview = &self.files.overview;
        if is_author
            && entry.write().is_some_and(|write| overview.waits_for_all.contains(&write))
            && let Some(act) = self.act_of(node).filter(|&it| overview.small_isr(it).is_some())
        {
            self.files.admissions.push((record, act));
        }
    }

    fn truncate(&mut self, node: NodeId, end: Offset) {
        let act = self.act_of(node);
        let replica = &mut self.replicas[node.index()];
        replica.claimed = replica.claimed.min(end);
        while let Some(last) = replica.log.last_entry().filter(|it| *it.key() > end) {
            let (index, _) = self.files.appends[last.remove()];
            let record = &mut self.files.records[index];
            record.keepers.remove(node);
            if replica.is_down {
                record.losers.insert(node);
            }
            let key = (record.offset, record.entry.content(), node);
            self.files.cuts.extend(act.map(|act| (key, (index, act))));
            replica.changes += 1;
            replica.has_cut_committed |= record.offset <= replica.high_watermark;
            // It may be following a leader that its file has not shown.
            replica.has_resigned |= replica.epoch < self.files.overview.last_epoch;
        }
    }

    fn take_high_watermark(&mut self, node: NodeId, end: Offset) {
        let (act, overview) = (self.act_of(node), &self.files.overview);
        let replica = &mut self.replicas[node.index()];
        let may_be_behind =
            replica.epoch < overview.last_epoch && !overview.with_fetches.contains(node);
        if overview.cluster.waives_follower_hw && may_be_behind {
            self.excuses.enter_epoch(node);
        }
        let before = std::mem::replace(&mut replica.high_watermark, end);
        let follows = || act.is_none_or(|it| !overview.is_sure(it)) && !replica.has_cut_committed;
        let may_move = self.excuses.allow(node, [before, end], !replica.is_down, follows);
        let (floor, place) = self.floors.entry(node).or_insert((before, self.place));
        if end < before {
            *place = self.place;
            if may_move {
                *floor = end.min(*floor);
            }
        }
        replica.has_cut_committed &= before == end;

        let fresh = replica.log.range((Excluded(replica.claimed.min(end)), Included(end)));
        let fresh: Vec<_> = fresh.map(|(_, &append)| self.files.appends[append].0).collect();
        let known = replica.greatest_hw;
        replica.greatest_hw = known.max(end);
        self.files.high_watermark = self.files.high_watermark.max(end);
        for record in fresh {
            let offset = self.files.records[record].offset;
            self.replicas[node.index()].claimed = offset;
            self.claim(node, record);
            if let Some(act) = act.filter(|_| offset > known) {
                self.files.records[record].commits.push(act);
                self.replicas[node.index()]
                    .weak
                    .extend(self.files.overview.small_isr(act).map(|_| record));
            }
        }
    }

    fn claim(&mut self, node: NodeId, record: usize) {
        let by = Some((node, self.replicas[node.index()].epoch));
        let claims = self.files.claims.entry(self.files.records[record].offset).or_default();
        claims.push(Claim { record, place: self.place, by });
    }

    fn take_packet(&mut self, packet: Packet, is_handled: bool) {
        let node = packet.receiver;
        if !self.owners.contains(node) {
            return;
        }
        self.learn(node, packet.leader_epoch);
        let replica = &self.replicas[node.index()];
        let receiver = Receiver {
            epoch: replica.epoch,
            leader: None,
            isr: replica.isr.filter(|_| self.owners.len() == 1).unwrap_or_default(),
            high_watermark: replica.high_watermark,
            log: replica.changes,
        };
        if is_handled {
            self.receivers.check_line(packet, receiver, self.place, &mut self.verdicts);
        } else {
            self.receivers.note_line(packet, receiver, self.epoch);
        }
    }
}

fn larger(one: NodeSet, other: NodeSet) -> NodeSet {
    if other.len() > one.len() { other } else { one }
}

impl Files {
    /// The index of a record, which is added if it is new.
    fn record(&mut self, offset: Offset, entry: Entry, epoch: LeaderEpoch, place: Place) -> usize {
        let known = self.written.entry((epoch, offset)).or_default();
        let index = known.iter().copied().find(|&it| self.records[it].is(entry));
        let index = index.unwrap_or_else(|| {
            let [copies, keepers, losers] = [NodeSet::EMPTY; 3];
            let commits = SmallVec::new();
            self.records.push(Record {
                offset,
                entry,
                epoch,
                place,
                copies,
                keepers,
                losers,
                commits,
            });
            known.push(self.records.len() - 1);
            self.records.len() - 1
        });
        if let Some(write) = entry.write() {
            self.records[index].entry = entry;
            let records = self.of_write.entry(write).or_default();
            records.extend((!records.contains(&index)).then_some(index));
        }
        index
    }

    /// Without a HW, an answer shows that the record of its write is committed, if there is only one.
    fn claim_answers(&mut self) {
        for &Answer { write, place, .. } in &self.answers {
            if let Some(&[record]) = self.of_write.get(&write).map(SmallVec::as_slice) {
                let claims = self.claims.entry(self.records[record].offset).or_default();
                claims.push(Claim { record, place, by: None });
            }
        }
    }
}
