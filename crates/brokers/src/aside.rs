//! Folders of partitions that a broker has set aside. It does not serve them, but they may have the only copy of a
//! record.

use crate::finding::{Finding, Kind};
use crate::folder::{Folder, PartitionName};
use crate::log::last_batch;
use crate::metadata::Registry;
use crate::replica::topic_id;
use std::path::{Path, PathBuf};

/// A folder such as `orders-0.<id>-stray`: a replica that is no longer assigned to the broker (`-stray`), is being
/// deleted (`-delete`), or is being moved to this disk (`-future`).
#[derive(Clone, Debug)]
pub(super) struct Aside {
    pub(super) partition: PartitionName,
    pub(super) path: PathBuf,
    is_being_deleted: bool,
}

impl Aside {
    pub(super) fn of_folder(parent: &Path, name: &str) -> Option<Self> {
        let (name_and_id, why @ ("stray" | "delete" | "future")) = name.rsplit_once('-')? else {
            return None;
        };
        let partition = PartitionName::of_folder(name_and_id.rsplit_once('.')?.0)?;
        Some(Self { partition, path: parent.join(name), is_being_deleted: why == "delete" })
    }

    /// Names the folder, if it has records at or after this offset.
    fn rescue(&self, from: i64) -> Option<String> {
        let last = last_batch(&self.path).ok()??.last_offset;
        let path = self.path.display();
        (last >= from)
            .then(|| format!("{path} has offsets up to {last}: save it before its broker starts"))
    }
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
    for words in copies.filter_map(|aside| aside.rescue(from)) {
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
        aside.rescue(0)?
    );
    Some(Finding::new(Kind::NotHere, words))
}
