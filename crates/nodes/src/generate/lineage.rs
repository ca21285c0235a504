//! What guided runs learn from each other.
//!
//! They learn by generations, which are the rounds of a search: the scripts of one are chosen at once, from the visits
//! of all earlier ones. So a script depends only on the seed and its number, not on threads. The runs of a search
//! report their visits. Any that are missing, as in a shard, are repeated.

use super::archive::Archive;
use super::guided::{Leg, Script, Visit};
use highwater_base::dice::Dice;
use highwater_engine::search::{lineage_of, next_stop};
use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Number of lineages that are kept, so that a finding can be drawn again at once. A complete one takes 2 MB.
const KEPT: usize = 32;

/// Number of new scenes in a run.
const SCENES: RangeInclusive<u32> = 1..=4;

/// Number of sequences in a generation of slow runs, as in their rounds.
const SLOW_GENERATION: u64 = 64;

/// A seed, and the number of a sequence.
type Sequence = (u64, u64);

/// The latest lineages, each after its first sequence.
#[derive(Default)]
pub(super) struct Lineages(Mutex<Vec<(Sequence, Arc<Mutex<Lineage>>)>>);

#[derive(Default)]
struct Lineage {
    first: u64,
    /// One for each sequence so far.
    plans: Vec<Plan>,
    /// The sequences of the latest generation, each with its visits once they are known.
    visits: BTreeMap<u64, Option<Vec<Visit>>>,
    /// Those whose visits may be unknown.
    awaited: VecDeque<u64>,
    archive: Archive,
}

/// What a guided sequence does, in few bytes.
#[derive(Clone, Copy, Default)]
struct Plan {
    /// The leg that it continues: the place of its sequence in the lineage, its scout, and its scenes, or 0 for none.
    earlier: u32,
    scout: u8,
    scenes: u8,
    cut: u32,
    new_scenes: u8,
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Lineages {
    fn of(&self, (seed, index): Sequence) -> Arc<Mutex<Lineage>> {
        let (first, mut all) = ((seed, lineage_of(index)), locked(&self.0));
        let place = all.iter().position(|(known, _)| *known == first);
        let new = || Arc::new(Mutex::new(Lineage { first: first.1, ..Lineage::default() }));
        let lineage = place.map_or_else(new, |place| all.remove(place).1);
        all.truncate(KEPT - 1);
        all.insert(0, (first, Arc::clone(&lineage)));
        lineage
    }

    /// The script of a guided sequence. `repeat` runs an earlier one for its visits; all threads that wait take part.
    pub fn script(
        &self,
        (seed, index): Sequence,
        is_slow: bool,
        is_guided: &dyn Fn(u64) -> bool,
        repeat: &dyn Fn(Script) -> Vec<Visit>,
    ) -> Script {
        let shared = self.of((seed, index));
        let mut lineage = locked(&shared);
        while lineage.plans.len() as u64 <= index - lineage.first {
            let Some(missing) = lineage.next_missing() else {
                lineage.breed(seed, is_slow, is_guided);
                continue;
            };
            let script = lineage.script(missing);
            drop(lineage);
            let visits = repeat(script);
            lineage = locked(&shared);
            lineage.take(missing, visits);
        }
        lineage.script(index)
    }

    pub fn report(&self, sequence: Sequence, visits: Vec<Visit>) {
        locked(&self.of(sequence)).take(sequence.1, visits);
    }
}

impl Lineage {
    fn script(&self, sequence: u64) -> Script {
        let plan = |sequence: u64| self.plans[(sequence - self.first) as usize];
        let last = Leg { sequence, scout: 0, scenes: plan(sequence).new_scenes.into(), cut: 0 };
        let before = |leg: &Leg| {
            let Plan { earlier, scout, scenes, cut, .. } = plan(leg.sequence);
            let sequence = self.first + u64::from(earlier);
            (scenes > 0).then_some(Leg { sequence, scout, scenes: scenes.into(), cut })
        };
        let mut legs: Vec<_> = std::iter::successors(Some(last), before).collect();
        legs.reverse();
        Script(legs)
    }

    fn take(&mut self, sequence: u64, visits: Vec<Visit>) {
        if let Some(awaited) = self.visits.get_mut(&sequence) {
            *awaited = Some(visits);
        }
    }

    /// Each call gives another one, as long as there are several.
    fn next_missing(&mut self) -> Option<u64> {
        let mut awaited = std::iter::from_fn(|| self.awaited.pop_front());
        let missing = awaited.find(|sequence| self.visits[sequence].is_none())?;
        self.awaited.push_back(missing);
        Some(missing)
    }

    /// Learns from the latest generation, and chooses the next.
    fn breed(&mut self, seed: u64, is_slow: bool, is_guided: &dyn Fn(u64) -> bool) {
        for (sequence, visits) in std::mem::take(&mut self.visits) {
            visits.into_iter().flatten().for_each(|visit| self.archive.learn(sequence, visit));
        }
        let start = self.first + self.plans.len() as u64;
        let end = if is_slow {
            start.saturating_add(SLOW_GENERATION)
        } else {
            next_stop(start.saturating_add(1))
        };
        let mut dice = Dice::new(seed, !start);
        // The last round has the last number too.
        for sequence in (start..end).chain((end == u64::MAX).then_some(end)) {
            let mut plan = Plan::default();
            if is_guided(sequence) {
                plan.new_scenes = dice.within(&SCENES) as u8;
                if let Some(Leg { sequence, scout, scenes, cut }) = self.archive.choose(&mut dice) {
                    plan.cut = cut;
                    (plan.earlier, plan.scout, plan.scenes) =
                        ((sequence - self.first) as u32, scout, scenes as u8);
                }
                self.visits.insert(sequence, None);
                self.awaited.push_back(sequence);
            }
            self.plans.push(plan);
        }
        // Nobody learns from the last generation.
        if lineage_of(end) != self.first {
            (self.visits, self.awaited, self.archive) = Default::default();
        }
    }
}
