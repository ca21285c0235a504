//! The paths to the last two levels, where no worker has the whole tree.
//!
//! A worker holds the paths to the states that it has found. It sends each of them once, to the worker that expands it.

use crate::explore::error::Result;
use crate::explore::paths::Paths;
use crate::explore::wire::read_all;
use crate::explore::worker_group::WorkerGroup;
use highwater_base::parallel;
use highwater_base::sort;
use std::collections::VecDeque;
use std::ops::Range;

/// This worker's blocks of paths, in the order of their states.
#[derive(Default)]
pub(super) struct LocalPaths {
    /// Those of the level that is expanded, as far as they are still needed.
    level: VecDeque<Paths>,
    next: VecDeque<Paths>,
    bytes: usize,
}

impl LocalPaths {
    /// Adds blocks to the next level.
    pub(super) fn add(&mut self, blocks: Vec<Paths>) {
        for block in blocks.into_iter().filter(|block| !block.states.is_empty()) {
            self.bytes += block.bytes();
            self.next.push_back(block);
        }
    }

    /// Drops the blocks that have only states before number `end`.
    pub(super) fn forget(&mut self, end: usize) {
        let done = self.level.partition_point(|block| block.states.end <= end);
        self.bytes -= self.level.drain(..done).map(|block| block.bytes()).sum::<usize>();
    }

    /// Goes on to the next level.
    pub(super) fn advance(&mut self) {
        self.forget(usize::MAX);
        std::mem::swap(&mut self.level, &mut self.next);
    }

    pub(super) const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Cuts the paths to `states` into pieces, and deals them out to the workers. Returns this worker's share.
    pub(super) fn deal(
        &self,
        workers: &WorkerGroup<'_>,
        states: &Range<usize>,
        piece: usize,
    ) -> Result<Vec<Paths>> {
        let number_of = |state: usize| (state - states.start) / piece;
        let mut cuts = Vec::new();
        let pieces = states.len().div_ceil(piece);
        for block in self.level.iter().take_while(|block| block.states.start < states.end) {
            let shared = block.states.start.max(states.start)..block.states.end.min(states.end);
            if !shared.is_empty() {
                let numbers = number_of(shared.start)..=number_of(shared.end - 1);
                cuts.extend(numbers.map(|number| (block, number)));
            }
        }
        let parts = parallel::map(cuts.len(), |cut| {
            let (block, number) = cuts[cut];
            let start = states.start + number * piece;
            block.cut(&(start..states.end.min(start + piece)))
        });
        let mut parcels = vec![Vec::new(); workers.size];
        for (part, (_, number)) in parts.iter().zip(cuts) {
            part.write(&mut parcels[workers.worker_of(number, pieces)]);
        }
        let mut parts = read_all(&workers.exchange(parcels)?, Paths::read);
        sort::by_number(&mut parts, |part| part.states.start);
        let mut share: Vec<Paths> = Vec::new();
        for part in parts {
            match share.last_mut() {
                Some(last) if last.states.len() < piece => last.append(&part),
                _ => share.push(part),
            }
        }
        Ok(share)
    }
}
