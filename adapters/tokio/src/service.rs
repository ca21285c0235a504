//! Async code as a node.

use crate::disk::Operation;
use crate::links::{Content, Envelope};
use crate::paused::Paused;
use crate::syncs::Syncs;
use crate::{Disk, Host, Links};
use highwater_engine::machine::Declared;
use highwater_engine::property::Property;
use highwater_nodes::{Action, Answer, Id, Io, LogNode, LogView, Node, Nodes, Request};
use std::cell::{OnceCell, RefCell};
use std::fmt::{self, Debug};
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::Notify;

/// A node of async code whose network can be replaced. `Nodes::<Tokio<YourService>>::replayed(…)` makes it a model.
///
/// Each node has a paused runtime of its own, and may spawn tasks there. After each step they run until all wait. A
/// crash drops them. Threads, `spawn_blocking` and real I/O are not simulated.
pub trait Service: Sized + 'static {
    /// The parameters and rules, declared by `model!`. Its name is the model's name.
    type Config: Declared;
    /// A call to another node. Scenario files name it by its `Debug` text.
    type Call: Clone + Debug + Send + Sync;
    /// The reply to a call.
    type Reply: Clone + Debug + Send + Sync;
    /// The content of the disk. A new disk has the default.
    type Disk: Clone + Default + Debug + Send + Sync;

    /// The time that passes for a node in one `timeout "tick"`. Choose the interval of heartbeats, or a little more. Once
    /// faults have stopped, a call with a sync returns within one tick.
    const TICK: Duration;

    /// Properties of your own; `Cluster::inspect` and [`Tokio::service`] lead to a service.
    const PROPERTIES: &'static [Property<Nodes<Tokio<Self>>>] = &[];

    /// The number of steps in a run of `search`.
    const LENGTHS: RangeInclusive<u32> = 40..=400;

    /// What an operator may ask of a node at any time: see [`Service::act`].
    const ACTIONS: &'static [Action] = &[];

    /// Starts the node, also after a crash. Calls and requests wait until it has returned.
    fn start(
        host: Host<Self::Config, Self::Disk>,
        links: Links<Self>,
    ) -> impl Future<Output = Self>;

    /// Serves a call of [`Links::call`], in a task of its own. `None` sends no reply.
    fn serve(&self, from: Id, call: Self::Call) -> impl Future<Output = Option<Self::Reply>>;

    /// Serves a client, in a task of its own. `None` leaves the outcome unknown.
    fn request(&self, request: Request) -> impl Future<Output = Option<Answer>>;

    /// Carries out one of [`Service::ACTIONS`], in a task of its own. `peer` is this node for an action without one.
    fn act(&self, action: &'static str, peer: Id) -> impl Future<Output = ()> {
        let _ = peer;
        async move { panic!("an operator asks for {action:?}, but `Service::act` is not implemented") }
    }

    /// Whether the node has restarted, and still needs its peers to get its state back: see [`Node::is_recovering`].
    fn is_recovering(&self) -> bool {
        false
    }

    /// Lets tokio's clocks follow those of the simulator, of which none runs faster than another by more than this
    /// percentage: see [`Node::clock_drift`]. Reports show one [`Service::TICK`] as 8 ms.
    fn clock_drift(config: &Self::Config) -> Option<u8> {
        let _ = config;
        None
    }

    /// The text of a call in reports and pictures, in place of its shortened `Debug` text.
    fn call_summary(call: &Self::Call) -> Option<String> {
        let _ = call;
        None
    }

    /// The text of a reply in reports and pictures, likewise.
    fn reply_summary(reply: &Self::Reply) -> Option<String> {
        let _ = reply;
        None
    }
}

/// A replica of a log, for `Nodes::with_log_invariants`.
pub trait LogService: Service {
    /// The protocol's word for an epoch, such as `term`, `ballot` or `view`.
    const EPOCH: &'static str = "epoch";

    /// The node's log, and what it knows about it. `running` is `None` until [`Service::start`] has returned.
    fn log(disk: &Self::Disk, running: Option<&Self>) -> LogView;

