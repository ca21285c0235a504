//! Takes the model and its options from the folder that `--resume` names.

use crate::lab::any::AnyRegistration;
use crate::lab::options::ModelArguments;
use crate::lab::{Failed, Lab};
use highwater_engine::explore::{Checkpoint, Origin};
use highwater_engine::model::Checked;
use highwater_engine::scenario::property_named;
use highwater_types::Selection;
use std::path::Path;

/// The exploration that a folder belongs to, if any. The folder's other files are checked later, when it is opened.
pub(crate) fn origin_of(folder: Option<&Path>) -> Result<Option<Origin>, Failed> {
    let origin = folder.map(|folder| Checkpoint::resume(folder).origin()).transpose();
    origin.map(Option::flatten).map_err(|error| Failed::from(error.to_string()))
}

/// The command-line arguments. If they name no model, the folder's model is used.
pub(crate) fn with_model_of(
    folder: Option<&Path>,
    lab: &Lab,
    given: ModelArguments,
) -> Result<ModelArguments, Failed> {
    let (Some(folder), Some(origin)) = (folder, origin_of(folder)?) else { return Ok(given) };
    let (folder, there) = (folder.display(), origin.model());
    if lab.registered_as(there).is_none() {
        let known: Vec<_> = lab.models.iter().map(AnyRegistration::name).collect();
        let known = known.join(", ");
        return Err(Failed::from(format!(
            "{folder}: belongs to the model {there:?}, which this program does not have; it has {known}"
        )));
    }
    match &given.model {
        Some(typed) if typed != there => Err(Failed::from(format!(
            "--model: {folder} belongs to the model {there}, not {typed}; leave --model out, or start again in \
             another folder"
        ))),
        _ => Ok(ModelArguments { model: Some(there.to_owned()), ..given }),
    }
}

/// The model with the folder's configuration and the command-line options. If they contradict each other, opening the
/// folder fails.
pub(crate) fn configured<M: Checked>(
    model: M,
    origin: Option<&Origin>,
    given: &ModelArguments,
) -> Result<M, Failed> {
    let model = match origin {
        None => model,
        Some(origin) => origin.configure(model).map_err(|bad| {
            let name = bad.name;
            Failed::from(format!("--resume: {name}: {}; this program cannot resume it", bad.reason))
        })?,
    };
    given.configure(model)
}

/// The properties that the folder's exploration checks.
pub(super) fn selection_of<M: Checked>(origin: &Origin, model: &M) -> Selection {
    let properties = origin.properties().into_iter();
    properties.filter_map(|name| property_named(model, name)).fold(Selection::NONE, Selection::with)
}
