//! A node of the state space: the model's state, ghost state of checkers, and the used part of the bounds.

use crate::explore::bounds::{Bounds, Used};
use crate::explore::fingerprint::Fingerprint;
use crate::model::{Checked, Footprint, Identity, Outcome, Places, Words};
use crate::run::NO_PANIC;
use highwater_types::{Findings, Renaming, Selection, Sink};

/// How states are reached and compared. It is public, so that other engines can be compared with this one on the same
/// states.
pub struct Space<'m, M: Checked> {
    /// The model.
    pub model: &'m M,
    /// The offered operations, with their limits.
    pub bounds: &'m Bounds,
    /// Number of bits in a fingerprint, within [`Fingerprint::BITS`].
    pub fingerprint_bits: u32,
    /// Renamings under which states count as one; empty if names matter.
    pub symmetries: &'m [Renaming],
}

/// A node of the state space.
pub struct Node<M: Checked> {
    /// The model's state.
    pub state: M::State,
    /// Ghost state of the checkers.
    pub ghost: M::Ghost,
    used: Used,
}

impl<M: Checked> Clone for Node<M> {
    #[inline]
    fn clone(&self) -> Self {
        Self { state: self.state.clone(), ghost: self.ghost.clone(), used: self.used }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.state.clone_from(&other.state);
        self.ghost.clone_from(&other.ghost);
        self.used = other.used;
    }
}

impl<M: Checked> Node<M> {
    /// The initial states, each checked.
    pub fn initial(model: &M, selection: Selection, findings: &mut Findings) -> Vec<Self> {
        let initial = model.initial().into_iter();
        initial.map(|state| Self::new(model, state, selection, findings)).collect()
    }

    /// An initial state, checked.
    pub(super) fn new(
        model: &M,
        state: M::State,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self {
        let ghost = model.watch(&state, selection.without(NO_PANIC), findings);
        Self { state, ghost, used: Used::default() }
    }

    /// Whether this copy of `other` is unchanged, apart from ghost state. If so, restores the ghost state from `other`.
    #[inline]
    pub(super) fn reset_if_unchanged(&mut self, other: &Self) -> bool {
        let is_match = self.used == other.used && self.state.equals(&other.state) == Some(true);
        if is_match {
            self.ghost.clone_from(&other.ghost);
        }
        is_match
    }
}

impl<M: Checked> Space<'_, M> {
    /// Lists the operations offered in a state. Their indices identify them.
    pub fn offered(&self, node: &Node<M>, offered: &mut Vec<M::Operation>) {
        offered.clear();
        self.model.offer(&node.state, offered);
    }

    /// Whether the bounds allow an operation.
    #[inline]
    pub fn allows(&self, node: &Node<M>, operation: &M::Operation) -> bool {
        self.bounds.are_open() || self.bounds.allow(M::class(operation), &node.used)
    }

    /// The places that an operation reads and writes in this state or any later one. If the bounds forbid the
    /// operation, nothing can enable it, so its `waits_for` is empty.
    pub(super) fn footprint(&self, node: &Node<M>, operation: &M::Operation) -> Footprint {
        let mut footprint = self.model.footprint(&node.state, operation);
        let counted = self.bounds.place(M::class(operation));
        footprint.reads |= counted;
        footprint.writes |= counted;
        if !self.allows(node, operation) {
            footprint.waits_for = Places::NONE;
        }
        footprint
    }

    /// Applies an offered operation and checks the result. Refused operations do not count towards bounds.
    #[inline]
    pub fn apply(
        &self,
        node: &mut Node<M>,
        operation: &M::Operation,
        findings: &mut Findings,
    ) -> Outcome<M::Answer> {
        let Node { state, ghost, used } = node;
        let outcome = self.model.apply_offered(None, state, operation, ghost, findings);
        if !self.bounds.are_open() && !outcome.is_refused() {
            self.bounds.count(M::class(operation), used);
        }
        outcome
    }

    /// Applies an offered operation without checks. Valid only if the ghost state does not depend on the checks.
    #[inline]
    pub(super) fn apply_unchecked(&self, node: &mut Node<M>, operation: &M::Operation) {
        let outcome = self.model.apply(&mut node.state, operation);
        if !self.bounds.are_open() && !outcome.is_refused() {
            self.bounds.count(M::class(operation), &mut node.used);
        }
    }

    /// Applies an operation to `node`, a copy of `before`. Properties that compare the two states need no further copy.
    #[inline]
    pub(super) fn apply_after(
        &self,
        before: &Node<M>,
        node: &mut Node<M>,
        operation: &M::Operation,
        findings: &mut Findings,
    ) -> Outcome<M::Answer> {
        let Node { state, ghost, used } = node;
        let outcome =
            self.model.apply_offered(Some(&before.state), state, operation, ghost, findings);
        if !self.bounds.are_open() && !outcome.is_refused() {
            self.bounds.count(M::class(operation), used);
        }
        outcome
    }

    /// The fingerprint of a state's identity, which includes everything that its future depends on. `words` is a
    /// reusable buffer.
    #[inline]
    pub fn fingerprint(&self, node: &Node<M>, words: &mut Words) -> Fingerprint {
        if !self.symmetries.is_empty() {
            return self.symmetric_fingerprint(node, words);
        }
        words.clear();
        self.model.identify(&node.state, words);
        self.model.identify_ghost(&node.ghost, words);
        if !self.bounds.are_open() {
            self.encode_used(node, words);
        }
        Fingerprint::of(words, self.fingerprint_bits)
    }

    /// A fingerprint that is the same for all states that differ only in names.
    #[inline(never)]
    fn symmetric_fingerprint(&self, node: &Node<M>, words: &mut Words) -> Fingerprint {
        let renamed = self.symmetries.iter().map(|renaming| {
            words.clear();
            self.model.identify_renamed(&node.state, renaming, words);
            self.model.identify_ghost_renamed(&node.ghost, renaming, words);
            self.encode_used(node, words);
            Fingerprint::of(words, self.fingerprint_bits)
        });
        // The least fingerprint is the same for all renamed forms of a state.
        renamed.min().expect("the list of symmetries is not empty")
    }

    fn encode_used(&self, node: &Node<M>, words: &mut Words) {
        let mut left = self.bounds.counted();
        for used in node.used.as_chunks::<8>().0 {
            if left > 0 {
                let unused = 8 - left.min(8);
                words.word(u64::from_be_bytes(*used) >> (8 * unused));
                left -= 8 - unused;
            }
        }
    }
}
