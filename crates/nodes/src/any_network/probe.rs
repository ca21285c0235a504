//! Looks for one run in which a field grows [`DEPTH_MAX`] times without a bounded step. An exploration may never get
//! that deep, because it visits all combinations of the smaller values first.
//!
//! A probe has a table of its own, so one that fails changes neither the states nor the work of its rung.

use super::budget::{DECISION, EPOCH};
use super::field::Field;
use super::ids::{InputId, Interned, LabelId, NodeStateId};
use super::sets::{Outbox, PerHost};
use super::stop::{Meter, Stop};
use super::table::{DEPTH_MAX, Origin, Table, Transition};
use crate::interface::step::OUTCOMES_MAX;
use foldhash::HashMap;
use highwater_base::dice::Dice;

/// The number of walks in a row without growth after which a probe fails.
const PATIENCE: u64 = 192;
/// The number of walks after which they get twice as long.
const WALKS_PER_LENGTH: u64 = 32;
/// The number of walks that a probe may draw in all.
const WALKS_MAX: u64 = 16 * DEPTH_MAX as u64;
/// A walk that has made the field grow so many times in a row is repeated as often before each further comparison.
/// Comparing long texts takes far longer than a step.
const STREAK: u32 = 16;
/// The number of messages that count as recent.
const RECENT: usize = 8;

/// The [effort](Meter::effort) at which the next probe is due.
pub(super) struct Milestone(u64);

impl Milestone {
    pub(super) const FIRST: Self = Self(1 << 20);

    /// Moves beyond an effort that has reached it. Returns false for less effort.
    #[inline]
    pub(super) const fn pass(&mut self, effort: u64) -> bool {
        let is_reached = effort >= self.0;
        if is_reached {
            self.0 = 4 * effort;
        }
        is_reached
    }
}

/// The steps that a probe may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// All deliveries and timeouts without a bound. `syncs` tells whether the exploration counts disks as synced.
    Cluster { syncs: bool },
    /// The invisible ones of a single node, without new messages, as in a search for its components.
    Component,
}

/// Probes from these nodes and messages. If a field keeps growing, the table notes that, and limits the rung's effort.
#[cold]
pub(super) fn run(
    table: &mut Table<'_>,
    nodes: &[NodeStateId],
    inboxes: &Outbox,
    scope: Scope,
) -> Result<(), Stop> {
    if table.growth.is_some() || table.endless_effort.is_none() {
        return Ok(());
    }
    let proceed = |_| table.meter.check();
    let mut suspects = Field::suspects(table, nodes);
    if let Scope::Cluster { syncs: true } = scope {
        suspects.retain(|it| !it.counts_unsynced());
    }
    let growth = suspects.iter().find_map(|field| {
        // A step that the simulator halts only ends the probe.
        Probe::new(table, Meter::new(&proceed), nodes, inboxes, scope).grow(field).ok().flatten()
    });
    if growth.is_some() {
        table.growth = growth;
        table.meter.effort_max = table.endless_effort;
    }
    table.meter.check()
}

/// An input, after the index of its node.
type Addressed = (usize, InputId);

/// Random steps. The same walk tends to repeat its effect, because it picks messages by their age.
#[derive(Clone, Copy)]
struct Walk {
    seed: u64,
    length: u32,
}

impl Walk {
    fn dice(self, step: u32) -> Dice {
        Dice::new(self.seed, step.into())
    }
}

struct Probe<'p> {
    table: Table<'p>,
    scope: Scope,
    nodes: PerHost<Option<NodeStateId>>,
    /// All messages so far, the oldest first.
    messages: Interned<Addressed>,
    /// The number of messages at the beginning.
    given: usize,
    /// The results of [`Table::run`], by state, input and choice.
    known: HashMap<(NodeStateId, InputId, u8), Option<(Transition, usize)>>,
}

impl<'p> Probe<'p> {
    fn new(
        source: &Table<'p>,
        meter: Meter<'p>,
        states: &[NodeStateId],
        inboxes: &Outbox,
        scope: Scope,
    ) -> Self {
        let mut table =
            Table::new(source.spec(), source.budget, meter, false, source.world.clone());
        let mut nodes = PerHost::default();
        let mut messages = Interned::default();
        for &state in states {
            let host_index = source.state(state).host_index;
            nodes[host_index] = Some(table.import(source, state));
            for input in source.inboxes.inputs(inboxes[host_index]) {
                let step = &source.inputs[host_index][input].step;
                messages.insert((host_index, table.input(step, false, Origin::default())));
            }
        }
        Self { table, scope, nodes, given: messages.len(), messages, known: HashMap::default() }
    }

