//! The lines of a trace file.

use highwater_invariants::AckLevel;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The first line of each file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Header {
    /// [`FORMAT`].
    pub format: String,
    /// All nodes of the cluster, not only the one that wrote this file.
    pub nodes: Vec<String>,
    /// The configured `min.insync.replicas`.
    #[serde(default = "one")]
    pub min_insync_replicas: usize,
    /// The first leader; omitted if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leader: Option<String>,
    /// The first leader epoch.
    #[serde(default)]
    pub epoch: u32,
    /// The first ISR; all nodes if omitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub isr: Option<Vec<String>>,
    /// Whether every change of the durable data is reported by `sync`.
    #[serde(default, skip_serializing_if = "is_false")]
    pub tells_syncs: bool,
    /// Whether `commit` reports the committed part. Otherwise the leader's high watermark defines it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub tells_commits: bool,
    /// Whether `step` and `tick` mark the end of an atomic step; otherwise each line is a step.
    #[serde(default, skip_serializing_if = "is_false")]
    pub tells_steps: bool,
    /// The default invariants; if omitted, the general ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invariants: Vec<String>,
    /// The model that recorded the trace, if one did. Then `step` names its operations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub model: Option<String>,
    /// The disabled rules of that model, as in scenario files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub without: Vec<String>,
    /// For `--against`: the parameters of a model that can produce this trace, as in scenario files.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub parameters: Value,
}

impl Header {
    /// A header with these nodes, and defaults for all other fields.
    pub fn of(nodes: Vec<String>) -> Self {
        Self {
            format: FORMAT.into(),
            nodes,
            min_insync_replicas: one(),
            leader: None,
            epoch: 0,
            isr: None,
            tells_syncs: false,
            tells_commits: false,
            tells_steps: false,
            invariants: Vec::new(),
            model: None,
            without: Vec::new(),
            parameters: Value::Null,
        }
    }

    /// Whether the lines show the states of a model, which has its own rules for epochs and values.
    pub(crate) const fn is_of_model(&self) -> bool {
        self.tells_steps && self.model.is_some()
    }

    /// Whether a model has recorded the trace, which then lacks nothing.
    pub(crate) const fn is_simulated(&self) -> bool {
        self.tells_commits && self.tells_steps && self.model.is_some()
    }
}

/// The format that this version reads and writes.
pub const FORMAT: &str = "highwater-trace/1";

