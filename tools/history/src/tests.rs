//! Compares the verdicts with an exhaustive search.

use crate::decide::decide;
use crate::object::{Call, Model, Objects};
use crate::operation::Operation;
use crate::verdict::{Limits, Verdict};
use highwater_base::test_size::sized;
use serde_json::{Value, json};

/// Random numbers, the same in every run.
struct Dice(u64);

impl Dice {
    fn below(&mut self, end: u64) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % end
    }
}

/// Draws an operation. Its result is a guess that is often possible.
fn call(model: Model, dice: &mut Dice, texts: &[&str]) -> (&'static str, Value, Value) {
    let value = json!(dice.below(3));
    let text = json!(["a", "b", "c"][dice.below(3) as usize]);
    match (model, dice.below(5)) {
        (Model::Register | Model::CasRegister | Model::StrictCasRegister, 0 | 1) => {
            let nothing = dice.below(4) == 0;
            ("read", Value::Null, if nothing { Value::Null } else { value })
        }
        (Model::CasRegister | Model::StrictCasRegister, 2) => {
            ("cas", json!([value, dice.below(3)]), Value::Null)
        }
        (Model::Register | Model::CasRegister | Model::StrictCasRegister, _) => {
            ("write", value, Value::Null)
        }
        (Model::Kv, 0 | 1) => {
            ("get", Value::Null, json!(texts[dice.below(texts.len() as u64) as usize]))
        }
        (Model::Kv, 2) => ("put", text, Value::Null),
        (Model::Kv, _) => ("append", text, Value::Null),
        (Model::Append, 0 | 1) => {
            let values: Vec<_> = (0..dice.below(4)).map(|_| dice.below(3)).collect();
            ("read", Value::Null, json!(values))
        }
        (Model::Append, _) => ("append", value, Value::Null),
        (Model::Set, 0 | 1) => {
            let values: Vec<_> = (0..3).filter(|_| dice.below(2) == 0).collect();
            ("read", Value::Null, json!(values))
        }
        (Model::Set, _) => ("add", value, Value::Null),
        (Model::Counter, 0 | 1) => ("read", Value::Null, json!(dice.below(4))),
        (Model::Counter, _) => ("add", json!(1 + dice.below(2)), Value::Null),
        (Model::Queue, 0..=2) => ("enqueue", value, Value::Null),
        (Model::Queue, _) => {
            let nothing = dice.below(3) == 0;
            ("dequeue", Value::Null, if nothing { Value::Null } else { value })
        }
    }
}

/// Draws a history of a few concurrent operations.
fn history(model: Model, dice: &mut Dice) -> Vec<Operation> {
    let texts = ["", "a", "b", "ab", "ba", "aa", "bc", "abc", "cab", "c"];
    let number = 2 + dice.below(5) as usize;
    // Each event has its own number, like the lines of a file.
    let mut moments: Vec<usize> = (1..=2 * number).collect();
    for place in (1..moments.len()).rev() {
        // A larger distance would make all operations concurrent.
        let other = place.saturating_sub(dice.below(4) as usize);
        moments.swap(place, other);
    }
    let operation = |lines: &[usize]| {
        let (f, input, output) = call(model, dice, &texts);
        let fate = dice.below(8);
        let is_refused = fate == 0 && f == "cas";
        Operation {
            process: String::new(),
            f: f.to_owned(),
            key: Value::Null,
            input,
            output: (fate > 1 && !is_refused).then_some(output),
            is_refused,
            called: lines[0].min(lines[1]),
            returned: (fate > 1 || is_refused).then_some(lines[0].max(lines[1])),
            lines: (lines[0].min(lines[1]), lines[0].max(lines[1])),
        }
    };
    moments.chunks(2).map(operation).collect()
}

/// Tries every order. `step` returns the next state if the operation is possible in the given state.
fn is_linearizable(
    all: &[&Operation],
    step: &mut dyn FnMut(u32, usize) -> Option<u32>,
    state: u32,
    done: u32,
) -> bool {
    let is_done = |place: usize| done >> place & 1 == 1;
    let left = || (0..all.len()).filter(|place| !is_done(*place));
    if left().all(|place| all[place].returned.is_none()) {
        return true;
    }
    let first_return = left().filter_map(|place| all[place].returned).min().unwrap();
    let next: Vec<_> = left().filter(|place| all[*place].called < first_return).collect();
    next.into_iter().any(|place| {
        let after = step(state, place);
        after.is_some_and(|after| is_linearizable(all, step, after, done | 1 << place))
    })
}

/// Checks a reported order: it must be possible, and contain every operation that returned before the misplaced one.
fn check_order(
    all: &[(&Operation, Call)],
    objects: &mut Objects,
    initial: u32,
    misplaced: &Operation,
    order: &[(usize, usize)],
) {
    let place = |lines: &(usize, usize)| all.iter().position(|(one, _)| one.lines == *lines);
    let places: Vec<_> = order.iter().map(|lines| place(lines).unwrap()).collect();
    let mut state = initial;
    for (number, &place) in places.iter().enumerate() {
        state = objects.step(state, place as u32, &all[place].1).unwrap();
        let is_earlier = |&later: &usize| all[later].0.returned < Some(all[place].0.called);
        let later = places[number..].iter().filter(|&&later| all[later].0.returned.is_some());
        assert!(!later.copied().any(|later| is_earlier(&later)), "{order:?}");
    }
    let before = all.iter().filter(|(one, _)| {
        one.returned.is_some_and(|returned| Some(returned) < misplaced.returned)
    });
    assert!(before.into_iter().all(|(one, _)| order.contains(&one.lines)), "{order:?}");
}

