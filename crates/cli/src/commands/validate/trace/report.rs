//! The result of checking a trace.

mod picture;

use highwater_base::text::counted;
use highwater_base::verdict::{CLEAN, Evidence, VIOLATED};
use highwater_engine::model::{Checked, Outcome};
use highwater_engine::run::{Run, Scenario};
use highwater_engine::test_scope::Method;
use highwater_trace::{
    Across, Contradiction, Ending, FileLine, Gaps, Line, Trace, TraceError, TraceFile, TraceModel,
};
use highwater_types::PropertyId;
use serde_json::{Value, json};
use std::path::PathBuf;

const SEVERAL: &str = "\
Each node is judged by its own file, and between files only what holds in any order is compared.
To check the rest, such as which replicas had a record at its commit, let all nodes write to one file.
";

const NO_HW: &str =
    "The trace has no `hw` line, so a record counts as committed when it is acknowledged.\n";

/// A line of a trace, with a remark.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Remark {
    /// The file.
    pub file: PathBuf,
    /// The line, from 1.
    pub line: usize,
    /// The violated property; `None` if the line contradicts earlier ones.
    pub property: Option<&'static str>,
    /// The evidence for the violation, or why the line contradicts earlier ones.
    pub words: String,
}

impl Remark {
    fn of(contradiction: Contradiction, is_violation: bool, files: &[PathBuf]) -> Self {
        let Contradiction { property, place, other, words } = contradiction;
        let other =
            (other != place).then(|| format!(" ({}:{})", files[other.0].display(), other.1));
        let (file, words) = (files[place.0].clone(), words + &other.unwrap_or_default());
        Self { file, line: place.1, property: is_violation.then(|| property.name()), words }
    }
}

/// The result of checking a trace.
#[derive(Clone, Debug)]
pub struct TraceReport {
    /// Number of lines.
    pub lines: usize,
    /// The first violation of each property.
    pub violations: Vec<Remark>,
    /// Lines that contradict earlier ones; they were skipped.
    pub misfits: Vec<Remark>,
    /// The checked properties, each with the number of times its premise occurred.
    pub tested: Vec<(&'static str, u64)>,
    /// Lines that may or may not be violations.
    doubts: Vec<Remark>,
    /// What was assumed or dropped.
    notes: Vec<Remark>,
    /// Whether the trace has several files, between which there is no certain order.
    is_of_several: bool,
    /// What the model of `--against` says of the trace.
    of_model: Evidence,
    scenario: Scenario<TraceModel>,
    files: Vec<PathBuf>,
    /// The file and the number of each line of the scenario.
    places: Vec<FileLine>,
}

impl TraceReport {
    /// Checks a trace line by line. Across several files, only order-independent facts are compared.
    ///
    /// # Errors
    /// If a trace names something undefined, or the files do not belong together.
    ///
    /// # Panics
    /// If there is no trace.
    pub fn new(traces: Vec<Trace>) -> Result<Self, TraceError> {
        Self::with(traces, |_| Ok(()))
    }

    /// Like [`TraceReport::new`]. `adjust` may change the trace's model first, as by [`TraceModel::except`].
    ///
    /// # Errors
    /// As for [`TraceReport::new`], and those of `adjust`.
    ///
    /// # Panics
    /// If there is no trace.
    pub fn with<E: From<TraceError>>(
        traces: Vec<Trace>,
        adjust: impl FnOnce(&mut TraceModel) -> Result<(), E>,
    ) -> Result<Self, E> {
        Self::of_files(traces.into_iter().map(Into::into).collect(), adjust)
    }

    /// Like [`TraceReport::with`], for files that may be cut off. The command `validate trace` calls this.
    ///
    /// # Errors
    /// As for [`TraceReport::with`].
    ///
    /// # Panics
    /// If there is no file.
    pub fn of_files<E: From<TraceError>>(
        files: Vec<TraceFile>,
        adjust: impl FnOnce(&mut TraceModel) -> Result<(), E>,
    ) -> Result<Self, E> {
        let lines = files.iter().map(|it| it.trace.lines.len()).sum();
        let (traces, gaps) = Gaps::fill(files);
        let (trace, several) = match <[Trace; 1]>::try_from(traces) {
            Ok([trace]) => (trace, None),
            Err(several) => (Trace::merged(several.clone())?, Some(several)),
        };
        let places: Vec<_> = trace.lines.iter().map(|(place, _)| *place).collect();
        let files = trace.files.clone();
        let mut scenario = trace.into_scenario()?;
        scenario.model.set_gaps(gaps.clone());
        adjust(&mut scenario.model)?;
        let notes = gaps.notes().iter().map(|&(place, words)| (place, words.to_owned()));
        let notes = gaps.ignored_fields().into_iter().chain(notes).map(|((file, line), words)| {
            Remark { file: files[file].clone(), line, property: None, words }
        });
        let (notes, is_of_several) = (notes.collect(), several.is_some());
        let (violations, misfits, doubts, tested) = Default::default();
        let mut report = Self {
            lines,
            violations,
            misfits,
            tested,
            doubts,
            notes,
            is_of_several,
            of_model: Evidence::default(),
            scenario,
            files,
            places,
        };
        match several {
            None => report.check_one(&gaps),
            Some(traces) => report.check_several(&traces)?,
        }
        Ok(report)
    }

