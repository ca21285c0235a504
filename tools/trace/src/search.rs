//! Searches for a run of a model that produces the lines of a trace, with any number of silent steps (which produce no
//! line) in between. If the trace names its steps, no search is needed.
//!
//! States that explain many lines in few silent steps are usually expanded first. Operations that an exploration would
//! offer are tried before unusual ones. Often a step explains the next line, but contradicts the trace at another node.
//! Then operations that keep the other node out of the step, such as the loss of a message, get priority.

use crate::ending::{Ending, Fit, FitLimits, Found};
use crate::file::Trace;
use crate::furthest::Furthest;
use crate::line::Line;
use crate::model::in_words as line_in_words;
use crate::position::{Miss, Position};
use crate::queue::{Queue, Reached};
use crate::requirements::{Named, Requirements};
use crate::traced::Tracer;
use highwater_base::memory;
use highwater_engine::explore::{Bounds, Used};
use highwater_engine::model::{Checked, Model, Words};
use highwater_engine::panel::Panel;
use highwater_engine::run::Scenario;
use std::collections::HashSet;
use std::hash::Hash;
use std::marker::PhantomData;
use std::rc::Rc;

/// Cost of trying operations that an exploration would not offer.
const UNUSUAL: i64 = 3;

/// Number of lines from which the states that a search keeps, each with all logs, take much memory.
const LONG: usize = 1000;

/// Number of visited states between two checks of memory.
const MEMORY_STEP: usize = 64;

/// Searches for a run of `model` that matches `trace`, among `states_max` states.
///
/// # Errors
/// If the trace has another number of nodes than the model, or names steps that the model lacks.
pub fn fit<M: Checked, S: Tracer<M>>(
    tracer: S,
    model: &M,
    trace: &Trace,
    states_max: usize,
) -> Result<Fit, String> {
    fit_within(tracer, model, trace, FitLimits { states: states_max, memory: u64::MAX })
}

/// Searches for a run of `model` that matches `trace`, within `limits`.
///
/// # Errors
/// If the trace has another number of nodes than the model, or names steps that the model lacks.
pub fn fit_within<M: Checked, S: Tracer<M>>(
    _: S,
    model: &M,
    trace: &Trace,
    limits: FitLimits,
) -> Result<Fit, String> {
    let told = Requirements::of::<M, S>(model, trace);
    // Reading steps may add names to the model, so it is done before the search.
    let mut model = S::offering_all(model, told.keys);
    let steps = told.steps(&mut model).map_err(|(line, why)| {
        let (_, number) = trace.place(line);
        format!("line {number}: {why}")
    })?;
    let search = Search::<M, S>::new(&model, told, steps, &trace.header.nodes);
    let (states, ending) = search.run(limits)?;
    Ok(Fit { model: model.title(), states, ending })
}

/// All steps taken, each with the index of its predecessor.
struct Steps<M: Model>(Vec<(Option<usize>, M::Operation)>);

impl<M: Model> Steps<M> {
    /// Adds a step, and returns the state after it.
    fn take(
        &mut self,
        from: Option<usize>,
        operation: M::Operation,
        next: Reached<M>,
    ) -> Reached<M> {
        self.0.push((from, operation));
        Reached { last: Some(self.0.len() - 1), ..next }
    }

    /// The operations up to a step.
    fn through(&self, last: Option<usize>) -> Vec<M::Operation> {
        let way = std::iter::successors(last, |step| self.0[*step].0);
        let mut operations: Vec<_> = way.map(|step| self.0[step].1.clone()).collect();
        operations.reverse();
        operations
    }
}

/// The result of a step.
enum Step<M: Model> {
    /// The trace can continue with this step.
    Fits(Reached<M>),
    /// The trace contradicts the step.
    Misses(Miss),
    /// The step changed nothing.
    Nothing,
}

pub(super) struct Search<'a, M: Checked, S> {
    model: &'a M,
    told: Requirements,
    steps: Named<M::Operation>,
    nodes: &'a [String],
    usual: Option<Bounds>,
    tracer: PhantomData<S>,
}

impl<'a, M: Checked, S: Tracer<M>> Search<'a, M, S> {
    pub(crate) fn new(
        model: &'a M,
        told: Requirements,
        steps: Named<M::Operation>,
        nodes: &'a [String],
    ) -> Self {
        let usual = Bounds::parse(model, model.facts().usual_bounds).ok();
        Self { model, told, steps, nodes, usual, tracer: PhantomData }
    }

