//! Follows a finding through code that has changed since.
//!
//! The finding's faults and requests are taken as they are. Where one of its deliveries or timeouts is not possible, a
//! renamed timer or message takes its place, or a few other steps make it possible. Which ones the new code needs is
//! unknown, so each run guesses anew. Some runs are *patient*: if a step would do nothing, they first fire one timer
//! several times, because code may count ticks.

use crate::interface::step;
use crate::world::{Effects, World};
use crate::{Answer, Cluster, Id, Node, Nodes, Step};
use highwater_base::debug_text::beginning_of;
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_engine::collections::Set;
use highwater_engine::model::{Model, Operation};
use highwater_engine::symmetry::digest;

/// For each attempt to enable a saved step, the number of steps that it may insert.
const DETOURS: [usize; 12] = [1, 1, 1, 2, 2, 2, 3, 3, 4, 4, 6, 10];
/// Maximum number of steps that are inserted eagerly after a saved step.
const EAGER_MAX: usize = 8;
/// Maximum number of times that a patient run fires one timer before a saved step, and that it tries in all.
const FIRINGS_MAX: usize = 32;
const PATIENCE: usize = 1024;

/// Draws attempt `index` at repeating `given`. Returns its steps, and the number of given steps that it had to skip.
pub(crate) fn follow<N: Node>(
    model: &Nodes<N>,
    (start, given): (usize, &[Step]),
    index: u64,
) -> (Vec<Step>, usize) {
    let known = given.iter().filter_map(label).collect();
    let dice = Dice::new(2, index);
    let patience = if index % 4 == 1 { PATIENCE } else { 0 };
    let mut follower = Follower { model, known, index, dice, patience, steps: Vec::new() };
    let mut missed = given.len();
    // After a panic, the last step is the one that causes it.
    let _ = caught(|| {
        let mut cluster = model.start(start)?;
        for step in given {
            missed -= usize::from(follower.take(&mut cluster, step));
            follower.run_ahead(&mut cluster, step);
        }
        Some(())
    });
    (follower.steps, missed)
}

/// The name of a step's timer, or the first word of its message.
fn label(step: &Step) -> Option<String> {
    match step {
        Step::Timeout { timer, .. } => Some(timer.as_str().into()),
        Step::Deliver { message, .. }
        | Step::Drop { message, .. }
        | Step::Duplicate { message, .. } => {
            let text = beginning_of(message, 64);
            text.split(|it: char| !it.is_alphabetic() && it != '_')
                .find(|it| !it.is_empty())
                .map(Into::into)
        }
        _ => None,
    }
}

const fn sender(step: &Step) -> Option<Id> {
    match *step {
        Step::Deliver { from, .. } | Step::Drop { from, .. } | Step::Duplicate { from, .. } => {
            Some(from)
        }
        _ => None,
    }
}

fn parties(step: &Step) -> Set<Id> {
    sender(step).into_iter().chain(step.node()).collect()
}

struct Follower<'m, N: Node> {
    model: &'m Nodes<N>,
    /// The labels of the finding. Steps with other labels may be new.
    known: Vec<String>,
    index: u64,
    dice: Dice,
    /// The number of firings that it may still try.
    patience: usize,
    steps: Vec<Step>,
}

