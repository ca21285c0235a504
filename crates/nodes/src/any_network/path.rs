//! Turns the path to a state into steps of the real simulator.

use super::components::each_network_step;
use super::ids::{NodeStateId, StateId, TransitionId};
use super::monitors::Verdict;
use super::sets::{Inbox, PerHost};
use super::space::{Next, Space};
use super::stop::Stop;
use super::visited::{Predecessor, State, Visited};
use crate::world::{Effects, World};
use crate::{Id, Step};
use foldhash::HashMap;
use highwater_base::graph::path_to;
use highwater_base::panics::caught;
use highwater_engine::model::Operation;
use std::collections::VecDeque;

/// How a run goes on in its last state.
#[derive(Clone, Copy)]
pub(super) enum Suffix {
    Step(TransitionId),
    Nodes(PerHost<NodeStateId>),
    /// The same, and then the network loses all messages.
    DropAll(PerHost<NodeStateId>),
}

struct Path<'s, 'm> {
    space: &'s mut Space<'m>,
    /// The member of its component at which each node is.
    nodes: PerHost<NodeStateId>,
    /// Each transition, and whether its node loses entries in it.
    taken: Vec<(TransitionId, bool)>,
}

/// The violation or the loss in a run through the state `last`.
pub(super) fn failure(
    space: &mut Space<'_>,
    visited: &Visited,
    last: StateId,
    suffix: Suffix,
) -> Stop {
    match (run_to(space, visited, last, suffix), suffix) {
        (Ok((start, steps)), Suffix::Step(_) | Suffix::Nodes(_)) => Stop::Violation(start, steps),
        (Ok((start, steps)), Suffix::DropAll(_)) => Stop::Loss(start, steps),
        (Err(stop), _) => stop,
    }
}

/// The initial state and the steps of a run through the state `last`.
pub(super) fn run_to(
    space: &mut Space<'_>,
    visited: &Visited,
    last: StateId,
    suffix: Suffix,
) -> Result<(usize, Vec<Step>), Stop> {
    // No limit may lose a violation that is found.
    space.table.meter.is_exempt = true;
    let run = run_without_limits(space, visited, last, suffix);
    space.table.meter.is_exempt = false;
    run
}

fn run_without_limits(
    space: &mut Space<'_>,
    visited: &Visited,
    last: StateId,
    suffix: Suffix,
) -> Result<(usize, Vec<Step>), Stop> {
    let mut number = last;
    let mut edges = Vec::new();
    let start = loop {
        match visited.all.entries[number].predecessor {
            Predecessor::Start(start) => break start as usize,
            Predecessor::Step { parent, transition } => {
                edges.push((parent, transition));
                number = parent;
            }
        }
    };
    let differs = || Stop::Flaw("the initial states differ from one call to the next".into());
    let Next::State(mut first) = space.start(start)? else { return Err(differs()) };
    let mut world = World::start(space.table.simulator, start, None).ok_or_else(differs)?;
    let mut path = Path { space, nodes: first.nodes, taken: Vec::new() };
    path.saturating(|space| space.saturate(&mut first, u32::MAX))?;
    for (parent, transition) in edges.into_iter().rev() {
        let state = visited.get(parent);
        path.take_and_sync(&state, transition)?;
        path.saturating(|space| space.next(&state, transition).map(drop))?;
    }
    let state = visited.get(last);
    match suffix {
        Suffix::Step(transition) => path.take(&state, transition)?,
        Suffix::Nodes(nodes) | Suffix::DropAll(nodes) => {
            (0..world.hosts.len()).try_for_each(|it| path.go_to(nodes[it], state.inboxes[it]))?;
        }
    }
    let mut steps = path.steps(&mut world);
    if let Suffix::DropAll(_) = suffix {
        let wire = &world.shared.wire;
        steps.extend(wire.messages().map(|message| Step::Drop {
            from: message.from,
            to: message.to,
            message: wire.name(message),
        }));
    }
    Ok((start, steps))
}

impl Path<'_, '_> {
    /// Takes a transition, and follows the nodes whose disks count as synced after it.
    fn take_and_sync(&mut self, state: &State, step: TransitionId) -> Result<(), Stop> {
        let transition = self.space.table.transitions[step];
        let used = self
            .space
            .used_after(state.monitor, &state.used, transition)
            .expect("it has been taken");
        let after = self.space.nodes_after(state, transition, &used);
        let own = self.space.table.state(transition.to).host_index;
        for host_index in (0..after.len()).filter(|&it| it != own && after[it] != state.nodes[it]) {
            self.go_to(state.nodes[host_index], state.inboxes[host_index])?;
            self.nodes[host_index] = after[host_index];
        }
        self.take(state, step)?;
        self.nodes[own] = after[own];
        Ok(())
    }