/// Makes all written values different, and changes the results of reads to these values.
fn with_distinct_writes(history: &mut [Operation], dice: &mut Dice) {
    let number = history.len() as u64;
    for (place, operation) in history.iter_mut().enumerate() {
        if operation.f == "write" {
            operation.input = json!(place + 1);
        } else if let Some(found) = &mut operation.output {
            *found = match dice.below(number + 1) {
                0 => Value::Null,
                place => json!(place),
            };
        }
    }
}

fn acts<'h>(
    history: &'h [Operation],
    model: Model,
    objects: &mut Objects,
) -> Vec<(&'h Operation, Call)> {
    history.iter().filter_map(|one| Some((one, objects.act(model, one).unwrap()?))).collect()
}

fn in_words(history: &[Operation]) -> String {
    history.iter().map(|one| one.in_words() + "\n").collect()
}

/// Compares the decision with an exhaustive search, and returns it.
fn compare(model: Model, history: &[Operation]) -> bool {
    let try_all = |history: &[Operation]| {
        let mut objects = Objects::new();
        let acts = acts(history, model, &mut objects);
        let initial = objects.initial(model, &Value::Null);
        let all: Vec<_> = acts.iter().map(|(one, _)| *one).collect();
        let mut step = |state, place: usize| objects.step(state, place as u32, &acts[place].1);
        is_linearizable(&all, &mut step, initial, 0)
    };
    let expected = try_all(history);
    let verdict = decide(history, model, &Value::Null, Limits::default(), &|| true).unwrap();
    let told = in_words(history);
    assert_eq!(verdict == Verdict::Linearizable, expected, "{model:?}:\n{told}\n{verdict:?}");
    if let Verdict::Violated { operation, order, .. } = &verdict {
        let mut objects = Objects::new();
        let acts = acts(history, model, &mut objects);
        let initial = objects.initial(model, &Value::Null);
        if model != Model::Counter {
            check_order(&acts, &mut objects, initial, operation, order);
        }
        // The operation must be impossible even if nothing had returned after it.
        let mut until = history.to_vec();
        let is_later = |one: &&mut Operation| one.returned > operation.returned && !one.is_refused;
        for one in until.iter_mut().filter(is_later) {
            (one.output, one.returned) = (None, None);
        }
        // In a queue, an unfinished dequeue can remove any element, so this is not required there.
        assert!(model == Model::Queue || !try_all(&until), "{model:?}:\n{told}\n{verdict:?}");
    }
    expected
}

#[test]
fn decisions_agree_with_exhaustive_search() {
    let models = [
        Model::Register,
        Model::CasRegister,
        Model::StrictCasRegister,
        Model::Kv,
        Model::Append,
        Model::Queue,
        Model::Counter,
    ];
    for model in models {
        let mut dice = Dice(7);
        let mut verdicts = [0, 0];
        for _ in 0..sized(2_000, 10_000) {
            let history = history(model, &mut dice);
            verdicts[usize::from(compare(model, &history))] += 1;
        }
        assert!(
            verdicts.iter().all(|number| *number > sized(200, 1000)),
            "{model:?}: {verdicts:?}"
        );
    }
}

#[test]
fn a_register_of_distinct_values_is_decided_the_same() {
    let mut dice = Dice(11);
    let mut verdicts = [0, 0];
    for _ in 0..10_000 {
        let mut history = history(Model::Register, &mut dice);
        with_distinct_writes(&mut history, &mut dice);
        verdicts[usize::from(compare(Model::Register, &history))] += 1;
    }
    assert!(verdicts.iter().all(|number| *number > 1000), "{verdicts:?}");
}

#[test]
fn a_counter_of_equal_steps_is_decided_the_same() {
    let mut dice = Dice(13);
    let mut verdicts = [0, 0];
    for step in [1, -2].repeat(5_000) {
        let mut history = history(Model::Counter, &mut dice);
        for operation in &mut history {
            let number = if operation.f == "add" {
                Some(&mut operation.input)
            } else {
                operation.output.as_mut()
            };
            if let Some(number) = number {
                let steps = if operation.f == "add" { 1 } else { number.as_i64().unwrap() };
                *number = json!(steps * step);
            }
        }
        verdicts[usize::from(compare(Model::Counter, &history))] += 1;
    }
    assert!(verdicts.iter().all(|number| *number > 1000), "{verdicts:?}");
}

#[test]
fn decisions_about_sets_agree_with_exhaustive_search() {
    let mut dice = Dice(17);
    let mut verdicts = [0, 0];
    for _ in 0..10_000 {
        let history = history(Model::Set, &mut dice);
        let bit = |value: &Value| 1 << value.as_u64().unwrap();
        let all: Vec<_> =
            history.iter().filter(|one| one.f == "add" || one.output.is_some()).collect();
        let mut step = |state: u32, place: usize| match (&*all[place].f, &all[place].output) {
            ("add", _) => Some(state | bit(&all[place].input)),
            (_, Some(found)) => {
                let found = found.as_array().unwrap().iter().map(bit).sum::<u32>();
                Some(state).filter(|state| *state == found)
            }
            _ => None,
        };
        let expected = is_linearizable(&all, &mut step, 0, 0);
        let limits = Limits::default();
        let verdict = decide(&history, Model::Set, &Value::Null, limits, &|| true).unwrap();
        let is_clean = verdict == Verdict::Linearizable;
        assert_eq!(is_clean, expected, "{}{verdict:?}", in_words(&history));
        verdicts[usize::from(expected)] += 1;
    }
    assert!(verdicts.iter().all(|number| *number > 1000), "{verdicts:?}");
}
