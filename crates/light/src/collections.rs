//! Collections of limited size, stored in the state itself, for models that are explored fast.
//!
//! They have the methods, output and file format of the standard collections. A [`Set`] holds numbers below 64, a
//! [`List`] or [`Map`] has a fixed maximum size. In return, copying a state allocates nothing, and a few bytes identify
//! it.
//!
//! ```
//! use highwater::collections::{List, Map, Set};
//!
//! #[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
//! struct State {
//!     /// The nodes that have voted.
//!     votes: Set,
//!     /// At most 8 entries.
//!     log: List<u8, 8>,
//!     /// The term that each of 5 nodes knows.
//!     terms: Map<u8, u32, 5>,
//! }
//!
//! let mut state = State::default();
//! state.votes.insert(2);
//! state.log.push(7);
//! state.terms.insert(4, 1);
//! assert_eq!(format!("{state:?}"), "State { votes: {2}, log: [7], terms: {4: 1} }");
//! ```

pub use highwater_engine::collections::{Entry, List, Map, Set, Small};
