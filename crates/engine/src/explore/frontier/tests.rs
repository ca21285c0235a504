use super::*;
use crate::explore::counter::Counter;
use crate::explore::erased::TypedModel;
use crate::explore::exploration::{Exploration, Limits};

/// An exploration ends before the table exceeds its memory limit.
#[test]
fn the_table_respects_the_memory_limit() {
    let exploration = |memory_max| {
        let limits = Limits { memory_max, ..Limits::default() };
        Exploration { limits, ..Exploration::of(&Counter) }
    };
    let unlimited = exploration(usize::MAX);
    let typed = TypedModel::of(&unlimited);
    let expander = crate::explore::expander(&unlimited);
    let frontier = |memory_max| {
        let plan = Plan::of(&exploration(memory_max), &typed, &*expander);
        Frontier::new(plan, None, None).unwrap()
    };
    let has_room = |more, memory_max| frontier(memory_max).has_room(more);
    let needed = |more| {
        let frontier = frontier(usize::MAX);
        frontier.visited.table.bytes_with(more) + frontier.tree.bytes()
    };
    assert!(needed(1_000_000) > 1_000_000 * 7 * 8 / 7);
    for more in [1, 1_000, 1_000_000] {
        assert!(has_room(more, needed(more)));
        assert!(!has_room(more, needed(more) - 1));
    }
}
