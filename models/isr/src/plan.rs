//! Plans for playing partition scenarios on a real system. Clients and faults are external; time passes by itself.
//!
//! Only leaders and accepted writes are compared during the run. Logs and the ISR differ, because a real system is idle
//! long before the model's next tick.

use crate::{IsrModel, Operation, Outcome, Partition};
use highwater_engine::model;
use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_invariants::{AckLevel, Names, NodeId, View};
use highwater_registry::plan::{
    Ack, Action, ClusterView, Plan, Playable, STARTS, Stage, Unplayable,
};
use serde_json::json;
use std::collections::BTreeSet;

impl Playable for IsrModel {
    fn plan(scenario: &Scenario<Self>) -> Result<Plan, Unplayable> {
        let model = &scenario.model;
        let Some(mut state) = model.start(scenario.start) else {
            return Err(Unplayable { operation: 0, why: "the model has no such beginning".into() });
        };
        let mut clients = Clients { names: model.names(), writes: 0, reads: 0, cut: Vec::new() };
        let mut accepted = BTreeSet::new();
        let begin = Stage { words: STARTS.into(), ..Stage::default() };
        let mut stages = vec![Stage { expected: view(&state, &accepted), ..begin }];
        for (operation, number) in scenario.operations.iter().zip(1..) {
            let before = state.clone();
            let outcome = model.apply(&mut state, operation);
            if outcome.is_refused() {
                continue;
            }
            let actions = clients.actions(&before, *operation);
            let actions = actions.map_err(|why| Unplayable { operation: number, why })?;
            if let model::Outcome::Applied(Outcome::Written(answer)) = outcome
                && answer.accepted
            {
                accepted.insert(clients.writes);
            }
            if !actions.is_empty() {
                let words = model.operation_in_words(operation);
                stages.push(Stage { words, actions, ..Stage::default() });
            }
            if let Some(stage) = stages.last_mut() {
                stage.operations.push(number);
                stage.expected = view(&state, &accepted);
                stage.candidates = state.isr().iter().map(name).collect();
            }
        }
        let nodes = state.nodes();
        let first = model.settings.leader;
        let replicas = [first].into_iter().chain(state.peers(first).iter()).map(name);
        Ok(Plan {
            nodes: nodes.iter().map(name).collect(),
            settings: json!({
                "replicas": replicas.collect::<Vec<_>>(),
                "min_insync_replicas": model.settings.min_insync_replicas,
            }),
            stages,
        })
    }
}

/// Names nodes by number, as real systems often do.
fn name(node: NodeId) -> String {
    (node.index() + 1).to_string()
}

fn view(state: &Partition, accepted: &BTreeSet<u64>) -> ClusterView {
    let leader = Some(state.current_leader()).filter(|&leader| state.alive().contains(leader));
    let leader = Some(leader.map(name));
    let accepted = accepted.clone();
    ClusterView { leader, accepted, ..ClusterView::default() }
}

struct Clients<'n> {
    names: &'n dyn Names,
    writes: u64,
    reads: u64,
    /// Cut links, without those implied by crashes.
    cut: Vec<(NodeId, NodeId)>,
}

impl Clients<'_> {
    fn read(&mut self, node: Option<NodeId>) -> Vec<Action> {
        self.reads += 1;
        vec![Action::Read { read: self.reads, node: node.map(name) }]
    }

    fn cut(&mut self, mut links: Vec<(NodeId, NodeId)>) -> Vec<Action> {
        links.retain(|link| !self.cut.contains(link));
        self.cut.extend(&links);
        let cut = |(from, to)| Action::Cut { from: name(from), to: name(to) };
        links.into_iter().map(cut).collect()
    }

    fn heal(&mut self, mut links: Vec<(NodeId, NodeId)>) -> Vec<Action> {
        links.retain(|link| self.cut.contains(link));
        self.cut.retain(|link| !links.contains(link));
        let heal = |(from, to)| Action::Heal { from: name(from), to: name(to) };
        links.into_iter().map(heal).collect()
    }

    /// The external actions for an operation; empty if the real system does it by itself.
    fn actions(&mut self, before: &Partition, operation: Operation) -> Result<Vec<Action>, String> {
        let links = |node: NodeId| {
            let both_ways = |peer| [(node, peer), (peer, node)];
            before.peers(node).iter().flat_map(both_ways).collect()
        };
        let leader = before.current_leader();
        Ok(match operation {
            Operation::Write { value, ack, .. } | Operation::Submit { value, ack, .. } => {
                self.writes += 1;
                let ack = if ack == AckLevel::AllIsr { Ack::All } else { Ack::Leader };
                // The number makes records distinct, even if values repeat.
                let value = format!("{}-{}", self.names.value(value), self.writes);
                vec![Action::Write { write: self.writes, value, ack, node: None }]
            }
            Operation::Read { node, .. } => self.read(node),
            Operation::LeaseRead { node, .. } => self.read(Some(node)),
            Operation::Tick | Operation::RunUntilIdle => Vec::new(),
            Operation::Fsync { node } => vec![Action::WriteOut { node: name(node) }],
            Operation::Crash { node, lose_unfsynced: true } => {
                vec![Action::LosePower { node: name(node) }]
            }
            Operation::Crash { node, .. } => vec![Action::Kill { node: name(node) }],
            Operation::Restart { node } => {
                [self.heal(links(node)), vec![Action::Start { node: name(node) }]].concat()
            }
            Operation::Isolate { node } => self.cut(links(node)),
            Operation::Heal { node } => self.heal(links(node)),
            Operation::CutLink { node, peer } => self.cut(vec![(node, peer)]),
            Operation::HealLink { node, peer } => self.heal(vec![(node, peer)]),
            Operation::SetReplicaSlow { node, slow } => {
                let kind = "fetch".into();
                let from = name(node);
                let to = name(leader);
                vec![if slow {
                    Action::Hold { kind, from, to }
                } else {
                    Action::Release { kind, from, to }
                }]
            }
            // Without a leader, a real controller elects another by itself.
            Operation::ControllerElect { .. } if !before.alive().contains(leader) => Vec::new(),
            Operation::ControllerElect { .. } => {
                let why = "a real controller elects another leader only if it loses the old one";
                return Err(why.into());
            }
            Operation::DropMessage { .. }
            | Operation::DuplicateMessage { .. }
            | Operation::DelayMessage { .. }
            | Operation::ReorderMessage { .. } => {
                return Err("no single message of a real system can be named".into());
            }
        })
    }
}