    /// The possible initial states.
    fn beginnings(&self) -> Result<Vec<Reached<M>>, String> {
        let mut reached = Vec::new();
        for (start, state) in self.model.initial().into_iter().enumerate() {
            let (header, lines) = S::begin(self.model, &state, self.nodes);
            let (nodes, others) = (self.nodes.len(), header.nodes.len());
            if nodes != others {
                let title = self.model.title();
                return Err(format!(
                    "the trace has {nodes} nodes, but the model {title} has {others}"
                ));
            }
            let (mut pairs, lines) = (Rc::default(), self.told.of_interest(lines));
            if let Ok(position) = self.told.after(&Position::default(), lines, &mut pairs) {
                let (last, cost, was_there, nearly) = (None, 0, false, None);
                reached.push(Reached {
                    state,
                    start,
                    last,
                    position,
                    pairs,
                    cost,
                    was_there,
                    nearly,
                });
            }
        }
        Ok(reached)
    }

    /// Returns the number of visited states, and the result.
    pub(crate) fn run(&self, limits: FitLimits) -> Result<(usize, Ending), String> {
        if self.told.names_all_steps()
            && let Some(found) = self.follow_steps()?
        {
            return Ok(found);
        }
        if self.told.lines.len() >= LONG
            && let Some(found) = self.follow_greedily(limits.states)?
        {
            return Ok(found);
        }
        let mut queue = Queue::<M>::new();
        let (mut seen, mut steps) = (HashSet::new(), Steps::<M>(Vec::new()));
        let mut furthest = Furthest::nowhere();
        for reached in self.beginnings()? {
            furthest.reach(&reached.position, &reached.state);
            seen.insert(self.identity(&reached));
            queue.push(reached);
        }
        let mut visited = 0;
        while let Some(mut now) = queue.pop() {
            if now.position.next == self.told.lines.len() {
                let (model, operations) = (self.model.clone(), steps.through(now.last));
                let scenario = Scenario { model, start: now.start, operations };
                let found = Found::of(scenario, &self.told.invariants);
                return Ok((seen.len(), Ending::Fits(found)));
            }
            visited += 1;
            let has_room = visited % MEMORY_STEP > 0
                || memory::used().is_none_or(|used| used <= limits.memory);
            if seen.len() > limits.states || !has_room {
                return Ok((seen.len().min(limits.states), Ending::TooMany));
            }
            let (mut nearly, mut silent) = (now.nearly.take(), Vec::new());
            for operation in self.operations(&now) {
                match self.step(&now, &operation, &mut furthest) {
                    Step::Nothing => {}
                    Step::Misses(Miss { fits, others }) => {
                        let is_usual = !now.was_there && fits > 0;
                        if is_usual && nearly.as_ref().is_none_or(|&(fewest, _)| others < fewest) {
                            nearly = Some((others, operation));
                        }
                    }
                    Step::Fits(next) if next.position.progress() == now.position.progress() => {
                        silent.push((operation, next));
                    }
                    Step::Fits(next) => {
                        if seen.insert(self.identity(&next)) {
                            furthest.reach(&next.position, &next.state);
                            queue.push(steps.take(now.last, operation, next));
                        }
                    }
                }
            }
            // Message faults are offered last, but change the state least. So they are queued first, to be expanded
            // before other steps of the same cost.
            for (operation, mut next) in silent.into_iter().rev() {
                if !seen.insert(self.identity(&next)) {
                    continue;
                }
                let helps = nearly.as_ref().is_some_and(|(others, nearly)| {
                    match self.step(&next, nearly, &mut furthest) {
                        Step::Fits(_) => true,
                        Step::Misses(Miss { fits, others: left }) => fits > 0 && left < *others,
                        Step::Nothing => false,
                    }
                });
                let helps = helps && self.cut_links(&next.state) <= self.cut_links(&now.state);
                next.cost = now.cost + self.price(&operation, helps);
                queue.push(steps.take(now.last, operation, next));
            }
            if !now.was_there && self.named(&now).is_none() {
                now.was_there = true;
                now.cost += if nearly.is_some() { 0 } else { UNUSUAL };
                now.nearly = nearly;
                queue.push(now);
            }
        }
        Ok((seen.len(), furthest.ending(self.model, &self.told)))
    }

    /// Runs the steps that the trace names, if the model allows them. This is cheaper than the search, which is still
    /// needed to report where the model stops.
    fn follow_steps(&self) -> Result<Option<(usize, Ending)>, String> {
        let operations: Vec<_> = self.steps.iter().map(|(_, step)| step.clone()).collect();
        for Reached { mut state, start, position, mut pairs, .. } in self.beginnings()? {
            let mut position = Ok(position);
            let mut take = |_: &M::Operation, lines: Vec<Line>| {
                if let Ok(from) = &position {
                    position = self.told.after(from, self.told.of_interest(lines), &mut pairs);
                }
            };
            S::follow_all(self.model, &mut state, &operations, self.nodes, &mut take);
            if position.is_ok_and(|position| position.next == self.told.lines.len()) {
                let steps = operations.len();
                let scenario = Scenario { model: self.model.clone(), start, operations };
                return Ok(Some((steps, Ending::Fits(Found::of(scenario, &self.told.invariants)))));
            }
        }
        Ok(None)
    }

