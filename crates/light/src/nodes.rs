//! A protocol as its nodes: you write what one [`Node`] does, and [`Nodes`] adds a network, disks, faults, clients,
//! invariants and pictures. The guide is `docs/guides/your-protocol.md`.
//!
//! ```
//! use highwater::{nodes::*, prelude::*};
//!
//! model! {
//!     struct Register {
//!         /// A write is on the disk before it is acknowledged.
//!         sync: bool,
//!     }
//! }
//!
//! #[derive(Clone, PartialEq, Eq, Hash, Debug)]
//! struct Server(Option<Value>);
//!
//! impl Node for Server {
//!     type Config = Register;
//!     type Message = ();
//!     type Disk = Value;
//!
//!     fn start(disk: Option<Value>, _io: &mut Io<Self>) -> Self {
//!         Server(disk)
//!     }
//!
//!     fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}
//!
//!     fn request(&mut self, request: Request, io: &mut Io<Self>) {
//!         let Request::Write(value) = request else { return io.answer(request, Answer::Value(self.0)) };
//!         self.0 = Some(value);
//!         io.save(value);
//!         if io.config().sync {
//!             io.sync();
//!         }
//!         io.answer(request, Answer::Done);
//!     }
//! }
//!
//! highwater::strategy::check(&Nodes::<Server>::new(1, Register { sync: true }).linearizable(), 1..=20);
//! ```

pub use highwater_nodes::{
    Action, Answer, Assigning, Assignment, Cluster, Disk, Electing, Epochs, Fault, Fencing, Id, Io,
    Level, Limit, LogNode, LogView, Loss, MessageName, Node, Nodes, Read, Request, Simulated,
    Simulation, Step, TimerName, Unordered, Value,
};
