//! Results of promises, as text and as JSON.

use crate::live::{Fairness, Lasso, Promise};
use crate::model::{Checked, Model};
use crate::result::{Cause, CheckResult, Gap};
use crate::run::{Scenario, run};
use crate::scenario::ScenarioFile;
use highwater_base::stop;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::borrow::Cow;

// The values of `Kept::verdict`. Programs and checkpoints hold them, so they never change.
pub(super) const KEPT: &str = "kept";
const BROKEN: &str = "broken";
pub(super) const NOT_BROKEN: &str = "not broken";
pub(super) const NOT_TESTED: &str = "not tested";
const STOPPED: &str = "stopped by a bound";
pub(super) const NOT_DECIDED: &str = "not decided";

/// The result of one promise.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Kept {
    /// Its name.
    pub promise: Cow<'static, str>,
    /// `kept`, `broken`, `not tested`, `not decided` if it was interrupted, or `not broken` if not all states were
    /// visited, or `stopped by a bound` if its lasso is fair only within the bounds. If the model has a flaw, `nondeterministic: ` and the reason.
    pub verdict: Cow<'static, str>,
    /// The operations before the cycle, in words; only if the promise is broken.
    pub stem: Vec<String>,
    /// The repeated operations, in words.
    pub cycle: Vec<String>,
    /// The stem and one round of the cycle, as a scenario file.
    pub scenario: String,
    /// The bound that has stopped the lasso, if one has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<Gap>,
}

impl Kept {
    /// Whether a lasso violates the promise.
    #[doc(hidden)]
    pub fn is_broken(&self) -> bool {
        self.verdict == BROKEN
    }

    /// The result of a promise without a lasso to show.
    pub(super) fn without_lasso(promise: &'static str, verdict: &'static str) -> Self {
        let stem = Vec::new();
        let cycle = Vec::new();
        let scenario = String::new();
        Self {
            promise: promise.into(),
            verdict: verdict.into(),
            stem,
            cycle,
            scenario,
            stopped: None,
        }
    }

    /// A promise that is broken in this lasso.
    pub(super) fn broken<M: Checked>(model: &M, promise: &Promise<M>, lasso: Lasso<M>) -> Self {
        let words =
            |all: &[M::Operation]| all.iter().map(|one| model.operation_in_words(one)).collect();
        let Lasso { start, stem, cycle, .. } = lasso;
        let (stem_in_words, cycle_in_words) = (words(&stem), words(&cycle));
        let cycle_from = Some(stem.len() + 1);
        let operations = [stem, cycle].concat();
        let file = ScenarioFile::new(Scenario { model: model.clone(), start, operations });
        // If this run also violates another property, the file expects that violation.
        let verdict = run(&file.scenario, file.usual());
        let file = match verdict.failures.first() {
            Some(failure) => file.expecting(failure),
            None => file,
        };
        let name = format!("{} is broken", promise.name);
        Self {
            stem: stem_in_words,
            cycle: cycle_in_words,
            scenario: ScenarioFile { name, cycle_from, ..file }.to_json(),
            ..Self::without_lasso(promise.name, BROKEN)
        }
    }

    /// The same lasso as no violation, because a bound has stopped it.
    pub(super) fn stopped_by(self, gap: Gap) -> Self {
        Self { verdict: STOPPED.into(), scenario: String::new(), stopped: Some(gap), ..self }
    }

    fn gap(&self) -> Option<Gap> {
        match &*self.verdict {
            NOT_TESTED => Some(Cause::NotTested.gap(&*self.promise)),
            NOT_DECIDED => Some(Cause::Unfinished.gap(&*self.promise)),
            _ => self.stopped.clone(),
        }
    }

    /// As text. `is_fair` is whether any fairness is assumed.
    fn to_text(&self, is_fair: bool) -> String {
        let Self { promise, verdict, stem, cycle, .. } = self;
        let mut text = if self.is_broken() {
            format!("BROKEN {promise}\n")
        } else {
            format!("{verdict}: {promise}\n")
        };
        for (step, number) in stem.iter().zip(1..) {
            text.push_str(&format!("  {number:>3} {step}\n"));
        }
        if cycle.is_empty() && self.is_broken() {
            let why =
                if is_fair { "no fair operation is possible" } else { "no fairness is assumed" };
            text.push_str(&format!("   ∞  this state lasts forever: {why}\n"));
        }
        for (step, number) in cycle.iter().zip(stem.len() + 1..) {
            text.push_str(&format!("∞ {number:>3} {step}\n"));
        }
        text.extend(self.stopped.iter().map(|gap| format!("{gap}\n")));
        text
    }

    /// As JSON.
    fn to_json(&self) -> Value {
        let Self { promise, verdict, stem, cycle, .. } = self;
        json!({"name": promise, "verdict": verdict, "stem": stem, "cycle": cycle})
    }
}

/// What these promises show.
pub(super) fn result_of(promises: &[Kept]) -> CheckResult {
    let gaps: Vec<_> = promises.iter().filter_map(Kept::gap).collect();
    CheckResult {
        findings: promises.iter().filter(|it| it.is_broken()).count(),
        tested: promises.len() - gaps.len(),
        gaps,
        is_interrupted: stop::is_requested(),
        ..CheckResult::default()
    }
}

/// All promises, as text.
pub(super) fn in_words(promises: &[Kept], fairness: &[String]) -> String {
    promises.iter().map(|one| one.to_text(!fairness.is_empty())).collect()
}

/// All promises, as JSON.
pub(super) fn in_json(promises: &[Kept]) -> Value {
    promises.iter().map(Kept::to_json).collect()
}

/// The names of fairness conditions, without repetition: several conditions can share one.
pub fn names_of<M: Model>(fairness: &[Fairness<M>]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for one in fairness {
        if !names.contains(&one.name) {
            names.push(one.name.clone());
        }
    }
    names
}

/// The fairness conditions, in words.
pub(super) fn fairness_in_words(names: &[String]) -> String {
    match names {
        [] => "without fairness".into(),
        names => format!("fair: {}", names.join(", ")),
    }
}
