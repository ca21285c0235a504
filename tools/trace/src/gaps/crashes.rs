//! A killed process logs no `crash`, so its `restart` implies one.

use crate::file::Trace;
use crate::line::Line;
use std::collections::BTreeMap;

#[derive(Default)]
struct Process {
    is_down: bool,
    high_watermark: u32,
    /// If its latest lines show only losses: the index of the first of them.
    losing_since: Option<usize>,
}

/// Adds a `crash` before each restart of a running node, and before the losses that precede it.
pub(super) fn insert(trace: &mut Trace) {
    let (mut processes, mut crashes) = (BTreeMap::<&str, Process>::new(), BTreeMap::new());
    for (index, (place, line)) in trace.lines.iter().enumerate() {
        let Some(node) = line.node() else { continue };
        let process = processes.entry(node).or_default();
        let since = process.losing_since.take();
        match *line {
            Line::Crash { .. } | Line::Down { .. } => process.is_down = true,
            Line::Restart { .. } if process.is_down => process.is_down = false,
            Line::Restart { .. } => {
                let crash = Line::Crash { node: node.into(), lost_unsynced: false };
                crashes.insert(since.unwrap_or(index), (*place, crash));
            }
            Line::Truncate { .. } => process.losing_since = since.or(Some(index)),
            Line::Sync { .. } => process.losing_since = since,
            Line::Hw { end, .. } => {
                let before = std::mem::replace(&mut process.high_watermark, end);
                process.losing_since =
                    since.filter(|_| end <= before).or((end < before).then_some(index));
            }
            _ => {}
        }
    }
    if !crashes.is_empty() {
        let lines = std::mem::take(&mut trace.lines).into_iter().enumerate();
        trace.lines = lines
            .flat_map(|(index, line)| crashes.remove(&index).into_iter().chain([line]))
            .collect();
    }
}
