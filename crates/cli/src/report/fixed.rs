//! Names the parameters that the user has fixed.

use highwater_base::text::printable;
use serde_json::Value;

/// The end of a verdict's line, for the JSON of [`Fixed`](highwater_engine::model::Fixed); empty if nothing is fixed.
pub(crate) fn fixed_in_words(fixed: &Value) -> String {
    let option = |(name, value): (&String, &Value)| {
        let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        format!(" --{} {value}", name.replace('_', "-"))
    };
    let options: String = fixed.as_object().into_iter().flatten().map(option).collect();
    if options.is_empty() { options } else { printable(&format!(", given:{options}")) }
}
