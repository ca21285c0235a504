//! The controller: it owns the ISR, and elects leaders from it.

use crate::protocol::{Isr, Message, Partition};
use highwater_engine::collections::Set;
use highwater_nodes::{Assigning, Assignment, Electing, Id, Io, Node};

/// Owns the ISR, and elects leaders from it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Controller(Partition);

impl Node for Controller {
    type Config = Isr;
    type Message = Message;
    type Disk = Partition;

    const CHOOSES: bool = true;

    fn start(disk: Option<Partition>, io: &mut Io<Self>) -> Self {
        let first = || Partition { epoch: 1, leader: Id::new(0), isr: io.nodes().collect() };
        let controller = Self(disk.unwrap_or_else(first));
        controller.announce(io);
        controller
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        let current = self.0.epoch;
        match message {
            Message::Heartbeat { epoch, .. } if epoch < current => {
                io.send(from, Message::Assign(self.0));
            }
            Message::Heartbeat { leads: true, .. } => io.set_timer("session", 16),
            Message::AlterIsr { epoch, isr } if epoch == current => {
                (self.0.epoch, self.0.isr) = (current + 1, isr);
                self.announce(io);
            }
            _ => {}
        }
    }

    /// The leader seems dead. It leaves the ISR, unless it is the last member.
    fn timeout(&mut self, _session: &'static str, io: &mut Io<Self>) {
        let Partition { epoch, leader, isr } = &mut self.0;
        if isr.len() > 1 {
            isr.remove(leader);
        }
        (*epoch, *leader) = (*epoch + 1, io.choose(*isr));
        self.announce(io);
    }
}

impl Electing for Controller {
    fn electable(&self) -> Set<Id> {
        self.0.isr
    }
}

impl Assigning for Controller {
    fn assignment(&self) -> Assignment {
        Assignment::new(self.0.epoch, self.0.leader, self.0.isr)
    }
}

impl Controller {
    /// A decision is durable before anyone hears of it, so that no restart can take it back.
    fn announce(&self, io: &mut Io<Self>) {
        io.save(self.0);
        io.sync();
        io.broadcast(Message::Assign(self.0));
        io.set_timer("session", 16);
    }
}
