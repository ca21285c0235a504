//! Takes fingerprints to those who store them, and brings their answers back: first among workers, then among the
//! threads of a worker. Each receives its fingerprints in the order of the lists, so of two equal ones the first is
//! new, however the work is divided.

use crate::explore::fingerprint::Fingerprint;
use highwater_base::parallel;

/// Lists of fingerprints, each sorted by the part that they belong to.
pub(super) struct Routed<'l, P> {
    lists: &'l [Vec<Fingerprint>],
    part_of: P,
    /// For each list: its fingerprints by part, and the position at which each part ends.
    sorted: Vec<(Vec<Fingerprint>, Vec<usize>)>,
}

impl<'l, P: Fn(Fingerprint) -> usize + Sync> Routed<'l, P> {
    pub(super) fn new(lists: &'l [Vec<Fingerprint>], parts: usize, part_of: P) -> Self {
        let sorted = parallel::map(lists.len(), |number| {
            let (list, mut free) = (&lists[number], vec![0; parts]);
            for &one in list {
                free[part_of(one)] += 1;
            }
            let mut before = 0;
            for free in &mut free {
                before += std::mem::replace(free, before);
            }
            let mut sorted = list.clone();
            for &one in list {
                let free = &mut free[part_of(one)];
                sorted[*free] = one;
                *free += 1;
            }
            (sorted, free)
        });
        Self { lists, part_of, sorted }
    }

    /// The fingerprints of a part, in order.
    pub(super) fn of(&self, part: usize) -> Vec<Fingerprint> {
        let lists =
            self.sorted.iter().map(|(sorted, ends)| &sorted[start_of(part, ends)..ends[part]]);
        lists.collect::<Vec<_>>().concat()
    }

    /// The answer for each fingerprint of each list. `replies` has the answers of each part, in order.
    pub(super) fn answers(&self, replies: &[Vec<bool>]) -> Vec<Vec<bool>> {
        let mut next = vec![0; replies.len()];
        let starts = self.sorted.iter().map(|(_, ends)| {
            let starts = next.clone();
            for (part, next) in next.iter_mut().enumerate() {
                *next += ends[part] - start_of(part, ends);
            }
            starts
        });
        parallel::map_mut(&mut starts.collect::<Vec<_>>(), |number, next| {
            let mut answers = vec![false; self.lists[number].len()];
            for (answer, &one) in answers.iter_mut().zip(&self.lists[number]) {
                let part = (self.part_of)(one);
                *answer = replies[part][next[part]];
                next[part] += 1;
            }
            answers
        })
    }
}

fn start_of(part: usize, ends: &[usize]) -> usize {
    part.checked_sub(1).map_or(0, |before| ends[before])
}
