//! Tests that refused operations change nothing, in every state that can be compared.
//!
//! Comparing states that contain collections takes longer than most steps. So all refused operations of such a state
//! are repeated on one copy, which is compared once. A sample of them is compared after each refusal, in case two
//! refusals undo each other.

use crate::audit::{NOT_REPEATABLE, changed_by_refusal};
use crate::explore::node::{Node, Space};
use crate::explore::paths::Choice;
use crate::model::{Checked, Identity};
use highwater_base::panics::caught;
use std::mem;

/// One state in this many is compared after each refusal.
const COMPARED_EACH_TIME: usize = 16;

/// The refused operations of the current state.
#[derive(Debug)]
pub(super) struct Refusals {
    /// Whether states can be compared. If not, they are copied after each refusal, and only the audit tests refusals.
    are_comparable: bool,
    have_changed: bool,
    /// Whether the refusals of this state are compared together.
    together: bool,
    choices: Vec<Choice>,
}

impl Refusals {
    /// Starts with the initial states of a model.
    pub(super) fn of<M: Checked>(roots: &[Node<M>]) -> Self {
        let are_comparable = |root: &Node<M>| root.state.equals(&root.state) == Some(true);
        let are_comparable = roots.first().is_some_and(are_comparable);
        Self { are_comparable, have_changed: false, together: false, choices: Vec::new() }
    }

    /// Starts with state number `index`.
    #[inline]
    pub(super) fn begin<M: Checked>(&mut self, index: usize) {
        self.choices.clear();
        self.have_changed = false;
        self.together = mem::needs_drop::<M::State>() && !index.is_multiple_of(COMPARED_EACH_TIME);
    }

    /// Records a refusal in `next`, which was a copy of `node`. Returns whether `next` still counts as a copy.
    #[inline]
    pub(super) fn note<M: Checked>(
        &mut self,
        choice: Choice,
        node: &Node<M>,
        next: &mut Node<M>,
    ) -> bool {
        if !self.are_comparable {
            return false;
        }
        if self.together {
            self.choices.push(choice);
            return true;
        }
        let is_same = next.reset_if_unchanged(node);
        self.have_changed |= !is_same;
        is_same
    }

    /// Repeats refused operations together, and compares the result.
    #[inline]
    pub(super) fn end<M: Checked>(
        &mut self,
        model: &M,
        node: &Node<M>,
        next: &mut Node<M>,
        is_copied: bool,
        offered: &[M::Operation],
    ) {
        if !mem::needs_drop::<M::State>() || self.choices.is_empty() {
            return;
        }
        if !is_copied {
            next.clone_from(node);
        }
        let mut refused = self.choices.drain(..).map(|choice| &offered[usize::from(choice)]);
        let are_refused = refused.all(|one| model.apply(&mut next.state, one).is_refused());
        self.have_changed |= !are_refused || next.state.equals(&node.state) != Some(true);
    }

    /// Whether refusals have changed this state.
    #[inline]
    pub(super) fn have_changed(&self) -> bool {
        self.have_changed
    }
}

/// Describes the refusal that changes `node`.
#[cold]
pub(super) fn faulty_refusal<M: Checked>(
    space: &Space<'_, M>,
    node: &Node<M>,
    offered: &[M::Operation],
) -> String {
    let changes = |operation: &&M::Operation| {
        let mut state = node.state.clone();
        caught(|| space.model.apply(&mut state, operation).is_refused()) == Ok(true)
            && state.equals(&node.state) == Some(false)
    };
    // If there is none, an operation was refused only once.
    let faulty_refusal = offered.iter().find(changes);
    faulty_refusal
        .map_or(NOT_REPEATABLE.into(), |one| changed_by_refusal(space.model, &node.state, one))
}
