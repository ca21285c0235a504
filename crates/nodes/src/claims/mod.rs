//! What a model claims, and the tests of those claims at the end of a run.

pub(crate) mod effort;
pub(crate) mod stress;
