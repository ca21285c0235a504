//! Fuzz inputs: perhaps a [`header`], a byte for the initial state, then four for each step.
//!
//! They are the step's kind, its node, and in two bytes its index among the possible steps of that kind at that node.
//! So a mutation changes one step, and the later ones keep their meaning.

mod draft;
mod header;

use crate::interface::step::{self, OPTIONAL};
use crate::world::{Effects, Simulator, World};
use crate::{Node, Nodes, Step, generate};
use draft::{Draft, Record, drafted};
use highwater_base::dice::Dice;
use highwater_engine::bytes::Codec;
use highwater_engine::model::{Kind, Model, Operation, Outcome};
use highwater_engine::run::{Scenario, caught};
use highwater_engine::search::SequenceOptions;
use highwater_engine::watch::{is_trailed, watched};
use highwater_fuzzing::{Records, variant};
use std::borrow::Cow;

/// Maximum number of steps in an input; the rest is ignored.
const STEPS_MAX: usize = 1024;

/// One in so many mutations changes single steps. Only those cut links, pause nodes and lose messages.
const BLIND_ONE_IN: u32 = 5;

/// One in so many of the other mutations begins a new run in another configuration, if inputs have parameters.
const RECONFIGURED_ONE_IN: u32 = 6;

/// A mutant ends with the stress that a search gives to one of so many first sequences.
const STRESS_SEQUENCES: u32 = 1024;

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

/// Mutates whole steps of a fuzz input, without regard to the model. Returns the new size.
fn mutate_blindly(data: &mut [u8], size: usize, max_size: usize, seed: u32) -> usize {
    let (header, run) = header::split(&data[..size]);
    let mutant = split(run).mutated(&mut Dice::new(seed.into(), 0));
    store(header.to_vec(), &mutant, data, max_size)
}

impl<N: Node> Nodes<N> {
    /// Lets each fuzz input store its parameters. [`Nodes::mutate`] then draws them as a search does: one of
    /// [`Nodes::with_configurations`], and a test of the progress that the model claims. The fuzz target must use that
    /// mutator, since a change of single bytes could choose any value. Inputs without parameters keep their meaning.
    #[must_use]
    pub const fn with_fuzzed_parameters(mut self) -> Self {
        self.search.fuzzes_parameters = true;
        self
    }

    /// Mutates a fuzz input of this model, for `libfuzzer_sys::fuzz_mutator!`. Usually it cuts the run, and continues
    /// as a search would. Returns the new size.
    ///
    /// Under `cargo fuzz`, a mutant ends with a step that does not end, so that libFuzzer's `-timeout` saves it.
    pub fn mutate(&self, data: &mut [u8], size: usize, max_size: usize, seed: u32) -> usize {
        let mut dice = Dice::new(seed.into(), 1);
        if dice.chance(1, BLIND_ONE_IN) {
            return mutate_blindly(data, size, max_size, seed);
        }
        let target = variant(self);
        let (mut model, mut run) =
            header::read(&target, &data[..size]).unwrap_or((Cow::Borrowed(&target), &[]));
        if self.search.fuzzes_parameters {
            // The target reports a node that panics at its start.
            let draw = |dice: &mut Dice| caught(|| generate::configuration(&target, dice));
            if dice.chance(1, RECONFIGURED_ONE_IN)
                && let Ok(drawn) = watched(|| "the start of a node".into(), || draw(&mut dice))
            {
                model = Cow::Owned(drawn);
                run = &[];
            }
            let sequence = dice.below(STRESS_SEQUENCES).into();
            let stress = self.claims.stress().of_sequence(model.spec(), &dice, sequence);
            model.to_mut().set_stress(stress);
        } else if header::is_used(self) && dice.chance(1, RECONFIGURED_ONE_IN) {
            // The input may be one whose controller never fails.
            model = Cow::Borrowed(&target);
            run = &[];
        }
        let header = if header::is_used(self) { header::of(&model) } else { Vec::new() };
        let mut input = split(run);
        let longest = (*self.search.lengths.end()).min(STEPS_MAX as u32);
        // Half of the longest run of a search is kept at most, and half is new.
        let kept = dice.below((input.records.len() as u32).min(longest / 2) + 1);
        input.records.truncate(kept as usize);
        let room = max_size.saturating_sub(header.len() + 1) / size_of::<Record>();
        let (model, prefix) = (model.into_owned(), input.clone());
        input.records = drafted(room.min(STEPS_MAX), move |draft| {
            continue_run(&model, &prefix, draft, dice);
        });
        store(header, &input, data, max_size)
    }
}

