//! The checker agrees with a search through all orders, after every answer.

use super::*;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;

struct Call {
    request: Request,
    began: usize,
    answer: Option<(usize, Answer)>,
}

/// Whether the calls that are `left` can follow `log` in some order that begins with the `committed` values.
fn fits(calls: &[Call], left: u32, log: &mut Vec<Value>, committed: &[Value]) -> bool {
    let open = || calls.iter().enumerate().filter(|&(number, _)| left >> number & 1 == 1);
    let Some(deadline) = open().filter_map(|(_, call)| Some(call.answer.as_ref()?.0)).min() else {
        return true;
    };
    open().filter(|(_, call)| call.began < deadline).any(|(number, call)| {
        let before = log.len();
        let is_possible = match (call.request, call.answer.as_ref().map(|(_, answer)| answer)) {
            (_, Some(Answer::Refused)) | (Request::Read(_), None) => true,
            (Request::Write(value), _) => {
                log.push(value);
                committed.get(before).is_none_or(|&next| next == value)
            }
            (_, Some(Answer::Value(value))) => log.last() == value.as_ref(),
            (_, answer) => answer == Some(&Answer::Log(log.clone())),
        };
        let fits = is_possible && fits(calls, left & !(1 << number), log, committed);
        log.truncate(before);
        fits
    })
}

/// A read's answer: mostly a prefix of one order of the values, sometimes anything.
fn draw_read(order: &[Value], is_log: bool, dice: &mut Dice) -> Answer {
    let mut values = order[..order.len().saturating_sub(dice.pick(&[0, 0, 0, 1, 2]))].to_vec();
    if dice.chance(1, 6) {
        values.insert(
            dice.below(values.len() as u32 + 1) as usize,
            Value::new(dice.below(4) as usize),
        );
    }
    if dice.chance(1, 6) && !values.is_empty() {
        values.remove(dice.below(values.len() as u32) as usize);
    }
    if is_log { Answer::Log(values) } else { Answer::Value(values.last().copied()) }
}

/// Returns the kind of the history's violation, if it has one.
fn compare(logs_in_two: u32, commits: bool, dice: &mut Dice) -> Option<&'static str> {
    let mut checker = Linearizability::default();
    let mut calls = Vec::<Call>::new();
    let mut order = Vec::new();
    let mut committed = Vec::new();
    for time in 0..22 {
        let is_refused = |value| {
            calls.iter().any(|call| {
                call.request == Request::Write(value)
                    && matches!(call.answer, Some((_, Answer::Refused)))
            })
        };
        let next =
            order.iter().copied().find(|&value| !committed.contains(&value) && !is_refused(value));
        if let Some(value) = next
            && commits
            && dice.chance(1, 3)
        {
            committed.push(value);
            let checked = checker.commit(value);
            assert_eq!(
                checked.is_ok(),
                fits(&calls, (1 << calls.len()) - 1, &mut Vec::new(), &committed),
                "{checker:?}"
            );
            if let Err(evidence) = checked {
                return Some(evidence.kind());
            }
        }
        let open: Vec<_> = (0..calls.len()).filter(|&call| calls[call].answer.is_none()).collect();
        if calls.len() < 9 && (open.is_empty() || dice.chance(1, 2)) {
            let mut request = Request::Read(Read(time as u16));
            if dice.chance(1, 2) {
                let value = Value::new(order.len());
                order.insert(order.len().saturating_sub(dice.pick(&[0, 0, 1])), value);
                request = Request::Write(value);
            }
            checker.ask(request);
            calls.push(Call { request, began: time, answer: None });
        } else if !open.is_empty() {
            let call = &mut calls[dice.pick(&open)];
            let answer = match call.request {
                Request::Write(value) if committed.contains(&value) => Answer::Done,
                _ if dice.chance(1, 10) => Answer::Refused,
                Request::Write(_) => Answer::Done,
                Request::Read(_) => draw_read(&order, dice.chance(logs_in_two, 2), dice),
            };
            let checked = checker.answer(call.request, &answer);
            call.answer = Some((time, answer));
            assert_eq!(
                checked.is_ok(),
                fits(&calls, (1 << calls.len()) - 1, &mut Vec::new(), &committed),
                "{checked:?} {checker:?}"
            );
            if let Err(evidence) = checked {
                return Some(evidence.kind());
            }
        }
    }
    None
}

#[test]
fn verdicts_are_those_of_a_search_through_all_orders() {
    for (logs_in_two, commits, kinds) in [(0, false, 3), (1, false, 6), (2, false, 6), (1, true, 7)]
    {
        let results = seeds(sized(5000, 20_000))
            .map(|seed| compare(logs_in_two, commits, &mut Dice::new(seed, 0)));
        let results: std::collections::BTreeSet<_> = results.collect();
        // Clean histories occur, and every kind of violation.
        assert_eq!(results.len(), 1 + kinds, "{results:?}");
    }
}
