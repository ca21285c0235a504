//! A broker, as leader and as follower.

use crate::protocol::{End, Epoch, Isr, Log, Message, Partition};
use highwater_engine::collections::{Map, Set};
use highwater_engine::model::BadParameter;
use highwater_nodes::{Answer, Id, Io, LogNode, LogView, Node, Request};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Leader {
    isr: Set<Id>,
    /// The ISR that the controller was asked for. It may be in force already.
    proposed: Option<Set<Id>>,
    /// The log's length at the start of this epoch. All of these entries may be committed.
    inherited: usize,
    /// For each follower, the offset and the round that it has confirmed.
    confirmed: Map<Id, (usize, u32), 8>,
    /// The followers that have fetched at the log's end since the last check of the lag.
    caught_up: Set<Id>,
    round: u32,
    /// Waiting reads, each with its round.
    reads: Vec<(Request, u32)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Role {
    /// After a restart, until the next epoch. A former leader has forgotten its proposal, so it must not go on.
    Unassigned,
    Follower {
        leader: Id,
        round: u32,
    },
    Leader(Box<Leader>),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Saved {
    epoch: Epoch,
    /// The leader of that epoch, unless it is this node.
    leader: Option<Id>,
    log: Log,
}

/// A replica of the partition.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Broker {
    saved: Saved,
    role: Role,
    hw: usize,
    min_insync: usize,
}

impl Node for Broker {
    type Config = Isr;
    type Message = Message;
    type Disk = Saved;

    const BOUNDS: &'static str = "deliver=8,write=1,timeout=1,read+power_loss=1,restart";

    fn check_config(&Isr { min_insync, .. }: &Isr, nodes: usize) -> Result<(), BadParameter> {
        if min_insync <= nodes {
            return Ok(());
        }
        let reason =
            format!("a minimum of {min_insync} exceeds the number of nodes; give at most {nodes}");
        Err(BadParameter::new("min_insync", reason))
    }

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        io.set_timer("tick", 3);
        let saved = disk.unwrap_or_default();
        let role =
            saved.leader.map_or(Role::Unassigned, |leader| Role::Follower { leader, round: 0 });
        Self { saved, role, hw: 0, min_insync: io.config().min_insync }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let Role::Leader(leader) = &mut self.role else {
            return io.answer(request, Answer::Refused);
        };
        match request {
            Request::Write(_)
                if leader.isr.len() < self.min_insync && io.config().require_min_insync =>
            {
                io.answer(request, Answer::Refused);
            }
            Request::Write(value) => {
                self.saved.log.push((self.saved.epoch, value));
                self.save(io);
            }
            Request::Read(_) => {
                leader.round += u32::from(io.config().confirm_reads);
                leader.reads.push((request, leader.round));
            }
        }
        self.serve(io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let epoch = self.saved.epoch;
        if timer == "tick" {
            io.set_timer("tick", 3);
            io.send(
                Id::CONTROLLER,
                Message::Heartbeat { epoch, leads: matches!(self.role, Role::Leader(_)) },
            );
            self.fetch(io);
        } else if let Role::Leader(leader) = &mut self.role {
            io.set_timer("lag", 12);
            let isr = leader.isr & (std::mem::take(&mut leader.caught_up) | Set::from([io.id()]));
            if isr != leader.isr || leader.proposed.is_some() {
                io.send(
                    Id::CONTROLLER,
                    Message::AlterIsr { epoch, isr: *leader.proposed.get_or_insert(isr) },
                );
            }
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        let (own, rules) = (self.saved.epoch, io.config());
        let own_end = self.end_at(self.saved.log.len());
        let is_obeyed = |epoch| epoch == own || !rules.fence_old_leaders;
        match (message, &mut self.role) {
            (Message::Assign(partition), _) if partition.epoch > own => {
                self.take_role(partition, io);
            }
            (Message::Fetch { epoch, end, round }, Role::Leader(_)) if epoch == own => {
                self.answer_fetch(from, end, round, io);
            }
            // An answer counts only for the log that it was made for, so duplicates do no harm.
            (
                Message::Records { epoch, after, records, hw, round },
                Role::Follower { round: seen, .. },
            ) if is_obeyed(epoch) && after == own_end => {
                let has_news = !records.is_empty() || round > *seen;
                *seen = round.max(*seen);
                self.saved.log.extend(records);
                self.hw = hw.min(self.saved.log.len()).max(if rules.keep_hw { self.hw } else { 0 });
                if has_news {
                    self.save(io);
                    self.fetch(io);
                }
            }
            (Message::Diverged { epoch, after, keep }, Role::Follower { .. })
                if is_obeyed(epoch) && after == own_end =>
            {
                self.saved.log.truncate(keep);
                self.save(io);
                self.fetch(io);
            }
            _ => {}
        }
    }
}

impl LogNode for Broker {
    fn log(&self) -> LogView {
        let log = LogView::new(self.saved.epoch, self.saved.log.iter().copied(), self.hw);
        let Role::Leader(leader) = &self.role else { return log };
        log.leading(true).with_isr(leader.isr, self.min_insync)
    }

    fn epoch_of(message: &Message) -> Option<u64> {
        let (Message::Heartbeat { epoch, .. }
        | Message::AlterIsr { epoch, .. }
        | Message::Assign(Partition { epoch, .. })
        | Message::Fetch { epoch, .. }
        | Message::Records { epoch, .. }
        | Message::Diverged { epoch, .. }) = *message;
        Some(epoch.into())
    }
}

impl Broker {
    fn end_at(&self, offset: usize) -> End {
        (self.saved.log[..offset].last().map_or(0, |&(epoch, _)| epoch), offset)
    }

    fn save(&self, io: &mut Io<Self>) {
        io.save(self.saved.clone());
        if io.config().sync_log {
            io.sync();
        }
    }

    fn take_role(&mut self, Partition { epoch, leader, isr }: Partition, io: &mut Io<Self>) {
        (self.saved.epoch, self.saved.leader) = (epoch, Some(leader).filter(|&it| it != io.id()));
        self.save(io);
        if leader == io.id() {
            let (inherited, confirmed) =
                (self.saved.log.len(), io.peers().map(|peer| (peer, (0, 0))).collect());
            let (caught_up, reads) = (Set::new(), Vec::new());
            let leader =
                Leader { isr, proposed: None, inherited, confirmed, caught_up, round: 0, reads };
            self.role = Role::Leader(Box::new(leader));
            io.set_timer("lag", 12);
            self.serve(io);
        } else {
            self.role = Role::Follower { leader, round: 0 };
            io.cancel_timer("lag");
            self.fetch(io);
        }
    }

    fn fetch(&self, io: &mut Io<Self>) {
        if let Role::Follower { leader, round } = self.role {
            io.send(
                leader,
                Message::Fetch {
                    epoch: self.saved.epoch,
                    end: self.end_at(self.saved.log.len()),
                    round,
                },
            );
        }
    }

    fn answer_fetch(&mut self, from: Id, end: End, round: u32, io: &mut Io<Self>) {
        let (epoch, log, (last_epoch, offset)) = (self.saved.epoch, &self.saved.log, end);
        if offset > log.len() || io.config().truncate_by_epoch && self.end_at(offset) != end {
            let keep =
                log.iter().filter(|&&(epoch, _)| epoch <= last_epoch).count().min(offset - 1);
            return io.send(from, Message::Diverged { epoch, after: end, keep });
        }
        let (records, Role::Leader(leader)) = (log[offset..].to_vec(), &mut self.role) else {
            return;
        };
        let (known, known_round) = leader.confirmed[&from];
        leader.confirmed.insert(from, (offset.max(known), round.max(known_round)));
        // Not the HW: a member that does not advance holds that back itself.
        if offset == log.len() {
            leader.caught_up.insert(from);
        }
        let may_join = offset >= self.hw.max(leader.inherited) && leader.proposed.is_none();
        if may_join && !leader.isr.contains(&from) {
            let isr = *leader.proposed.insert(leader.isr | Set::from([from]));
            io.send(Id::CONTROLLER, Message::AlterIsr { epoch, isr });
        }
        let round = leader.round;
        self.serve(io);
        io.send(from, Message::Records { epoch, after: end, records, hw: self.hw, round });
    }

    /// Advances the HW, and answers the clients that waited for it.
    fn serve(&mut self, io: &mut Io<Self>) {
        let (Role::Leader(leader), log, rules) = (&mut self.role, &self.saved.log, io.config())
        else {
            return;
        };
        let awaited =
            leader.isr | leader.proposed.filter(|_| rules.wait_for_joiner).unwrap_or_default();
        let confirmed = awaited.iter().filter_map(|member| leader.confirmed.get(&member));
        let least =
            |(offset, round): (usize, u32), it: &(usize, u32)| (offset.min(it.0), round.min(it.1));
        let (offset, round) = confirmed.fold((log.len(), leader.round), least);
        if offset > self.hw && (leader.isr.len() >= self.min_insync || !rules.require_min_insync) {
            for &(_, value) in &log[self.hw..offset] {
                io.answer(Request::Write(value), Answer::Done);
            }
            self.hw = offset;
        }
        // Until the HW has reached the inherited entries, it may be lower than the former leader's.
        let is_ready = |&mut (_, needed): &mut _| needed <= round && self.hw >= leader.inherited;
        for (read, _) in leader.reads.extract_if(.., is_ready) {
            let visible = if rules.read_below_hw { &log[..self.hw] } else { log };
            io.answer(read, Answer::Value(visible.last().map(|&(_, value)| value)));
        }
    }
}
