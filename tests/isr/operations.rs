//! Facts about an operation: its kind, and the nodes, key, value and message that it names.

use highwater::invariants::{AckLevel, KeyId, NodeId, ReadLevel, ValueId};
use highwater::isr::{IsrModel, Operation};
use highwater::model::Operation as _;
use highwater_engine::search::shrink::Shrinking;
use highwater_isr::Offers;

const A: NodeId = NodeId::new(0);
const B: NodeId = NodeId::new(1);

fn value(number: usize) -> ValueId {
    ValueId::from_index(number).unwrap()
}

/// An operation; its kind; its nodes; and whether it has a key, a value, a message, and is a fault of the
/// network.
type Known = (Operation, &'static str, [Option<NodeId>; 2], [bool; 4]);

/// All kinds of operations in PROTOCOL.md. If one names a key, a value or a message, it has this number.
fn all(number: usize) -> Vec<Known> {
    let (key, value, message) = (KeyId(number as u16), value(number), number);
    let (ack, node, peer) = (AckLevel::AllIsr, A, B);
    let (nobody, one, two) = ([None, None], [Some(A), None], [Some(A), Some(B)]);
    let (level, lose_unfsynced, slow, ticks) = (ReadLevel::Local, true, true, 2);
    let (plain, writes, reads) =
        ([false; 4], [true, true, false, false], [true, false, false, false]);
    let (of_message, of_link) = ([false, false, true, true], [false, false, false, true]);
    vec![
        (Operation::Write { key, value, ack }, "write", nobody, writes),
        (Operation::Submit { key, value, ack }, "submit", nobody, writes),
        (Operation::Read { key, level, node: Some(node) }, "read", one, reads),
        (Operation::Read { key, level, node: None }, "read", nobody, reads),
        (Operation::LeaseRead { node, key }, "lease_read", one, reads),
        (Operation::Tick, "tick", nobody, plain),
        (Operation::RunUntilIdle, "run_until_idle", nobody, plain),
        (Operation::SetReplicaSlow { node, slow }, "set_replica_slow", one, plain),
        (Operation::Fsync { node }, "fsync", one, plain),
        (Operation::Crash { node, lose_unfsynced }, "crash", one, plain),
        (Operation::Restart { node }, "restart", one, plain),
        (Operation::Isolate { node }, "isolate", one, plain),
        (Operation::Heal { node }, "heal", one, plain),
        (Operation::ControllerElect { node }, "controller_elect", one, plain),
        (Operation::DropMessage { message }, "drop_message", nobody, of_message),
        (Operation::DuplicateMessage { message }, "duplicate_message", nobody, of_message),
        (Operation::DelayMessage { message, ticks }, "delay_message", nobody, of_message),
        (Operation::ReorderMessage { message }, "reorder_message", nobody, of_message),
        (Operation::CutLink { node, peer }, "cut_link", two, of_link),
        (Operation::HealLink { node, peer }, "heal_link", two, of_link),
    ]
}

/// The nodes, the key and the value that an operation names.
fn names(operation: Operation) -> ([Option<NodeId>; 2], Option<KeyId>, Option<ValueId>) {
    let (mut nodes, mut key, mut value) = (Vec::new(), None, None);
    let node = |node| {
        nodes.push(Some(node));
        Some(node)
    };
    let renamed = operation.renamed(node, |it| *key.insert(it), |it| *value.insert(it));
    assert_eq!(renamed, Some(operation), "the names are its own");
    nodes.resize(2, None);
    ([nodes[0], nodes[1]], key, value)
}

#[test]
fn an_operation_names_its_subjects() {
    for (operation, kind, nodes, [has_key, has_value, _, is_of_network]) in all(4) {
        assert_eq!(operation.kind_name(), kind);
        let (key, value) = (has_key.then_some(KeyId(4)), has_value.then_some(value(4)));
        assert_eq!(names(operation), (nodes, key, value), "{kind}");
        let offers_all = Offers::like(&[operation]).left_out == 0;
        assert_eq!(offers_all, is_of_network, "{kind}");
    }
}

#[test]
fn another_node_is_named_and_nothing_else_changes() {
    let other = |node: NodeId| if node == A { B } else { A };
    let swapped = |it: Operation| it.renamed(|node| Some(other(node)), |key| key, |value| value);
    for (operation, kind, nodes, _) in all(4) {
        let swapped_once = swapped(operation).unwrap();
        assert_eq!(names(swapped_once).0, nodes.map(|node| node.map(other)), "{kind}");
        assert_eq!(swapped(swapped_once), Some(operation), "{kind}");
        let without = operation.renamed(|_| None, |key| key, |value| value);
        assert_eq!(without.is_some(), nodes == [None, None], "{kind}");
    }
}

#[test]
fn keys_and_values_are_renumbered() {
    for ((operation, kind, _, [.., has_message, _]), (first, ..)) in all(4).into_iter().zip(all(0))
    {
        let (_, renamed) =
            (Shrinking::usual(&IsrModel::default()).renamed)(&IsrModel::default(), &[operation]);
        assert_eq!(renamed, [if has_message { operation } else { first }], "{kind}");
    }
}

#[test]
fn messages_are_renumbered() {
    for ((operation, kind, _, [.., has_message, _]), (first, ..)) in all(4).into_iter().zip(all(0))
    {
        let mut simpler = Vec::new();
        let model = &IsrModel::default();
        (Shrinking::usual(model).simpler_operations)(model, &operation, &mut simpler);
        assert_eq!(simpler.contains(&first), has_message, "{kind}");
    }
}
