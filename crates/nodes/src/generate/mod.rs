//! Random runs of a cluster. No strategy is best for all bugs, so the runs of a search take turns.

mod archive;
mod guided;
mod lineage;
mod places;
mod scenes;
mod steps;
mod windows;

use crate::setup::Setup;
use crate::world::{Simulator, World};
use crate::{Cluster, Id, Node, Nodes, Step, simplify};
use guided::{Continued, Script};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_engine::collections::Set;
use highwater_engine::model::{Kind, Model, run_near, starts_of};
use highwater_engine::search::{Guide, Guided, Profile, SequenceOptions, Sequences};
use highwater_invariants::MAX_NODES;
use highwater_sim::profiles;
use lineage::Lineages;
use scenes::Scenes;
use std::borrow::Cow;
use steps::Steps;

/// Draws the steps of one run.
trait Strategy {
    /// The next step, or `None` at the end.
    fn next(&mut self, world: &World) -> Option<Step>;
}

const PROFILES: &[Profile] = profiles! {
    "calm", "messages are delayed, lost and duplicated; no node fails, no link is cut",
        cut = 0, partition = 0, pause = 0, crash = 0, power_loss = 0, lose_disk = 0,
        torn_write = 0, corruption = 0, io_error = 0, uneven_power_loss = 0;
    "partitions", "nodes are cut off or pause, and come back",
        cut = 3, partition = 6, pause = 3, crash = 0, power_loss = 0, lose_disk = 0,
        torn_write = 0, corruption = 0, io_error = 0, uneven_power_loss = 0;
    "elections", "timers fire early, and many messages are lost", timeout = 32, drop = 24;
    "power-loss", "nodes crash, and lose what they had not synced",
        cut = 0, partition = 0, crash = 3, power_loss = 4, lose_disk = 3;
    "chaos", "everything at once";
    "scenes", "one thing happens, then some nodes talk until they are quiet; other messages come late";
    "guided", "scenes that continue a run which has reached a rare state";
};

/// Number of the first profiles, which are mixes of single steps.
const MIXES: usize = 5;

/// The strategy of a sequence.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Turn {
    Steps,
    Scenes,
    Guided,
}

impl Turn {
    /// The strategies of a search, in the order of its sequences.
    fn all(simulator: Simulator<'_>, options: &SequenceOptions) -> &'static [Self] {
        match options.profile.map(|profile| profile.name) {
            Some("scenes") => &[Self::Scenes],
            Some("guided") => &[Self::Guided],
            None if options.weights.is_empty() && simulator.is_slow() => {
                &[Self::Steps, Self::Scenes, Self::Guided, Self::Guided, Self::Guided]
            }
            // Weights describe single steps, and a simulation does not let scenes choose its messages.
            None if options.weights.is_empty() && simulator.factories.simulation.is_none() => {
                &[Self::Steps, Self::Scenes, Self::Guided, Self::Steps, Self::Guided]
            }
            _ => &[Self::Steps],
        }
    }
}

pub(crate) const fn weight(kind: Kind) -> u32 {
    steps::WEIGHTS[kind.0]
}

pub(crate) fn sequences<N: Node>() -> Sequences<Nodes<N>> {
    Sequences::drawn_with_fixed(PROFILES, |model, options, fixed| {
        let fewest = model.setup.fewest.filter(|_| !fixed.contains("nodes"));
        let mut starts = [0; MAX_NODES + 1];
        let mut smaller = model.clone();
        for nodes in fewest.unwrap_or(MAX_NODES).min(model.setup.nodes)..=model.setup.nodes {
            smaller.setup.nodes = nodes;
            starts[smaller.setup.nodes] = starts_of(&smaller);
        }
        let mut counting = model.clone();
        counting.setup.counts_situations = true;
        Box::new(Guided(Generator {
            model: counting,
            options: options.clone(),
            turns: Turn::all(model.simulator(), options),
            lineages: Lineages::default(),
            starts,
            fewest,
            draws_seed: model.setup.seeds > 0 && !fixed.contains("system_seed"),
        }))
    })
}

/// A run that resembles the given one.
pub(crate) fn near<N: Node>(model: &Nodes<N>, given: (usize, &[Step]), index: u64) -> Vec<Step> {
    let options = SequenceOptions { operations: u32::MAX..=u32::MAX, ..Default::default() };
    let mut steps = Steps::new(model.simulator(), &options, Dice::new(1, index));
    let next = &mut |cluster: &Cluster<N>| steps.next(&cluster.world);
    // New requests take the numbers of given ones.
    simplify::with_new_numbers(run_near(model, given, &mut Dice::new(0, index), next))
}

/// Draws the choice of an offered step. Sometimes it also lengthens a wait or delays an I/O error beyond what is
/// offered: code may compare its clock with any duration, and a step may make any number of writes.
#[inline]
fn vary(setup: &Setup, world: &World, mut step: Step, dice: &mut Dice) -> Step {
    match &mut step {
        Step::Wait { ticks } if dice.chance(1, 4) => {
            *ticks =
                (u16::MAX >> dice.pick(&[0, 0, 0, 1, 2, 3, 4, 6, 8])).min(world.slack_ticks(setup));
        }
        Step::IoError { after, .. } if dice.chance(1, 3) => {
            let end = dice.pick(&[8, 8, 16, 16, 64, 255]);
            *after = dice.below(end) as u8;
        }
        _ => {}
    }
    setup.draw_choice(step, dice)
}

/// The next timer of these nodes by a true clock. Each may be late by half its length, as timers of elections are.
fn next_timer(setup: &Setup, world: &World, nodes: Set<Id>, dice: &mut Dice) -> Option<Step> {
    let mut next = None;
    for node in nodes.iter().filter(|&node| world.runs(node)) {
        for (index, timer) in world.hosts[setup.place(node)].timers.set.iter().enumerate() {
            if !world.can_fire(setup, node, timer) {
                continue;
            }
            let due = timer.due + u64::from(dice.below(1 + u32::from(timer.ticks) / 2));
            next = next.filter(|&(earlier, _, _)| earlier <= due).or(Some((due, node, index)));
        }
    }
    // With clocks, a timer of another node may have to fire first.
    if next.is_none() && world.shared.clocks.is_some() && nodes != setup.all() {
        return next_timer(setup, world, setup.all(), dice);
    }
    next.map(|(_, node, index)| world.timeout(setup, node, index))
}

struct Generator<N: Node> {
    model: Nodes<N>,
    options: SequenceOptions,
    turns: &'static [Turn],
    lineages: Lineages,
    /// Number of initial states, for each number of nodes.
    starts: [usize; MAX_NODES + 1],
    /// The smallest number of nodes, if that number is drawn.
    fewest: Option<usize>,
    draws_seed: bool,
}

impl<N: Node> Generator<N> {
    fn turn(&self, index: u64) -> Turn {
        self.turns[(index % self.turns.len() as u64) as usize]
    }

