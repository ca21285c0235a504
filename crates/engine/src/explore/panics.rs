//! Expansion after a panic of the model: state by state, operation by operation.

use crate::explore::expand::{Expanded, Hit, LevelExpander, note};
use crate::explore::node::Node;
use crate::explore::paths::Choice;
use crate::model::{Checked, LaterPhase};
use crate::run::{Pass, Phase, caught, panic_in_offer, panicked};
use highwater_types::{Findings, Violation};

impl<M: Checked> LevelExpander<'_, '_, M> {
    /// Records the panics in state number `index` and its operations. Returns the operations to skip there; `None` if
    /// the model panics while listing operations, or in the later phases.
    pub(super) fn panics_of(
        &self,
        node: &Node<M>,
        index: usize,
        expanded: &mut Expanded,
    ) -> Option<Vec<Choice>> {
        let model = self.space.model;
        let hit = |choice, phase, violation| Hit::new(index, choice, phase, violation);
        let of_state =
            panic_in_offer(model, &node.state).map(|violation| (Phase::Operations, violation));
        let of_state =
            of_state.or_else(|| self.second_phase.then(|| panic_in_later_phase(model, node))?);
        if let Some((phase, violation)) = of_state {
            note(&mut expanded.of_states, [hit(None, phase, violation)]);
            return None;
        }
        if !self.expands {
            return Some(Vec::new());
        }
        let mut offered = Vec::new();
        self.space.offered(node, &mut offered);
        let mut panicking = Vec::new();
        for (operation, choice) in offered.iter().zip(0..) {
            if !self.space.allows(node, operation) {
                continue;
            }
            let mut next = node.clone();
            let tried = caught(|| self.space.apply(&mut next, operation, &mut Findings::default()));
            if let Err(why) = tried {
                let violation = panicked(model, &node.state, Some(operation), &why);
                note(
                    &mut expanded.of_operations,
                    [hit(Some(choice), Phase::Operations, violation)],
                );
                panicking.push(choice);
            }
        }
        Some(panicking)
    }
}

/// The later phase (quiescence or recovery) in which the model panics, if there is one.
fn panic_in_later_phase<M: Checked>(model: &M, node: &Node<M>) -> Option<(Phase, Violation)> {
    let Node { mut state, mut ghost, .. } = node.clone();
    let mut findings = Findings::default();
    for (phase, pass) in [(Phase::Quiescence, M::settle as Pass<M>), (Phase::Recovery, M::recover)]
    {
        let before = state.clone();
        match caught(|| {
            pass(model, &mut state, &mut ghost, &mut findings, &mut LaterPhase::default())
        }) {
            Err(why) => return Some((phase, panicked(model, &before, None, &why))),
            Ok(Some(_)) => return None,
            Ok(None) => {}
        }
    }
    None
}
