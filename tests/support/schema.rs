//! Validates JSON against a schema, for the keywords that this repository uses. `.ci/checks/browser` uses an
//! independent validator as well.

use serde_json::Value;

/// Checks a value against a schema. The error names the first place that does not match.
pub fn check(schema: &Value, value: &Value) -> Result<(), String> {
    Checker { root: schema }.check(schema, value, "")
}

struct Checker<'a> {
    root: &'a Value,
}

impl Checker<'_> {
    fn check(&self, schema: &Value, value: &Value, place: &str) -> Result<(), String> {
        let rules = schema.as_object().ok_or("a schema is an object")?;
        for (keyword, rule) in rules {
            let is_kept = match keyword.as_str() {
                "$schema" | "$defs" | "title" | "description" | "format" => true,
                // Applied with `properties`, below.
                "additionalProperties" => rule == false,
                "$ref" => {
                    let target = rule.as_str().and_then(|target| target.strip_prefix('#'));
                    let target = target.and_then(|target| self.root.pointer(target));
                    self.check(target.expect("the schema has what it refers to"), value, place)?;
                    true
                }
                "type" => match rule {
                    Value::Array(types) => types.iter().any(|one| is_of(one, value)),
                    one => is_of(one, value),
                },
                "const" => rule == value,
                "minimum" => value.as_f64().is_none_or(|value| value >= rule.as_f64().unwrap()),
                "minItems" => length(value).is_none_or(|length| length >= rule.as_u64().unwrap()),
                "maxItems" => length(value).is_none_or(|length| length <= rule.as_u64().unwrap()),
                "required" => value.as_object().is_none_or(|fields| {
                    let mut names = rule.as_array().unwrap().iter();
                    names.all(|name| fields.contains_key(name.as_str().unwrap()))
                }),
                "properties" => {
                    for (name, field) in value.as_object().into_iter().flatten() {
                        match rule.get(name) {
                            Some(rule) => self.check(rule, field, &format!("{place}/{name}"))?,
                            None if rules.get("additionalProperties") == Some(&false.into()) => {
                                return Err(format!("{place} has an unknown field {name}"));
                            }
                            None => {}
                        }
                    }
                    true
                }
                "prefixItems" => {
                    let rules = rule.as_array().unwrap().iter();
                    let items = value.as_array().into_iter().flatten();
                    for (index, (rule, item)) in rules.zip(items).enumerate() {
                        self.check(rule, item, &format!("{place}/{index}"))?;
                    }
                    true
                }
                "items" => {
                    let before = rules.get("prefixItems").and_then(length).unwrap_or(0) as usize;
                    let items = value.as_array().into_iter().flatten().enumerate().skip(before);
                    for (index, item) in items {
                        self.check(rule, item, &format!("{place}/{index}"))?;
                    }
                    true
                }
                "anyOf" => self.kept(rule, value, place) > 0,
                "oneOf" => self.kept(rule, value, place) == 1,
                _ => panic!("{keyword} is not known here"),
            };
            if !is_kept {
                return Err(format!("{place}: {value} against {keyword} {rule}"));
            }
        }
        Ok(())
    }

    /// The number of schemas that a value matches.
    fn kept(&self, schemas: &Value, value: &Value, place: &str) -> usize {
        let schemas = schemas.as_array().unwrap().iter();
        schemas.filter(|schema| self.check(schema, value, place).is_ok()).count()
    }
}

fn length(value: &Value) -> Option<u64> {
    value.as_array().map(|items| items.len() as u64)
}

fn is_of(name: &Value, value: &Value) -> bool {
    match name.as_str().unwrap() {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "boolean" => value.is_boolean(),
        "null" => value.is_null(),
        "integer" => value.is_i64() || value.is_u64(),
        "number" => value.is_number(),
        name => panic!("JSON has no {name}"),
    }
}
