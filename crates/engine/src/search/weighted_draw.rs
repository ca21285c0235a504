//! Random drawing without replacement.

use highwater_base::dice::Dice;

/// Weighted items, each drawn at most once. The cost of a draw does not depend on the number of earlier draws.
#[derive(Clone, Debug, Default)]
pub(super) struct WeightedDraw {
    left: Remaining,
    /// All items, for a restart.
    all: Remaining,
}

/// The remaining items.
#[derive(Debug, Default)]
struct Remaining {
    /// The weights, the sums of groups of weights, and the sums of groups of these sums.
    sums: [Vec<u32>; 3],
    total: u32,
}

/// Number of weights or sums in a group.
const GROUP_SIZE: usize = 8;

/// Reuses memory.
impl Clone for Remaining {
    fn clone(&self) -> Self {
        let mut clone = Self::default();
        clone.clone_from(self);
        clone
    }

    fn clone_from(&mut self, other: &Self) {
        self.sums.clone_from(&other.sums);
        self.total = other.total;
    }
}

impl WeightedDraw {
    /// Starts with items of these weights.
    pub(super) fn begin(&mut self, weights: impl Iterator<Item = u32>) {
        let Remaining { sums: [all, groups, largest], total } = &mut self.all;
        all.clear();
        all.extend(weights);
        let add_up = |items: &[u32], groups: &mut Vec<_>| {
            groups.clear();
            groups.extend(items.chunks(GROUP_SIZE).map(|items| items.iter().sum::<u32>()));
        };
        add_up(all, groups);
        add_up(groups, largest);
        *total = all.iter().sum();
        self.begin_again();
    }

    /// Starts with the same items as last time.
    pub(super) fn begin_again(&mut self) {
        self.left.clone_from(&self.all);
    }

    /// Draws one of the remaining items in proportion to its weight; `None` if no weight is left.
    pub(super) fn draw(&mut self, dice: &mut Dice) -> Option<usize> {
        let Remaining { sums, total } = &mut self.left;
        let mut rest = dice.below(*total);
        if *total == 0 {
            return None;
        }
        let mut drawn = 0;
        for sums in sums.iter().rev() {
            drawn *= GROUP_SIZE;
            while sums[drawn] <= rest {
                rest -= sums[drawn];
                drawn += 1;
            }
        }
        let weight = sums[0][drawn];
        let mut group = drawn;
        for sums in sums {
            sums[group] -= weight;
            group /= GROUP_SIZE;
        }
        *total -= weight;
        Some(drawn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A reference implementation with a list.
    fn drawn_from_a_list(mut left: Vec<(usize, u32)>, dice: &mut Dice) -> Vec<usize> {
        let mut drawn = Vec::new();
        loop {
            let mut rest = dice.below(left.iter().map(|(_, weight)| weight).sum());
            let index = left.iter().position(|&(_, weight)| {
                let is_here = rest < weight;
                rest = rest.saturating_sub(weight);
                is_here
            });
            let Some(index) = index else { return drawn };
            drawn.push(left.remove(index).0);
        }
    }

    #[test]
    fn draws_agree_with_a_plain_list() {
        let mut weighted = WeightedDraw::default();
        for seed in 0..300 {
            let mut dice = Dice::new(seed, 0);
            let count = dice.below(40);
            let weights: Vec<_> = (0..count).map(|_| dice.pick(&[0, 1, 1, 3, 65_535])).collect();
            let list = weights.iter().copied().enumerate().collect();
            let expected = drawn_from_a_list(list, &mut dice.clone());
            weighted.begin(weights.iter().copied());
            let mut again = dice.clone();
            let drawn: Vec<_> = std::iter::from_fn(|| weighted.draw(&mut dice)).collect();
            assert_eq!(drawn, expected, "{weights:?}");
            weighted.begin_again();
            assert!(std::iter::from_fn(|| weighted.draw(&mut again)).eq(expected));
            assert_eq!(drawn.len(), weights.iter().filter(|&&weight| weight > 0).count());
        }
    }
}
