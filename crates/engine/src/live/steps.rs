//! Takes the steps of states, and observes what liveness depends on.

use crate::audit::{NOT_REPEATABLE, changed_by_refusal};
use crate::explore::{Bounds, Used};
use crate::live::fair::Fairness;
use crate::live::observation::{Piece, StateRecord, StepRecord};
use crate::live::promise::{Liveness, condition_bits, has_step_property, step_violations};
use crate::live::store::{PathCache, StateStore, identity_of};
use crate::model::{Identity, Outcome, Words};
use crate::property::Transition;
use highwater_base::panics::caught;

/// A model within bounds, under fairness conditions.
pub(super) struct Steps<'s, M: Liveness> {
    pub model: &'s M,
    pub bounds: &'s Bounds,
    pub fairness: &'s [Fairness<M>],
}

/// A step that was taken.
pub(super) struct Taken {
    /// Like [`Edge::fair`](super::graph::Edge::fair).
    pub fair: u64,
    pub is_halted: bool,
}

impl<M: Liveness> Steps<'_, M> {
    /// Observes the states with these numbers, and their steps.
    ///
    /// # Errors
    /// The model panics, or breaks its contract.
    pub(super) fn observe(
        &self,
        store: &StateStore<'_, M>,
        states: impl Iterator<Item = usize>,
        path: &mut PathCache<M>,
    ) -> Result<Piece, String> {
        let observed = caught(|| {
            let mut piece = Piece::default();
            for number in states {
                let (state, used) = store.rebuild(number as u32, path);
                if !store.is(number, &state, &used) {
                    return Err(NOT_REPEATABLE.into());
                }
                let is_cut = !self.model.is_within_bounds(&state);
                if !is_cut {
                    self.take_all(&state, &used, &mut piece.steps)?;
                }
                let conditions = condition_bits(self.model, &state);
                piece.states.push(StateRecord { conditions, is_cut, steps: piece.steps.len() });
            }
            Ok(piece)
        });
        observed.unwrap_or_else(|why| Err(panicked(&why)))
    }

    /// Takes every enabled step of a state.
    fn take_all(
        &self,
        state: &M::State,
        used: &Used,
        steps: &mut Vec<StepRecord>,
    ) -> Result<(), String> {
        let mut words = Words::default();
        let mut unchanged = None;
        for (operation, place) in self.model.operations(state).into_iter().zip(0..) {
            if !self.bounds.allow(M::class(&operation), used) {
                continue;
            }
            let mut next = unchanged.take().unwrap_or_else(|| (state.clone(), *used));
            if let Some(Taken { fair, is_halted }) = self.take(state, &mut next, &operation) {
                let to = identity_of(self.model, &next.0, &next.1, &mut words);
                steps.push(StepRecord { to, operation: place, fair, is_halted });
                continue;
            }
            match next.0.equals(state) {
                Some(true) => unchanged = Some(next),
                Some(false) => return Err(changed_by_refusal(self.model, state, &operation)),
                None => {}
            }
        }
        Ok(())
    }

    /// Applies an allowed operation to a copy of `before`. `None` if it is refused, and so is no step.
    pub(super) fn take(
        &self,
        before: &M::State,
        (state, used): &mut (M::State, Used),
        operation: &M::Operation,
    ) -> Option<Taken> {
        let outcome = self.model.apply(state, operation);
        // A refused operation uses up no bound, but it is a step if refusals may change the state.
        if !outcome.is_refused() {
            self.bounds.count(M::class(operation), used);
        } else if !M::REFUSAL_CHANGES_STATE {
            return None;
        }
        let meant = self.fairness.iter().enumerate().filter(|(_, one)| (one.is_meant)(operation));
        let mut fair = meant.fold(0, |bits, (number, _)| bits | 1 << number);
        if let (true, Outcome::Applied(answer)) = (has_step_property::<M>(), &outcome) {
            let step = Transition { before, operation, answer, after: state };
            fair |= step_violations(self.model, &step).reverse_bits();
        }
        Some(Taken { fair, is_halted: outcome.is_halted() })
    }
}

/// The error for a panic of the model.
pub(super) fn panicked(why: &str) -> String {
    format!("the model panics: {why}; `explore` shows how it gets there")
}
