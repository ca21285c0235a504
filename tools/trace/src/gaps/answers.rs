//! A leader may log the answers of a commit first, and its new HW in the next line.

use crate::file::{FileLine, TraceFile, lines_of};
use crate::line::{Line, ack_level};
use highwater_invariants::AckLevel;
use highwater_invariants::distributed::Unsure;
use std::collections::{BTreeSet, HashMap, HashSet};

const ONE_STEP: &str = "an `ack` directly before its `hw` is taken for one step with it, so an early answer can hide \
    there. To check that, log `hw` first, or mark the steps";

/// Moves each such `hw` line before its answers. Notes the answers whose `hw` line may be cut off.
pub(super) fn put_after_commits(
    files: &mut [TraceFile],
    notes: &mut Vec<(FileLine, &'static str)>,
    unsure: &mut Unsure,
) {
    let (mut waiting, mut leaders) = (HashSet::new(), BTreeSet::new());
    leaders.extend(
        files
            .iter()
            .filter_map(|it| Some((it.trace.header.epoch, it.trace.header.leader.clone()?))),
    );
    for line in lines_of(files) {
        match line {
            Line::Write { write, ack, .. } if ack_level(ack) == Some(AckLevel::AllIsr) => {
                waiting.insert(*write)
            }
            Line::Elect { node, epoch } => leaders.insert((*epoch, node.clone())),
            _ => continue,
        };
    }
    let leaders: BTreeSet<_> =
        leaders.iter().map(|(epoch, node)| (*epoch, node.as_str())).collect();
    let (mut first_moved, mut has_hw_first, mut last_answers) = (None, false, BTreeSet::new());
    for (file, TraceFile { trace, .. }) in files.iter_mut().enumerate() {
        // `early` is the index of the first answer above the HW, with its offset, if only answers have followed it.
        let (mut offsets, mut high_watermark, mut early) = (HashMap::new(), 0, None);
        for index in 0..=trace.lines.len() {
            let before = early.take();
            match trace.lines.get(index).map(|it| &it.1) {
                Some(Line::Append { node, offset, epoch, write: Some(write), .. })
                    if leaders.contains(&(*epoch, node.as_str())) && waiting.contains(write) =>
                {
                    offsets.insert(*write, *offset);
                }
                Some(Line::Ack { write, accepted }) => {
                    let offset = accepted.then(|| offsets.remove(write)).flatten();
                    has_hw_first |= offset.is_some_and(|it| it < high_watermark);
                    early =
                        before.or(offset.filter(|&it| it >= high_watermark).map(|it| (index, it)));
                }
                Some(&(Line::Hw { end, .. } | Line::Commit { end })) => {
                    high_watermark = end.max(high_watermark);
                    if let Some((first, _)) = before.filter(|&(_, offset)| offset < end) {
                        first_moved.get_or_insert((file, trace.lines[first].0.1));
                        trace.lines[first..=index].rotate_right(1);
                    }
                }
                Some(Line::Crash { .. }) | None => {
                    last_answers
                        .extend((before.map_or(index, |it| it.0)..index).map(|it| (file, it)));
                }
                Some(_) => {}
            }
        }
    }
    // A single file shows the copies at the answer, so nothing can hide there.
    if files.len() > 1 && !files[0].trace.header.tells_steps {
        notes.extend(first_moved.map(|it| (it, ONE_STEP)));
    }
    if first_moved.is_some() {
        unsure.steps.extend(last_answers);
    } else if !has_hw_first {
        unsure.answers = last_answers;
    }
}
