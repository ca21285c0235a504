//! The commands that compare the built-in protocols: `lab` ([`family`]) and `ladder`.

pub mod family;
pub mod ladder;
