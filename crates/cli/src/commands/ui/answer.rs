//! Answers the requests of a page. Each request contains the whole scenario, so the server keeps no state: any number
//! of pages can send requests, and reloading loses nothing.

use crate::commands::ui::walked;
use crate::lab::Lab;
use crate::lab::options::ModelArguments;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::walk::{as_saved, going_on};
use highwater_render::Picture;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::num::NonZeroUsize;
use std::path::Path;

/// A scenario that the page opens at the start.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Opened {
    /// Its file; empty if there is none.
    pub(super) file: String,
    /// The content of a scenario file.
    pub(super) scenario: String,
}

/// A request of a page.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Question {
    /// The content of a scenario file.
    scenario: String,
    /// Number of operations to keep; all if it is missing.
    #[serde(default)]
    keep: Option<usize>,
    /// Operations to append, as indexes into the offered ones.
    #[serde(default)]
    take: Vec<usize>,
    /// Additional invariants to check.
    #[serde(default)]
    besides: Vec<String>,
    /// Whether no operation follows, only quiescence and recovery.
    #[serde(default)]
    has_ended: bool,
    /// The goal, as conditions on a state; empty for any violation.
    #[serde(default)]
    goal: String,
    /// Number of states to visit.
    #[serde(default)]
    states: usize,
}

/// The kinds of requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Route {
    /// The available models, and the scenarios to open at the start.
    Start,
    /// The picture of the run, in the form of `replay --json`.
    Run,
    /// The operations that can follow, facts about the state, and the status of each property.
    Here,
    /// A path to a violation or to the goal, among the next states.
    Ahead,
    /// The run as a Rust test. This and the other saved forms have the whole run, as `replay` shows it.
    RustTest,
    /// The run as a Mermaid diagram.
    Mermaid,
    /// The run as an ITF trace.
    Itf,
    /// The run as a page of its own.
    Page,
}

impl Route {
    /// The kind of request that the last part of a path names.
    pub(super) fn of(name: &str) -> Option<Self> {
        Some(match name {
            "start" => Self::Start,
            "run" => Self::Run,
            "here" => Self::Here,
            "ahead" => Self::Ahead,
            "rust-test" => Self::RustTest,
            "mermaid" => Self::Mermaid,
            "itf" => Self::Itf,
            "page" => Self::Page,
            _ => return None,
        })
    }
}

/// Answers a request, or explains what is wrong with it.
pub(super) fn answer(
    lab: &Lab,
    runs: &[Opened],
    asked: Route,
    question: &[u8],
    go_on: &dyn Fn() -> bool,
) -> Result<String, String> {
    if asked == Route::Start {
        return Ok(start(lab, runs));
    }
    let question: Question = serde_json::from_slice(question).map_err(|error| error.to_string())?;
    let in_words = |error: ScenarioError| error.to_string();
    let scenario = lab.parse(Path::new("scenario"), question.scenario.as_bytes());
    let scenario = scenario.map_err(in_words)?;
    let scenario = going_on(&scenario, question.keep, &question.take)?;
    let selection = walked::checking(&scenario, &question.besides);
    let saved = || as_saved(scenario.clone(), selection);
    let picture = || Picture::of(&saved());
    Ok(match asked {
        Route::Start => unreachable!("`Start` is handled above"),
        Route::Run if question.has_ended => as_json(&Picture::checking(&saved(), selection)),
        Route::Run => as_json(&walked::picture_so_far(&saved(), selection)),
        Route::Here => walked::here(&scenario, selection).to_string(),
        Route::Ahead => {
            as_json(&walked::ahead(&scenario, selection, &question.goal, question.states, go_on)?)
        }
        Route::RustTest => picture().rust_test(),
        Route::Mermaid => picture().mermaid(),
        Route::Itf => picture().itf(NonZeroUsize::MIN).map_err(|error| error.to_string())?,
        Route::Page => picture().html(),
    })
}

fn start(lab: &Lab, runs: &[Opened]) -> String {
    let models = lab.models.iter().map(|registered| {
        let scenario = walked::beginning(registered, &ModelArguments::default());
        let scenario = scenario.map_or_default(|scenario| scenario.to_json());
        json!({"name": registered.name(), "scenario": scenario})
    });
    json!({"models": models.collect::<Vec<_>>(), "runs": runs}).to_string()
}

fn as_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