    fn check_several(&mut self, traces: &[Trace]) -> Result<(), TraceError> {
        let (scenario, files, model) = (&self.scenario, &self.files, &self.scenario.model);
        let (Across { contradictions, mut tested }, doubts) = model.across(traces)?;
        // The others need an order, and are worth a mention only if they were asked for.
        let is_weak = |it: &Line| matches!(it, Line::Read { level, .. } if level != "LINEARIZABLE");
        let is_expected = |it: &PropertyId| {
            is_main(it.name())
                || !model.header.invariants.is_empty()
                || it.name() == "weak-reads" && scenario.operations.iter().any(is_weak)
        };
        for expected in model.usual().among(&model.properties()).filter(is_expected) {
            tested.entry(expected.name()).or_default();
        }
        let remark = |it, is_violation| Remark::of(it, is_violation, files);
        self.violations = contradictions.into_iter().map(|it| remark(it, true)).collect();
        self.doubts = doubts.into_iter().map(|it| remark(it, false)).collect();
        self.tested = tested.into_iter().collect();
        Ok(())
    }

    fn check_one(&mut self, gaps: &Gaps) {
        let Self { violations, misfits, doubts, tested, .. } = self;
        let (scenario, files, places) = (&self.scenario, &self.files, &self.places);
        let model = &scenario.model;
        let selection = model.usual();
        let mut run = Run::of(scenario, selection);
        let is_end = |line: &Line| matches!(line, Line::Step { .. } | Line::Tick {});
        let end = Line::Step { operation: None };
        let is_open = model.header.tells_steps && !scenario.operations.last().is_none_or(is_end);
        let closing = places.last().filter(|_| is_open).map(|place| (&end, place));
        // Why a violation from here on proves nothing.
        let mut caveat = None;
        for (index, (line, &(file, number))) in
            scenario.operations.iter().zip(places).chain(closing).enumerate()
        {
            let remark = |property, words| {
                let file = files[file].clone();
                Remark { file, line: number, property, words }
            };
            let known = run.failures().len();
            if let Outcome::Refused(why) = run.apply(line) {
                misfits.push(remark(None, model.misfit_in_words(run.state(), line, why)));
                if matches!(line, Line::Append { .. } | Line::Truncate { .. } | Line::Write { .. })
                {
                    caveat.get_or_insert("But lines that do not fit were skipped");
                }
            }
            let is_wanted =
                doubts.is_empty() && selection.contains(PropertyId::StaleEpochRejection);
            doubts.extend(run.state().doubt().filter(|_| is_wanted).map(|why| {
                remark(
                    None,
                    format!("stale-epoch-rejection: the node obeys an earlier leader. {why}"),
                )
            }));
            for failure in &run.failures()[known..] {
                let (name, words) =
                    (failure.property().name(), model.explain(&failure.violation.evidence));
                let index = index.min(places.len() - 1);
                let late_isr =
                    || model.late_isr_doubt(&scenario.operations, index, failure.property());
                match caveat.or(gaps.doubt(index, &failure.violation)).or_else(late_isr) {
                    None => violations.push(remark(Some(name), words)),
                    Some(caveat) => {
                        doubts.push(remark(None, format!("{name}: {words}. {caveat}")));
                    }
                }
            }
        }
        let verdict = run.verdict();
        let checked = model.properties().into_iter().filter(|&one| selection.contains(one));
        *tested = checked.map(|one| (one.name(), verdict.tested[one.index()])).collect();
        for conflict in gaps.conflicts() {
            let name = conflict.property.name();
            if let Some((_, times)) = tested.iter_mut().find(|it| it.0 == name)
                && violations.iter().all(|it| it.property != Some(name))
            {
                *times += 1;
                let index = violations.partition_point(|it| it.line <= conflict.place.1);
                violations.insert(index, Remark::of(conflict.clone(), true, files));
            }
        }
    }

