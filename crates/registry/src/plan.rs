//! Plans for playing a scenario on a real system.
//!
//! A scenario names every step of a model, including steps that a real system takes on its own. A [`Plan`] lists the
//! external actions, such as a write or a power loss, and the state that the system must reach before the next one.

use crate::any::is_unit;
use highwater_engine::model::{Checked, Outcome};
use highwater_engine::run::{Scenario, caught};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// A model whose scenarios can be played on a real system.
pub trait Playable: Checked {
    /// Returns the actions and the expected states.
    ///
    /// # Errors
    /// If an operation has no equivalent in a real system, or cannot be forced there.
    fn plan(scenario: &Scenario<Self>) -> Result<Plan, Unplayable>;
}

/// An operation that cannot be played.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Unplayable {
    /// The number of the operation, from 1.
    pub operation: usize,
    /// The reason why it cannot be played.
    pub why: String,
}

/// A scenario for a real system.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    /// The names of the nodes.
    pub nodes: Vec<String>,
    /// The settings of the system, by name.
    pub settings: Value,
    /// The stages, in order. The first one only starts the system.
    pub stages: Vec<Stage>,
}

/// An external action, and everything that the system does until the next one.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Stage {
    /// The numbers of the scenario's operations that this stage covers, from 1.
    pub operations: Vec<usize>,
    /// The action, as text.
    pub words: String,
    /// The external action, with auxiliary actions that keep the system from getting ahead of the model.
    pub actions: Vec<Action>,
    /// The state to wait for before the next stage.
    pub expected: ClusterView,
    /// The nodes that the model allows to lead in this state; a real system chooses one.
    pub candidates: BTreeSet<String>,
    /// An error of the system that is visible from outside, but not to clients.
    pub wrong: Option<String>,
}

/// The text of the first stage.
pub const STARTS: &str = "the system starts";

/// The acknowledgement that a producer waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Ack {
    /// No acknowledgement.
    #[serde(rename = "0")]
    None,
    /// The leader's.
    #[serde(rename = "1")]
    Leader,
    /// That of all in-sync replicas.
    #[serde(rename = "all")]
    All,
}

/// An action on a real system, in the format of the driver protocol.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(tag = "op", rename_all = "kebab-case")]
#[expect(
    missing_docs,
    reason = "the fields are those of the protocol, which docs/reference/drivers.md explains"
)]
#[non_exhaustive]
pub enum Action {
    /// A producer sends a value, to `node` or to the leader.
    Write {
        write: u64,
        value: String,
        ack: Ack,
        #[serde(skip_serializing_if = "Option::is_none")]
        node: Option<String>,
    },
    /// A consumer reads everything, from `node` or from the leader.
    Read {
        read: u64,
        #[serde(skip_serializing_if = "Option::is_none")]
        node: Option<String>,
    },
    /// Kill a node. It keeps all data that it has written.
    Kill { node: String },
    /// Shut a node down cleanly.
    Stop { node: String },
    /// Start a node with the data on its disk.
    Start { node: String },
    /// Kill a node. It loses the data that has not reached its disk.
    #[serde(alias = "lose_power")]
    LosePower { node: String },
    /// Write the data of a node to its disk.
    #[serde(alias = "write_out")]
    WriteOut { node: String },
    /// Drop all messages from one node to another.
    Cut { from: String, to: String },
    /// Restore the link.
    Heal { from: String, to: String },
    /// Hold back requests of a kind, such as `fetch`, from one node to another, and the answers to earlier ones.
    /// `fetch-answer` holds back only answers.
    Hold { kind: String, from: String, to: String },
    /// Deliver the held messages.
    Release { kind: String, from: String, to: String },
    /// Move the partition to these replicas, as an administrator does.
    Reassign { replicas: Vec<String> },
    /// Suspend the process of a node.
    Pause { node: String },
    /// Let a paused node continue.
    Resume { node: String },
    /// Give a node that is down a new, empty disk.
    ReplaceDisk { node: String },
    /// Any other operation, in the format of its model's scenario files.
    #[serde(untagged)]
    Own(Value),
}

impl Action {
    /// The names of all actions except a model's own.
    pub const NAMES: [&str; 15] = [
        "write",
        "read",
        "kill",
        "stop",
        "start",
        "lose-power",
        "write-out",
        "cut",
        "heal",
        "hold",
        "release",
        "reassign",
        "pause",
        "resume",
        "replace-disk",
    ];

    /// The JSON form for drivers.
    pub fn to_json(&self) -> Value {
        json!(self)
    }

    /// The name of the action.
    pub fn name(&self) -> String {
        self.to_json()["op"].as_str().unwrap_or_default().to_owned()
    }

