//! A violation as a search has seen it. `search` and `nightly` save it at once, because shrinking may never end.

use highwater_base::stop;
use highwater_base::text::{harmless, shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_engine::run::{Failure, Scenario, caught};
use highwater_engine::search::Source;
use highwater_engine::search::shrink::Case;
use highwater_engine::watch::Sighting;
use std::path::Path;

/// The run of a sighting, drawn again even if time is over. `None` if the model is not deterministic.
pub(crate) fn drawn<M: Checked>(
    source: &dyn Source<M>,
    seed: u64,
    sighting: &Sighting,
) -> Option<Case<M>> {
    let Sighting { sequence, failure } = sighting;
    let draw =
        || stop::exempt(|| caught(|| source.draw_beginning(seed, *sequence, failure.operation)));
    // Once a program has failed, its cache answers all steps that were taken before.
    let scenario = stop::fallible(draw).unwrap_or_else(draw).ok()?;
    Some(Case { scenario, failure: failure.clone() })
}

/// A scenario without the operations after its failure.
pub(crate) fn up_to<M: Checked>(scenario: &Scenario<M>, failure: &Failure) -> Case<M> {
    let operations = scenario.operations.iter().take(failure.operation).cloned().collect();
    Case { scenario: scenario.with(operations), failure: failure.clone() }
}

pub(crate) fn announcement(invariant: &str, file: &Path) -> String {
    format!("{invariant} is violated; saved as {}", file.display())
}

/// The beginning of a report, which needs no further run.
pub(crate) fn in_words<M: Checked>(model: &M, failure: &Failure) -> String {
    format!(
        "VIOLATED {} {}\n  {}",
        failure.property().name(),
        failure.phase.place_in_words(failure.operation),
        harmless(&model.explain(&failure.violation.evidence).replace('\n', " ")),
    )
}

/// The report of a run that could not be drawn, with its file if it is saved.
pub(crate) fn not_drawn<M: Checked>(model: &M, failure: &Failure, file: Option<&Path>) -> String {
    let why = if stop::failure().is_some() { "The program failed" } else { "Time ran out" };
    let replay = file.map_or(String::new(), |file| {
        format!(" To see it:\n  {} replay {}", typed(), shell_quoted(&file.display().to_string()))
    });
    format!("{}\n\n{why} before the run was drawn.{replay}\n", in_words(model, failure))
}
