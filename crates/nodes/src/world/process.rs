//! A node of any type, with its disk.

use crate::world::{Context, Disk, Loss};
use crate::{Id, Io, MessageName, Node, Request, picture};
use std::any::Any;
use std::fmt::Debug;
use std::hash::Hash;

/// The cause of a node's step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input<'m> {
    Start,
    Message(Id, &'m MessageName),
    Timeout(&'static str),
    Request(Request),
}

/// A node with its disk, up or down.
pub(crate) trait Process: Any + Debug + Send + Sync {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>);

    fn stop(&mut self, loss: Loss);

    /// Number of unsynced writes.
    fn unsynced(&self) -> usize;

    /// The node, if it is up.
    fn node(&self) -> Option<&dyn Any>;

    /// The node as text; for one that is down, its disk.
    fn in_words(&self) -> String;

    fn digest(&self, beside: &crate::world::Timers) -> u128;

    fn boxed(&self) -> Box<dyn Process>;

    /// Overwrites this process with one of the same role; false if it has another.
    fn copy(&mut self, other: &dyn Process) -> bool;
}

/// The process of a node that can be copied and compared.
#[derive(Debug)]
pub(crate) struct InMemory<N: Node> {
    node: Option<N>,
    disk: Disk<N::Disk>,
}

impl<N: Node + Clone + Hash + Send + Sync> InMemory<N> {
    pub fn down() -> Box<dyn Process> {
        Box::new(Self { node: None, disk: Disk::EMPTY })
    }
}

impl<N: Node + Clone + Hash + Send + Sync> Process for InMemory<N> {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>) {
        let config = config.downcast_ref().expect("all roles have the same configuration");
        let io = &mut Io::<N> { config, disk: &mut self.disk, context };
        match (&mut self.node, input) {
            (None, Input::Start) => self.node = Some(N::start(io.disk.read().cloned(), io)),
            (Some(node), Input::Message(from, message)) => {
                let message: &N::Message = message.get().expect("all roles have the same messages");
                node.receive(from, message.clone(), io);
            }
            (Some(node), Input::Timeout(timer)) => node.timeout(timer, io),
            (Some(node), Input::Request(request)) => node.request(request, io),
            (None, _) | (Some(_), Input::Start) => unreachable!("such a step is refused"),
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

    fn in_words(&self) -> String {
        match (&self.node, self.disk.read()) {
            (Some(node), _) => picture::fields_of(node),
            (None, Some(disk)) => format!("disk: {}", picture::fields_of(disk)),
            (None, None) => "disk: empty".into(),
        }
    }

    fn digest(&self, beside: &crate::world::Timers) -> u128 {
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
