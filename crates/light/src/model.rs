//! The trait [`Model`]: a protocol as a state machine, for all engines. Begin with its small form,
//! [`StateMachine`](crate::machine::StateMachine).
//!
//! A model is a *value* that holds its own configuration. So a search can pick one at random for each sequence,
//! shrinking can simplify it, and a scenario file can store it.
//!
//! ```
//! use highwater::model::{Model, Outcome};
//!
//! /// Counts to a limit.
//! #[derive(Clone, Debug)]
//! struct Counter {
//!     limit: u8,
//! }
//!
//! impl Model for Counter {
//!     type State = u8;
//!     type Operation = i8;
//!     type Answer = ();
//!
//!     fn initial(&self) -> impl IntoIterator<Item = u8> {
//!         [0]
//!     }
//!
//!     fn operations(&self, _count: &u8) -> impl IntoIterator<Item = i8> {
//!         [1, -1]
//!     }
//!
//!     fn apply(&self, count: &mut u8, &by: &i8) -> Outcome {
//!         match count.checked_add_signed(by).filter(|&next| next <= self.limit) {
//!             Some(next) => *count = next,
//!             None => return Outcome::Refused("out of range"),
//!         }
//!         Outcome::Applied(())
//!     }
//! }
//! ```

pub use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Checked, Class, Facts, Footprint, Identity, Kind,
    LaterPhase, Model, Operation, Outcome, Parameter, Places, Rule, RunFacts, Scope, Words,
};
pub use highwater_engine::search::shrink::Shrinking;
