//! Looks for a real run behind a step of a box. An exact search visits only the states with the monitors on the way to
//! that box, so it stays small.

use super::UNDECIDED;
use super::search::{Boxes, Suspect};
use crate::any_network::coverage::Coverage;
use crate::any_network::ids::{LabelId, MonitorId, StateId, TransitionId};
use crate::any_network::losses::Losses;
use crate::any_network::path::{self, Suffix};
use crate::any_network::reach;
use crate::any_network::space::{Next, Space, Steps};
use crate::any_network::stop::Stop;
use crate::any_network::visited::{Predecessor, State, Visited};
use crate::checks::Missing;
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Ends with the violation behind an alarm. Returns if the alarm is false.
pub(super) fn alarm(space: &mut Space<'_>, boxes: &Boxes, alarm: Suspect) -> Result<(), Stop> {
    let mut search = Guided::new(space, boxes, alarm)?;
    let Some((number, _)) = search.find_goal(space)? else { return Ok(()) };
    // A violating step would have ended the search, so an entry is in no log. Recovery may bring it back.
    let state = search.visited.get(number);
    let mut losses = Losses::default();
    losses.check(space, number, &state)?;
    match (losses.found, space.monitors.all[state.monitor].missing) {
        (Some(loss), Some(Missing::Acknowledged)) => {
            let (start, steps) =
                path::run_to(space, &search.visited, number, Suffix::DropAll(loss.nodes))?;
            Err(Stop::Loss(start, steps))
        }
        _ => Err(Stop::Limit(UNDECIDED)),
    }
}

/// Confirms what the boxes seem to cover, and adds it to the `real` coverage. If an item stays in doubt, returns a step
/// that has suggested it.
pub(super) fn coverage(
    space: &mut Space<'_>,
    boxes: &Boxes,
    real: &mut Coverage,
) -> Result<Option<Suspect>, Stop> {
    let reported = reach::reported(space);
    for (item, suspects) in boxes.suggestions.all().filter(|it| it.0.goals & !reported == 0) {
        let mut has_real_step = false;
        for &suspect in suspects {
            if !real.includes(item) {
                has_real_step |= follow(space, boxes, suspect, real)?;
            }
        }
        // As in the exact search, a real step may lack a coverage goal, if that depends on the past.
        let depends_on_past = has_real_step && item.goals != 0;
        if !depends_on_past && !real.includes(item) {
            return Ok(Some(suspects[0]));
        }
    }
    Ok(None)
}

/// Adds what the runs towards a step cover. Returns whether one of them takes it.
fn follow(
    space: &mut Space<'_>,
    boxes: &Boxes,
    suspect: Suspect,
    real: &mut Coverage,
) -> Result<bool, Stop> {
    // The checks must run again, to show what they cover.
    space.monitors.forget_verdicts();
    space.monitors.coverage = Coverage::NONE;
    let mut search = Guided::new(space, boxes, suspect)?;
    let goal = search.find_goal(space)?;
    real.add(Coverage { goals: 0, ..space.monitors.coverage });
    if let Some((state, Some(step))) = goal {
        real.goals |= reach::replay(space, &search.visited, state, step)?;
    }
    Ok(goal.is_some())
}

/// A state, and a step from it unless the state itself is the goal.
type Goal = (StateId, Option<TransitionId>);

/// An exact search along the monitors of a path.
struct Guided {
    /// For each of them, the number of boxes from there to the end.
    distances: HashMap<MonitorId, u32>,
    /// The last monitor, and the label of the step from there.
    goal: (MonitorId, Option<LabelId>),
    visited: Visited,
    queue: BinaryHeap<Reverse<(u32, StateId)>>,
}

impl Guided {
    fn new(space: &mut Space<'_>, boxes: &Boxes, suspect: Suspect) -> Result<Self, Stop> {
        let monitors: Vec<_> = boxes.monitors_from(suspect.from).collect();
        let label = suspect.exit.map(|it| space.table.transitions[boxes.exit(it).example].label);
        let mut search = Self {
            distances: monitors.iter().copied().zip(0..).collect(),
            goal: (monitors[0], label),
            visited: Visited::new(space.table.simulator.hosts()),
            queue: BinaryHeap::new(),
        };
        for start in 0..boxes.starts {
            if let Next::State(mut state) = space.start(start as usize)? {
                space.saturate(&mut state, u32::MAX)?;
                search.add(space, &state, Predecessor::Start(start));
            }
        }
        Ok(search)
    }

    /// Any violation on the way is real, and ends the search.
    fn find_goal(&mut self, space: &mut Space<'_>) -> Result<Option<Goal>, Stop> {
        let mut exits = Vec::new();
        while let Some(Reverse((_, parent))) = self.queue.pop() {
            if self.visited.all.entries[parent].is_covered {
                continue;
            }
            let state = self.visited.get(parent);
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
                        let (start, steps) = path::run_to(space, &self.visited, parent, suffix)?;
                        return Err(Stop::Violation(start, steps));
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
