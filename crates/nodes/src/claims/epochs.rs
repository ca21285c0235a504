//! Reads the further epochs of nodes and of messages.

use crate::{Id, MessageName};
use highwater_invariants::distributed::{Epochs, Known};
use std::any::Any;

/// The functions of [`Fencing`](crate::Fencing), for the replicas and for the controller.
#[derive(Debug)]
pub(crate) struct EpochAccess {
    pub known: [fn(&dyn Any) -> Option<Known>; 2],
    pub carried: [fn(Id, &MessageName) -> Option<Epochs>; 2],
}
