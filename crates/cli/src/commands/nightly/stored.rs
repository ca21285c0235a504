//! Stored scenarios: those that pin a result, and regression tests.

use crate::lab::rules::RuleOptions;
use crate::lab::{Failed, Lab};
use crate::nightly::Replayed;
use crate::regression::{Pending, Regression, scenarios_below};
use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::{Expectation, ScenarioError, text_in};
use highwater_registry::any::AnyModel;
use highwater_render::{Picture, TEXT_WIDTH};
use std::path::Path;

/// Replays a scenario that must end as its file expects. The first paragraph of the text explains a difference.
pub(super) fn replay(lab: &Lab, file: &Path) -> Result<Replayed, ScenarioError> {
    let scenario = lab.read(file)?;
    // Explaining a run takes much longer than judging it.
    if scenario.judge() == Some(true) {
        return Ok(Replayed { is_as_expected: Some(true), text: String::new() });
    }
    let picture = Picture::of(&scenario);
    let why = match (scenario.expectation, picture.violations.first()) {
        (Some(Expectation::Violated { property, .. }), None) => format!(
            "the file expects a violation of {}, but the run is clean\n\
             If you fixed this bug, name the file's folder with --regression: its files must then stay clean.\n\
             If not, the checker has stopped detecting the bug.",
            property.name()
        ),
        (expected, violated) => format!(
            "the file expects that {}, but {}",
            expected.unwrap_or(Expectation::Clean).in_words(),
            violated.map_or("the run is undecided".into(), |it| format!(
                "operation {} violates {}",
                it.operation, it.invariant
            ))
        ),
    };
    let text = format!("{why}\n\n{}", picture.text(TEXT_WIDTH));
    Ok(Replayed { is_as_expected: picture.is_as_expected(), text })
}

/// Replays a finding as a test. One of `model` gets its rules, any other those of its strict variant.
pub(super) fn regression_test<'l>(
    lab: &'l Lab,
    file: &Path,
    model: &AnyModel,
) -> Result<(Regression, Option<Pending<'l>>), Failed> {
    let author = lab.author(file, text_in(file)?.as_bytes())?;
    let model = if author.name() == model.name() { model } else { &author.strict };
    Regression::replay(lab, file, &RuleOptions::of(model), None)
}

/// The scenarios of `model` in these folders and in the program. Other stages report the files that cannot be read.
pub(super) fn scenarios<'f>(
    lab: &Lab,
    folders: impl Iterator<Item = &'f Path>,
    model: &AnyModel,
) -> Vec<Scenario<AnyModel>> {
    let files = folders.flat_map(|it| scenarios_below(it, &|_| true).unwrap_or_default());
    let built_in = lab.counterexamples.iter().map(|it| lab.parse(Path::new(""), it.as_bytes()));
    let all = files.map(|it| lab.read(&it)).chain(built_in).flatten().map(|it| it.scenario);
    all.filter(|it| it.model.name() == model.name()).collect()
}
