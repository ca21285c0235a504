//! Operations that can be named inexactly, as messages of nodes can.

use crate::model::{Capability, Model};
use crate::run::{Scenario, caught};
use highwater_base::stop;

/// Returns the operation that an inexact one stands for in a state.
#[derive(Debug)]
#[expect(clippy::type_complexity, reason = "a name would hide the signature")]
pub struct ExactNames<M: Model>(pub fn(&M, &M::State, &M::Operation) -> Option<M::Operation>);

impl<M: Model> Capability<M> for ExactNames<M> {}

/// The operation that `operation` stands for in `state`, if the model has [`ExactNames`].
pub fn resolved<M: Model>(
    model: &M,
    state: &M::State,
    operation: &M::Operation,
) -> Option<M::Operation> {
    ExactNames::of(model)?.0(model, state, operation)
}

impl<M: Model> Scenario<M> {
    /// The same run with exact names for its operations; `None` if they are exact already.
    #[doc(hidden)]
    pub fn resolved(&self) -> Option<Self> {
        let ExactNames(resolved) = ExactNames::of(&self.model)?;
        let mut operations = self.operations.clone();
        // The operation that panics has its name by then.
        let _ = caught(|| {
            let mut state = self.model.start(self.start)?;
            for (given, exact) in self.operations.iter().zip(&mut operations) {
                stop::check();
                if let Some(resolved) = resolved(&self.model, &state, given) {
                    *exact = resolved;
                }
                self.model.apply(&mut state, given);
            }
            Some(())
        });
        (operations != self.operations).then(|| self.with(operations))
    }
}
