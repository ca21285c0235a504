//! Numbers and names of properties.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};

/// Maximum number of properties of a model.
pub const PROPERTIES_MAX: usize = 64;

/// Identifies a property. Its number is its index among the properties of its model, so that counts and
/// [`Selection`](crate::Selection)s are arrays and bit sets.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct PropertyId {
    number: u8,
    name: &'static str,
    statement: &'static str,
}

impl PropertyId {
    /// The property with this number in its model, below [`PROPERTIES_MAX`].
    ///
    /// # Panics
    /// If the number is too large.
    pub const fn new(number: usize, name: &'static str, statement: &'static str) -> Self {
        assert!(number < PROPERTIES_MAX, "a model has at most 64 properties");
        Self { number: number as u8, name, statement }
    }

    /// The index among the properties of its model.
    #[inline]
    pub const fn index(self) -> usize {
        self.number as usize
    }

    /// The name, as on the command line and in files.
    pub const fn name(&self) -> &'static str {
        self.name
    }

    /// The statement, in a sentence.
    pub const fn statement(&self) -> &'static str {
        self.statement
    }
}

impl fmt::Debug for PropertyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl Hash for PropertyId {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.number.hash(state);
    }
}

impl PartialOrd for PropertyId {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// By number, which is the order in the model.
impl Ord for PropertyId {
    fn cmp(&self, other: &Self) -> Ordering {
        self.number.cmp(&other.number).then_with(|| self.name.cmp(other.name))
    }
}
