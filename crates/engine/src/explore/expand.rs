//! Expands some states of a level: computes their successors, and checks them.

use crate::explore::counts::Counts;
use crate::explore::edges::Step;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::node::{Node, Space};
use crate::explore::paths::{Choice, NO_CHOICE, Paths};
use crate::explore::recent::Recent;
use crate::explore::reduction::{Chosen, Reduction};
use crate::explore::refusals::{Refusals, faulty_refusal};
use crate::model::{Checked, LaterPhase, Recoveries, Words};
use crate::run::Phase;
use highwater_base::stop;
use highwater_types::{Findings, PropertyId, Violation};
use std::any::Any;
use std::sync::Arc;

/// Maximum number of operations of a state. Their indices, and the number of children, have 16 bits.
pub(super) const CHOICES_MAX: usize = Choice::MAX as usize;

/// One state in this many is looked up again when it is expanded. States are rebuilt from their operations, so a model
/// that is not deterministic yields different ones.
const LOOKED_UP_AGAIN: usize = 16;

/// A violation, and its position.
#[derive(Clone, Debug)]
pub(super) struct Hit {
    /// The number of the state in its level.
    pub(super) state: usize,
    /// The operation that violates the property; `None` if the state itself does.
    pub(super) choice: Option<Choice>,
    pub(super) phase: Phase,
    pub(super) property: PropertyId,
    /// The violation; `None` if another worker has it.
    pub(super) violation: Option<Violation>,
}

impl Hit {
    pub(super) fn new(
        state: usize,
        choice: Option<Choice>,
        phase: Phase,
        violation: Violation,
    ) -> Self {
        Self { state, choice, phase, property: violation.property, violation: Some(violation) }
    }
}

/// A [`Node`] of any model.
pub(super) type AnyNode = Arc<dyn Any + Send + Sync>;

/// The result of expanding states.
#[derive(Clone, Debug)]
pub struct Expanded {
    /// The states, once the expander has returned them.
    pub(super) paths: Paths,
    /// The steps to their successors, in order. A step with [`NO_CHOICE`] leads to the state itself, which must be
    /// among the visited ones.
    pub(super) steps: Vec<Step>,
    /// The fingerprint that each step leads to.
    pub(super) reached: Vec<Fingerprint>,
    /// The first violation of each property by a state itself.
    pub(super) of_states: Vec<Hit>,
    /// The first violation of each property by an operation.
    pub(super) of_operations: Vec<Hit>,
    pub(super) counts: Counts,
    /// The states themselves, if they are to be kept.
    pub(super) kept: Vec<AnyNode>,
    /// The reason why no result can be trusted, if there is one.
    pub(super) unsound: Option<String>,
    /// Whether all states were expanded; false after a request to stop.
    pub(super) is_complete: bool,
}

impl Expanded {
    /// An empty result, with room for the successors of this many states.
    pub(super) fn new(states: usize, counts: Counts) -> Self {
        Self {
            paths: Paths::default(),
            steps: Vec::with_capacity(3 * states),
            reached: Vec::with_capacity(3 * states),
            of_states: Vec::new(),
            of_operations: Vec::new(),
            counts,
            kept: Vec::new(),
            unsound: None,
            is_complete: true,
        }
    }

    /// Keeps only the steps that look up a state again.
    pub(super) fn drop_successors(&mut self) {
        let all = self.steps.iter().copied().zip(self.reached.iter().copied());
        (self.steps, self.reached) = all.filter(|(step, _)| step.choice == NO_CHOICE).unzip();
    }
}

/// Whether to skip an operation.
type IsSkipped<'c> = &'c dyn Fn(Choice) -> bool;

/// Buffers that are reused for many states.
pub(super) struct Buffers<M: Checked> {
    words: Words,
    recent: Recent,
    /// The states on the path, the initial one first, and the one under construction.
    path: Vec<Node<M>>,
    /// The operations offered in each state on the path.
    offered: Vec<Vec<M::Operation>>,
    chosen: Chosen,
    refusals: Refusals,
    recoveries: Recoveries,
}

/// How states are expanded.
pub(super) struct LevelExpander<'e, 'm, M: Checked> {
    pub(super) space: &'e Space<'m, M>,
    /// The initial states.
    pub(super) roots: &'e [Node<M>],
    /// Steps of each path.
    pub(super) depth: usize,
    /// The states at which the paths begin, unless these are the initial ones.
    pub(super) anchor: Option<&'e [AnyNode]>,
    /// Whether to look up all states again, instead of a sample.
    pub(super) looks_up_all: bool,
    /// Whether to keep the states.
    pub(super) keeps: bool,
    /// Whether each state is also run to the end: quiescence, then recovery.
    pub(super) second_phase: bool,
    /// Whether to compute successors.
    pub(super) expands: bool,
    /// Whether to visit a state even if the operation that leads to it violates a property.
    pub(super) keep_going: bool,
    /// The partial-order reduction, if it is on.
    pub(super) reduction: Option<&'e Reduction<M>>,
    /// Whether a request to stop can end the expansion early.
    pub(super) may_stop: bool,
}

