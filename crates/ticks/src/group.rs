//! A common interface to simulated groups, with names and byte strings instead of ids, and the replay of golden runs.

use crate::golden::{Golden, NotStarted, Reference};
use crate::{
    Carried, Cluster, ClusterNames, Fault, FaultKind, Granted, Hosts, Refusal, Served, Told, Trace,
    Variant, Written, ack_level, apply_golden,
};
use highwater_engine::model::BadOperation;
use highwater_engine::panel::Story;
use highwater_invariants::{AckLevel, KeyId, NodeId, Offset, ReadLevel, ValueId};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The answer to a read.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReadAnswer {
    /// The node that answered.
    pub node: NodeId,
    /// The last offset that the answer claims to include.
    pub offset: Offset,
    /// The value, if the key has one.
    pub value: Option<ValueId>,
}

/// A simulated group, in terms of ids. Its requests are those of [`Cluster`], which describes them and their errors.
pub trait Group: Sized {
    /// The configuration with names, in the format of golden runs.
    type Configuration: DeserializeOwned;
    /// The checked configuration.
    type Settings;
    /// The content of messages.
    type Message: Copy;
    /// The content of messages in traces.
    type Shown: Carried;
    /// The events of the protocol.
    type Event: Told;
    /// The rules of the protocol.
    type Rule;

    /// The name of the protocol.
    const PROTOCOL: &'static str;
    /// The format of its golden runs.
    const FORMAT: &'static str;
    /// Whether nodes elect their leader. Otherwise an operator promotes one.
    const ELECTS: bool = false;

    /// Starts a group with settings modified by `change`, and with these election timeouts, if given. Returns the names
    /// of its nodes, and the group.
    fn start(
        configuration: &Self::Configuration,
        change: impl FnOnce(Self::Settings) -> Self::Settings,
        timeouts: Option<Vec<u64>>,
        trace: Trace<Self::Shown, Self::Event>,
    ) -> Result<(Vec<String>, Self), Fault>;
    /// The settings with the rules of a variant.
    fn under(variant: Variant, settings: Self::Settings) -> Self::Settings;
    /// The settings with limits that end a run before it grows without end.
    fn limited(settings: Self::Settings) -> Self::Settings {
        settings
    }
    /// The state, in the format of golden runs.
    fn to_golden(&self, names: &ClusterNames) -> Value;

    /// Whether a rule is enabled.
    fn has(&self, rule: Self::Rule) -> bool;
    /// The nodes and their network.
    fn hosts(&self) -> &Hosts<Self::Message, Self::Shown, Self::Event>;
    /// The leader, up or down, ignoring `excluded`.
    fn leader(&self, excluded: Option<NodeId>) -> Option<NodeId>;

    /// Writes. Returns the position of the write, and whether it succeeded at its ack level.
    fn write(&mut self, key: KeyId, value: ValueId, ack: AckLevel) -> Granted<(Offset, bool)>;
    /// The message in the answer to a write.
    fn message(ack: AckLevel, is_accepted: bool) -> &'static str;
    /// Reads at the leader, or with level LOCAL at any node; the default is the leader.
    fn read(&mut self, key: KeyId, level: ReadLevel, node: Option<NodeId>) -> Granted<ReadAnswer>;
    /// Advances time by one tick, and delivers the messages that are due.
    fn tick(&mut self);
    /// Whether the group is idle: nothing happens without further requests.
    fn is_idle(&self) -> bool {
        self.hosts().network.in_flight() == 0
    }
    /// Ticks until the group is idle, and returns the number of ticks. Refused if that takes more than `ticks_max`.
    fn settle(&mut self, ticks_max: u64) -> Granted<u64> {
        let mut ticks = 0;
        while !self.is_idle() {
            if ticks == ticks_max || self.hosts().limit.is_some() {
                return Err(Refusal::NOT_IDLE);
            }
            self.tick();
            ticks += 1;
        }
        Ok(ticks)
    }

    /// Makes `node` the leader.
    fn promote(&mut self, node: NodeId) -> Granted<()>;
    /// Makes all data of `node` durable.
    fn fsync(&mut self, node: NodeId) -> Granted<()>;
    /// Crashes `node`. With `loses`, only durable data remain.
    fn crash(&mut self, node: NodeId, loses: bool) -> Granted<()>;
    /// Restarts `node`.
    fn restart(&mut self, node: NodeId) -> Granted<()>;
    /// Cuts `node` off from every peer.
    fn isolate(&mut self, node: NodeId) -> Granted<()>;
    /// Restores all links of `node`, also those to isolated nodes.
    fn heal(&mut self, node: NodeId) -> Granted<()>;
}

/// A group with the interface for callers, which uses names and byte strings. Time advances only on request.
#[derive(Clone, Debug)]
pub struct GroupCluster<G> {
    names: ClusterNames,
    group: G,
}

