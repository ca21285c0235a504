//! The result of checking a trace.

use highwater_base::account::Evidence;
use highwater_base::text::counted;
use highwater_engine::model::{Checked, Outcome};
use highwater_engine::run::{Run, Scenario};
use highwater_engine::scenario::ScenarioFile;
use highwater_render::Picture;
use highwater_trace::{Across, Contradiction, Line, Trace, TraceError, TraceModel};
use highwater_types::{PropertyId, Selection};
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
    /// Whether the trace has several files, between which there is no certain order.
    is_of_several: bool,
    scenario: Scenario<TraceModel>,
    selection: Selection,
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
        let (trace, several) = match <[Trace; 1]>::try_from(traces) {
            Ok([trace]) => (trace, None),
            Err(several) => (Trace::merged(several.clone())?, Some(several)),
        };
        let places: Vec<_> = trace.lines.iter().map(|(place, _)| *place).collect();
        let files = trace.files.clone();
        let mut scenario = trace.into_scenario()?;
        adjust(&mut scenario.model)?;
        Ok(match several {
            None => Self::of_one(scenario, &files, &places),
            Some(traces) => Self::of_several(scenario, &files, &traces)?,
        })
    }

    fn of_several(
        scenario: Scenario<TraceModel>,
        files: &[PathBuf],
        traces: &[Trace],
    ) -> Result<Self, TraceError> {
        let model = &scenario.model;
        let (Across { contradictions, mut tested }, doubts) = model.across(traces)?;
        // The others need an order, and are worth a mention only if they were asked for.
        let is_expected =
            |it: &PropertyId| is_main(it.name()) || !model.header.invariants.is_empty();
        for expected in model.usual().among(&model.properties()).filter(is_expected) {
            tested.entry(expected.name()).or_default();
        }
        let remark = |Contradiction { property, place, other, words }, is_violation: bool| {
            let other =
                (other != place).then(|| format!(" ({}:{})", files[other.0].display(), other.1));
            let (file, words) = (files[place.0].clone(), words + &other.unwrap_or_default());
            Remark { file, line: place.1, property: is_violation.then(|| property.name()), words }
        };
        Ok(Self {
            lines: scenario.operations.len(),
            violations: contradictions.into_iter().map(|it| remark(it, true)).collect(),
            misfits: Vec::new(),
            doubts: doubts.into_iter().map(|it| remark(it, false)).collect(),
            tested: tested.into_iter().collect(),
            is_of_several: true,
            scenario,
            selection: Selection::NONE,
        })
    }

    /// `places` has the file and the number of each line.
    fn of_one(
        scenario: Scenario<TraceModel>,
        files: &[PathBuf],
        places: &[(usize, usize)],
    ) -> Self {
        let model = &scenario.model;
        let selection = model.usual();
        let mut run = Run::of(&scenario, selection);
        let [mut violations, mut misfits, mut doubts] = [const { Vec::new() }; 3];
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
            if index == places.len() {
                caveat.get_or_insert("the trace ends within this step");
            }
            if let Outcome::Refused(why) = run.apply(line) {
                misfits.push(remark(None, model.misfit_in_words(run.state(), line, why)));
                if matches!(line, Line::Append { .. } | Line::Truncate { .. } | Line::Write { .. })
                {
                    caveat.get_or_insert("lines that do not fit were skipped");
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
                match caveat {
                    None => violations.push(remark(Some(name), words)),
                    Some(caveat) => {
                        doubts.push(remark(None, format!("{name}: {words}; but {caveat}")));
                    }
                }
            }
        }
        let verdict = run.verdict();
        let checked = model.properties().into_iter().filter(|&one| selection.contains(one));
        let tested = checked.map(|one| (one.name(), verdict.tested[one.index()])).collect();
        let lines = scenario.operations.len();
        // A picture must not show a violation that proves nothing.
        let selection =
            if violations.is_empty() && !doubts.is_empty() { Selection::NONE } else { selection };
        Self {
            lines,
            violations,
            misfits,
            doubts,
            tested,
            is_of_several: false,
            scenario,
            selection,
        }
    }

    /// `violated`, `clean`, or `undecided` if none of the main invariants was tested or some lines do not fit or cannot be judged.
    pub fn verdict(&self) -> &'static str {
        let seen = self.tested.iter().filter(|&&(_, times)| times > 0).count();
        let is_incomplete =
            !self.misfits.is_empty() || !self.doubts.is_empty() || !self.tests_main_invariant();
        Evidence { is_violated: !self.violations.is_empty(), is_incomplete, seen }.verdict()
    }

    /// Whether the trace is undecided only because it tests too little.
    pub fn tests_nothing(&self) -> bool {
        [&self.misfits, &self.doubts, &self.violations].into_iter().all(Vec::is_empty)
            && !self.tests_main_invariant()
    }

    /// Whether one of the five main invariants was tested. If the trace selects none of them, any other counts.
    fn tests_main_invariant(&self) -> bool {
        let are_left_out = !self.tested.iter().any(|(name, _)| is_main(name));
        self.tested.iter().any(|&(name, times)| times > 0 && (are_left_out || is_main(name)))
    }

    fn waivers(&self) -> Vec<&'static str> {
        self.scenario.model.not_applicable().into_iter().map(|(name, _)| name).collect()
    }

    /// The run as lanes.
    pub fn picture(&self) -> Picture {
        Picture::checking(&ScenarioFile::new(self.scenario.clone()), self.selection)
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
            "tested": tested.collect::<serde_json::Map<_, _>>(),
            "excepted": self.waivers(),
        })
    }
}

/// Whether it is one of the five main invariants.
fn is_main(name: &str) -> bool {
    PropertyId::GENERAL[..5].iter().any(|main| main.name() == name)
}
