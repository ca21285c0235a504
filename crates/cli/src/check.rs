//! A search as a test in `cargo test`.

use crate::report::{Coverage, Finding};
use highwater_engine::model::{Checked, flaw};
use highwater_engine::run::{Promise, caught, first_breach};
use highwater_engine::scenario::Found;
use highwater_engine::search::{Campaign, Ended, Source, Stop, Tally, shrink_all};
use highwater_render::with_story;
use highwater_render::{Picture, TEXT_WIDTH};
use std::path::Path;

/// Number of sequences that run twice, to test that the model is deterministic and that refusals change nothing.
const REPEATED: u64 = 256;

/// Refuses a model that no engine can run.
///
/// # Panics
/// With the reason.
#[track_caller]
pub(crate) fn require_usable<M: Checked>(model: &M) {
    if let Some(flaw) = flaw(model) {
        panic!("the model {} cannot be used: {flaw}", model.name());
    }
}

/// Searches a model, and returns the counters of a clean search.
///
/// # Errors
/// The shrunk violation, which is saved in `folder` if there is one; or why the search says nothing.
pub(crate) fn search<M: Checked>(
    model: &M,
    source: &impl Source<M>,
    seed: u64,
    sequences: u64,
    folder: Option<&Path>,
) -> Result<Tally, String> {
    let (selection, title) = (model.usual(), model.title());
    for sequence in 0..sequences.min(REPEATED) {
        // The search reports panics. A `Hash` may omit what does not matter.
        let breach = caught(|| first_breach(&source.draw(seed, sequence, Vec::new()), selection));
        if let Ok(Some(breach)) = breach
            && breach.promise != Promise::IdentityIsEquality
        {
            return Err(format!("{title}, sequence {sequence}: {breach}"));
        }
    }
    let (range, stop) = (0..sequences, Stop::AtFirstViolation);
    let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
    let results = campaign.run::<M>(|| true, |_| ());
    if let Ended::Unsound(unsound) = results.ended {
        return Err(format!("{title}, sequence {}: {}", unsound.sequence, unsound.flaw));
    }
    let shrunk = shrink_all(source, seed, &results.groups.soonest(), || true, || ());
    let shrunk = shrunk.map_err(|(target, _)| {
        format!(
            "{title} is not deterministic: a violation of {} does not recur",
            target.property.name()
        )
    })?;
    if let Some(shrunk) = shrunk.iter().min_by_key(|one| one.case.scenario.operations.len()) {
        let found = Found { seed, sequence: shrunk.candidate.sequence };
        return Err(told(&Finding::new(&shrunk.case, Some(found)), folder));
    }
    if !Coverage::of(model, &results.tally, selection).has_applied() {
        return Err(format!("{title}: no operation was applied in {sequences} sequences"));
    }
    Ok(results.tally)
}

/// The run of a finding, and where its scenario is.
fn told<M: Checked>(finding: &Finding<M>, folder: Option<&Path>) -> String {
    let picture = Picture::of(&finding.file);
    let run = with_story(picture.text_of_a_finding(TEXT_WIDTH), &picture, TEXT_WIDTH);
    let scenario = finding.file.to_json();
    match folder.map(|folder| (folder.display(), finding.save(folder))) {
        Some((_, Ok(file))) => format!("{run}\nsaved as {}", file.display()),
        Some((folder, Err(error))) => {
            format!("{run}\n{folder}: cannot be written: {error}\n{scenario}")
        }
        None => format!("{run}\nas a scenario, to be saved and replayed:\n{scenario}"),
    }
}
