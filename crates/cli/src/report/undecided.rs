//! What an undecided result leaves behind: its reasons, and the first run that has reached a limit.

use highwater_base::files::save_beside;
use highwater_base::own_files::cannot_write;
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::result::CheckResult;
use highwater_engine::run::caught;
use highwater_engine::scenario::{Found, ScenarioFile};
use highwater_engine::search::Source;
use highwater_engine::symmetry::digest;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Writes that run into the folder `out`. `None` if it cannot be drawn again.
pub(crate) fn save_undecided<M: Checked>(
    source: &dyn Source<M>,
    found: Found,
    out: &Path,
) -> Option<Result<PathBuf, String>> {
    let draw = || caught(|| source.draw(found.seed, found.sequence, Vec::new()));
    let scenario = stop::fallible(|| stop::exempt(draw))?.ok()?;
    let json = ScenarioFile { found: Some(found), ..ScenarioFile::new(scenario) }.to_json();
    let stem = format!("undecided-{:08x}", digest(&json) as u32);
    Some(save_beside(out, &stem, ".json", json.as_bytes()).map_err(|why| cannot_write(out, &why)))
}

/// Adds the gaps that have made a result undecided to its JSON, if there are any.
pub(crate) fn add_why_undecided(json: &mut Value, result: &CheckResult) {
    if let gaps @ [_, ..] = &result.why_undecided()[..] {
        json["why_undecided"] = json!(gaps);
    }
}