impl<G: Group> GroupCluster<G> {
    /// Ticks that [`Cluster::settle`] and [`Cluster::fail_over`] wait at most.
    const TICKS_MAX: u64 = if G::ELECTS { 1_000 } else { 10_000 };

    /// A cluster without a trace. An error if the configuration is refused.
    pub fn new(configuration: &G::Configuration) -> Result<Self, Fault> {
        Self::with_settings(configuration, |settings| settings, Trace::default())
    }

    /// A cluster with settings modified by `change`, such as other rules, and with a trace.
    pub fn with_settings(
        configuration: &G::Configuration,
        change: impl FnOnce(G::Settings) -> G::Settings,
        trace: Trace<G::Shown, G::Event>,
    ) -> Result<Self, Fault> {
        let (nodes, group) = G::start(configuration, change, None, trace)?;
        Ok(Self { names: ClusterNames::new(nodes), group })
    }

    /// The state, in terms of ids.
    pub fn group(&self) -> &G {
        &self.group
    }

    /// The names behind the ids.
    pub fn names(&self) -> &ClusterNames {
        &self.names
    }

    /// Makes `node` the primary. Refused if it is down or already leads, or if the protocol elects its leader.
    pub fn promote(&mut self, node: &str) -> Result<(), Fault> {
        self.on_node(node, G::promote)
    }

    /// As [`Cluster::settle`], within `ticks_max`.
    pub fn run_until_idle(&mut self, ticks_max: u64) -> Result<u64, Fault> {
        self.group.settle(ticks_max).map_err(|refusal| self.fault(refusal))
    }

    /// As [`Cluster::settle`], within `ticks_max`, for protocols with elections: until there is a leader, and all
    /// running nodes agree.
    pub fn run_until_converged(&mut self, ticks_max: u64) -> Result<u64, Fault> {
        self.run_until_idle(ticks_max)
    }

    /// Ticks until a node other than `excluded` leads, at most `ticks_max` times. An unknown name excludes no node.
    pub fn run_until_leader(
        &mut self,
        excluded: Option<&str>,
        ticks_max: u64,
    ) -> Result<String, Fault> {
        let excluded = excluded.and_then(|name| self.names.find(name));
        for _ in 0..=ticks_max {
            if let Some(leader) = self.group.leader(excluded) {
                return Ok(self.names.node_name(leader).to_owned());
            }
            self.group.tick();
        }
        Err(FaultKind::Impossible.says(format!("{} did not elect a leader", G::PROTOCOL)))
    }

    fn on_node(
        &mut self,
        node: &str,
        act: impl FnOnce(&mut G, NodeId) -> Granted<()>,
    ) -> Result<(), Fault> {
        let node = self.names.node_named(node)?;
        act(&mut self.group, node).map_err(|refusal| self.fault(refusal))
    }

    /// Converts a refusal into the message of the reference, if it has one.
    fn fault(&self, refusal: Refusal) -> Fault {
        let name = |node| self.names.node_name(node);
        match refusal {
            Refusal::UnsupportedAck(level) => FaultKind::Unsupported.says(format!(
                "{} does not support AckLevel.{}",
                G::PROTOCOL,
                ack_level(level)
            )),
            Refusal::NodeCrashed(node) => self.names.crashed(node),
            Refusal::AlreadyPrimary(node) => {
                FaultKind::Nonsense.says(format!("node is already primary: {}", name(node)))
            }
            Refusal::AlreadyRunning(node) => {
                FaultKind::Nonsense.says(format!("node already running: {}", name(node)))
            }
            Refusal::AlreadyCrashed(node) => {
                FaultKind::Nonsense.says(format!("node already crashed: {}", name(node)))
            }
            Refusal::Because(kind, reason) => kind.says(reason),
            other => FaultKind::Impossible.says(other.in_short()),
        }
    }
}

impl<G: Group> Cluster for GroupCluster<G> {
    fn nodes(&self) -> Vec<String> {
        self.names.node_names().to_vec()
    }

    fn now(&self) -> u64 {
        self.group.hosts().now().0
    }

