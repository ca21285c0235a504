//! `search --calibrate`: compares estimates of unseen behaviour with a sample a thousand times as large.

mod possible;
mod truth;

use super::Search;
use crate::lab::options::{ModelArguments, thread_pool};
use crate::lab::output::{print, print_json};
use crate::lab::{Exit, Failed, Lab, interrupt};
use highwater_base::parallel::map;
use highwater_base::text::counted;
use highwater_engine::model::Checked;
use highwater_engine::search::{CONFIDENCE, Source, Unseen};
use highwater_types::Selection;
use serde::Serialize;
use serde_json::json;
use std::ops::RangeInclusive;
use truth::{GroundTruth, Sample};

/// Default number of sequences in a calibrated search.
const SEQUENCES: u64 = 100;
/// Size of the large sample, as a multiple of a calibrated search.
const TRUTH_TIMES: u64 = 1_000;
/// Maximum number of sequences in a calibrated search: more would not be more accurate, and would take days.
const SEQUENCES_MAX: u64 = 10_000;
/// Number of searches that are extended, to test their estimates of how many more sequences halve the unseen share.
const CONTINUED: u64 = 100;
/// Maximum length of that extension, as a multiple of the search's length.
const CONTINUED_TIMES: u64 = 10;

/// The accuracy of estimates from short searches of a model.
#[derive(Clone, PartialEq, Debug, Serialize)]
struct Calibration {
    model: String,
    searches: u64,
    sequences: u64,
    /// Means over all searches: the unseen share, and the ends of its interval.
    unseen: f64,
    at_least: f64,
    at_most: f64,
    /// The share of searches whose interval contains the true unseen share.
    held: f64,
    /// The unseen share after the extension, divided by the share before it: ideally one half.
    halved_to: Option<f64>,
    /// Number of behaviours that exploration finds, and how many of them the large sample has missed. `null` if the
    /// space is too large, or if the model names its branches.
    possible: Option<u64>,
    never_seen: Option<u64>,
    /// The large sample's estimate of its own unseen share: the upper bound.
    unseen_at_most: f64,
}

impl Search {
    /// Calibrates the selected model, or all.
    pub(super) fn calibrate_all(
        &self,
        searches: u64,
        lab: &Lab,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        if self.sequences.is_some_and(|sequences| !(1..=SEQUENCES_MAX).contains(&sequences)) {
            return Err(Failed::from(format!(
                "--sequences: expected 1 to {SEQUENCES_MAX} with --calibrate; the long search runs {TRUTH_TIMES} \
                 times as many"
            )));
        }
        self.require_obeyed_by_calibration()?;
        interrupt::listen()?;
        let meant = if given.is_plain() { None } else { Some(given.registered(lab)?) };
        let all = || lab.models.iter().collect();
        let pool = thread_pool(self.threads)?;
        let mut rows = Vec::new();
        for registered in meant.map_or_else(all, |registered| vec![registered]) {
            eprintln!("{}", registered.name());
            let model = given.configure(registered.strict.clone())?;
            let (source, _) = self.source(registered, &model)?;
            let selection = self.invariants.selection(&model, model.usual())?;
            match pool.install(|| self.calibrate(&model, &source, selection, searches)) {
                Some(row) => rows.push(row),
                None => return Ok(Exit::Interrupted),
            }
        }
        if self.json {
            print_json(&json!(rows))?;
        } else {
            print(&text(&rows))?;
        }
        let holds = rows.iter().all(|row| row.held >= CONFIDENCE);
        Ok(if holds { Exit::Clean } else { Exit::Violated })
    }

    /// Refuses the options of a search that a calibration cannot obey.
    fn require_obeyed_by_calibration(&self) -> Result<(), Failed> {
        let length = "runs searches of a fixed length, which --sequences sets";
        let (alone, no_findings) = ("runs in one process", "reports no findings and no coverage");
        let options = [
            ("for", self.duration.is_some(), length),
            ("until-covered", self.until_covered.is_some(), length),
            ("max-findings", self.max_findings.is_some(), length),
            ("shard", self.shard.is_some(), alone),
            ("hosts", self.team.has_hosts(), alone),
            ("check-determinism", self.check_determinism, "runs each sequence once"),
            ("certify", self.certify.is_asked_for(), no_findings),
            ("shrink-for", self.shrink_for.is_some(), no_findings),
            ("require-coverage", self.require_coverage, no_findings),
            ("html", self.html.is_some(), no_findings),
            ("out", self.out.as_os_str() != "findings", no_findings),
        ];
        options.iter().find(|(_, is_given, _)| *is_given).map_or(Ok(()), |(option, _, why)| {
            Err(Failed::from(format!("--{option}: --calibrate {why}; leave one of the two out")))
        })
    }

