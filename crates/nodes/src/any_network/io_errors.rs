//! How far ahead an I/O error must be placed. It is injected while its node is up, and may strike several restarts later.

use super::ids::{Interned, NodeStateId};
use super::stop::Stop;
use super::table::Table;

/// An upper bound of the writes and syncs in one step, and in the restarts that its node needs to be up again.
pub(super) fn depth(table: &Table<'_>) -> Result<u8, Stop> {
    let mut of_step = 0;
    let mut of_restarts = 0;
    // Until an error strikes, its node does the same as without it.
    for state in table.states.ids().filter(|&it| table.view(it).counters.0 == 0) {
        if table.view(state).is_up {
            of_step = table.state(state).disk_operations.max(of_step);
        } else {
            of_restarts = in_restarts(table, state).max(of_restarts);
        }
    }
    let limit =
        "a step and its restarts have more than 255 writes and syncs, so io_error cannot reach all";
    u8::try_from(of_step + of_restarts).map_err(|_| Stop::Limit(limit))
}

/// Each state counts once: a start that stops sends nothing, so a cycle of them can be skipped.
fn in_restarts(table: &Table<'_>, first: NodeStateId) -> usize {
    let mut down = Interned::from_iter([first]);
    let mut done = 0;
    while let Some(&state) = down.get_index(done) {
        let steps = table.transitions_of(state).into_iter();
        let targets = steps.map(|it| table.transitions[it].to);
        down.extend(targets.filter(|&it| !table.view(it).is_up));
        done += 1;
    }
    down.iter().map(|&it| table.state(it).disk_operations).sum()
}
