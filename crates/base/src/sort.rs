//! Stable sorting that is compiled once. The standard library compiles about 8 kB for each type and comparison, which
//! only pays in hot loops.

use std::cmp::Ordering;

/// Sorts items by their own order.
pub fn ascending<T: Ord>(items: &mut [T]) {
    by(items, T::cmp);
}

/// Sorts items by a key, which is computed once for each.
pub fn by_key<T, K: Ord>(items: &mut [T], key: impl FnMut(&T) -> K) {
    let keys: Vec<K> = items.iter().map(key).collect();
    let order = order(keys.len(), &|one, other| keys[one].cmp(&keys[other]));
    permute(order, &mut |one, other| items.swap(one, other));
}

/// Sorts items by a number. It compares without indirection, so it suits long lists.
pub fn by_number<T>(items: &mut [T], number: impl Fn(&T) -> usize) {
    let order = order_of_numbers(items.iter().map(number).zip(0..).collect());
    permute(order, &mut |one, other| items.swap(one, other));
}

/// Sorts items by a comparison.
pub fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let order = order(items.len(), &|one, other| compare(&items[one], &items[other]));
    permute(order, &mut |one, other| items.swap(one, other));
}

/// For each place, the index of the item that belongs there.
fn order(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<_> = (0..length).collect();
    order.sort_by(|&one, &other| compare(one, other));
    order
}

fn order_of_numbers(mut numbered: Vec<(usize, usize)>) -> Vec<usize> {
    numbered.sort_by_key(|&(number, _)| number);
    numbered.into_iter().map(|(_, index)| index).collect()
}

/// Moves the items to their places, one cycle of the permutation after the other.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut place = start;
        while order[place] != start {
            let next = std::mem::replace(&mut order[place], place);
            swap(place, next);
            place = next;
        }
        order[place] = place;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;

    #[test]
    fn results_are_those_of_the_standard_stable_sort() {
        for length in 0..100 {
            let mut dice = Dice::new(0, length);
            let items: Vec<_> = (0..length).map(|index| (dice.below(9) as usize, index)).collect();
            let [mut expected, mut keyed, mut numbered, mut compared] =
                [(); 4].map(|()| items.clone());
            expected.sort_by_key(|item| item.0);
            by_key(&mut keyed, |item| item.0);
            by_number(&mut numbered, |item| item.0);
            by(&mut compared, |one, other| one.0.cmp(&other.0));
            assert_eq!([&keyed, &numbered, &compared], [&expected; 3]);
        }
    }
}
