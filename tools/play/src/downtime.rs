//! Takes nodes out of service by a clean stop or a pause, where a scenario kills them.
//!
//! A model treats the three alike: the node does nothing, and keeps its log. Real systems run other code for each.

use crate::report::Stage;
use highwater_registry::plan::{Action, ClusterView, Plan};
use std::collections::BTreeSet;

/// A way to take a node out of service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outage {
    Kill,
    Stop,
    Pause,
}

impl Outage {
    /// The name of the step that begins it.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Stop => "stop",
            Self::Pause => "pause",
        }
    }
}

/// The nodes that are not killed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Downtime {
    /// These are shut down.
    pub stopped: BTreeSet<String>,
    /// These are paused, and resumed where the scenario starts them.
    pub paused: BTreeSet<String>,
}

impl Downtime {
    /// Chooses for each node one of these outages.
    pub(super) fn choose(nodes: &[String], outages: &[Outage], mut random: u64) -> Self {
        let mut downtime = Self::default();
        let number = outages.len().max(1) as u64;
        for node in nodes {
            match outages.get((random % number) as usize) {
                Some(Outage::Stop) => drop(downtime.stopped.insert(node.clone())),
                Some(Outage::Pause) => drop(downtime.paused.insert(node.clone())),
                _ => {}
            }
            random /= number;
        }
        downtime
    }

    /// The choice that leads to these stages.
    pub fn of(stages: &[Stage]) -> Self {
        let (mut downtime, mut killed) = (Self::default(), BTreeSet::new());
        for action in stages.iter().flat_map(|stage| &stage.actions) {
            match action {
                Action::Kill { node } => drop(killed.insert(node)),
                Action::Stop { node } => drop(downtime.stopped.insert(node.clone())),
                Action::Pause { node } => drop(downtime.paused.insert(node.clone())),
                _ => {}
            }
        }
        downtime.stopped.retain(|node| !killed.contains(node));
        downtime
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
                        Action::Pause { node: node.clone() }
                    }
                    Action::Start { node } if paused.remove(node) => {
                        Action::Resume { node: node.clone() }
                    }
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

/// Updates the set of nodes that are down or paused.
pub(super) fn change_out_of_service(action: &Action, nodes: &mut BTreeSet<String>) {
    match action {
        Action::Pause { node } => drop(nodes.insert(node.clone())),
        Action::Resume { node } => drop(nodes.remove(node)),
        _ => action.change_down(nodes),
    }
}
