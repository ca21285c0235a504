//! The check of a trace with a file for each node.

use super::ClientLinearizability;
use crate::distributed::files::{Answer, Files, IF_COMPLETE, ReadLine, Record, Tally};
use crate::distributed::{Read, Values};
use crate::{Entry, Evidence, Fact, KeyId, Offset, ReadLevel};
use std::collections::BTreeMap;

/// A node's read sees the writes that its own file has acknowledged before. The answers in other files have no order
/// with it, so a fresh read does not count as a test.
pub(crate) fn check(files: &Files, tally: &mut Tally) {
    if files.reads.is_empty() {
        return;
    }
    let acknowledged = acknowledged(files);
    let mut values = Values::default();
    files.records.iter().for_each(|it| values.insert(it.offset, it.entry));
    for &ReadLine { read, level, has_value, place, .. } in &files.reads {
        let Some(answers) = acknowledged.get(&(place.0, read.key)) else { continue };
        let earlier = &answers[..answers.partition_point(|it| it.0.place < place)];
        let Some(&(answer, record)) = earlier.last() else { continue };
        let is_fresh = read.end >= record.offset
            || read
                .value
                .is_some_and(|it| values.offsets(read.key, it, record.offset).next().is_some());
        if is_fresh
            || level != ReadLevel::Linearizable
            || !files.overview.owners[place.0].contains(read.node)
        {
            continue;
        }
        // After a retry, the answer may be for a copy before the beginning of the file.
        let is_meant = files.overview.initial_log_end(read.node) == Offset::ZERO
            || answer.leader.is_some_and(|(_, hw)| hw >= record.offset);
        let doubt = if has_value {
            (!is_meant).then_some(IF_COMPLETE)
        } else {
            Some("That is a violation if it returned an older value; log its `value`")
        };
        let evidence = read_below_answer(read, record.offset, record.entry);
        tally.fail(ClientLinearizability::ID, [place, answer.place], evidence, doubt);
    }
}

/// The evidence against a read that ends before an acknowledged entry.
#[doc(hidden)]
pub fn read_below_answer(read: Read, offset: Offset, entry: Entry) -> Evidence {
    let sentence = "a linearizable read at {node} is of its log up to {end}, but {entry} at offset {@offset} was acknowledged before";
    Evidence::new("read-not-linearizable", sentence)
        .with("node", Fact::Node(read.node))
        .with("end", Fact::Offset(read.end))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
}

/// By file and key: each answer whose committed record lies after those of all earlier answers.
fn acknowledged(files: &Files) -> BTreeMap<(usize, KeyId), Vec<(&Answer, &Record)>> {
    let mut all = BTreeMap::<_, Vec<(_, &Record)>>::new();
    for answer in &files.answers {
        let committed = files.records_of(answer.write).filter(|it| files.commit_of(it).is_some());
        let Some(record) = committed.min_by_key(|it| it.offset) else { continue };
        let answers = all.entry((answer.place.0, record.entry.key())).or_default();
        if answers.last().is_none_or(|it| it.1.offset < record.offset) {
            answers.push((answer, record));
        }
    }
    all
}
