//! What a model claims, and the tests of those claims at the end of a run.

pub(crate) mod effort;
mod reason;
pub(crate) mod stress;

pub(crate) use reason::Reason;
