//! Tests whether states with the same identity behave alike, among the first states of an exploration.
//!
//! A handwritten `Hash` can omit too much. An exploration then treats two states as one, and misses the behaviour of
//! the second.

use crate::explore::fingerprint::Fingerprint;
use crate::explore::node::{Node, Space};
use crate::model::{Checked, Identity, Outcome, Words};
use crate::panics::caught;
use highwater_invariants::{Findings, PropertyId};
use std::collections::HashMap;

/// Maximum number of operations to apply.
const APPLIED_MAX: usize = 2048;
/// Maximum number of different states to keep for each identity.
const ALIKE_MAX: usize = 4;

/// Describes two different states that have the same identity but behave differently, if the first states contain such
/// a pair.
pub(super) fn difference<M: Checked>(space: &Space<'_, M>, roots: &[Node<M>]) -> Option<String> {
    let first = roots.first()?;
    let is_tested = first.state.equals(&first.state).is_some() && space.model.overlooks().is_none();
    // Symmetries are off, because they give renamed states the same identity. Panics are left to the exploration.
    let space = Space { symmetries: &[], ..*space };
    is_tested.then(|| caught(|| compare(&space, roots)).ok().flatten())?
}

/// Visits the states breadth first, and distinguishes them by `Eq`.
fn compare<M: Checked>(space: &Space<'_, M>, roots: &[Node<M>]) -> Option<String> {
    let (mut words, mut offered) = (Words::default(), Vec::new());
    let mut states = States { nodes: Vec::new(), alike: HashMap::new() };
    for root in roots {
        states.add(root.clone(), space.fingerprint(root, &mut words));
    }
    let (mut place, mut applied) = (0, 0);
    while place < states.nodes.len() && applied < APPLIED_MAX {
        let (node, first) = states.nodes[place].clone();
        space.offered(&node, &mut offered);
        for operation in &offered {
            let after = After::of(space, &node, operation, &mut words);
            let mut differs = |first: usize| {
                after != After::of(space, &states.nodes[first].0, operation, &mut words)
            };
            if first.is_some_and(&mut differs) {
                return Some(format!(
                    "two different states count as one, and \"{}\" does not do the same in both: `Hash` (or \
                     `Identity`) leaves out something that matters",
                    space.model.operation_in_words(operation)
                ));
            }
            if let Some((next, fingerprint)) = after.next.filter(|_| !after.ends) {
                states.add(next, fingerprint);
            }
        }
        applied += offered.len();
        place += 1;
    }
    None
}

/// The states so far.
struct States<M: Checked> {
    /// Each state, with the index of the first earlier state that has the same identity, if there is one.
    nodes: Vec<(Node<M>, Option<usize>)>,
    /// The indices of the states with each identity.
    alike: HashMap<Fingerprint, Vec<usize>>,
}

impl<M: Checked> States<M> {
    fn add(&mut self, node: Node<M>, fingerprint: Fingerprint) {
        let alike = self.alike.entry(fingerprint).or_default();
        let is_it = |&place: &usize| self.nodes[place].0.state.equals(&node.state) == Some(true);
        if alike.len() < ALIKE_MAX && !alike.iter().any(is_it) {
            let first = alike.first().copied();
            alike.push(self.nodes.len());
            self.nodes.push((node, first));
        }
    }
}

/// The effect of an operation.
struct After<M: Checked> {
    /// The next state with its fingerprint; `None` if the operation is refused.
    next: Option<(Node<M>, Fingerprint)>,
    violated: Vec<PropertyId>,
    /// Whether an exploration stops following this path after the operation.
    ends: bool,
}

impl<M: Checked> After<M> {
    fn of(
        space: &Space<'_, M>,
        node: &Node<M>,
        operation: &M::Operation,
        words: &mut Words,
    ) -> Self {
        let (mut node, mut findings) = (node.clone(), Findings::default());
        let is_possible = space.allows(&node, operation);
        let outcome = is_possible.then(|| space.apply(&mut node, operation, &mut findings));
        let violated: Vec<_> = findings.violations.iter().map(|it| it.property).collect();
        let outcome = outcome.filter(|outcome| !outcome.is_refused());
        let ends = outcome.as_ref().is_some_and(Outcome::is_halted)
            || !violated.is_empty()
            || !space.model.is_within_bounds(&node.state);
        let fingerprint = space.fingerprint(&node, words);
        Self { next: outcome.map(|_| (node, fingerprint)), violated, ends }
    }
}

impl<M: Checked> PartialEq for After<M> {
    /// Ignores the next state if the path ends at this operation.
    fn eq(&self, other: &Self) -> bool {
        let fingerprint = |it: &Self| it.next.as_ref().map(|(_, fingerprint)| *fingerprint);
        self.violated == other.violated
            && self.ends == other.ends
            && (self.ends || fingerprint(self) == fingerprint(other))
    }
}

#[cfg(test)]
mod tests {
    use crate::explore::Exploration;
    use crate::model::{Model, Outcome};
    use crate::property::{Properties, Property};
    use std::hash::{Hash, Hasher};

    /// Two counters up to 3, of which `Hash` sees only the first.
    #[derive(Clone, PartialEq, Eq, Debug)]
    struct State {
        seen: u8,
        hidden: u8,
    }

    impl Hash for State {
        fn hash<H: Hasher>(&self, hasher: &mut H) {
            self.seen.hash(hasher);
        }
    }

    /// `seen` can be raised at any time; with `waits`, only while `hidden` is higher.
    #[derive(Clone, Debug)]
    struct Counters {
        waits: bool,
    }

    impl Model for Counters {
        type State = State;
        type Operation = bool;
        type Answer = ();

        fn initial(&self) -> impl IntoIterator<Item = State> {
            [State { seen: 0, hidden: 0 }]
        }

        fn operations(&self, _: &State) -> impl IntoIterator<Item = bool> {
            [false, true]
        }

        fn apply(&self, state: &mut State, &is_seen: &bool) -> Outcome {
            let may = !self.waits || state.hidden > state.seen;
            match is_seen {
                true if state.seen < 3 && may => state.seen += 1,
                false if state.hidden < 3 => state.hidden += 1,
                // At its maximum, `hidden` stays as it is. The operation is not refused, because states with the same
                // identity must refuse the same operations.
                false => {}
                true => return Outcome::Refused("not yet"),
            }
            Outcome::Applied(())
        }
    }

    impl Properties for Counters {
        const PROPERTIES: &'static [Property<Self>] = &[];
    }

    fn unsound(waits: bool) -> Option<String> {
        Exploration::of(&Counters { waits }).run(|| true, |_| ()).unsound
    }

    #[test]
    fn an_identity_that_leaves_out_too_much_is_no_proof() {
        assert!(unsound(true).unwrap().contains("leaves out something that matters"));
        assert_eq!(unsound(false), None, "what the future does not depend on may be left out");
    }
}
