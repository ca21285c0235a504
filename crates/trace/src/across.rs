//! Checks several trace files without assuming an order between them.
//!
//! Each file is in its writer's order, and clocks are not trusted. So only order-independent facts are checked: a
//! record that any node has reported as committed is the only one at its offset, forever.

mod whole;

use crate::file::{Trace, TraceError};
use crate::line::Line;
use highwater_invariants::{InvariantId, PropertyId};
use std::collections::{BTreeMap, BTreeSet};

/// A line: the index of its file, and its line number, from 1.
pub type FileLine = (usize, usize);

/// Two lines that contradict each other.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Contradiction {
    /// The violated property.
    pub property: PropertyId,
    /// The line at which the violation was found.
    pub place: FileLine,
    /// The line that it contradicts.
    pub other: FileLine,
    /// The contradiction, as text.
    pub words: String,
}

/// The result of comparing trace files.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Across {
    /// The first contradiction for each property.
    pub contradictions: Vec<Contradiction>,
    /// The number of checks, by invariant.
    pub tested: BTreeMap<&'static str, u64>,
}

/// A record, and the line that reports it.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Record {
    epoch: u32,
    key: String,
    value: String,
    write: Option<u32>,
    place: FileLine,
    /// Its index in [`Seen::appends`].
    append: usize,
}

/// An append, linked to that of the preceding record. So the last record of a log stands for that log, without a copy.
struct Append {
    offset: u32,
    epoch: u32,
    previous: Option<usize>,
}

impl Record {
    fn is(&self, other: &Self) -> bool {
        let write = self.write.zip(other.write).is_none_or(|(one, other)| one == other);
        write && (self.epoch, &self.key, &self.value) == (other.epoch, &other.key, &other.value)
    }

    fn in_words(&self) -> String {
        let key = if self.key.is_empty() { String::new() } else { format!("{}=", self.key) };
        format!("{key}{} of epoch {}", self.value, self.epoch)
    }
}

type Election = (u32, Option<(u32, Record)>, FileLine);

#[derive(Default)]
struct Node {
    /// The records by offset: a file may start in the middle of a log.
    log: BTreeMap<u32, Record>,
    high_watermark: u32,
    /// Records below this offset were already checked as committed.
    claimed: u32,
    is_down: bool,
    /// Whether it crashed, and has reported no HW since its restart.
    may_forget: bool,
    /// The latest epoch in the lines of its own file so far.
    epoch: u32,
}

impl Node {
    /// Removes the records from `end` on.
    fn truncate(&mut self, end: u32) {
        self.log.split_off(&end);
        self.claimed = self.claimed.min(end);
    }
}

/// Compares trace files.
///
/// # Errors
/// If two files describe the log of the same node.
pub fn across(traces: &[Trace]) -> Result<Across, TraceError> {
    across_with_doubt(traces).map(|(found, _)| found)
}

/// Like [`across`]. Also returns the first acknowledgement that is a violation unless a file lacks lines.
#[doc(hidden)]
pub fn across_with_doubt(
    traces: &[Trace],
) -> Result<(Across, Option<(FileLine, String)>), TraceError> {
    let mut seen = Seen::default();
    let Some(Trace { header, .. }) = traces.first() else { return Ok(Default::default()) };
    seen.leaders.extend(header.leader.as_deref().map(|leader| (header.epoch, leader)));
    for (file, trace) in traces.iter().enumerate() {
        for ((_, number), line) in &trace.lines {
            if let Line::Append { node, .. } = line
                && *seen.files.entry(node).or_insert(file) != file
            {
                let other = traces[seen.files[node.as_str()]].files[0].display();
                let reason =
                    format!("{other} also has log events of {node}: expected one file per node");
                return Err(TraceError { file: trace.files[0].clone(), line: *number, reason });
            }
        }
    }
    let begins_at_zero = |trace: &Trace| {
        let first = trace.lines.iter().find(|(_, line)| matches!(line, Line::Append { .. }));
        !matches!(first, Some((_, Line::Append { offset: 1.., .. })))
    };
    seen.is_whole = traces.len() == header.nodes.len() && traces.iter().all(begins_at_zero);
    for (file, trace) in traces.iter().enumerate() {
        trace.lines.iter().for_each(|((_, number), line)| seen.look_at((file, *number), line));
    }
    seen.compare(header.epoch);
    let doubt = seen.doubt(header).filter(|_| traces.len() >= header.nodes.len());
    Ok((seen.found, doubt))
}

#[derive(Default)]
struct Seen<'t> {
    nodes: BTreeMap<&'t str, Node>,
    appends: Vec<Append>,
    /// The written record for each epoch and offset.
    written: BTreeMap<(u32, u32), Record>,
    /// The committed record for each offset, and the line that reports it.
    committed: BTreeMap<u32, (Record, FileLine)>,
    /// Acknowledged writes, and the lines that report them.
    acknowledged: Vec<(u32, FileLine)>,
    /// Writes that wait for all in-sync replicas.
    waits_for_all: BTreeSet<u32>,
    /// The number of requests of each write, less its refusals, and the last refusal.
    attempts: BTreeMap<u32, (i64, Option<FileLine>)>,
    /// The nodes that have had each record, by epoch and offset.
    copies: BTreeMap<(u32, u32), BTreeSet<&'t str>>,
    /// Each node that has taken the record at an offset for committed, with the epoch that it knew of then.
    claims: BTreeMap<u32, Vec<(&'t str, u32)>>,
    leaders: BTreeMap<u32, &'t str>,
    /// The elections that winners have logged themselves: the epoch, the last record of the winner's log after its
    /// offset, and the line.
    elections: Vec<Election>,
    /// The file that has the log of each node.
    files: BTreeMap<&'t str, usize>,
    /// Whether each file belongs to one node, and no log begins in its middle.
    is_whole: bool,
    found: Across,
}

