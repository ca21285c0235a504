//! Merges several files of one cluster into one order, for pictures.
//!
//! Each file is in its writer's order, but clocks of different writers are not trusted. The events imply a partial
//! order: the leader has a record before its followers, a high watermark advances after the whole ISR has the record,
//! and a client gets its answer after that. Among the possible next lines, one with the earliest epoch is taken. Often
//! several orders are possible, so no verdict depends on the choice: [`across`](crate::across) checks only
//! order-independent facts.

use crate::file::{Trace, TraceError};
use crate::line::Line;
use crate::mirror::Mirror;
use crate::names::TraceNames;
use crate::terms::Terms;
use highwater_invariants::{LeaderEpoch, NodeId, Offset, View};
use std::collections::{BTreeMap, BTreeSet};

impl Trace {
    /// Merges files of one cluster into one trace.
    ///
    /// # Errors
    /// If the files are from different clusters.
    ///
    /// # Panics
    /// If `traces` is empty.
    pub fn merged(mut traces: Vec<Self>) -> Result<Self, TraceError> {
        let mut first = traces.remove(0);
        for other in &traces {
            let differs = match () {
                () if other.header.nodes != first.header.nodes => "other nodes",
                () if other.header != first.header => "another first line",
                () => continue,
            };
            let reason = format!("it has {differs} than {}", first.files[0].display());
            return Err(TraceError { file: other.files[0].clone(), line: 1, reason });
        }
        let all: Vec<_> = std::iter::once(first.lines)
            .chain(traces.iter_mut().map(|one| std::mem::take(&mut one.lines)))
            .collect();
        first.files.extend(traces.into_iter().flat_map(|one| one.files));
        first.lines = Vec::new();
        let error = |(file, line): (usize, usize), reason| TraceError {
            file: first.files[file].clone(),
            line,
            reason,
        };
        let lines = all.iter().flatten().map(|(_, line)| line);
        let called = TraceNames::all(&first.header, &lines).map_err(|(place, reason)| {
            let files = all.iter().enumerate();
            let mut numbers = files
                .flat_map(|(file, lines)| lines.iter().map(move |((_, line), _)| (file, *line)));
            error(place.and_then(|place| numbers.nth(place)).unwrap_or((0, 1)), reason)
        })?;
        let terms = Terms::of(&first.header, &lines);
        let mirror =
            Mirror::new(&first.header, &called, &terms).map_err(|reason| error((0, 1), reason))?;
        first.lines = Merge::new(mirror, &called, &terms, &all).merged();
        Ok(first)
    }
}

/// The files during the merge.
struct Merge<'t> {
    mirror: Mirror,
    called: &'t TraceNames,
    terms: &'t Terms,
    files: Vec<Reading<'t>>,
    /// The known leader of each epoch.
    leaders: BTreeMap<u32, NodeId>,
    /// Writes whose request is in a file.
    writes: BTreeSet<u32>,
    /// Writes whose request was already merged.
    asked: BTreeSet<u32>,
}

/// A file, and the position in it.
struct Reading<'t> {
    lines: &'t [((usize, usize), Line)],
    next: usize,
    /// The latest epoch that its writer has reported.
    epoch: u32,
}

impl<'t> Merge<'t> {
    fn new(
        mirror: Mirror,
        called: &'t TraceNames,
        terms: &'t Terms,
        all: &'t [Vec<((usize, usize), Line)>],
    ) -> Self {
        let epoch = mirror.leader_epoch().0;
        let writes = all.iter().flatten().filter_map(|(_, line)| match line {
            Line::Write { write, .. } => Some(*write),
            _ => None,
        });
        Self {
            leaders: mirror.leader().map(|leader| (epoch, leader)).into_iter().collect(),
            writes: writes.collect(),
            asked: BTreeSet::new(),
            files: all.iter().map(|lines| Reading { lines, next: 0, epoch }).collect(),
            mirror,
            called,
            terms,
        }
    }