    fn limit(&self) -> Option<&'static str> {
        self.group.hosts().limit
    }

    fn leader(&self) -> Option<String> {
        self.group.leader(None).map(|leader| self.names.node_name(leader).to_owned())
    }

    fn write(&mut self, key: &[u8], value: &[u8], ack: AckLevel) -> Result<Written, Fault> {
        let (key, value) = (self.names.key_of(key)?, self.names.value_of(value)?);
        let written = self.group.write(key, value, ack);
        let (offset, accepted) = written.map_err(|refusal| self.fault(refusal))?;
        Ok(Written { accepted, offset: offset.0.into(), message: G::message(ack, accepted) })
    }

    fn read(&mut self, key: &[u8], level: ReadLevel, node: Option<&str>) -> Result<Served, Fault> {
        if G::ELECTS && node.is_some() && level != ReadLevel::Local {
            let refused = format!("{} leader reads do not accept an explicit node", G::PROTOCOL);
            return Err(FaultKind::Nonsense.says(refused));
        }
        // Only local reads use the named node.
        let node = node.filter(|_| level == ReadLevel::Local);
        let node = node.map(|node| self.names.node_named(node)).transpose()?;
        let answer = self.group.read(self.names.key_of(key)?, level, node);
        let ReadAnswer { node, offset, value } = answer.map_err(|refusal| self.fault(refusal))?;
        Ok(Served {
            node: self.names.node_name(node).to_owned(),
            offset: offset.0.into(),
            value: value.map(|value| self.names.value_bytes(value).to_vec()),
        })
    }

    fn tick(&mut self) {
        self.group.tick();
    }

    fn fsync(&mut self, node: &str) -> Result<(), Fault> {
        self.on_node(node, G::fsync)
    }

    fn crash(&mut self, node: &str, lose_unfsynced: bool) -> Result<(), Fault> {
        self.on_node(node, |group, node| group.crash(node, lose_unfsynced))
    }

    fn restart(&mut self, node: &str) -> Result<(), Fault> {
        self.on_node(node, G::restart)
    }

    fn isolate(&mut self, node: &str) -> Result<(), Fault> {
        self.on_node(node, G::isolate)
    }

    fn heal(&mut self, node: &str) -> Result<(), Fault> {
        self.on_node(node, G::heal)
    }

    fn settle(&mut self) -> Result<u64, Fault> {
        self.run_until_idle(Self::TICKS_MAX)
    }

    fn fail_over(&mut self, node: &str) -> Result<String, Fault> {
        if G::ELECTS {
            let leader = self.leader();
            return self.run_until_leader(leader.as_deref(), Self::TICKS_MAX);
        }
        self.promote(node)?;
        Ok(node.to_owned())
    }
}

/// A group to compare with golden runs. With `HARDENED`, its hardened variant runs the same operations.
#[derive(Clone, Debug)]
pub struct GoldenCluster<G, const HARDENED: bool>(GroupCluster<G>);

impl<G: Group, const HARDENED: bool> Reference for GoldenCluster<G, HARDENED> {
    const FORMAT: &'static str = G::FORMAT;

    fn start(golden: &Golden) -> Result<Self, NotStarted> {
        let configuration = NotStarted::read(&golden.config)?;
        // Only the ticks are needed, not the node names: the compared trace shows which node draws each timeout.
        let timeouts = golden.timeouts.as_ref().map(NotStarted::read::<Vec<(String, u64)>>);
        let timeouts =
            timeouts.transpose()?.map(|drawn| drawn.into_iter().map(|it| it.1).collect());
        let variant = if HARDENED { Variant::Hardened } else { Variant::Published };
        let change = |settings| G::under(variant, settings);
        let started = G::start(&configuration, change, timeouts, Trace::recording());
        let (nodes, group) = started.map_err(|error| NotStarted::refused(&error))?;
        Ok(Self(GroupCluster { names: ClusterNames::new(nodes), group }))
    }

    fn state(&self) -> Value {
        self.0.group.to_golden(&self.0.names)
    }

    fn apply(&mut self, operation: &Value) -> Result<Value, BadOperation> {
        apply_golden(&mut self.0, operation, |cluster, fields| {
            let operation = fields.operation.clone();
            if operation == "promote" && !G::ELECTS {
                let node: String = fields.take("node")?;
                return Ok(Some(cluster.promote(&node).map(|()| json!({}))));
            }
            let excluded: Option<String> = match operation.as_str() {
                "run_until_leader" if G::ELECTS => fields.optional("exclude")?,
                "run_until_converged" if G::ELECTS => None,
                "run_until_idle" if !G::ELECTS => None,
                _ => return Ok(None),
            };
            let ticks_max = fields.optional("max_ticks")?.unwrap_or(GroupCluster::<G>::TICKS_MAX);
            Ok(Some(if operation == "run_until_leader" {
                let leader = cluster.run_until_leader(excluded.as_deref(), ticks_max);
                leader.map(|leader| json!({ "node": leader }))
            } else {
                cluster.run_until_idle(ticks_max).map(|ticks| json!({ "ticks": ticks }))
            }))
        })
    }

    fn events(&self, since: usize) -> Vec<Value> {
        self.0.group.hosts().trace.as_golden(since, &self.0.names)
    }

    fn tell(&self, since: usize, story: &mut Story) -> usize {
        self.0.group.hosts().trace.report_since(since, &self.0.names, story)
    }
}
