//! Gives the scripts of pages the texts and names that they must recognize in a picture.

use crate::{fields, later_phase, remarks};
use highwater_engine::vocabulary::{self, events};
use serde_json::{Value, json};

/// The declaration in `page/states.js`.
const EMPTY: &str = "const VOCABULARY = {};";

/// A script with the values of its `VOCABULARY`, if it declares one.
pub(super) fn with_vocabulary(script: &str) -> String {
    script.replacen(EMPTY, &format!("const VOCABULARY = {};", values()), 1)
}

fn values() -> Value {
    let remarks = [
        &remarks::HARM,
        &fields::CHANGED,
        &fields::DISK,
        &events::STALL_OMITTED,
        &events::STALL_VIOLATES,
    ]
    .into_iter()
    .chain(events::STALL);
    json!({
        "onlyState": vocabulary::ONLY_STATE,
        "beforeState": vocabulary::BEFORE_STATE,
        "compacted": vocabulary::COMPACTED,
        "noValue": vocabulary::NO_VALUE,
        "goal": vocabulary::THE_GOAL,
        "late": remarks::LATE.name,
        "repeated": later_phase::REPEATED.name,
        "stallHeading": events::STALL_HEADING.name,
        "stallWaits": events::STALL_WAITS.name,
        "stallFields": events::STALL_FIELDS.name,
        "stallLooks": events::STALL_LOOKS.name,
        "stallEffect": events::STALL_EFFECT.name,
        "stallRepeated": events::STALL_REPEATED.name,
        "remarks": remarks.map(|it| it.name).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::html::{INTERACTIVE, RUN_SCRIPTS};
    use std::collections::BTreeSet;

    #[test]
    fn scripts_use_exactly_the_given_values() {
        let (script, values) = (RUN_SCRIPTS.concat() + &INTERACTIVE.concat(), values());
        assert!(with_vocabulary(&script).contains(&values.to_string()));
        let uses = script.split("VOCABULARY.").skip(1);
        let used: BTreeSet<_> =
            uses.filter_map(|it| it.split(|it: char| !it.is_alphabetic()).next()).collect();
        assert_eq!(used, values.as_object().unwrap().keys().map(String::as_str).collect());
    }
}
