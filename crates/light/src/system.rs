//! The trait [`System`]: real code that can only be started and stepped. See `docs/reference/real-code.md`.
//!
//! ```
//! use highwater::prelude::*;
//! use highwater::system::{Observed, Real, System};
//! use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
//!
//! model! { struct Channel { capacity: usize = 1..=8 } }
//! operations! { enum Step { Send, Receive } }
//!
//! /// A real channel, and the numbers of items that went in and out.
//! struct Running(SyncSender<u32>, Receiver<u32>, [u32; 2]);
//!
//! impl System for Running {
//!     type Config = Channel;
//!     type Operation = Step;
//!     type Observation = [u32; 2];
//!
//!     const PROPERTIES: &'static [Property<Real<Self>>] =
//!         &[always("bounded", |real: &Real<Self>, seen: &Observed<Self>| {
//!             (seen[0] - seen[1]) as usize <= real.config().capacity
//!         })];
//!
//!     fn start(config: &Channel, _seed: u64) -> Self {
//!         let (sender, receiver) = sync_channel(config.capacity);
//!         Running(sender, receiver, [0, 0])
//!     }
//!
//!     fn operations(&self, next: &mut Vec<Step>) {
//!         next.extend([Step::Send, Step::Receive]);
//!     }
//!
//!     fn apply(&mut self, step: &Step) {
//!         let Running(sender, receiver, [sent, received]) = self;
//!         match step {
//!             Step::Send => *sent += u32::from(sender.try_send(*sent).is_ok()),
//!             Step::Receive => *received += u32::from(receiver.try_recv() == Ok(*received)),
//!         }
//!     }
//!
//!     fn observe(&self) -> [u32; 2] {
//!         self.2
//!     }
//! }
//!
//! highwater::strategy::check(&Real::<Running>::new(Channel { capacity: 2 }), 1..=20);
//! ```

pub use highwater_engine::system::{Observed, Real, System, seed_randomness};