    /// The epoch in which a call was made, if a node of a later epoch must ignore it.
    fn epoch_of(call: &Self::Call) -> Option<u64> {
        let _ = call;
        None
    }

    /// An epoch as the protocol's messages write it, if [`LogService::log`] packs several numbers into one.
    fn epoch_in_words(epoch: u64) -> String {
        epoch.to_string()
    }
}

/// The [`Node`] that runs a [`Service`].
pub struct Tokio<S: Service> {
    shared: Rc<Shared<S>>,
    disk: Disk<S::Disk>,
    syncs: Syncs,
    /// Which of [`SYNC_TIMERS`] are set.
    sync_timers: [bool; 3],
    /// The simulator's clock at the last step, if it has one.
    clock: Option<Duration>,
    /// Last, so that the service is dropped with its tasks, inside the runtime.
    runtime: Paused,
}

struct Shared<S: Service> {
    service: OnceCell<S>,
    started: Notify,
    links: Links<S>,
    answers: RefCell<Vec<(Request, Answer)>>,
}

impl<S: Service> Shared<S> {
    async fn service(&self) -> &S {
        loop {
            match self.service.get() {
                Some(service) => return service,
                None => self.started.notified().await,
            }
        }
    }
}

const TICK: &str = "tick";
/// Completes all syncs in progress.
const SYNC: &str = "sync";
/// These complete only one of several. Otherwise a later sync would always cover for an earlier one.
const OLDEST_SYNC: &str = "oldest-sync";
const NEWEST_SYNC: &str = "newest-sync";

/// Each timer, with the number of syncs in progress from which it is set.
const SYNC_TIMERS: [(&str, usize); 3] = [(SYNC, 1), (OLDEST_SYNC, 2), (NEWEST_SYNC, 2)];

/// The length of a tick for the simulator, in which a message takes 1.
const TICK_LENGTH: u16 = 8;

impl<S: Service> Debug for Tokio<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tokio").finish_non_exhaustive()
    }
}

impl<S: Service> Tokio<S> {
    /// The service, once it has started.
    pub fn service(&self) -> Option<&S> {
        self.shared.service.get()
    }

    fn run(&mut self, task: impl AsyncFnOnce(&Shared<S>) + 'static, io: &mut Io<Self>) {
        let shared = Rc::clone(&self.shared);
        self.runtime.spawn(async move { task(&shared).await });
        self.rest(io);
    }

    /// Runs the tasks until all wait, and hands their effects to the simulator.
    fn rest(&mut self, io: &mut Io<Self>) {
        if let Some(clock) = &mut self.clock {
            let passed = io.now() - std::mem::replace(clock, io.now());
            let nanos = S::TICK.as_nanos() * passed.as_micros() / (1000 * u128::from(TICK_LENGTH));
            self.runtime.jump(Duration::from_nanos(nanos as u64));
        }
        self.runtime.rest();
        for operation in self.disk.take_operations() {
            match operation {
                Operation::Write(content) => self.syncs.note_write(io.try_save(content)),
                Operation::Sync(call) => self.syncs.begin(call),
                Operation::Stop => io.stop(),
            }
        }
        self.update_sync_timers(io);
        self.shared.links.take_sent().into_iter().for_each(|(to, message)| io.send(to, message));
        self.shared
            .answers
            .take()
            .into_iter()
            .for_each(|(request, answer)| io.answer(request, answer));
    }

    fn update_sync_timers(&mut self, io: &mut Io<Self>) {
        for ((timer, fewest), is_set) in SYNC_TIMERS.into_iter().zip(&mut self.sync_timers) {
            let is_needed = self.syncs.len() >= fewest;
            match (std::mem::replace(is_set, is_needed), is_needed) {
                (false, true) => io.set_timer(timer, 0),
                (true, false) => io.cancel_timer(timer),
                _ => {}
            }
        }
    }

    /// Completes the syncs that one of [`SYNC_TIMERS`] stands for.
    fn complete_syncs(&mut self, timer: &str, io: &mut Io<Self>) {
        let (first, count) = match timer {
            OLDEST_SYNC => (0, 1),
            NEWEST_SYNC => (self.syncs.len() - 1, 1),
            _ => (0, self.syncs.len()),
        };
        for _ in 0..count {
            self.syncs.complete(first, |file, later_writes| io.complete_sync(file, later_writes));
        }
    }
}

