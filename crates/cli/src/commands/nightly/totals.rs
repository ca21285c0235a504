//! Results of earlier nightly runs, stored beside the corpora of the fuzz targets.

use crate::lab::Failed;
use crate::lab::output::error;
use crate::report::{NightlyResult, Searched};
use highwater_base::files::{program_digest, replace};
use highwater_engine::model::Checked;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const FORMAT: &str = "highwater-searched/1";

/// The content of the file. Only nightly runs of the same build are summed, because another build may have new bugs.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Totals {
    format: String,
    /// The digest of the program.
    program: String,
    /// The model with its parameters.
    model: Value,
    /// The seed and first shard of each nightly run. They identify a repeated run, which adds no new sequences.
    seeds: Vec<[u64; 2]>,
    searched: Searched,
}

/// Adds the totals of earlier nightly runs to `result`, and saves the sum in `folder`.
pub(super) fn add_earlier_nights<M: Checked>(
    result: &mut NightlyResult,
    model: &M,
    folder: &Path,
) -> Result<(), Failed> {
    let title = model.title().replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
    let file = folder.join(format!("searched-{}-{title}.json", model.name().replace(':', "-")));
    let cannot = |what: &str, why: std::io::Error| {
        Failed::from(format!("{}: cannot be {what}: {why}", file.display()))
    };
    let Some(tonight) = &result.searched else {
        // Tonight's searches were not clean, so the totals of earlier nightly runs are void.
        return match std::fs::remove_file(&file) {
            Err(why) if why.kind() != ErrorKind::NotFound => Err(cannot("removed", why)),
            _ => Ok(()),
        };
    };
    let parameters = model.own_parameters().into_iter();
    let parameters = parameters.map(|one| json!([one.name(), one.get(model)]));
    let mut totals = Totals {
        format: FORMAT.into(),
        program: program_digest(),
        model: json!([model.name(), model.title(), parameters.collect::<Vec<_>>()]),
        seeds: vec![[result.seed, result.shards[0][0]]],
        searched: tonight.clone(),
    };
    if let Some(earlier) = read(&file).filter(|earlier| earlier.has_same_setup(&totals)) {
        if earlier.seeds.contains(&totals.seeds[0]) {
            totals = earlier;
        } else {
            totals.seeds.extend(earlier.seeds);
            totals.searched.add(&earlier.searched);
        }
    }
    replace(&file, format!("{:#}\n", json!(totals)).as_bytes())
        .map_err(|why| cannot("written", why))?;
    result.searched = Some(totals.searched);
    result.conclude();
    Ok(())
}

impl Totals {
    fn has_same_setup(&self, other: &Self) -> bool {
        // An empty digest means that the program could not be read, so it may be a different build.
        !self.program.is_empty() && self.program == other.program && self.model == other.model
    }
}

/// Reads the totals of earlier nightly runs. A damaged file is replaced, since it must not stop a nightly run.
fn read(file: &PathBuf) -> Option<Totals> {
    let bytes = match std::fs::read(file) {
        Ok(bytes) => bytes,
        Err(why) if why.kind() == ErrorKind::NotFound => return None,
        Err(why) => {
            error(&format!(
                "{}: cannot be read, so the totals restart from zero: {why}",
                file.display()
            ));
            return None;
        }
    };
    match serde_json::from_slice::<Totals>(&bytes) {
        Ok(totals) if totals.format == FORMAT => Some(totals),
        Ok(totals) => {
            let format = totals.format;
            error(&format!(
                "{}: unknown format {format:?}, so the totals restart from zero",
                file.display()
            ));
            None
        }
        Err(why) => {
            error(&format!("{}: damaged, so the totals restart from zero: {why}", file.display()));
            None
        }
    }
}
