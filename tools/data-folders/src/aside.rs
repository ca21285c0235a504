//! Folders of partitions that a broker has set aside. It does not serve them, but they may have the only copy of a
//! record.

use crate::finding::{Finding, Kind};
use crate::folder::{Aside, Folder, PartitionName, topic_id};
use crate::log::last_batch;
use crate::metadata::Registry;

/// Names the folder, if it has records at or after this offset, or may have.
fn rescue(aside: &Aside, from: i64) -> Option<String> {
    let path = aside.path.display();
    let last = match last_batch(&aside.path) {
        Ok(last) => last?.last_offset,
        Err(error) => return Some(format!("{path} cannot be read ({error}): copy it again")),
    };
    (last >= from)
        .then(|| format!("{path} has offsets up to {last}: save it before its broker starts"))
}

/// Adds to a finding about missing records the folders that may have them. `id` is that of the topic.
pub(super) fn name_rescue(
    finding: &mut Finding,
    folders: &[Folder],
    partition: &PartitionName,
    id: Option<&str>,
) {
    let is_of_topic = |aside: &&Aside| {
        aside.partition == *partition
            && id.zip(topic_id(&aside.path)).is_none_or(|(one, other)| one == other)
    };
    let copies = folders.iter().flat_map(|folder| &folder.set_aside).filter(is_of_topic);
    let from = finding.offset.unwrap_or_default();
    for words in copies.filter_map(|aside| rescue(aside, from)) {
        finding.words.push_str(&format!("; {words}"));
    }
}

/// Reports a folder that has the only records of a partition here, unless its topic was deleted.
pub(super) fn only_copy(
    aside: &Aside,
    folders: &[Folder],
    registry: Option<&Registry>,
) -> Option<Finding> {
    // A snapshot does not have the topics that were deleted before it.
    let is_removed = topic_id(&aside.path).zip(registry).is_some_and(|(id, it)| {
        it.is_removed(&id) || (it.knows_all_epochs() && !it.is_current(&aside.partition.topic, &id))
    });
    if is_removed || folders.iter().any(|folder| folder.has(&aside.partition)) {
        return None;
    }
    let deleted = if aside.is_being_deleted { "unless its topic was deleted, " } else { "" };
    let words = format!(
        "no replica of {} is in these folders: {deleted}add the brokers that have one; {}",
        aside.partition,
        rescue(aside, 0)?
    );
    Some(Finding::new(Kind::NotHere, words))
}
