//! Reads and writes fuzz inputs.

use crate::lab::Failed;
use highwater_base::files::{files_in, name_of, save_beside};
use highwater_base::own_files::cannot_write;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_registry::Registration;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::xxh3_64;

/// Reads an input. `asked_for` is the model with the command-line options, if there are any. An input that
/// stores no configuration gets that of `generate` and of the fuzz targets.
pub(super) fn read<M: Checked>(
    registered: &Registration<M>,
    asked_for: Option<&M>,
    file: &Path,
) -> Result<Scenario<M>, Failed> {
    let bytes = std::fs::read(file)
        .map_err(|error| Failed::from(format!("{}: cannot be read: {error}", file.display())))?;
    let input = registered.codec.decode(asked_for.unwrap_or(&registered.strict), &bytes);
    let mut input = input.map_err(|error| {
        let (file, target) = (file.display(), registered.inputs());
        Failed::from(format!("{file}: not an input of the fuzz target {target}: {error}"))
    })?;
    // Rules from the command line take precedence over those in the input.
    if let Some(asked_for) = asked_for {
        input.model = input.model.under_rules_of(asked_for);
    }
    Ok(input)
}

/// The files of a folder, sorted by name, without hidden ones.
pub(super) fn files(folder: &Path) -> Result<Vec<PathBuf>, Failed> {
    let mut files = files_in(folder)
        .map_err(|error| Failed::from(format!("{}: cannot be read: {error}", folder.display())))?;
    files.retain(|file| !name_of(file).starts_with('.'));
    Ok(files)
}

/// Writes inputs into `folder`, each named by its digest, and returns their paths.
pub(super) fn save_all<M: Checked>(
    registered: &Registration<M>,
    inputs: &[Scenario<M>],
    folder: &Path,
) -> Result<BTreeSet<PathBuf>, Failed> {
    let save = |input| save(&registered.codec.encode(input).map_err(Failed::from)?, folder);
    inputs.iter().map(save).collect()
}

/// Writes an input into `folder`, named by its digest, and returns its path.
pub(super) fn save(input: &[u8], folder: &Path) -> Result<PathBuf, Failed> {
    Ok(save_beside(folder, &name(input), "", input)
        .map_err(|error| cannot_write(folder, &error))?)
}

fn name(input: &[u8]) -> String {
    format!("{:016x}", xxh3_64(input))
}

/// Whether Highwater or libFuzzer has named this file. Only the name tells, because most models read any bytes as an
/// input.
pub(super) fn is_named_by_digest(file: &Path) -> bool {
    std::fs::read(file).is_ok_and(|input| {
        let of_libfuzzer = sha1_smol::Sha1::from(&input).digest().to_string();
        [name(&input), of_libfuzzer].iter().any(|name| *name == name_of(file))
    })
}
