//! Symmetry in one line: `explore --symmetry` merges states that differ only in the names of nodes or values.
//!
//! Name nodes by [`Id`] and values by [`Value`]. Keep sets of them in a [`Set`](crate::collections::Set), and data for
//! each of them in a [`Map`](crate::collections::Map). Wrap other collections whose order means nothing in
//! [`Unordered`]. Then state the [`Symmetry`]:
//!
//! ```
//! use highwater::prelude::*;
//! use highwater::symmetry::{Id, Symmetry, Value};
//!
//! model! { struct Votes; }
//!
//! impl StateMachine for Votes {
//!     type State = Map<Id, Value, 3>;
//!     type Operation = (Id, Value);
//!     const PROPERTIES: &'static [Property<Self>] = &[];
//!
//!     fn symmetry(&self) -> Symmetry {
//!         Symmetry::nodes(3).and_values(2)
//!     }
//!
//!     fn initial_states(&self) -> impl IntoIterator<Item = Self::State> {
//!         [Map::new()]
//!     }
//!
//!     fn next_operations(&self, _votes: &Self::State, next: &mut Vec<(Id, Value)>) {
//!         next.extend(Id::all(3).flat_map(|node| Value::all(2).map(move |value| (node, value))));
//!     }
//!
//!     fn step(&self, votes: &mut Self::State, &(node, value): &(Id, Value)) -> Result<(), &'static str> {
//!         votes.insert(node, value);
//!         Ok(())
//!     }
//! }
//!
//! assert_eq!(Votes.symmetries().unwrap().len(), 6 * 2);
//! ```
//!
//! A symmetric model treats all ids alike: it does not compare them by `<`, use their index, or prefer one of them. The
//! audit of `explore` tests this on the merged states.

pub use highwater_engine::symmetry::{Id, Symmetry, Unordered, Value};
