//! Explains a contradiction in a trace: the field, its value, and the value that earlier lines imply.

use crate::line::Line;
use crate::mirror::{Mirror, Misfit};
use crate::names::TraceNames;
use highwater_invariants::{Names, Offset, View, WriteId};

/// Explains why `line` contradicts `mirror`. `misfit` is the general reason.
pub(super) fn in_words(
    mirror: &Mirror,
    line: &Line,
    called: &TraceNames,
    misfit: Misfit,
) -> String {
    let end_of =
        |node: &str| called.node_of(node).map_or(Offset::ZERO, |node| mirror.log_end_offset(node));
    match line {
        Line::Append { node, offset, .. } if *offset != end_of(node).0 => {
            format!("`offset` is {offset}, but the log of {node} ends at {}", end_of(node))
        }
        Line::Truncate { node, end } | Line::Sync { node, end } => {
            format!("`end` is {end}, but the log of {node} ends at {}", end_of(node))
        }
        Line::Write { write, .. } if mirror.waits_for(*write) => {
            let write = called.write(WriteId(*write));
            format!("`write` is {write}, but a pending write already has this number")
        }
        Line::Write { ack, .. } => {
            format!("`ack` is {ack:?}; expected LEADER (or 1) or ALL_ISR (or all)")
        }
        Line::Refuse { write } | Line::Ack { write, .. } if !mirror.waits_for(*write) => {
            let write = called.write(WriteId(*write));
            format!(
                "`write` is {write}, but no `write` line asks for it, or it was answered otherwise before"
            )
        }
        Line::Ack { write, .. } => {
            let write = called.write(WriteId(*write));
            format!(
                "`accepted` is true, but no leader has appended write {write}: its `append` must name it in `write`"
            )
        }
        Line::Read { level, .. } => {
            format!("`level` is {level:?}; expected LOCAL, LEADER or LINEARIZABLE")
        }
        Line::Rest { outcome, .. } => {
            format!("`outcome` is {outcome:?}; expected idle, busy, wakes or over-budget")
        }
        Line::Down { node } | Line::Restart { node } => {
            format!("{node}: {misfit}")
        }
        _ => misfit.to_owned(),
    }
}
