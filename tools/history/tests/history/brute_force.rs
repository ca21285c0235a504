//! Concurrent operations, and a search that tries all their orders. It shares no code with the checkers.

use highwater_base::dice::Dice;
use serde_json::{Value, json};
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Ok,
    Fail,
    Info,
}

impl Outcome {
    pub(crate) fn drawn(dice: &mut Dice) -> Self {
        dice.pick(&[Self::Ok, Self::Ok, Self::Ok, Self::Ok, Self::Ok, Self::Fail, Self::Info])
    }

    pub(crate) fn takes_effect(self, dice: &mut Dice) -> bool {
        self == Self::Ok || self == Self::Info && dice.chance(1, 2)
    }

    pub(crate) const fn name(self) -> &'static str {
        ["ok", "fail", "info"][self as usize]
    }
}

/// An operation, with a process of its own.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub f: &'static str,
    pub key: usize,
    pub input: Value,
    pub output: Value,
    pub outcome: Outcome,
    /// The times of call and return. At equal times, calls come first.
    pub span: (u32, u32),
}

/// A random span of time around the moment at which operation `number` takes effect.
pub(crate) fn span(number: u32, dice: &mut Dice) -> (u32, u32) {
    let (moment, width) = (100 + 10 * number, dice.pick(&[1, 10, 30]));
    (moment - dice.below(width), moment + dice.below(width))
}

/// A span after all others.
pub(crate) const fn final_span(number: u32) -> (u32, u32) {
    (1_000 + number, 1_000 + number)
}

/// The history as JSON lines.
pub(crate) fn written(calls: &[Call]) -> String {
    let mut events = BTreeMap::new();
    for (process, Call { f, key, input, output, outcome, span }) in calls.iter().enumerate() {
        let event = |kind: &str, value: &Value| {
            json!({"process": process, "type": kind, "f": f, "key": key, "value": value})
                .to_string()
                + "\n"
        };
        events.insert((span.0, 0, process), event("invoke", input));
        let value = if *outcome == Outcome::Ok { output } else { input };
        events.insert((span.1, 1, process), event(outcome.name(), value));
    }
    events.into_values().collect()
}

/// Whether `step` allows some order of the calls. Those of unknown outcome may be left out, or take effect at any later
/// time. With `in_time`, a call follows all that returned before it.
pub(crate) fn has_order<S>(
    left: &[&Call],
    state: &S,
    in_time: bool,
    step: &impl Fn(&S, &Call) -> Option<S>,
) -> bool {
    let answered = || left.iter().filter(|call| call.outcome != Outcome::Info);
    let Some(first_return) = answered().map(|call| call.span.1).min() else { return true };
    (0..left.len()).filter(|next| !in_time || left[*next].span.0 <= first_return).any(|next| {
        let rest = [&left[..next], &left[next + 1..]].concat();
        step(state, left[next]).is_some_and(|state| has_order(&rest, &state, in_time, step))
    })
}

/// Requires that both verdicts are common, so that the comparison tests something.
pub(crate) fn assert_both_occur(verdicts: &[&str]) {
    for verdict in ["clean", "violated"] {
        let times = verdicts.iter().filter(|it| **it == verdict).count();
        assert!(times >= verdicts.len() / 20, "{verdict}: {times} of {}", verdicts.len());
    }
}
