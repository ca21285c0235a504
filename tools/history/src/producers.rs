//! The operations that send to logs. The sends of one operation are a transaction: all take effect, or none.

use highwater_base::sort;

/// The outcome of an operation that sends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Acknowledged,
    Refused,
    Unknown,
    /// The client got no answer, but a poll returned one of the values.
    Polled,
}

/// An operation that sends.
pub(super) struct Sender {
    /// The number of its process.
    pub(super) process: u32,
    pub(super) outcome: Outcome,
    /// The event number of the call.
    pub(super) called: usize,
    pub(super) lines: (usize, usize),
}

/// A transaction polled a value of a transaction, which must have committed before. Both are indexes of senders.
#[derive(Clone, Copy)]
pub(super) struct Dependency {
    pub(super) writer: u32,
    pub(super) reader: u32,
    pub(super) log: u32,
    pub(super) value: u32,
}

/// Finds a dependency on a cycle, in which some transaction must have polled an uncommitted value.
pub(super) fn on_cycle(mut all: Vec<Dependency>, senders: usize) -> Option<Dependency> {
    sort::by_number(&mut all, |one| one.writer as usize);
    let mut waiting = vec![0_usize; senders];
    for one in &all {
        waiting[one.reader as usize] += 1;
    }
    let mut free: Vec<_> = (0..senders as u32).filter(|it| waiting[*it as usize] == 0).collect();
    while let Some(writer) = free.pop() {
        let first = all.partition_point(|one| one.writer < writer);
        for one in all[first..].iter().take_while(|one| one.writer == writer) {
            waiting[one.reader as usize] -= 1;
            if waiting[one.reader as usize] == 0 {
                free.push(one.reader);
            }
        }
    }
    // Each remaining transaction waits for a remaining one, so a walk backwards ends in a cycle.
    all.retain(|one| waiting[one.writer as usize] > 0);
    sort::by_number(&mut all, |one| one.reader as usize);
    let mut at = *all.first()?;
    while std::mem::take(&mut waiting[at.reader as usize]) > 0 {
        at = *all.get(all.partition_point(|one| one.reader < at.writer))?;
    }
    Some(at)
}
