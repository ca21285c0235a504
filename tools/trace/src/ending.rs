//! The result of matching a trace with a model, and its limits.

use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, run};
use highwater_engine::scenario::ScenarioFile;
use highwater_invariants::Selection;

/// The result of matching a trace with a model.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fit {
    /// The model, and its rules.
    pub model: String,
    /// Number of visited states.
    pub states: usize,
    /// Whether the model matches.
    pub ending: Ending,
}

/// Whether a model can produce a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Ending {
    /// The model can produce the whole trace.
    Fits(Found),
    /// The model can produce everything before this line, but not this line.
    Stops {
        /// The index of the line in the trace, from 0.
        line: usize,
        /// The last matching state, as text.
        state: String,
        /// The steps that the model allows there, each with the lines that it would produce.
        allowed: Vec<String>,
    },
    /// The search reached its limit of states or memory.
    TooMany,
}

/// A run of a model that matches a trace, and the violations in it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Found {
    /// The run, as a scenario file.
    pub scenario: String,
    /// `violated`, `clean` or `undecided`.
    pub verdict: &'static str,
    /// The violated properties, with their evidence.
    pub violations: Vec<(&'static str, String)>,
}

impl Found {
    pub(super) fn of<M: Checked>(scenario: Scenario<M>, invariants: &[String]) -> Self {
        let model = &scenario.model;
        let named = |name: &str| invariants.iter().any(|invariant| invariant == name);
        let known = model.properties().into_iter().filter(|one| named(one.name()));
        let known: Vec<_> = known.collect();
        let selection = if known.is_empty() { model.usual() } else { Selection::of(&known) };
        let verdict = run(&scenario, selection);
        let violations = verdict.failures.iter().map(|failure| {
            let place = failure.phase.place_in_words(failure.operation);
            let words = model.explain(&failure.violation.evidence);
            (failure.property().name(), format!("{place}: {words}"))
        });
        let violations = violations.collect();
        let file = match verdict.failures.first() {
            Some(failure) => ScenarioFile::new(scenario).expecting(failure),
            None => ScenarioFile::new(scenario),
        };
        Self { scenario: file.to_json(), verdict: verdict.in_a_word(), violations }
    }
}

/// Limits of the search for a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FitLimits {
    /// Number of states to visit.
    pub states: usize,
    /// Limit of the process's memory, in bytes.
    pub memory: u64,
}
