//! Options for playing a plan, and their effect on the verdict.

use crate::report::{Course, Played, Verdict};
use highwater_registry::plan::{self, Action};
use serde_json::Value;
use std::time::Duration;

/// What the driver answered to the steps of a run.
#[derive(Default)]
pub(super) struct StepAnswers {
    /// Number of compared answers.
    pub(super) compared: usize,
    /// A wrong answer.
    pub(super) wrong: Option<String>,
    /// The first step that the driver could not do.
    pub(super) not_done: Option<String>,
}

/// Options for playing a plan.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct PlayOptions {
    /// Whether to continue after a difference between system and model.
    pub all_steps: bool,
    /// The model's answer to each operation, in words; see [`answers`](plan::answers).
    pub answers: Vec<Option<String>>,
    /// Time limit for reaching the model's state; by default, the limit for each answer of the driver.
    pub patience: Option<Duration>,
}

impl PlayOptions {
    /// The model's answer to a step.
    pub(super) fn answer_to(&self, stage: &plan::Stage) -> Option<&str> {
        let first = stage.operations.first()?.checked_sub(1)?;
        self.answers.get(first)?.as_deref()
    }

    /// Combines the verdict of `judge` with the other observations.
    pub(super) fn judge(
        &self,
        played: &mut Played,
        told: StepAnswers,
        judge: impl FnOnce(&mut Played),
    ) {
        // With `all_steps`, guarantees to clients must hold even if the system differed from the model.
        let way = played.way.clone();
        if self.all_steps && !matches!(way, Course::Wrong(_)) {
            played.way = Course::AsModel;
        }
        judge(played);
        played.way = way;
        if let Some(wrong) = told.wrong {
            if played.verdict != Verdict::Violated {
                (played.verdict, played.reason) = (Verdict::Violated, wrong.clone());
            }
            played.findings.insert(0, wrong);
            return;
        }
        let differs = played.stages.iter().position(|stage| stage.differs.is_some()).unwrap_or(0);
        let mut actions = played.stages.iter().flat_map(|stage| &stage.actions);
        let has_log = actions.any(|action| matches!(action, Action::Write { .. }));
        let is_by_answers = played.verdict == Verdict::Undecided && !has_log && told.compared > 0;
        let kept = if is_by_answers { "all answers match the model" } else { "nothing is lost" };
        if is_by_answers || (self.all_steps && played.verdict == Verdict::Protected) {
            played.verdict = Verdict::Protected;
            played.reason = match &played.way {
                Course::Differs(why) | Course::Refused(why) => {
                    format!("{kept}; the system differs from the model at step {differs}: {why}")
                }
                Course::NotForced(why) => {
                    format!("{kept}, but the scenario could not be forced: {why}")
                }
                _ => format!("every step was done, and {kept}"),
            };
            if let Some(why) = told.not_done {
                (played.verdict, played.reason) =
                    (Verdict::Undecided, format!("{kept}, but {why}"));
            }
        }
    }
}

/// Whether a driver's answer equals the model's. Drivers do not know Rust's notation for optional values.
pub(super) fn is_answer(given: &Value, model: &str) -> bool {
    let mut model = model;
    while let Some(inner) = model.strip_prefix("Some(").and_then(|rest| rest.strip_suffix(')')) {
        model = inner;
    }
    let is_text = |text: &str| text == model || format!("{text:?}") == model;
    match given {
        Value::Null => ["None", "null"].contains(&model),
        Value::String(text) => is_text(text),
        other => {
            let without_spaces = |text: &str| text.replace(' ', "");
            without_spaces(&other.to_string()) == without_spaces(model)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn drivers_answer_in_json_and_models_in_rust() {
        let same = [
            (json!(3), "Some(3)"),
            (json!(null), "None"),
            (json!("v1"), "v1"),
            (json!("v1"), "Some(\"v1\")"),
            (json!([1, 2]), "[1, 2]"),
            (json!(true), "true"),
        ];
        for (given, model) in same {
            assert!(is_answer(&given, model), "{given} {model}");
        }
        for (given, model) in [(json!(null), "Some(3)"), (json!(3), "None"), (json!("a b"), "ab")] {
            assert!(!is_answer(&given, model), "{given} {model}");
        }
    }
}
