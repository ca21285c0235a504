//! Names of nodes and values that an exploration can rename, to merge states that differ only in them.

// No state is ever renamed. While one is hashed, these types write their new names: so a derived `Hash` is enough.

mod names;
mod unordered;

pub use names::{Id, Value};
pub use unordered::Unordered;
#[doc(hidden)]
pub use unordered::digest;

use highwater_types::{MAX_NODES, Renaming};
use std::any::type_name;
use std::cell::Cell;

/// The renamings under which a model behaves the same.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Symmetry {
    nodes: usize,
    values: usize,
}

/// Maximum number of renamings. Each state is hashed once for each of them.
const RENAMINGS_MAX: usize = 40_320;

impl Symmetry {
    /// No symmetry.
    pub const NONE: Self = Self::nodes(0);

    /// All permutations of the first `nodes` [`Id`]s, at most 8.
    pub const fn nodes(nodes: usize) -> Self {
        Self { nodes, values: 0 }
    }

    /// Also all permutations of the first `values` [`Value`]s, at most 8.
    #[must_use]
    pub const fn and_values(self, values: usize) -> Self {
        Self { values, ..self }
    }

    /// All renamings, for [`Model::symmetries`](crate::model::Model::symmetries).
    ///
    /// # Errors
    /// There is nothing to rename, or too much.
    pub fn renamings(self, model: &str) -> Result<Vec<Renaming>, String> {
        let Self { nodes, values } = self;
        if nodes <= 1 && values <= 1 {
            return Err(format!("the model {model} names nothing that could be renamed"));
        }
        let orders = |names: usize| (1..=names).product::<usize>();
        if nodes.max(values) > MAX_NODES || orders(nodes) * orders(values) > RENAMINGS_MAX {
            return Err(format!(
                "{nodes} nodes and {values} values of {model} have more than {RENAMINGS_MAX} renamings; rename fewer"
            ));
        }
        let (nodes, values) = (Renaming::all(nodes), Renaming::all(values));
        Ok(values
            .iter()
            .flat_map(|values| nodes.iter().map(|one| one.and_values(values)))
            .collect())
    }
}

/// The new numbers of the first names of a kind.
type Numbers = [u8; MAX_NODES];

thread_local! {
    /// The renaming under which this thread hashes: for ids, and for values.
    static RENAMING: Cell<Option<[Numbers; 2]>> = const { Cell::new(None) };
}

/// Calls `hash`, during which ids, values and their collections are hashed under their new names.
#[doc(hidden)]
#[inline]
pub fn renamed<T>(renaming: &Renaming, hash: impl FnOnce() -> T) -> T {
    /// Restores the names after a panic too.
    struct Restore(Option<[Numbers; 2]>);
    impl Drop for Restore {
        #[inline]
        fn drop(&mut self) {
            RENAMING.set(self.0);
        }
    }
    let _restore = Restore(RENAMING.replace(Some(renaming.numbers())));
    hash()
}

/// The new numbers of `T`, if it is [`Id`] or [`Value`] and a renaming is in force.
#[inline]
pub(crate) fn numbers_of<T>() -> Option<Numbers> {
    // The `Hash` of collections has no bounds that could tell. The compiler evaluates this comparison.
    let kind =
        [type_name::<Id>(), type_name::<Value>()].iter().position(|&it| it == type_name::<T>())?;
    RENAMING.get().map(|numbers| numbers[kind])
}

/// The new number of the name of type `T` with this number.
#[inline]
fn new_number<T>(number: usize) -> usize {
    numbers_of::<T>().and_then(|numbers| numbers.get(number).copied()).map_or(number, usize::from)
}
