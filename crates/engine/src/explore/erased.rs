//! The rarely called parts of an exploration that depend on the model's type. They are called by dynamic dispatch, so
//! their callers are compiled once for all models.

use crate::audit::NOT_REPEATABLE;
use crate::explore::counterexample::Counterexample;
use crate::explore::counts::Counts;
use crate::explore::expand::{CHOICES_MAX, Hit, note};
use crate::explore::expander::Expand;
use crate::explore::exploration::{Exploration, Limits, obstacle};
use crate::explore::fingerprint::Fingerprint;
use crate::explore::identity::Identity;
use crate::explore::node::{Node, Space};
use crate::explore::paths::Choice;
use crate::explore::reduction::audit;
use crate::model::{Checked, Words};
use crate::run::{NO_PANIC, Phase, Scenario, caught};
use highwater_types::{Findings, PropertyId, Selection};
use std::cell::RefCell;
use std::collections::HashSet;

/// The model of an exploration, independent of its type. A path consists of an initial state and operations, each as an
/// index among the offered ones.
pub(super) trait ErasedModel {
    /// The reason why the exploration is impossible, if there is one.
    fn obstacle(&self) -> Option<String>;

    /// Empty counters.
    fn no_counts(&self) -> Counts;

    /// All properties of the model.
    fn properties(&self) -> Vec<PropertyId>;

    /// The identity of the exploration; `initial` is the fingerprint of the first initial state.
    fn identity(&self, initial: Fingerprint) -> Identity;

    /// The initial states.
    fn begin(&self) -> InitialLevel;

    /// Confirms a violation by running its path again.
    ///
    /// # Errors
    /// If the violation does not recur.
    fn confirm(&self, path: &[Choice], hit: &Hit) -> Result<CounterexampleId, String>;

    /// Runs a path again. Returns a violation at its end that is not in `known`.
    fn reproduce(&self, path: &[Choice], known: &[PropertyId]) -> Option<CounterexampleId>;

    /// The operations of a path, in words.
    ///
    /// # Panics
    /// If one of them is not offered.
    fn in_words(&self, path: &[Choice]) -> Vec<String>;
}

/// The start of an exploration.
pub(super) struct InitialLevel {
    /// The distinct initial states, each with its index and fingerprint.
    pub(super) level: Vec<(Choice, Fingerprint)>,
    /// Their violations.
    pub(super) hits: Vec<Hit>,
    pub(super) counts: Counts,
}

/// Refers to a confirmed counterexample, which the `ErasedModel` stores.
#[derive(Clone, Debug)]
pub(super) struct CounterexampleId {
    /// Its index among the stored ones.
    number: usize,
    pub(super) property: PropertyId,
    phase: Phase,
    operations: usize,
}

impl CounterexampleId {
    /// The sort key: shortest first.
    pub(super) const fn rank(&self) -> (usize, Phase) {
        (self.operations, self.phase)
    }
}

/// The configuration of an exploration, independent of the model's type.
#[derive(Clone, Copy)]
pub(super) struct Plan<'e> {
    pub(super) erased: &'e dyn ErasedModel,
    /// Rebuilds and expands states.
    pub(super) expander: &'e dyn Expand,
    pub(super) selection: Selection,
    pub(super) second_phase: bool,
    pub(super) keep_going: bool,
    pub(super) fingerprint_bits: u32,
    pub(super) limits: Limits,
    /// Number of renamings under which states count as one; 1 without symmetry.
    pub(super) renamings: usize,
}

impl<'e> Plan<'e> {
    /// The plan of an exploration with this model and its expander.
    pub(super) fn of<M: Checked>(
        exploration: &Exploration<'_, M>,
        erased: &'e dyn ErasedModel,
        expander: &'e dyn Expand,
    ) -> Self {
        let Exploration { selection, second_phase, keep_going, fingerprint_bits, limits, .. } =
            *exploration;
        let renamings = exploration.symmetries.len().max(1);
        Self {
            erased,
            expander,
            selection,
            second_phase,
            keep_going,
            fingerprint_bits,
            limits,
            renamings,
        }
    }
}

/// A model with its concrete type.
pub(super) struct TypedModel<'e, M: Checked> {
    pub(super) exploration: &'e Exploration<'e, M>,
    space: Space<'e, M>,
    roots: Vec<Node<M>>,
    /// Findings of checking the initial states.
    findings: Findings,
    confirmed: RefCell<Vec<Counterexample<M>>>,
}

