#![allow(unreachable_pub, reason = "`operations!` declares public methods")]

use super::*;
use crate::operations;
use std::cell::Cell;

/// Priorities with changes at these steps.
fn changing(changes: Option<Vec<u32>>) -> Priorities {
    let mut priorities = Priorities::default();
    priorities.renew(changes);
    priorities
}

/// The operation selected at each step, if four are always enabled.
fn taken(priorities: &mut Priorities, steps: u32, weights: [u32; 4]) -> Vec<usize> {
    let mut dice = Dice::new(1, 1);
    let weight = |&one: &u8| weights[usize::from(one)];
    let mut take = |step| {
        priorities.begin(
            step,
            &[0, 1, 2, 3],
            &mut OperationIndex::default(),
            step > 0,
            weight,
            &mut dice,
        );
        let index = priorities.find(&mut dice, Some).unwrap();
        priorities.note_taken(index, &mut dice);
        index
    };
    (0..steps).map(&mut take).collect()
}

#[test]
fn a_demoted_operation_comes_last() {
    let take = |changes| {
        let mut priorities = changing(Some(changes));
        priorities.known =
            [4, 1, 2, 3].map(|wait| Priority { weight: 1, last_offered: 0, wait }).into();
        taken(&mut priorities, 1, [1; 4])
    };
    assert_eq!(take(vec![]), [1]);
    assert_eq!(take(vec![0]), [2]);
}

#[test]
fn an_always_enabled_operation_does_not_dominate() {
    for changes in [Some(vec![]), None] {
        let taken = taken(&mut changing(changes), 100, [1; 4]);
        assert!((0..4).all(|one| taken.contains(&one)), "{taken:?}");
    }
}

#[test]
fn weights_decide_the_order() {
    let firsts: Vec<_> = (0..1_000)
        .map(|index| {
            let mut priorities = changing(Some(vec![]));
            let weight = |&one: &u8| [0, 1, 8, 1][usize::from(one)];
            let dice = &mut Dice::new(3, index);
            priorities.begin(0, &[0, 1, 2, 3], &mut OperationIndex::default(), false, weight, dice);
            priorities.find(dice, Some).unwrap()
        })
        .collect();
    let count = |one| firsts.iter().filter(|&&first| first == one).count();
    assert_eq!(count(0), 0);
    assert!(count(2) > 3 * count(1) && count(1) > 30 && count(3) > 30);
    let dice = &mut Dice::new(0, 0);
    for changes in [None, Some(vec![0])] {
        let mut nothing = changing(changes);
        nothing.begin(0, &[0, 1], &mut OperationIndex::default(), false, |_: &i32| 0, dice);
        assert_eq!(nothing.find(dice, Some), None);
    }
}

/// A literal implementation of the same rules, which searches the list for each choice.
struct LinearScan {
    known: Vec<(u8, u64)>,
    changes: Vec<u32>,
}

impl LinearScan {
    fn first(&mut self, offered: &[(usize, u8)], dice: &mut Dice) -> Option<(usize, u8)> {
        let waits = offered.iter().filter(|(_, one)| weight(one) > 0).map(|&(index, one)| {
            let known = self.known.iter().find(|(known, _)| *known == one);
            let wait = known.map_or_else(|| wait(weight(&one), dice), |&(_, wait)| wait);
            if known.is_none() {
                self.known.push((one, wait));
            }
            (wait, index, one)
        });
        waits.min().map(|(_, index, one)| (index, one))
    }

    fn next(
        &mut self,
        offered: &mut Vec<(usize, u8)>,
        is_change: bool,
        dice: &mut Dice,
    ) -> Option<usize> {
        let mut first = self.first(offered, dice)?;
        if is_change {
            let last = self.known.iter().map(|&(_, wait)| wait).max().unwrap();
            self.known.iter_mut().find(|(known, _)| *known == first.1).unwrap().1 = last + 1;
            first = self.first(offered, dice)?;
        }
        offered.retain(|one| *one != first);
        Some(first.0)
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "the signature is given by Priorities")]
fn weight(&one: &u8) -> u32 {
    [1, 1, 0, 7][usize::from(one) % 4]
}

/// Includes operations that are refused, offered twice, absent for a while, or known from an earlier walk.
#[test]
fn choices_agree_with_a_linear_scan() {
    let mut turns = 0;
    let mut repetitions = 0;
    let mut priorities = Priorities::default();
    let mut before = Vec::new();
    let mut known = OperationIndex::default();
    for seed in 0..1_000 {
        let mut dice = Dice::new(seed, 1);
        let changes: Vec<_> = (0..dice.below(4)).map(|_| dice.below(12)).collect();
        let mut linear_scan = LinearScan { known: Vec::new(), changes: changes.clone() };
        priorities.renew(Some(changes));
        let mut offers = dice.clone();
        let mut dice_there = Dice::new(seed, 2);
        let mut dice_here = dice_there.clone();
        for step in 0..12 {
            let mut offered: Vec<_> =
                (0..offers.below(9)).map(|_| offers.below(16) as u8).collect();
            if offers.chance(1, 2) {
                offered.clone_from(&before);
            }
            repetitions += u32::from(offered == before);
            priorities.begin(step, &offered, &mut known, offered == before, weight, &mut dice_here);
            let mut left: Vec<_> = offered.iter().copied().enumerate().collect();
            let mut is_change = linear_scan.changes.contains(&step);
            for refusals_left in (0..=offers.below(9)).rev() {
                let there = linear_scan.next(&mut left, is_change, &mut dice_there);
                let here = priorities.find(&mut dice_here, Some);
                assert_eq!(here, there, "step {step} of {seed}: {offered:?}");
                let Some(index) = there else { break };
                if refusals_left == 0 {
                    priorities.note_taken(index, &mut dice_here);
                    if dice_there.chance(1, FORGOTTEN_ONE_IN) {
                        linear_scan.known.retain(|(known, _)| *known != offered[index]);
                    }
                }
                is_change = false;
                turns += 1;
            }
            before = offered;
        }
    }
    assert!(turns > 10_000 && repetitions > 5_000, "{turns} {repetitions}");
}

/// A number that counts how often it is compared.
#[derive(Clone, Hash, Debug, serde::Serialize, serde::Deserialize)]
#[allow(
    clippy::derived_hash_with_manual_eq,
    reason = "it compares like the derived one, and counts the calls"
)]
struct Compared(u16);

thread_local! {
    static COMPARISONS: Cell<u32> = const { Cell::new(0) };
}

impl PartialEq for Compared {
    fn eq(&self, other: &Self) -> bool {
        COMPARISONS.set(COMPARISONS.get() + 1);
        self.0 == other.0
    }
}

impl Eq for Compared {}

operations! {
    enum Step {
        Send { message: Compared },
    }
}

#[test]
fn offers_are_compared_once_a_step() {
    let offered: Vec<_> = (0..500).map(|number| Step::Send { message: Compared(number) }).collect();
    let mut priorities = changing(Some(Vec::new()));
    let dice = &mut Dice::new(0, 0);
    let mut known = OperationIndex::default();
    for step in 0..40 {
        priorities.begin(step, &offered, &mut known, false, |_| 1, dice);
        let turns = std::iter::from_fn(|| priorities.find(dice, Some));
        assert_eq!(turns.count(), offered.len());
    }
    let comparisons = COMPARISONS.get();
    assert!((39 * 500..42 * 500).contains(&comparisons), "{comparisons}");
}