impl<S: Service> Node for Tokio<S> {
    type Config = S::Config;
    type Message = Envelope<S::Call, S::Reply>;
    type Disk = S::Disk;

    const PROPERTIES: &'static [Property<Nodes<Self>>] = S::PROPERTIES;
    const LENGTHS: RangeInclusive<u32> = S::LENGTHS;
    const ACTIONS: &'static [Action] = S::ACTIONS;

    fn start(disk: Option<S::Disk>, io: &mut Io<Self>) -> Self {
        let (seed, disk) = (io.seed(), Disk::with(disk.unwrap_or_default()));
        let host = Host {
            id: io.id(),
            nodes: io.nodes().collect(),
            config: io.config().clone(),
            seed,
            disk: disk.clone(),
        };
        let (service, started, answers) = Default::default();
        let shared = Rc::new(Shared { service, started, links: Links::new(seed), answers });
        let (clock, runtime) = (S::clock_drift(io.config()).map(|_| io.now()), Paused::new(seed));
        let (syncs, sync_timers) = Default::default();
        let mut node = Self { shared, disk, syncs, sync_timers, clock, runtime };
        io.set_timer(TICK, TICK_LENGTH);
        let start = async move |shared: &Shared<S>| {
            let _ = shared.service.set(S::start(host, shared.links.clone()).await);
            shared.started.notify_waiters();
            // This task owns the service from now on.
            std::future::pending::<()>().await;
        };
        node.run(start, io);
        node
    }

    fn receive(
        &mut self,
        from: Id,
        Envelope { call: id, content }: Self::Message,
        io: &mut Io<Self>,
    ) {
        match content {
            Content::Call(call) => {
                let serve = async move |shared: &Shared<S>| {
                    if let Some(reply) = shared.service().await.serve(from, call).await {
                        shared.links.reply(from, id, reply);
                    }
                };
                self.run(serve, io);
            }
            Content::Reply(reply) => {
                self.shared.links.complete(id, reply);
                self.rest(io);
            }
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if let Some(index) = SYNC_TIMERS.iter().position(|&(name, _)| name == timer) {
            self.sync_timers[index] = false;
            self.complete_syncs(timer, io);
        } else {
            io.set_timer(TICK, TICK_LENGTH);
            if self.clock.is_none() {
                self.runtime.advance(S::TICK);
            }
        }
        self.rest(io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let serve = async move |shared: &Shared<S>| {
            let answer = shared.service().await.request(request).await;
            shared.answers.borrow_mut().extend(answer.map(|answer| (request, answer)));
        };
        self.run(serve, io);
    }

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        self.run(
            async move |shared: &Shared<S>| shared.service().await.act(action, peer).await,
            io,
        );
    }

    fn is_recovering(&self) -> bool {
        self.runtime.within(|| self.service().is_some_and(S::is_recovering))
    }

    fn clock_drift(config: &S::Config) -> Option<u8> {
        S::clock_drift(config)
    }

    fn message_summary(Envelope { call, content }: &Self::Message) -> Option<String> {
        let content = match content {
            Content::Call(call) => S::call_summary(call)?,
            Content::Reply(reply) => format!("reply {}", S::reply_summary(reply)?),
        };
        Some(format!("{content} #{}", call.number))
    }
}

impl<S: LogService> LogNode for Tokio<S> {
    const EPOCH: &'static str = S::EPOCH;

    fn log(&self) -> LogView {
        // A copy, because the service may read its disk.
        let disk = self.disk.read(Clone::clone);
        self.runtime.within(|| S::log(&disk, self.service()))
    }

    fn epoch_of(message: &Self::Message) -> Option<u64> {
        let Content::Call(call) = &message.content else { return None };
        S::epoch_of(call)
    }

    fn epoch_in_words(epoch: u64) -> String {
        S::epoch_in_words(epoch)
    }
}