impl<N: Node> Follower<'_, N> {
    /// Applies a step, and keeps it unless it is refused.
    fn apply(&mut self, cluster: &mut Cluster<N>, step: &Step) -> bool {
        self.steps.push(step.clone());
        let is_refused = self.model.apply(cluster, step).is_refused();
        self.steps.pop_if(|_| is_refused).is_none()
    }

    /// Applies a saved step, or its renamed equivalent. Returns whether it could.
    fn take(&mut self, cluster: &mut Cluster<N>, step: &Step) -> bool {
        // The first patient run waits wherever that helps. The step may have done nothing in the finding too.
        if self.patience > 0
            && (self.index == 1 || self.dice.chance(3, 4))
            && !self.has_effect(cluster, step)
        {
            self.wait_for(cluster, step);
        }
        if self.apply(cluster, step) {
            return true;
        }
        let Some(old) = label(step) else { return false };
        let mut renamed = Vec::new();
        cluster.world.offer_kind(self.model.simulator(), step.kind(), &mut renamed);
        renamed
            .retain(|it| (sender(it), it.node()) == (sender(step), step.node()) && self.is_new(it));
        // An old name maps to the same new name throughout a run.
        let mut renamed =
            renamed.into_iter().max_by_key(|it| digest(&(self.index, &old, label(it))));
        if let (Some(choice), Some(given)) =
            (renamed.as_mut().and_then(Step::choice_mut), step.clone().choice_mut())
        {
            *choice = *given;
        }
        let mut substitute = |this: &mut Self, cluster: &mut _| {
            renamed.take().is_some_and(|it| this.apply(cluster, &it))
        };
        self.guesses(&old) && substitute(self, cluster)
            || self.detour(cluster, step)
            || substitute(self, cluster)
    }

    /// Fires a timer of the step's nodes until the step would have an effect, if some timer achieves that.
    fn wait_for(&mut self, cluster: &mut Cluster<N>, step: &Step) {
        let taken = self.steps.len();
        let mut timeouts = self.possible(&cluster.world, parties(step));
        timeouts.retain(|it| it.kind() == step::TIMEOUT);
        // A timeout most likely waits for itself.
        let mut next = timeouts.iter().position(|it| it == step);
        while !timeouts.is_empty() {
            let index =
                next.take().unwrap_or_else(|| self.dice.below(timeouts.len() as u32) as usize);
            let timeout = timeouts.swap_remove(index);
            let mut trial = cluster.clone();
            for _ in 0..FIRINGS_MAX.min(self.patience) {
                self.patience -= 1;
                if !self.apply(&mut trial, &timeout) {
                    break;
                }
                if self.has_effect(&trial, step) {
                    *cluster = trial;
                    return;
                }
            }
            self.steps.truncate(taken);
        }
    }

    /// Whether a step would do something: a timeout shows outside of its node, a request is not refused, and a message
    /// is in flight exactly as it is named, and is not ignored.
    fn has_effect(&self, cluster: &Cluster<N>, step: &Step) -> bool {
        let (simulator, before) = (self.model.simulator(), &cluster.world);
        let Some(node) = step.node() else { return true };
        let tried = caught(|| {
            let (mut after, mut effects) = (before.clone(), Effects::default());
            if after.apply(simulator, step, &mut effects, None).is_refused() {
                return label(step).is_none();
            }
            let view = |world: &World| match node {
                Id::CONTROLLER => (None, world.assignment(simulator)),
                _ => (world.log(simulator, node), None),
            };
            let state = |world: &World| world.hosts[simulator.host_index(node)].state_digest();
            let shows = || {
                after.shared.wire.next_id() != before.shared.wire.next_id()
                    || !effects.answers.is_empty()
                    || view(&after) != view(before)
            };
            let is_named = |message| {
                effects.message.iter().all(|it| format!("{it:?}") == format!("{message:?}"))
            };
            match step {
                Step::Timeout { .. } => shows(),
                Step::Deliver { message, .. } => {
                    is_named(message) && (shows() || state(&after) != state(before))
                }
                Step::Drop { message, .. } | Step::Duplicate { message, .. } => is_named(message),
                _ => effects.answers.iter().all(|(.., answer)| *answer != Answer::Refused),
            }
        });
        tried.unwrap_or(true)
    }

    /// Looks for a few deliveries and timeouts after which `step` is possible, and takes them with it.
    fn detour(&mut self, cluster: &mut Cluster<N>, step: &Step) -> bool {
        let taken = self.steps.len();
        for length in DETOURS {
            let mut trial = cluster.clone();
            let among = if self.dice.chance(1, 4) { self.model.setup.all() } else { parties(step) };
            for _ in 0..length {
                let mut possible = self.possible(&trial.world, among);
                // Messages of the finding's kinds are often needed later, and a timeout can undo much.
                for is_preferred in [Self::is_new, |_: &Self, it: &Step| it.kind() == step::DELIVER]
                {
                    if self.dice.chance(3, 4) && possible.iter().any(|it| is_preferred(self, it)) {
                        possible.retain(|it| is_preferred(self, it));
                    }
                }
                let Some(filler) = possible.get(self.dice.below(possible.len() as u32) as usize)
                else {
                    break;
                };
                let mut filler = filler.clone();
                self.model.setup.draw_choice(&mut filler, &mut self.dice);
                if self.apply(&mut trial, &filler) && self.apply(&mut trial, step) {
                    *cluster = trial;
                    return true;
                }
            }
            self.steps.truncate(taken);
        }
        false
    }

    /// In some runs, takes new kinds of steps at once. A request or a fault is possible at any time, so it could otherwise
    /// come before the exchange that it has to follow.
    fn run_ahead(&mut self, cluster: &mut Cluster<N>, after: &Step) {
        let among = match self.index % 4 {
            0 | 1 => return,
            2 => parties(after),
            _ => self.model.setup.all(),
        };
        let mut fired = Vec::new();
        for _ in 0..EAGER_MAX {
            let is_due = |step: &Step| {
                self.is_new(step)
                    && !fired.contains(step)
                    && label(step).is_some_and(|it| self.guesses(&it))
            };
            let Some(next) = self.possible(&cluster.world, among).into_iter().find(is_due) else {
                return;
            };
            self.apply(cluster, &next);
            fired.push(next);
        }
    }

    /// The deliveries and timeouts that involve only these nodes.
    fn possible(&self, world: &World, among: Set<Id>) -> Vec<Step> {
        let mut steps = Vec::new();
        for kind in [step::DELIVER, step::TIMEOUT] {
            world.offer_kind(self.model.simulator(), kind, &mut steps);
        }
        steps.retain(|step| parties(step).is_subset(&among));
        steps
    }

    fn is_new(&self, step: &Step) -> bool {
        label(step).is_some_and(|label| !self.known.contains(&label))
    }

    /// A random bit that depends only on the label and the run.
    fn guesses(&self, label: &str) -> bool {
        digest(&(self.index, label)) & 1 == 0
    }
}
