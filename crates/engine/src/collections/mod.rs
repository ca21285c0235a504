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

mod list;
mod map;
mod narrow;
mod set;

pub use list::List;
pub use map::{Entry, Map};
pub use set::Set;

/// A type that maps to small numbers: the items of a [`Set`], and the keys of a [`Map`].
///
/// ```
/// use highwater::collections::{Set, Small};
///
/// #[derive(Clone, Copy, PartialEq, Debug)]
/// enum Role {
///     Leader,
///     Follower,
/// }
///
/// impl Small for Role {
///     fn number(self) -> usize {
///         self as usize
///     }
///
///     fn numbered(number: usize) -> Self {
///         [Self::Leader, Self::Follower][number]
///     }
/// }
///
/// assert_eq!(format!("{:?}", Set::from([Role::Follower])), "{Follower}");
/// ```
pub trait Small: Copy {
    /// Its number; different values have different numbers.
    fn number(self) -> usize;

    /// The value with that number, which must exist.
    fn numbered(number: usize) -> Self;
}

macro_rules! are_small {
    ($($number:ty)*) => {
        $(impl Small for $number {
            #[inline]
            #[allow(clippy::cast_lossless, reason = "the macro covers all integer widths")]
            fn number(self) -> usize {
                // Capping is safe: such numbers never fit anyway.
                (self as u64).min(usize::MAX as u64) as usize
            }

            #[inline]
            fn numbered(number: usize) -> Self {
                number as Self
            }
        })*
    };
}

are_small!(u8 u16 u32 u64 usize);
