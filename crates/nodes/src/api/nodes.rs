//! The model of a protocol's nodes, as a user sets it up.

use crate::api::configurations::Configuration;
use crate::api::process::in_memory::{InMemory, Plain};
use crate::api::process::replayed::Replayed;
use crate::api::search_space::SearchSpace;
use crate::api::varying::Values;
use crate::claims::stress::Stress;
use crate::claims::{Claims, Part, Spec};
use crate::interface::call::Call;
use crate::interface::faults::{Attribute, Faults};
use crate::world::setup::{COPIES, LogAccess, Role, Setup, Weak};
use crate::world::storage::{DamageFunction, Storage};
use crate::world::{Factories, Process, Simulator};
use crate::{Assigning, Electing, Fault, Limit, LogNode, Node, Value, checks};
use highwater_engine::machine::Declared;
use highwater_engine::model::Fixed;
use highwater_invariants::{MAX_NODES, PropertyId};
use std::fmt;
use std::sync::Arc;

/// A cluster of nodes of the type `N`, with a network, disks, faults and clients. It is a
/// [`Model`](highwater_engine::model::Model), so every engine and command runs it.
///
/// [`Nodes::new`] makes one, and further methods declare its checks and the faults that it survives:
///
/// ```
/// # mod highwater { pub use {::highwater::*, highwater_isr_fetch as isr_fetch}; }
/// use highwater::{isr_fetch, nodes::*, prelude::*};
///
/// let model: Nodes<_> = isr_fetch::model()
///     .surviving(Fault::Crash, Limit::Minority)
///     .without_faults([Fault::Duplicate]);
/// Lab::new().model(model).check_search(1000, "findings");
/// ```
pub struct Nodes<N: Node> {
    pub(crate) config: Arc<N::Config>,
    /// The configuration before any option or file has changed it.
    pub(crate) declared_config: Arc<N::Config>,
    pub(crate) setup: Setup,
    pub(crate) claims: Claims,
    pub(crate) search: SearchSpace,
    pub(crate) factories: Factories,
    pub(crate) configurations: &'static [Configuration<N>],
    pub(crate) values: Arc<Values>,
    /// The parameters that the user has given.
    pub(crate) fixed: Fixed,
}

impl<N: Node> Clone for Nodes<N> {
    fn clone(&self) -> Self {
        Self {
            config: self.config.clone(),
            declared_config: self.declared_config.clone(),
            setup: self.setup.clone(),
            claims: self.claims.clone(),
            search: self.search.clone(),
            values: self.values.clone(),
            fixed: self.fixed.clone(),
            ..*self
        }
    }
}

impl<N: Node> fmt::Debug for Nodes<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { config, setup, .. } = self;
        f.debug_struct("Nodes")
            .field("nodes", &setup.nodes)
            .field("config", config)
            .finish_non_exhaustive()
    }
}

fn role<N: Node>() -> Role {
    Role {
        chooses: N::CHOOSES,
        is_replayed: false,
        actions: N::ACTIONS,
        has_action: |config, action| {
            config.downcast_ref::<Arc<_>>().is_some_and(|it| N::has_action(it, action))
        },
    }
}

impl<N: Node> Nodes<N> {
    /// A cluster of `nodes` nodes, without clients. Every [`Fault`] is enabled, unless it is marked "not a default".
    ///
    /// # Panics
    /// Unless there are 1 to 8 nodes.
    pub fn new(nodes: usize, config: N::Config) -> Self
    where
        N: Plain,
    {
        Self::of(nodes, config, role::<N>(), InMemory::<N>::down)
    }

    /// Like [`Nodes::new`], for nodes that wrap real code: they need not be `Clone`, `Hash`, `Debug` or `Send`. The
    /// engines get back to a state by replaying a node's steps, and cannot explore. See `docs/guides/your-code.md`.
    ///
    /// # Panics
    /// Unless there are 1 to 8 nodes.
    pub fn replayed(nodes: usize, config: N::Config) -> Self {
        Self::of(nodes, config, Role { is_replayed: true, ..role::<N>() }, Replayed::<N>::down)
    }

    /// Follows a change of the configuration. A program declares its choices itself.
    pub(crate) fn declare_choices(&mut self) {
        if !self.setup.is_hosted {
            self.setup.replica.chooses = N::chooses_in(&self.config);
        }
    }

