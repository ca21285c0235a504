//! What a model claims, and the tests of those claims at the end of a run. The simulator knows none of this.

pub(crate) mod effort;
pub(crate) mod epochs;
mod part;
mod reason;
mod revision;
mod spec;
pub(crate) mod stress;

pub(crate) use part::Part;
pub(crate) use reason::Reason;
pub(crate) use revision::Revision;
pub(crate) use spec::{Claims, RECOVERY_ROUNDS, Spec};
