//! Random transactions of appends and reads, against brute force.

use crate::brute_force::{Call, Outcome, assert_both_occur, final_span, has_order, span, written};
use crate::checked::file;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_history::{Isolation, account_transactions};
use serde_json::{Value, json};

type Lists = [Vec<Value>; 3];

/// The steps of a transaction: whether each appends, its list, and its value.
fn steps(steps: &Value) -> impl Iterator<Item = (bool, usize, &Value)> {
    let steps = steps.as_array().unwrap().iter();
    steps.map(|step| (step[0] == "append", step[1].as_u64().unwrap() as usize, &step[2]))
}

/// Runs a transaction alone. Returns its steps with the results of its reads.
fn run(input: &Value, lists: &mut Lists) -> Value {
    let done = steps(input).map(|(is_append, list, value)| {
        lists[list].extend(is_append.then(|| value.clone()));
        if is_append { json!(["append", list, value]) } else { json!(["r", list, lists[list]]) }
    });
    done.collect()
}

/// Whether a transaction can commit next. `versions` has the initial lists, and the lists after each commit.
fn can_commit(call: &Call, versions: &[Lists], level: Isolation) -> bool {
    let mut latest = versions[versions.len() - 1].clone();
    let reads = |snapshot: &Lists| run(&call.input, &mut snapshot.clone()) == call.output;
    match level {
        _ if call.outcome == Outcome::Info => true,
        Isolation::Serializable | Isolation::StrictSerializable => reads(&latest),
        // Of two concurrent writers of a list, only the first commits.
        Isolation::SnapshotIsolation => versions.iter().any(|snapshot| {
            let mut appends = steps(&call.input).filter(|(is_append, ..)| *is_append);
            reads(snapshot) && appends.all(|(_, list, _)| snapshot[list] == latest[list])
        }),
        // Each read returns any committed version, or one of the transaction's own.
        Isolation::ReadCommitted | Isolation::ReadUncommitted => {
            let mut versions = versions.to_vec();
            steps(&call.output).all(|(is_append, list, value)| {
                latest[list].extend(is_append.then(|| value.clone()));
                versions.push(latest.clone());
                is_append || versions.iter().any(|lists| Some(&lists[list]) == value.as_array())
            })
        }
    }
}

fn is_allowed(calls: &[Call], level: Isolation) -> bool {
    let step = |versions: &Vec<Lists>, call: &Call| {
        let mut lists = versions[versions.len() - 1].clone();
        run(&call.input, &mut lists);
        can_commit(call, versions, level).then(|| [&versions[..], &[lists]].concat())
    };
    let calls: Vec<_> = calls.iter().filter(|call| call.outcome != Outcome::Fail).collect();
    has_order(&calls, &vec![Lists::default()], level == Isolation::StrictSerializable, &step)
}

/// A history of a database whose transactions may read old versions, and ignore conflicts.
fn drawn(dice: &mut Dice) -> Vec<Call> {
    let (lists, lag) = (dice.within(&(1..=3)), dice.pick(&[1, 2, 4]));
    let (mut versions, mut calls) = (vec![Lists::default()], Vec::new());
    let call =
        |input, output, outcome, span| Call { f: "txn", key: 0, input, output, outcome, span };
    for number in 0..dice.within(&(2..=5)) {
        let step = |place| match (dice.chance(1, 2), dice.below(lists)) {
            (true, list) => json!(["append", list, number * 10 + place]),
            (false, list) => json!(["r", list, null]),
        };
        let input: Value = (0..=number % 2 + lists).map(step).collect();
        let mut latest = versions[versions.len() - 1].clone();
        let snapshot = (versions.len() - 1).saturating_sub(dice.below(lag) as usize);
        let (output, outcome) =
            (run(&input, &mut versions[snapshot].clone()), Outcome::drawn(dice));
        if outcome.takes_effect(dice) {
            run(&input, &mut latest);
            versions.push(latest);
        }
        calls.push(call(input, output, outcome, span(number, dice)));
    }
    if dice.chance(1, 2) {
        let input: Value = (0..lists).map(|list| json!(["r", list, null])).collect();
        let output = run(&input, &mut versions.pop().unwrap());
        calls.push(call(input, output, Outcome::Ok, final_span(0)));
    }
    calls
}

/// Changes an outcome, or the result of a read.
fn corrupt(calls: &mut [Call], dice: &mut Dice) {
    let call = &mut calls[dice.below(calls.len() as u32) as usize];
    let steps = call.output.as_array_mut().unwrap();
    let step = dice.below(steps.len() as u32) as usize;
    let Some(found) = steps[step][2].as_array_mut() else {
        call.outcome = dice.pick(&[Outcome::Ok, Outcome::Fail, Outcome::Info]);
        return;
    };
    let place = dice.below(found.len() as u32 + 1) as usize;
    match dice.below(4) {
        0 => found.truncate(place),
        1 if place < found.len() => drop(found.remove(place)),
        2 if place + 1 < found.len() => found.swap(place, place + 1),
        _ => found.insert(place, json!(dice.below(4) * 10 + dice.below(3))),
    }
}

#[test]
fn transactions_are_never_clean_or_violated_against_brute_force() {
    let mut verdicts = Isolation::ALL.map(|_| Vec::new());
    for seed in seeds(sized(600, 3_000)) {
        let dice = &mut Dice::new(seed, 0);
        let mut calls = drawn(dice);
        (0..dice.pick(&[0, 0, 1, 2])).for_each(|_| corrupt(&mut calls, dice));
        let history = written(&calls);
        let file = file(&history);
        for (level, verdicts) in Isolation::ALL.into_iter().zip(&mut verdicts) {
            let (report, account) = account_transactions(file.path(), level, &|| true).unwrap();
            let (verdict, is_allowed) = (report.verdict(), is_allowed(&calls, level));
            let case = || format!("{level:?}, seed {seed}\n{history}{}", report.to_text());
            // Dirty reads have no simple rule, so the weakest level must only allow what the next one does.
            if is_allowed || level > Isolation::ReadUncommitted {
                assert_eq!(verdict != "violated", is_allowed, "{}", case());
            }
            assert!(account.unwrap().lost == 0 || !is_allowed, "{}", case());
            verdicts.push(verdict);
        }
    }
    for verdicts in &verdicts {
        assert_both_occur(verdicts);
    }
}
