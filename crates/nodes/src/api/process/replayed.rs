//! The process of a node that cannot be copied or compared: real code.

use crate::world::disk::{Disk, Loss};
use crate::world::setup::{Setup, View};
use crate::world::{Context, Effects, Input, Local, Process, Shared, Timers};
use crate::{Id, Io, Level, LogView, MessageName, Node, Request};
use highwater_engine::symmetry::digest;
use highwater_engine::system::History;
use std::any::Any;
use std::fmt;
use std::sync::Arc;

/// A node that is stored as its steps since its start, and rebuilt by replaying them. Its disk is ordinary data.
pub(crate) struct Replayed<N: Node> {
    history: History<Recorded<N>, Output>,
    disk: Disk<N::Disk>,
    /// Number of starts so far.
    starts: u32,
}

/// The inputs of one step, for its replay.
struct Recorded<N: Node> {
    cause: Cause<N::Disk>,
    config: Arc<N::Config>,
    surroundings: Arc<Environment>,
    choice: u8,
    local: Local,
}

/// The inputs that stay constant from a node's start to its crash.
struct Environment {
    setup: Setup,
    id: Id,
    seed: u64,
}

#[derive(Debug)]
enum Cause<D> {
    Start(Option<D>),
    Message(Id, MessageName),
    Timeout(&'static str),
    Request(Request, Option<Level>),
    Action(&'static str, Id),
}

impl<N: Node> fmt::Debug for Recorded<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} at {}", self.cause, self.surroundings.id)
    }
}

/// The observable result of a step. If a replay differs, the node is not deterministic.
#[derive(PartialEq, Debug)]
struct Output {
    sent: Vec<(Id, MessageName)>,
    log: Option<LogView>,
}

impl<N: Node> Replayed<N> {
    pub(crate) fn down() -> Box<dyn Process> {
        Box::new(Self { history: History::default(), disk: Disk::EMPTY, starts: 0 })
    }

    fn look<R>(&self, look: impl FnOnce(&N) -> R) -> Option<R> {
        self.history.inspect(look, Recorded::replay)
    }
}

impl<N: Node> Recorded<N> {
    fn execute(
        node: &mut Option<N>,
        step: &Self,
        disk: &mut Disk<N::Disk>,
        context: Context<'_>,
    ) -> Output {
        let Environment { setup, seed, .. } = &*step.surroundings;
        context.effects.sent = Some(Vec::new());
        let io = &mut Io {
            config: &*step.config,
            disk,
            context,
            seed: *seed,
            name: MessageName::by_text,
            is_same: |_, _| false,
        };
        match step.cause {
            Cause::Start(ref disk) => *node = Some(N::start(disk.clone(), io)),
            Cause::Message(from, ref message) => io.run(node, Input::Message(from, message)),
            Cause::Timeout(timer) => io.run(node, Input::Timeout(timer)),
            Cause::Request(request, level) => io.run(node, Input::Request(request, level)),
            Cause::Action(action, peer) => io.run(node, Input::Action(action, peer)),
        }
        let running = node.as_ref().filter(|_| !io.context.effects.has_stopped);
        let log = setup.log.zip(running).and_then(|(access, node)| (access.view)(node));
        Output { sent: io.context.effects.sent.take().unwrap_or_default(), log }
    }

    fn replay(node: &mut Option<N>, step: &Self) -> Output {
        let context = Context {
            id: step.surroundings.id,
            choice: step.choice,
            setup: &step.surroundings.setup,
            timers: &mut Timers::default(),
            shared: &mut Shared::isolated(step.surroundings.id, step.local),
            effects: &mut Effects::default(),
            story: None,
        };
        let mut disk = Disk::EMPTY;
        Self::execute(node, step, &mut disk, context)
    }
}

impl<N: Node> fmt::Debug for Replayed<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let log = self.history.output().and_then(|output| output.log.as_ref());
        f.debug_struct("Node")
            .field("summary", &self.summary())
            .field("log", &log)
            .field("disk", &self.disk.read())
            .finish_non_exhaustive()
    }
}

impl<N: Node> Process for Replayed<N> {
    fn handle(&mut self, input: Input<'_>, config: &dyn Any, context: Context<'_>) {
        let config: &Arc<N::Config> =
            config.downcast_ref().expect("all roles have the same configuration");
        let cause = match input {
            Input::Start => Cause::Start(self.disk.read().cloned()),
            Input::Message(from, message) => Cause::Message(from, message.clone()),
            Input::Timeout(timer) => Cause::Timeout(timer),
            Input::Request(request, level) => Cause::Request(request, level),
            Input::Action(action, peer) => Cause::Action(action, peer),
        };
        let known = self.history.inputs().next().map(|last| Arc::clone(&last.surroundings));
        let surroundings = known.unwrap_or_else(|| {
            self.starts += 1;
            let seed = digest(&(context.setup.seed, context.id, self.starts)) as u64;
            self.history = History::seeded(seed);
            Arc::new(Environment { setup: context.setup.clone(), id: context.id, seed })
        });
        let choice = context.choice;
        let local = context.shared.local(context.id);
        let step = Recorded { cause, config: Arc::clone(config), surroundings, choice, local };
        self.history.step(
            step,
            |node, step| Recorded::execute(node, step, &mut self.disk, context),
            Recorded::replay,
        );
    }

    fn stop(&mut self, loss: Loss) {
        self.history = History::default();
        self.disk.lose(loss);
    }

    fn unsynced(&self) -> usize {
        self.disk.unsynced()
    }

    fn disk(&self) -> &dyn Any {
        &self.disk
    }

    fn disk_mut(&mut self) -> &mut dyn Any {
        &mut self.disk
    }

    fn node(&self) -> Option<&dyn Any> {
        panic!(
            "a node of `Nodes::replayed` cannot be borrowed from a state; use `Cluster::inspect`"
        )
    }

    fn inspect(&self, look: &mut dyn FnMut(&dyn Any)) {
        self.look(|node| look(node));
    }

    fn log(&self, _view: View) -> Option<LogView> {
        self.history.output()?.log.clone()
    }

    fn summary(&self) -> Option<String> {
        self.look(N::summary)?
    }

    fn is_recovering(&self) -> bool {
        self.look(N::is_recovering) == Some(true)
    }

    fn in_words(&self) -> String {
        self.summary().unwrap_or_else(|| format!("disk: {}", self.disk.in_words()))
    }

    /// Hashes only the observable state, which is enough to compare two runs.
    fn digest(&self, beside: &Timers) -> u128 {
        digest(&(format!("{self:?}"), self.disk.unsynced(), beside))
    }

    fn boxed(&self) -> Box<dyn Process> {
        Box::new(Self {
            history: self.history.clone(),
            disk: self.disk.clone(),
            starts: self.starts,
        })
    }

    fn copy(&mut self, _other: &dyn Process) -> bool {
        false
    }
}
