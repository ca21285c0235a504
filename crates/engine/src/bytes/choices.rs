//! Bytes as choices: each byte is the index of an offered operation. Works for any model.

use crate::bytes::Codec;
use crate::model::{Model, Outcome};
use crate::run::{Scenario, caught};
use arbitrary::{Arbitrary, Error, Unstructured};

/// Maximum number of operations in an input; the rest is ignored.
const OPERATIONS_MAX: usize = 4096;

/// Encodes a scenario as choices. The first byte selects an initial state, if there are several. Each further byte
/// selects one of the offered operations. A choice among more than 256 takes two bytes. Refused operations are skipped,
/// so that every input does something.
#[derive(Clone, Copy, Debug, Default)]
pub struct Choices;

/// Number of bytes that encode one of `choices`.
const fn width(choices: usize) -> usize {
    match choices {
        0 | 1 => 0,
        2..=256 => 1,
        _ => 2,
    }
}

/// Takes bytes from the front.
struct Bytes<'b>(&'b [u8]);

impl Bytes<'_> {
    /// Takes the next choice; `None` if no bytes are left.
    fn choose(&mut self, choices: usize) -> Option<usize> {
        let (taken, rest) = self.0.split_at_checked(width(choices))?;
        self.0 = rest;
        let number = taken.iter().fold(0, |number, &byte| number << 8 | usize::from(byte));
        Some(number % choices.max(1))
    }
}

/// Appends a choice.
fn put(bytes: &mut Vec<u8>, choice: usize, choices: usize) -> Result<(), String> {
    let choice = u16::try_from(choice)
        .map_err(|_| format!("choice {choice} does not fit into two bytes"))?;
    let all = choice.to_be_bytes();
    bytes.extend(&all[all.len() - width(choices)..]);
    Ok(())
}

impl<M: Model> Codec<M> for Choices {
    fn decode(&self, model: &M, bytes: &[u8]) -> Result<Scenario<M>, String> {
        let mut bytes = Bytes(bytes);
        let mut initial: Vec<_> = model.initial().into_iter().collect();
        let start = bytes.choose(initial.len()).ok_or("it is empty")?;
        if initial.is_empty() {
            return Err("the model has no initial state".into());
        }
        let mut state = initial.swap_remove(start);
        let mut offered = Vec::new();
        let mut operations = Vec::new();
        while operations.len() < OPERATIONS_MAX {
            offered.clear();
            model.offer(&state, &mut offered);
            // Even a single offered operation takes a byte, so that the length of the input limits the run.
            let is_over = offered.is_empty() || bytes.0.is_empty();
            let Some(choice) = bytes.choose(offered.len().max(2)).filter(|_| !is_over) else {
                break;
            };
            let operation = offered.swap_remove(choice % offered.len());
            let before = model.facts().refusal_changes_state.then(|| state.clone());
            match caught(|| model.apply(&mut state, &operation)) {
                Ok(Outcome::Applied(_)) => operations.push(operation),
                Ok(Outcome::Refused(_)) => state = before.unwrap_or(state),
                // The operation that ends the run is kept, so that running the scenario reports why it ended.
                Ok(Outcome::Halted(_)) | Err(_) => {
                    operations.push(operation);
                    break;
                }
            }
        }
        Ok(Scenario { model: model.clone(), start, operations })
    }

    fn encode(&self, scenario: &Scenario<M>) -> Result<Vec<u8>, String> {
        let Scenario { model, start, operations } = scenario;
        let mut bytes = Vec::new();
        put(&mut bytes, *start, model.initial().into_iter().count())?;
        let mut state = model.start(*start).ok_or("it has no such initial state")?;
        let mut offered = Vec::new();
        for (operation, number) in operations.iter().zip(1..) {
            let mut after = state.clone();
            let outcome = caught(|| model.apply(&mut after, operation));
            if outcome.as_ref().is_ok_and(Outcome::is_refused) {
                if model.facts().refusal_changes_state {
                    return Err(format!("operation {number} is refused"));
                }
                // A refused operation has no effect, so it is left out.
                continue;
            }
            offered.clear();
            model.offer(&state, &mut offered);
            let place = offered.iter().position(|other| other == operation);
            let place = place.ok_or_else(|| {
                format!(
                    "operation {number} is not offered: {}",
                    model.operation_in_words(operation)
                )
            })?;
            put(&mut bytes, place, offered.len().max(2))?;
            if outcome.is_err() {
                break;
            }
            state = after;
        }
        Ok(bytes)
    }
}

/// Makes a scenario usable as the input of a fuzz target, or as a part of it.
impl<'b, M: Model + Default> Arbitrary<'b> for Scenario<M> {
    fn arbitrary(bytes: &mut Unstructured<'b>) -> Result<Self, Error> {
        let bytes = bytes.bytes(bytes.len())?;
        Choices.decode(&M::default(), bytes).map_err(|_| Error::NotEnoughData)
    }
}
