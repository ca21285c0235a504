//! Random histories of each kind of object, against brute force.

use crate::brute_force::{Call, Outcome, assert_both_occur, final_span, has_order, span, written};
use crate::checked::file;
use Model::{Append, CasRegister, Counter, Kv, Queue, Register, Set, StrictCasRegister};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_history::{Model, Question, account_objects};
use serde_json::{Value, json};

/// Two objects.
type State = [Value; 2];

fn initial(model: Model) -> State {
    let empty = match model {
        Register | CasRegister | StrictCasRegister => Value::Null,
        Kv => json!(""),
        Counter => json!(0),
        Append | Queue | Set => json!([]),
    };
    [empty.clone(), empty]
}

/// Applies a call to a single copy. Returns its result; `None` if a `cas` finds another value.
fn apply(model: Model, state: &mut State, Call { f, key, input, .. }: &Call) -> Option<Value> {
    match (*f, &mut state[*key]) {
        ("read", object) => return Some(object.clone()),
        ("write", object) => *object = input.clone(),
        ("cas", object) if *object == input[0] => *object = input[1].clone(),
        ("cas", _) => return None,
        ("dequeue", Value::Array(all)) if all.is_empty() => {}
        ("dequeue", Value::Array(all)) => return Some(all.remove(0)),
        (_, Value::Array(all)) if model == Set => {
            if let Err(place) = all.binary_search_by_key(&input.as_u64(), Value::as_u64) {
                all.insert(place, input.clone());
            }
        }
        (_, Value::Array(all)) => all.push(input.clone()),
        (_, Value::String(text)) => text.push_str(input.as_str().unwrap()),
        (_, sum) => *sum = json!(sum.as_i64().unwrap() + input.as_i64().unwrap()),
    }
    Some(Value::Null)
}

fn is_linearizable(model: Model, calls: &[Call]) -> bool {
    let step = |before: &State, call: &Call| {
        let mut state = before.clone();
        let result = apply(model, &mut state, call);
        match call.outcome {
            Outcome::Ok => (result? == call.output).then_some(state),
            Outcome::Info => Some(state),
            Outcome::Fail => result.is_none().then_some(state),
        }
    };
    let counts = |call: &&Call| {
        call.outcome != Outcome::Fail || model == StrictCasRegister && call.f == "cas"
    };
    has_order(&calls.iter().filter(counts).collect::<Vec<_>>(), &initial(model), true, &step)
}

/// A function and its argument. With `is_regular`, values are unique and increments equal, as the fast checks need.
fn request(model: Model, number: u32, is_regular: bool, dice: &mut Dice) -> (&'static str, Value) {
    let value = if is_regular { number } else { dice.below(3) };
    let text = json!(dice.pick(&["a", "b", "ab", ""]));
    match (model, dice.below(5)) {
        (Queue, 0 | 1) => ("dequeue", Value::Null),
        (_, 0 | 1) => ("read", Value::Null),
        (CasRegister | StrictCasRegister, 2 | 3) => ("cas", json!([dice.below(3), value])),
        (Register | CasRegister | StrictCasRegister, _) => ("write", json!(value)),
        (Kv, 2) => ("write", text),
        (Kv, _) => ("append", text),
        (Counter, _) => ("add", json!(if is_regular { 2 } else { dice.pick(&[-1, 0, 1, 2]) })),
        (Queue, _) => ("enqueue", json!(value)),
        (Append | Set, _) => ("add", json!(value)),
    }
}

