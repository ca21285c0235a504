//! Switches rules off in a fuzz target, which has no options of its own.

use highwater_engine::model::{Checked, without};
use std::borrow::Cow;
use std::sync::LazyLock;

/// The environment variable that tells fuzz targets which variant of the model to use: `without RULE`, or its title.
/// `nightly` sets it.
pub const MODEL_VARIABLE: &str = "HIGHWATER_FUZZ_VARIANT";

/// The model without the rules that [`MODEL_VARIABLE`] names. Ends the process if one of them is unknown.
pub fn variant<M: Checked>(model: &M) -> Cow<'_, M> {
    static NAMED: LazyLock<String> =
        LazyLock::new(|| std::env::var(MODEL_VARIABLE).unwrap_or_default());
    named(model, &NAMED).unwrap_or_else(|why| {
        eprintln!("{MODEL_VARIABLE}: {why}");
        std::process::exit(2);
    })
}

/// The title of another model is left to the target that has it.
fn named<'m, M: Checked>(model: &'m M, text: &str) -> Result<Cow<'m, M>, String> {
    let words: Vec<_> = text.split([' ', ',']).filter(|it| !it.is_empty()).collect();
    let (mut model, mut is_rule) = (Cow::Borrowed(model), false);
    if words.first().is_some_and(|&it| it == "without" || it == model.name()) {
        for word in words {
            match word {
                "without" | "with" => is_rule = word == "without",
                rule if is_rule => {
                    model = Cow::Owned(without(&*model, rule).map_err(|it| it.reason)?);
                }
                _ => {}
            }
        }
    }
    Ok(model)
}
