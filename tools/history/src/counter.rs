//! Checks counters whose clients always add the same number, in O(n log n).
//!
//! Each add is one step, so a sum shows how many steps precede a read. Step `k` must come after the call of every read
//! that found fewer than `k` steps, and before the return of every read that found `k` or more. This is its time
//! window. Any add can be step `k` if it can take effect in this window, between its own call and return. Windows of
//! later steps never start or end earlier, so each step takes the open add that returns first (earliest deadline
//! first).

use crate::error::Problem;
use crate::object::{Call, Model, Objects, Returned};
use crate::operation::Operation;
use crate::verdict::Verdict;
use highwater_base::sort;
use std::cmp::{Reverse, max, min};
use std::collections::BinaryHeap;

/// Number of alternative results that are tried for an impossible read.
const COULD_BE_MAX: usize = 20;

/// Checks the history of one counter. `None` if clients add different numbers.
///
/// # Errors
/// If an operation does not exist for counters: its line, and the reason.
pub(super) fn decide(operations: &[Operation]) -> Result<Option<Verdict>, Problem> {
    let mut objects = Objects::new();
    let mut acts = Vec::new();
    let mut step = None;
    for operation in operations {
        let act = objects.act(Model::Counter, operation);
        let Some(act) = act.map_err(|why| (operation.lines.0, why))? else { continue };
        if let Call::Add(number) = act
            && *step.get_or_insert(number) != number
        {
            return Ok(None);
        }
        acts.push((operation, act));
    }
    let step = step.unwrap_or(1);
    let spans = acts.iter().map(|(operation, act)| {
        let found = match act {
            // A sum that is not a multiple of the step is impossible.
            Call::Find(Returned::Sum(sum)) => {
                let steps = sum.checked_div(step).filter(|steps| steps * step == *sum);
                Some(steps.and_then(|steps| steps.try_into().ok()).unwrap_or(usize::MAX))
            }
            _ => None,
        };
        let returned = operation.returned.unwrap_or(usize::MAX);
        Span { found, called: operation.called, returned }
    });
    let spans: Vec<_> = spans.collect();
    let Some((place, could_be)) = misplaced(&spans) else {
        return Ok(Some(Verdict::Linearizable));
    };
    let sum = |steps: usize| (steps as i128 * i128::from(step)).to_string();
    let could_be = match could_be[..] {
        [least, .., most] if could_be.len() > COULD_BE_MAX => {
            vec![format!("{} to {}", sum(least), sum(most))]
        }
        _ => could_be.into_iter().map(sum).collect(),
    };
    let operation = Box::new(acts[place].0.clone());
    Ok(Some(Verdict::Violated { operation, could_be, order: Vec::new() }))
}

/// An add or a read. Its moments are indices of events, so no two are equal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Span {
    /// How many steps a read found; `None` for an add of one step.
    found: Option<usize>,
    called: usize,
    /// [`usize::MAX`] if it has not returned.
    returned: usize,
}

/// The index of the first read that no order explains, and its possible results. `None` if all reads are explained.
fn misplaced(spans: &[Span]) -> Option<(usize, Vec<usize>)> {
    if is_linearizable(spans, usize::MAX, None) {
        return None;
    }
    // A history stays impossible when more operations return, so bisection finds the first impossible read.
    let reads = spans.iter().enumerate().filter(|(_, span)| span.found.is_some());
    let mut reads: Vec<_> = reads.map(|(place, span)| (span.returned, place)).collect();
    reads.sort_unstable();
    let first = reads.partition_point(|(end, _)| is_linearizable(spans, end + 1, None));
    let (end, place) = reads[first];
    let before = |is_it: &dyn Fn(&Span) -> bool| {
        spans.iter().filter(|span| span.found.is_none() && is_it(span)).count()
    };
    let least = before(&|span| span.returned < spans[place].called);
    let most = before(&|span| span.called < end);
    let mut could_be: Vec<_> = (least..=most).collect();
    if could_be.len() <= COULD_BE_MAX {
        could_be.retain(|found| is_linearizable(spans, end + 1, Some((place, *found))));
    }
    Some((place, could_be))
}

/// Whether all operations that returned before event `end` can be ordered. `instead` replaces the result of one read.
fn is_linearizable(spans: &[Span], end: usize, instead: Option<(usize, usize)>) -> bool {
    let reads = spans.iter().enumerate().filter(|(_, span)| span.returned < end);
    let mut adds: Vec<_> = spans.iter().filter(|span| span.found.is_none()).collect();
    // The time window of each step, and one for all later steps.
    let (mut windows, mut steps) = (vec![(0, usize::MAX); adds.len() + 2], 0);
    for (place, span) in reads {
        let Some(found) = span.found else { continue };
        let found = instead.filter(|(it, _)| *it == place).map_or(found, |(_, found)| found);
        if found > adds.len() {
            return false;
        }
        windows[found].1 = min(windows[found].1, span.returned);
        windows[found + 1].0 = max(windows[found + 1].0, span.called);
        steps = max(steps, found);
    }
    windows.truncate(steps + 2);
    for step in 1..windows.len() {
        windows[step].0 = max(windows[step].0, windows[step - 1].0);
    }
    for step in (1..windows.len()).rev() {
        windows[step - 1].1 = min(windows[step - 1].1, windows[step].1);
    }
    sort::by_number(&mut adds, |span| span.called);
    let mut adds = adds.into_iter().peekable();
    let mut open = BinaryHeap::new();
    for &(start, last) in &windows[1..=steps] {
        while let Some(add) = adds.next_if(|add| add.called < last) {
            open.push(Reverse(if add.returned < end { add.returned } else { usize::MAX }));
        }
        // Take the add that ends first. It must end within the window or later.
        let Some(Reverse(returned)) = open.pop() else { return false };
        if returned < start || start > last {
            return false;
        }
    }
    let (start, _) = windows[steps + 1];
    let left = open.into_iter().map(|Reverse(returned)| returned);
    left.chain(adds.map(|add| add.returned)).all(|returned| returned > start)
}
