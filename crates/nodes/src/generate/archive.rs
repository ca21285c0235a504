//! The places that guided runs have reached, each with the shortest known way, as in Go-Explore (Ecoffet and others,
//! Nature 2021).

use super::guided::{Leg, Visit};
use super::places::{Family, Place};
use highwater_base::dice::Dice;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

/// One run in this number begins anew.
const NEW_ONE_IN: u32 = 10;

/// A run goes on from the best of so many random places.
const CANDIDATES: usize = 16;

/// Going on from a place makes it as common as so many visits do.
const VISITS_PER_CHOICE: u64 = 8;

/// A new way to a window replaces the known one, unless it is so many steps longer than the shortest.
const DETOUR: u32 = 8;

#[derive(Default)]
pub(super) struct Archive {
    /// By family, so that one with many places does not crowd out the others.
    known: [Vec<Known>; Family::COUNT],
    /// The way to a panic, which the next run checks.
    panic: Option<Leg>,
    numbers: HashMap<Place, usize, BuildHasherDefault<Unhashed>>,
}

struct Known {
    way: Leg,
    steps: u32,
    /// How common the place is.
    visits: u64,
}

impl Archive {
    pub fn learn(&mut self, sequence: u64, Visit { place, scout, scenes, steps }: Visit) {
        let is_window = place.is_some_and(|it| it.family() == Family::Window as usize);
        let way =
            Leg { sequence, scout, scenes: scenes.into(), cut: if is_window { steps } else { 0 } };
        let Some(place) = place else {
            self.panic.get_or_insert(way);
            return;
        };
        let all = &mut self.known[place.family()];
        let number = *self.numbers.entry(place).or_insert(all.len());
        let Some(known) = all.get_mut(number) else {
            return all.push(Known { way, steps, visits: VISITS_PER_CHOICE });
        };
        // A window says little about the state. So a common one is worth trying too, and its shortest way may be a dead end.
        known.visits += u64::from(!is_window);
        if steps < known.steps + if is_window { DETOUR } else { 0 } {
            (known.way, known.steps) = (way, steps.min(known.steps));
        }
    }

    /// The way to a place that is rare and near; `None` for a new beginning.
    pub fn choose(&mut self, dice: &mut Dice) -> Option<Leg> {
        if self.panic.is_some() {
            return self.panic.take();
        }
        let mut families = vec![Family::State, Family::Request, Family::Message, Family::Message];
        if !self.known[Family::Window as usize].is_empty() {
            families.extend([Family::Window; 12]);
        }
        let optional = [Family::Voters, Family::Lease].into_iter();
        families.extend(optional.filter(|&family| !self.known[family as usize].is_empty()));
        let family = dice.pick(&families);
        let all = &mut self.known[family as usize];
        if all.is_empty() || dice.chance(1, NEW_ONE_IN) {
            return None;
        }
        let candidates = (0..CANDIDATES).map(|_| dice.below(all.len() as u32) as usize);
        let cost =
            |it: &Known| it.visits.saturating_mul((u64::from(it.steps) + 4).saturating_pow(2));
        let best = candidates.min_by_key(|&number| cost(&all[number]))?;
        all[best].visits += VISITS_PER_CHOICE;
        Some(all[best].way)
    }
}

/// A place is a digest already.
#[derive(Default)]
struct Unhashed(u64);

impl Hasher for Unhashed {
    fn finish(&self) -> u64 {
        self.0 ^ self.0 >> 32
    }

    fn write(&mut self, _bytes: &[u8]) {
        unreachable!("a place is one word")
    }

    fn write_u64(&mut self, word: u64) {
        self.0 = word;
    }
}
