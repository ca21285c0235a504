//! Checks several trace files without assuming an order between them.
//!
//! Each file is in its writer's order, and clocks are not trusted. So only order-independent facts are checked: a
//! record that any node has reported as committed is the only one at its offset, forever.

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
    let mut seen = Seen::default();
    let mut writers: BTreeMap<&str, usize> = BTreeMap::new();
    for (file, trace) in traces.iter().enumerate() {
        for ((_, number), line) in &trace.lines {
            if let Line::Append { node, .. } = line
                && *writers.entry(node).or_insert(file) != file
            {
                let other = traces[writers[node.as_str()]].files[0].display();
                let reason =
                    format!("{other} also has log events of {node}: expected one file per node");
                return Err(TraceError { file: trace.files[0].clone(), line: *number, reason });
            }
            seen.look_at((file, *number), line);
        }
    }
    seen.compare();
    Ok(seen.found)
}

#[derive(Default)]
struct Seen<'t> {
    nodes: BTreeMap<&'t str, Node>,
    /// The written record for each epoch and offset.
    written: BTreeMap<(u32, u32), Record>,
    /// The committed record for each offset, and the line that reports it.
    committed: BTreeMap<u32, (Record, FileLine)>,
    /// Acknowledged writes, and the lines that report them.
    acknowledged: Vec<(u32, FileLine)>,
    /// Writes that wait for all in-sync replicas.
    waits_for_all: BTreeSet<u32>,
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
                let (key, value) = (key.clone(), value.clone());
                let record = Record { epoch: *epoch, key, value, write: *write, place };
                let first = self.written.entry((*epoch, *offset)).or_insert_with(|| record.clone());
                let fails = (!first.is(&record)).then(|| {
                    let words = format!(
                        "offset {offset} is {}, and {}",
                        record.in_words(),
                        first.in_words()
                    );
                    (place, first.place, words)
                });
                let node = self.nodes.entry(node).or_default();
                node.truncate(*offset);
                node.log.insert(*offset, record);
                self.test(InvariantId::EpochOrder, fails);
            }
            Line::Truncate { node, end } => self.nodes.entry(node).or_default().truncate(*end),
            Line::Hw { node: name, end } => {
                let node = self.nodes.entry(name).or_default();
                let before = std::mem::replace(&mut node.high_watermark, *end);
                let may_forget = node.may_forget;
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
                    self.commit(offset, record, place);
                }
            }
            Line::Crash { node, .. } => {
                let node = self.nodes.entry(node).or_default();
                (node.is_down, node.may_forget) = (true, true);
            }
            Line::Restart { node } => self.nodes.entry(node).or_default().is_down = false,
            Line::Write { write, ack, .. } if ack != "LEADER" && ack != "1" => {
                self.waits_for_all.insert(*write);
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

    /// The checks that need all files.
    fn compare(&mut self) {
        let mut fails = Vec::new();
        // A later leader must have all records that were committed before.
        for ((epoch, offset), record) in &self.written {
            if let Some((committed, other)) = self.committed.get(offset)
                && *epoch > committed.epoch
            {
                let words = format!(
                    "{} is written at offset {offset}, where {} is committed",
                    record.in_words(),
                    committed.in_words()
                );
                fails.push((
                    InvariantId::CommittedPrefixAgreement,
                    Some((record.place, *other, words)),
                ));
            }
        }
        let writes = self
            .written
            .iter()
            .filter_map(|((_, offset), record)| Some((record.write?, (offset, record))));
        let of_write: BTreeMap<_, _> = writes.collect();
        for (write, place) in
            self.acknowledged.iter().filter(|(write, _)| self.waits_for_all.contains(write))
        {
            let Some(&(offset, record)) = of_write.get(write) else { continue };
            let committed = self.committed.get(offset);
            let lost = committed.filter(|(committed, _)| !committed.is(record)).map(
                |(committed, other)| {
                    let words = format!(
                        "{} was acknowledged at offset {offset}, where {} is committed",
                        record.in_words(),
                        committed.in_words()
                    );
                    (*place, *other, words)
                },
            );
            fails.push((InvariantId::AckedDurability, lost));
        }
        for (property, fails) in fails {
            self.test(property, fails);
        }
    }
}