/// Writes the steps of `prefix` into the draft, and then scenes.
fn continue_run<N: Node>(
    model: &Nodes<N>,
    prefix: &Records<1>,
    draft: &Draft,
    mut dice: Dice,
) -> Option<()> {
    let (scenario, mut world) = played(model, prefix, &|record| draft.push(record))?;
    let length = dice.within(&model.search.lengths).div_ceil(2);
    let options = SequenceOptions { operations: length..=length, ..SequenceOptions::default() };
    let last = scenario.operations.last().and_then(Step::node);
    let mut next = generate::continuation(model.simulator(), &options, last, dice);
    let mut steps = Vec::new();
    loop {
        let mut step = next(&world)?;
        let kind = step.kind();
        let host_index = step.node().map_or(0, |node| model.setup.host_index(node));
        // Listing the choices of a step runs its node too.
        draft.push([kind.0 as u8, host_index as u8, 0, 0])?;
        candidates(model.simulator(), &world, kind, host_index, &mut steps);
        draft.pop();
        // A search draws any byte as a choice, and longer waits than an input has.
        let choice = step.choice_mut().map_or(0, std::mem::take);
        let is_alike = |&index: &usize| {
            let mut other = steps[index].clone();
            other.choice_mut().map(std::mem::take);
            other == step
        };
        let alike: Vec<_> = (0..steps.len()).filter(is_alike).collect();
        let index = alike.get(usize::from(choice) % alike.len().max(1)).copied();
        let Some(index) = index.or(steps.len().checked_sub(1)) else { continue };
        let [low, high] = u16::try_from(index).ok()?.to_le_bytes();
        draft.push([kind.0 as u8, host_index as u8, low, high])?;
        world.apply(model.simulator(), &steps[index], &mut Effects::default(), None);
    }
}

/// Copies the bytes that fit, and returns their number.
fn store(header: Vec<u8>, run: &Records<1>, data: &mut [u8], max_size: usize) -> usize {
    let mut bytes = header;
    bytes.extend(run.settings);
    bytes.extend(run.records.as_flattened());
    let size = bytes.len().min(max_size).min(data.len());
    data[..size].copy_from_slice(&bytes[..size]);
    size
}

pub(crate) struct StepBytes;

/// The possible steps of a kind at the node with index `host_index` or, if it has none, at the next node that has some.
fn candidates(
    simulator: Simulator<'_>,
    world: &World,
    kind: Kind,
    host_index: usize,
    steps: &mut Vec<Step>,
) {
    let setup = simulator.setup;
    let hosts = simulator.hosts();
    steps.clear();
    world.offer_kind(simulator, kind, steps);
    let distance = |step: &Step| {
        step.node().map(|node| (setup.host_index(node) + hosts - host_index % hosts) % hosts)
    };
    let nearest = steps.iter().map(distance).min();
    steps.retain(|step| Some(distance(step)) == nearest);
    world.add_choices(simulator, steps, 0);
}

/// The run of an input, and its last state. `announce` gets each record before its step, and may end the run.
fn played<N: Node>(
    model: &Nodes<N>,
    input: &Records<1>,
    announce: &dyn Fn(Record) -> Option<()>,
) -> Option<(Scenario<Nodes<N>>, World)> {
    let started = [input.settings[0].into(), 0]
        .into_iter()
        .find_map(|start| Some((start, model.start(start)?)));
    let (start, mut cluster) = started?;
    let mut operations = Vec::new();
    let mut steps = Vec::new();
    for &record in &input.records {
        announce(record)?;
        let [code, node, low, high] = record;
        let kind = match kind_of(model.simulator(), code) {
            step::DELIVER if cluster.world.simulation.is_some() => step::TICK,
            kind => kind,
        };
        candidates(model.simulator(), &cluster.world, kind, node.into(), &mut steps);
        if steps.is_empty() {
            continue;
        }
        let step = steps.swap_remove(usize::from(u16::from_le_bytes([low, high])) % steps.len());
        let outcome = caught(|| cluster.apply(model, &step, &mut Effects::default(), None));
        operations.push(step);
        // Running the scenario reports a panic or a limit.
        if outcome != Ok(Outcome::Applied(())) {
            break;
        }
    }
    Some((Scenario { model: model.clone(), start, operations }, cluster.world))
}

impl<N: Node> Codec<Nodes<N>> for StepBytes {
    fn decode(&self, model: &Nodes<N>, bytes: &[u8]) -> Result<Scenario<Nodes<N>>, String> {
        let (model, run) = header::read(model, bytes)?;
        let play = || played(&model, &split(run), &|_| Some(()));
        // The trail covers the steps, but not the listing of their choices.
        let played =
            if is_trailed() { watched(|| "a step of a fuzz input".into(), play) } else { play() };
        Ok(played.ok_or("the model has no initial state")?.0)
    }

    fn encode(&self, scenario: &Scenario<Nodes<N>>) -> Result<Vec<u8>, String> {
        let Scenario { model, start, operations } = scenario;
        let mut world = model.start(*start).ok_or("it has no such initial state")?.world;
        let mut bytes = if header::is_used(model) { header::of(model) } else { Vec::new() };
        bytes.push(u8::try_from(*start).map_err(|_| "its initial state does not fit into a byte")?);
        if operations.len() > STEPS_MAX {
            return Err(format!("it has more than {STEPS_MAX} operations"));
        }
        let mut steps = Vec::new();
        for (step, number) in operations.iter().zip(1..) {
            let host_index = step.node().map_or(0, |node| model.setup.host_index(node));
            candidates(model.simulator(), &world, step.kind(), host_index, &mut steps);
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
            bytes.extend(
                [step.kind().0 as u8, host_index as u8].into_iter().chain(index.to_le_bytes()),
            );
            if outcome.is_err() {
                break;
            }
        }
        Ok(bytes)
    }
}