    pub(crate) fn of(
        nodes: usize,
        config: N::Config,
        replica: Role,
        process: fn() -> Box<dyn Process>,
    ) -> Self {
        assert!(
            (1..=MAX_NODES).contains(&nodes),
            "{nodes} nodes are out of range 1 to {MAX_NODES}"
        );
        let setup = Setup {
            name: N::Config::declared_name(),
            nodes,
            replica: Role { chooses: N::chooses_in(&config), ..replica },
            controller: None,
            faults: Faults::usual(),
            copies: COPIES,
            has_writes: false,
            has_reads: false,
            weak: Weak::default(),
            recovery_messages: 512,
            log: None,
            storage: Storage::default(),
            clock_drift: |config| N::clock_drift(config.downcast_ref::<Arc<_>>()?),
            clock_factor: 1,
            most_lossy: |config| N::most_lossy(config.downcast_ref::<Arc<_>>()?),
            message_summary: |message| N::message_summary(message.get()?),
            electable: None,
            assignment: None,
            compares_values: false,
            ends_under_load: false,
            renamed_values: 0,
            offered: u32::MAX,
            seed: 0,
            counts_restarts: N::counts_restarts(),
            is_hosted: false,
            declared: &crate::world::declarations::NOT_HOSTED,
        };
        let search = SearchSpace {
            fewest: None,
            seeds: if replica.is_replayed { u32::MAX } else { 0 },
            lengths: N::LENGTHS,
            has_warm_start: false,
            fuzzes_parameters: false,
            renames_nodes: false,
            is_proved_nightly: false,
        };
        let factories = Factories { replica: process, controller: None, simulation: None };
        let config = Arc::new(config);
        Self {
            declared_config: config.clone(),
            config,
            setup,
            claims: Claims::default(),
            search,
            factories,
            configurations: &[],
            values: Arc::default(),
            fixed: Fixed::NONE,
        }
    }

    /// Sets the model's name on the command line and in files. The default is that of its configuration.
    #[must_use]
    pub const fn named(mut self, name: &'static str) -> Self {
        self.setup.name = name;
        self
    }

    /// Lets a search draw the size of each cluster, from `fewest` up to the number of nodes. Shrinking tries the smaller
    /// sizes too. `--nodes` fixes the size.
    #[must_use]
    pub fn with_sizes_from(mut self, fewest: usize) -> Self {
        self.search.fewest = Some(fewest.max(1));
        self
    }

    /// Begins most runs of a search with a [`Step::WarmStart`](crate::Step::WarmStart). Call it if the cluster needs
    /// so many steps before its first write that the drawn faults would all come too early.
    #[must_use]
    pub const fn with_warm_start(mut self) -> Self {
        self.search.has_warm_start = true;
        self
    }

    /// Adds a node of another type, [`Id::CONTROLLER`](crate::Id::CONTROLLER). It fails like any node.
    /// If it stands for a reliable service, declare `.without_faults([Fault::Controller])`.
    #[must_use]
    pub fn with_controller<C>(mut self) -> Self
    where
        C: Node<Config = N::Config, Message = N::Message> + Plain,
    {
        self.setup.controller = Some(role::<C>());
        self.factories.controller = Some(InMemory::<C>::down);
        self.with_declared_faults()
    }

    /// Like [`Nodes::with_controller`], for a controller that wraps real code, as the nodes of [`Nodes::replayed`] do.
    ///
    /// # Panics
    /// Unless the nodes are replayed too.
    #[must_use]
    #[track_caller]
    pub fn with_replayed_controller<C>(mut self) -> Self
    where
        C: Node<Config = N::Config, Message = N::Message>,
    {
        assert!(self.setup.replica.is_replayed, "a replayed controller needs `Nodes::replayed`");
        self.setup.controller = Some(Role { is_replayed: true, ..role::<C>() });
        self.factories.controller = Some(Replayed::<C>::down);
        self.with_declared_faults()
    }

    /// Checks the invariants of a log, and `electable-has-committed`: each node that the controller may elect has every
    /// committed entry. That shows a loss before the election that completes it.
    ///
    /// # Panics
    /// Unless it follows [`Nodes::with_controller`].
    #[must_use]
    #[track_caller]
    pub fn with_electable<C: Electing>(mut self) -> Self
    where
        N: LogNode,
    {
        assert!(self.setup.controller.is_some(), "call `with_controller` before `with_electable`");
        self.setup.electable = Some(|controller| controller.downcast_ref().map(C::electable));
        self.with_log_invariants()
    }