    /// The name and the nodes, as in `start 1`.
    pub fn in_short(&self) -> String {
        let json = self.to_json();
        let fields = ["op", "kind", "node", "from", "to"].into_iter();
        fields.filter_map(|field| json[field].as_str()).collect::<Vec<_>>().join(" ")
    }

    /// Whether the action stops a node.
    pub const fn stops_a_node(&self) -> bool {
        matches!(self, Self::Kill { .. } | Self::Stop { .. } | Self::LosePower { .. })
    }

    /// Updates the set of stopped nodes.
    pub fn change_down(&self, down: &mut BTreeSet<String>) {
        match self {
            Self::Kill { node } | Self::Stop { node } | Self::LosePower { node } => {
                down.insert(node.clone());
            }
            Self::Start { node } => {
                down.remove(node);
            }
            _ => {}
        }
    }
}

/// The externally visible state of a cluster. Fields that are `None` or absent are unknown or irrelevant.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ClusterView {
    /// The leader; null if there is none.
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub leader: Option<Option<String>>,
    /// The leader epoch. It is shown, but not compared, because systems count epochs differently.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<i64>,
    /// The in-sync replicas.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub isr: Option<BTreeSet<String>>,
    /// The eligible leader replicas.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub eligible: Option<BTreeSet<String>>,
    /// The nodes, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub nodes: BTreeMap<String, NodeView>,
    /// The held messages that the model expects; others may be held too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub held: Option<BTreeSet<Message>>,
    /// The numbers of the writes that were acknowledged.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub accepted: BTreeSet<u64>,
}

/// A held message.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Message {
    /// The kind, as in [`Action::Hold`].
    pub kind: String,
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
}

/// The externally visible state of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NodeView {
    /// Whether the node runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub up: Option<bool>,
    /// The log end offset, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end: Option<i64>,
    /// The high watermark, as an offset like `end`. A higher one is accepted too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hw: Option<i64>,
}

/// Distinguishes null from an absent field.
#[expect(clippy::option_option, reason = "absent and null mean different things")]
fn given<'de, D: Deserializer<'de>>(field: D) -> Result<Option<Option<String>>, D::Error> {
    Option::deserialize(field).map(Some)
}

/// The result of comparing two views.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Comparison {
    /// Number of fields that both views have.
    pub compared: usize,
    /// The differing fields, as text.
    pub differences: Vec<String>,
}

impl ClusterView {
    /// Compares an observed view with the expected one. Fields that one of them lacks are ignored.
    pub fn compare(&self, seen: &Self) -> Comparison {
        let mut comparison = Comparison::default();
        comparison.add("leader", self.leader.as_ref(), seen.leader.as_ref());
        comparison.add("ISR", self.isr.as_ref(), seen.isr.as_ref());
        comparison.add("eligible", self.eligible.as_ref(), seen.eligible.as_ref());
        for (name, expected) in &self.nodes {
            let seen = seen.nodes.get(name).copied().unwrap_or_default();
            let of = |field: &str| format!("{field} of {name}");
            comparison.add(&of("up"), expected.up.as_ref(), seen.up.as_ref());
            comparison.add(&of("log end"), expected.end.as_ref(), seen.end.as_ref());
            let reached = expected.hw.zip(seen.hw).map(|(expected, seen)| expected.min(seen));
            comparison.add(&of("high watermark"), expected.hw.as_ref(), reached.as_ref());
        }
        if let (Some(expected), Some(seen)) = (&self.held, &seen.held) {
            comparison.compared += expected.len();
            let missing = expected.difference(seen).map(|Message { kind, from, to }| {
                format!("no {kind} from {from} to {to} is there to be held")
            });
            comparison.differences.extend(missing);
        }
        // Further acknowledged writes do not count as a difference: the system was only faster.
        for write in &self.accepted {
            comparison.compared += 1;
            if !seen.accepted.contains(write) {
                comparison.differences.push(format!("write {write} is not acknowledged"));
            }
        }
        comparison
    }

    /// Whether the ISR and all expected log ends were observed.
    pub fn is_known(&self, seen: &Self) -> bool {
        let has_end = |name: &String| seen.nodes.get(name).is_some_and(|node| node.end.is_some());
        seen.isr.is_some() && self.nodes.keys().all(has_end)
    }

    /// Whether the only difference is that some logs are longer than expected.
    pub fn is_only_behind(&self, seen: &Self) -> bool {
        let mut caught_up = self.clone();
        for (name, node) in &mut caught_up.nodes {
            node.end = node.end.max(seen.nodes.get(name).and_then(|seen| seen.end));
        }
        caught_up != *self && caught_up.compare(seen).differences.is_empty()
    }
}

