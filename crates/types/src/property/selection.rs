//! A set of properties of one model.

use crate::property::{PROPERTIES_MAX, PropertyId};

/// A set of properties, by number. Selections can be compared only if they belong to the same model.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Selection(u64);

// One bit for each property.
const _: () = assert!(PROPERTIES_MAX <= u64::BITS as usize);

impl Selection {
    /// No property: runs are not checked.
    pub const NONE: Self = Self(0);

    /// The selection with these [`Selection::bits`].
    pub const fn from_bits(bits: u64) -> Self {
        Self(bits)
    }

    /// The selection as a bit mask, property 0 in the lowest bit.
    pub const fn bits(self) -> u64 {
        self.0
    }

    /// The selection of these properties.
    pub const fn of(properties: &[PropertyId]) -> Self {
        let (mut selection, mut index) = (Self::NONE, 0);
        while index < properties.len() {
            selection = selection.with(properties[index]);
            index += 1;
        }
        selection
    }

    /// Properties in both this selection and `other`.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Only `property`.
    pub const fn only(property: PropertyId) -> Self {
        Self(1 << property.index())
    }

    /// This selection and `property`.
    #[must_use]
    pub const fn with(self, property: PropertyId) -> Self {
        Self(self.0 | 1 << property.index())
    }

    /// This selection without `property`.
    #[must_use]
    pub const fn without(self, property: PropertyId) -> Self {
        Self(self.0 & !(1 << property.index()))
    }

    /// Properties in this selection or in `other`.
    #[must_use]
    pub const fn or(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Whether `property` is selected.
    #[inline]
    pub const fn contains(self, property: PropertyId) -> bool {
        self.contains_index(property.index())
    }

    /// Whether the property with this number is selected.
    #[inline]
    pub const fn contains_index(self, index: usize) -> bool {
        self.0 & (1 << index) != 0
    }

    /// The selected properties among `known`, in that order.
    pub fn among(self, known: &[PropertyId]) -> impl Iterator<Item = PropertyId> {
        known.iter().copied().filter(move |&property| self.contains(property))
    }

    /// Whether nothing is selected.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selections_of_two_are_intersections_and_unions() {
        let all = [0, 7, 63].map(|number| PropertyId::new(number, "name", "statement"));
        let [one, two, three] = all;
        let (left, right) = (Selection::of(&[one, two]), Selection::of(&[two, three]));
        assert_eq!(left.and(right), Selection::only(two));
        assert_eq!(left.or(right), Selection::of(&all));
        assert_eq!(left.with(two), left);
        assert_eq!(left.without(one), Selection::only(two));
        assert_eq!(left.among(&all).collect::<Vec<_>>(), [one, two]);
        assert_eq!(left.or(right).among(&[three, one]).collect::<Vec<_>>(), [three, one]);
        assert!(Selection::NONE.is_empty() && !left.is_empty());
    }
}