impl<'t> Seen<'t> {
    fn test(&mut self, property: PropertyId, fails: Option<(FileLine, FileLine, String)>) {
        *self.found.tested.entry(property.name()).or_default() += 1;
        let is_known = |found: &Contradiction| found.property == property;
        if let Some((place, other, words)) = fails
            && !self.found.contradictions.iter().any(is_known)
        {
            self.found.contradictions.push(Contradiction { property, place, other, words });
        }
    }

    fn look_at(&mut self, place: FileLine, line: &'t Line) {
        match line {
            Line::Append { node, offset, epoch, key, value, write } => {
                let (key, value, append) = (key.clone(), value.clone(), self.appends.len());
                let record = Record { epoch: *epoch, key, value, write: *write, place, append };
                let first = self.written.entry((*epoch, *offset)).or_insert_with(|| record.clone());
                let fails = (!first.is(&record)).then(|| {
                    let words = format!(
                        "offset {offset} is {}, and {}",
                        record.in_words(),
                        first.in_words()
                    );
                    (place, first.place, words)
                });
                first.write = first.write.or(*write);
                self.copies.entry((*epoch, *offset)).or_default().insert(node);
                let node = self.nodes.entry(node).or_default();
                node.truncate(*offset);
                let previous = offset.checked_sub(1).and_then(|it| Some(node.log.get(&it)?.append));
                self.appends.push(Append { offset: *offset, epoch: *epoch, previous });
                node.log.insert(*offset, record.clone());
                node.epoch = node.epoch.max(*epoch);
                if *offset < node.high_watermark && !node.may_forget {
                    self.commit(*offset, record, place);
                }
                self.test(InvariantId::EpochOrder, fails);
            }
            Line::Truncate { node, end } => self.nodes.entry(node).or_default().truncate(*end),
            Line::Hw { node: name, end } => {
                let node = self.nodes.entry(name).or_default();
                let before = std::mem::replace(&mut node.high_watermark, *end);
                let (may_forget, epoch) = (node.may_forget, node.epoch);
                node.may_forget &= node.is_down;
                let claims = node.log.range(node.claimed.min(*end)..*end);
                let claims: Vec<_> =
                    claims.map(|(offset, record)| (*offset, record.clone())).collect();
                if let Some((last, _)) = claims.last() {
                    node.claimed = last + 1;
                }
                if !may_forget {
                    let fails = (*end < before).then(|| {
                        (place, place, format!("the HW of {name} went back from {before} to {end}"))
                    });
                    self.test(InvariantId::HwMonotonicity, fails);
                }
                for (offset, record) in claims {
                    self.claims.entry(offset).or_default().push((name, epoch));
                    self.commit(offset, record, place);
                }
            }
            Line::Crash { node, .. } => {
                let node = self.nodes.entry(node).or_default();
                (node.is_down, node.may_forget) = (true, true);
            }
            Line::Restart { node } => self.nodes.entry(node).or_default().is_down = false,
            Line::Elect { node, epoch } => {
                self.leaders.insert(*epoch, node);
                let is_free = || self.is_whole && self.files.values().all(|&it| it != place.0);
                if self.files.get(&**node).map_or_else(is_free, |&it| it == place.0) {
                    let node = self.nodes.entry(node).or_default();
                    node.epoch = node.epoch.max(*epoch);
                    let last = node.log.last_key_value().map(|(offset, it)| (*offset, it.clone()));
                    self.elections
                        .extend((last.is_some() || self.is_whole).then_some((*epoch, last, place)));
                }
            }
            Line::Write { write, ack, .. } => {
                self.attempts.entry(*write).or_default().0 += 1;
                self.waits_for_all.extend((ack != "LEADER" && ack != "1").then_some(*write));
            }
            Line::Refuse { write } => {
                let (open, refusal) = self.attempts.entry(*write).or_default();
                (*open, *refusal) = (*open - 1, Some(place));
            }
            Line::Ack { write, accepted: true } => self.acknowledged.push((*write, place)),
            _ => {}
        }
    }

    fn commit(&mut self, offset: u32, record: Record, place: FileLine) {
        let fails = match self.committed.get(&offset) {
            None => {
                self.committed.insert(offset, (record, place));
                None
            }
            Some((first, other)) if !first.is(&record) => {
                let words = format!(
                    "offset {offset} is committed as {}, and as {}",
                    record.in_words(),
                    first.in_words()
                );
                Some((place, *other, words))
            }
            Some(_) => None,
        };
        self.test(InvariantId::CommittedPrefixAgreement, fails);
    }
}