    /// `violated`, `clean`, or `undecided` if none of the main invariants was tested or some lines do not fit or cannot be judged.
    pub fn verdict(&self) -> &'static str {
        let of_model = self.of_model;
        // The invariants of a model can stand in for the main ones.
        let tests_enough = self.tests_main_invariant() || of_model.seen > 0;
        let has_doubts = !self.misfits.is_empty() || !self.doubts.is_empty();
        let evidence = Evidence {
            is_violated: !self.violations.is_empty() || of_model.is_violated,
            is_incomplete: has_doubts || !tests_enough || of_model.is_incomplete,
            seen: self.tested.iter().filter(|&&(_, times)| times > 0).count() + of_model.seen,
        };
        evidence.verdict()
    }

    /// Lets the search for a run of a model count in the verdict.
    pub(crate) fn add_fit(&mut self, ending: &Ending) {
        let (is_violated, is_incomplete) = match ending {
            Ending::Fits(found) => (found.verdict == VIOLATED, found.verdict != CLEAN),
            Ending::Stops { .. } => (true, false),
            Ending::TooMany => (false, true),
        };
        let lines = self.scenario.operations.iter();
        let seen =
            lines.filter(|it| matches!(it, Line::Append { .. } | Line::Elect { .. })).count();
        self.of_model = Evidence { is_violated, is_incomplete, seen };
    }

    /// Whether the trace is undecided only because it tests too little.
    fn tests_nothing(&self) -> bool {
        [&self.misfits, &self.doubts, &self.violations].into_iter().all(Vec::is_empty)
            && !self.tests_main_invariant()
    }

    /// Whether one of the five main invariants was tested. If the trace selects none of them, any other counts.
    fn tests_main_invariant(&self) -> bool {
        let are_left_out = !self.tested.iter().any(|(name, _)| is_main(name));
        self.tested.iter().any(|&(name, times)| times > 0 && (are_left_out || is_main(name)))
    }

    fn waivers(&self) -> Vec<String> {
        self.scenario
            .model
            .test_scope(Method::Replay)
            .gaps
            .into_iter()
            .map(|it| it.subject)
            .collect()
    }

    /// As text.
    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for Remark { file, line, property, words } in self.violations.iter().chain(&self.misfits) {
            let what = property
                .map_or("DOES NOT FIT".to_owned(), |property| format!("VIOLATED {property}"));
            text.push_str(&format!("{}:{line}: {what}: {words}\n", file.display()));
        }
        for Remark { file, line, words, .. } in &self.doubts {
            text.push_str(&format!("{}:{line}: UNDECIDED {words}\n", file.display()));
        }
        for Remark { file, line, words, .. } in &self.notes {
            text.push_str(&format!("{}:{line}: NOTE: {words}\n", file.display()));
        }
        let untested = self.tested.iter().filter(|(_, times)| *times == 0).map(|(name, _)| *name);
        let untested: Vec<_> = untested.collect();
        if !untested.is_empty() {
            text.push_str(&format!("NOT TESTED: {}\n", untested.join(", ")));
        }
        let waivers = self.waivers();
        if !waivers.is_empty() {
            text.push_str(&format!("NOT APPLICABLE: {} (--except)\n", waivers.join(", ")));
        }
        let times: u64 = self.tested.iter().map(|(_, times)| times).sum();
        let tested = self.tested.len() - untested.len();
        let (verdict, lines) = (self.verdict(), counted(self.lines as u64, "line"));
        let tested = counted(tested as u64, "invariant");
        let times = counted(times, "time");
        if self.tests_nothing() {
            text.push_str("The trace tests none of the five main invariants. Log `hw`, `ack`, `read` or `fetch` events too.\n");
        }
        if self.scenario.model.lacks_hw() && !self.tests_nothing() {
            text.push_str(NO_HW);
        }
        if self.is_of_several {
            text.push_str(SEVERAL);
        }
        text + &format!("{verdict}: {lines}, {tested} tested {times}\n")
    }

    /// As JSON.
    pub fn to_json(&self) -> Value {
        let remarks = |remarks: &[Remark]| -> Value {
            let remarks = remarks.iter().map(|remark| {
                json!({
                    "file": remark.file.display().to_string(),
                    "line": remark.line,
                    "property": remark.property,
                    "reason": remark.words,
                })
            });
            remarks.collect()
        };
        let tested =
            self.tested.iter().map(|(name, times)| ((*name).to_owned(), Value::from(*times)));
        json!({
            "verdict": self.verdict(),
            "lines": self.lines,
            "violations": remarks(&self.violations),
            "misfits": remarks(&self.misfits),
            "undecided": remarks(&self.doubts),
            "notes": remarks(&self.notes),
            "tested": tested.collect::<serde_json::Map<_, _>>(),
            "excepted": self.waivers(),
        })
    }
}

/// Whether it is one of the five main invariants.
fn is_main(name: &str) -> bool {
    PropertyId::GENERAL[..5].iter().any(|main| main.name() == name)
}