    /// Calibrates a model. `None` if interrupted.
    fn calibrate<M: Checked>(
        &self,
        model: &M,
        source: &impl Source<M>,
        selection: Selection,
        searches: u64,
    ) -> Option<Calibration> {
        let sequences = self.sequences.unwrap_or(SEQUENCES);
        let sample = |seed| Sample { source, selection, seed };
        let truth =
            GroundTruth::of::<M, _>(&sample(self.seed), sequences.saturating_mul(TRUTH_TIMES))?;
        let compare = |number: u64| {
            let sample = sample(self.seed.wrapping_add(1 + number));
            compare::<M, _>(&sample, &truth, sequences, number < CONTINUED)
        };
        let compared = map(searches as usize, |number| {
            (!interrupt::is_requested()).then(|| compare(number as u64))
        });
        let compared: Vec<Comparison> = compared.into_iter().collect::<Option<_>>()?;
        let mean = |of: &dyn Fn(&Comparison) -> f64| {
            compared.iter().map(of).sum::<f64>() / compared.len() as f64
        };
        let unseen = mean(&|one| one.unseen);
        // The summed unseen shares of all extended searches, before and after the extension.
        let (before, after) = compared
            .iter()
            .filter_map(|one| one.later.map(|it| (one.unseen, it)))
            .fold((0.0, 0.0), |(before, after), (one, other)| (before + one, after + other));
        let possible = possible::behaviours(model);
        Some(Calibration {
            model: model.title(),
            searches,
            sequences,
            unseen,
            at_least: mean(&|one| *one.interval().start()),
            at_most: mean(&|one| *one.interval().end()),
            held: mean(&|one| f64::from(u8::from(one.holds()))),
            halved_to: (before > 0.0).then(|| after / before),
            possible: possible.as_ref().map(|all| all.len() as u64),
            never_seen: possible
                .map(|all| all.iter().filter(|&&one| !truth.seen.contains(one)).count() as u64),
            unseen_at_most: truth.unseen_at_most(),
        })
    }
}

/// A search's estimate of its unseen share, and the true share according to the large sample.
struct Comparison {
    /// `None` if the search has seen too many behaviours.
    estimate: Option<Unseen>,
    unseen: f64,
    /// The unseen share after the extension, which should halve it; `None` if the search was not extended.
    later: Option<f64>,
}

impl Comparison {
    /// Without an estimate, any share is possible.
    fn interval(&self) -> RangeInclusive<f64> {
        self.estimate.as_ref().map_or(0.0..=1.0, |estimate| estimate.at_least..=estimate.at_most)
    }

    /// Whether there is an estimate, and its interval contains the truth.
    fn holds(&self) -> bool {
        self.estimate.is_some() && self.interval().contains(&self.unseen)
    }
}

fn compare<M: Checked, S: Source<M>>(
    sample: &Sample<'_, S>,
    truth: &GroundTruth,
    sequences: u64,
    is_continued: bool,
) -> Comparison {
    let mut seen = sample.seen::<M>(0..sequences);
    let estimate = seen.unseen(sequences);
    let unseen = truth.unseen_by(&seen);
    let later = estimate.as_ref().filter(|_| is_continued).map(|estimate| {
        let more = estimate.halved_by.min(sequences * CONTINUED_TIMES);
        seen.add(&sample.seen::<M>(sequences..sequences + more));
        truth.unseen_by(&seen)
    });
    Comparison { estimate, unseen, later }
}

/// A table with a line for each model.
fn text(rows: &[Calibration]) -> String {
    let Some(first) = rows.first() else { return "there is no model\n".into() };
    let percent = |share: f64, digits: usize| format!("{:.digits$} %", share * 100.0);
    let row = |row: &Calibration| {
        let never = row.never_seen.zip(row.possible);
        [
            row.model.clone(),
            percent(row.unseen, 1),
            format!("{:.1} to {}", row.at_least * 100.0, percent(row.at_most, 1)),
            percent(row.held, 1),
            row.halved_to.map_or("-".into(), |left| percent(left, 0)),
            never.map_or("-".into(), |(never, possible)| format!("{never} of {possible}")),
        ]
    };
    let heading = ["model", "unseen", "interval", "holds", "halved to", "never seen"];
    let lines: Vec<_> =
        std::iter::once(heading.map(str::to_owned)).chain(rows.iter().map(row)).collect();
    let widths = [0, 1, 2, 3, 4, 5]
        .map(|column: usize| lines.iter().map(|line| line[column].len()).max().unwrap_or_default());
    let line = |line: &[String; 6]| {
        let cells = line.iter().zip(widths).map(|(cell, width)| format!("{cell:width$}"));
        format!("{}\n", cells.collect::<Vec<_>>().join("  ").trim_end())
    };
    let missed = rows.iter().filter(|row| row.held < CONFIDENCE);
    let missed = missed.map(|row| format!("NOT RELIABLE for {}\n", row.model));
    format!(
        "{}means of {} searches, each of {}\n{}",
        lines.iter().map(line).collect::<String>(),
        first.searches,
        counted(first.sequences, "sequence"),
        missed.collect::<String>(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_estimate_bounds_nothing_and_counts_as_wrong() {
        let compared = Comparison { estimate: None, unseen: 0.5, later: None };
        assert_eq!((compared.interval(), compared.holds()), (0.0..=1.0, false));
    }
}
