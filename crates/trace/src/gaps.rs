//! Fills in what real logs leave out, before one file or several are checked: the crash before a restart, the write of
//! an append, and the order within a step. What cannot be filled in becomes a doubt or a note.

mod answers;
mod crashes;
mod records;

use crate::file::{FileLine, Trace, TraceFile};
use crate::line::Line;
use highwater_invariants::distributed::{Place, Unsure};
use highwater_invariants::{PropertyId, Violation};
use std::collections::{BTreeSet, HashSet};

const TORN: &str = "the line is cut off, and was dropped";
const NO_VALUE: &str = "a read without `value` is checked only by its `end`. If it returned nothing, log \"value\": null";

/// What the files of a cluster leave open.
#[doc(hidden)]
#[derive(Clone, Debug, Default)]
pub struct Gaps {
    /// What was assumed or dropped.
    pub(crate) notes: Vec<(FileLine, &'static str)>,
    pub(crate) unsure: Unsure,
    /// The values of the records that reads pass over.
    pub(crate) blanks: HashSet<String>,
    /// The reads whose value is not logged. In a single file, these are all reads or none.
    pub(crate) without_value: BTreeSet<Place>,
    /// Whether a single file lacks the first records.
    begins_late: bool,
}

impl Gaps {
    /// Returns the files with the lines that they imply, and what stays open.
    pub fn fill(mut files: Vec<TraceFile>) -> (Vec<Trace>, Self) {
        let mut gaps = Self::default();
        for (index, file) in files.iter_mut().enumerate() {
            gaps.notes.extend(file.torn.iter().map(|&number| ((index, number), TORN)));
            crashes::insert(&mut file.trace);
        }
        if !files.iter().all(|it| it.trace.header.is_simulated()) {
            records::name_writes(&mut files);
            gaps.blanks = records::blanks(&files);
            answers::put_after_commits(&mut files, &mut gaps.notes, &mut gaps.unsure);
            gaps.note_reads(&files);
            gaps.begins_late = matches!(&files[..], [one] if records::begins_late(&one.trace));
        }
        gaps.note_last_steps(&files);
        (files.into_iter().map(|it| it.trace).collect(), gaps)
    }

    /// What was assumed or dropped, each with its first line.
    pub fn notes(&self) -> &[(FileLine, &'static str)] {
        &self.notes
    }

    /// Why a violation at the line with this index, in a single file, proves nothing.
    pub fn doubt(&self, index: usize, violation: &Violation) -> Option<&'static str> {
        let needs_logs = violation.property != PropertyId::HwMonotonicity;
        let late =
            "But the file lacks the first records; check rotated files with one for each node";
        self.unsure
            .doubt((0, index), &violation.evidence)
            .or((self.begins_late && needs_logs).then_some(late))
    }

    fn note_reads(&mut self, files: &[TraceFile]) {
        let (mut omitting, mut has_values) = (Vec::new(), false);
        for (file, TraceFile { trace, nulls, .. }) in files.iter().enumerate() {
            for (index, ((_, number), line)) in trace.lines.iter().enumerate() {
                let Line::Read { value, end, .. } = line else { continue };
                let is_null = nulls.as_ref().map_or(files.len() == 1, |it| it.contains(number));
                if value.is_some() || is_null {
                    has_values = true;
                } else if *end > 0 {
                    omitting.push(((file, index), (file, *number)));
                }
            }
        }
        let places = omitting.iter().map(|it| it.0).collect();
        // Many writers of JSON omit a null.
        if has_values && files.len() == 1 {
            self.unsure.reads = places;
        } else {
            self.without_value = places;
            self.notes.extend(omitting.first().map(|it| (it.1, NO_VALUE)));
        }
    }

    fn note_last_steps(&mut self, files: &[TraceFile]) {
        for (file, TraceFile { trace, .. }) in files.iter().enumerate() {
            // A client has the same first line as the nodes, but no steps.
            let is_of_client = |(_, line): &(_, Line)| {
                matches!(
                    line,
                    Line::Write { .. } | Line::Refuse { .. } | Line::Ack { .. } | Line::Read { .. }
                )
            };
            if trace.header.tells_steps && !trace.lines.iter().all(is_of_client) {
                let lines = trace.lines.iter().enumerate().rev();
                let open = lines.take_while(|(_, (_, it))| {
                    !matches!(
                        it,
                        Line::Step { .. }
                            | Line::Tick {}
                            | Line::Rest { .. }
                            | Line::Recovered { .. }
                    )
                });
                self.unsure.steps.extend(open.map(|(index, _)| (file, index)));
            }
        }
    }
}
