//! Deprecated items of earlier releases. Each forwards to its replacement.
#![allow(deprecated, missing_docs, clippy::trivially_copy_pass_by_ref)]

use crate::error::Granted;
use crate::{
    Branch, CatchUpMode, ConfigurationError, Generator, GroupBuilder, Guard, IsrError, IsrEvent,
    IsrGroup, Operation, Partition, Profile, Recorder, Rules, Settings, ShownPayload, WriteReason,
    WriteResult,
};
use highwater_engine::model::{Kind, Operation as _};
use highwater_engine::search::Source;
use highwater_engine::sim::{NetworkFault, Untraced};
use highwater_invariants::{AckLevel, KeyId, NodeId, NodeSet, Offset, ReadLevel, ValueId};
use highwater_sim::{RuleSet, ScenarioNames, TraceNames, legacy_methods};

#[deprecated(note = "use `cluster::ReadAnswer`")]
pub type ReadAnswer = highwater_sim::ReadAnswer;

#[deprecated(note = "use `cluster::TraceRecord`")]
pub type TraceRecord = highwater_sim::TraceRecord<ShownPayload, IsrEvent>;

#[deprecated(note = "use the field `Rules::guards`")]
pub type Guards = RuleSet<Guard>;

pub mod differential {
    use highwater_fuzzing::{Bug, Fuzzed};

    #[deprecated(note = "use the function `fuzz::differential`")]
    #[inline]
    pub fn fuzz(bytes: &[u8]) -> Result<Fuzzed, Bug> {
        crate::fuzz::differential(bytes)
    }
}

#[deprecated(note = "use `has_limits` of `GroupBuilder::build_with`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Limits {
    has_limits: bool,
}

impl Limits {
    pub const PROTOCOL: Self = Self { has_limits: false };
}

#[deprecated(note = "use `GroupBuilder`")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct GroupConfiguration {
    pub nodes: Vec<String>,
    pub leader: Option<String>,
    pub min_insync_replicas: u64,
    pub replica_lag_timeout_ticks: u64,
    pub log_retention_entries: u64,
    pub replication_delay_ticks: u64,
    pub ack_timeout_ticks: u64,
    pub lease_duration_ticks: i64,
    pub seed: u64,
}

impl Default for GroupConfiguration {
    fn default() -> Self {
        let defaults = Settings::DEFAULTS;
        Self {
            nodes: ["node-1", "node-2", "node-3"].map(String::from).to_vec(),
            leader: None,
            min_insync_replicas: defaults.min_insync_replicas as u64,
            replica_lag_timeout_ticks: defaults.replica_lag_timeout_ticks,
            log_retention_entries: defaults.log_retention_entries as u64,
            replication_delay_ticks: defaults.replication_delay_ticks,
            ack_timeout_ticks: defaults.ack_timeout_ticks,
            lease_duration_ticks: defaults.lease_duration_ticks,
            seed: defaults.seed,
        }
    }
}

impl GroupConfiguration {
    pub fn check(&self, rules: Rules, limits: Limits) -> Result<Settings, ConfigurationError> {
        IsrGroup::with_rules(self, rules, limits, Untraced).map(|group| group.partition.settings)
    }
    #[allow(clippy::unused_self, reason = "the partition derives the limits from its settings")]
    pub fn limits_for_engines(&self) -> Limits {
        Limits { has_limits: true }
    }
    pub fn node(&self, name: &str) -> Option<NodeId> {
        self.nodes.iter().position(|other| other == name).map(NodeId::new)
    }
}

#[doc(hidden)]
#[deprecated(note = "use `GroupBuilder::build_with`")]
impl<R: Recorder> IsrGroup<R> {
    pub fn with_recorder(
        configuration: &GroupConfiguration,
        recorder: R,
    ) -> Result<Self, ConfigurationError> {
        Self::with_rules(configuration, Rules::default(), Limits::PROTOCOL, recorder)
    }

    pub fn with_rules(
        configuration: &GroupConfiguration,
        rules: Rules,
        limits: Limits,
        mut recorder: R,
    ) -> Result<Self, ConfigurationError> {
        let mut builder = GroupBuilder::default()
            .nodes(&configuration.nodes)
            .min_insync_replicas(configuration.min_insync_replicas)
            .replica_lag_timeout_ticks(configuration.replica_lag_timeout_ticks)
            .log_retention_entries(configuration.log_retention_entries)
            .replication_delay_ticks(configuration.replication_delay_ticks)
            .ack_timeout_ticks(configuration.ack_timeout_ticks)
            .lease_duration_ticks(configuration.lease_duration_ticks)
            .seed(configuration.seed);
        if let Some(leader) = &configuration.leader {
            builder = builder.leader(leader);
        }
        recorder.start_recording();
        builder.build_with(rules, limits.has_limits, recorder)
    }
}

#[deprecated(note = "use `IsrNames`, which implements `TraceNames`")]
#[derive(Clone, Copy, Debug)]
pub struct NamedNodes<'n> {
    pub names: &'n ScenarioNames,
    pub nodes: usize,
}

