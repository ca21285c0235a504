//! Checks sets whose clients add elements and read the whole set, as in Jepsen's set tests. The time is proportional to
//! the size of the history.
//!
//! Elements are never removed, so reads can be ordered by size. A read takes effect after its own call, and after the
//! calls that added its elements. The history is linearizable if
//! - no read contains an element that was not added yet,
//! - each read contains every element that was acknowledged or read before this read could take effect,
//! - of two reads, one contains the other.

use crate::error::Problem;
use crate::object::Objects;
use crate::operation::Operation;
use crate::verdict::Verdict;
use std::collections::HashSet;

/// The known state of an element.
#[derive(Clone, Copy, Default)]
struct Element {
    /// The first call that adds it and was not refused.
    added: Option<usize>,
    was_refused: bool,
    is_known: bool,
    /// The last read that contains it: its index among the operations plus one.
    in_read: usize,
}

struct Sets {
    objects: Objects,
    elements: Vec<Element>,
    /// Elements with the event after which each must be present, sorted by event.
    known: Vec<(usize, u32)>,
    /// Reads of different sizes, the smallest first, each with its index among the operations.
    reads: Vec<(usize, Vec<u32>)>,
}

/// An operation on a set.
enum Call {
    Add(u32),
    Read(Vec<u32>),
}

/// Checks the history of one set, which is empty initially.
///
/// # Errors
/// If an operation is unknown: its line, and the reason.
pub(super) fn decide(operations: &[Operation]) -> Result<Verdict, Problem> {
    let mut sets = Sets {
        objects: Objects::new(),
        elements: Vec::new(),
        known: Vec::new(),
        reads: Vec::new(),
    };
    let mut returns = Vec::new();
    for (place, operation) in operations.iter().enumerate() {
        // Results of reads are checked when they return.
        if operation.f != "read"
            && let Some(Call::Add(element)) =
                sets.act(operation).map_err(|why| (operation.lines.0, why))?
        {
            sets.add(element, operation);
        }
        returns.extend(operation.returned.map(|returned| (returned, place)));
    }
    returns.sort_unstable();
    for &(now, place) in &returns {
        let operation = &operations[place];
        if operation.is_refused {
            continue;
        }
        match sets.act(operation).map_err(|why| (operation.lines.0, why))? {
            Some(Call::Add(element)) => sets.know(element, now),
            Some(Call::Read(found)) => {
                if let Some(could_be) = sets.read(operations, place, now, found) {
                    let operation = Box::new(operation.clone());
                    let (could_be, order) = (vec![could_be], Vec::new());
                    return Ok(Verdict::Violated { operation, could_be, order });
                }
            }
            None => {}
        }
    }
    Ok(Verdict::Linearizable)
}

impl Sets {
    fn act(&mut self, operation: &Operation) -> Result<Option<Call>, String> {
        let mut element = |value| {
            let element = self.objects.value(value);
            self.elements.resize(self.elements.len().max(element as usize + 1), Element::default());
            element
        };
        match (operation.f.as_str(), &operation.output) {
            ("add", _) => Ok(Some(Call::Add(element(&operation.input)))),
            ("read", None) => Ok(None),
            ("read", Some(found)) if found.is_null() => Ok(Some(Call::Read(Vec::new()))),
            ("read", Some(found)) => {
                let found =
                    found.as_array().ok_or("a read of a set must return a set or a list")?;
                // Ignore duplicates in a list.
                let mut found: Vec<_> = found.iter().map(element).collect();
                found.sort_unstable();
                found.dedup();
                Ok(Some(Call::Read(found)))
            }
            (other, _) => Err(format!("the model has no operation {other:?}")),
        }
    }

    fn add(&mut self, element: u32, operation: &Operation) {
        let element = &mut self.elements[element as usize];
        if operation.is_refused {
            element.was_refused = true;
        } else {
            let called = operation.called;
            element.added = Some(element.added.map_or(called, |added| added.min(called)));
        }
    }

    fn know(&mut self, element: u32, now: usize) {
        if !std::mem::replace(&mut self.elements[element as usize].is_known, true) {
            self.known.push((now, element));
        }
    }

    /// Checks a read that returns. If it is impossible, returns a description of the possible contents.
    fn read(
        &mut self,
        operations: &[Operation],
        place: usize,
        now: usize,
        found: Vec<u32>,
    ) -> Option<String> {
        let added = |element: &u32| self.elements[*element as usize].added;
        let early: Vec<u32> =
            found.iter().copied().filter(|it| added(it).is_none_or(|added| added > now)).collect();
        if let Some(first) = early.first() {
            let why = match self.elements[*first as usize] {
                Element { added: Some(_), .. } => "added later",
                Element { was_refused: true, .. } => "refused",
                _ => "never added",
            };
            return Some(format!("the same without {}: {why}", self.some(&early)));
        }
        // The read takes effect after its call, and after the calls that added its elements.
        let called = operations[place].called;
        let start = found.iter().filter_map(added).max().map_or(called, |last| last.max(called));
        for element in &found {
            self.elements[*element as usize].in_read = place + 1;
        }
        let is_missing = |element: &u32| self.elements[*element as usize].in_read != place + 1;
        let known = &self.known[..self.known.partition_point(|(since, _)| *since < start)];
        let missing: Vec<_> = known.iter().map(|(_, it)| *it).filter(is_missing).collect();
        if !missing.is_empty() {
            let lost = self.count_never_read(operations, now, &missing);
            let again = match lost {
                0 => "a later read has them".to_owned(),
                lost if lost == missing.len() => "no later read has them".to_owned(),
                lost => format!("no later read has {lost} of them"),
            };
            return Some(format!("also {}, known before it: {again}", self.some(&missing)));
        }
        // All earlier reads are already ordered, so compare only with the next smaller and the next larger one.
        let next = self.reads.partition_point(|(_, other)| other.len() <= found.len());
        let (before, after) = self.reads.split_at(next);
        let (smaller, larger) = (before.last(), after.first());
        let has_all =
            |one: &[u32], other: &[u32]| other.iter().all(|it| one.binary_search(it).is_ok());
        let is_beside =
            |(_, other): &&(usize, Vec<u32>)| !has_all(&found, other) && !has_all(other, &found);
        if let Some((other, _)) = smaller.filter(is_beside).or(larger.filter(is_beside)) {
            let (called, returned) = operations[*other].lines;
            return Some(format!(
                "all or none of the elements that the read in lines {called} to {returned} has and this one lacks"
            ));
        }
        let has_own_size = smaller.is_none_or(|(_, other)| other.len() < found.len());
        for element in &found {
            self.know(*element, now);
        }
        if has_own_size {
            self.reads.insert(next, (place, found));
        }
        None
    }

    /// Counts the missing elements that no later read contains.
    fn count_never_read(&mut self, operations: &[Operation], now: usize, missing: &[u32]) -> usize {
        let mut lost: HashSet<u32> = missing.iter().copied().collect();
        for operation in operations.iter().filter(|it| it.f == "read" && it.returned > Some(now)) {
            for found in operation.output.iter().filter_map(|found| found.as_array()).flatten() {
                lost.remove(&self.objects.value(found));
            }
        }
        lost.len()
    }

    /// Lists the first few elements, and counts all.
    fn some(&self, elements: &[u32]) -> String {
        let first = elements.iter().take(5).map(|it| self.objects.value_in_words(*it));
        let first = first.collect::<Vec<_>>().join(", ");
        match elements.len() {
            ..=5 => first,
            all => format!("{first} and others ({all} in all)"),
        }
    }
}
