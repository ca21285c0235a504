use super::*;
use crate::explore::counter::Counter;
use crate::explore::erased::TypedModel;
use crate::explore::expand::Successor;
use crate::explore::exploration::{Exploration, Limits};
use crate::explore::fingerprint::Fingerprint;
use crate::model::Checked;
use insert::by_parent;

/// An exploration ends before the table exceeds its memory limit.
#[test]
fn the_table_respects_the_memory_limit() {
    let exploration = |memory_max| {
        let limits = Limits { memory_max, ..Limits::default() };
        Exploration { limits, ..Exploration::of(&Counter) }
    };
    let unlimited = exploration(usize::MAX);
    let (typed, expander) = (TypedModel::of(&unlimited), Counter.expander(&unlimited));
    let frontier = |memory_max| {
        let plan = Plan::of(&exploration(memory_max), &typed, &*expander);
        Frontier::new(plan, None, None).unwrap()
    };
    let has_room = |more, memory_max| frontier(memory_max).fits_in_memory(more);
    let needed = |more| {
        let frontier = frontier(usize::MAX);
        frontier.table.bytes_with(more) + frontier.tree.bytes()
    };
    assert!(needed(1_000_000) > 1_000_000 * 7 * 8 / 7);
    for more in [1, 1_000, 1_000_000] {
        assert!(has_room(more, needed(more)));
        assert!(!has_room(more, needed(more) - 1));
    }
}

#[test]
fn new_states_are_in_the_order_of_parents_and_operations() {
    let one = |parent, choice| Successor {
        parent,
        choice,
        fingerprint: Fingerprint::from_words(u64::from(parent) << 32 | u64::from(choice), 0, 64),
    };
    let new = [vec![one(7, 2), one(9, 0)], vec![], vec![one(7, 0), one(7, 1), one(10, 5)]];
    let (children, ordered) = by_parent(&(6..12), &new);
    assert_eq!(children, [0, 3, 0, 1, 1, 0]);
    let ordered: Vec<_> = ordered.iter().map(|one| (one.parent, one.choice)).collect();
    assert_eq!(ordered, [(7, 0), (7, 1), (7, 2), (9, 0), (10, 5)]);
    assert_eq!(by_parent(&(0..2), &[]).0, [0, 0]);
}
