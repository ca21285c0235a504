//! Reads each file in its order, and follows what its nodes know.

mod clients;
mod logs;

use crate::distributed::files::replica::{Replica, Status};
use crate::distributed::files::writers::UNKNOWN_END;
use crate::distributed::files::{
    Election, Files, LeaderAction, Logged, Overview, Place, Tally, UNLESS_CRASHED,
};
use crate::distributed::{Excuses, Receiver, Values};
use crate::properties::hw_monotonicity;
use crate::properties::stale_epoch_rejection::arrivals::ReceiverBefore;
use crate::{LeaderEpoch, NodeId, NodeSet, Offset, Packet};
use std::collections::{BTreeMap, BTreeSet};

/// The state of reading one file.
struct FileReader<'r> {
    files: &'r mut Files,
    tally: &'r mut Tally,
    replicas: Vec<Replica>,
    excuses: Excuses,
    receivers: ReceiverBefore,
    /// The nodes of the file, the latest epoch in any of its lines, and its present line.
    owners: NodeSet,
    epoch: LeaderEpoch,
    place: Place,
    /// The number of admissions before the present step.
    admitted: usize,
    /// The nodes with `hw` lines in the present step: the least HW that each may have at its end, and the line of its
    /// last fall.
    hw_floors: BTreeMap<NodeId, (Offset, Place)>,
    /// An ISR that may be meant for the next election: no replication has followed it.
    previous_isr: Option<NodeSet>,
    /// The ISR and the committed end that the file has last told.
    isr: Option<NodeSet>,
    commit: Offset,
    isrs: &'r mut Isrs,
}

/// The ISRs that any file has, and those that leaders have logged.
#[derive(Default)]
struct Isrs {
    all: BTreeSet<u16>,
    of_leaders: BTreeSet<u16>,
}

/// Returns what the files show. Adds the verdicts that need only one line and those before it.
pub(super) fn read(overview: Overview, lines: &[Vec<Logged>], tally: &mut Tally) -> Files {
    // Of two records that contradict each other, the first one counts. That must not depend on the arguments.
    let mut order: Vec<_> = (0..lines.len()).collect();
    order.sort_by_key(|&it| (overview.owners[it].is_empty(), overview.owners[it].bits()));
    let mut files = Files { overview, ..Files::default() };
    let mut isrs = Isrs::default();
    for file in order {
        FileReader::new(file, &mut files, &mut isrs, tally).read(&lines[file]);
    }
    files.has_foreign_isr = !isrs.all.is_subset(&isrs.of_leaders);
    let is_removed =
        |node: &NodeId| isrs.all.difference(&isrs.of_leaders).any(|it| it & 1 << node.index() == 0);
    files.removed_by_others =
        NodeSet::first(files.overview.cluster.nodes).iter().filter(is_removed).collect();
    if files.overview.cluster.lacks_hw {
        files.claim_answers();
    }
    files
}

impl<'r> FileReader<'r> {
    fn new(file: usize, files: &'r mut Files, isrs: &'r mut Isrs, tally: &'r mut Tally) -> Self {
        let overview = &files.overview;
        let cluster = files.overview.cluster;
        let replicas = NodeSet::first(cluster.nodes).iter().map(|node| {
            let unlogged_end = overview.initial_log_end(node);
            // After a rotation, the first line may have an old ISR.
            let is_plausible =
                overview.unrotated.contains(node) && cluster.isr.len() >= cluster.minimum;
            let isr = (unlogged_end == Offset::ZERO || is_plausible || cluster.isr.is_empty())
                .then_some(cluster.isr);
            Replica {
                unlogged_end,
                values: overview.with_weak_reads.contains(node).then(Values::default),
                unseen_crashes: overview.unseen_crashes(file, node),
                epoch: cluster.epoch,
                isr,
                earlier_isr: isr,
                ..Replica::default()
            }
        });
        Self {
            replicas: replicas.collect(),
            excuses: Excuses::default(),
            receivers: ReceiverBefore::default(),
            owners: overview.owners[file],
            epoch: cluster.epoch,
            place: (file, 0),
            admitted: files.admissions.len(),
            hw_floors: BTreeMap::new(),
            previous_isr: None,
            isr: None,
            commit: Offset::ZERO,
            isrs,
            files,
            tally,
        }
    }

