//! Look-ahead: all states that a few more operations can reach.

use crate::explore::obstacle;
use crate::interactive::fields::fields;
use crate::interactive::{Goal, fields_after, offering_all, run_operations};
use crate::model::Checked;
use crate::panel::Panel;
use crate::run::{Failure, Run, Scenario, caught};
use crate::vocabulary::THE_GOAL;
use highwater_base::graph;
use highwater_types::{PropertyId, Selection};
use serde::Serialize;
use std::collections::HashSet;

/// The extent of a look-ahead, and its findings.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Ahead {
    /// Number of states, including the current one.
    pub states: usize,
    /// All paths with this number of further operations were visited.
    pub depth: usize,
    /// Whether no other state can be reached.
    pub is_exhausted: bool,
    /// A property that is violated if no further operation follows, and how; empty if there is none.
    pub if_left: String,
    /// A shortest path to the goal.
    pub found: Option<Way>,
}

/// A continuation.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Way {
    /// The operations, each as its index among those offered in its state.
    pub take: Vec<usize>,
    /// The operations in words.
    pub words: Vec<String>,
    /// The finding.
    pub what: String,
    /// Whether it shows only during quiescence or recovery.
    pub is_at_the_end: bool,
}

/// A state, and how it was reached.
struct Reached<'m, M: Checked> {
    run: Run<'m, M>,
    /// The index of the previous state, and of the operation offered there.
    from: (usize, usize),
}

/// Searches for a shortest path from the end of a scenario to a state that meets `goal`. Without a goal it searches for
/// a new violation of `selection`, also after quiescence. It tries the default operations of explorations, and stops
/// when it has visited `states_max` states or a few more.
///
/// # Errors
/// If a condition of the goal makes sense in none of these states.
pub fn look_ahead<M: Checked>(
    scenario: &Scenario<M>,
    selection: Selection,
    goal: Option<&Goal>,
    states_max: usize,
    proceed: &dyn Fn() -> bool,
) -> Result<Ahead, String> {
    let start = run_operations(scenario, selection);
    let mut detector = GoalDetector::new(&scenario.model, goal, &start);
    let ahead = search(scenario, start, &mut detector, states_max, proceed);
    let unclear = detector.unclear.filter(|_| ahead.found.is_none());
    unclear.and_then(|it| it.misunderstanding(&fields_after(scenario))).map_or(Ok(ahead), Err)
}

