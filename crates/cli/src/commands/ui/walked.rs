//! What a page shows about the run so far.

use crate::lab::Failed;
use crate::lab::any::{AnyRegistration, AnyScenario};
use crate::lab::options::ModelArguments;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioFile;
use highwater_engine::walk::{self, Ahead, Goal};
use highwater_render::Picture;
use highwater_types::Selection;
use serde_json::{Value, json};

/// A scenario without operations.
pub(super) fn beginning(
    registered: &AnyRegistration,
    given: &ModelArguments,
) -> Result<AnyScenario, Failed> {
    let model = given.configure(registered.model.clone())?;
    Ok(ScenarioFile::new(Scenario::new(model, Vec::new())))
}

/// The default properties, plus those named in `besides`.
pub(super) fn checking(file: &AnyScenario, besides: &[String]) -> Selection {
    let known = file.scenario.model.properties().into_iter();
    let named = known.filter(|one| besides.iter().any(|name| name == one.name()));
    named.fold(file.usual(), Selection::with)
}

/// The picture of the run without quiescence and recovery.
pub(super) fn picture_so_far(file: &AnyScenario, selection: Selection) -> Picture {
    let mut picture = Picture::so_far(file, selection);
    // The file's expectation is about the whole run.
    picture.expectation_met = None;
    picture
}

/// The operations that can follow, facts about the state, and the status of each property.
pub(super) fn here(file: &AnyScenario, selection: Selection) -> Value {
    let scenario = &file.scenario;
    let (offers, over) = match walk::offers(scenario, selection) {
        Ok(offers) => (offers, None),
        Err(why) => (Vec::new(), Some(why)),
    };
    json!({
        "offers": offers,
        "over": over,
        "can_be_left": scenario.model.run_facts().later_phases.is_some(),
        "conditions": walk::conditions(&walk::fields_after(scenario)),
        "checks": walk::checks(scenario, selection),
    })
}

/// Looks a few operations ahead for a violation or for the user's goal.
pub(super) fn ahead(
    file: &AnyScenario,
    selection: Selection,
    goal: &str,
    states: usize,
    go_on: &dyn Fn() -> bool,
) -> Result<Ahead, String> {
    let goal = (!goal.trim().is_empty()).then(|| Goal::parse(goal)).transpose()?;
    walk::look_ahead(&file.scenario, selection, goal.as_ref(), states, go_on)
}
