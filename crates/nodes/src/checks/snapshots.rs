//! Checks of snapshots and of applied state, against the committed history.

use crate::log_view::value_in;
use crate::state_machine::{Applied, StateMachine};
use crate::{Id, LogView};
use highwater_base::debug_text::brief;
use highwater_invariants::{Entry, Evidence, Fact, Offset};

/// Fills in the entries that a view's snapshot replaces, so that the other checks see whole logs. They come from the
/// committed history, or from the node's log `before` the step, because one step may both commit and compact them.
pub(super) fn restore(
    node: Id,
    log: &mut LogView,
    before: &LogView,
    history: &[Entry],
) -> Option<Evidence> {
    let (compacted, committed) = (log.compacted(), history.len().max(log.committed.entries()));
    let snapshot = &mut log.entries[..compacted];
    let epoch = snapshot.last()?.leader_epoch();
    let known = history.iter().chain(before.entries.iter().skip(history.len()));
    snapshot.iter_mut().zip(known).for_each(|(entry, known)| *entry = *known);
    let last = snapshot[compacted - 1];
    let evidence = if compacted > committed {
        let sentence = "{node} has a snapshot up to offset {@offset}, but HW is {hw}";
        Evidence::new("uncommitted-entry-compacted", sentence)
            .with("hw", Fact::Offset(Offset(committed as u32)))
    } else if compacted > history.len().max(before.entries.len()) {
        Evidence::new(
            "unknown-entry-compacted",
            "{node} has a snapshot up to offset {@offset}, which was neither committed nor in its log; if one step \
             appends, commits and compacts an entry, compact in a later step",
        )
    } else if last.leader_epoch() != epoch {
        let sentence = "the snapshot of {node} ends with epoch {epoch} at offset {@offset}, but {committed} was committed there";
        Evidence::new("wrong-entry-compacted", sentence)
            .with("epoch", Fact::Count(epoch.0.into()))
            .with("committed", Fact::Entry(Some(last)))
    } else {
        return None;
    };
    Some(at(evidence, node, compacted))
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
    Some(at(evidence, node, *entries))
}

fn at(evidence: Evidence, node: Id, offset: usize) -> Evidence {
    let offset = Offset(offset.try_into().unwrap_or(u32::MAX));
    evidence.with("node", Fact::Node(node.into())).with("offset", Fact::Offset(offset))
}
