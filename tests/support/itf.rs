//! Reads traces in the Informal Trace Format (ADR-015 of Apalache).

use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// The states of a trace, as plain JSON.
pub fn states(trace: &str) -> Vec<Value> {
    let trace: Value = serde_json::from_str(trace).unwrap();
    assert_eq!(trace["#meta"]["format"], "ITF");
    let variables: Vec<_> = trace["vars"].as_array().unwrap().iter().collect();
    let states = trace["states"].as_array().unwrap().iter().enumerate();
    let states = states.map(|(index, state)| {
        let mut state = state.as_object().unwrap().clone();
        let meta = state.remove("#meta").unwrap();
        assert_eq!(meta["index"], index);
        assert!(variables.iter().all(|name| state.contains_key(name.as_str().unwrap())));
        assert_eq!(state.len(), variables.len());
        plain(&Value::Object(state))
    });
    states.collect()
}

/// Integers as numbers, tuples and sets as arrays, and maps from strings as objects.
fn plain(value: &Value) -> Value {
    let all = |values: &Value| values.as_array().unwrap().iter().map(plain).collect::<Vec<_>>();
    match value {
        Value::Object(fields) => match fields.iter().next() {
            Some((tag, inner)) if tag.starts_with('#') => {
                assert_eq!(fields.len(), 1, "{value}");
                match tag.as_str() {
                    "#bigint" => inner.as_str().unwrap().parse::<i64>().unwrap().into(),
                    "#tup" => all(inner).into(),
                    "#set" => {
                        let values = all(inner);
                        let distinct: BTreeSet<_> = values.iter().map(Value::to_string).collect();
                        assert_eq!(distinct.len(), values.len(), "{value}");
                        values.into()
                    }
                    "#map" => {
                        let pairs = all(inner);
                        let pair =
                            |pair: &Value| (pair[0].as_str().unwrap().to_owned(), pair[1].clone());
                        let map: Map<_, _> = pairs.iter().map(pair).collect();
                        assert_eq!(map.len(), pairs.len(), "{value}");
                        map.into()
                    }
                    _ => panic!("the format has no {tag}"),
                }
            }
            _ => fields.iter().map(|(name, value)| (name.clone(), plain(value))).collect(),
        },
        Value::Array(_) => all(value).into(),
        Value::Number(number) => {
            assert!(number.is_i64() || number.is_u64(), "the format has no fractions: {number}");
            value.clone()
        }
        Value::Null => panic!("the format has no null"),
        Value::Bool(_) | Value::String(_) => value.clone(),
    }
}
