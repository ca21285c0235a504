//! Shrinks and saves the failing run of a fuzz target.

use crate::Bug;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, Verdict};
use highwater_engine::scenario::{Finding, ScenarioFile};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_render::with_story;
use highwater_render::{Picture, TEXT_WIDTH};
use std::path::Path;

/// The environment variable with the folder for findings of fuzz targets. If it is empty, a target only names the
/// violation.
pub const OUT_VARIABLE: &str = "HIGHWATER_FUZZ_OUT";

/// Describes a run that has failed. The last paragraph says how to replay it.
#[cold]
pub(crate) fn report<M: Checked>(scenario: Scenario<M>, verdict: &Verdict) -> Bug {
    let title = scenario.model.title();
    let Some(failure) = verdict.failures.first() else {
        let file = ScenarioFile::new(scenario);
        let run = Picture::of(&file).text_of_a_finding(TEXT_WIDTH);
        return format!("a limit of {title} was reached\n\n{run}\n{}", quoted(&file));
    };
    let folder =
        std::env::var_os(OUT_VARIABLE).or_else(|| cfg!(fuzzing).then(|| "findings".into()));
    // `cargo fuzz tmin` fails in many processes, and needs only that.
    let is_minimizing = std::env::args_os().any(|it| it == "-minimize_crash_internal_step=1");
    if is_minimizing || folder.as_ref().is_some_and(|it| it.is_empty()) {
        return format!("a violation of {title}\n\nVIOLATED {}", failure.property().name());
    }
    let finding = match Shrinker::new(Target::of(failure), || true).shrink(&scenario) {
        Some(case) => Finding::new(&case, None),
        None => Finding::of(ScenarioFile::new(scenario), failure),
    };
    let ending =
        match folder.as_ref().map(|folder| (folder.display(), finding.save(Path::new(folder)))) {
            Some((_, Ok(file))) => {
                let file = shell_quoted(&file.display().to_string());
                format!("The shrunk run is saved. Replay it:\n  {} replay {file}", typed())
            }
            Some((folder, Err(error))) => {
                format!("{folder}: cannot be written: {error}\n{}", quoted(&finding.file))
            }
            None => quoted(&finding.file),
        };
    let picture = Picture::of(&finding.file);
    let run = with_story(picture.text_of_a_finding(TEXT_WIDTH), &picture, TEXT_WIDTH);
    format!("a violation of {title}\n\n{}\n\n{ending}", run.trim_end())
}

fn quoted<M: Checked>(file: &ScenarioFile<M>) -> String {
    format!(
        "As a scenario, to be saved as FILE and replayed with `{} replay FILE`:\n{}",
        typed(),
        file.to_json()
    )
}
