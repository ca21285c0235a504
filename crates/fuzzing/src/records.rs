//! Structure-aware mutation: inserts, removes, swaps and copies operations, changes single fields, and joins two inputs
//! between operations.

use highwater_base::dice::Dice;

/// Maximum number of operations that one step removes or copies.
const RUN_MAX: u32 = 6;
/// Bytes of an operation: its kind and three arguments.
const RECORD: usize = 4;

/// A fuzz input that has a byte for each setting, and four for each operation.
#[derive(Clone, Debug)]
pub struct Records<const SETTINGS: usize> {
    /// The numbers of the configuration.
    pub settings: [u8; SETTINGS],
    /// The operations. A last byte of 0 should mean a fresh value.
    pub records: Vec<[u8; RECORD]>,
    /// Number of kinds of operations.
    pub kinds: u32,
}

impl<const SETTINGS: usize> Records<SETTINGS> {
    /// Makes one random change, or sometimes several.
    #[must_use]
    pub fn mutated(mut self, dice: &mut Dice) -> Self {
        loop {
            self.change(dice);
            if dice.chance(2, 3) {
                return self;
            }
        }
    }

    /// Joins the beginning of this input and the end of another.
    #[must_use]
    pub fn crossed(mut self, other: &Self, dice: &mut Dice) -> Self {
        self.records.truncate(self.place(dice));
        self.records.extend_from_slice(&other.records[other.place(dice)..]);
        self
    }

    fn change(&mut self, dice: &mut Dice) {
        match dice.below(16) {
            0..5 => self.insert(dice),
            5..8 => {
                let run = self.run(dice);
                self.records.drain(run);
            }
            8..10 => {
                if let Some(last) = self.records.len().checked_sub(1) {
                    let [one, other] = [0; 2].map(|_| dice.below(last as u32 + 1) as usize);
                    self.records.swap(one, other);
                }
            }
            10..12 => {
                let run = self.records[self.run(dice)].to_vec();
                let place = self.place(dice);
                self.records.splice(place..place, run);
            }
            12..15 if self.records.is_empty() => self.insert(dice),
            12..15 => {
                let place = dice.below(self.records.len() as u32) as usize;
                let field = dice.below(RECORD as u32) as usize;
                let value = if field == 0 { dice.below(self.kinds) as u8 } else { small(dice) };
                self.records[place][field] = value;
            }
            _ => {
                let field = dice.below(SETTINGS as u32) as usize;
                self.settings[field] = small(dice);
            }
        }
    }

    fn insert(&mut self, dice: &mut Dice) {
        for _ in 0..dice.pick(&[1, 1, 1, 2, 3]) {
            let place = self.place(dice);
            // Usually a fresh value, because distinct values identify their writes.
            let last = if dice.chance(1, 8) { small(dice) } else { 0 };
            self.records
                .insert(place, [dice.below(self.kinds) as u8, small(dice), small(dice), last]);
        }
    }

    fn place(&self, dice: &mut Dice) -> usize {
        dice.below(self.records.len() as u32 + 1) as usize
    }

    /// A random range of at most [`RUN_MAX`] operations.
    fn run(&self, dice: &mut Dice) -> std::ops::Range<usize> {
        let start = self.place(dice);
        let length = 1 + dice.below(RUN_MAX) as usize;
        start..self.records.len().min(start + length)
    }
}

/// Usually a very small number, because most edge cases involve small numbers.
fn small(dice: &mut Dice) -> u8 {
    let end = dice.pick(&[2, 2, 3, 4, 5, 8, 33]);
    dice.below(end) as u8
}
