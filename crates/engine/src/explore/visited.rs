//! The visited states of all workers. Each stores an equal range of fingerprints, in its table and on its disk.
//!
//! A worker sends the fingerprints that it has reached to their owners, and receives one bit for each: new or not. Once
//! some states are on disk, that answer is tentative. The fingerprints then wait until the level is complete or memory
//! is full, are looked up on disk together, and get a second answer.

use crate::explore::checkpoint;
use crate::explore::collisions::Nearest;
use crate::explore::disk::{Disk, Wanted, merge};
use crate::explore::error::Result;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::routed::Routed;
use crate::explore::table::{Marks, PARTS, Table};
use crate::explore::wire;
use crate::explore::worker_group::WorkerGroup;
use highwater_base::parallel;

/// Number of received fingerprints that a thread takes at a time.
const LIST: usize = 4096;

/// Fingerprints in ascending order, from memory or from disk.
type Ascending<'l> = Box<dyn Iterator<Item = checkpoint::Result<Fingerprint>> + 'l>;

/// This worker's part of the visited states, as [stretched](Fingerprint::stretched) fingerprints.
pub(super) struct Visited {
    /// All of them, or those since the last write to `disk`.
    pub(super) table: Table,
    pub(super) disk: Option<Disk>,
    /// Lists of fingerprints that are new in the table but may be on disk, each with the worker that sent it.
    waiting: Vec<(usize, Vec<u8>)>,
    waiting_bytes: usize,
    /// The owners of the fingerprints for which this worker awaits a second answer; empty if it is alone.
    owners: Vec<u32>,
}

impl Visited {
    pub(super) fn new(bits: u32) -> Self {
        let (waiting, waiting_bytes, owners) = Default::default();
        Self { table: Table::new(bits), disk: None, waiting, waiting_bytes, owners }
    }

    /// Whether some states are on disk, so that answers are tentative. It is the same for all workers.
    pub(super) fn is_spilled(&self) -> bool {
        self.disk.as_ref().is_some_and(|disk| disk.spilled > 0)
    }

    /// Inserts the fingerprints of all workers, in the order of workers and lists. Returns for each whether it is new.
    pub(super) fn insert(
        &mut self,
        workers: &WorkerGroup<'_>,
        lists: &[Vec<Fingerprint>],
    ) -> Result<Vec<Vec<bool>>> {
        let size = workers.size;
        let bits = self.table.bits();
        if size == 1 {
            return Ok(self.store(lists, &vec![0; lists.len()]));
        }
        let routed = Routed::new(lists, size, |one| one.owner(size));
        let parcels = parallel::map(size, |owner| wire::parcel_of(&routed.of(owner), bits));
        let received = workers.exchange(parcels)?;
        let (senders, parts): (Vec<_>, Vec<_>) = (received.iter().enumerate())
            .flat_map(|(sender, parcel)| {
                parcel.chunks(LIST * wire::width(bits)).map(move |part| (sender, part))
            })
            .unzip();
        let own = parallel::map(parts.len(), |part| {
            wire::fingerprints(parts[part], bits).map(|one| one.stretched(size)).collect()
        });
        let answers = routed.answers(&reply(workers, &senders, &self.store(&own, &senders))?);
        if self.is_spilled() {
            let new = lists.iter().zip(&answers).flat_map(|(list, answers)| new_of(list, answers));
            self.owners.extend(new.map(|one| one.owner(size) as u32));
        }
        Ok(answers)
    }

    /// Inserts lists of this worker's fingerprints, which `senders` have sent. Returns for each whether it is new.
    fn store(&mut self, lists: &[Vec<Fingerprint>], senders: &[usize]) -> Vec<Vec<bool>> {
        let answers = self.table.insert_in_order(lists);
        let bits = self.table.bits();
        if self.is_spilled() {
            let waiting = parallel::map(lists.len(), |number| {
                let new: Vec<_> = new_of(&lists[number], &answers[number]).collect();
                (senders[number], wire::parcel_of(&new, bits))
            });
            self.waiting_bytes += waiting.iter().map(|(_, list)| list.len()).sum::<usize>();
            self.waiting.extend(waiting);
        }
        answers
    }

    /// Whether no fingerprint awaits a second answer.
    pub(super) const fn is_settled(&self) -> bool {
        self.waiting.is_empty() && self.owners.is_empty()
    }

    /// Drops the second answers, for fingerprints that cannot be on disk.
    pub(super) fn forget_waiting(&mut self) {
        (self.waiting, self.waiting_bytes, self.owners) = Default::default();
    }

