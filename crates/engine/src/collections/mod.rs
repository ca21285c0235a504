//! Collections of limited size, stored in the state itself, so that copying it allocates nothing.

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