    fn merged(mut self) -> Vec<((usize, usize), Line)> {
        let mut merged = Vec::new();
        loop {
            let heads = self.files.iter().enumerate().filter_map(|(file, reading)| {
                let (_, line) = reading.lines.get(reading.next)?;
                let epoch = epoch_of(line).unwrap_or(reading.epoch).max(reading.epoch);
                Some((!self.is_ready(line), epoch, file))
            });
            let Some((_, epoch, file)) = heads.min() else { return merged };
            let reading = &mut self.files[file];
            let ((_, number), line) = &reading.lines[reading.next];
            (reading.next, reading.epoch) = (reading.next + 1, epoch);
            // Contradictions are ignored here, and shown in the picture.
            let _ = self.mirror.take(line, self.called, self.terms);
            match line {
                Line::Elect { epoch, .. } => {
                    self.leaders.extend(self.mirror.leader().map(|leader| (*epoch, leader)));
                }
                Line::Write { write, .. } => drop(self.asked.insert(*write)),
                _ => {}
            }
            merged.push(((file, *number), line.clone()));
        }
    }

    /// Whether a later line requests this write.
    fn waits_for(&self, write: u32) -> bool {
        self.writes.contains(&write) && !self.asked.contains(&write)
    }

    /// Whether everything that must precede this line has been placed.
    fn is_ready(&self, line: &Line) -> bool {
        let mirror = &self.mirror;
        let node_of = |name: &str| self.called.node_of(name).ok();
        let has = |node: NodeId, end: u32| mirror.log_end_offset(node) >= Offset(end);
        match line {
            Line::Append { node, offset, epoch, key, value, write } => {
                let Some(node) = node_of(node) else { return true };
                if write.is_some_and(|write| self.waits_for(write)) {
                    return false;
                }
                if self.leaders.get(epoch) == Some(&node) {
                    return true;
                }
                let record = self.called.record_of(key, value);
                let is_it = |peer: NodeId| {
                    mirror.entry(peer, Offset(offset + 1)).is_some_and(|entry| {
                        entry.leader_epoch() == LeaderEpoch(*epoch)
                            && Some((entry.key(), entry.value())) == record
                    })
                };
                mirror.nodes().iter().any(|peer| peer != node && is_it(peer))
            }
            Line::Hw { node, end } => match node_of(node) {
                Some(node) if mirror.leader() == Some(node) => {
                    mirror.isr().iter().all(|member| has(member, *end))
                }
                _ => mirror.high_watermark() >= Offset(*end),
            },
            Line::Fetch { epoch, .. } => LeaderEpoch(*epoch) <= mirror.leader_epoch(),
            // A node that joins the ISR has all committed records.
            Line::Isr { isr } => {
                let isr = self.called.nodes_of(isr).unwrap_or_default();
                mirror.nodes().iter().all(|node| {
                    match (mirror.isr().contains(node), isr.contains(node)) {
                        (false, true) => has(node, mirror.high_watermark().0),
                        _ => true,
                    }
                })
            }
            // A node that restarts without all committed records has already left the ISR and lost the leadership.
            Line::Restart { node } => node_of(node).is_none_or(|node| {
                let counts = mirror.isr().contains(node) || mirror.leader() == Some(node);
                !counts || has(node, mirror.high_watermark().0)
            }),
            Line::Ack { write, .. } | Line::Refuse { write } if self.waits_for(*write) => false,
            Line::Ack { write, accepted: true } => mirror.is_kept(*write),
            Line::Read { end, level, .. } => {
                level != "LINEARIZABLE" || mirror.high_watermark() >= Offset(*end)
            }
            _ => true,
        }
    }
}

/// The epoch in a line, if it is the writer's own.
fn epoch_of(line: &Line) -> Option<u32> {
    match line {
        Line::Append { epoch, .. } | Line::Elect { epoch, .. } | Line::Leader { epoch, .. } => {
            Some(*epoch)
        }
        _ => None,
    }
}
