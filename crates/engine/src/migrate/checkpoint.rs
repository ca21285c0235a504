//! Migrates the description of a checkpoint, `exploration.json`. Its parameters are texts that hold JSON.

use super::{ISR_DISTRIBUTED_REVISION, REVISION, Today};
use serde_json::{Value, json};

/// The description as this release would write it, apart from the title and the build.
pub(crate) fn checkpoint(stored: &Value, today: &Today) -> Value {
    let mut description = stored.clone();
    let Some(given) = description.get_mut("parameters").and_then(Value::as_object_mut) else {
        return description;
    };
    let usual = today.parameters.iter().filter_map(|it| Some((it.name, it.usual.clone()?)));
    for (name, value) in today.later_parameters().chain(usual) {
        given.entry(name).or_insert(value.to_string().into());
    }
    let mut without = match stored["without"].as_array() {
        Some(rules) => rules.iter().filter_map(Value::as_str).collect(),
        None => rules_in_title(stored["parameters"]["title"].as_str().unwrap_or(""), &today.rules),
    };
    let revision = given.get(REVISION).and_then(|it| it.as_str()?.parse().ok());
    if let Some(later) = revision.and_then(|it| today.rules_after(it)) {
        given[REVISION] = ISR_DISTRIBUTED_REVISION.to_string().into();
        without.extend(later);
        without.sort_by_key(|rule| today.rules.iter().position(|it| it == rule));
    }
    description["without"] = json!(without);
    description
}

/// The first folders name their disabled rules only in the model's title.
fn rules_in_title<'r>(title: &str, rules: &[&'r str]) -> Vec<&'r str> {
    let is_off = |rule: &&str| {
        ["-without-", " without "].iter().any(|before| {
            title.match_indices(&format!("{before}{rule}")).any(|(start, found)| {
                let rest = &title[start + found.len()..];
                rest.is_empty() || rest.starts_with(',') || rest.starts_with(before)
            })
        })
    };
    rules.iter().copied().filter(is_off).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn early_checkpoints_name_disabled_rules_in_the_title() {
        let off = |title| rules_in_title(title, &["fence", "fence-late", "wait"]).join(" ");
        assert_eq!(off("hardened-without-fence-late-without-wait"), "fence-late wait");
        assert_eq!(off("log, published without fence without wait"), "fence wait");
        assert_eq!(off("without fences"), "");
    }
}
