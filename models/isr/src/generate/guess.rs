//! Draws the operations of one sequence.
//!
//! The generator estimates which nodes are up, lead or are isolated, so that most operations apply. The estimate can be
//! wrong, and is sometimes ignored, because refusals must be tested too.

use super::KindWeights;
use crate::operation::OperationKind;
use crate::{Operation, Settings};
use highwater_base::dice::Dice;
use highwater_invariants::{AckLevel, KeyId, NodeId, NodeSet, ReadLevel, ValueId};

/// One in this many nodes is drawn regardless of its estimated state.
const BLIND_ONE_IN: u32 = 12;

/// Replaces `operations` by `length` new ones.
pub(super) fn draw(
    dice: &mut Dice,
    settings: &Settings,
    weights: &KindWeights,
    length: usize,
    operations: &mut Vec<Operation>,
) {
    let nodes = NodeSet::first(settings.nodes);
    let none = NodeSet::EMPTY;
    let leader = settings.leader;
    let keys = dice.pick(&[1, 1, 2, 3]);
    let alive = nodes;
    let cut = none;
    let slow = none;
    let mut guess = EstimatedState { dice, nodes, alive, cut, slow, leader, keys, values: 0 };
    // `ends` holds the cumulative weights, which divide the numbers below `total` among the kinds.
    let mut ends = *weights;
    let mut total = 0;
    for end in &mut ends {
        total += *end;
        *end = total;
    }
    operations.clear();
    operations.extend((0..length).map(|_| {
        let drawn = guess.dice.below(total);
        let kind: u32 = ends.iter().map(|&end| u32::from(end <= drawn)).sum();
        // No kind is drawn if all weights are zero.
        let kind = OperationKind::ALL.get(kind as usize).unwrap_or(&OperationKind::Write);
        operation(*kind, &mut guess)
    }));
}

/// Draws an operation of this kind.
fn operation(kind: OperationKind, state: &mut EstimatedState<'_>) -> Operation {
    match kind {
        OperationKind::Write => {
            Operation::Write { ack: state.ack(), key: state.key(), value: state.value() }
        }
        OperationKind::Submit => {
            Operation::Submit { ack: state.ack(), key: state.key(), value: state.value() }
        }
        OperationKind::Read => {
            let (level, node) = state.level();
            Operation::Read { level, key: state.key(), node }
        }
        OperationKind::LeaseRead => {
            Operation::LeaseRead { node: state.likely_leader(), key: state.key() }
        }
        OperationKind::Tick => Operation::Tick,
        OperationKind::RunUntilIdle => Operation::RunUntilIdle,
        OperationKind::SetReplicaSlow => {
            let slow = state.dice.chance(1, 2);
            let followers = state.followers();
            let are_slow = state.slow;
            let likely = if slow { followers.without(are_slow) } else { followers.and(are_slow) };
            let node = state.biased_node(likely);
            let change = if slow { NodeSet::insert } else { NodeSet::remove };
            change(&mut state.slow, node);
            Operation::SetReplicaSlow { node, slow }
        }
        OperationKind::Fsync => Operation::Fsync { node: state.biased_node(state.alive) },
        OperationKind::Crash => {
            let node = state.biased_node(state.alive);
            state.alive.remove(node);
            Operation::Crash { node, lose_unfsynced: state.dice.chance(2, 3) }
        }
        OperationKind::Restart => {
            let node = state.biased_node(state.nodes.without(state.alive));
            state.alive.insert(node);
            state.cut.remove(node);
            Operation::Restart { node }
        }
        OperationKind::Isolate => {
            let node = state.biased_node(state.alive.without(state.cut));
            state.cut.insert(node);
            Operation::Isolate { node }
        }
        OperationKind::Heal => {
            let node = state.biased_node(state.cut.and(state.alive));
            state.cut.remove(node);
            Operation::Heal { node }
        }
        OperationKind::ControllerElect => {
            state.leader = state.biased_node(state.followers());
            Operation::ControllerElect { node: state.leader }
        }
        OperationKind::DropMessage => Operation::DropMessage { message: state.message() },
        OperationKind::DuplicateMessage => Operation::DuplicateMessage { message: state.message() },
        OperationKind::DelayMessage => Operation::DelayMessage {
            ticks: state.dice.pick(&[1, 1, 2, 3, 5]),
            message: state.message(),
        },
        OperationKind::ReorderMessage => Operation::ReorderMessage { message: state.message() },
        OperationKind::CutLink => {
            let (node, peer) = state.link();
            Operation::CutLink { node, peer }
        }
        OperationKind::HealLink => {
            let (node, peer) = state.link();
            Operation::HealLink { node, peer }
        }
    }
}

struct EstimatedState<'d> {
    dice: &'d mut Dice,
    nodes: NodeSet,
    alive: NodeSet,
    cut: NodeSet,
    slow: NodeSet,
    leader: NodeId,
    keys: u16,
    values: usize,
}

impl EstimatedState<'_> {
    fn followers(&self) -> NodeSet {
        self.alive.except(self.leader)
    }

    /// Usually a node of `likely`; sometimes, or if `likely` is empty, any node.
    fn biased_node(&mut self, likely: NodeSet) -> NodeId {
        let blind = self.dice.chance(1, BLIND_ONE_IN);
        let from = if blind || likely.is_empty() { self.nodes } else { likely };
        let position = self.dice.below(from.len() as u32) as usize;
        from.iter().nth(position).unwrap_or(self.leader)
    }

    fn likely_leader(&mut self) -> NodeId {
        self.biased_node(NodeSet::from_iter([self.leader]))
    }

    fn link(&mut self) -> (NodeId, NodeId) {
        let node = self.likely_leader();
        (node, self.biased_node(self.nodes.except(node)))
    }

    /// Usually the next message to arrive, because few are in flight.
    fn message(&mut self) -> usize {
        self.dice.pick(&[0, 0, 0, 0, 1, 1, 2, 3])
    }

    fn key(&mut self) -> KeyId {
        KeyId(self.dice.below(u32::from(self.keys)) as u16)
    }

    /// Every write has a distinct value, which identifies it in reads.
    fn value(&mut self) -> ValueId {
        self.values += 1;
        // A sequence has far fewer operations than there are values.
        ValueId::from_index(self.values - 1).unwrap_or(Settings::PROBE_VALUE)
    }

    fn ack(&mut self) -> AckLevel {
        let all = AckLevel::AllIsr;
        let leader = AckLevel::Leader;
        if self.dice.chance(1, 64) {
            self.dice.pick(&[AckLevel::None, AckLevel::Quorum])
        } else {
            self.dice.pick(&[all, all, all, leader, leader])
        }
    }

    /// A read level, and optionally the node to read from.
    fn level(&mut self) -> (ReadLevel, Option<NodeId>) {
        let levels =
            [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable, ReadLevel::Linearizable];
        let level = self.dice.pick(&levels);
        let names_node = match level {
            ReadLevel::Local => self.dice.chance(3, 4),
            ReadLevel::Leader | ReadLevel::Linearizable => self.dice.chance(1, 32),
        };
        (level, names_node.then(|| self.biased_node(self.alive)))
    }
}
