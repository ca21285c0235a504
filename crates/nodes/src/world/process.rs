//! A node of any type, with its disk.

use crate::world::{Context, Disk, Loss, Timers};
use crate::{Id, Io, LogView, MessageName, Node, Request, picture};
use std::any::Any;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

/// The cause of a node's step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input<'m> {
    Start,
    Message(Id, &'m MessageName),
    Timeout(&'static str),
    Request(Request),
    Action(&'static str, Id),
}

/// [`LogNode::log`](crate::LogNode::log) for a node of any type.
pub(crate) type View = fn(&dyn Any) -> Option<LogView>;

/// A node with its disk, up or down.
pub(crate) trait Process: Any + Debug + Send + Sync {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>);

    fn stop(&mut self, loss: Loss);

    /// Number of unsynced writes.
    fn unsynced(&self) -> usize;

    /// The node, if it is up.
    fn node(&self) -> Option<&dyn Any>;

    /// Shows the node, if it is up.
    fn inspect(&self, look: &mut dyn FnMut(&dyn Any));

    /// The node's log, if it is up.
    fn log(&self, view: View) -> Option<LogView>;

    /// [`Node::summary`], if it is up.
    fn summary(&self) -> Option<String>;

    /// The node as text; for one that is down, its disk.
    fn in_words(&self) -> String;

    fn digest(&self, beside: &Timers) -> u128;

    fn boxed(&self) -> Box<dyn Process>;

    /// Overwrites this process with one of the same role; false if it has another.
    fn copy(&mut self, other: &dyn Process) -> bool;
}

/// A node that is plain data, as are its messages and its disk. Derive these traits for all three.
#[diagnostic::on_unimplemented(
    message = "`{Self}`, its `Message` and its `Disk` must be `Clone + Eq + Hash + Debug + Send + Sync`",
    note = "derive them, or use `Nodes::replayed` for real code"
)]
pub trait Plain:
    Node<Message: Eq + Hash, Disk: Eq + Hash> + Clone + Hash + Debug + Send + Sync
{
}

impl<N: Node<Message: Eq + Hash, Disk: Eq + Hash> + Clone + Hash + Debug + Send + Sync> Plain
    for N
{
}

/// The process of a node that can be copied and compared.
#[derive(Debug)]
pub(crate) struct InMemory<N: Node> {
    node: Option<N>,
    disk: Disk<N::Disk>,
}

impl<N: Plain> InMemory<N> {
    pub fn down() -> Box<dyn Process> {
        Box::new(Self { node: None, disk: Disk::EMPTY })
    }
}

impl<N: Plain> Process for InMemory<N> {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>) {
        let config: &Arc<N::Config> =
            config.downcast_ref().expect("all roles have the same configuration");
        let io = &mut Io::<N> {
            config,
            disk: &mut self.disk,
            context,
            seed: 0,
            name: MessageName::of,
            is_same: PartialEq::eq,
        };
        match input {
            Input::Start => self.node = Some(N::start(io.disk.read().cloned(), io)),
            _ => io.run(&mut self.node, input),
        }
    }

    fn stop(&mut self, loss: Loss) {
        self.node = None;
        self.disk.suffer(loss);
    }

    fn unsynced(&self) -> usize {
        self.disk.unsynced()
    }

    fn node(&self) -> Option<&dyn Any> {
        self.node.as_ref().map(|node| node as _)
    }

    fn inspect(&self, look: &mut dyn FnMut(&dyn Any)) {
        self.node().map(look);
    }

    fn log(&self, view: View) -> Option<LogView> {
        view(self.node.as_ref()?)
    }

    fn summary(&self) -> Option<String> {
        self.node.as_ref()?.summary()
    }

    fn in_words(&self) -> String {
        let of_node = |node: &N| node.summary().unwrap_or_else(|| picture::fields_of(node));
        self.node.as_ref().map_or_else(|| format!("disk: {}", self.disk.in_words()), of_node)
    }

    fn digest(&self, beside: &Timers) -> u128 {
        highwater_engine::symmetry::digest(&(&self.node, &self.disk, beside))
    }

    fn boxed(&self) -> Box<dyn Process> {
        Box::new(Self { node: self.node.clone(), disk: self.disk.clone() })
    }

    fn copy(&mut self, other: &dyn Process) -> bool {
        let Some(other) = (other as &dyn Any).downcast_ref::<Self>() else { return false };
        self.node.clone_from(&other.node);
        self.disk.clone_from(&other.disk);
        true
    }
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