    /// Checks the invariants of a log, and `stale-epoch-rejection` at the controller too: a message with an
    /// [epoch](LogNode::epoch_of) before its own changes neither that, nor the leader, nor the ISR.
    ///
    /// # Panics
    /// Unless it follows [`Nodes::with_controller`].
    #[must_use]
    #[track_caller]
    pub fn with_assignment<C: Assigning>(mut self) -> Self
    where
        N: LogNode,
    {
        assert!(self.setup.controller.is_some(), "call `with_controller` before `with_assignment`");
        self.setup.assignment = Some(|controller| controller.downcast_ref().map(C::assignment));
        self.with_log_invariants()
    }

    /// Checks the invariants of a log, and claims that a leader appends no client's value while its ISR is below
    /// `min.insync`. Without this claim, it may append one, but not acknowledge it.
    #[must_use]
    pub fn refusing_below_min_insync(mut self) -> Self
    where
        N: LogNode,
    {
        self.claims.refuses_below_minimum = true;
        self.with_log_invariants()
    }

    /// Adds clients that write and read at any node. After faults have stopped, a read and a write must succeed.
    #[must_use]
    pub const fn with_clients(mut self) -> Self {
        self.setup.has_reads |= !self.setup.has_writes;
        self.setup.has_writes = true;
        self
    }

    /// Adds clients, and checks that their answers are linearizable: as a register for
    /// [`Answer::Value`](crate::Answer::Value), as a log for [`Answer::Log`](crate::Answer::Log).
    #[must_use]
    pub const fn linearizable(mut self) -> Self {
        self.claims.is_linearizable = true;
        self.with_clients()
    }

    /// Adds clients, and checks the invariants of a replicated log, and linearizability.
    #[must_use]
    pub fn with_log_invariants(mut self) -> Self
    where
        N: LogNode,
    {
        self.setup.log = Some(LogAccess {
            view: |node| node.downcast_ref().map(N::log),
            epoch_of: |message| N::epoch_of(message.get()?),
            is_zero_ambiguous: false,
            epoch: N::EPOCH,
            epoch_in_words: N::epoch_in_words,
        });
        self.linearizable()
    }