impl TraceNames for NamedNodes<'_> {
    fn node(&self, node: NodeId) -> String {
        self.names.node_name(node)
    }
    fn bytes_of_key(&self, key: KeyId) -> Vec<u8> {
        self.names.key_bytes(key)
    }
    fn bytes_of_value(&self, value: ValueId) -> Vec<u8> {
        self.names.value_bytes(value)
    }
}

#[deprecated(note = "use `Model::reached`, which has a bit for each `Branch`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, Debug)]
pub struct Branches(u64);

impl Branches {
    pub fn reach(&mut self, branch: Branch) {
        self.0 |= 1 << branch as u32;
    }
    pub const fn contains(self, branch: Branch) -> bool {
        self.0 >> branch as u32 & 1 != 0
    }
    pub const fn bits(self) -> u64 {
        self.0
    }
}

#[doc(hidden)]
impl Guard {
    #[deprecated(note = "search `Guard::ALL` by `Guard::name`")]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|guard| guard.name() == name)
    }
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use the field `guards`")]
    pub const fn guards(self) -> Guards {
        self.guards.guards()
    }
}

#[doc(hidden)]
impl<N> IsrError<N> {
    #[deprecated(note = "use `Partition::limit`")]
    pub const fn is_limit(&self) -> bool {
        matches!(self, Self::DidNotBecomeIdle | Self::OverMessageBudget)
    }
}

#[doc(hidden)]
#[deprecated(note = "use `Operation::renamed`, or match on the operation")]
impl Operation {
    pub fn nodes(&self) -> [Option<NodeId>; 2] {
        let mut nodes = Vec::new();
        let _ = self.map_nodes(|node| {
            nodes.push(node);
            Some(node)
        });
        [nodes.first().copied(), nodes.get(1).copied()]
    }
    pub fn key(&self) -> Option<KeyId> {
        let mut found = None;
        let _ = self.renamed(Some, |key| *found.insert(key), |value| value);
        found
    }
    pub fn value(&self) -> Option<ValueId> {
        let mut found = None;
        let _ = self.renamed(Some, |key| key, |value| *found.insert(value));
        found
    }
    pub fn is_of_network(&self) -> bool {
        self.kind().0 >= Self::FIRST_OF_NETWORK
    }
    #[must_use]
    pub fn map_nodes(self, map: impl FnMut(NodeId) -> Option<NodeId>) -> Option<Self> {
        self.renamed(map, |key| key, |value| value)
    }
}

#[doc(hidden)]
#[deprecated(note = "use the public fields, `IsrGroup::probe` and `Model::reached`")]
impl Partition {
    pub fn controller_epoch(&self) -> u32 {
        self.controller.controller_epoch
    }
    pub fn catch_up_mode(&self, node: NodeId) -> CatchUpMode {
        self.catch_up_modes[node.index()]
    }
    pub fn settings(&self) -> &Settings {
        &self.settings
    }
    pub fn lease_expiry(&self) -> i64 {
        self.lease_expiry
    }
    pub fn slow(&self) -> NodeSet {
        self.slow
    }
    pub fn branches(&self) -> Branches {
        Branches(self.branches)
    }
}

#[doc(hidden)]
#[deprecated(note = "use `Partition::apply`")]
impl Partition {
    pub fn elect(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.try_to_apply(Operation::ControllerElect { node }, out).map(drop)
    }
    pub fn drop_message(&mut self, nth: usize, out: &mut impl Recorder) -> Granted<()> {
        self.inject(NetworkFault::Drop(nth), out)
    }
    pub fn duplicate_message(&mut self, nth: usize, out: &mut impl Recorder) -> Granted<()> {
        self.inject(NetworkFault::Duplicate(nth), out)
    }
    pub fn delay_message(
        &mut self,
        nth: usize,
        ticks: u64,
        out: &mut impl Recorder,
    ) -> Granted<()> {
        self.inject(NetworkFault::Delay(nth, ticks), out)
    }
    pub fn reorder_message(&mut self, nth: usize, out: &mut impl Recorder) -> Granted<()> {
        self.inject(NetworkFault::Reorder(nth), out)
    }
    pub fn cut_link(&mut self, node: NodeId, peer: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.inject(NetworkFault::Cut(node, peer), out)
    }
    pub fn heal_link(
        &mut self,
        node: NodeId,
        peer: NodeId,
        out: &mut impl Recorder,
    ) -> Granted<()> {
        self.inject(NetworkFault::Mend(node, peer), out)
    }
}

#[deprecated(note = "use `WriteResult`")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WriteAnswer {
    pub accepted: bool,
    pub offset: Offset,
    pub reason: WriteReason,
}

legacy_methods!(Partition, LegacyPartition);

