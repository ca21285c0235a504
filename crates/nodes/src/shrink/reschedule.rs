//! Shrinks a run by other schedules, as `DEMi` does (Scott and others, NSDI 2016).
//!
//! A run from which no step can be removed may still take a detour: one more election, or a longer way for an entry. So
//! this is a local search. It changes the run at random, and goes on with any result that fails alike and, once its
//! needless steps are gone, is no longer.

use crate::interface::step;
use crate::world::{Simulator, World};
use crate::{Id, Node, Nodes, Step};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_engine::run::{Phase, Run};
use highwater_engine::search::shrink::Target;
use highwater_invariants::Selection;

/// The search gives up after `EFFORT` × length² steps without an improvement. Real code gets an eighth of that.
const EFFORT: usize = 400;

/// The effort grows with a run's length only up to this.
const LONG: usize = 40;

/// Draws the next step of a run.
type Next<'n> = &'n mut dyn FnMut(&World) -> Option<Step>;

/// See [`Shrinking::rescheduled`](highwater_engine::search::shrink::Shrinking::rescheduled).
pub(crate) fn shorter<N: Node>(
    model: &Nodes<N>,
    (start, steps): (usize, &[Step]),
    target: &Target,
    proceed: &mut dyn FnMut() -> bool,
) -> Option<Vec<Step>> {
    // A failing recovery takes a thousand steps, and trimming takes the square of the length.
    if target.phase != Phase::Operations || steps.len() > 4 * LONG {
        return None;
    }
    let failing = |next: Next<'_>| {
        let mut run = Run::new(model, start, Selection::of(&[target.property]));
        let mut taken = Vec::new();
        run.watch_for_panics(false);
        while run.failures().is_empty() && !run.is_halted() {
            let step = next(&run.state().world)?;
            if !run.apply(&step).is_refused() {
                taken.push(step);
            }
        }
        (Target::of(run.failures().first()?) == *target).then_some(taken)
    };
    let simulator = model.simulator();
    let dice = Dice::new(0, 0);
    Search { simulator, failing: &failing, dice, spent: 0, candidates: Vec::new() }
        .run(steps, proceed)
}

struct Search<'s> {
    simulator: Simulator<'s>,
    /// The steps of a run up to the violation, without refused ones; `None` if it has none.
    failing: &'s dyn Fn(Next<'_>) -> Option<Vec<Step>>,
    dice: Dice,
    /// Number of steps since the run has last become shorter.
    spent: usize,
    candidates: Vec<Step>,
}

/// The steps of a run; `None` stands for a new one.
type Plan = Vec<Option<Step>>;

impl Search<'_> {
    fn run(&mut self, given: &[Step], proceed: &mut dyn FnMut() -> bool) -> Option<Vec<Step>> {
        let mut best = self.play(given.iter().cloned().map(Some).collect(), false)?;
        let effort = if self.simulator.replica.is_replayed { EFFORT / 8 } else { EFFORT };
        while self.spent < effort * best.len().min(LONG).pow(2) && proceed() {
            let plan = self.changed(&best);
            let is_loose = self.dice.chance(1, 2);
            let Some(mut other) = self.play(plan, is_loose) else { continue };
            // Most runs of the same length have only changed their order.
            if other.len() > best.len() || self.dice.chance(1, 16) {
                other = self.trimmed(other);
            }
            if other.len() < best.len() {
                self.spent = 0;
            }
            if other.len() <= best.len() {
                best = other;
            }
        }
        (best.len() < given.len()).then_some(best)
    }

    /// Removes single steps, each with those that cannot happen without it.
    fn trimmed(&mut self, mut steps: Vec<Step>) -> Vec<Step> {
        let mut index = steps.len();
        while index > 0 {
            index -= 1;
            let mut plan: Plan = steps.iter().cloned().map(Some).collect();
            plan.remove(index);
            if let Some(shorter) = self.play(plan, false) {
                steps = shorter;
                index = index.min(steps.len());
            }
        }
        steps
    }

    /// Removes, inserts or moves some steps, or gives them to another node, up to three times. Adds a few at the end.
    fn changed(&mut self, steps: &[Step]) -> Plan {
        let dice = &mut self.dice;
        let nodes = self.simulator.nodes as u32;
        let mut plan: Plan = steps.iter().cloned().map(Some).collect();
        let mut at = 0;
        for round in 0..=dice.below(3) {
            if plan.is_empty() {
                break;
            }
            if round == 0 || dice.chance(1, 2) {
                at = dice.below(plan.len() as u32) as usize;
            }
            at = at.min(plan.len() - 1);
            let most = dice.pick(&[1, 2, 4, 12]);
            let end = plan.len().min(at + 1 + dice.below(most) as usize);
            match dice.below(5) {
                0 | 1 => drop(plan.drain(at..end)),
                2 => drop(plan.splice(at..at, (0..=dice.below(3)).map(|_| None))),
                3 => {
                    let moved: Plan = plan.drain(at..end).collect();
                    let to = dice.below(plan.len() as u32 + 1) as usize;
                    plan.splice(to..to, moved);
                }
                _ => {
                    let pair = [(); 2].map(|()| Id::new(dice.below(nodes) as usize));
                    let part = match dice.below(3) {
                        0 => 0..at,
                        1 => at..end,
                        _ => at..plan.len(),
                    };
                    plan[part].iter_mut().flatten().for_each(|step| step.swap_nodes(pair));
                }
            }
        }
        plan.extend((0..dice.below(9)).map(|_| None));
        plan
    }

    /// Runs a plan. If `is_loose`, a new step takes the place of a delivery whose message is missing.
    fn play(&mut self, plan: Plan, is_loose: bool) -> Option<Vec<Step>> {
        self.spent += plan.len() + 1;
        let mut plan = plan.into_iter();
        let failing = self.failing;
        let mut next = |world: &World| {
            plan.find_map(|planned| match planned {
                None => self.new_step(world),
                Some(step) => fitted(self.simulator, world, step)
                    .or_else(|| is_loose.then(|| self.new_step(world))?),
            })
        };
        caught(|| failing(&mut next)).ok()?
    }

    /// Mostly a delivery, and mostly of a recent message.
    fn new_step(&mut self, world: &World) -> Option<Step> {
        let Self { simulator, dice, candidates, .. } = self;
        candidates.clear();
        let wire = &world.shared.wire;
        if dice.chance(5, 8) {
            let recent = wire.len().saturating_sub(dice.pick(&[2, 4, usize::MAX]));
            let ready = wire.messages().skip(recent).filter(|&it| world.can_deliver(simulator, it));
            candidates.extend(ready.map(|it| world.delivery(it)));
        }
        if candidates.is_empty() {
            let kinds = [
                step::TIMEOUT,
                step::TIMEOUT,
                step::TIMEOUT,
                step::TICK,
                step::WRITE,
                step::READ,
                step::ACT,
                step::RESTART,
                step::CRASH,
            ];
            world.offer_kind(*simulator, dice.pick(&kinds), candidates);
        }
        let mut step = candidates.get(dice.below(candidates.len() as u32) as usize)?.clone();
        simulator.draw_choice(&mut step, dice);
        Some(step)
    }
}

/// Adapts a step to this state, by resolving its message or renumbering its request; `None` if that is impossible.
fn fitted(simulator: Simulator<'_>, world: &World, mut step: Step) -> Option<Step> {
    if step.message_mut().is_some() {
        return world.resolved(&simulator, &step);
    }
    let clients = &world.shared.clients;
    step.renumber(|| clients.next_value(), || clients.next_read())?;
    Some(step)
}