    fn read(mut self, lines: &[Logged]) {
        let tells_steps = self.files.overview.cluster.tells_steps;
        for (index, &line) in lines.iter().enumerate() {
            self.place.1 = index;
            self.take(line);
            let next = lines.get(index + 1);
            if !tells_steps || matches!(line, Logged::Step) || next.is_none() {
                self.end_step();
                // Without marks, a smaller ISR may follow the HW that it allows.
                let isr = self.isr.unwrap_or(self.files.overview.cluster.isr);
                let shrinks = matches!(next, Some(&Logged::Isr(it)) if !isr.without(it).is_empty());
                if tells_steps || !shrinks || !matches!(line, Logged::Hw { .. }) {
                    self.note_isr_claims();
                }
                // Without marks, the appends that follow may belong to the same step.
                if tells_steps || !matches!(next, Some(Logged::Append { .. })) {
                    self.check_log_ends(next.is_none() && !tells_steps);
                }
            }
        }
        for (index, _) in self.replicas.iter().enumerate().filter(|it| it.1.status == Status::Down)
        {
            self.files.down_at_end.insert(NodeId::new(index));
        }
    }

    fn take(&mut self, line: Logged) {
        let place = self.place;
        let previous_isr = self.previous_isr;
        if matches!(
            line,
            Logged::Append { .. } | Logged::Fetch { .. } | Logged::Elect { .. } | Logged::Crash(_)
        ) {
            self.previous_isr = None;
        }
        match line {
            Logged::Append { node, offset, entry, epoch } => {
                self.append(node, offset, entry, epoch);
            }
            Logged::Truncate { node, end } => self.take_truncate(node, end),
            Logged::Commit(end) => {
                let before = std::mem::replace(&mut self.commit, end);
                hw_monotonicity::files::check_commit([before, end], place, self.tally);
            }
            Logged::Hw { node, end } => self.take_high_watermark(node, end),
            Logged::Crash(node) => {
                let replica = &mut self.replicas[node.index()];
                replica.status = Status::Down;
                replica.has_resigned = true;
                replica.cut = None;
                replica.advance = None;
                if self.owners.contains(node) {
                    self.commit = Offset::ZERO;
                }
                self.excuses.crash(node);
            }
            Logged::Restart(node) => self.replicas[node.index()].status = Status::Recovering,
            Logged::Elect { node, epoch } => {
                self.announce(Some(node), epoch);
                self.elect(node, epoch, previous_isr);
            }
            Logged::Leader { node, epoch } => self.announce(node, epoch),
            Logged::Isr(isr) => self.take_isr(isr),
            Logged::Fetch { packet, is_handled } => self.take_packet(packet, is_handled),
            Logged::Write(write, _) => {
                let attempts = self.files.attempts.entry(write).or_default();
                attempts.open += 1;
                attempts.is_retried |= attempts.file.replace(place.0) == Some(place.0);
            }
            Logged::Refuse(write) => {
                let attempts = self.files.attempts.entry(write).or_default();
                attempts.open -= 1;
                attempts.refusal.get_or_insert(place);
            }
            Logged::Accept(write) => self.accept(write),
            Logged::Read { read, level, has_value } => self.take_read(read, level, has_value),
            Logged::Step | Logged::Other => {}
        }
    }

    /// The present line as an act of a leader, if it is in the node's own file, which shows it to lead.
    fn leader_action(&self, node: NodeId) -> Option<LeaderAction> {
        let &Replica { epoch, has_resigned, isr, earlier_isr, .. } = &self.replicas[node.index()];
        let leads = !has_resigned && self.files.overview.leaders.get(&epoch) == Some(&node);
        let members = isr.unwrap_or_default().and(earlier_isr.unwrap_or_default());
        let isr = isr.zip(earlier_isr).map(|(now, before)| larger(now, before));
        let action =
            LeaderAction { node, epoch, place: self.place, isr, members, isr_restored_at: None };
        (leads && self.owners.contains(node)).then_some(action)
    }

