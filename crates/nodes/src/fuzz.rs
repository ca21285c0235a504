//! Fuzz inputs: a byte for the initial state, then four for each step.
//!
//! They are the step's kind, its node, and in two bytes its index among the possible steps of that kind at that node.
//! So a mutation changes one step, and the later ones keep their meaning.

use crate::step::{self, OPTIONAL};
use crate::world::{Effects, Simulator, World};
use crate::{Node, Nodes, Step};
use highwater_base::dice::Dice;
use highwater_engine::bytes::Codec;
use highwater_engine::model::{Kind, Model, Operation, Outcome};
use highwater_engine::run::{Scenario, caught};
use highwater_fuzzing::Records;

/// Maximum number of steps in an input; the rest is ignored.
const STEPS_MAX: usize = 1024;

/// A step's first byte is taken modulo this. The low values name a kind each; the rest mean deliveries and timeouts.
const CODES: usize = 3 * OPTIONAL.start;

fn kind_of(simulator: Simulator<'_>, code: u8) -> Kind {
    match code as usize % CODES {
        kind if kind < OPTIONAL.start || kind < OPTIONAL.end && simulator.declares(Kind(kind)) => {
            Kind(kind)
        }
        code if code % 6 == 0 => step::TIMEOUT,
        _ => step::DELIVER,
    }
}

fn split(bytes: &[u8]) -> Records<1> {
    let (start, records) = bytes.split_first().unwrap_or((&0, &[]));
    let records = records.as_chunks().0.iter().copied().take(STEPS_MAX).collect();
    Records { settings: [*start], records, kinds: CODES as u32 }
}

/// Mutates whole steps of a fuzz input, for `libfuzzer_sys::fuzz_mutator!`. Returns the new size.
pub fn mutate(data: &mut [u8], size: usize, max_size: usize, seed: u32) -> usize {
    let input = split(&data[..size]).mutated(&mut Dice::new(seed.into(), 0));
    let bytes = [&input.settings[..], input.records.as_flattened()].concat();
    let size = bytes.len().min(max_size).min(data.len());
    data[..size].copy_from_slice(&bytes[..size]);
    size
}

pub(crate) struct StepBytes;

/// The possible steps of a kind at the node with index `place` or, if it has none, at the next node that has some.
fn candidates<N: Node>(
    model: &Nodes<N>,
    world: &World,
    kind: Kind,
    place: usize,
    steps: &mut Vec<Step>,
) {
    let (setup, hosts) = (&model.setup, model.setup.hosts());
    steps.clear();
    world.offer_kind(model.simulator(), kind, steps);
    let distance =
        |step: &Step| step.node().map(|node| (setup.place(node) + hosts - place % hosts) % hosts);
    let nearest = steps.iter().map(distance).min();
    steps.retain(|step| Some(distance(step)) == nearest);
    world.add_choices(model.simulator(), steps, 0);
}

impl<N: Node> Codec<Nodes<N>> for StepBytes {
    fn decode(&self, model: &Nodes<N>, bytes: &[u8]) -> Result<Scenario<Nodes<N>>, String> {
        let Records { settings: [start], records, .. } = split(bytes);
        let started = [start.into(), 0]
            .into_iter()
            .find_map(|start| Some((start, model.start(start)?.world)));
        let (start, mut world) = started.ok_or("the model has no initial state")?;
        let (mut operations, mut steps) = (Vec::new(), Vec::new());
        for [code, node, low, high] in records {
            let kind = match kind_of(model.simulator(), code) {
                step::DELIVER if world.simulation.is_some() => step::TICK,
                kind => kind,
            };
            candidates(model, &world, kind, node.into(), &mut steps);
            if steps.is_empty() {
                continue;
            }
            let step =
                steps.swap_remove(usize::from(u16::from_le_bytes([low, high])) % steps.len());
            let outcome =
                caught(|| world.apply(model.simulator(), &step, &mut Effects::default(), None));
            operations.push(step);
            // Running the scenario reports a panic or a limit.
            if outcome != Ok(Outcome::Applied(())) {
                break;
            }
        }
        Ok(Scenario { model: model.clone(), start, operations })
    }

    fn encode(&self, scenario: &Scenario<Nodes<N>>) -> Result<Vec<u8>, String> {
        let Scenario { model, start, operations } = scenario;
        let mut world = model.start(*start).ok_or("it has no such initial state")?.world;
        let mut bytes =
            vec![u8::try_from(*start).map_err(|_| "its initial state does not fit into a byte")?];
        if operations.len() > STEPS_MAX {
            return Err(format!("it has more than {STEPS_MAX} operations"));
        }
        let mut steps = Vec::new();
        for (step, number) in operations.iter().zip(1..) {
            let place = step.node().map_or(0, |node| model.setup.place(node));
            candidates(model, &world, step.kind(), place, &mut steps);
            let mut effects = Effects::default();
            let outcome = caught(|| world.apply(model.simulator(), step, &mut effects, None));
            if outcome.as_ref().is_ok_and(Outcome::is_refused) {
                continue;
            }
            let step = effects.into_offered(step.clone());
            let index = steps
                .iter()
                .position(|offered| *offered == step)
                .and_then(|it| u16::try_from(it).ok());
            let index = index
                .ok_or_else(|| format!("operation {number} is not offered: {}", step.in_words()))?;
            bytes.extend([step.kind().0 as u8, place as u8].into_iter().chain(index.to_le_bytes()));
            if outcome.is_err() {
                break;
            }
        }
        Ok(bytes)
    }
}
