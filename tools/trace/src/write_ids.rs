//! Gives numbers to the writes whose ids are texts, since a [`Line`] holds only numbers.

use crate::file::TraceFile;
use crate::line::Line;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// Gives each text the same unused number in all files, whatever their order. Returns the text of each such number.
pub(super) fn assign(files: &mut [TraceFile]) -> BTreeMap<u32, String> {
    let texts: BTreeSet<_> =
        files.iter().flat_map(|it| &it.extras.write_ids).map(|it| it.1.clone()).collect();
    if texts.is_empty() {
        return BTreeMap::new();
    }
    let used: HashSet<_> = writes(files).filter(|it| it.1.is_none()).map(|it| *it.0).collect();
    let numbers: HashMap<_, _> =
        texts.into_iter().zip((0..u32::MAX).filter(|it| !used.contains(it))).collect();
    for (write, text) in writes(files) {
        *write = text.map_or(*write, |it| numbers[it]);
    }
    numbers.into_iter().map(|(text, number)| (number, text)).collect()
}

/// Each field `write`, and its text if it had one.
fn writes(files: &mut [TraceFile]) -> impl Iterator<Item = (&mut u32, Option<&String>)> {
    files.iter_mut().flat_map(|TraceFile { trace, extras, .. }| {
        let texts = &extras.write_ids;
        trace.lines.iter_mut().enumerate().filter_map(move |(index, (_, line))| match line {
            Line::Append { write: Some(write), .. }
            | Line::Write { write, .. }
            | Line::Refuse { write }
            | Line::Ack { write, .. } => Some((write, texts.get(&index))),
            _ => None,
        })
    })
}