impl Comparison {
    fn add<T: Serialize + PartialEq>(
        &mut self,
        name: &str,
        expected: Option<&T>,
        seen: Option<&T>,
    ) {
        if let (Some(expected), Some(seen)) = (expected, seen) {
            self.compared += 1;
            if expected != seen {
                let (expected, seen) = (in_words(expected), in_words(seen));
                self.differences.push(format!("{name} is {seen}, not {expected}"));
            }
        }
    }
}

/// Formats a value for users.
fn in_words(value: &impl Serialize) -> String {
    match json!(value) {
        Value::Null => "nobody".into(),
        Value::Bool(flag) => if flag { "yes" } else { "no" }.into(),
        Value::Array(names) if names.is_empty() => "nobody".into(),
        Value::Array(names) => {
            let names: Vec<_> = names.iter().filter_map(Value::as_str).collect();
            names.join(" and ")
        }
        Value::String(text) => text,
        other => other.to_string(),
    }
}

/// The plan of a model without a mapping to real systems: its operations become the actions, without waiting.
pub(crate) fn by_operations<M: Checked>(scenario: &Scenario<M>) -> Plan {
    let model = &scenario.model;
    let action = |operation| {
        let json = model.write_operation(operation);
        // The driver must get every field.
        let is_whole = |action: &Action| {
            let (known, mut fields) = (action.to_json(), json.as_object().into_iter().flatten());
            fields.all(|(name, value)| value.is_null() || known.get(name).is_some())
        };
        Action::deserialize(&json).ok().filter(is_whole).unwrap_or(Action::Own(json))
    };
    let stages = scenario.operations.iter().zip(1..).map(|(operation, number)| Stage {
        operations: vec![number],
        words: model.operation_in_words(operation),
        actions: vec![action(operation)],
        ..Stage::default()
    });
    let begin = Stage { words: STARTS.into(), ..Stage::default() };
    let parameters = model.parameters().into_iter();
    let settings = parameters.map(|one| (one.name().to_owned(), one.get(model)));
    Plan {
        nodes: Vec::new(),
        settings: Value::Object(settings.collect()),
        stages: std::iter::once(begin).chain(stages).collect(),
    }
}

/// The model's answer to each operation of a scenario, as text; `None` if it has none.
pub fn answers<M: Checked>(scenario: &Scenario<M>) -> Vec<Option<String>> {
    let model = &scenario.model;
    let mut state = model.start(scenario.start);
    let mut answer = |operation| {
        let outcome = caught(|| Some(model.apply(state.as_mut()?, operation)));
        // After a panic, the state is not reliable.
        let Ok(outcome) = outcome else {
            state = None;
            return None;
        };
        match outcome {
            Some(Outcome::Applied(answer)) if !is_unit(&answer) => {
                Some(model.answer_in_words(&answer))
            }
            _ => None,
        }
    };
    scenario.operations.iter().map(&mut answer).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_ends(leader: &str, ends: [i64; 2]) -> ClusterView {
        let node = |end| NodeView { end: Some(end), ..NodeView::default() };
        let nodes = [("1".to_owned(), node(ends[0])), ("2".to_owned(), node(ends[1]))];
        ClusterView {
            leader: Some(Some(leader.into())),
            nodes: nodes.into(),
            ..ClusterView::default()
        }
    }

    #[test]
    fn higher_watermarks_and_extra_held_messages_are_accepted() {
        let view = |hw, kinds: &[&str]| {
            let held = |kind: &&str| Message {
                kind: (*kind).into(),
                from: "1".into(),
                to: "controller".into(),
            };
            let node = NodeView { hw: Some(hw), ..NodeView::default() };
            ClusterView {
                nodes: BTreeMap::from([("1".into(), node)]),
                held: Some(kinds.iter().map(held).collect()),
                ..ClusterView::default()
            }
        };
        let expected = view(1, &["alter-partition"]);
        let differences = |seen: ClusterView| expected.compare(&seen).differences;
        assert_eq!(differences(view(2, &["alter-partition", "fetch"])), Vec::<String>::new());
        assert_eq!(differences(view(0, &["alter-partition"])), ["high watermark of 1 is 0, not 1"]);
        assert_eq!(differences(view(1, &["fetch"])).len(), 1);
    }

    #[test]
    fn only_longer_logs_count_as_being_behind() {
        let expected = with_ends("1", [1, 0]);
        assert!(expected.is_only_behind(&with_ends("1", [1, 1])));
        for seen in [with_ends("1", [1, 0]), with_ends("2", [1, 1]), with_ends("1", [0, 1])] {
            assert!(!expected.is_only_behind(&seen), "{seen:?}");
        }
    }
}
