//! The optional first line of a fuzz input, such as `highwater-input/1 {"nodes":2,"stress":"leader-down,lone-write"}`.
//!
//! It names parameters as a scenario file does, so an input keeps its meaning when a search learns to draw others.

use crate::claims::stress::Stress;
use crate::{Node, Nodes};
use highwater_base::text::expected;
use highwater_engine::model::{Fixed, Model, Parameter, Scope};
use serde_json::{Map, Value};
use std::borrow::Cow;

const MARK: &[u8] = b"highwater-input/1 ";

/// Divides an input into its header, which may be empty, and its run.
pub(super) fn split(input: &[u8]) -> (&[u8], &[u8]) {
    if !input.starts_with(MARK) {
        return (&[], input);
    }
    let line_end = input.iter().position(|&byte| byte == b'\n');
    input.split_at(line_end.map_or(input.len(), |end| end + 1))
}

/// Whether the inputs of a model have a header.
pub(super) fn is_used<N: Node>(model: &Nodes<N>) -> bool {
    model.search.fuzzes_parameters || model.claims.fails_controller_by_default()
}

/// The model of an input that names no parameter. A failure of the controller would shift the meaning of its bytes, so
/// it has that only if the model or an option asks for it.
fn plain<N: Node>(model: &Nodes<N>) -> Cow<'_, Nodes<N>> {
    let mut plain = Cow::Borrowed(model);
    if model.claims.fails_controller_by_default() && !model.fixed.contains("faults") {
        plain.to_mut().setup.faults.extend_to_controller(false);
    }
    plain
}

/// The header with the number of nodes, and with each parameter that is not at its default.
pub(super) fn of<N: Node>(model: &Nodes<N>) -> Vec<u8> {
    let mut usual = plain(&Nodes { fixed: Fixed::NONE, ..model.at_defaults() }).into_owned();
    usual.set_stress(Stress::None);
    let mut values = Map::new();
    for parameter in parameters(model) {
        let value = parameter.get(model);
        if parameter.name() == "nodes" || value != parameter.get(&usual) {
            values.insert(parameter.name().into(), value);
        }
    }
    [MARK, Value::Object(values).to_string().as_bytes(), b"\n"].concat()
}

/// The model with the parameters of an input, and the bytes of its run.
pub(super) fn read<'m, 'i, N: Node>(
    model: &'m Nodes<N>,
    input: &'i [u8],
) -> Result<(Cow<'m, Nodes<N>>, &'i [u8]), String> {
    let (header, run) = split(input);
    if header.is_empty() || !is_used(model) {
        return Ok((plain(model), input));
    }
    match configured(&plain(model), &header[MARK.len()..]) {
        Ok(model) => Ok((Cow::Owned(model), run)),
        Err(why) => Err(format!("the parameters in its first line: {why}")),
    }
}

fn configured<N: Node>(model: &Nodes<N>, json: &[u8]) -> Result<Nodes<N>, String> {
    let values: Map<_, _> = serde_json::from_slice(json).map_err(|why| why.to_string())?;
    let known = parameters(model);
    let mut model = model.clone();
    for (name, value) in &values {
        let Some(parameter) = known.iter().find(|it| it.name() == name) else {
            let names = known.iter().map(Parameter::name);
            return Err(format!("{name:?} is unknown; {}", expected(name, names)));
        };
        parameter.set(&mut model, value).map_err(|why| format!("{name}: {why}"))?;
    }
    model.complete().map_err(|bad| format!("{}: {}", bad.name, bad.reason))?;
    Ok(model)
}

/// The parameters that an input may set. The target chooses the rules, and so the revision of a protocol.
fn parameters<N: Node>(model: &Nodes<N>) -> Vec<Parameter<Nodes<N>>> {
    let mut all = model.parameters();
    all.retain(|it| matches!(it.scope(), Scope::Model | Scope::Drawn));
    all
}
