//! Checks registers whose values identify their writes, in O(n log n).
//!
//! A write and the reads of its value form a group. The *zone* of a group is the time between its first return and its
//! last call. If that return precedes that call, the register must have the value during the whole zone, which is then
//! called *lasting*. Otherwise it must have the value only at some moment in the zone. The history is linearizable if
//! no two lasting zones overlap, and no other zone lies within a lasting one (Gibbons and Korach, "Testing shared
//! memories", 1997).

use crate::error::Problem;
use crate::object::{Call, Model, Objects, Returned};
use crate::operation::Operation;
use crate::verdict::Verdict;
use highwater_base::sort;
use serde_json::Value;
use std::cmp::{max, min};

/// Checks the history of one register. `None` if its values do not identify their writes, or if it has operations other
/// than reads and writes.
///
/// # Errors
/// If the model lacks an operation: its line, and the reason.
pub(super) fn decide(
    operations: &[Operation],
    model: Model,
    initial: &Value,
) -> Result<Option<Verdict>, Problem> {
    let mut objects = Objects::new();
    let (mut spans, mut places) = (Vec::new(), Vec::new());
    for (place, operation) in operations.iter().enumerate() {
        let act = objects.act(model, operation).map_err(|why| (operation.lines.0, why))?;
        let (value, is_read) = match act {
            None => continue,
            Some(Call::Write(value)) => (value, false),
            Some(Call::Find(Returned::One(value))) => (value, true),
            Some(_) => return Ok(None),
        };
        // Moment 0 precedes all events.
        let returned = operation.returned.map_or(usize::MAX, |returned| returned + 1);
        spans.push(Span { value, is_read, called: operation.called + 1, returned });
        places.push(place);
    }
    let Some(register) = Register::new(spans, objects.value(initial)) else { return Ok(None) };
    let Some(Misplaced { span, could_be, order }) = register.misplaced() else {
        return Ok(Some(Verdict::Linearizable));
    };
    Ok(Some(Verdict::Violated {
        operation: Box::new(operations[places[span]].clone()),
        could_be: could_be.into_iter().map(|value| objects.value_in_words(value)).collect(),
        order: order.into_iter().map(|span| operations[places[span]].lines).collect(),
    }))
}

/// A write, or a read that found a value. Its moments are event numbers plus one, so no two are equal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Span {
    value: u32,
    is_read: bool,
    called: usize,
    /// [`usize::MAX`] if it has not returned.
    returned: usize,
}

/// The write of a value and all reads of it.
#[derive(Clone, Copy, Debug)]
struct Zone {
    value: u32,
    first_return: usize,
    last_call: usize,
}

impl Zone {
    const fn is_forward(&self) -> bool {
        self.first_return < self.last_call
    }

    fn start(&self) -> usize {
        min(self.first_return, self.last_call)
    }
}

/// A register's history.
struct Register {
    spans: Vec<Span>,
    /// The initial value. It counts as a write at moment 0.
    initial: u32,
    /// For each value, whether it is ever read.
    is_read: Vec<bool>,
}

/// A read that cannot be placed.
struct Misplaced {
    /// Its index. It is the first one: all operations that returned before it can be ordered.
    span: usize,
    /// The possible values of the register when it returned.
    could_be: Vec<u32>,
    /// A possible order of those operations.
    order: Vec<usize>,
}

impl Register {
    /// `None` if a read returned a value that was written twice, so its write is unknown. The initial value counts as
    /// written.
    fn new(spans: Vec<Span>, initial: u32) -> Option<Self> {
        let values = spans.iter().map(|span| span.value).max().unwrap_or(0).max(initial);
        let mut is_read = vec![false; values as usize + 1];
        for span in spans.iter().filter(|span| span.is_read) {
            is_read[span.value as usize] = true;
        }
        let mut is_written = vec![false; values as usize + 1];
        is_written[initial as usize] = true;
        for span in spans.iter().filter(|span| !span.is_read) {
            let value = span.value as usize;
            if std::mem::replace(&mut is_written[value], true) && is_read[value] {
                return None;
            }
        }
        Some(Self { spans, initial, is_read })
    }

