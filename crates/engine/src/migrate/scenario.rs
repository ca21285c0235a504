//! Migrates a scenario. A saved one keeps the behaviour of its release, and a handwritten one gets the latest.

use super::{CHECKS_REVISION, ISR_DISTRIBUTED_REVISION, RECOVERY_REVISION, REVISION, Today};
use crate::model::Scope;
use crate::run::Phase;
use crate::scenario::{FORMAT, Path};
use highwater_base::verdict::VIOLATED;
use serde_json::{Map, Value, json};

type Object = Map<String, Value>;

const ISR_FORMAT: &str = "isr-scenario/1";
const KIP_FORMAT: &str = "kip-scenario/1";

/// The parameters of the files that have revision 0 of `isr:distributed` without saying so.
const FIRST_KEYS: [&str; 8] =
    ["nodes", "faults", "copies", "min_insync", "retention", "leases", "drift", "excess_losses"];

/// The model of a file in this format that names none.
pub(crate) fn implied_model(format: &Value) -> Option<Value> {
    (format == ISR_FORMAT).then(|| "isr".into())
}

/// Migrates the fields of a file, and leaves what is malformed to the parser. Returns the new and the old path of each
/// field that has moved, so that errors name the place in the file.
pub(crate) fn scenario(file: &mut Object, today: &Today) -> Vec<(Path, Path)> {
    let moves = rename_fields(file);
    let expected = file.get("expect").cloned().unwrap_or_default();
    let is_found = file.contains_key("found");
    let Some(given) = parameters(file) else { return moves };
    add_later_parameters(given, today, &expected, is_found);
    disable_later_rules(file, today);
    moves
}

/// The parameters of a file, unless they are malformed.
fn parameters(file: &mut Object) -> Option<&mut Object> {
    let given = file.entry("parameters").or_insert(Value::Null);
    if given.is_null() {
        *given = json!({});
    }
    given.as_object_mut()
}

/// Converts the formats from before the common one.
fn rename_fields(file: &mut Object) -> Vec<(Path, Path)> {
    let format = file.get("format").cloned().unwrap_or_default();
    let mut moves = Vec::new();
    if format != ISR_FORMAT && format != KIP_FORMAT {
        return moves;
    }
    file.insert("format".into(), FORMAT.into());
    if file.get("model").is_none_or(Value::is_null) {
        file.extend(implied_model(&format).map(|model| ("model".into(), model)));
    }
    for (old, new) in [("config", "parameters"), ("ops", "operations")] {
        if !file.contains_key(new)
            && let Some(value) = file.remove(old)
        {
            file.insert(new.into(), value);
            moves.push((Path::field(new), Path::field(old)));
        }
    }
    if let Some(variant) = file.get("variant").cloned().filter(|_| format == ISR_FORMAT)
        && let Some(given) = parameters(file).filter(|it| !it.contains_key("variant"))
    {
        given.insert("variant".into(), variant);
        file.remove("variant");
        moves.insert(0, (Path::field("parameters").then("variant"), Path::field("variant")));
    }
    moves
}

/// Gives a saved file the earlier value of each parameter that its release did not have.
fn add_later_parameters(given: &mut Object, today: &Today, expected: &Value, is_found: bool) {
    let later: Vec<_> = today.later_parameters().collect();
    // A file that lacks a parameter which every release has written is handwritten.
    let is_saved = today.parameters.iter().all(|it| {
        given.contains_key(it.name)
            || it.usual.is_some()
            || it.scope == Scope::Offers
            || later.iter().any(|(name, _)| *name == it.name)
    });
    // Release ef8a4939 also omitted revision 0 when it shrank such a run with a stress.
    let is_key = |name: &&String| {
        *name != RECOVERY_REVISION && !(*name == "stress" && expected["verdict"] == VIOLATED)
    };
    let has_first_keys = FIRST_KEYS.iter().all(|it| given.contains_key(*it))
        && given.keys().filter(is_key).count() == FIRST_KEYS.len();
    for (name, value) in later {
        let is_earlier = match name {
            REVISION => has_first_keys,
            // Only a finding in the recovery depends on it, and so only that is saved with it.
            RECOVERY_REVISION => {
                expected["phase"] == Phase::Recovery.name() && (is_saved || is_found)
            }
            // A file that expects nothing has no result to keep.
            CHECKS_REVISION => !expected.is_null() && (is_saved || is_found),
            _ => is_saved,
        };
        if is_earlier {
            given.entry(name).or_insert(value);
        }
    }
}

/// Replaces an earlier revision by the latest, without the rules that it lacks.
fn disable_later_rules(file: &mut Object, today: &Today) {
    let revision = file["parameters"][REVISION].as_u64();
    let Some(later) = revision.and_then(|it| today.rules_after(it)) else { return };
    file["parameters"][REVISION] = ISR_DISTRIBUTED_REVISION.into();
    if let Value::Array(without) = file.entry("without").or_insert(json!([])) {
        without.extend(later.into_iter().map(Value::from));
    }
}
