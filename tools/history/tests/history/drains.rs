//! Drains of a queue: examples, and random histories against brute force.

use crate::brute_force::{Call, Outcome, assert_both_occur, final_span, span, written};
use crate::checked::{answer, decide, file, operation};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_history::{Model, Question, account_objects};
use serde_json::{Value, json};

/// The verdict, and the numbers of elements that are seen, lost and not checked.
fn checked(history: &str) -> (&'static str, [usize; 3]) {
    let question = Question::new(Model::Queue);
    let (answer, account) = account_objects(file(history).path(), &question, &|| true).unwrap();
    let account = account.unwrap();
    (answer.report.verdict(), [account.seen, account.lost, account.not_checked()])
}

fn enqueues(elements: std::ops::Range<u32>) -> String {
    elements.map(|it| operation(0, "enqueue", &it.to_string(), "nil")).collect()
}

fn drain(outcome: &str, found: &str) -> String {
    operation(1, "drain", "nil", found).replace(":ok", outcome)
}

#[test]
fn a_drain_returns_all_elements_in_order() {
    for (found, expected) in [
        ("[1 2]", ("clean", [2, 0, 0])),
        ("[2 1]", ("violated", [2, 0, 0])),
        ("[1 2 2]", ("violated", [2, 0, 0])),
        ("[1 2 nil]", ("violated", [2, 0, 0])),
        ("[1]", ("violated", [1, 1, 0])),
        ("nil", ("violated", [0, 2, 0])),
    ] {
        assert_eq!(checked(&(enqueues(1..3) + &drain(":ok", found))), expected, "{found}");
    }
    let late = enqueues(1..3) + &drain(":ok", "[1 2]") + &enqueues(3..4);
    assert_eq!(checked(&late), ("undecided", [2, 0, 1]));
    let keyed =
        operation(0, "enqueue", "[:x 1]", "nil") + &operation(0, "drain", "[:x nil]", "[:x [1]]");
    assert_eq!(checked(&keyed), ("clean", [1, 0, 0]));
}

#[test]
fn a_failed_drain_removes_nothing() {
    let start = enqueues(1..3) + &drain(":fail", "nil");
    assert_eq!(checked(&start).0, "undecided");
    assert_eq!(checked(&(start.clone() + &drain(":ok", "[1 2]"))).0, "clean");
    assert_eq!(checked(&(start + &drain(":ok", "[2]"))).0, "violated");
}

#[test]
fn a_drain_of_unknown_outcome_hides_no_loss() {
    let never_returned = "{:type :invoke, :f :drain, :process 7}\n".to_owned();
    for unknown in [drain(":info", "nil"), drain(":info", ":timeout"), never_returned] {
        let then = |found| checked(&(enqueues(1..4) + &unknown + &drain(":ok", found)));
        assert_eq!(then("[1 2 3]"), ("clean", [3, 0, 0]));
        assert_eq!(then("[3]"), ("undecided", [1, 0, 2]));
        assert_eq!(then("[3 1]").0, "violated");
    }
    let twice = enqueues(1..3) + &drain(":info", "[1]") + &drain(":ok", "[1 2]");
    assert!(decide(Model::Queue, &twice).starts_with("undecided a drain of unknown outcome has"));
}

#[test]
fn a_drain_without_an_order_is_refused() {
    for found in ["#{1 2}", "2"] {
        let history = enqueues(1..3) + &drain(":ok", found);
        let error = answer(history.as_bytes(), &Question::new(Model::Queue)).unwrap_err();
        assert!(error.line == 6 && error.reason.contains("expected a list"), "{error}");
    }
}

#[test]
fn long_concurrent_drains_are_decided() {
    let call = |process| format!("{{:type :invoke, :f :drain, :process {process}}}\n");
    let back = |process| {
        let found: String = (process..6_000).step_by(3).map(|it| format!("{it} ")).collect();
        format!("{{:type :ok, :f :drain, :process {process}, :value [{found}]}}\n")
    };
    let history =
        enqueues(0..6_000) + &[0, 1, 2].map(call).concat() + &[0, 1, 2].map(back).concat();
    assert_eq!(checked(&history), ("clean", [6_000, 0, 0]));
}

/// Tries all orders of single enqueues and dequeues. A drain has its remaining elements in `output`.
fn has_order(left: &[Call], queue: &[Value]) -> bool {
    let answered = left.iter().filter(|call| call.outcome == Outcome::Ok);
    let Some(first_return) = answered.map(|call| call.span.1).min() else { return true };
    (0..left.len()).filter(|next| left[*next].span.0 <= first_return).any(|next| {
        let (mut left, mut queue) = (left.to_vec(), queue.to_vec());
        let mut call = left.remove(next);
        let first = (call.f != "enqueue" && !queue.is_empty()).then(|| queue.remove(0));
        let is_possible = match (call.f, call.outcome, &mut call.output) {
            (_, Outcome::Fail, _) => false,
            ("enqueue", ..) => {
                queue.push(call.input);
                true
            }
            ("dequeue", outcome, found) => {
                outcome == Outcome::Info || first.unwrap_or_default() == *found
            }
            (_, Outcome::Ok, Value::Array(found)) if found.is_empty() => first.is_none(),
            (_, outcome, found) => {
                let found = found.as_array_mut().filter(|_| outcome == Outcome::Ok);
                let is_first = found.map_or(first.is_some(), |all| Some(all.remove(0)) == first);
                left.push(call);
                is_first
            }
        };
        is_possible && has_order(&left, &queue)
    })
}

/// Operations whose results are often possible: each element goes to a random read, in order.
fn drawn(dice: &mut Dice) -> Vec<Call> {
    let call = |f, input, outcome, span| {
        let output = if f == "drain" { json!([]) } else { Value::Null };
        Call { f, key: 0, input, output, outcome, span }
    };
    let (mut writes, mut reads) = (Vec::new(), Vec::new());
    for number in 0..dice.within(&(1..=3)) {
        let (f, outcome) = (dice.pick(&["drain", "drain", "dequeue"]), Outcome::drawn(dice));
        reads.push(call(f, Value::Null, outcome, span(2 + number, dice)));
    }
    reads.push(call("drain", Value::Null, Outcome::Ok, final_span(0)));
    for number in 0..dice.within(&(1..=4)) {
        let (element, outcome) = (json!(dice.below(4)), Outcome::drawn(dice));
        let reader = dice.below(reads.len() as u32) as usize;
        match &mut reads[reader].output {
            _ if !outcome.takes_effect(dice) => {}
            Value::Array(all) => all.push(element.clone()),
            output => *output = element.clone(),
        }
        writes.push(call("enqueue", element, outcome, span(number, dice)));
    }
    [writes, reads].concat()
}

#[test]
fn drains_are_never_clean_or_violated_against_brute_force() {
    let mut verdicts = Vec::new();
    for seed in seeds(sized(500, 10_000)) {
        let calls = drawn(&mut Dice::new(seed, 0));
        let history = written(&calls);
        let (verdict, [_, lost, _]) = checked(&history);
        assert_eq!(verdict != "violated", has_order(&calls, &[]), "seed {seed}\n{history}");
        assert!(lost == 0 || verdict == "violated", "seed {seed}\n{history}");
        verdicts.push(verdict);
    }
    assert_both_occur(&verdicts);
}
