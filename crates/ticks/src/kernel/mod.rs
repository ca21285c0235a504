//! The simulation kernel: a logical clock, a deterministic scheduler, a network and a trace.
//!
//! It does not know replication: models define the content of messages.

mod clock;
mod message;
mod network;
mod network_faults;
mod quiescence;
mod scheduler;
mod slots;
mod trace;

pub use clock::Tick;
pub use message::{Message, MessageId};
pub use network::{Arrival, Network};
pub use network_faults::{NetworkFault, NoSuchMessage};
pub use quiescence::Rest;
pub use scheduler::Due;
pub(crate) use scheduler::Scheduler;
pub use slots::{Slot, Slots};
pub use trace::{DropReason, KernelEvent, KernelTrace, Untraced};
