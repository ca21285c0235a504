//! The identity of a state, for comparisons without fingerprints.

use highwater::model::{Model, Words};

pub fn identity<M: Model>(model: &M, state: &M::State) -> Vec<u64> {
    let mut words = Words::default();
    model.identify(state, &mut words);
    words.words().to_vec()
}
