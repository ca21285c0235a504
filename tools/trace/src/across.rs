//! Checks several trace files without assuming an order between them: translates their lines for the invariants.

use crate::file::{FileLine, Trace, TraceError};
use crate::gaps::Gaps;
use crate::line::{Line, ack_level};
use crate::mirror::{Mirror, packet_in};
use crate::model::TraceModel;
use crate::names::TraceNames;
use crate::terms::{FOLLOWER_HW, Terms};
use highwater_engine::model::Checked;
use highwater_invariants::distributed::Read;
use highwater_invariants::distributed::files::{self, Cluster, Logged};
use highwater_invariants::{AckLevel, LeaderEpoch, Offset, PropertyId, View, WriteId};
use highwater_ticks::read_level_named;
use std::collections::BTreeMap;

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

/// Compares trace files.
///
/// # Errors
/// If two files describe the log of the same node.
pub fn across(traces: &[Trace]) -> Result<Across, TraceError> {
    across_with_doubt(traces).map(|(found, _)| found)
}

/// Like [`across`]. Also returns the first line that may or may not be a violation.
#[doc(hidden)]
pub(crate) fn across_with_doubt(
    traces: &[Trace],
) -> Result<(Across, Option<(FileLine, String)>), TraceError> {
    if traces.is_empty() {
        return Ok(Default::default());
    }
    let (traces, gaps) = Gaps::fill(traces.iter().cloned().map(Into::into).collect());
    let mut model = TraceModel::of(&traces)?;
    model.set_gaps(gaps);
    let (found, doubts) = model.across(&traces)?;
    Ok((found, doubts.into_iter().next().map(|it| (it.place, it.words))))
}

impl TraceModel {
    /// Checks the files of this model's trace for its usual invariants. Also returns the lines that may or may not be
    /// violations.
    ///
    /// # Errors
    /// If two files describe the log of the same node.
    #[doc(hidden)]
    pub fn across(&self, traces: &[Trace]) -> Result<(Across, Vec<Contradiction>), TraceError> {
        require_one_file_a_log(traces)?;
        let (called, selection) = (&*self.called, self.terms.testable(self.usual()));
        let start = Mirror::new(&self.header, called, &self.terms)
            .map_err(|reason| TraceError { file: traces[0].files[0].clone(), line: 1, reason })?;
        // Beside `commit` lines, a node's own HW may lag behind its answers.
        let mut all = traces.iter().flat_map(|trace| &trace.lines);
        let has_commits =
            self.header.tells_commits && all.any(|(_, line)| matches!(line, Line::Commit { .. }));
        let cluster = Cluster {
            nodes: called.nodes(),
            leader: start.leader(),
            epoch: start.leader_epoch(),
            isr: start.isr(),
            minimum: start.min_insync_replicas(),
            tells_steps: self.header.tells_steps,
            lacks_hw: self.terms.lacks_hw || has_commits,
            waives_follower_hw: self.terms.waives(FOLLOWER_HW),
        };
        let gaps = &self.terms.gaps;
        let translated = traces.iter().enumerate().map(|(file, trace)| {
            let told = trace.lines.iter().enumerate().map(|(index, (_, line))| {
                told(line, !gaps.without_value.contains(&(file, index)), called, &self.terms)
                    .unwrap_or(Logged::Other)
            });
            told.collect()
        });
        let verdicts =
            files::check_logs(cluster, &translated.collect::<Vec<_>>(), gaps.unsure.clone());

        let properties = self.properties();
        let tested =
            selection.among(&properties).map(|it| (it.name(), verdicts.tested[it.index()]));
        let mut tested: BTreeMap<_, _> = tested.filter(|&(_, times)| times > 0).collect();
        let (mut contradictions, mut doubts) = (Vec::new(), Vec::new());
        for remark in verdicts.remarks.into_iter().filter(|it| selection.contains(it.property)) {
            let (property, [place, other]) = (
                remark.property,
                remark.places.map(|(file, index)| (file, traces[file].place(index).1)),
            );
            let words = self.explain(&remark.evidence);
            if let Some(doubt) = remark.doubt {
                let words = format!("{}: {words}. {doubt}", property.name());
                doubts.push(Contradiction { property, place, other, words });
            } else {
                contradictions.push(Contradiction { property, place, other, words });
            }
        }
        for conflict in gaps.conflicts.iter().filter(|it| selection.contains(it.property)) {
            if contradictions.iter().all(|it| it.property != conflict.property) {
                *tested.entry(conflict.property.name()).or_default() += 1;
                doubts.retain(|it| it.property != conflict.property);
                contradictions.push(conflict.clone());
            }
        }
        Ok((Across { contradictions, tested }, doubts))
    }
}

fn require_one_file_a_log(traces: &[Trace]) -> Result<(), TraceError> {
    let mut files = BTreeMap::new();
    for (file, trace) in traces.iter().enumerate() {
        for ((_, number), line) in &trace.lines {
            if let Line::Append { node, .. } = line
                && *files.entry(node).or_insert(file) != file
            {
                let other = traces[files[node]].files[0].display();
                let reason = format!(
                    "{other} also has log events of {node}: expected one file per node; join rotated files in their order, as with `cat`"
                );
                return Err(TraceError { file: trace.files[0].clone(), line: *number, reason });
            }
        }
    }
    Ok(())
}

/// A line for the invariants; `None` if it tells them nothing. `has_value` is false for a read that omits it.
fn told(line: &Line, has_value: bool, called: &TraceNames, terms: &Terms) -> Option<Logged> {
    let node = line.node().and_then(|name| called.node_of(name).ok());
    Some(match line {
        Line::Append { offset, epoch, key, value, write, .. } => {
            let entry = terms.entry(*epoch, called.record_of(key, value)?);
            let entry = write.map_or(entry, |write| entry.of_write(WriteId(write)));
            let (offset, epoch) = (Offset(offset.saturating_add(1)), LeaderEpoch(*epoch));
            Logged::Append { node: node?, offset, entry, epoch }
        }
        Line::Truncate { end, .. } => Logged::Truncate { node: node?, end: Offset(*end) },
        Line::Hw { end, .. } => Logged::Hw { node: node?, end: Offset(*end) },
        Line::Commit { end } => Logged::Commit(Offset(*end)),
        Line::Down { .. } | Line::Crash { .. } => Logged::Crash(node?),
        Line::Restart { .. } => Logged::Restart(node?),
        Line::Elect { epoch, .. } => Logged::Elect { node: node?, epoch: LeaderEpoch(*epoch) },
        Line::Leader { epoch, .. } => Logged::Leader { node, epoch: LeaderEpoch(*epoch) },
        Line::Isr { isr } => Logged::Isr(called.nodes_of(isr).ok()?),
        Line::Fetch { handled, .. } => {
            Logged::Fetch { packet: packet_in(line, called)?, is_handled: *handled }
        }
        Line::Write { write, ack, .. } => {
            Logged::Write(WriteId(*write), ack_level(ack).unwrap_or(AckLevel::AllIsr))
        }
        Line::Refuse { write } => Logged::Refuse(WriteId(*write)),
        Line::Ack { write, accepted: true } => Logged::Accept(WriteId(*write)),
        Line::Read { level, key, value, end, .. } => {
            let value = value.as_ref().and_then(|value| called.value_of(value));
            let read = Read { node: node?, key: called.key_of(key)?, value, end: Offset(*end) };
            Logged::Read { read, level: read_level_named(level)?, has_value }
        }
        Line::Step { .. } | Line::Tick {} => Logged::Step,
        _ => return None,
    })
}
