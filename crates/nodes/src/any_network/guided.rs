//! An exact search that visits only the states with the monitors of one path, so it stays small. It looks for a real
//! run behind a path of boxes, or behind a run of a [widened](super::widening) model.

use super::ids::{LabelId, MonitorId, StateId, TransitionId};
use super::losses::Losses;
use super::path::{self, Suffix};
use super::space::{Next, Space, Steps};
use super::stop::Stop;
use super::visited::{Predecessor, State, Visited};
use crate::checks::Missing;
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A state, and a step from it unless the state itself is the goal.
type Goal = (StateId, Option<TransitionId>);

pub(super) struct Guided {
    /// For each monitor of the path, the number of those that follow.
    distances: HashMap<MonitorId, u32>,
    /// The last monitor, and the label of the step from there.
    goal: (MonitorId, Option<LabelId>),
    pub visited: Visited,
    queue: BinaryHeap<Reverse<(u32, StateId)>>,
}

impl Guided {
    /// `monitors` are those of the path, the last one first. `label` is that of a step at its end.
    pub(super) fn new(
        space: &mut Space<'_>,
        monitors: &[MonitorId],
        label: Option<LabelId>,
    ) -> Result<Self, Stop> {
        let mut search = Self {
            distances: monitors.iter().copied().zip(0..).collect(),
            goal: (monitors[0], label),
            visited: Visited::new(space.table.simulator.hosts()),
            queue: BinaryHeap::new(),
        };
        for start in 0.. {
            let Next::State(mut state) = space.start(start as usize)? else { break };
            space.saturate(&mut state, u32::MAX)?;
            search.add(space, &state, Predecessor::Start(start));
        }
        Ok(search)
    }

    /// Ends with a violation on the way, or with an entry that is lost at the goal. Returns whether a run reaches the
    /// goal without either.
    pub(super) fn find_violation(mut self, space: &mut Space<'_>) -> Result<bool, Stop> {
        let Some((number, _)) = self.find_goal(space)? else { return Ok(false) };
        // An entry may be in no log, and recovery may bring it back.
        let state = self.visited.get(number);
        let mut losses = Losses::default();
        losses.check(space, number, &state)?;
        match (losses.found, space.monitors.known.all[state.monitor].missing) {
            (Some(loss), Some(Missing::Acknowledged)) => {
                Err(path::failure(space, &self.visited, number, Suffix::DropAll(loss.nodes)))
            }
            _ => Ok(true),
        }
    }

    /// Any violation on the way is real, and ends the search.
    pub(super) fn find_goal(&mut self, space: &mut Space<'_>) -> Result<Option<Goal>, Stop> {
        let mut exits = Vec::new();
        while let Some(Reverse((_, parent))) = self.queue.pop() {
            if self.visited.all.entries[parent].is_covered {
                continue;
            }
            let state = self.visited.get(parent);
            if let Some(nodes) = space.violating_nodes(&state)? {
                return Err(path::failure(space, &self.visited, parent, Suffix::Nodes(nodes)));
            }
            if (state.monitor, None) == self.goal {
                return Ok(Some((parent, None)));
            }
            let steps = if state.monitor == self.goal.0 { Steps::All } else { Steps::Changing };
            space.exits(&state, steps, &mut exits)?;
            for transition in exits.drain(..) {
                let label = space.table.transitions[transition].label;
                match space.next(&state, transition)? {
                    Next::Nothing => {}
                    Next::State(_) if (state.monitor, Some(label)) == self.goal => {
                        return Ok(Some((parent, Some(transition))));
                    }
                    Next::State(next) => {
                        self.add(space, &next, Predecessor::Step { parent, transition });
                    }
                    Next::Violation => {
                        let suffix = Suffix::Step(transition);
                        return Err(path::failure(space, &self.visited, parent, suffix));
                    }
                }
            }
        }
        Ok(None)
    }

    /// States near the goal come first, and of those the ones with many messages.
    fn add(&mut self, space: &Space<'_>, state: &State, predecessor: Predecessor) {
        let inboxes = &space.table.inboxes;
        if let Some(distance) = self.distances.get(&state.monitor)
            && let Some(number) = self.visited.insert(state, predecessor, inboxes)
        {
            let messages: u32 = state.inboxes.iter().map(|&it| inboxes.len(it)).sum();
            self.queue.push(Reverse((distance << 16 | !messages & 0xffff, number)));
        }
    }
}