    fn start(&self, model: &Nodes<N>, dice: &mut Dice) -> usize {
        let starts = self.starts[model.setup.nodes];
        if let Ok(starts) = starts.try_into() {
            return dice.below(starts) as usize;
        }
        let [high, low] = [(); 2].map(|()| u64::from(dice.below(u32::MAX)));
        (high << 32 | low) as usize % starts
    }

    /// The script of a guided sequence.
    fn script(&self, seed: u64, index: u64) -> Script {
        let is_guided = &|index| self.turn(index) == Turn::Guided;
        self.lineages.script((seed, index), self.is_slow(), is_guided, &|script| {
            let mut dice = Dice::new(seed, script.ancestor());
            let model = &*self.model(&mut dice);
            let start = self.start(model, &mut dice);
            let mut run = Continued::new(model.simulator(), &self.options, seed, script);
            // The search itself reports a panic.
            let _ = caught(|| {
                let mut cluster = Cluster::start(model, start, None)?;
                loop {
                    let step = run.next(&cluster.world)?;
                    if model.apply(&mut cluster, &step).is_halted() {
                        return Some(());
                    }
                }
            });
            run.visits
        })
    }
}

impl<N: Node> Guide<Nodes<N>> for Generator<N> {
    fn model(&self, dice: &mut Dice) -> Cow<'_, Nodes<N>> {
        let (mut model, setup) = (Cow::Borrowed(&self.model), &self.model.setup);
        if let Some(fewest) = self.fewest.filter(|&fewest| fewest < setup.nodes) {
            model.to_mut().setup.nodes =
                dice.within(&(fewest as u32..=setup.nodes as u32)) as usize;
        }
        if self.draws_seed {
            model.to_mut().setup.seed = dice.below(setup.seeds);
        }
        model
    }

    fn begin<'m>(
        &'m self,
        model: &'m Nodes<N>,
        dice: Dice,
    ) -> (usize, impl FnMut(&Cluster<N>) -> Option<Step>) {
        self.begin_sequence(model, dice, (0, 0))
    }

    fn is_slow(&self) -> bool {
        self.model.setup.is_slow()
    }

    fn ancestor(&self, seed: u64, index: u64) -> Option<u64> {
        (self.turn(index) == Turn::Guided).then(|| self.script(seed, index).ancestor())
    }

    fn begin_sequence<'m>(
        &'m self,
        model: &'m Nodes<N>,
        mut dice: Dice,
        (seed, index): (u64, u64),
    ) -> (usize, impl FnMut(&Cluster<N>) -> Option<Step>) {
        let (start, simulator, options) =
            (self.start(model, &mut dice), model.simulator(), &self.options);
        let mut strategy: Box<dyn Strategy> = match self.turn(index) {
            Turn::Steps => Box::new(Steps::new(simulator, options, dice)),
            Turn::Scenes => Box::new(Scenes::new(simulator, options, dice)),
            Turn::Guided => {
                let run = Continued::new(simulator, options, seed, self.script(seed, index));
                Box::new(run.reporting_to(&self.lineages))
            }
        };
        (start, move |cluster: &Cluster<N>| strategy.next(&cluster.world))
    }
}
