//! Snapshots and applied state, beside the committed history.

use crate::interface::log_view::value_in;
use crate::interface::state_machine::{Applied, StateMachine};
use crate::{Id, LogView};
use highwater_base::debug_text::brief;
use highwater_invariants::distributed::Snapshot;
use highwater_invariants::{Entry, Evidence, Fact, Offset};

/// Fills in the entries that a view's snapshot replaces, so that the other checks see whole logs. They come from the
/// committed history, or from the node's log `before` the step, because one step may both commit and compact them.
pub(super) fn restore(
    node: Id,
    log: &mut LogView,
    before: &LogView,
    history: &[Entry],
) -> Option<Snapshot> {
    let compacted = log.compacted();
    let snapshot = &mut log.entries[..compacted];
    let end = (Offset(compacted as u32), snapshot.last()?.leader_epoch());
    let known = history.iter().chain(before.entries.iter().skip(history.len()));
    let filled = snapshot.iter_mut().zip(known).map(|(entry, known)| *entry = *known).count();
    let known = (filled == compacted).then(|| snapshot[compacted - 1]);
    Some(Snapshot { node: node.into(), end, known, high_watermark: log.committed })
}

/// The violation of `applied-state`, if there is one.
pub(super) fn misapplied(
    node: Id,
    Applied { entries, state }: &Applied,
    machine: &dyn StateMachine,
    history: &[Entry],
) -> Option<Evidence> {
    let applied = || format!("{node} has applied the log up to offset {entries}");
    let evidence = match history.get(..*entries) {
        None => Evidence::told(
            "uncommitted-entry-applied",
            format!("{}, but HW is {}", applied(), history.len()),
        ),
        Some(prefix) => {
            let values: Vec<_> = prefix.iter().copied().filter_map(value_in).collect();
            let expected = machine.other_than(&**state, &values)?;
            let values = brief(&format!("{values:?}"));
            let words = format!(
                "{} and has {state:?}, but the committed values {values} give {expected}",
                applied()
            );
            Evidence::told("wrong-applied-state", words)
        }
    };
    let offset = Offset((*entries).try_into().unwrap_or(u32::MAX));
    Some(evidence.with("node", Fact::Node(node.into())).with("offset", Fact::Offset(offset)))
}