    /// The first read that cannot be placed; `None` if there is none.
    fn misplaced(&self) -> Option<Misplaced> {
        if self.is_linearizable_before(usize::MAX) {
            return None;
        }
        // A history stays impossible when more operations return, so bisection finds the first impossible read.
        let returns = self.spans.iter().enumerate().filter(|(_, span)| span.returned < usize::MAX);
        let mut returns: Vec<_> = returns.map(|(place, span)| (span.returned, place)).collect();
        returns.sort_unstable();
        let first = returns.partition_point(|(end, _)| self.is_linearizable_before(end + 1));
        let (end, span) = returns[first];
        Some(Misplaced { span, could_be: self.last_values(end), order: self.order(end) })
    }

    fn is_linearizable_before(&self, end: usize) -> bool {
        let Some(zones) = self.zones(end) else { return false };
        let (mut lasting, others): (Vec<_>, Vec<_>) = zones.iter().partition(|it| it.is_forward());
        sort::by_number(&mut lasting, |zone: &Zone| zone.first_return);
        let overlap = lasting.windows(2).any(|pair| pair[1].first_return < pair[0].last_call);
        let is_within = |zone: &Zone| {
            let later = lasting.partition_point(|it| it.first_return < zone.last_call);
            later > 0 && zone.first_return < lasting[later - 1].last_call
        };
        !overlap && !others.iter().any(is_within)
    }

    /// The zones of all operations before a moment. Operations that have not returned by then can take effect later.
    /// `None` if a value was read before it was written.
    fn zones(&self, end: usize) -> Option<Vec<Zone>> {
        const NONE: Zone = Zone { value: 0, first_return: usize::MAX, last_call: 0 };
        let mut read = vec![NONE; self.is_read.len()];
        let mut zones = Vec::new();
        let returned = |span: &Span| if span.returned < end { span.returned } else { usize::MAX };
        for span in self.spans.iter().filter(|span| span.is_read && returned(span) < usize::MAX) {
            let zone = &mut read[span.value as usize];
            zone.value = span.value;
            zone.first_return = min(zone.first_return, span.returned);
            zone.last_call = max(zone.last_call, span.called);
        }
        let initial = Span { value: self.initial, is_read: false, called: 0, returned: 0 };
        for span in self.spans.iter().chain([&initial]).filter(|span| !span.is_read) {
            // Values that no read has returned yet may have been written more than once.
            let reads = std::mem::replace(&mut read[span.value as usize], NONE);
            if reads.first_return < span.called {
                return None;
            }
            let first_return = min(reads.first_return, returned(span));
            if first_return < usize::MAX {
                let last_call = max(reads.last_call, span.called);
                zones.push(Zone { value: span.value, first_return, last_call });
            }
        }
        read.iter().all(|zone| zone.first_return == usize::MAX).then_some(zones)
    }

    /// The values that the register can have at a moment, if unfinished writes have not taken effect.
    fn last_values(&self, end: usize) -> Vec<u32> {
        let zones = self.zones(end).unwrap_or_default();
        let mut calls: Vec<_> = zones.iter().map(|zone| zone.last_call).collect();
        sort::by(&mut calls, |one, other| other.cmp(one));
        let last = zones.iter().filter(|zone| {
            let is_own = calls.first() == Some(&zone.last_call);
            let others = calls.get(usize::from(is_own));
            others.is_none_or(|call| *call < zone.first_return)
        });
        let mut values: Vec<_> = last.map(|zone| zone.value).collect();
        values.sort_unstable();
        values.dedup();
        values
    }

    /// An order of all operations that returned before a moment, and of the writes whose values they read.
    fn order(&self, end: usize) -> Vec<usize> {
        let mut zones = self.zones(end).unwrap_or_default();
        sort::by_number(&mut zones, Zone::start);
        let mut starts = vec![usize::MAX; self.is_read.len()];
        for zone in &zones {
            starts[zone.value as usize] = zone.start();
        }
        let mut order = Vec::new();
        for (place, span) in self.spans.iter().enumerate() {
            let is_read = self.is_read[span.value as usize];
            let was_read = is_read && !span.is_read && starts[span.value as usize] < usize::MAX;
            if span.returned < end || was_read {
                // The write of an unread value has its own zone.
                let start = if is_read { starts[span.value as usize] } else { span.called };
                order.push((start, span.is_read, span.called, place));
            }
        }
        order.sort_unstable();
        order.into_iter().map(|(.., place)| place).collect()
    }
}
