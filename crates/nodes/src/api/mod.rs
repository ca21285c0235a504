//! What users call: the traits of a node, its effects and views, and the builder [`Nodes`](crate::Nodes).

pub(crate) mod action;
pub(crate) mod assignment;
pub(crate) mod call;
mod claims;
pub(crate) mod cluster;
pub(crate) mod configurations;
pub(crate) mod faults;
pub(crate) mod fencing;
pub(crate) mod io;
mod levels;
pub(crate) mod log_view;
pub(crate) mod members;
pub(crate) mod node;
pub(crate) mod nodes;
pub(crate) mod simulation;
pub(crate) mod varying;
