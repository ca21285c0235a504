//! The checks that need all files.

use super::{Append, FileLine, Record, Seen};
use crate::line::Header;
use highwater_invariants::InvariantId;
use std::collections::BTreeMap;

/// Two lines, and how they contradict each other.
type Failure = (FileLine, FileLine, String);

impl Seen<'_> {
    pub(super) fn compare(&mut self, first_epoch: u32) {
        if let Some(failure) = self.leader_without_commit(first_epoch) {
            self.test(InvariantId::CommittedPrefixAgreement, Some(failure));
        }
        let by_write = self.by_write();
        let lost = self.promises(&by_write).map(|(place, records)| {
            // After a retry, a write has several records, and one is enough.
            let replaced = records.iter().map(|&(offset, record)| {
                let (committed, other) = self.committed.get(&offset).filter(|(it, _)| !it.is(record))?;
                let (record, committed) = (record.in_words(), committed.in_words());
                Some((place, *other, format!("{record} was acknowledged at offset {offset}, where {committed} is committed")))
            });
            replaced.min().flatten()
        });
        let lost: Vec<_> = lost.collect();
        let mut refused = self.attempts.iter().filter(|(_, (open, _))| *open <= 0);
        let refused = refused.find_map(|(write, (_, place))| {
            by_write.get(write)?.iter().find_map(|(offset, record)| {
                let (_, other) = self.committed.get(offset).filter(|(it, _)| it.is(record))?;
                Some((
                    (*place)?,
                    *other,
                    format!("{} was refused, but it is committed", record.in_words()),
                ))
            })
        });
        for failure in lost {
            self.test(InvariantId::AckedDurability, failure);
        }
        // Without an order, this is all that can be said of admission, so a pass does not count as a test.
        if refused.is_some() {
            self.test(InvariantId::MinInsyncAdmission, refused);
        }
    }

    /// A leader that lacks or replaces a record which was committed before its epoch.
    fn leader_without_commit(&self, first_epoch: u32) -> Option<Failure> {
        let last_epoch =
            self.written.keys().map(|(epoch, _)| epoch).chain(self.leaders.keys()).max()?;
        // A later leader may commit the record of an early epoch, so that epoch alone proves nothing.
        let committed_before = |offset: u32, epoch: u32| {
            let commit = self.committed.get(&offset).filter(|(it, _)| it.epoch < epoch)?;
            let mut claims = self.claims.get(&offset).into_iter().flatten();
            // A deposed leader may have the HW from that later one.
            let is_by_earlier_leader = claims.clone().all(|&(_, known)| known <= epoch)
                && claims.any(|&(node, known)| {
                    let was_reelected = self.leaders.range(epoch..).any(|(_, it)| *it == node);
                    known < epoch
                        && self.leaders.get(&known.max(first_epoch)) == Some(&node)
                        && !was_reelected
                });
            (epoch == *last_epoch || is_by_earlier_leader).then_some(commit)
        };
        let replaced = self.written.iter().find_map(|(&(epoch, offset), record)| {
            let (committed, other) = committed_before(offset, epoch)?;
            let (written, committed) = (record.in_words(), committed.in_words());
            Some((
                record.place,
                *other,
                format!("{written} is written at offset {offset}, where {committed} is committed"),
            ))
        });
        replaced.or_else(|| {
            let divergences = self.divergences();
            self.elections.iter().find_map(|&(epoch, ref last, place)| {
                let lacking = match last {
                    None => [Some(0), None],
                    Some((offset, last)) => {
                        [self.lack_shown_by(*offset, last), divergences[last.append]]
                    }
                };
                let mut lacking = lacking.into_iter().flatten();
                let (end, (committed, other)) =
                    lacking.find_map(|it| Some((it, committed_before(it, epoch)?)))?;
                let words = format!(
                    "the leader of epoch {epoch} lacks {}, which is committed at offset {end}",
                    committed.in_words()
                );
                Some((place, *other, words))
            })
        })
    }

    /// An offset at which a log with this last record lacks the commit, if there is one. It needs no earlier record, so
    /// it also serves a file that begins in the middle of a log.
    fn lack_shown_by(&self, offset: u32, last: &Record) -> Option<u32> {
        match self.committed.range(..=offset).next_back()? {
            (&at, (it, _)) if at == offset && it.is(last) => offset.checked_add(1),
            (&at, (it, _)) => (at == offset || it.epoch > last.epoch).then_some(at),
        }
    }

    /// For the log after each append, the first offset at which another record is committed.
    fn divergences(&self) -> Vec<Option<u32>> {
        let mut all: Vec<Option<u32>> = Vec::with_capacity(self.appends.len());
        for &Append { offset, epoch, previous } in &self.appends {
            let differs = self.committed.get(&offset).is_some_and(|(it, _)| it.epoch != epoch);
            all.push(previous.and_then(|it| all[it]).or(differs.then_some(offset)));
        }
        all
    }

    /// The first acknowledged write that too few files have ever had, or that none has at its end.
    pub(super) fn doubt(&self, header: &Header) -> Option<(FileLine, String)> {
        let minimum = match header.min_insync_replicas {
            0 => header.nodes.len() / 2 + 1,
            minimum => minimum,
        };
        self.promises(&self.by_write()).find_map(|(place, records)| {
            let copies = records.iter().map(|(offset, it)| self.copies[&(it.epoch, *offset)].len()).max()?;
            let is_kept = records.iter().any(|(offset, record)| {
                self.nodes.values().any(|node| node.log.get(offset).is_some_and(|it| it.is(record)))
            });
            let record = records[0].1.in_words();
            let words = if !is_kept {
                format!("acked-durability: {record} was acknowledged, but is in no log at the end")
            } else if copies < minimum {
                format!("min-insync-admission: {record} was acknowledged, but only {copies} of the {minimum} needed logs had it")
            } else {
                return None;
            };
            Some((place, format!("{words}. That is a violation if the files are complete")))
        })
    }

    /// The records of each write, with their offsets.
    fn by_write(&self) -> BTreeMap<u32, Vec<(u32, &Record)>> {
        let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (&(_, offset), record) in &self.written {
            if let Some(write) = record.write {
                all.entry(write).or_default().push((offset, record));
            }
        }
        all
    }

    /// Each acknowledgement of an `ALL_ISR` write, with the records of that write.
    fn promises<'r, R>(
        &self,
        by_write: &'r BTreeMap<u32, R>,
    ) -> impl Iterator<Item = (FileLine, &'r R)> {
        let all = self.acknowledged.iter().filter(|(write, _)| self.waits_for_all.contains(write));
        all.filter_map(|(write, place)| Some((*place, by_write.get(write)?)))
    }
}