fn search<M: Checked>(
    scenario: &Scenario<M>,
    start: Run<'_, M>,
    detector: &mut GoalDetector<'_, M>,
    states_max: usize,
    proceed: &dyn Fn() -> bool,
) -> Ahead {
    let model = &scenario.model;
    let mut ahead = Ahead {
        states: 1,
        depth: 0,
        is_exhausted: false,
        if_left: detector.if_left.clone(),
        found: None,
    };
    if detector.goal.is_some() && detector.see(&start).is_some() {
        let what = THE_GOAL.into();
        let (take, words) = Default::default();
        return Ahead { found: Some(Way { take, words, what, is_at_the_end: false }), ..ahead };
    }
    // If identities are incomplete, equal ones may belong to different states, so no state is skipped.
    let can_be_told_apart = obstacle(model).is_none();
    let refusal_changes_state = model.facts().refusal_changes_state;
    let mut seen = HashSet::from([start.fingerprint()]);
    let mut states = vec![(0, 0)];
    let mut level = vec![Reached { run: start, from: (0, 0) }];
    while !level.is_empty() {
        let mut next = Vec::new();
        for (reached, place) in level.iter().zip(states.len() - level.len()..) {
            if reached.run.is_halted() || !model.is_within_bounds(reached.run.state()) {
                continue;
            }
            let offered = caught(|| model.operations(reached.run.state()).into_iter().collect());
            let offered: Vec<_> = offered.unwrap_or_default();
            for (operation, number) in offered.iter().zip(0..) {
                let mut run = reached.run.clone();
                if run.apply(operation).is_refused() && !refusal_changes_state {
                    continue;
                }
                // Some violations do not change the state, such as a read that should have been refused.
                let is_new = seen.insert(run.fingerprint()) || !can_be_told_apart;
                let has_failed = run.failures().len() > reached.run.failures().len();
                if !is_new && !has_failed {
                    continue;
                }
                let from = (place, number);
                if let Some((what, is_at_the_end)) = detector.see(&run) {
                    states.extend(next.iter().map(|reached: &Reached<'_, M>| reached.from));
                    states.push(from);
                    ahead.states = states.len();
                    let (take, words) = path_to(scenario, &states);
                    ahead.found = Some(Way { take, words, what, is_at_the_end });
                    return ahead;
                }
                if is_new {
                    next.push(Reached { run, from });
                }
            }
            ahead.states = states.len() + next.len();
            if ahead.states >= states_max || !proceed() {
                return ahead;
            }
        }
        states.extend(next.iter().map(|reached| reached.from));
        level = next;
        ahead.depth += usize::from(!level.is_empty());
    }
    Ahead { is_exhausted: true, ..ahead }
}

/// Recognises the states that the user looks for.
struct GoalDetector<'g, M: Checked> {
    model: &'g M,
    goal: Option<&'g Goal>,
    /// Properties that are violated already, or will be if no further operation follows.
    known: Vec<PropertyId>,
    if_left: String,
    panel: Panel,
    /// The conditions of the goal that have made sense in no state so far.
    unclear: Option<Goal>,
}

impl<'g, M: Checked> GoalDetector<'g, M> {
    fn new(model: &'g M, goal: Option<&'g Goal>, start: &Run<'_, M>) -> Self {
        let known = start.failures().iter().map(Failure::property).collect();
        let (panel, if_left) = Default::default();
        let mut detector = Self { model, goal, known, if_left, panel, unclear: goal.cloned() };
        if goal.is_none() && model.run_facts().later_phases.is_some() {
            let end = ended(start);
            let new = end.failures().iter().filter(|one| !detector.known.contains(&one.property()));
            let new: Vec<_> = new.collect();
            detector.if_left = new.first().map_or(String::new(), |one| detector.in_words(one));
            let new: Vec<_> = new.into_iter().map(Failure::property).collect();
            detector.known.extend(new);
        }
        detector
    }

    /// Returns the finding in a state, and whether it shows only during quiescence or recovery.
    fn see(&mut self, run: &Run<'_, M>) -> Option<(String, bool)> {
        if let Some((goal, unclear)) = self.goal.zip(self.unclear.as_mut()) {
            let fields = caught(|| fields(self.model, run.state(), &mut self.panel)).ok()?;
            unclear.strike_understood(&fields);
            return goal.is_met(&fields).then(|| (THE_GOAL.to_owned(), false));
        }
        let new = |run: &Run<'_, M>| {
            let new = run.failures().iter().find(|one| !self.known.contains(&one.property()))?;
            Some(self.in_words(new))
        };
        let at_once = new(run).map(|what| (what, false));
        let at_the_end =
            || self.model.run_facts().later_phases.is_some().then(|| new(&ended(run)))?;
        at_once.or_else(|| at_the_end().map(|what| (what, true)))
    }

    fn in_words(&self, failure: &Failure) -> String {
        let evidence = self.model.explain(&failure.violation.evidence);
        format!("{}: {evidence}", failure.property().name())
    }
}

/// A copy of the run after quiescence and recovery.
fn ended<'m, M: Checked>(run: &Run<'m, M>) -> Run<'m, M> {
    let mut run = run.clone();
    run.finish();
    run
}

/// The path to the last of some states, as indexes and as text.
fn path_to<M: Checked>(
    scenario: &Scenario<M>,
    states: &[(usize, usize)],
) -> (Vec<usize>, Vec<String>) {
    let (_, numbers) = graph::path_to(states.len() - 1, |at| (at > 0).then(|| states[at]));
    let model = &scenario.model;
    let all = offering_all(model);
    let mut run = run_operations(scenario, Selection::NONE);
    let steps = numbers.into_iter().map(|number| {
        let operation = model.operations(run.state()).into_iter().nth(number);
        let operation = operation.expect("the operation is offered again");
        let place = all.operations(run.state()).into_iter().position(|one| one == operation);
        run.apply(&operation);
        (place.unwrap_or(number), model.operation_in_words(&operation))
    });
    steps.unzip()
}
