//! The inputs of a node.

use crate::{Id, Level, MessageName, Request};

/// The cause of a node's step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input<'m> {
    Start,
    Message(Id, &'m MessageName),
    Timeout(&'static str),
    /// The level is `None` for a strong request.
    Request(Request, Option<Level>),
    Action(&'static str, Id),
}
