//! Interns values of which only a few distinct ones occur.

use std::collections::HashMap;
use std::hash::Hash;

/// Distinct values, numbered from 0 in the order of insertion.
#[derive(Clone, Debug)]
pub(super) struct Interner<T> {
    all: Vec<T>,
    /// Never iterated: its order is random.
    numbers: HashMap<T, u16>,
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Self { all: Vec::new(), numbers: HashMap::new() }
    }
}

impl<T: Copy + Eq + Hash> Interner<T> {
    /// The number of a value. `None` if there are more than 65,536 distinct ones.
    pub fn number(&mut self, thing: T) -> Option<u16> {
        if let Some(&number) = self.numbers.get(&thing) {
            return Some(number);
        }
        let number = self.all.len().try_into().ok()?;
        self.all.push(thing);
        self.numbers.insert(thing, number);
        Some(number)
    }

    /// The value with this number.
    pub fn get(&self, number: u16) -> T {
        self.all[usize::from(number)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_run_out_without_a_panic() {
        let mut interner = Interner::default();
        for _ in 0..2 {
            assert!((0..=u16::MAX).all(|thing| interner.number(u32::from(thing)) == Some(thing)));
            assert_eq!(interner.number(1 << 16), None);
        }
        assert_eq!(interner.get(7), 7);
    }
}
