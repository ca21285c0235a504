//! Tests that refused operations change nothing, so that a state need not be copied after each.
//!
//! Comparing states that contain collections takes longer than most steps. So refusals are trusted at first. Then all
//! refused operations of a state are repeated on one copy, which is compared once. If it has changed, the states of
//! this piece are expanded again, with a comparison after each refusal. A sample of states is always expanded that way,
//! in case two refusals undo each other.

use crate::explore::levels::Choice;
use crate::explore::node::Node;
use crate::model::{Checked, Identity};

/// One state in this many is compared after each refusal.
const COMPARED_EACH_TIME: usize = 16;

/// The refused operations of the current state.
#[derive(Debug)]
pub(super) struct Refusals {
    /// Whether refusals have changed nothing so far. Also false if states cannot be compared.
    are_trusted: bool,
    has_changed: bool,
    /// Whether the refusals of this state are compared together.
    together: bool,
    choices: Vec<Choice>,
}

impl Refusals {
    /// Starts with the initial states of a model.
    pub(super) fn of<M: Checked>(roots: &[Node<M>]) -> Self {
        let are_comparable = |root: &Node<M>| root.state.equals(&root.state) == Some(true);
        let are_trusted = !M::REFUSAL_CHANGES_STATE && roots.first().is_some_and(are_comparable);
        Self { are_trusted, has_changed: false, together: false, choices: Vec::new() }
    }

    /// Starts with state number `index`.
    #[inline]
    pub(super) fn begin(&mut self, index: usize) {
        self.choices.clear();
        self.together = self.are_trusted && !index.is_multiple_of(COMPARED_EACH_TIME);
    }

    /// Records a refusal in `next`, which was a copy of `node`. Returns whether `next` still counts as a copy.
    #[inline]
    pub(super) fn note<M: Checked>(
        &mut self,
        choice: Choice,
        node: &Node<M>,
        next: &mut Node<M>,
    ) -> bool {
        if self.together {
            self.choices.push(choice);
            return true;
        }
        let is_same = next.becomes_again(node);
        self.has_changed |= !is_same;
        is_same
    }

    /// Repeats refused operations together, and compares the result.
    pub(super) fn end<M: Checked>(
        &mut self,
        model: &M,
        node: &Node<M>,
        next: &mut Node<M>,
        is_copied: bool,
        offered: &[M::Operation],
    ) {
        if self.choices.is_empty() {
            return;
        }
        if !is_copied {
            next.clone_from(node);
        }
        let mut refused = self.choices.drain(..).map(|choice| &offered[usize::from(choice)]);
        let are_refused = refused.all(|one| model.apply(&mut next.state, one).is_refused());
        self.has_changed |= !are_refused || next.state.equals(&node.state) != Some(true);
    }

    /// Whether refusals have changed a state although they were trusted. If so, they are no longer trusted.
    #[inline]
    pub(super) fn have_misled(&mut self) -> bool {
        let have_misled = self.are_trusted && self.has_changed;
        self.are_trusted &= !have_misled;
        have_misled
    }
}

#[cfg(test)]
mod tests {
    use crate::explore::Exploration;
    use crate::model::{Model, Outcome};
    use crate::property::{Properties, Property};

    /// A pile that accepts only larger items.
    #[derive(Clone, Debug)]
    struct Pile {
        /// The effect of a refused operation.
        refuse: fn(&mut Vec<u8>),
    }

    impl Model for Pile {
        type State = Vec<u8>;
        type Operation = u8;
        type Answer = ();

        fn initial(&self) -> impl IntoIterator<Item = Vec<u8>> {
            [Vec::new()]
        }

        fn operations(&self, _pile: &Vec<u8>) -> impl IntoIterator<Item = u8> {
            0..9
        }

        fn apply(&self, pile: &mut Vec<u8>, &size: &u8) -> Outcome {
            if pile.last().is_some_and(|&top| top >= size) {
                (self.refuse)(pile);
                return Outcome::Refused("it is too small");
            }
            pile.push(size);
            Outcome::Applied(())
        }
    }

    impl Properties for Pile {
        const PROPERTIES: &'static [Property<Self>] = &[];
    }

    /// Two refusals that reverse the pile undo each other.
    #[test]
    fn states_are_the_same_whatever_refused_operations_change() {
        let refusals: [fn(&mut Vec<u8>); 3] = [|_| (), |pile| pile.push(0), |pile| pile.reverse()];
        for refuse in refusals {
            let explored = Exploration::of(&Pile { refuse }).run(|| true, |_| ());
            assert_eq!((explored.distinct(), explored.generated()), (512, 512));
            assert!(explored.unsound.is_none());
        }
    }
}
