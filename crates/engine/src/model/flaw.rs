//! Checks a model's definition once, before engines use it.

use crate::model::{Checked, Facts, Parameter, Rule};
use highwater_base::panics::caught;
use highwater_types::{Findings, PROPERTIES_MAX, PropertyId};
use std::collections::BTreeSet;

/// Maximum number of branches of a protocol.
pub const BRANCHES_MAX: usize = 64;

/// Of a model with more initial states, only a few are checked here.
const STARTS_MAX: usize = 128;

/// Checks a model before it is used. Returns the first error in its definition.
pub fn flaw<M: Checked>(model: &M) -> Option<String> {
    let properties = match caught(|| model.properties()) {
        Ok(properties) => properties,
        Err(why) => return Some(format!("its properties cannot be listed: {why}")),
    };
    let parameters: Vec<_> = model.parameters().iter().map(Parameter::name).collect();
    let rules: Vec<_> = model.rules().iter().map(Rule::name).collect();
    if let Some(flaw) = flaw_in_lists(&properties, &model.facts(), parameters, rules) {
        return Some(flaw);
    }
    let has_none = caught(|| {
        let initial: Vec<_> = if model.start(STARTS_MAX).is_none() {
            model.initial().into_iter().collect()
        } else {
            [0, 1, STARTS_MAX].into_iter().filter_map(|start| model.start(start)).collect()
        };
        for state in &initial {
            model.watch(state, model.usual(), &mut Findings::default());
        }
        initial.is_empty()
    });
    match has_none {
        Ok(true) => Some("it has no initial state".into()),
        Ok(false) => None,
        Err(why) => Some(format!("its initial states cannot be made and checked: {why}")),
    }
}

fn flaw_in_lists(
    properties: &[PropertyId],
    facts: &Facts,
    parameters: Vec<&str>,
    rules: Vec<&str>,
) -> Option<String> {
    // The last number is reserved for the property that the model does not panic.
    let number = properties.iter().map(|property| property.index() + 1).max().unwrap_or(0);
    if number >= PROPERTIES_MAX {
        return Some(format!(
            "it has {number} properties, but the maximum is {}",
            PROPERTIES_MAX - 1
        ));
    }
    let branches = facts.branches.len();
    if branches > BRANCHES_MAX {
        return Some(format!("it has {branches} branches, but the maximum is {BRANCHES_MAX}"));
    }
    let named: [(&str, Vec<&str>); 5] = [
        ("properties", properties.iter().map(PropertyId::name).collect()),
        ("operations", facts.kinds.to_vec()),
        ("classes of operations", facts.classes.to_vec()),
        ("parameters", parameters),
        ("rules", rules),
    ];
    for (what, names) in named {
        let mut known = BTreeSet::new();
        if let Some(twice) = names.into_iter().find(|name| !known.insert(*name)) {
            return Some(format!("two of its {what} are called {twice:?}"));
        }
    }
    None
}
