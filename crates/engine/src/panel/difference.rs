//! Differences between two states, found in their `{:#?}` output.

use crate::panel::table::Part;
use std::fmt;

/// A difference between two states, with its path and values as text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Difference {
    /// Another value.
    Value {
        /// Its path.
        place: String,
        /// The value after the step.
        after: String,
    },
    /// Another variant, such as `Some(…)` after `None`: the fields cannot be compared.
    Variant {
        /// Its path.
        place: String,
        /// The value before the step, without empty fields if it is long.
        before: String,
        /// The value after the step, likewise.
        after: String,
    },
    /// An element that is new.
    New {
        /// Its path.
        place: String,
        /// Its value.
        after: String,
    },
    /// An element that is gone.
    Gone {
        /// Its former path.
        place: String,
        /// Its value.
        before: String,
    },
}

impl Difference {
    /// A sign for elements that are new or gone.
    pub const fn sign(&self) -> &'static str {
        match self {
            Self::Value { .. } | Self::Variant { .. } => "",
            Self::New { .. } => "+",
            Self::Gone { .. } => "−",
        }
    }

    /// The difference as an action, such as `set counter to 1`.
    pub fn as_done(&self) -> String {
        match self {
            Self::Value { place, after } | Self::Variant { place, after, .. } => {
                let place = if place.is_empty() { "the state" } else { place };
                format!("set {place} to {after}")
            }
            Self::New { .. } => format!("add {self}"),
            Self::Gone { .. } => format!("remove {self}"),
        }
    }
}

/// The path and the values, without the sign.
impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (place, value) = match self {
            Self::Variant { place, before, after } if place.is_empty() => {
                return write!(f, "{before} → {after}");
            }
            Self::Variant { place, before, after } => {
                return write!(f, "{place}: {before} → {after}");
            }
            Self::Value { place, after } | Self::New { place, after } => (place, after),
            Self::Gone { place, before } => (place, before),
        };
        f.write_str(format!("{place} {value}").trim())
    }
}

/// The last two states passed to [`Panel::tell`](crate::panel::Panel::tell), as parts.
#[derive(Clone, Default, Debug)]
pub struct Told {
    before: Option<Vec<Part>>,
    now: Option<Vec<Part>>,
}

impl Told {
    /// Adds the next state.
    pub(super) fn tell(&mut self, state: Vec<Part>) {
        self.before = self.now.replace(state);
    }

    /// Takes the differences between the last two states; none if they were taken already.
    pub(super) fn differences(&mut self) -> Vec<Difference> {
        let mut all = Vec::new();
        if let (Some([before]), Some([after])) =
            (self.before.take().as_deref(), self.now.as_deref())
        {
            compare(before, after, None, &mut all);
        }
        all
    }
}

/// Adds the differences between two parts at `place`, which is `None` for the whole state.
fn compare(before: &Part, after: &Part, place: Option<&str>, all: &mut Vec<Difference>) {
    if before == after {
        return;
    }
    let is_whole = place.is_none();
    let place = place.unwrap_or_default();
    let (Some(old), Some(new)) = (before.elements(), after.elements()) else {
        let is_value = before.elements().is_none() && after.elements().is_none();
        all.push(if is_value {
            Difference::Value { place: place.to_owned(), after: after.in_short() }
        } else {
            variant(before, after, place)
        });
        return;
    };
    if before.opening() != after.opening() {
        all.push(variant(before, after, place));
    } else if !is_whole && before.is_short() && after.is_short() {
        all.push(Difference::Value { place: place.to_owned(), after: after.in_short() });
    } else if before.opening().ends_with('{') {
        compare_named((before, old), (after, new), place, all);
    } else {
        compare_listed((before, old), (after, new), place, all);
    }
}

fn variant(before: &Part, after: &Part, place: &str) -> Difference {
    let (before, after) = (before.in_brief(), after.in_brief());
    Difference::Variant { place: place.to_owned(), before, after }
}

/// Compares structs and maps by name, and sets by value.
fn compare_named(
    (before, old): (&Part, &[Part]),
    (after, new): (&Part, &[Part]),
    place: &str,
    all: &mut Vec<Difference>,
) {
    let find = |part: &Part, among: &[Part]| {
        among.iter().position(|other| match &part.name {
            Some(_) => other.name == part.name,
            None => other == part,
        })
    };
    for (number, part) in old.iter().enumerate().filter(|(_, part)| find(part, new).is_none()) {
        let place = before.path_inside(place, number);
        all.push(Difference::Gone { place, before: part.in_brief() });
    }
    for (number, part) in new.iter().enumerate() {
        let place = after.path_inside(place, number);
        match find(part, old) {
            Some(known) => compare(&old[known], part, Some(&place), all),
            None => all.push(Difference::New { place, after: part.in_brief() }),
        }
    }
}