    /// Describes the growth of a field, unless that ends.
    fn grow(mut self, field: &Field) -> Result<Option<String>, Stop> {
        let mut walk = Walk { seed: 0, length: 1 };
        let mut failures = 0;
        let mut streak = 0;
        let mut rounds = 0;
        let mut rises = Vec::new();
        while failures < PATIENCE && walk.seed < WALKS_MAX {
            let repeats = if streak < STREAK { 0 } else { STREAK };
            let nodes_before = self.nodes;
            let messages_before = self.messages.len();
            if self.repeat(walk, repeats, field)?
                && let Some(rise) = self.walk_to_rise(&mut walk, field)?
            {
                rises.push(rise);
                rounds += repeats + 1;
                streak += 1;
                failures = 0;
            } else {
                self.nodes = nodes_before;
                self.messages.truncate(messages_before);
                walk = Walk { seed: walk.seed + 1, length: 1 << (failures / WALKS_PER_LENGTH) };
                streak = 0;
                failures += 1;
            }
            if rounds > DEPTH_MAX {
                return Ok(Some(field.in_words(&self.table, &rises)));
            }
        }
        Ok(None)
    }

    /// Repeats a walk. Returns false unless the field's node gets a later state each time.
    fn repeat(&mut self, walk: Walk, times: u32, field: &Field) -> Result<bool, Stop> {
        for _ in 0..times {
            let before = self.nodes[field.host_index];
            for number in 0..walk.length {
                self.step(&mut walk.dice(number), field)?;
            }
            if self.nodes[field.host_index] <= before {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Walks until the field changes, and ends the walk there. Returns that transition if the field has grown.
    fn walk_to_rise(&mut self, walk: &mut Walk, field: &Field) -> Result<Option<Transition>, Stop> {
        for number in 0..walk.length {
            if let Some(transition) = self.step(&mut walk.dice(number), field)?
                && let Some(grows) = field.grows_in(&self.table, transition)
            {
                walk.length = number + 1;
                return Ok(grows.then_some(transition));
            }
        }
        Ok(None)
    }

    /// Takes a random step, if it is within the scope.
    fn step(&mut self, dice: &mut Dice, field: &Field) -> Result<Option<Transition>, Stop> {
        let Some((host_index, input)) = self.draw(dice) else { return Ok(None) };
        let Some(state) = self.nodes[host_index] else { return Ok(None) };
        let Some((_, outcomes)) = self.look_up(state, input, 0)? else { return Ok(None) };
        let choice = dice.below(outcomes.clamp(1, OUTCOMES_MAX) as u32) as u8;
        let chosen = self.look_up(state, input, choice)?;
        let Some((transition, _)) = chosen.filter(|it| self.allows(it.0)) else { return Ok(None) };
        // No node can tell, and each unsynced write would keep a copy of the growing disk.
        let next =
            if field.counts_unsynced() { transition.to } else { self.table.synced(transition.to) };
        self.nodes[host_index] = Some(next);
        if self.scope != Scope::Component {
            for (receiver, &inbox) in self.table.outboxes[transition.sent].iter().enumerate() {
                let inputs = self.table.inboxes.inputs(inbox);
                self.messages.extend(inputs.into_iter().map(|it| (receiver, it)));
            }
        }
        Ok(Some(transition))
    }

    /// A timeout, one of the first messages, a recent one, or the newest one.
    fn draw(&self, dice: &mut Dice) -> Option<Addressed> {
        let messages = self.messages.iter().copied();
        let inputs: Vec<_> = match dice.below(4) {
            0 => {
                let timeouts = |&state: &NodeStateId| {
                    let host_index = self.table.state(state).host_index;
                    self.table.rows[state].timeouts.iter().map(move |&it| (host_index, it))
                };
                self.nodes.iter().flatten().flat_map(timeouts).collect()
            }
            1 => messages.take(self.given).collect(),
            2 => messages.rev().take(RECENT).collect(),
            _ => messages.rev().take(1).collect(),
        };
        (!inputs.is_empty()).then(|| dice.pick(&inputs))
    }

    fn look_up(
        &mut self,
        state: NodeStateId,
        input: InputId,
        choice: u8,
    ) -> Result<Option<(Transition, usize)>, Stop> {
        if let Some(&known) = self.known.get(&(state, input, choice)) {
            return Ok(known);
        }
        let result = self.table.run((state, None), input, choice)?;
        self.known.insert((state, input, choice), result);
        Ok(result)
    }

    fn allows(&self, transition: Transition) -> bool {
        let budget = self.table.budget;
        let [before, after] = [transition.from, transition.to].map(|it| self.table.view(it));
        let is_free = budget.is_free(transition.class())
            && (!transition.is_decision || budget.is_free(DECISION))
            && (before.epoch() == after.epoch() || budget.is_free(EPOCH));
        match self.scope {
            Scope::Cluster { .. } => is_free && after.is_up && transition.label != LabelId::PANIC,
            Scope::Component => transition.is_invisible,
        }
    }
}
