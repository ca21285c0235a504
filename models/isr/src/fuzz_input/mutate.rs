//! Mutates the operations of inputs instead of their bytes.

use super::{NUMBERS, OPERATIONS_MAX, RECORD, encode, header_size, numbers, parts, scenario};
use crate::{Generator, Operation, Rules, Settings};
use arbitrary::Unstructured;
use highwater_base::dice::Dice;
use highwater_engine::search::Source;

type Input = highwater_fuzzing::Records<NUMBERS>;

/// One in so many mutants is a run of a search. Its operations fit each other, which small changes take long to achieve.
const GENERATED_ONE_IN: u32 = 2;

/// A mutant of `bytes` with at most `max_size` bytes and these `rules`. Invalid bytes are first replaced by an input
/// without operations.
pub fn mutant(bytes: &[u8], max_size: usize, rules: Rules, dice: &mut Dice) -> Vec<u8> {
    if dice.chance(1, GENERATED_ONE_IN)
        && let Some(input) = generated(rules, dice)
    {
        return canonical(input, max_size, rules);
    }
    let input = split(bytes);
    let with_arbitrary_parts =
        if dice.chance(1, 4) { with_arbitrary_parts(&input, dice) } else { None };
    canonical(with_arbitrary_parts.unwrap_or_else(|| input.mutated(dice)), max_size, rules)
}

/// A run as a search draws it. `None` if it does not fit into an input.
fn generated(rules: Rules, dice: &mut Dice) -> Option<Input> {
    let generator = Generator { rules, ..Generator::default() };
    let scenario = generator.draw(dice.below(u32::MAX).into(), 0, Vec::new());
    Some(split(&encode(&scenario).ok()?))
}

/// Inserts a few arbitrary operations, or replaces the whole configuration. They reach the large numbers that changes
/// of single fields do not. `None` if the result does not fit into an input.
fn with_arbitrary_parts(input: &Input, dice: &mut Dice) -> Option<Input> {
    let random: [u8; 32] = std::array::from_fn(|_| dice.below(256) as u8);
    let mut random = Unstructured::new(&random);
    let mut scenario = scenario(super::settings(input.settings, Rules::default()), &input.records);
    if dice.chance(1, 8) {
        scenario.model.settings = random.arbitrary().ok()?;
    } else {
        let position = dice.below(scenario.operations.len() as u32 + 1) as usize;
        for _ in 0..=dice.below(4) {
            scenario.operations.insert(position, random.arbitrary().ok()?);
        }
    }
    // Decoding fits the nodes of the operations to the configuration.
    Some(split(&encode(&scenario).ok()?))
}

/// Joins the beginning of one input and the end of another.
pub fn cross(one: &[u8], other: &[u8], max_size: usize, rules: Rules, dice: &mut Dice) -> Vec<u8> {
    canonical(split(one).crossed(&split(other), dice), max_size, rules)
}

fn split(bytes: &[u8]) -> Input {
    let (settings, records) = match parts(bytes) {
        Ok(parts) => (parts.numbers, parts.records.to_vec()),
        Err(_) => (numbers(&Settings::DEFAULTS).unwrap_or_default(), Vec::new()),
    };
    Input { settings, records, kinds: Operation::NAMES.len() as u32 }
}

/// The canonical encoding under `rules`, in at most `max_size` bytes.
fn canonical(mut input: Input, max_size: usize, rules: Rules) -> Vec<u8> {
    let room = max_size.saturating_sub(header_size(rules));
    input.records.truncate(OPERATIONS_MAX.min(room / RECORD));
    // A decoded input can always be encoded.
    encode(&scenario(super::settings(input.settings, rules), &input.records)).unwrap_or_default()
}
