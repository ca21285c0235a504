//! Takes nodes out of service by a clean stop or a pause, where a scenario kills them.
//!
//! A model treats the three alike: the node does nothing, and keeps its log. Real systems run other code for each.

use crate::report::Stage;
use highwater_registry::plan::{Action, ClusterView, Plan};
use serde_json::json;
use std::collections::BTreeSet;

/// The nodes that are not killed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Downtime {
    /// These are shut down.
    pub stopped: BTreeSet<String>,
    /// These are paused, and resumed where the scenario starts them.
    pub paused: BTreeSet<String>,
}

impl Downtime {
    /// Chooses for each node one of these steps: `kill`, `stop` or `pause`.
    pub(super) fn choose(nodes: &[String], steps: &[&str], mut random: u64) -> Self {
        let mut downtime = Self::default();
        let number = steps.len().max(1) as u64;
        for node in nodes {
            match steps.get((random % number) as usize) {
                Some(&"stop") => drop(downtime.stopped.insert(node.clone())),
                Some(&"pause") => drop(downtime.paused.insert(node.clone())),
                _ => {}
            }
            random /= number;
        }
        downtime
    }

    /// The choice that leads to these stages.
    pub fn of(stages: &[Stage]) -> Self {
        let nodes = |op: &str| -> BTreeSet<_> {
            stages
                .iter()
                .flat_map(|stage| &stage.actions)
                .filter_map(|it| node_of(it, op))
                .collect()
        };
        Self { stopped: &nodes("stop") - &nodes("kill"), paused: nodes("pause") }
    }

    /// Replaces the kills of these nodes. From the first one on, only leaders and acknowledgements are compared.
    pub(super) fn apply(&self, plan: &mut Plan) {
        let (mut paused, mut is_changed) = (BTreeSet::new(), false);
        for stage in &mut plan.stages {
            for action in &mut stage.actions {
                *action = match &*action {
                    Action::Kill { node } if self.stopped.contains(node) => {
                        Action::Stop { node: node.clone() }
                    }
                    Action::Kill { node } if self.paused.contains(node) => {
                        paused.insert(node.clone());
                        step("pause", node)
                    }
                    Action::Start { node } if paused.remove(node) => step("resume", node),
                    _ => continue,
                };
                stage.words = format!("{}, played as {}", stage.words, action.name());
                is_changed = true;
            }
            if is_changed {
                let ClusterView { leader, accepted, .. } = std::mem::take(&mut stage.expected);
                (stage.expected, stage.wrong) =
                    (ClusterView { leader, accepted, ..ClusterView::default() }, None);
            }
        }
    }
}

/// A step on a node, which [`Action`] has no variant for.
pub(super) fn step(op: &str, node: &str) -> Action {
    Action::Own(json!({"op": op, "node": node}))
}

/// The node of an action, if the action has this name.
pub(super) fn node_of(action: &Action, op: &str) -> Option<String> {
    let json = action.to_json();
    json["node"].as_str().filter(|_| json["op"] == op).map(str::to_owned)
}

/// Updates the set of nodes that are down or paused.
pub(super) fn change_out_of_service(action: &Action, nodes: &mut BTreeSet<String>) {
    action.change_down(nodes);
    if matches!(action, Action::Own(_)) {
        nodes.extend(node_of(action, "pause"));
        node_of(action, "resume").map(|node| nodes.remove(&node));
    }
}
