//! Uses later results to discard impossible states early, for texts and lists that only grow or are replaced as a
//! whole.

use crate::candidates::Candidate;
use crate::object::{Call, Returned, Table};
use highwater_base::sort;
use std::collections::BTreeSet;

/// Reads that have not returned yet.
pub(super) struct Lookahead {
    /// The indices of the reads; the next to return comes last.
    finds: Vec<usize>,
    around: Table<usize, Around>,
}

/// The operations that matter for the next read.
pub(super) struct Around {
    /// Writes of a text that is a prefix of the read's result; the first to return comes last.
    beginnings: Vec<usize>,
    /// Reads that return later, but may take effect earlier.
    pub(super) others: Vec<usize>,
}

/// Whether the operation reads, extends or replaces a text or list, so that looking ahead is possible.
fn keeps(act: &Call) -> bool {
    match act {
        Call::Find(found) => !matches!(found, Returned::One(_) | Returned::Sum(_)),
        Call::AppendText(_) | Call::Push(_) | Call::PutText(_) => true,
        Call::Write(_)
        | Call::Swap(..)
        | Call::Take(_)
        | Call::Drain(_)
        | Call::TakeAny
        | Call::Add(_) => false,
    }
}

impl Lookahead {
    /// `None` unless the object is a text or list that only grows or is replaced as a whole.
    pub(super) fn of(asked: &[Candidate<'_>]) -> Option<Self> {
        if !asked.iter().all(|one| keeps(&one.act)) {
            return None;
        }
        let returned = |place: &usize| asked[*place].operation.returned;
        let finds = (0..asked.len()).filter(|place| matches!(asked[*place].act, Call::Find(_)));
        let mut finds: Vec<_> = finds.filter(|place| returned(place).is_some()).collect();
        sort::by_key(&mut finds, |place| std::cmp::Reverse(returned(place)));
        Some(Self { finds, around: Table::default() })
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.finds.is_empty()
    }

    /// The next read to return that has not taken effect.
    pub(super) fn next(&self, is_done: impl Fn(usize) -> bool) -> Option<usize> {
        self.finds.iter().rev().copied().find(|place| !is_done(*place))
    }

    /// Removes a read that returns now.
    pub(super) fn pass(&mut self, place: usize) {
        self.finds.pop_if(|next| *next == place);
        self.around.remove(&place);
    }

    /// The operations that matter for a read, computed once.
    pub(super) fn around(
        &mut self,
        place: usize,
        now: usize,
        asked: &[Candidate<'_>],
        open: &BTreeSet<usize>,
        unknown: &[usize],
    ) -> &Around {
        let around = self.around.entry(place).or_insert_with(|| {
            let end = asked[place].operation.returned;
            let later = asked.partition_point(|one| one.operation.called <= now);
            let called = |place: &usize| Some(asked[*place].operation.called) < end;
            let later = (later..asked.len()).take_while(called);
            let all = open.iter().chain(unknown).copied().chain(later);
            let (mut beginnings, mut others) = (Vec::new(), Vec::new());
            for other in all {
                match (&asked[place].act, &asked[other].act) {
                    (Call::Find(Returned::Text(text, _)), Call::PutText(put)) => {
                        beginnings.extend(text.starts_with(&**put).then_some(other));
                    }
                    (_, Call::Find(_)) if asked[other].operation.returned > end => {
                        others.push(other);
                    }
                    _ => {}
                }
            }
            let returned = |place: &usize| asked[*place].operation.returned.unwrap_or(usize::MAX);
            sort::by_key(&mut beginnings, |place| std::cmp::Reverse(returned(place)));
            Around { beginnings, others }
        });
        let is_over =
            |place: &mut usize| asked[*place].operation.returned.is_some_and(|it| it < now);
        while around.beginnings.pop_if(is_over).is_some() {}
        around
    }
}

impl Around {
    /// Whether a write of a prefix of the result has not taken effect yet.
    pub(super) fn can_begin(&self, is_done: impl Fn(usize) -> bool) -> bool {
        self.beginnings.iter().rev().any(|place| !is_done(*place))
    }
}