    /// Always takes the first operation that explains more lines, and keeps no other state. That is enough for a trace
    /// without faults.
    fn follow_greedily(&self, states_max: usize) -> Result<Option<(usize, Ending)>, String> {
        let Some(mut now) = self.beginnings()?.into_iter().next() else { return Ok(None) };
        let (mut operations, mut furthest) = (Vec::new(), Furthest::nowhere());
        while now.position.next < self.told.lines.len() {
            let offered = self.named(&now).map_or_else(
                || Vec::from_iter(self.model.operations(&now.state)),
                |it| vec![it.clone()],
            );
            let next =
                offered.into_iter().find_map(|it| match self.step(&now, &it, &mut furthest) {
                    Step::Fits(next) if next.position.next > now.position.next => Some((it, next)),
                    _ => None,
                });
            let Some((operation, next)) = next.filter(|_| operations.len() < states_max) else {
                return Ok(None);
            };
            operations.push(operation);
            now = next;
        }
        let states = operations.len();
        let scenario = Scenario { model: self.model.clone(), start: now.start, operations };
        Ok(Some((states, Ending::Fits(Found::of(scenario, &self.told.invariants)))))
    }

    /// A hash of a reached state, its position in the trace, and its names.
    fn identity(&self, reached: &Reached<M>) -> u128 {
        let mut words = Words::default();
        self.model.identify(&reached.state, &mut words);
        reached.pairs.hash(&mut words);
        reached.position.hash(&mut words);
        words.wide_hash()
    }

    /// Number of cut links. A cut may help at first, but prevents later lines about its nodes.
    fn cut_links(&self, state: &M::State) -> usize {
        let mut panel = Panel::default();
        self.model.draw(state, &mut panel);
        panel.cut_links.len()
    }

    /// The cost of a silent step; cheaper steps are expanded first. A step `helps` if it brings an almost matching
    /// operation closer to the trace. Such steps are cheapest, so a series of them, such as lost messages, is completed
    /// before other orders are tried. Kinds of operations that explorations limit, such as elections, cost most.
    fn price(&self, operation: &M::Operation, helps: bool) -> i64 {
        let class = M::class(operation);
        let is_rare = |usual: &Bounds| !usual.allow(class, &[u8::MAX; size_of::<Used>()]);
        match &self.usual {
            Some(usual) if usual.offers(class) && is_rare(usual) => 2,
            _ if helps => -1,
            Some(usual) if !usual.offers(class) => 2,
            _ => 1,
        }
    }

    /// The operation that the trace names next.
    fn named(&self, now: &Reached<M>) -> Option<&M::Operation> {
        if self.steps.is_empty() {
            return None;
        }
        let next = self.told.next_step(now.position.next)?;
        let place = self.steps.binary_search_by_key(&next, |&(line, _)| line);
        Some(&self.steps[place.ok()?].1)
    }

    /// The operations to try next: the one that the trace names, or all offered ones that were not tried yet.
    fn operations(&self, now: &Reached<M>) -> Vec<M::Operation> {
        if let Some(named) = self.named(now) {
            return vec![named.clone()];
        }
        let is_usual = |operation: &M::Operation| {
            let class = M::class(operation);
            self.usual.as_ref().is_none_or(|usual| usual.offers(class))
        };
        let offered = self.model.operations(&now.state).into_iter();
        offered.filter(|operation| is_usual(operation) != now.was_there).collect()
    }

    fn step(
        &self,
        now: &Reached<M>,
        operation: &M::Operation,
        furthest: &mut Furthest<M>,
    ) -> Step<M> {
        let mut state = now.state.clone();
        let (outcome, lines) = S::follow(self.model, &mut state, operation, self.nodes);
        let lines = self.told.of_interest(lines);
        if outcome.is_refused() && lines.is_empty() && !self.model.facts().refusal_changes_state {
            return Step::Nothing;
        }
        if now.position.next == furthest.place && !lines.is_empty() {
            furthest.allow(|| {
                let lines: Vec<_> = lines.iter().map(line_in_words).collect();
                format!("{} ({})", self.model.operation_in_words(operation), lines.join("; "))
            });
        }
        let mut pairs = now.pairs.clone();
        match self.told.after(&now.position, lines, &mut pairs) {
            Ok(position) => Step::Fits(Reached {
                state,
                position,
                pairs,
                was_there: false,
                nearly: None,
                ..*now
            }),
            Err(others) => Step::Misses(others),
        }
    }
}
