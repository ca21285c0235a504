//! What all lines together show of a record: its write, or that it has none.

use crate::file::{Trace, TraceFile, lines_of};
use crate::line::Line;
use std::collections::{BTreeMap, HashMap, HashSet};

/// Gives each `append` without a `write` that of another copy of its record. If no copy has one, and all writes have
/// different values, the value tells the write.
pub(super) fn name_writes(files: &mut [TraceFile]) {
    if !lines_of(files).any(|it| matches!(it, Line::Append { write: None, .. })) {
        return;
    }
    let (mut of_record, mut of_value, mut refused) =
        (HashMap::new(), HashMap::new(), HashSet::new());
    let mut are_values_unique = true;
    for line in lines_of(files) {
        if let Line::Append { key, value, write: Some(write), .. }
        | Line::Write { key, value, write, .. } = line
        {
            are_values_unique &= of_value.entry((key, value)).or_insert(*write) == write;
        }
        match line {
            Line::Append { offset, epoch, key, value, write: write @ Some(_), .. } => {
                let known = of_record.entry((offset, epoch, key, value)).or_insert(*write);
                known.take_if(|it| Some(*it) != *write);
            }
            // A missing file may have another request with its value.
            Line::Refuse { write } if files.len() > 1 => _ = refused.insert(write),
            _ => {}
        }
    }
    let writes = lines_of(files).filter_map(|line| {
        let Line::Append { offset, epoch, key, value, write: None, .. } = line else { return None };
        let by_value = || {
            of_value
                .get(&(key, value))
                .filter(|it| are_values_unique && !refused.contains(it))
                .copied()
        };
        Some(of_record.get(&(offset, epoch, key, value)).copied().unwrap_or_else(by_value))
    });
    let mut writes = writes.collect::<Vec<_>>().into_iter();
    for (_, line) in files.iter_mut().flat_map(|it| &mut it.trace.lines) {
        if let Line::Append { write: write @ None, .. } = line {
            *write = writes.next().flatten();
        }
    }
}

/// The values without a key that no client writes or reads, such as that of the blank entry of a new Raft leader. In a
/// trace without writes, only a value that begins an epoch counts.
pub(super) fn blanks(files: &[TraceFile]) -> HashSet<String> {
    if !lines_of(files).any(|it| matches!(it, Line::Read { key, .. } if key.is_empty())) {
        return HashSet::new();
    }
    let (mut values, mut firsts, mut has_writes) = (HashSet::new(), BTreeMap::new(), false);
    for line in lines_of(files) {
        match line {
            Line::Write { .. } | Line::Append { write: Some(_), .. } => has_writes = true,
            Line::Append { offset, epoch, key, value, .. } if key.is_empty() => {
                values.insert(value);
                let first = firsts.entry(epoch).or_insert((offset, value));
                *first = (offset, value).min(*first);
            }
            _ => {}
        }
    }
    if !has_writes {
        values = firsts.into_values().map(|it| it.1).collect();
    }
    for line in lines_of(files) {
        if let Line::Write { key, value, .. }
        | Line::Append { key, value, write: Some(_), .. }
        | Line::Read { key, value: Some(value), .. } = line
            && key.is_empty()
        {
            values.remove(value);
        }
    }
    values.into_iter().cloned().collect()
}

/// Whether the first append of a node lies beyond all earlier ones, or records have no appends at all.
pub(super) fn begins_late(trace: &Trace) -> bool {
    let (mut nodes, mut end) = (Vec::new(), 0);
    for (_, line) in &trace.lines {
        let Line::Append { node, offset, .. } = line else { continue };
        if !nodes.contains(&node) {
            if *offset > end {
                return true;
            }
            nodes.push(node);
        }
        end = end.max(offset.saturating_add(1));
    }
    let shows_records = |(_, line): &(_, Line)| {
        matches!(
            line,
            Line::Hw { end: 1.., .. } | Line::Commit { end: 1.. } | Line::Read { end: 1.., .. }
        )
    };
    nodes.is_empty() && trace.lines.iter().any(shows_records)
}