impl<M: Checked> LevelExpander<'_, '_, M> {
    pub(super) fn buffers(&self) -> Buffers<M> {
        Buffers {
            words: Words::default(),
            recent: Recent::default(),
            // Placeholders, each replaced before it is used. Without an initial state there are none.
            path: self.roots.iter().cycle().take(self.depth + 1).cloned().collect(),
            offered: vec![Vec::new(); self.depth],
            chosen: Chosen::default(),
            refusals: Refusals::of(self.roots),
            recoveries: Recoveries::default(),
        }
    }

    /// Expands the states of a piece. In careful mode, panics of the model are caught.
    pub(super) fn run(
        &self,
        piece: &Paths,
        buffers: &mut Buffers<M>,
        is_careful: bool,
    ) -> Expanded {
        let mut expanded = Expanded::new(piece.states.len(), Counts::new(self.space.model));
        let Buffers { words, recent, path, offered, chosen, refusals, recoveries } = buffers;
        // `recent` may hold successors from a later piece. They must not be skipped here, because a state belongs to
        // its first parent.
        recent.clear();
        let mut cursor = piece.cursor();
        // Findings on the path were counted when its states were first reached.
        let mut known = Findings::default();
        let mut findings = Findings::default();
        for (index, parent) in piece.states.clone().zip(0..) {
            stop::check();
            if self.may_stop && stop::is_requested() {
                expanded.is_complete = false;
                break;
            }
            for level in cursor.advance()..self.depth {
                let (before, after) = path.split_at_mut(level);
                let next = &mut after[0];
                let choice = usize::from(cursor.path[level]);
                if let Some(parent) = before.last() {
                    next.clone_from(parent);
                    let operation = &offered[level - 1][choice];
                    // Checks can be skipped: a violation would have ended the path, so this step has none.
                    if !self.keep_going && M::forgets(&next.ghost) {
                        self.space.apply_unchecked(next, operation);
                    } else {
                        self.space.apply(next, operation, &mut known);
                        known.violations.clear();
                    }
                } else {
                    next.clone_from(self.start_of(choice));
                }
                // The operations of the last state are listed below, if needed.
                if level + 1 < self.depth {
                    self.space.offered(next, &mut offered[level]);
                }
            }
            let (path, scratch) = path.split_at_mut(self.depth);
            let node = &path[path.len() - 1];
            let next = &mut scratch[0];
            if index % LOOKED_UP_AGAIN == 0 || self.looks_up_all {
                expanded.steps.push(Step { parent, choice: NO_CHOICE });
                expanded.reached.push(self.space.fingerprint(node, words));
            }
            if self.keeps {
                expanded.kept.push(Arc::new(node.clone()));
            }
            let mut panicking = Vec::new();
            if is_careful {
                match self.panics_of(node, index, &mut expanded) {
                    Some(choices) => panicking = choices,
                    None => continue,
                }
            }
            if self.second_phase {
                self.finish((node, index), next, recoveries, &mut findings, &mut expanded);
            }
            if self.expands && self.space.model.is_within_bounds(&node.state) {
                let offered = &mut offered[self.depth - 1];
                self.space.offered(node, offered);
                if let Some(reduction) = self.reduction
                    && let Err(why) = reduction.choose(self.space, node, offered, chosen)
                {
                    expanded.unsound = Some(why);
                    break;
                }
                let is_skipped = |choice: Choice| {
                    panicking.contains(&choice)
                        || (self.reduction.is_some() && !chosen.contains(choice.into()))
                };
                // Usually no operation is skipped. The flag then saves a check for each operation.
                let skips_some = self.reduction.is_some() || !panicking.is_empty();
                let is_skipped = skips_some.then_some(&is_skipped as IsSkipped<'_>);
                let choices = (offered.as_slice(), is_skipped);
                let parts = (&mut *words, &mut *recent, &mut *refusals);
                let place = (index, parent);
                self.expand(node, next, place, choices, parts, &mut findings, &mut expanded);
                if refusals.have_changed() {
                    expanded.unsound = Some(faulty_refusal(self.space, node, offered));
                    break;
                }
            }
        }
        recent.flush(&mut expanded.steps, &mut expanded.reached);
        expanded.counts.count_checks(&findings);
        expanded
    }

    /// The first state of a path.
    fn start_of(&self, number: usize) -> &Node<M> {
        match self.anchor {
            None => &self.roots[number],
            Some(anchor) => {
                anchor[number].downcast_ref().expect("anchor states have the type of this model")
            }
        }
    }

    #[expect(clippy::too_many_arguments, reason = "the buffers are shared by many states")]
    #[inline(never)]
    fn expand(
        &self,
        node: &Node<M>,
        next: &mut Node<M>,
        (index, parent): (usize, u16),
        (offered, is_skipped): (&[M::Operation], Option<IsSkipped<'_>>),
        (words, recent, refusals): (&mut Words, &mut Recent, &mut Refusals),
        findings: &mut Findings,
        expanded: &mut Expanded,
    ) {
        // Operations beyond the maximum are not tried, so the verdict cannot be clean.
        expanded.counts.halted += u64::from(offered.len() > CHOICES_MAX);
        refusals.begin::<M>(index);
        // The compiler keeps a local copy in registers.
        let space = Space { ..*self.space };
        // Whether `next` is already a copy of `node`.
        let mut is_copied = false;
        let numbered = &offered[..offered.len().min(CHOICES_MAX)];
        for (operation, choice) in numbered.iter().zip(0..) {
            if !space.allows(node, operation) || is_skipped.is_some_and(|it| it(choice)) {
                continue;
            }
            if M::REFUSAL_CHANGES_STATE && space.model.refuses_at_once(&node.state, operation) {
                expanded.counts.generated += 1;
                continue;
            }
            if !is_copied {
                next.clone_from(node);
            }
            let outcome = space.apply_after(node, next, operation, findings);
            is_copied = false;
            let counts = &mut expanded.counts;
            if outcome.is_refused() {
                if !M::REFUSAL_CHANGES_STATE {
                    is_copied = refusals.note(choice, node, next);
                    continue;
                }
            } else {
                counts.applied[M::class(operation).0] += 1;
            }
            counts.generated += 1;
            counts.branches |= M::reached(&next.state);
            let violates = !findings.violations.is_empty();
            if violates {
                note_all(
                    &mut expanded.of_operations,
                    findings,
                    index,
                    Some(choice),
                    Phase::Operations,
                );
            }
            // If the operation has hit a limit of the model, its successor is not visited.
            if outcome.is_halted() || (violates && !self.keep_going) {
                counts.halted += u64::from(outcome.is_halted());
                continue;
            }
            if !space.model.is_within_bounds(&next.state) {
                counts.beyond += 1;
                continue;
            }
            // If the operation has changed nothing, its state is already visited.
            is_copied = M::forgets(&next.ghost) && next.reset_if_unchanged(node);
            if is_copied {
                continue;
            }
            let fingerprint = space.fingerprint(next, words);
            recent.waiting.push((Step { parent, choice }, fingerprint));
        }
        if recent.has_batch() {
            recent.flush(&mut expanded.steps, &mut expanded.reached);
        }
        refusals.end(space.model, node, next, is_copied, offered);
    }

    /// Checks quiescence and recovery from a state, as a run does after its last operation.
    fn finish(
        &self,
        (node, index): (&Node<M>, usize),
        next: &mut Node<M>,
        recoveries: &mut Recoveries,
        findings: &mut Findings,
        expanded: &mut Expanded,
    ) {
        next.clone_from(node);
        let model = self.space.model;
        let Node { state, ghost, .. } = next;
        let mut halted = model.settle(state, ghost, findings, &mut LaterPhase::default());
        // The identity of a ghost does not say which properties it has stopped checking.
        let checks_all = !self.keep_going && findings.violations.is_empty();
        note_all(&mut expanded.of_states, findings, index, None, Phase::Quiescence);
        if halted.is_none() {
            recoveries.begin();
            let phase = &mut LaterPhase::default();
            phase.known = checks_all.then_some(&mut *recoveries);
            halted = model.recover(state, ghost, findings, phase);
            if halted.is_none() && findings.violations.is_empty() {
                recoveries.succeed(findings);
            }
            note_all(&mut expanded.of_states, findings, index, None, Phase::Recovery);
        }
        // If a limit ended the phase, the check is incomplete.
        expanded.counts.halted += u64::from(halted.is_some());
    }
}

/// Moves the violations from `findings` to `hits`, at one position.
fn note_all(
    hits: &mut Vec<Hit>,
    findings: &mut Findings,
    state: usize,
    choice: Option<Choice>,
    phase: Phase,
) {
    if !findings.violations.is_empty() {
        note(hits, findings.violations.drain(..).map(|it| Hit::new(state, choice, phase, it)));
    }
}

/// Keeps the first violation of each property.
pub(super) fn note(hits: &mut Vec<Hit>, new: impl IntoIterator<Item = Hit>) {
    for hit in new {
        let is_known = |known: &Hit| known.property == hit.property;
        if !hits.iter().any(is_known) {
            hits.push(hit);
        }
    }
}

/// The violation that comes first.
pub(super) fn first(hits: &[Hit]) -> Option<&Hit> {
    hits.iter().min_by_key(|hit| (hit.state, hit.choice, hit.phase, hit.property))
}
