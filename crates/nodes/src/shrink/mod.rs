//! Makes other runs from a finding: shorter ones, and ones that fit changed code.

pub(crate) mod follow;
pub(crate) mod reschedule;
pub(crate) mod simplify;
