//! Draws the operations of one sequence.
//!
//! The generator estimates which nodes are up, lead or are isolated, so that most operations apply. The estimate can be
//! wrong, and is sometimes ignored, because refusals must be tested too.

use super::KindWeights;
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
    let (nodes, none) = (NodeSet::first(settings.nodes), NodeSet::EMPTY);
    let (leader, keys) = (settings.leader, dice.pick(&[1, 1, 2, 3]));
    let (alive, cut, slow) = (nodes, none, none);
    let mut guess = EstimatedState { dice, nodes, alive, cut, slow, leader, keys, values: 0 };
    // `ends` holds the cumulative weights, which divide the numbers below `total` among the kinds.
    let (mut ends, mut total) = (*weights, 0);
    for end in &mut ends {
        total += *end;
        *end = total;
    }
    operations.clear();
    operations.extend((0..length).map(|_| {
        let drawn = guess.dice.below(total);
        let kind: u32 = ends.iter().map(|&end| u32::from(end <= drawn)).sum();
        // No kind is drawn if all weights are zero.
        DRAWN.get(kind as usize).unwrap_or(&DRAWN[0])(&mut guess)
    }));
}

/// A function for each kind of operation, which draws one.
const DRAWN: [fn(&mut EstimatedState<'_>) -> Operation; Operation::NAMES.len()] = [
    |it| Operation::Write { ack: it.ack(), key: it.key(), value: it.value() },
    |it| Operation::Submit { ack: it.ack(), key: it.key(), value: it.value() },
    |it| {
        let (level, node) = it.level();
        Operation::Read { level, key: it.key(), node }
    },
    |it| Operation::LeaseRead { node: it.likely_leader(), key: it.key() },
    |_| Operation::Tick,
    |_| Operation::RunUntilIdle,
    |it| {
        let slow = it.dice.chance(1, 2);
        let (followers, are_slow) = (it.followers(), it.slow);
        let likely = if slow { followers.without(are_slow) } else { followers.and(are_slow) };
        let node = it.biased_node(likely);
        let change = if slow { NodeSet::insert } else { NodeSet::remove };
        change(&mut it.slow, node);
        Operation::SetReplicaSlow { node, slow }
    },
    |it| Operation::Fsync { node: it.biased_node(it.alive) },
    |it| {
        let node = it.biased_node(it.alive);
        it.alive.remove(node);
        Operation::Crash { node, lose_unfsynced: it.dice.chance(2, 3) }
    },
    |it| {
        let node = it.biased_node(it.nodes.without(it.alive));
        it.alive.insert(node);
        it.cut.remove(node);
        Operation::Restart { node }
    },
    |it| {
        let node = it.biased_node(it.alive.without(it.cut));
        it.cut.insert(node);
        Operation::Isolate { node }
    },
    |it| {
        let node = it.biased_node(it.cut.and(it.alive));
        it.cut.remove(node);
        Operation::Heal { node }
    },
    |it| {
        it.leader = it.biased_node(it.followers());
        Operation::ControllerElect { node: it.leader }
    },
    |it| Operation::DropMessage { message: it.message() },
    |it| Operation::DuplicateMessage { message: it.message() },
    |it| Operation::DelayMessage { ticks: it.dice.pick(&[1, 1, 2, 3, 5]), message: it.message() },
    |it| Operation::ReorderMessage { message: it.message() },
    |it| {
        let (node, peer) = it.link();
        Operation::CutLink { node, peer }
    },
    |it| {
        let (node, peer) = it.link();
        Operation::HealLink { node, peer }
    },
];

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
        let (all, leader) = (AckLevel::AllIsr, AckLevel::Leader);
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