/// Compares lists and tuples, without their common prefix and suffix.
fn compare_listed(
    (before, old): (&Part, &[Part]),
    (after, new): (&Part, &[Part]),
    place: &str,
    all: &mut Vec<Difference>,
) {
    let first = old.iter().zip(new).take_while(|(one, other)| one == other).count();
    let pairs = old[first..].iter().rev().zip(new[first..].iter().rev());
    let last = pairs.take_while(|(one, other)| one == other).count();
    let (gone, fresh) = (first..old.len() - last, first..new.len() - last);
    if gone.len() == fresh.len() {
        for number in gone {
            let place = after.path_inside(place, number);
            compare(&old[number], &new[number], Some(&place), all);
        }
        return;
    }
    all.extend(gone.map(|number| Difference::Gone {
        place: before.path_inside(place, number),
        before: old[number].in_brief(),
    }));
    all.extend(fresh.map(|number| Difference::New {
        place: after.path_inside(place, number),
        after: new[number].in_brief(),
    }));
}

#[cfg(test)]
mod tests {
    use crate::panel::Panel;
    use std::collections::{BTreeMap, BTreeSet};
    use std::fmt::Debug;

    #[derive(Clone, Debug)]
    #[expect(dead_code, reason = "the fields are read by Debug")]
    struct Lease {
        token: u32,
        left: u8,
        missed: u8,
        read: Option<u32>,
        paused: u8,
    }

    const LEASE: Lease = Lease { token: 1, left: 2, missed: 0, read: None, paused: 0 };

    /// The differences between two states, a line each.
    fn told(before: &impl Debug, after: &impl Debug) -> Vec<String> {
        let mut panel = Panel::default();
        panel.tell(before);
        assert_eq!(panel.differences(), []);
        panel.tell(after);
        let all = panel.differences();
        all.iter().map(|one| format!("{} {one}", one.sign()).trim().to_owned()).collect()
    }

    #[test]
    fn long_values_show_only_the_changed_part() {
        let none: [Option<Lease>; 2] = [None, None];
        let one = [Some(LEASE), None];
        let both = [Some(LEASE), Some(Lease { token: 2, read: Some(0), ..LEASE })];
        let (none, one, both) = (("c", none), ("c", one), ("c", both));
        let lease = "Some(Lease { token: 1, left: 2, .. })";
        assert_eq!(told(&none, &one), [format!("[1][0]: None → {lease}")]);
        assert_eq!(told(&one, &none), [format!("[1][0]: {lease} → None")]);
        let lease = "Some(Lease { token: 2, left: 2, read: Some(0), .. })";
        assert_eq!(told(&one, &both), [format!("[1][1]: None → {lease}")]);
        let later = ("c", [Some(Lease { left: 1, read: Some(3), ..LEASE }), None]);
        assert_eq!(told(&one, &later), ["[1][0].left 1", "[1][0].read: None → Some(3)"]);
    }

    #[test]
    fn short_values_are_shown_whole() {
        assert_eq!(told(&(1, [1, 2]), &(1, [2, 2])), ["[1] [2, 2]"]);
        assert_eq!(told(&("a", ()), &("b", ())), ["[0] \"b\""]);
        let (none, some) = (("a", [1; 0].to_vec()), ("a", vec![1]));
        assert_eq!(
            (told(&none, &some), told(&some, &none)),
            (vec!["[1] [1]".into()], vec!["[1] []".into()])
        );
        assert_eq!(told(&7, &8), ["8"]);
        assert_eq!(told(&7, &7), [""; 0]);
    }

    #[test]
    fn added_and_removed_elements_are_listed() {
        let text = |number: u32| format!("{number} is a number that has a rather long text");
        let list = |numbers: &[u32]| numbers.iter().map(|&it| text(it)).collect::<Vec<_>>();
        assert_eq!(told(&list(&[1, 2, 3]), &list(&[2, 3])), [format!("− [0] {:?}", text(1))]);
        assert_eq!(told(&list(&[1]), &list(&[1, 2])), [format!("+ [1] {:?}", text(2))]);
        let set = |numbers: &[u32]| list(numbers).into_iter().collect::<BTreeSet<_>>();
        let (gone, new) = (format!("− {:?}", text(1)), format!("+ {:?}", text(3)));
        assert_eq!(told(&set(&[1, 2]), &set(&[2, 3])), [gone, new]);
        let map =
            |numbers: &[u32]| numbers.iter().map(|&it| (it, text(it))).collect::<BTreeMap<_, _>>();
        let (gone, new) = (format!("− 1 {:?}", text(1)), format!("+ 3 {:?}", text(3)));
        assert_eq!(told(&map(&[1, 2]), &map(&[2, 3])), [gone, new]);
    }
}
