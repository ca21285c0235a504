//! The state space of an exploration, as the [audit](crate::audit) sees it.

use crate::audit::{Arrival, Audited, Effect};
use crate::explore::node::{Node, Space};
use crate::model::{Checked, LaterPhase, Words};
use crate::run::caught;
use highwater_types::{Findings, Selection};
use std::fmt;

/// The states of an exploration, and its properties.
pub(super) struct Explorable<'e, M: Checked> {
    space: Space<'e, M>,
    selection: Selection,
    reachability: Selection,
    second_phase: bool,
}

impl<'e, M: Checked> Explorable<'e, M> {
    pub(super) fn new(space: &Space<'e, M>, selection: Selection, second_phase: bool) -> Self {
        // A collision of short fingerprints is no fault of the model.
        let space = Space { fingerprint_bits: 128, ..*space };
        Self { selection, reachability: space.model.must_be_seen(), space, second_phase }
    }

    /// Paths end at a violation even with `keep_going`: its property is not checked afterwards, so equal states would
    /// seem to differ.
    fn arrival(&self, node: &Node<M>, findings: &Findings) -> Arrival {
        let violated = findings.violations.iter().map(|one| 1 << one.property.index());
        Arrival {
            of_state: satisfied(self.reachability, findings).bits(),
            of_step: violated.fold(0, |all, one: u64| all | one),
            continues: findings.violations.is_empty()
                && self.space.model.is_within_bounds(&node.state),
        }
    }
}

impl<M: Checked> Audited for Explorable<'_, M> {
    type Model = M;
    type Node = Node<M>;

    fn model(&self) -> &M {
        self.space.model
    }

    fn state(node: &Node<M>) -> &M::State {
        &node.state
    }

    fn initial(&self) -> Vec<(Node<M>, Arrival)> {
        let checked = |state| {
            let mut findings = Findings::default();
            let node = Node::new(self.space.model, state, self.selection, &mut findings);
            let arrival = self.arrival(&node, &findings);
            // No step leads here, so a violation is a fact about the state.
            (node, Arrival { of_state: arrival.of_state | arrival.of_step, ..arrival })
        };
        self.space.model.initial().into_iter().map(checked).collect()
    }

    fn allows(&self, node: &Node<M>, operation: &M::Operation) -> bool {
        self.space.allows(node, operation)
    }

    fn apply(&self, before: &Node<M>, node: &mut Node<M>, operation: &M::Operation) -> Effect {
        let mut findings = Findings::default();
        let outcome = self.space.apply_after(before, node, operation, &mut findings);
        if outcome.is_halted() {
            Effect::Limited
        } else if outcome.is_refused() && !M::REFUSAL_CHANGES_STATE {
            Effect::Refused
        } else {
            Effect::Arrived(self.arrival(node, &findings))
        }
    }

    /// The later phases run only from one state of each identity, and their steps need not be among the bounds. Without
    /// symmetry, such states differ only in the order of messages, and any order is as good a test as another.
    fn ending(&self, node: &Node<M>) -> Option<u64> {
        (self.second_phase && !self.space.symmetries.is_empty()).then(|| {
            let (Node { mut state, mut ghost, .. }, model) = (node.clone(), self.space.model);
            let mut findings = Findings::default();
            let phase = &mut LaterPhase::default();
            let ended = caught(|| {
                model
                    .settle(&mut state, &mut ghost, &mut findings, phase)
                    .or_else(|| model.recover(&mut state, &mut ghost, &mut findings, phase))
            });
            u64::from(ended.is_err() || !findings.violations.is_empty())
        })
    }

    fn identity(&self, node: &Node<M>, words: &mut Words) -> u128 {
        self.space.fingerprint(node, words).as_number()
    }

    fn describe(node: &Node<M>, text: &mut dyn fmt::Write) -> fmt::Result {
        write!(text, "{:?}", node.state)?;
        if M::forgets(&node.ghost) { Ok(()) } else { write!(text, "{:?}", node.ghost) }
    }

    fn cause_of_merges(&self) -> &'static str {
        if self.space.symmetries.is_empty() {
            "`Hash` (or `Identity`) leaves out something that matters, of the state or of a monitor"
        } else {
            "the model or a property is not symmetric, a `Vec` or a `BTreeSet` is ordered by names, or `identify_renamed` \
             or `Monitor::renamed` is wrong; explore without --symmetry"
        }
    }
}

/// Those of the `reachability` properties that were satisfied.
pub(super) fn satisfied(reachability: Selection, findings: &Findings) -> Selection {
    let mut satisfied = 0;
    let mut left = reachability.bits();
    while left != 0 {
        let property = left.trailing_zeros();
        satisfied |= u64::from(findings.tested[property as usize] > 0) << property;
        left &= left - 1;
    }
    Selection::from_bits(satisfied)
}
