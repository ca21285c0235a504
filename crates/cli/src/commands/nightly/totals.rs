//! Results of earlier nightly runs, stored beside the corpora of the fuzz targets.

use crate::lab::Failed;
use crate::lab::output::error;
use crate::report::{NightlyResult, Searched};
use highwater_base::files::program_digest;
use highwater_base::own_files::{FileKind, has_format};
use highwater_engine::model::Checked;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const FORMAT: &str = "highwater-searched/1";

const FILE: FileKind = FileKind {
    name: "a file of totals",
    is_own: |beginning| {
        const OWN: &str = "{\n  \"format\": \"highwater-searched/";
        // A cache of CI may have cut it short.
        has_format(beginning, "highwater-searched") || OWN.starts_with(beginning)
    },
};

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

/// The file of a model's totals.
fn file_of<M: Checked>(model: &M, folder: &Path) -> PathBuf {
    let title = model.title().replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
    folder.join(format!("searched-{}-{title}.json", model.name().replace(':', "-")))
}

/// Makes sure that the totals replace no file of the user's.
pub(super) fn require_place<M: Checked>(model: &M, folder: &Path) -> Result<(), Failed> {
    Ok(FILE.require_place(&file_of(model, folder))?)
}

/// Adds the totals of earlier nightly runs to `result`, and saves the sum in `folder`.
pub(super) fn add_earlier_nights<M: Checked>(
    result: &mut NightlyResult,
    model: &M,
    folder: &Path,
) -> Result<(), Failed> {
    let file = file_of(model, folder);
    let Some(tonight) = &result.searched else {
        // Tonight's searches were not clean, so the totals of earlier nightly runs are void.
        return Ok(FILE.remove(&file)?);
    };
    let parameters = model.parameters().into_iter();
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
    FILE.write(&file, &format!("{:#}\n", json!(totals)))?;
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