    /// The second answers: for each fingerprint that this worker was told to be new, in order, whether it is.
    pub(super) fn settle(&mut self, workers: &WorkerGroup<'_>) -> Result<Vec<bool>> {
        let Some(disk) = &self.disk else { return Ok(Vec::new()) };
        let bits = self.table.bits();
        let waiting = self.waiting.iter().flat_map(|(_, list)| wire::fingerprints(list, bits));
        let marks = disk.runs.mark(&self.table, Some(&Wanted::new(waiting)))?;
        self.answer_again(workers, &marks)
    }

    /// Like [`Visited::settle`], but also writes the table to disk, and begins with an empty one.
    pub(super) fn spill(&mut self, workers: &WorkerGroup<'_>) -> Result<Vec<bool>> {
        let Some(disk) = &mut self.disk else { return Ok(Vec::new()) };
        let marks = disk.runs.mark(&self.table, None)?;
        disk.runs.add(&self.table, &marks)?;
        let answers = self.answer_again(workers, &marks);
        self.table = Table::new(self.table.bits());
        answers
    }

    /// `marks` tells which fingerprints of the table were on disk.
    fn answer_again(&mut self, workers: &WorkerGroup<'_>, marks: &[Marks]) -> Result<Vec<bool>> {
        let (senders, lists): (Vec<_>, Vec<_>) = self.waiting.drain(..).unzip();
        self.waiting_bytes = 0;
        let table = &self.table;
        let answers: Vec<Vec<bool>> = parallel::map(lists.len(), |number| {
            let list: Vec<_> = wire::fingerprints(&lists[number], table.bits()).collect();
            table.are_marked(&list, marks).into_iter().map(|is_on_disk| !is_on_disk).collect()
        });
        if workers.size == 1 {
            return Ok(answers.concat());
        }
        let mut replies: Vec<_> =
            reply(workers, &senders, &answers)?.into_iter().map(Vec::into_iter).collect();
        let answer = |owner: u32| replies[owner as usize].next().expect("an owner answers all");
        Ok(std::mem::take(&mut self.owners).into_iter().map(answer).collect())
    }

    /// Bytes in memory: now, or at most while `more` fingerprints are inserted.
    pub(super) fn bytes_with(&self, more: Option<usize>) -> usize {
        let table = more.map_or_else(|| self.table.bytes(), |more| self.table.bytes_with(more));
        let more = more.filter(|_| self.is_spilled()).unwrap_or(0) * wire::width(self.table.bits());
        let runs = self.disk.as_ref().map_or(0, |disk| disk.runs.bytes().0);
        table + more + self.waiting_bytes + size_of_val(self.owners.as_slice()) + runs
    }

    /// The smallest distances between the fingerprints of all workers, in ascending order of their ranges.
    pub(super) fn nearest(&self, workers: &WorkerGroup<'_>) -> Result<Vec<Nearest>> {
        let runs = self.disk.as_ref().map(|disk| &disk.runs).filter(|runs| !runs.is_empty());
        let table = &self.table;
        let of_part = |part| {
            let mut nearest = Nearest::default();
            let Some(runs) = runs else {
                table.sorted_of(part).for_each(|one| nearest.add(one));
                return Ok(nearest);
            };
            let of_runs = runs.sorted(part).map(|list| Box::new(list) as Ascending<'_>);
            let of_table = Box::new(table.sorted_of(part).map(Ok)) as Ascending<'_>;
            merge(of_runs.chain([of_table]).collect(), |one| {
                nearest.add(one);
                Ok(())
            })?;
            Ok(nearest)
        };
        let parts: checkpoint::Result<Vec<_>> = parallel::map(PARTS, of_part).into_iter().collect();
        workers.all_gather(Nearest::of(&parts?).unstretched(workers.index, workers.size))
    }
}

/// The fingerprints whose answer is that they are new.
fn new_of(list: &[Fingerprint], answers: &[bool]) -> impl Iterator<Item = Fingerprint> {
    list.iter().zip(answers).filter(|(_, is_new)| **is_new).map(|(one, _)| *one)
}

/// Sends lists of answers to their `senders`. Returns the answers of each owner.
fn reply(
    workers: &WorkerGroup<'_>,
    senders: &[usize],
    answers: &[Vec<bool>],
) -> Result<Vec<Vec<bool>>> {
    let mut replies = vec![Vec::new(); workers.size];
    for (&sender, answers) in senders.iter().zip(answers) {
        replies[sender].extend_from_slice(answers);
    }
    let received = workers.exchange(replies.iter().map(|reply| wire::pack(reply)).collect())?;
    Ok(received.iter().map(|reply| wire::unpack(reply)).collect())
}