    /// Checks the invariants of a log, and `applied-state`: the state in each
    /// [`LogView::with_applied`](crate::LogView::with_applied) must equal `state` of the values applied so far.
    #[must_use]
    pub fn with_state_machine<S: Eq + fmt::Debug + 'static>(
        mut self,
        state: fn(&[Value]) -> S,
    ) -> Self
    where
        N: LogNode,
    {
        self.claims.state_machine = Some(Arc::new(state));
        self.with_log_invariants()
    }

    /// Declares that replicas catch up by snapshots, so that a search says if none ever did.
    /// [`Nodes::with_state_machine`] includes this.
    #[must_use]
    pub fn sending_snapshots(mut self) -> Self
    where
        N: LogNode,
    {
        self.claims.sends_snapshots = true;
        self.with_log_invariants()
    }

    /// Lets the clients only write. Invariants about reads are reported as not applicable.
    #[must_use]
    pub const fn without_reads(mut self) -> Self {
        self.setup.has_writes = true;
        self.setup.has_reads = false;
        self
    }

    /// Gives recovery at least this many ticks, instead of 1,024. Recovery already waits for long timers, and for
    /// [`Nodes::with_longest_timeout`].
    #[must_use]
    pub const fn with_recovery_ticks(mut self, ticks: u32) -> Self {
        self.claims.recovery_ticks = ticks;
        self
    }

    /// Sets the budget of a recovery with its stress, instead of 4,000,000 steps and 512 messages in flight. More steps
    /// leave the run undecided. More messages violate `recovery`, if they keep causing each other.
    #[must_use]
    pub const fn with_recovery_budget(mut self, steps: u32, messages: u32) -> Self {
        self.claims.recovery_steps = steps;
        self.setup.recovery_messages = messages;
        self
    }

    /// Claims that clients are served while this many nodes are down. Recovery first tests that with nodes that are
    /// down at the end of the run, and then restarts them.
    #[must_use]
    pub const fn serving_while_down(mut self, nodes: Limit) -> Self {
        self.claims.serves_without = nodes;
        self
    }

    /// Claims that replicas get the committed entries without any new write. Recovery then waits for that before
    /// clients come. With [`Nodes::reading_only_committed`], they must learn the HW too.
    #[must_use]
    pub const fn catching_up_without_writes(mut self) -> Self {
        self.claims.catches_up_when_idle = true;
        self
    }

    /// Declares that a built-in invariant cannot apply to this protocol. Reports name it, with the reason.
    ///
    /// Without `epoch-order`, the other invariants compare entries by their values alone. These names give up only a
    /// part of an invariant:
    ///
    /// * `catch-up`: replicas need not get the committed entries in `recovery`.
    /// * `hw-without-writes`: replicas may learn the HW only with the next write.
    /// * `follower-hw`: the first HW that a follower learns in a new epoch may be lower, as in Kafka.
    /// * `fresh-reads`: a read may return an earlier committed prefix, as a consumer's does.
    /// * `controller-epoch`, `broker-epochs`: a model [with fencing](Nodes::with_fencing) lacks this kind of epochs.
    /// * `broken-links`, `deaf-leaders`, `hung-disks`: the model does not survive these
    ///   [gray failures](Nodes::surviving_gray_failures). Deaf leaders are a kind of broken links.
    /// * `loads`: progress is claimed only for a client that sends one request at a time.
    /// * `agreement-at-rest`: only a further write commits a leader's weak writes, or spreads a change of the voters.
    /// * `late-effects`: a stale message may change what its receiver does when a timer fires.
    ///
    /// # Panics
    /// If there is no such invariant.
    #[must_use]
    #[track_caller]
    pub fn except(mut self, invariant: &str, reason: &'static str) -> Self {
        if let Some(part) = Part::NAMES.iter().position(|&name| name == invariant) {
            self.claims.excepted_parts[part] = Some(reason);
            return self;
        }
        let Some(known) = checks::named(invariant) else {
            panic!("there is no built-in invariant {invariant:?}; `list invariants` names them")
        };
        self.claims.excepted.push((known, reason));
        self.setup.compares_values = self.claims.excepts(PropertyId::EpochOrder);
        self
    }

    /// Claims that the protocol survives a fault of this many nodes, as in `surviving(Fault::LoseDisk, Limit::Minority)`.
    ///
    /// # Panics
    /// If the fault does not hit nodes, and the limit is not [`Limit::All`]; or if the model lacks what the fault needs.
    #[must_use]
    #[track_caller]
    pub fn surviving(mut self, fault: Fault, limit: Limit) -> Self {
        if let Err(why) = self.setup.faults.set(fault, limit).and_then(|()| self.check_faults()) {
            panic!("{why}");
        }
        self.claims.states_controller_fault |= fault == Fault::Controller;
        self.with_declared_faults()
    }

    /// Makes the present faults the model's own. They hit its controller too, unless it says otherwise.
    fn with_declared_faults(mut self) -> Self {
        let Self { setup, claims, .. } = &mut self;
        if !claims.states_controller_fault {
            setup.faults.extend_to_controller(setup.controller.is_some());
        }
        claims.declared_faults = setup.faults;
        self
    }

    /// Marks a model whose users cannot change its code. Reports then offer only options.
    #[doc(hidden)]
    #[must_use]
    pub const fn built_in(mut self) -> Self {
        self.claims.is_built_in = true;
        self
    }

    /// Claims that the protocol survives [`Fault::TornWrite`]. `torn` takes a disk's content before and after a write,
    /// and returns each content that a power loss during the write may leave.
    ///
    /// # Panics
    /// Under [`Nodes::simulated`].
    #[must_use]
    #[track_caller]
    #[expect(clippy::type_complexity, reason = "a name would hide it from users")]
    pub fn with_torn_writes(
        mut self,
        limit: Limit,
        torn: fn(Option<&N::Disk>, &N::Disk) -> Vec<N::Disk>,
    ) -> Self {
        self.setup.storage.torn_writes = Some(Arc::new(DamageFunction::Torn(torn)));
        self.surviving(Fault::TornWrite, limit)
    }

    /// Claims that the protocol survives [`Fault::Corruption`]. `damaged` takes a disk's content, and returns its
    /// corrupt versions, such as the same log with one wrong checksum.
    ///
    /// # Panics
    /// Under [`Nodes::simulated`].
    #[must_use]
    #[track_caller]
    pub fn with_corruption(mut self, limit: Limit, damaged: fn(&N::Disk) -> Vec<N::Disk>) -> Self {
        self.setup.storage.corruption = Some(Arc::new(DamageFunction::Corrupt(damaged)));
        self.surviving(Fault::Corruption, limit)
    }

    /// Divides each replica's disk into two files, for [`Io::sync_file`](crate::Io::sync_file). The field that `second`
    /// returns is the second file, and the rest is the first. A power loss keeps any prefix of the unsynced writes of
    /// each. A file without a kept write has its default.
    ///
    /// # Panics
    /// If the names are equal, or under [`Nodes::simulated`].
    #[must_use]
    #[track_caller]
    pub fn with_files<F>(
        mut self,
        names: [&'static str; 2],
        second: fn(&mut N::Disk) -> &mut F,
    ) -> Self
    where
        N::Disk: Default,
        F: Clone + PartialEq + 'static,
    {
        assert!(names[0] != names[1], "the two files need different names");
        assert!(self.factories.simulation.is_none(), "a simulation has its own disks");
        self.setup.storage.files = Some((names, Arc::new(second)));
        self
    }

    /// The smallest size that a search draws, if it draws any. The configuration fits all sizes from there on.
    pub(crate) fn fewest_nodes(&self) -> Option<usize> {
        let sizes = (self.search.fewest?..=self.setup.nodes).rev();
        sizes.take_while(|&nodes| N::check_config(&self.config, nodes).is_ok()).last()
    }

    /// Refuses faults that could never happen.
    pub(crate) fn check_faults(&self) -> Result<(), String> {
        let Setup { faults, storage, .. } = &self.setup;
        let needs = |job, call| {
            format!("needs a function that {job}; give it by `{}`", self.setup.spelled(call))
        };
        for fault in Fault::with(Attribute::InsideDisk).filter(|&fault| faults.has(fault)) {
            let why = match fault {
                _ if self.factories.simulation.is_some() => {
                    "cannot reach the disks of a simulation".into()
                }
                Fault::TornWrite if storage.torn_writes.is_none() => {
                    needs("tears a write", Call::WITH_TORN_WRITES)
                }
                Fault::Corruption if storage.corruption.is_none() => {
                    needs("damages a disk", Call::WITH_CORRUPTION)
                }
                _ => continue,
            };
            return Err(format!("{} {why}", fault.name()));
        }
        Ok(())
    }

    /// Removes faults that the protocol does not claim to survive.
    #[must_use]
    pub fn without_faults(self, faults: impl IntoIterator<Item = Fault>) -> Self {
        faults.into_iter().fold(self, |nodes, fault| nodes.surviving(fault, Limit::AtMost(0)))
    }

    /// Declares that all nodes behave alike, for `explore --symmetry`: see [`symmetry`](highwater_engine::symmetry).
    #[must_use]
    pub const fn symmetric(mut self) -> Self {
        self.search.renames_nodes = true;
        self
    }

    /// Declares that the protocol treats the first `values` values alike, for `explore --symmetry`.
    #[must_use]
    pub const fn symmetric_in_values(mut self, values: usize) -> Self {
        self.setup.renamed_values = values;
        self
    }

    /// Lets `nightly` spend an eighth of its time on `explore --any-network`.
    #[must_use]
    pub const fn proved_nightly(mut self) -> Self {
        self.search.is_proved_nightly = true;
        self
    }

    /// The protocol's parameters and rules.
    pub fn config(&self) -> &N::Config {
        &self.config
    }

    pub(crate) fn set_stress(&mut self, stress: Stress) {
        self.claims.set_stress(stress, &mut self.setup);
    }

    #[inline]
    pub(crate) fn spec(&self) -> Spec<'_> {
        Spec { simulator: self.simulator(), claims: &self.claims }
    }

    #[inline]
    pub(crate) fn simulator(&self) -> Simulator<'_> {
        Simulator { setup: &self.setup, config: &self.config, factories: &self.factories }
    }
}
