//! Promises of the protocol that no invariant of logs covers. A broken one violates `no-panic`.

use crate::broker::Replica;
use crate::log::Offset;
use crate::messages::{Message, Partition, Reply};

/// `waited` and `waits` are the last waiting write, before and after new metadata.
pub(crate) fn writes_survive_a_shrink(
    before: Partition,
    waited: Option<Offset>,
    replica: &Replica,
    waits: Option<Offset>,
) {
    let Replica { partition, high_watermark, min_insync, .. } = *replica;
    let can_commit = partition.has_leader_of(before) && partition.isr.len() >= min_insync;
    assert!(
        !can_commit || waits == waited || waited <= Some(high_watermark),
        "a waiting write has failed, although its leader has enough members of the ISR left"
    );
}

pub(crate) fn snapshot_is_needed(message: &Message) {
    let Message::Snapshot(Reply { after, .. }, snapshot) = *message else { return };
    let end = snapshot.end;
    let is_retained = after == end || after.epoch >= end.epoch && after.offset > end.offset;
    assert!(
        !is_retained,
        "a follower gets a snapshot, although its leader has the records that it needs"
    );
}

pub(crate) fn retention_holds(replica: &Replica, retention: usize) {
    let committed = replica.high_watermark.min(replica.log.end().offset);
    assert!(
        committed <= replica.log.start() + retention,
        "after its tick, a broker keeps more committed records than its retention"
    );
}
