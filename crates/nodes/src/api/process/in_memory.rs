//! The process of a node that is plain data.

use crate::world::disk::{Disk, Loss, fields_of};
use crate::world::setup::View;
use crate::world::{Context, Input, Process, Timers};
use crate::{Io, LogView, MessageName, Node};
use std::any::Any;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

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
    pub(crate) fn down() -> Box<dyn Process> {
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
        self.disk.lose(loss);
    }

    fn unsynced(&self) -> usize {
        self.disk.unsynced()
    }

    fn sync(&mut self) {
        self.disk.sync();
    }

    fn disk(&self) -> &dyn Any {
        &self.disk
    }

    fn disk_mut(&mut self) -> &mut dyn Any {
        &mut self.disk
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

    fn shape(&self) -> Option<u64> {
        Some(crate::interface::shape::shape(&self.node))
    }

    fn is_recovering(&self) -> bool {
        self.node.as_ref().is_some_and(N::is_recovering)
    }

    fn in_words(&self) -> String {
        let of_node = |node: &N| node.summary().unwrap_or_else(|| fields_of(node));
        self.node.as_ref().map_or_else(|| format!("disk: {}", self.disk.in_words()), of_node)
    }

    fn fields(&self) -> String {
        let Self { node, disk } = self;
        format!("node: {node:?}, disk: {:?}, unsynced_writes: {}", disk.read(), disk.unsynced())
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