/// A history of a single copy. With `is_read_out`, it ends with reads of everything.
fn correct(model: Model, is_read_out: bool, dice: &mut Dice) -> Vec<Call> {
    let (keys, is_regular) = (dice.pick(&[1, 1, 2]), dice.chance(1, 2));
    let (mut state, mut calls) = (initial(model), Vec::new());
    for number in 0..dice.within(&(2..=8)) {
        let (f, input) = request(model, number, is_regular, dice);
        let (key, outcome, span) =
            (dice.below(keys) as usize, Outcome::drawn(dice), span(number, dice));
        let mut call = Call { f, key, input, output: Value::Null, outcome, span };
        if outcome.takes_effect(dice)
            || model == StrictCasRegister && f == "cas" && outcome == Outcome::Fail
        {
            match apply(model, &mut state, &call) {
                Some(output) if outcome == Outcome::Fail => {
                    (call.outcome, call.output) = (Outcome::Ok, output);
                }
                Some(output) => call.output = output,
                None if outcome == Outcome::Ok => call.outcome = Outcome::Fail,
                None => {}
            }
        }
        calls.push(call);
    }
    for key in (0..keys as usize).filter(|_| is_read_out) {
        let (f, reads) = match &state[key] {
            Value::Array(left) if model == Queue => ("dequeue", left.len() + 1),
            _ => ("read", 1),
        };
        for _ in 0..reads {
            let (input, output, span) = (Value::Null, Value::Null, final_span(calls.len() as u32));
            let mut call = Call { f, key, input, output, outcome: Outcome::Ok, span };
            call.output = apply(model, &mut state, &call).unwrap();
            calls.push(call);
        }
    }
    calls
}

/// Changes an outcome, a time or a result. The history may stay correct.
fn corrupt(model: Model, calls: &mut [Call], dice: &mut Dice) {
    let other = calls[dice.below(calls.len() as u32) as usize].clone();
    let call = &mut calls[dice.below(calls.len() as u32) as usize];
    let is_read = matches!(call.f, "read" | "dequeue");
    match (dice.below(4), &mut call.output) {
        (0, _) => call.span = span(dice.below(8), dice),
        _ if !is_read => call.outcome = dice.pick(&[Outcome::Ok, Outcome::Fail, Outcome::Info]),
        (1, Value::Array(all)) if model == Append => all.reverse(),
        (2, Value::Array(all)) if !all.is_empty() => {
            drop(all.remove(dice.below(all.len() as u32) as usize));
        }
        (_, output) if other.f == call.f && other.outcome == Outcome::Ok => *output = other.output,
        (_, output) if model == Queue => *output = json!(dice.below(3)),
        (_, output) => *output = initial(model)[0].take(),
    }
}

#[test]
fn objects_are_never_clean_or_violated_against_brute_force() {
    for model in [Register, CasRegister, StrictCasRegister, Kv, Append, Queue, Set, Counter] {
        let mut verdicts = Vec::new();
        for seed in seeds(sized(250, 1_500)) {
            let dice = &mut Dice::new(seed, model as u64);
            let (is_read_out, faults) = (dice.chance(2, 3), dice.below(4));
            let mut calls = correct(model, is_read_out, dice);
            (0..faults).for_each(|_| corrupt(model, &mut calls, dice));
            let history = written(&calls);
            let (answer, account) =
                account_objects(file(&history).path(), &Question::new(model), &|| true).unwrap();
            let verdict = answer.report.verdict();
            let case = format!("{model:?}, seed {seed}\n{history}{}{account:?}", answer.to_text());
            assert_eq!(verdict != "violated", is_linearizable(model, &calls), "{case}");
            let acknowledged =
                calls.iter().filter(|call| call.outcome == Outcome::Ok && !call.input.is_null());
            let is_seen = account.as_ref().is_none_or(|account| account.seen > 0);
            if faults == 0 && is_read_out && is_seen && acknowledged.clone().count() > 0 {
                assert_eq!(verdict, "clean", "{case}");
            }
            if let Some(account) = &account {
                assert_eq!(account.acknowledged(), acknowledged.clone().count(), "{case}");
                assert!(account.lost == 0 || verdict == "violated", "{case}");
            }
            if verdict == "clean" && matches!(model, Set | Append) {
                let reads = calls.iter().filter(|call| call.outcome == Outcome::Ok);
                let seen: Vec<_> =
                    reads.filter_map(|call| call.output.as_array()).flatten().collect();
                assert!(acknowledged.clone().all(|call| seen.contains(&&call.input)), "{case}");
            }
            verdicts.push(verdict);
        }
        assert_both_occur(&verdicts);
    }
}
