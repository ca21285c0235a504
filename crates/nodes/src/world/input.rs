//! The inputs of a node.

use crate::{Id, MessageName, Request};

/// The cause of a node's step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input<'m> {
    Start,
    Message(Id, &'m MessageName),
    Timeout(&'static str),
    Request(Request),
    Action(&'static str, Id),
}
