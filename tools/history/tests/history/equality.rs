//! Random EDN values in random notations, against a naive definition of equality.

use crate::brute_force::assert_both_occur;
use crate::checked::{operation, verdict};
use Edn::{List, Map, Scalar, Set};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;

/// Each row has notations of one value, and all rows differ. Neighbours are easy to confuse.
const SCALARS: &[&[&str]] = &[
    &["nil"],
    &["null"],
    &["\"null\""],
    &["true"],
    &[":true"],
    &[":a"],
    &["a"],
    &["\\a", "\\u0061"],
    &["\"a\"", "\"\\u0061\""],
    &["\":a\""],
    &["\"\\u0000:a\""],
    &["\"\\u0000(1\""],
    &["1", "+1", "1N", "1.0", "10e-1", "1.00M"],
    &["\"1\""],
    &["\\1"],
    &["\"[]\""],
    &["\"\\u0000#{\""],
    &["18446744073709551616", "18446744073709551616N", "1.8446744073709552E19"],
    &["\"18446744073709551616\""],
    &["18446744073709551617N"],
    &["0.1", "0.10000000000000001", "1e-1", "0.1M"],
    &["0.10000000000000001M"],
    &["1/3", "2/6"],
    &["\"1/3\""],
    &["##Inf"],
    &["\"##Inf\""],
    &["\\newline", "\\u000a"],
    &["\"\\n\"", "\"\n\""],
    &["\"😀\"", "\"\\ud83d\\uDE00\""],
    &["\"\\ud83d\"", "\"\\uD83D\""],
    &["\"\\\\ud83d\""],
];

#[derive(Clone, Debug)]
enum Edn {
    /// A row of [`SCALARS`].
    Scalar(usize),
    List(Vec<Self>),
    Set(Vec<Self>),
    Map(Vec<(Self, Self)>),
}

/// The definition of the EDN specification.
fn is_equal(one: &Edn, other: &Edn) -> bool {
    match (one, other) {
        (Scalar(a), Scalar(b)) => a == b,
        (List(a), List(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_equal(a, b)),
        (Set(a), Set(b)) => {
            a.len() == b.len() && a.iter().all(|a| b.iter().any(|b| is_equal(a, b)))
        }
        (Map(a), Map(b)) => {
            let has =
                |(k, v): &(Edn, Edn)| b.iter().any(|b| is_equal(k, &b.0) && is_equal(v, &b.1));
            a.len() == b.len() && a.iter().all(has)
        }
        _ => false,
    }
}

/// Drops the items whose key occurred before.
fn unique<T>(items: impl Iterator<Item = T>, key: fn(&T) -> &Edn) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        if !kept.iter().any(|other| is_equal(key(other), key(&item))) {
            kept.push(item);
        }
    }
    kept
}

fn drawn(depth: u32, dice: &mut Dice) -> Edn {
    let items = 0..dice.below(4);
    match if depth == 0 { 0 } else { dice.below(4) } {
        0 => Scalar(dice.below(SCALARS.len() as u32) as usize),
        1 => List(items.map(|_| drawn(depth - 1, dice)).collect()),
        2 => Set(unique(items.map(|_| drawn(depth - 1, dice)), |it| it)),
        _ => {
            Map(unique(items.map(|_| (drawn(depth - 1, dice), drawn(depth - 1, dice))), |it| &it.0))
        }
    }
}

/// A value that is equal or differs slightly.
fn similar(value: &Edn, dice: &mut Dice) -> Edn {
    match (value, dice.chance(1, 6)) {
        (Scalar(row), true) => Scalar((row + 1 + dice.below(3) as usize) % SCALARS.len()),
        (Scalar(row), false) => Scalar(*row),
        (List(all), true) => List(all.iter().rev().cloned().collect()),
        (List(all), false) => List(all.iter().map(|it| similar(it, dice)).collect()),
        (Set(all), true) => List(all.clone()),
        (Set(all), false) => Set(unique(all.iter().map(|it| similar(it, dice)), |it| it)),
        (Map(all), _) => {
            let entries = all.iter().map(|(key, it)| (similar(key, dice), similar(it, dice)));
            Map(unique(entries, |it| &it.0))
        }
    }
}

fn blank(dice: &mut Dice) -> &'static str {
    dice.pick(&[" ", " ", ", ", " ; ]\n", " #_ x ", " #_#_ 1 {:a 1 \"a\" 2} "])
}

fn written(value: &Edn, dice: &mut Dice) -> String {
    let mut each = |all: &[Edn]| all.iter().map(|it| written(it, dice)).collect::<Vec<_>>();
    let (mut items, (open, close)) = match value {
        Scalar(row) => return dice.pick(SCALARS[*row]).into(),
        List(all) => (each(all), dice.pick(&[("[", "]"), ("(", ")")])),
        Set(all) => (each(all), ("#{", "}")),
        Map(all) => {
            let entry = |(key, it): &(_, _)| written(key, dice) + blank(dice) + &written(it, dice);
            (all.iter().map(entry).collect(), ("{", "}"))
        }
    };
    if !matches!(value, List(_)) {
        for place in 0..items.len() {
            items.swap(place, dice.below(place as u32 + 1) as usize);
        }
    }
    let items: String = items.into_iter().map(|item| item + blank(dice)).collect();
    format!("{open}{}{items}{close}", blank(dice))
}

fn compared(one: &str, other: &str) -> &'static str {
    verdict(operation(0, "write", one, one) + &operation(1, "read", "nil", other))
}

#[test]
fn scalars_equal_only_their_own_notations() {
    for (row, notations) in SCALARS.iter().enumerate() {
        for (other_row, others) in SCALARS.iter().enumerate() {
            let expected = if row == other_row { "clean" } else { "violated" };
            for one in *notations {
                assert_eq!(compared(one, others[0]), expected, "{one} {}", others[0]);
            }
        }
    }
}

#[test]
fn random_values_are_equal_as_edn_defines_it() {
    let mut verdicts = Vec::new();
    for seed in seeds(sized(500, 10_000)) {
        let dice = &mut Dice::new(seed, 0);
        let one = drawn(3, dice);
        let other = similar(&one, dice);
        let expected = if is_equal(&one, &other) { "clean" } else { "violated" };
        let (one, other) = (written(&one, dice), written(&other, dice));
        assert_eq!(compared(&one, &other), expected, "seed {seed}\n{one}\n{other}");
        verdicts.push(expected);
    }
    assert_both_occur(&verdicts);
}