const fn one() -> usize {
    1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks like this")]
const fn is_false(is: &bool) -> bool {
    !*is
}

/// An event. Offsets count from 0, and an `end` is the offset after the last record, as in Kafka.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case", deny_unknown_fields)]
pub enum Line {
    /// A record was appended to the log of a node.
    Append {
        /// The node that owns the log.
        node: String,
        /// The record's offset: where the log ended.
        offset: u32,
        /// The leader epoch in which the record was first written.
        epoch: u32,
        /// The key of the record.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        key: String,
        /// The value of the record, or a digest of the value.
        value: String,
        /// The number of the client's write that appended this record, if known.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        write: Option<u32>,
    },
    /// The end of a node's log was removed.
    Truncate {
        /// The node that owns the log.
        node: String,
        /// The new log end.
        end: u32,
    },
    /// A node's log is durable up to an offset.
    Sync {
        /// The node.
        node: String,
        /// The end of the durable part.
        end: u32,
    },
    /// The high watermark of a node has changed.
    Hw {
        /// The node.
        node: String,
        /// The end of the part that the node knows to be committed.
        end: u32,
    },
    /// The committed part of the log has changed.
    Commit {
        /// The end of the committed part.
        end: u32,
    },
    /// The in-sync replica set has changed.
    Isr {
        /// The members.
        isr: Vec<String>,
    },
    /// A node was elected leader.
    Elect {
        /// The node.
        node: String,
        /// The epoch.
        epoch: u32,
    },
    /// The leader changes without an election.
    Leader {
        /// The new leader, or null.
        node: Option<String>,
        /// The epoch.
        epoch: u32,
    },
    /// A node has stopped. Lines for the consequences come next, then the node's `crash` line.
    Down {
        /// The node.
        node: String,
    },
    /// A node went down.
    Crash {
        /// The node.
        node: String,
        /// Whether it lost data that was not durable. `truncate` reports the remaining log.
        #[serde(default)]
        lost_unsynced: bool,
    },
    /// A node has restarted.
    Restart {
        /// The node.
        node: String,
    },
    /// The node's own belief, if it can differ from the actual state.
    Belief {
        /// The node.
        node: String,
        /// Whether the node believes that it leads.
        leads: bool,
        /// The ISR that it believes in.
        isr: Vec<String>,
        /// The end of the part that the node believes to be committed.
        end: u32,
    },
    /// A client requests a write.
    Write {
        /// A unique number.
        write: u32,
        /// The key.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        key: String,
        /// The value, or a digest of the value.
        value: String,
        /// The ack level: `LEADER` (acks=1) or `ALL_ISR` (acks=all).
        ack: String,
    },
    /// The write was refused, and nothing was appended.
    Refuse {
        /// The number of the write.
        write: u32,
    },
    /// A client received the answer to a write.
    Ack {
        /// The number of the write.
        write: u32,
        /// Whether the write succeeded. A write that failed may have been appended nevertheless.
        accepted: bool,
    },
    /// A client received the answer to a read.
    Read {
        /// The read level: `LOCAL`, `LEADER` or `LINEARIZABLE`.
        level: String,
        /// The node that answered.
        node: String,
        /// The key.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        key: String,
        /// The returned value; omitted if there was none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<String>,
        /// The end of the log that the answer is based on.
        end: u32,
    },
    /// A node receives records from a node that claims to be the leader.
    Fetch {
        /// The node.
        node: String,
        /// The sender.
        from: String,
        /// The claimed leader.
        leader: String,
        /// The claimed epoch.
        epoch: u32,
        /// Whether the node has already accepted or rejected the records.
        #[serde(default, skip_serializing_if = "is_false")]
        handled: bool,
    },
    /// An atomic step and a tick of the clock have ended.
    Tick {},
    /// An atomic step has ended.
    Step {
        /// The operation of the model in the form of scenario files, if a model wrote the trace.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        operation: Option<Value>,
    },
    /// The quiescence phase, which has no new operations, has ended.
    Rest {
        /// The length of the phase in ticks.
        ticks: u64,
        /// Messages in flight at the end.
        in_flight: usize,
        /// `idle`, `busy`, `wakes` (idle, then busy again), or `over-budget`.
        outcome: String,
        /// The largest allowed number of messages in flight.
        #[serde(default)]
        budget: usize,
    },
    /// The recovery phase starts: all nodes restart, and all links are restored.
    FaultsStop {},
    /// The recovery phase has ended.
    Recovered {
        /// Whether a write was acknowledged by all in-sync replicas.
        write_accepted: bool,
        /// The length of the phase in ticks.
        ticks: u64,
    },
}

impl Line {
    /// The event's name in the file.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Append { .. } => "append",
            Self::Truncate { .. } => "truncate",
            Self::Sync { .. } => "sync",
            Self::Hw { .. } => "hw",
            Self::Commit { .. } => "commit",
            Self::Isr { .. } => "isr",
            Self::Elect { .. } => "elect",
            Self::Leader { .. } => "leader",
            Self::Down { .. } => "down",
            Self::Crash { .. } => "crash",
            Self::Restart { .. } => "restart",
            Self::Belief { .. } => "belief",
            Self::Write { .. } => "write",
            Self::Refuse { .. } => "refuse",
            Self::Ack { .. } => "ack",
            Self::Read { .. } => "read",
            Self::Fetch { .. } => "fetch",
            Self::Tick { .. } => "tick",
            Self::Step { .. } => "step",
            Self::Rest { .. } => "rest",
            Self::FaultsStop { .. } => "faults_stop",
            Self::Recovered { .. } => "recovered",
        }
    }

    /// The node that the line describes.
    pub fn node(&self) -> Option<&str> {
        match self {
            Self::Append { node, .. }
            | Self::Truncate { node, .. }
            | Self::Sync { node, .. }
            | Self::Hw { node, .. }
            | Self::Elect { node, .. }
            | Self::Crash { node, .. }
            | Self::Down { node }
            | Self::Restart { node }
            | Self::Belief { node, .. }
            | Self::Read { node, .. }
            | Self::Fetch { node, .. } => Some(node),
            Self::Leader { node, .. } => node.as_deref(),
            _ => None,
        }
    }
}

/// The ack level with this name. The values of Kafka's `acks` are names too.
pub(crate) fn ack_level(name: &str) -> Option<AckLevel> {
    match name {
        "LEADER" | "1" => Some(AckLevel::Leader),
        "ALL_ISR" | "all" | "-1" => Some(AckLevel::AllIsr),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_are_named_as_in_files() {
        let lines = r#"
            {"event": "append", "node": "a", "offset": 0, "epoch": 1, "value": "x"}
            {"event": "truncate", "node": "a", "end": 0}
            {"event": "sync", "node": "a", "end": 0}
            {"event": "hw", "node": "a", "end": 0}
            {"event": "commit", "end": 0}
            {"event": "isr", "isr": []}
            {"event": "elect", "node": "a", "epoch": 1}
            {"event": "leader", "node": null, "epoch": 1}
            {"event": "down", "node": "a"}
            {"event": "crash", "node": "a"}
            {"event": "restart", "node": "a"}
            {"event": "belief", "node": "a", "leads": true, "isr": [], "end": 0}
            {"event": "write", "write": 1, "value": "x", "ack": "LEADER"}
            {"event": "refuse", "write": 1}
            {"event": "ack", "write": 1, "accepted": true}
            {"event": "read", "level": "LOCAL", "node": "a", "end": 0}
            {"event": "fetch", "node": "a", "from": "b", "leader": "b", "epoch": 1}
            {"event": "tick"}
            {"event": "step"}
            {"event": "rest", "ticks": 1, "in_flight": 0, "outcome": "idle"}
            {"event": "faults_stop"}
            {"event": "recovered", "write_accepted": true, "ticks": 1}
        "#;
        for line in lines.trim().lines() {
            let event: Value = serde_json::from_str(line).unwrap();
            let line: Line = serde_json::from_str(line).unwrap();
            assert_eq!(event["event"], line.kind());
        }
    }
}
