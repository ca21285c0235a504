//! Partial-order reduction: expands only a sufficient set of operations in each state.
//!
//! From a state without a violation, a violation can be reached only after an operation has written a place that the
//! properties read. The set starts with all operations that write such places, and is closed under two rules: for an
//! enabled operation, add all that conflict with it; for a disabled one, add all that write what its guard reads. Only
//! enabled operations of this set are tried.
//!
//! *Soundness.* Take a shortest path from here to a violation. It contains an operation of the set; take the first one.
//! It is enabled here, since otherwise an earlier operation on the path would have enabled it and would be in the set
//! too. No earlier operation on the path conflicts with it, since such an operation would be in the set too. So it can
//! be moved to the front, and the path leads to the same violation with the same length. So in every state, one of the
//! operations tried leads a step closer to the violation. No violation is postponed for ever, and cycles need no
//! special treatment. Counterexamples stay shortest. (Question-guided stubborn sets: Kristensen, Schmidt and Valmari,
//! "Question-guided stubborn set methods for state properties", 2006.)
//!
//! Symmetry can be combined with this: a violation is equally close from states that differ only in names.
//!
//! The argument holds for properties of single states. If a property depends on the order of operations, nothing is
//! left out. An operation that reaches a limit of the model, or leaves its bounds, cannot always be moved to the front;
//! if one occurs, the result is reported as neither clean nor shortest. Panics are found only in operations that are
//! tried.
//!
//! All of this relies on the declarations of the model, which `audit` tests.

mod audit;

pub(super) use audit::audit;

use crate::explore::node::{Node, Space};
use crate::model::{Checked, Footprint, Places};
use crate::run::NO_PANIC;
use highwater_types::{PropertyId, Selection};

/// Selects the operations to try in a state.
#[derive(Clone, Debug)]
pub struct Reduction<M: Checked> {
    /// All operations that can ever be offered.
    universe: Vec<M::Operation>,
    selection: Selection,
}

/// Buffers that are reused for many states.
#[derive(Debug, Default)]
pub(super) struct Chosen {
    /// The footprint of each operation of the universe.
    footprints: Vec<Footprint>,
    /// For each operation of the universe: its index among the offered ones, if it is enabled.
    offered: Vec<Option<usize>>,
    is_in: Vec<bool>,
    open: Vec<usize>,
    /// For each offered operation: whether it is tried.
    tried: Vec<bool>,
}

impl Chosen {
    /// Whether to try the offered operation with this index.
    #[inline]
    pub(super) fn contains(&self, choice: usize) -> bool {
        self.tried[choice]
    }
}

impl<M: Checked> Reduction<M> {
    /// A reduction that preserves every violation of `selection`.
    ///
    /// # Errors
    /// The reason why no operation can be left out: each state is also checked after quiescence and recovery
    /// (`second_phase`), panics are checked, refused operations may change the state, or the model does not declare
    /// what its operations read and write.
    pub fn of(model: &M, selection: Selection, second_phase: bool) -> Result<Self, String> {
        if second_phase {
            return Err("quiescence and recovery are checked from every state, so none can be left out; give \
             --no-second-phase".into());
        }
        if selection.contains(NO_PANIC) {
            let name = PropertyId::name(&NO_PANIC);
            return Err(format!("any operation may violate {name}, so none can be left out"));
        }
        if model.facts().refusal_changes_state {
            return Err(
                "refused operations may change the state in this model, so none can be left out"
                    .into(),
            );
        }
        let universe = model.operations_ever();
        if universe.is_empty() {
            let why = "does not say what its operations read and write (Model::footprint)";
            return Err(format!("the model {} {why}", model.name()));
        }
        Ok(Self { universe, selection })
    }

    /// The same reduction for another type of operations.
    pub fn with_operations<N: Checked>(
        &self,
        other: impl Fn(&[M::Operation]) -> Vec<N::Operation>,
    ) -> Reduction<N> {
        Reduction { universe: other(&self.universe), selection: self.selection }
    }

    /// Selects the operations to try among `offered`.
    ///
    /// # Errors
    /// If `Model::operations_ever` lacks one of them. Operations that lead to it may have been left out elsewhere, so
    /// no result can be trusted.
    pub(super) fn choose(
        &self,
        space: &Space<'_, M>,
        node: &Node<M>,
        offered: &[M::Operation],
        chosen: &mut Chosen,
    ) -> Result<(), String> {
        let Chosen { footprints, offered: places, is_in, open, tried } = chosen;
        places.clear();
        places.resize(self.universe.len(), None);
        let mut next = 0;
        for (choice, operation) in offered.iter().enumerate() {
            // Most models offer operations in the order of `Model::operations_ever`.
            let all = self.universe.len();
            let found = (next..all).chain(0..next).find(|&one| self.universe[one] == *operation);
            let is_allowed = space.allows(node, operation);
            match found {
                Some(found) => {
                    next = found + 1;
                    places[found] = is_allowed.then_some(choice);
                }
                None if is_allowed => return Err(not_listed(space.model, operation)),
                None => {}
            }
        }
        tried.clear();
        let awaited = space.model.holds_until(&node.state, self.selection);
        if awaited == Places::ALL {
            // Even an operation that writes nothing may violate a property of steps.
            tried.resize(offered.len(), true);
            return Ok(());
        }
        footprints.clear();
        footprints.extend(self.universe.iter().map(|one| space.footprint(node, one)));
        is_in.clear();
        is_in.resize(self.universe.len(), false);
        let mut add = |open: &mut Vec<usize>, is_selected: &dyn Fn(&Footprint) -> bool| {
            for (one, footprint) in footprints.iter().enumerate() {
                if !is_in[one] && is_selected(footprint) {
                    is_in[one] = true;
                    open.push(one);
                }
            }
        };
        open.clear();
        add(open, &|one| one.writes.meet(awaited));
        tried.resize(offered.len(), false);
        while let Some(one) = open.pop() {
            let footprint = footprints[one];
            if let Some(choice) = places[one] {
                tried[choice] = true;
                add(open, &|other| footprint.conflicts(other));
            } else if footprint.waits_for != Places::NONE {
                add(open, &|other| other.writes.meet(footprint.waits_for));
            }
        }
        Ok(())
    }
}

#[cold]
fn not_listed<M: Checked>(model: &M, operation: &M::Operation) -> String {
    let what = model.operation_in_words(operation);
    format!("{what} is offered but is not in Model::operations_ever")
}
