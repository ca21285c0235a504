//! The options that have one value in all runs, although the user has not asked for that.

use super::Topic;
use crate::api::varying;
use crate::interface::call::Call;
use crate::{Node, Nodes};
use highwater_base::account::first_few;
use highwater_engine::model::{Model, Parameter};
use highwater_engine::result::{Cause, Gap};
use serde_json::Value;

/// Number of options for which a remedy with another value is looked for.
const TRIED_MAX: usize = 8;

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

pub(super) fn gaps<N: Node>(model: &Nodes<N>, is_search: bool) -> impl Iterator<Item = Gap> {
    let values = of_values(model, is_search).map(|it| Gap { topic: topic(model, is_search), ..it });
    is_search.then(|| of_size(model)).flatten().into_iter().chain(values)
}

/// Some bugs need a certain size, such as a quorum that is right only for three nodes.
fn of_size<N: Node>(model: &Nodes<N>) -> Option<Gap> {
    let nodes = model.setup.nodes;
    let is_varied = model.fewest_nodes().is_some_and(|fewest| fewest < nodes)
        || model.varied_parameters(&model.fixed).contains(&"nodes");
    if is_varied || model.fixed.contains("nodes") {
        return None;
    }
    let sizes = [5, 3, nodes + 1, nodes - 1].map(Value::from);
    let remedy = option_with_one_of(model, "nodes", |_| sizes.into())?;
    Some(Cause::NotChecked.gap("other sizes of the cluster").closed_by(remedy))
}

fn of_values<N: Node>(model: &Nodes<N>, is_search: bool) -> Option<Gap> {
    let mut names = if is_search { Vec::new() } else { varied_by_search(model) };
    names.extend(never_varied(model));
    let first = names.first()?;
    let list = first_few(&as_typed(&names));
    let gap = Cause::NotChecked.gap(format!("other values of {list}"));
    let call = model.setup.spelled(Call::OPTION_VALUES).to_owned();
    if !is_search || model.claims.is_built_in || call.is_empty() {
        // An exploration changes a default only if it cannot have that, as with clocks.
        let mut changed = varying::options::<N>();
        changed.retain(|it| it.get(model.config()) != it.get(&model.declared_config));
        let changed: Vec<_> = changed.iter().map(Parameter::option).collect();
        let mut free = names.iter().filter(|it| !changed.contains(it)).take(TRIED_MAX);
        return Some(Gap {
            remedy: free.find_map(|it| option_with_one_of(model, it, neighbours)),
            ..gap
        });
    }
    if call.contains("NAME") {
        return Some(gap.closed_by(call.replace("NAME", first)));
    }
    // This call does not show where it belongs.
    Some(gap.closed_by(call).because(how_to_vary(model, &list)))
}

/// The values beside a number or a flag.
fn neighbours(value: &Value) -> Vec<Value> {
    let numbers = value.as_u64().into_iter().flat_map(|it| [it.checked_add(1), it.checked_sub(1)]);
    numbers.flatten().map(Value::from).chain(value.as_bool().map(|it| (!it).into())).collect()
}

/// An option with the first other value that the model accepts. `values` takes the present one.
fn option_with_one_of<N: Node>(
    model: &Nodes<N>,
    option: &str,
    values: impl FnOnce(&Value) -> Vec<Value>,
) -> Option<String> {
    let parameter = Nodes::<N>::common_parameters().into_iter().find(|it| it.option() == option)?;
    let present = parameter.get(model);
    values(&present).iter().filter(|&it| *it != present).find_map(|value| {
        let mut other = model.clone();
        parameter.set(&mut other, value).ok()?;
        let is_obeyed = other.complete().is_ok() && other.ignores_option("faults").is_none();
        is_obeyed.then(|| format!("--{option} {}", parameter.as_typed(&other)))
    })
}

fn how_to_vary<N: Node>(model: &Nodes<N>, options: &str) -> String {
    let remedy = format!("give a value, or declare {}", model.setup.spelled(Call::VARYING));
    format!("never varied: {options}; {remedy}")
}

fn topic<N: Node>(model: &Nodes<N>, is_search: bool) -> Option<Topic> {
    let names = if is_search { never_varied(model) } else { varied_by_search(model) };
    let list = as_typed(&names).join(", ");
    let words = if is_search {
        how_to_vary(model, &list)
    } else {
        format!("`search` varies {list}; here, give a value")
    };
    (!names.is_empty()).then(|| ("options".into(), words))
}
