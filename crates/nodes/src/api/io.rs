//! The effects of a node's step.

use crate::interface::faults::Attribute;
use crate::interface::step::OUTCOMES_MAX;
use crate::world::disk::{Disk, Loss};
use crate::world::{Context, Input, tell};
use crate::{Answer, Id, MessageName, Node, Request};
use std::time::Duration;
use std::{fmt, io};

/// A node's access to the network, its disk, its timers and its clients, during one step.
pub struct Io<'s, N: Node> {
    pub(crate) config: &'s N::Config,
    pub(crate) disk: &'s mut Disk<N::Disk>,
    pub(crate) context: Context<'s>,
    pub(crate) seed: u64,
    /// These need traits that the types of real code may lack.
    pub(crate) name: fn(N::Message) -> MessageName,
    pub(crate) is_same: fn(&N::Disk, &N::Disk) -> bool,
}

impl<N: Node> fmt::Debug for Io<'_, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Io").field("id", &self.id()).finish_non_exhaustive()
    }
}

impl<'s, N: Node> Io<'s, N> {
    /// Runs a step of a node that is up.
    #[inline]
    pub(crate) fn run(&mut self, node: &mut Option<N>, input: Input<'_>) {
        let node = node.as_mut().expect("steps of a node that is down are refused");
        match input {
            Input::Start => unreachable!("the start of a node that is up is refused"),
            Input::Message(from, message) => {
                let message: &N::Message = message.get().expect("all roles have the same messages");
                node.receive(from, message.clone(), self);
            }
            Input::Timeout(timer) => node.timeout(timer, self),
            Input::Request(request, None) => node.request(request, self),
            Input::Request(request, Some(level)) => node.weak_request(request, level, self),
            Input::Action(action, peer) => node.act(action, peer, self),
        }
    }

    /// An `Io` for an inner node to which this one delegates, such as one of its roles.
    pub fn of_inner<Inner>(&mut self) -> Io<'_, Inner>
    where
        Inner: Node<Config = N::Config, Message = N::Message, Disk = N::Disk>,
    {
        let Self { config, disk, context, seed, name, is_same } = self;
        Io {
            config,
            disk,
            context: context.reborrow(),
            seed: *seed,
            name: *name,
            is_same: *is_same,
        }
    }

    /// A seed for real code's random numbers, under [`Nodes::replayed`](crate::Nodes::replayed); else 0. It differs for
    /// each run, node and start.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// A number that this node has never got before, even if it has lost its disk since. It stands for a random
    /// identifier, so compare it only for equality. A node's first one is 0.
    pub fn nonce(&mut self) -> u16 {
        let Context { id, shared, .. } = &mut self.context;
        let next = &mut shared.disks.get_or_insert_default().nonces[id.index()];
        std::mem::replace(next, next.wrapping_add(1))
    }

    /// This node.
    pub fn id(&self) -> Id {
        self.context.id
    }

