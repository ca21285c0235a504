//! Reads the symptoms of a bug from the text in which earlier releases kept them: an explanation, or an issue.

use crate::report::Symptoms;
use highwater_engine::run::NO_PANIC;
use highwater_engine::watch::PanicWords;
use std::collections::BTreeSet;

/// The beginnings of the lines with first and later violations. Teams may have added signatures to them.
const LINES: [&str; 2] = ["This bug first shows as: ", "This bug also leads to: "];

/// The symptoms in `text`. Without such lines, the signature is the only one.
pub(crate) fn symptoms_in(signature: &str, text: &str) -> Symptoms {
    let [first, later] = LINES.map(|start| {
        let lists = text.lines().filter_map(|line| line.strip_prefix(start));
        let words = lists.flat_map(|list| list.split(',')).map(Symptoms::word);
        words.filter(|it| !it.is_empty()).collect::<BTreeSet<_>>()
    });
    let mut symptoms = if first.is_empty() {
        Symptoms::named(signature)
    } else {
        Symptoms { first, later, ..Symptoms::default() }
    };
    if let Some(panic) = PanicWords::of(text).filter(|_| signature.starts_with(NO_PANIC.name())) {
        symptoms.add(Symptoms::of_panic(panic));
    }
    symptoms
}

/// The text without these lines.
pub(crate) fn without_symptoms(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| !LINES.iter().any(|it| line.starts_with(it))).collect()
}

/// The name of the model whose scenario is in the text of an issue.
pub(crate) fn model_in(text: &str) -> Option<String> {
    let name =
        text.lines().find_map(|line| line.strip_prefix("  \"model\": ")?.strip_suffix(','))?;
    serde_json::from_str(name).ok()
}
