//! Saves the first run of a search in which a checker gave up.

use super::run::SearchRun;
use crate::lab::output::error;
use highwater_base::files::save_beside;
use highwater_base::stop;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::model::Checked;
use highwater_engine::run::caught;
use highwater_engine::scenario::{Found, ScenarioFile};
use highwater_engine::symmetry::digest;
use highwater_engine::watch::UndecidedRun;

impl<M: Checked> SearchRun<'_, M> {
    /// Says which limit that run has reached, and how to replay it.
    pub(super) fn save_undecided(&self) {
        let Some(UndecidedRun { sequence, limit }) = self.sighted.sightings.first_undecided()
        else {
            return;
        };
        let seed = self.search.seed;
        let why = limit.map_or(String::new(), |limit| format!(": {limit}"));
        error(&format!("sequence {sequence} is undecided{why}"));

        let draw = || caught(|| self.source.draw(seed, sequence, Vec::new()));
        let Some(Ok(scenario)) = stop::fallible(|| stop::exempt(draw)) else { return };
        let found = Some(Found { seed, sequence });
        let json = ScenarioFile { found, ..ScenarioFile::new(scenario) }.to_json();
        let stem = format!("undecided-{:08x}", digest(&json) as u32);
        error(&match save_beside(&self.search.out, &stem, ".json", json.as_bytes()) {
            Ok(file) => {
                format!(
                    "to see it: {} replay {}",
                    typed(),
                    shell_quoted(&file.display().to_string())
                )
            }
            Err(why) => format!("{}: cannot be written: {why}", self.search.out.display()),
        });
    }
}
