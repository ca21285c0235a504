//! The protocols of the family, with their names for common concepts.

use crate::family::running::{Running, start};
use highwater_invariants::AckLevel;
use highwater_isr::{self as isr, GoldenGroup, GroupBuilder};
use highwater_others::async_primary::{AsyncPrimaryState, GoldenAsyncPrimary};
use highwater_others::raft::{GoldenRaft, RaftGroup};
use highwater_others::wal::{GoldenWal, WalGroup};
use highwater_ticks::kernel::Untraced;
use highwater_ticks::{Cluster, Group, GroupCluster, Trace, Variant as Rulebook};
use serde_json::{Value, json};
use std::fmt;

/// The configuration of a cluster for an experiment. Protocols ignore settings that they lack.
#[derive(Clone, Debug)]
pub struct Setup {
    /// Initial number of followers; a protocol with elections has at least two.
    pub followers: usize,
    /// Delay of each message, in ticks.
    pub delay_ticks: u64,
    /// Number of entries that are retained for returning followers.
    pub retained_entries: u64,
    /// Ticks that a follower may lag before it leaves the ISR.
    pub lag_timeout_ticks: u64,
    /// Seed of the protocol's random choices.
    pub seed: u64,
}

impl Default for Setup {
    fn default() -> Self {
        Self { followers: 2, delay_ticks: 1, retained_entries: 8, lag_timeout_ticks: 3, seed: 0 }
    }
}

