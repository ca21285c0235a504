//! What users call: the traits of a node, its effects and views, and the builder [`Nodes`](crate::Nodes).

mod claims;
pub(crate) mod cluster;
pub(crate) mod configurations;
pub(crate) mod fencing;
pub(crate) mod ghost;
pub(crate) mod io;
mod levels;
pub(crate) mod node;
pub(crate) mod nodes;
pub(crate) mod process;
mod search_space;
pub(crate) mod simulation;
pub(crate) mod varying;
