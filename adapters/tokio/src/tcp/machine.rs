//! A node under turmoil: its process, its server and its disk.

use super::Server;
use super::process::Process;
use crate::disk::Operation;
use crate::syncs::Syncs;
use crate::{Disk, Host};
use highwater_nodes::{LogView, Loss};
use std::cell::Cell;
use std::rc::{Rc, Weak};
use std::time::Duration;
use turmoil::Sim;

pub(super) struct Machine<S: Server> {
    pub process: Process,
    pub is_paused: bool,
    pub stored: highwater_nodes::Disk<S::Disk>,
    /// `None` while the node is down.
    life: Option<Life<S>>,
}

/// A node from its start to its crash.
struct Life<S: Server> {
    /// The process owns the server, because only there can its sockets be closed.
    server: Weak<S>,
    /// Whether [`Server::run`] has returned, which ends all tasks, as the return of `main` does.
    has_returned: Rc<Cell<bool>>,
    disk: Disk<S::Disk>,
    syncs: Syncs,
    /// The number of syncs that have waited for a whole step of turmoil.
    overdue: usize,
}

impl<S: Server> Machine<S> {
    /// A machine that is down, and has an empty disk.
    pub(super) const fn of(process: Process) -> Self {
        Self { process, is_paused: false, stored: highwater_nodes::Disk::EMPTY, life: None }
    }

    pub(super) fn content(&self) -> S::Disk {
        self.stored.read().cloned().unwrap_or_default()
    }

    pub(super) fn start(&mut self, host: Host<S::Config, S::Disk>) {
        let (disk, has_returned) = (host.disk.clone(), Rc::<Cell<bool>>::default());
        let server = Rc::new(self.process.within(|| S::new(host)));
        self.life = Some(Life {
            server: Rc::downgrade(&server),
            has_returned: Rc::clone(&has_returned),
            disk,
            syncs: Syncs::default(),
            overdue: 0,
        });
        self.process.spawn(async move {
            if let Err(error) = Rc::clone(&server).run().await {
                panic!("a server has ended with an error: {error}");
            }
            has_returned.set(true);
            std::future::pending().await
        });
        self.take_operations();
    }

    /// Takes the node down. Its tasks never run again, but their sockets stay open.
    pub(super) fn stop(&mut self, loss: Loss) {
        (self.life, self.is_paused) = (None, false);
        self.stored.lose(loss);
    }

    /// Runs the node for one step of turmoil. `dice` is a random number.
    pub(super) fn step(&mut self, sim: &mut Sim, time: Duration, begins_tick: bool, dice: usize) {
        let Some(life) = &mut self.life else { return };
        if self.is_paused || life.has_returned.get() {
            return self.process.stall(sim, time);
        }
        let mut flush = |file: Option<&str>, later_writes| {
            assert!(file.is_none(), "a `Server` has only one file");
            let later = self.stored.take_latest(later_writes);
            self.stored.sync();
            later.into_iter().for_each(|content| self.stored.write(content));
            Ok(())
        };
        (0..life.overdue).for_each(|_| life.syncs.complete(0, &mut flush));
        // If overlapping syncs completed together, the later one would cover for the earlier one.
        let waiting = life.syncs.len();
        if waiting > 1 || waiting == 1 && begins_tick {
            life.syncs.complete(dice % waiting, flush);
        }
        life.overdue = life.syncs.len();
        self.process.run(sim, time);
        self.take_operations();
    }

    fn take_operations(&mut self) {
        let Some(Life { disk, syncs, .. }) = &mut self.life else { return };
        for operation in disk.take_operations() {
            match operation {
                Operation::Write(content) => {
                    self.stored.write(content);
                    syncs.note_write(Ok(()));
                }
                Operation::Sync(call) => syncs.begin(call),
                Operation::Stop => panic!("only a `Service` can stop its node"),
            }
        }
    }

    pub(super) fn log(&self) -> Option<LogView> {
        let server = self.life.as_ref().and_then(|life| life.server.upgrade());
        self.process.within(|| S::log(&self.content(), server.as_deref()))
    }
}
