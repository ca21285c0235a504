//! Checks that states with the same [`Model::identify_future`] are equivalent.

use crate::live::promise::{Liveness, condition_bits};
use crate::model::{Model, Words};

/// Describes how two states with the same encoding differ: in a promise, an offered operation, or a successor. `None`
/// if they do not differ within one step. If no such pair of states differs within one step, none ever differs.
pub fn what_differs<M: Liveness>(model: &M, first: &M::State, second: &M::State) -> Option<String> {
    let (here, there) = (condition_bits(model, first), condition_bits(model, second));
    if here != there {
        return Some(format!(
            "the conditions of liveness properties are {here:b} in one state and {there:b} in the other"
        ));
    }
    let offered =
        [first, second].map(|state| model.operations(state).into_iter().collect::<Vec<_>>());
    let [here, there] = &offered;
    if here.len() != there.len() {
        return Some(format!(
            "{} operations are offered in one, {} in the other",
            here.len(),
            there.len()
        ));
    }
    here.iter().zip(there).find_map(|(here, there)| {
        let after = |state: &M::State, operation| {
            let mut state = state.clone();
            let outcome = model.apply(&mut state, operation);
            let is_taken = !outcome.is_refused() || M::REFUSAL_CHANGES_STATE;
            (!outcome.is_halted()).then(|| (is_taken, future(model, &state)))
        };
        // One state may reach a limit earlier than the other. This does not count as a difference.
        let (to, other_to) = (after(first, here)?, after(second, there)?);
        (to != other_to)
            .then(|| format!("{here:?} and {there:?} lead to states that are not the same"))
    })
}

/// The encoding of a state for liveness checks.
pub fn future<M: Model>(model: &M, state: &M::State) -> Vec<u64> {
    let mut words = Words::default();
    model.identify_future(state, &mut words);
    words.words().to_vec()
}