    fn learn(&mut self, node: NodeId, epoch: LeaderEpoch) {
        let replica = &mut self.replicas[node.index()];
        let overview = &self.files.overview;
        self.epoch = self.epoch.max(epoch);
        replica.resume();
        if epoch > replica.epoch {
            replica.epoch = epoch;
            replica.has_resigned = false;
            replica.weak_commits.clear();
            if overview.has_isr_lines {
                replica.isr = None;
                replica.earlier_isr = None;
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

    /// Whether the file shows no node, and no file shows this one.
    fn may_be_file_of(&self, node: NodeId) -> bool {
        self.owners.is_empty() && !self.files.overview.has_file(node)
    }

    /// `isr` is one that was logged just before.
    fn elect(&mut self, node: NodeId, epoch: LeaderEpoch, isr: Option<NodeSet>) {
        if !(self.owners.contains(node) || self.may_be_file_of(node)) {
            self.files.foreign_elections.push((node, epoch, self.place));
            return;
        }
        let replica = &self.replicas[node.index()];
        let last = replica.log.last_key_value().map(|(_, &append)| append);
        let is_guess = (self.owners.is_empty() || replica.end() == UNKNOWN_END)
            && (replica.greatest_hw <= Some(Offset::ZERO)
                || self.files.overview.unrotated.contains(node));
        let end = if is_guess { Offset::ZERO } else { replica.end() };
        if !self.owners.is_empty()
            || is_guess && !self.files.overview.is_of_controller(self.place.0)
        {
            self.files.elections.push(Election { epoch, place: self.place, last, end, is_guess });
        }
        self.learn(node, epoch);
        let replica = &mut self.replicas[node.index()];
        replica.has_resigned &= epoch < replica.epoch;
        if let Some(isr) = isr {
            replica.isr = Some(isr);
            replica.earlier_isr = Some(isr);
            self.isrs.of_leaders.insert(isr.bits());
        }
    }

    fn take_isr(&mut self, isr: NodeSet) {
        self.previous_isr = Some(isr);
        if self.isr.replace(isr).unwrap_or(self.files.overview.cluster.isr) != isr {
            self.isrs.all.insert(isr.bits());
        }
        if self.files.overview.leaders.get(&self.epoch).is_some_and(|&it| self.may_be_file_of(it)) {
            self.isrs.of_leaders.insert(isr.bits());
        }
        for node in self.owners.iter() {
            let replica = &mut self.replicas[node.index()];
            replica.isr = Some(isr);
            replica.earlier_isr = replica.earlier_isr.or(Some(isr));
            let Some(action) = self.leader_action(node) else { continue };
            self.isrs.of_leaders.insert(isr.bits());
            for &record in &self.replicas[node.index()].new_commits {
                let commits = self.files.records[record].commits.iter_mut();
                commits
                    .filter(|it| it.node == node)
                    .for_each(|it| it.members = it.members.and(isr));
            }
            if self.files.overview.small_isr(LeaderAction { isr: Some(isr), ..action }).is_none() {
                for record in self.replicas[node.index()].weak_commits.drain(..) {
                    let commits = self.files.records[record].commits.iter_mut();
                    commits
                        .filter(|it| it.node == node)
                        .for_each(|it| it.isr_restored_at = Some(action.place));
                }
                // The lines of one step are in no certain order.
                self.files.admissions.truncate(self.admitted);
            }
        }
    }

    fn end_step(&mut self) {
        // Within a step, a HW may fall and rise again.
        while let Some((node, (floor, place))) = self.hw_floors.pop_first() {
            let replica = &mut self.replicas[node.index()];
            let now = replica.high_watermark;
            let crashes = &mut replica.unseen_crashes;
            let doubt = (*crashes > 0).then_some(UNLESS_CRASHED);
            *crashes = crashes.saturating_sub((now < floor).into());
            hw_monotonicity::files::check_step(node, [floor, now], place, doubt, self.tally);
        }
        self.admitted = self.files.admissions.len();
        for node in self.owners.iter() {
            let replica = &mut self.replicas[node.index()];
            replica.earlier_isr = replica.isr;
            replica.new_commits.clear();
        }
    }

    fn take_packet(&mut self, packet: Packet, is_handled: bool) {
        let node = packet.receiver;
        if !self.owners.contains(node) {
            return;
        }
        self.learn(node, packet.leader_epoch);
        let replica = &mut self.replicas[node.index()];
        let overview = &self.files.overview;
        let shown = [replica.greatest_hw.is_some(), self.isr.is_some()];
        let receiver = Receiver {
            epoch: replica.epoch,
            leader: None,
            isr: if self.owners.len() == 1 {
                self.isr.unwrap_or(overview.cluster.isr)
            } else {
                NodeSet::EMPTY
            },
            high_watermark: replica.high_watermark,
            log: replica.changes,
        };
        if is_handled {
            let is_first_state =
                shown != replica.shown_at_packet && overview.initial_log_end(node) > Offset::ZERO;
            self.receivers.check_line(packet, receiver, is_first_state, self.place, self.tally);
        } else {
            replica.shown_at_packet = shown;
            self.receivers.note_line(packet, receiver, self.epoch);
        }
    }
}

fn larger(one: NodeSet, other: NodeSet) -> NodeSet {
    if other.len() > one.len() { other } else { one }
}
