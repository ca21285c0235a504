//! Code that cannot be cloned, as a system and as nodes, with the mistakes of real code.

use highwater::nodes::{Answer, Id, Io, Node, Nodes, Request};
use highwater::prelude::*;
use highwater::system::{Observed, Real, System};
use std::cell::Cell;
use std::collections::HashSet;
use std::rc::Rc;

model! {
    pub struct Queue {
        /// It never holds more than three items.
        bounded: bool,
        /// It gives out its items in order, not in that of a `HashSet`.
        ordered: bool,
        /// Taking from the empty queue returns.
        returns: bool,
        /// No task panics.
        calm: bool,
    }
}

pub const SOUND: Queue = Queue { bounded: true, ordered: true, returns: true, calm: true };

operations! { pub enum Call { Put, Take } }

thread_local! {
    /// The numbers of starts and of steps on this thread.
    pub static EXECUTED: Cell<(u64, u64)> = const { Cell::new((0, 0)) };
}

/// `Rc` makes it stay on its thread.
pub struct Running {
    config: Rc<Queue>,
    items: Vec<u32>,
    next: u32,
}

impl System for Running {
    type Config = Queue;
    type Operation = Call;
    type Observation = Vec<u32>;

    const PROPERTIES: &'static [Property<Real<Self>>] =
        &[always("at-most-three", |_, items: &Observed<Self>| items.len() <= 3)];

    fn start(config: &Queue, _seed: u64) -> Self {
        EXECUTED.set((EXECUTED.get().0 + 1, EXECUTED.get().1));
        Self { config: Rc::new(config.clone()), items: Vec::new(), next: 0 }
    }

    fn operations(&self, next: &mut Vec<Call>) {
        next.extend([Call::Put, Call::Take]);
    }

    fn apply(&mut self, call: &Call) {
        EXECUTED.set((EXECUTED.get().0, EXECUTED.get().1 + 1));
        match call {
            Call::Put if self.config.bounded && self.items.len() == 3 => {}
            Call::Put => {
                self.items.push(self.next);
                self.next += 1;
            }
            Call::Take if self.items.is_empty() => {
                if !self.config.returns {
                    std::thread::sleep(std::time::Duration::MAX);
                }
            }
            Call::Take => {
                self.items.remove(0);
                // As an executor does for its tasks.
                let is_calm = self.config.calm;
                let _ = std::panic::catch_unwind(|| assert!(is_calm, "in a task"));
            }
        }
        if !self.config.ordered {
            self.items = self.items.iter().copied().collect::<HashSet<_>>().into_iter().collect();
        }
    }

    fn observe(&self) -> Vec<u32> {
        self.items.clone()
    }
}

model! {
    pub struct OneCopy {
        /// A write is synced before it is acknowledged.
        synced: bool,
    }
}

/// A register at the first node.
pub struct Holder(Rc<Cell<Option<highwater::nodes::Value>>>);

impl Node for Holder {
    type Config = OneCopy;
    type Message = ();
    type Disk = highwater::nodes::Value;

    fn start(disk: Option<Self::Disk>, _io: &mut Io<Self>) -> Self {
        Self(Rc::new(Cell::new(disk)))
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let Some(value) = request.value() else {
            return io.answer(request, Answer::Value(self.0.get()));
        };
        self.0.set(Some(value));
        io.save(value);
        if io.config().synced {
            io.sync();
        }
        io.answer(request, Answer::Done);
    }
}

pub fn one_copy() -> Nodes<Holder> {
    Nodes::replayed(1, OneCopy { synced: true }).linearizable()
}