/// A protocol, with the configuration and operations of its reference simulator.
pub struct Protocol {
    /// The name of its model.
    pub name: &'static str,
    /// Its nodes. If the configuration names the first leader, this node comes first.
    pub nodes: [&'static str; 3],
    /// The default ack level.
    pub ack: AckLevel,
    /// Minimum number of followers for the group to tolerate the failure of one node.
    pub followers_min: usize,
    /// Makes a follower slow, or cuts it off.
    pub slow_down: fn(&str) -> Value,
    /// How reports describe the role of a slow follower in commits, if it was not removed from the ISR.
    pub membership: &'static str,
    /// The read level that returns committed data, or the closest level that the protocol has.
    pub authoritative: &'static str,
    /// A linearizable read at a leader that may have been replaced, and the rule that should refuse it.
    pub guarded: (fn(&str, &str) -> Value, &'static str),
    /// Creates its configuration, in the format of golden runs.
    pub configure: fn(&Setup, &[&str]) -> Value,
    /// The operation that runs the cluster until it is idle.
    pub settle: &'static str,
    /// The operation that makes a node the leader; `None` if nodes elect their leader.
    pub promote: Option<&'static str>,
    /// The protocol as in the reference, and with all corrections.
    pub variants: [Variant; 2],
}

impl fmt::Debug for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// Creates a cluster with limits that end a run before it grows without bound. `None` if the configuration is invalid.
type Start = fn(&Value, Rulebook) -> Option<Box<dyn Cluster>>;
/// Creates a cluster that takes the operations of golden runs. `None` if the configuration is invalid.
type Run = fn(&Value) -> Option<Box<dyn Running>>;

/// A protocol with or without corrections.
#[derive(Clone, Copy, Debug)]
pub struct Variant {
    /// Its rules.
    pub rules: Rulebook,
    /// Creates a cluster from a configuration of golden runs.
    pub(super) cluster: Start,
    /// Creates the same cluster for the operations of golden runs.
    pub(super) run: Run,
}

/// All protocols of the family.
pub static PROTOCOLS: [Protocol; 4] = [ASYNC, WAL, ISR, RAFT];

const ASYNC: Protocol = Protocol {
    name: "async",
    nodes: ["primary", "replica-1", "replica-2"],
    ack: AckLevel::Leader,
    followers_min: 1,
    slow_down: isolate,
    membership: "replica is not a voter",
    authoritative: "LEADER",
    guarded: (linearizable_read, "no such read is offered"),
    configure: |setup, nodes| {
        json!({
            "primary": nodes[0],
            "replicas": nodes[1..],
            "backlog_size": setup.retained_entries,
            "replication_delay": setup.delay_ticks,
            "seed": setup.seed,
        })
    },
    settle: "run_until_idle",
    promote: Some("promote"),
    variants: both(
        group::<AsyncPrimaryState>,
        [start::<GoldenAsyncPrimary>, start::<GoldenAsyncPrimary<true>>],
    ),
};

const WAL: Protocol = Protocol {
    name: "wal",
    nodes: ["primary", "standby-1", "standby-2"],
    membership: "async standby does not gate commit",
    configure: |setup, nodes| {
        json!({
            "primary": nodes[0],
            "standbys": nodes[1..],
            "synchronous_standbys": [],
            "wal_retention": setup.retained_entries,
            "replication_delay": setup.delay_ticks,
            "ack_timeout": 32,
            "seed": setup.seed,
        })
    },
    variants: both(group::<WalGroup>, [start::<GoldenWal>, start::<GoldenWal<true>>]),
    ..ASYNC
};

const ISR: Protocol = Protocol {
    name: "isr",
    nodes: ["node-1", "node-2", "node-3"],
    ack: AckLevel::AllIsr,
    followers_min: 2,
    slow_down: |node| json!({"op": "set_replica_slow", "node": node, "slow": true}),
    membership: "still in the ISR",
    authoritative: "LINEARIZABLE",
    guarded: (|node, key| json!({"op": "lease_read", "node": node, "key": key}), "lease fenced"),
    configure: |setup, nodes| {
        json!({
            "nodes": nodes,
            "leader": null,
            "min_insync_replicas": 2,
            "replica_lag_timeout": setup.lag_timeout_ticks,
            "log_retention": setup.retained_entries,
            "replication_delay": setup.delay_ticks,
            "ack_timeout": 32,
            "lease_duration": 4,
            "seed": setup.seed,
        })
    },
    settle: "run_until_idle",
    promote: Some("controller_elect"),
    variants: both(partition, [start::<GoldenGroup>, start::<GoldenGroup<true>>]),
};

const RAFT: Protocol = Protocol {
    name: "raft",
    nodes: ["node-1", "node-2", "node-3"],
    ack: AckLevel::Quorum,
    followers_min: 2,
    slow_down: isolate,
    membership: "fixed voter; majority unaffected",
    authoritative: "LINEARIZABLE",
    guarded: (linearizable_read, "read-index fenced"),
    configure: |setup, nodes| {
        json!({
            "nodes": nodes,
            "election_timeout_range": [8, 14],
            "heartbeat_interval": 2,
            "network_delay": setup.delay_ticks,
            "seed": setup.seed,
        })
    },
    settle: "run_until_converged",
    promote: None,
    variants: both(group::<RaftGroup>, [start::<GoldenRaft>, start::<GoldenRaft<true>>]),
};

fn isolate(node: &str) -> Value {
    json!({"op": "isolate", "node": node})
}

fn linearizable_read(_node: &str, key: &str) -> Value {
    json!({"op": "read", "key": key, "level": "LINEARIZABLE"})
}

const fn both(cluster: Start, [published, hardened]: [Run; 2]) -> [Variant; 2] {
    [
        Variant { rules: Rulebook::Published, cluster, run: published },
        Variant { rules: Rulebook::Hardened, cluster, run: hardened },
    ]
}

fn group<G: Group + 'static>(configuration: &Value, rules: Rulebook) -> Option<Box<dyn Cluster>> {
    let configuration = serde_json::from_value(configuration.clone()).ok()?;
    let change = |settings| G::limited(G::under(rules, settings));
    let group = GroupCluster::<G>::with_settings(&configuration, change, Trace::default()).ok()?;
    Some(Box::new(group))
}

fn partition(configuration: &Value, rules: Rulebook) -> Option<Box<dyn Cluster>> {
    let builder: GroupBuilder = serde_json::from_value(configuration.clone()).ok()?;
    let group = builder.build_with(isr::Rules::of(rules), true, Untraced).ok()?;
    Some(Box::new(group))
}
