//! The options that have one value in all runs, although the user has not asked for that.

use super::Topic;
use crate::api::call::Call;
use crate::api::varying;
use crate::{Node, Nodes};
use highwater_base::account::first_few;
use highwater_engine::model::Parameter;
use highwater_engine::test_scope::Gap;

/// The names of the options that not even a search varies.
fn never_varied<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let varied = model.varied_parameters(&model.fixed);
    let mut options = varying::options::<N>();
    options.retain(|it| !model.fixed.contains(it.name()) && !varied.contains(&it.name()));
    options.iter().map(Parameter::option).collect()
}

/// Those with declared values, which an exploration leaves at their defaults.
fn varied_by_search<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let free =
        model.values.iter().filter(|(name, all)| all.len() > 1 && !model.fixed.contains(name));
    free.map(|(name, _)| name.replace('_', "-")).collect()
}

fn as_typed(names: &[String]) -> Vec<String> {
    names.iter().map(|name| format!("--{name}")).collect()
}

pub(super) fn gap<N: Node>(model: &Nodes<N>, is_search: bool) -> Option<Gap> {
    let mut names = if is_search { Vec::new() } else { varied_by_search(model) };
    names.extend(never_varied(model));
    let first = names.first()?;
    let list = first_few(&as_typed(&names));
    let gap = Gap::new(format!("other values of {list}"));
    if !is_search {
        // An exploration changes a default only if it cannot have that, as with clocks.
        let mut changed = varying::options::<N>();
        changed.retain(|it| it.get(model.config()) != it.get(&model.declared_config));
        let changed: Vec<_> = changed.iter().map(Parameter::option).collect();
        let free = names.iter().find(|it| !changed.contains(it));
        return Some(Gap { remedy: free.map(|it| format!("--{it} VALUE")), ..gap });
    }
    let call = model.setup.translated(Call::OPTION_VALUES.to_string());
    if call.contains("NAME") {
        return Some(gap.closed_by(call.replace("NAME", first)));
    }
    // This call does not show where it belongs.
    Some(gap.closed_by(call).because(how_to_vary(model, &list)))
}

fn how_to_vary<N: Node>(model: &Nodes<N>, options: &str) -> String {
    let remedy = model.setup.translated(format!("give a value, or declare {}", Call::VARYING));
    format!("never varied: {options}; {remedy}")
}

pub(super) fn topic<N: Node>(model: &Nodes<N>, is_search: bool) -> Option<Topic> {
    let names = if is_search { never_varied(model) } else { varied_by_search(model) };
    let list = as_typed(&names).join(", ");
    let words = if is_search {
        how_to_vary(model, &list)
    } else {
        format!("`search` varies {list}; here, give a value")
    };
    (!names.is_empty()).then(|| ("options".into(), words))
}
