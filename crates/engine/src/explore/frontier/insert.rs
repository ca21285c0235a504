//! Inserts successors into the table and returns the new ones in order.

use crate::explore::expand::{Expanded, Successor};
use crate::explore::fingerprint::Fingerprint;
use crate::explore::table::Table;
use highwater_base::parallel;
use std::ops::Range;

/// The new states among some successors.
pub(super) struct Inserted {
    /// Number of new children of each parent.
    pub(super) children: Vec<u16>,
    /// The new states, in the order of parents and operations.
    pub(super) states: Vec<Successor>,
    /// Visited states that were looked up again and were missing from the table. They are inserted.
    pub(super) missed: Vec<Fingerprint>,
}

/// Inserts the successors of the states in `range`.
pub(super) fn insert(table: &mut Table, pieces: &[Expanded], range: &Range<usize>) -> Inserted {
    let missed = parallel::map(pieces.len(), |piece| table.lacking(&pieces[piece].again)).concat();
    for &one in &missed {
        table.insert(one);
    }
    let of_segment = |segment: usize| pieces.iter().map(move |piece| &*piece.successors[segment]);
    let new = table.insert_all(of_segment, |one: &Successor| one.fingerprint);
    let (children, states) = by_parent(range, &new);
    Inserted { children, states, missed }
}

/// Sorts the children `new` by parent and operation. Returns the number of children of each state in `range`, and the
/// sorted children.
pub(super) fn by_parent(
    range: &Range<usize>,
    new: &[Vec<Successor>],
) -> (Vec<u16>, Vec<Successor>) {
    let place = |one: &Successor| one.parent as usize - range.start;
    let mut children = vec![0; range.len()];
    let Some(&any) = new.iter().flatten().next() else { return (children, Vec::new()) };
    for one in new.iter().flatten() {
        children[place(one)] += 1;
    }
    let mut free = Vec::with_capacity(range.len());
    let mut all = 0;
    for &number in &children {
        free.push(all);
        all += usize::from(number);
    }
    let mut ordered = vec![any; all];
    for one in new.iter().flatten() {
        let free = &mut free[place(one)];
        ordered[*free] = *one;
        *free += 1;
    }
    let mut rest = ordered.as_mut_slice();
    for &number in &children {
        let (siblings, after) = rest.split_at_mut(number.into());
        siblings.sort_unstable_by_key(|one| one.choice);
        rest = after;
    }
    (children, ordered)
}
