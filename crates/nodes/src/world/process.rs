//! A node of any type, with its disk.

use crate::LogView;
use crate::world::context::Context;
use crate::world::disk::Loss;
use crate::world::input::Input;
use crate::world::setup::View;
use crate::world::timers::Timers;
use std::any::Any;
use std::fmt::Debug;

/// A node with its disk, up or down.
pub(crate) trait Process: Any + Debug + Send + Sync {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>);

    fn stop(&mut self, loss: Loss);

    /// Number of unsynced writes.
    fn unsynced(&self) -> usize;

    /// Syncs its disk, if it is plain data.
    fn sync(&mut self) {}

    /// Its [`Disk`](crate::Disk).
    fn disk(&self) -> &dyn Any;

    fn disk_mut(&mut self) -> &mut dyn Any;

    /// The node, if it is up.
    fn node(&self) -> Option<&dyn Any>;

    /// Calls `look` with the node, if it is up.
    fn inspect(&self, look: &mut dyn FnMut(&dyn Any));

    /// The node's log, if it is up.
    fn log(&self, view: View) -> Option<LogView>;

    /// [`Node::summary`](crate::Node::summary), if it is up.
    fn summary(&self) -> Option<String>;

    /// The node's [shape](crate::interface::shape::shape), if it is plain data.
    fn shape(&self) -> Option<u64> {
        None
    }

    /// [`Node::is_recovering`](crate::Node::is_recovering), if it is up.
    fn is_recovering(&self) -> bool {
        false
    }

    /// The node as text; for one that is down, its disk.
    fn in_words(&self) -> String;

    /// All that is known of the node and its disk, as the fields of a `Debug` text.
    fn fields(&self) -> String {
        format!("node: {:?}, unsynced_writes: {}", self.summary(), self.unsynced())
    }

    fn digest(&self, beside: &Timers) -> u128;

    fn boxed(&self) -> Box<dyn Process>;

    /// Overwrites this process with one of the same role; false if it has another.
    fn copy(&mut self, other: &dyn Process) -> bool;
}

impl Clone for Box<dyn Process> {
    fn clone(&self) -> Self {
        self.boxed()
    }

    fn clone_from(&mut self, other: &Self) {
        if !self.copy(&**other) {
            *self = other.boxed();
        }
    }
}