    /// The protocol's parameters and rules.
    pub fn config(&self) -> &'s N::Config {
        self.config
    }

    /// All nodes but the controller.
    pub fn nodes(&self) -> impl DoubleEndedIterator<Item = Id> + Clone + use<N> {
        Id::all(self.context.setup.nodes)
    }

    /// All nodes but the controller and this one.
    pub fn peers(&self) -> impl DoubleEndedIterator<Item = Id> + Clone + use<N> {
        let id = self.id();
        self.nodes().filter(move |&node| node != id)
    }

    /// The size of the smallest majority of [`Io::nodes`].
    pub fn majority(&self) -> usize {
        self.context.setup.nodes / 2 + 1
    }

    /// Sends a message. A message to this node itself travels like any other.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn send(&mut self, to: Id, message: N::Message) {
        self.context.send(to, (self.name)(message));
    }

    /// Sends a message to all [`Io::peers`].
    pub fn broadcast(&mut self, message: N::Message) {
        let message = (self.name)(message);
        for peer in self.peers() {
            self.context.send(peer, message.clone());
        }
    }

    /// Sets a timer, which fires once. If it is set already, it starts again. A crash cancels it.
    ///
    /// Without [`Node::clock_drift`], a timer may fire at any moment. `ticks` only says when it usually does, and when
    /// it does after faults have stopped. A message then takes one tick. With 0 ticks the timer stands for work in
    /// progress, such as a sync: it fires as soon as a message would arrive.
    pub fn set_timer(&mut self, timer: &'static str, ticks: u16) {
        let Context { id, timers, shared, .. } = &mut self.context;
        timers.set(timer, ticks, shared.now, shared.clock(*id).unwrap_or(0));
    }

    /// The node's clock, on which a tick is a millisecond. It also runs while the node is paused or down, and no timer
    /// fires early by it. Each clock begins at another time.
    ///
    /// # Panics
    /// Without [`Node::clock_drift`].
    #[track_caller]
    pub fn now(&self) -> Duration {
        let clock = self.context.shared.clock(self.id());
        Duration::from_micros(clock.expect("`now` needs `fn clock_drift` in the `impl Node`"))
            * self.context.setup.clock_factor
    }

    /// Adds a remark to this step in reports and pictures, such as the reason for a refusal. It is formatted only
    /// there, so `io.note(format_args!("{joiner} is fenced"))` does not slow a search down.
    pub fn note(&mut self, words: impl fmt::Display) {
        if let Some(story) = &mut self.context.story {
            tell::note(self.context.setup.host_index(self.context.id), words.to_string(), story);
        }
    }

    /// Cancels a timer, if it is set.
    pub fn cancel_timer(&mut self, timer: &'static str) {
        self.context.timers.take(timer);
    }

    /// Replaces the content of the disk. The write survives a crash. It is sure to survive a power loss only after
    /// [`Io::sync`]. If it fails, the node [stops](Io::stop).
    pub fn save(&mut self, disk: N::Disk) {
        self.try_save(disk).unwrap_or_else(|_| self.stop());
    }

    /// Makes all writes so far durable. If that fails, the node [stops](Io::stop).
    pub fn sync(&mut self) {
        self.try_sync().unwrap_or_else(|_| self.stop());
    }

    /// Like [`Io::sync`], for one file of [`Nodes::with_files`](crate::Nodes::with_files).
    ///
    /// # Panics
    /// If there is no such file.
    #[track_caller]
    pub fn sync_file(&mut self, file: &str) {
        self.try_sync_file(file).unwrap_or_else(|_| self.stop());
    }

    /// Like [`Io::save`], but returns an error instead of stopping the node.
    ///
    /// # Errors
    /// Under [`Fault::IoError`](crate::Fault::IoError). The disk stays as it was.
    pub fn try_save(&mut self, disk: N::Disk) -> io::Result<()> {
        self.context.use_disk("a write")?;
        if !self.disk.read().is_some_and(|old| (self.is_same)(old, &disk)) {
            self.disk.write(disk);
            self.context.effects.has_saved = true;
        }
        if !self.context.setup.faults.any(Attribute::LosesUnsynced) {
            self.disk.sync();
        }
        Ok(())
    }

    /// Like [`Io::sync`], but returns an error instead of stopping the node.
    ///
    /// # Errors
    /// Under [`Fault::IoError`](crate::Fault::IoError). The unsynced writes are lost, although the next sync succeeds.
    pub fn try_sync(&mut self) -> io::Result<()> {
        let synced = self.context.use_disk("a sync");
        if !self.context.effects.has_stopped {
            self.disk.lose(Loss::Unsynced(if synced.is_ok() { usize::MAX } else { 0 }));
        }
        synced
    }

    /// Like [`Io::try_sync`], for one file of [`Nodes::with_files`](crate::Nodes::with_files).
    ///
    /// # Panics
    /// If there is no such file.
    #[track_caller]
    pub fn try_sync_file(&mut self, file: &str) -> io::Result<()> {
        let found =
            self.context.setup.storage.files.as_ref().and_then(|(names, files)| {
                Some((names.iter().position(|&name| name == file)?, files))
            });
        let Some((number, files)) = found else {
            panic!("there is no file {file:?}; declare it by `Nodes::with_files`")
        };
        let synced = self.context.use_disk("a sync");
        if !self.context.effects.has_stopped {
            files.settle(self.disk, number, if synced.is_ok() { usize::MAX } else { 0 });
            self.disk.dedup(self.is_same);
        }
        synced
    }

    /// Completes a sync, of one file or of all, that began before the latest `later_writes` writes. Those stay unsynced.
    /// It is public only for the crate for tokio.
    #[doc(hidden)]
    #[track_caller]
    pub fn complete_sync(&mut self, file: Option<&str>, later_writes: usize) -> io::Result<()> {
        let later = self.disk.take_latest(later_writes);
        let synced = if let Some(file) = file { self.try_sync_file(file) } else { self.try_sync() };
        for content in later {
            self.disk.write(content);
        }
        synced
    }

    /// Ends the node's process, as a crash does. The messages and answers of this step never leave, and its further
    /// writes fail. Recovery restarts the node; it may keep stopping only if its disk is damaged.
    pub fn stop(&mut self) {
        self.context.effects.has_stopped = true;
    }

    /// Answers a client. A client takes only the first answer to its request.
    ///
    /// # Panics
    /// If the answer does not fit the request, such as [`Answer::Done`] for a read.
    #[track_caller]
    pub fn answer(&mut self, request: Request, answer: Answer) {
        self.context.answer(request, answer);
    }

    /// One of `options`, in place of a random choice. The engines try each.
    ///
    /// # Panics
    /// If there are no options, if [`Node::CHOOSES`] is false, or if one step has more than 256 outcomes.
    #[track_caller]
    pub fn choose<T>(&mut self, options: impl IntoIterator<Item = T>) -> T {
        assert!(
            self.context.setup.role(self.id()).chooses,
            "`choose` needs `const CHOOSES: bool = true;` in the `impl Node`"
        );
        let mut options: Vec<_> = options.into_iter().collect();
        assert!(!options.is_empty(), "`choose` needs at least one option");
        let effects = &mut *self.context.effects;
        let chosen = usize::from(self.context.choice) / effects.outcomes % options.len();
        effects.outcomes *= options.len();
        assert!(
            effects.outcomes <= OUTCOMES_MAX,
            "the choices of a step have more than {OUTCOMES_MAX} outcomes"
        );
        options.swap_remove(chosen)
    }
}
