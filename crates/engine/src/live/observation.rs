//! The result of expanding a state: the liveness conditions that hold in the state, and its outgoing steps. The state's
//! successors have no index in the graph yet. Each result is saved as bytes, so that a run can be resumed.

use crate::live::store::Identity;

/// Observations of some consecutive states.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Piece {
    pub states: Vec<StateRecord>,
    /// The steps of all states, in order.
    pub steps: Vec<StepRecord>,
}

/// Observations of one state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct StateRecord {
    /// Bits of the conditions: see [`condition_bits`](super::promise::condition_bits).
    pub conditions: u64,
    /// Whether it lies beyond the model's bounds.
    pub is_cut: bool,
    /// The end of its steps in [`Piece::steps`]: the index after the last one.
    pub steps: usize,
}

/// A step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct StepRecord {
    pub to: Identity,
    pub operation: u32,
    /// Like [`Edge::fair`](super::graph::Edge::fair).
    pub fair: u64,
    /// Whether a limit ends the run after this step, so that later steps are unknown.
    pub is_halted: bool,
}

impl Piece {
    /// The observations of a state, if present: its conditions, whether it lies beyond the bounds, and its steps.
    pub(super) fn of(&self, state: usize) -> Option<(u64, bool, &[StepRecord])> {
        let &StateRecord { conditions, is_cut, steps: end } = self.states.get(state)?;
        let begin = state.checked_sub(1).map_or(0, |before| self.states[before].steps);
        Some((conditions, is_cut, &self.steps[begin..end]))
    }

    /// Appends the encoding: identities in full, all other numbers in a variable length, because most are small.
    pub(super) fn write(&self, bytes: &mut Vec<u8>) {
        let mut begin = 0;
        for &StateRecord { conditions, is_cut, steps: end } in &self.states {
            put(bytes, conditions);
            put(bytes, (end - begin) as u64 * 2 + u64::from(is_cut));
            for &StepRecord { to, operation, fair, is_halted } in &self.steps[begin..end] {
                bytes.extend(to.to_le_bytes());
                put(bytes, u64::from(operation) * 2 + u64::from(is_halted));
                put(bytes, fair);
            }
            begin = end;
        }
    }

    /// Decodes one or several pieces. `None` if the bytes are something else.
    pub(super) fn read(mut bytes: &[u8]) -> Option<Self> {
        let mut piece = Self::default();
        while !bytes.is_empty() {
            let conditions = take(&mut bytes)?;
            let steps = take(&mut bytes)?;
            for _ in 0..steps / 2 {
                let (to, rest) = bytes.split_first_chunk()?;
                bytes = rest;
                let operation = take(&mut bytes)?;
                piece.steps.push(StepRecord {
                    to: Identity::from_le_bytes(*to),
                    operation: (operation / 2).try_into().ok()?,
                    fair: take(&mut bytes)?,
                    is_halted: operation % 2 != 0,
                });
            }
            piece.states.push(StateRecord {
                conditions,
                is_cut: steps % 2 != 0,
                steps: piece.steps.len(),
            });
        }
        Some(piece)
    }
}

fn put(bytes: &mut Vec<u8>, number: u64) {
    leb128::write::unsigned(bytes, number).expect("a vector takes any bytes");
}

/// Reads a number that [`put`] has written.
fn take(bytes: &mut &[u8]) -> Option<u64> {
    leb128::read::unsigned(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_observations_are_detected() {
        let step = |to, fair| StepRecord { to, operation: 300, fair, is_halted: fair == 1 };
        let piece = Piece {
            states: vec![
                StateRecord { conditions: u64::MAX, is_cut: false, steps: 2 },
                StateRecord { conditions: 0, is_cut: true, steps: 2 },
                StateRecord { conditions: 127, is_cut: false, steps: 3 },
            ],
            steps: vec![step(u128::MAX, 1), step(0, u64::MAX), step(1 << 77, 128)],
        };
        let mut bytes = Vec::new();
        piece.write(&mut bytes);
        assert_eq!(Piece::read(&bytes), Some(piece));
        assert_eq!(Piece::read(&bytes[..bytes.len() - 1]), None);
        assert_eq!(Piece::read(&[255; 20]), None);
    }
}