#[deprecated(note = "use `Partition::apply`")]
impl dyn LegacyPartition {
    pub fn write(
        &mut self,
        key: KeyId,
        value: ValueId,
        ack: AckLevel,
        out: &mut impl Recorder,
    ) -> Granted<WriteAnswer> {
        let WriteResult { accepted, offset, reason } =
            self.legacy_mut().write(key, value, ack, out)?;
        Ok(WriteAnswer { accepted, offset: Offset(offset), reason })
    }
    pub fn read(
        &mut self,
        key: KeyId,
        level: ReadLevel,
        node: Option<NodeId>,
        out: &mut impl Recorder,
    ) -> Granted<ReadAnswer> {
        self.legacy_mut().read(key, level, node, out)
    }
    pub fn lease_read(
        &mut self,
        node: NodeId,
        key: KeyId,
        out: &mut impl Recorder,
    ) -> Granted<ReadAnswer> {
        self.legacy_mut().lease_read(node, key, out)
    }
    pub fn run_until_idle(&mut self, out: &mut impl Recorder) -> Granted<u64> {
        self.legacy_mut().run_until_idle(out)
    }
    pub fn set_replica_slow(
        &mut self,
        node: NodeId,
        slow: bool,
        out: &mut impl Recorder,
    ) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::SetReplicaSlow { node, slow }, out).map(drop)
    }
    pub fn fsync(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::Fsync { node }, out).map(drop)
    }
    pub fn crash(
        &mut self,
        node: NodeId,
        lose_unfsynced: bool,
        out: &mut impl Recorder,
    ) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::Crash { node, lose_unfsynced }, out).map(drop)
    }
    pub fn restart(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::Restart { node }, out).map(drop)
    }
    pub fn isolate(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::Isolate { node }, out).map(drop)
    }
    pub fn heal(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.legacy_mut().try_to_apply(Operation::Heal { node }, out).map(drop)
    }
}

#[deprecated(note = "use `Generator::overrides`")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Weights([u32; Operation::NAMES.len()]);

impl Weights {
    pub fn set(&mut self, kind: Kind, weight: u32) {
        self.0[kind.0] = weight;
    }
}

#[doc(hidden)]
#[deprecated(note = "use the profiles of `registration()`, and `Generator::overrides`")]
impl Profile {
    pub const fn name(self) -> &'static str {
        ["calm", "partitions", "elections", "power-loss", "chaos"][self as usize]
    }
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|profile| profile.name() == name)
    }
    pub const fn purpose(self) -> &'static str {
        match self {
            Self::Calm => "clients, slow followers and syncs: no node fails, no link is cut",
            Self::Partitions => "nodes are cut off and come back",
            Self::Elections => "leadership moves often",
            Self::PowerLoss => "nodes crash and lose what they had not synced",
            Self::Chaos => "everything at once",
        }
    }
    pub const fn weights(self) -> Weights {
        let mut weights = [0; Operation::NAMES.len()];
        let mut kind = 0;
        while kind < weights.len() {
            weights[kind] = Operation::ROWS[kind].mix[self as usize];
            kind += 1;
        }
        Weights(weights)
    }
}

legacy_methods!(Generator, LegacyGenerator);

impl dyn LegacyGenerator {
    #[deprecated(note = "use `Source::draw`")]
    pub fn draw(&self, seed: u64, index: u64, operations: &mut Vec<Operation>) -> Settings {
        let scenario = Source::draw(self.legacy(), seed, index, std::mem::take(operations));
        *operations = scenario.operations;
        scenario.model.settings
    }
}

#[cfg(test)]
mod tests {
    // Through the public library, because methods that are private to this crate hide the old ones here.
    use highwater::invariants::{KeyId, NodeId, ValueId, View};
    use highwater::isr::{
        AckLevel, Generator, GroupConfiguration, Guard, Guards, IsrError, IsrGroup, Operation,
        Rules, Trace, Variant,
    };

    #[test]
    fn an_old_program_configures_and_drives_a_partition() {
        let configuration =
            GroupConfiguration { leader: Some("node-2".into()), ..Default::default() };
        let rules = Rules::of(Variant::Hardened);
        let limits = configuration.limits_for_engines();
        let group = IsrGroup::with_rules(&configuration, rules, limits, Trace::default()).unwrap();
        assert_eq!(group.leader(), "node-2");
        assert_eq!(group.trace().records()[1].event.kind(), "isr_group_created");
        assert_eq!(rules.guards(), Guards::ALL);
        assert!(!Guards::PUBLISHED.has(Guard::from_name("retry-catch-up").unwrap()));

        let mut partition = group.partition().clone();
        let out = &mut Trace::recording();
        let key = KeyId(0);
        let value = ValueId::from_index(0).unwrap();
        let node = NodeId::new(0);
        assert!(partition.write(key, value, AckLevel::AllIsr, out).unwrap().accepted);
        partition.elect(node, out).unwrap();
        partition.crash(node, false, out).unwrap();
        assert_eq!(partition.fsync(node, out), Err(IsrError::NodeCrashed(node)));
        assert_eq!((partition.controller_epoch(), partition.high_watermark().0), (2, 1));

        let read = Operation::LeaseRead { node, key };
        assert_eq!((read.nodes(), read.key(), read.value()), ([Some(node), None], Some(key), None));
        let mut operations = Vec::new();
        Generator::default().draw(1, 0, &mut operations);
        assert!(operations.len() >= 5);
    }
}
