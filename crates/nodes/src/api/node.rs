//! The traits that a user implements.

use crate::{Action, Assignment, Cluster, Id, Io, Level, LogView, Nodes, Request};
use highwater_engine::collections::Set;
use highwater_engine::live::{Promise, leads_to};
use highwater_engine::machine::Declared;
use highwater_engine::model::BadParameter;
use highwater_engine::property::Property;
use std::fmt::Debug;
use std::ops::RangeInclusive;

/// A node of a protocol: its memory, and its reactions to messages, timers and clients.
///
/// Each call is one atomic step. Its messages and answers leave the node after its writes and syncs, whatever their
/// order in the code. A step is deterministic: it uses no system clock, no random numbers and no `HashMap`.
///
/// The [crate's page](crate) has a node with a disk and clients. This one only answers pings:
///
/// ```
/// use highwater::{nodes::*, prelude::*};
///
/// model! {
///     struct Pings {
///         /// A node replies to each ping.
///         reply: bool,
///     }
/// }
///
/// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
/// enum Message {
///     Ping,
///     Pong,
/// }
///
/// /// The peers that have replied.
/// #[derive(Clone, PartialEq, Eq, Hash, Debug)]
/// struct Peer(Set<Id>);
///
/// impl Node for Peer {
///     type Config = Pings;
///     type Message = Message;
///     type Disk = ();
///
///     const PROPERTIES: &'static [Property<Nodes<Self>>] =
///         &[always("only-peers-reply", |_, cluster: &Cluster<Self>| {
///             cluster.nodes().all(|(id, node)| !node.0.contains(&id))
///         })];
///
///     fn start(_disk: Option<()>, io: &mut Io<Self>) -> Self {
///         io.broadcast(Message::Ping);
///         Peer(Set::new())
///     }
///
///     fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
///         match message {
///             Message::Ping if io.config().reply => io.send(from, Message::Pong),
///             Message::Ping => {}
///             Message::Pong => _ = self.0.insert(from),
///         }
///     }
/// }
///
/// Lab::new().model(Nodes::<Peer>::new(3, Pings { reply: true })).check_search(100, "findings");
/// ```
pub trait Node: Sized + 'static {
    /// The protocol's parameters and rules, declared by `model!`. Its name is the model's name.
    type Config: Declared;
    /// The messages of all roles. Scenario files name a message by its `Debug` text.
    type Message: Clone + Debug + Send + Sync;
    /// The content of the node's disk; `()` if it has none.
    type Disk: Clone + Debug + Send + Sync;

    /// Properties of your own, over all nodes. Those of the controller's type are ignored.
    const PROPERTIES: &'static [Property<Nodes<Self>>] = &[];

    /// Liveness properties, for `live`.
    const PROMISES: &'static [Promise<Nodes<Self>>] = &[leads_to(
        "requests-are-answered",
        |_, cluster: &Cluster<Self>| cluster.waiting().next().is_some(),
        |_, cluster: &Cluster<Self>| cluster.waiting().next().is_none(),
    )];

    /// The default budgets of `explore`, as in its option `--operations`.
    const BOUNDS: &'static str = "deliver,restart,write=1,read=1,timeout=2,crash+power_loss=1";

    /// The number of steps in a run of `search`.
    const LENGTHS: RangeInclusive<u32> = 20..=200;

    /// The commands that an operator may give a node at any time: see [`Node::act`].
    const ACTIONS: &'static [Action] = &[];

    /// Whether the node calls [`Io::choose`]. Its steps are then tried out to count their outcomes, which takes time.
    const CHOOSES: bool = false;

    /// The rules that only hide a known bug or state an assumption, named as for `--without`. `nightly` does not expect
    /// a violation without them.
    const WORKAROUNDS: &'static [&'static str] = &[];

    /// Starts the node, also after a crash. `disk` is `None` until the first [`Io::save`], and after the disk is lost.
    fn start(disk: Option<Self::Disk>, io: &mut Io<Self>) -> Self;

    /// Handles a message.
    fn receive(&mut self, from: Id, message: Self::Message, io: &mut Io<Self>);

    /// Handles a timer of [`Io::set_timer`].
    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let _ = io;
        panic!("the timer {timer:?} fires, but `Node::timeout` is not implemented");
    }

    /// Handles a client's request. Any node may [answer](Io::answer) it, at once, later or never.
    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let _ = io;
        panic!("a client sends {request:?}, but `Node::request` is not implemented");
    }

    /// Handles a request at a weak level, which the model has declared by [`Nodes::with_leader_writes`] or
    /// [`Nodes::with_reads_at`].
    fn weak_request(&mut self, request: Request, level: Level, io: &mut Io<Self>) {
        let _ = io;
        panic!(
            "a client sends {request:?} at the level {level:?}, but `Node::weak_request` is not implemented"
        );
    }

    /// Handles one of [`Node::ACTIONS`]. `peer` is this node itself for an action without one.
    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        let _ = (peer, io);
        panic!("an operator asks for {action:?}, but `Node::act` is not implemented");
    }

    /// Whether an operator uses one of [`Node::ACTIONS`] under this configuration.
    fn has_action(config: &Self::Config, action: &str) -> bool {
        let _ = (config, action);
        true
    }

    /// Refuses a configuration that cannot work with this number of nodes.
    ///
    /// # Errors
    /// The parameter that is wrong, and the reason.
    fn check_config(config: &Self::Config, nodes: usize) -> Result<(), BadParameter> {
        let _ = (config, nodes);
        Ok(())
    }

    /// Whether the node has restarted, and still needs its peers to get its state back. Until then it counts as down
    /// for the limit of [`Fault::Crash`](crate::Fault::Crash). It must finish once faults have stopped.
    fn is_recovering(&self) -> bool {
        false
    }

    /// Gives the nodes clocks whose rates differ by at most this percentage: see [`Io::now`]. Only the replicas'
    /// implementation counts, not the controller's.
    fn clock_drift(config: &Self::Config) -> Option<u8> {
        let _ = config;
        None
    }

    /// Changes the default configuration for `explore` and `live`, as to one without clocks.
    fn for_exploration(config: &mut Self::Config) {
        let _ = config;
    }

    /// Changes the configuration for `explore --any-network` to one with fewer states. It must keep every run of the
    /// given one, or the proof would miss bugs. For example, a node may drop a count of its retries, and send at each
    /// timeout what it would send at any count: the network can lose the rest.
    ///
    /// Make the change by a parameter. After a violation, the proof then looks for a like run without the change. The
    /// verdict names the parameter if it finds none.
    fn for_proofs(config: &mut Self::Config) {
        let _ = config;
    }

    /// Whether the replicas call [`Io::choose`] in this configuration, such as only in that of [`Node::for_proofs`].
    ///
    /// It may depend on parameters, but not on rules.
    fn chooses_in(config: &Self::Config) -> bool {
        let _ = config;
        Self::CHOOSES
    }

    /// The most nodes that may lose power or their disks in one run, by both faults together; with
    /// [`Fault::LossesInTurn`](crate::Fault::LossesInTurn), at a time. It holds beside the limit of each.
    /// Only the replicas' implementation counts.
    fn most_lossy(config: &Self::Config) -> Option<usize> {
        let _ = config;
        None
    }

    /// Whether nodes in another process ask for [`Hosted::restarts`](crate::Hosted::restarts).
    #[doc(hidden)]
    fn counts_restarts() -> bool {
        false
    }

    /// The text that pictures show for the node, beside its log or in place of its `Debug` text.
    fn summary(&self) -> Option<String> {
        None
    }

    /// The text of a message in reports and pictures. Scenario files always use its `Debug` text.
    fn message_summary(message: &Self::Message) -> Option<String> {
        let _ = message;
        None
    }
}

/// A replica of a log, for [`Nodes::with_log_invariants`].
pub trait LogNode: Node {
    /// The protocol's word for an epoch, such as `term`, `ballot` or `view`.
    const EPOCH: &'static str = "epoch";

    /// The node's log, and what it knows about it.
    fn log(&self) -> LogView;

    /// The epoch in which a message was sent, if a node of a later epoch must ignore it.
    fn epoch_of(message: &Self::Message) -> Option<u64> {
        let _ = message;
        None
    }

    /// An epoch as the protocol's messages write it, if [`LogNode::log`] packs several numbers into one.
    fn epoch_in_words(epoch: u64) -> String {
        epoch.to_string()
    }
}

/// A controller that elects leaders, for [`Nodes::with_electable`].
pub trait Electing: Node {
    /// The nodes that it may elect without an unclean election: its ISR, and eligible replicas if it has any.
    fn electable(&self) -> Set<Id>;
}

/// A controller that appoints leaders and owns the ISR, for [`Nodes::with_assignment`].
pub trait Assigning: Node {
    /// What it has decided.
    fn assignment(&self) -> Assignment;
}