    fn take(&mut self, state: &State, step: TransitionId) -> Result<(), Stop> {
        let Space { table, monitors, .. } = &mut *self.space;
        let transition = table.transitions[step];
        let verdict = monitors.step(table, state.monitor, step)?;
        let host_index = table.state(transition.from).host_index;
        self.go_to(transition.from, state.inboxes[host_index])?;
        self.taken.push((step, matches!(verdict, Verdict::Passed { has_lost: true, .. })));
        self.nodes[host_index] = transition.to;
        Ok(())
    }

    /// Takes the fewest invisible steps to another member of a component.
    fn go_to(&mut self, goal: NodeStateId, inbox: Inbox) -> Result<(), Stop> {
        let table = &mut self.space.table;
        let root = std::mem::replace(&mut self.nodes[table.state(goal).host_index], goal);
        let messages = table.inboxes.inputs(inbox);
        let mut queue = VecDeque::from([root]);
        let mut parents = HashMap::default();
        while let Some(state) = queue.pop_front().filter(|&it| it != goal) {
            each_network_step(table, state, &messages, |number, transition| {
                if transition.is_invisible
                    && transition.to != root
                    && !parents.contains_key(&transition.to)
                {
                    parents.insert(transition.to, (state, (number, false)));
                    queue.push_back(transition.to);
                }
            })?;
        }
        self.taken.extend(path_to(goal, |it| parents.get(&it).copied()).1);
        Ok(())
    }

    /// Takes the steps that send the messages of each saturation in `work`.
    fn saturating(
        &mut self,
        work: impl FnOnce(&mut Space<'_>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        self.space.saturations = Some(Vec::new());
        work(self.space)?;
        for (state, host_index) in self.space.saturations.take().unwrap_or_default() {
            let Space { table, components, .. } = &mut *self.space;
            let component =
                components.of(table, state.nodes[host_index], state.inboxes[host_index])?;
            let members = components.members(component);
            let messages = table.inboxes.inputs(state.inboxes[host_index]);
            let mut inner = Vec::new();
            let mut sent = state;
            for &member in members {
                each_network_step(table, member, &messages, |number, transition| {
                    if transition.is_invisible && members.binary_search(&transition.to).is_ok() {
                        inner.push((number, transition.sent));
                    }
                })?;
            }
            let mut sending = Vec::new();
            for (number, outbox) in inner {
                let receivers = self.space.send(&mut sent, outbox);
                if receivers != 0 {
                    sending.push(number);
                }
            }
            for number in sending {
                self.take(&state, number)?;
            }
        }
        Ok(())
    }

    /// Adds the steps of the network: a message that is needed again is duplicated first.
    fn steps(&self, world: &mut World) -> Vec<Step> {
        let table = &self.space.table;
        let transition = |it: TransitionId| table.transitions[it];
        let mut steps = Vec::new();
        for (index, &(number, has_lost)) in self.taken.iter().enumerate() {
            let is_needed = |mut step: Step, must_be_outdated: bool| {
                let mut later =
                    self.taken[index + 1..].iter().map(|it| table.input_of(transition(it.0)));
                later.any(|input| {
                    input.step.clone().message_mut() == step.message_mut()
                        && (input.is_outdated || !must_be_outdated)
                })
            };
            let step = table.step_of(transition(number));
            let first = steps.len();
            let wire = &world.shared.wire;
            if let Some((from, to, message)) = step.clone().message_mut()
                && step.kind() != crate::interface::step::DUPLICATE
                && !wire.has_copies(from, to, message, 2)
                && is_needed(step.clone(), false)
            {
                steps.push(Step::Duplicate { from, to, message: message.clone() });
            }
            // An equal message of the next process would pass for one of these.
            if let Some(from) = step.node()
                && has_lost
            {
                let all = wire.between(from, Id::CONTROLLER);
                let drops = all.map(|it| Step::Drop { from, to: it.to, message: wire.name(it) });
                steps.extend(drops.filter(|it| !is_needed(it.clone(), true)));
            }
            steps.push(step);
            for step in &steps[first..] {
                // The replay reports a panic.
                let _ =
                    caught(|| world.apply(table.simulator, step, &mut Effects::default(), None));
            }
        }
        steps
    }
}
