//! Fills in what real logs leave out, before one file or several are checked: the crash before a restart, the write of
//! an append, and the order within a step. What cannot be filled in becomes a doubt or a note.

mod answers;
mod crashes;
mod late_isrs;
mod records;

use crate::across::Contradiction;
use crate::file::{FileLine, Trace, TraceFile};
use crate::line::Line;
use crate::{conflicts, write_ids};
use highwater_invariants::distributed::{Place, Unsure};
use highwater_invariants::{PropertyId, Violation};
use late_isrs::LateIsrs;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const TORN: &str = "the line is cut off, and was dropped";
const NO_LEVEL: &str = "a read is not checked unless its `level` is LOCAL, LEADER or LINEARIZABLE";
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
    /// The loggers' own fields, each with its first line.
    ignored: BTreeMap<String, FileLine>,
    /// The ids of writes that are texts, by the numbers that stand for them.
    pub(crate) write_ids: BTreeMap<u32, String>,
    /// Empty unless there is a single file.
    pub(crate) late_isrs: LateIsrs,
    /// The violations that need no order of the lines.
    pub(crate) conflicts: Vec<Contradiction>,
}

impl Gaps {
    /// Returns the files with the lines that they imply, and what stays open.
    pub fn fill(mut files: Vec<TraceFile>) -> (Vec<Trace>, Self) {
        let mut gaps = Self { write_ids: write_ids::assign(&mut files), ..Self::default() };
        let is_single = files.len() == 1;
        for (index, file) in files.iter_mut().enumerate() {
            gaps.notes.extend(file.torn.iter().map(|&number| ((index, number), TORN)));
            for (name, number) in std::mem::take(&mut file.extras.ignored) {
                gaps.ignored.entry(name).or_insert((index, number));
            }
            crashes::insert(&mut file.trace);
            if !is_single {
                gaps.notes.extend(file.unknown_read_level().map(|it| ((index, it), NO_LEVEL)));
                LateIsrs::remove_from(file);
            } else if !file.trace.header.is_of_model() {
                gaps.late_isrs = LateIsrs::of(file);
            }
        }
        if !files.iter().all(|it| it.trace.header.is_simulated()) {
            records::name_writes(&mut files);
            gaps.blanks = records::blanks(&files);
            answers::put_after_commits(&mut files, &mut gaps.notes, &mut gaps.unsure);
            gaps.note_reads(&files);
            gaps.begins_late = matches!(&files[..], [one] if records::begins_late(&one.trace));
        }
        if !files.iter().all(|it| it.trace.header.is_of_model()) {
            gaps.conflicts.extend(conflicts::second_winner(&files));
            gaps.conflicts.extend(conflicts::altered_record(&files, &mut gaps.notes));
        }
        gaps.note_last_steps(&files);
        (files.into_iter().map(|it| it.trace).collect(), gaps)
    }

    /// What was assumed or dropped, each with its first line.
    pub fn notes(&self) -> &[(FileLine, &'static str)] {
        &self.notes
    }

    /// The note that names the loggers' own fields, and the first line with one.
    pub fn ignored_fields(&self) -> Option<(FileLine, String)> {
        const SHOWN_MAX: usize = 30;
        let first = *self.ignored.values().min()?;
        let mut names: Vec<_> = self
            .ignored
            .keys()
            .take(SHOWN_MAX)
            .map(|it| format!("`{}`", it.escape_debug()))
            .collect();
        let more = self.ignored.len() - names.len();
        names.extend((more > 0).then(|| format!("and {more} more")));
        Some((first, format!("ignored fields: {}", names.join(", "))))
    }

    /// The violations that need no order of the lines.
    pub fn conflicts(&self) -> &[Contradiction] {
        &self.conflicts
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