impl<'e, M: Checked> TypedModel<'e, M> {
    pub(super) fn of(exploration: &'e Exploration<'e, M>) -> Self {
        let Exploration { model, ref bounds, fingerprint_bits, ref symmetries, .. } = *exploration;
        let mut findings = Findings::default();
        let roots = Node::initial(model, exploration.selection, &mut findings);
        let space = Space { model, bounds, fingerprint_bits, symmetries };
        Self { exploration, space, roots, findings, confirmed: RefCell::default() }
    }

    /// The stored counterexample.
    pub(super) fn counterexample(&self, confirmed: &CounterexampleId) -> Counterexample<M> {
        self.confirmed.borrow()[confirmed.number].clone()
    }

    fn keep(&self, counterexample: Counterexample<M>) -> CounterexampleId {
        let mut all = self.confirmed.borrow_mut();
        let confirmed = CounterexampleId {
            number: all.len(),
            property: counterexample.failure.property(),
            phase: counterexample.failure.phase,
            operations: counterexample.scenario.operations.len(),
        };
        all.push(counterexample);
        confirmed
    }

    fn scenario(&self, path: &[Choice]) -> Scenario<M> {
        let mut choices = path.iter().copied().map(usize::from);
        let start = choices.next().unwrap_or_default();
        let mut node = self.roots[start].clone();
        let mut offered = Vec::new();
        let mut operations = Vec::new();
        let mut findings = Findings::default();
        for choice in choices {
            // The last operation is not applied, because the model may panic.
            if let Some(operation) = operations.last() {
                self.space.apply(&mut node, operation, &mut findings);
            }
            self.space.offered(&node, &mut offered);
            operations.push(offered.swap_remove(choice));
        }
        Scenario { model: self.exploration.model.clone(), start, operations }
    }
}

impl<M: Checked> ErasedModel for TypedModel<'_, M> {
    fn obstacle(&self) -> Option<String> {
        let reduction = self.exploration.reduction.as_ref();
        obstacle(self.space.model).or_else(|| audit(&self.space, reduction?))
    }

    fn no_counts(&self) -> Counts {
        Counts::new(self.space.model)
    }

    fn properties(&self) -> Vec<PropertyId> {
        self.space.model.properties()
    }

    fn identity(&self, initial: Fingerprint) -> Identity {
        self.exploration.identity(initial)
    }

    fn begin(&self) -> InitialLevel {
        let mut level = Vec::new();
        let mut hits = Vec::new();
        let mut counts = self.no_counts();
        counts.generated = self.roots.len() as u64;
        counts.count_checks(&self.findings);
        // States beyond the maximum are not visited, so the verdict cannot be clean.
        counts.halted += u64::from(self.roots.len() > CHOICES_MAX);
        let mut words = Words::default();
        let mut known = HashSet::new();
        let model = self.space.model;
        for (root, choice) in self.roots.iter().take(CHOICES_MAX).zip(0..) {
            let fingerprint = self.space.fingerprint(root, &mut words);
            if !known.insert(fingerprint.words()) {
                continue;
            }
            counts.beyond += u64::from(!model.is_within_bounds(&root.state));
            let mut findings = Findings::default();
            let selection = self.exploration.selection.without(NO_PANIC);
            model.watch(&root.state, selection, &mut findings);
            let hit = |violation| Hit::new(level.len(), None, Phase::Operations, violation);
            note(&mut hits, findings.violations.into_iter().map(hit));
            level.push((choice, fingerprint));
        }
        InitialLevel { level, hits, counts }
    }

    fn confirm(&self, path: &[Choice], hit: &Hit) -> Result<CounterexampleId, String> {
        let scenario = caught(|| self.scenario(path)).map_err(|_| NOT_REPEATABLE)?;
        let confirmed = Counterexample::confirmed(self.exploration, scenario, hit);
        confirmed.map(|counterexample| self.keep(counterexample))
    }

    fn reproduce(&self, path: &[Choice], known: &[PropertyId]) -> Option<CounterexampleId> {
        let again = Counterexample::again(self.exploration, self.scenario(path), known);
        again.map(|counterexample| self.keep(counterexample))
    }

    fn in_words(&self, path: &[Choice]) -> Vec<String> {
        let operations = self.scenario(path).operations.into_iter();
        operations.map(|one| self.space.model.operation_in_words(&one)).collect()
    }
}
