//! Accepted writes that every replica has lost, for any model that keeps a ledger.

use highwater_engine::panel::{Notice, Notices};
use highwater_invariants::ledger::Promises;
use highwater_invariants::{AckLevel, Entry, Fact, Ledger, Names, Offset};

/// Headings of the notices about lost writes, by ack level.
const LOSS_HEADINGS: [(AckLevel, &str); 2] = [
    (AckLevel::AllIsr, "GONE: every copy of what was acknowledged here is lost"),
    (AckLevel::Leader, "GONE: accepted by the leader alone, which promises nothing, and lost"),
];

/// The names of the counters of [`count`].
pub const COUNTED: &[&str] = &[
    "gone.ALL_ISR.writes",
    "gone.ALL_ISR.sequences",
    "gone.ALL_ISR.refusing_sequences",
    "gone.LEADER.writes",
    "gone.LEADER.sequences",
    "gone.LEADER.refusing_sequences",
];

/// Reports accepted writes that every replica has lost. This is not a violation: if every node loses its unsynced
/// data, all copies of an entry can be lost although every rule was kept.
pub fn report(ledger: &Ledger, names: &impl Names, notices: &mut Notices) {
    let in_words = |offset, entry| {
        format!("{} at offset {}", Fact::Entry(Some(entry)).in_words(names), names.place(offset))
    };
    report_in_words(ledger, &in_words, notices);
}

/// Like [`report`], with the caller's words for each lost write.
pub fn report_in_words(
    ledger: &Ledger,
    in_words: &dyn Fn(Offset, Entry) -> String,
    notices: &mut Notices,
) {
    let served = ledger.served_at_last();
    let revision = u64::from(ledger.losses()) << 2 | served.map_or(2, u64::from);
    let Some(notices) = notices.renew(revision) else { return };
    for (ack, heading) in LOSS_HEADINGS {
        for (offset, entry) in ledger.promises(ack).into_iter().flat_map(Promises::gone) {
            notices.push(Notice { heading, words: in_words(offset, entry) });
        }
    }
    if let Some(served) = served.filter(|_| !notices.is_empty()) {
        let words = if served {
            "the partition serves on without it"
        } else {
            "the partition refuses to serve, although faults have stopped"
        };
        notices.push(Notice { heading: "AND THEN", words: words.into() });
    }
}

/// Counts accepted writes that no replica has at the end.
#[inline]
pub fn count(ledger: &Ledger, counts: &mut [u64]) {
    if ledger.losses() == 0 {
        return;
    }
    let refuses = ledger.served_at_last() == Some(false);
    for ((ack, _), counts) in LOSS_HEADINGS.into_iter().zip(counts.chunks_mut(3)) {
        let writes = ledger.promises(ack).map_or(0, |promises| promises.gone().count());
        counts[0] += writes as u64;
        counts[1] += u64::from(writes > 0);
        counts[2] += u64::from(writes > 0 && refuses);
    }
}
