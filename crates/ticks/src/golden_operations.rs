//! Applies the operations of golden runs to any cluster.

use crate::golden::Fields;
use crate::{Bytes, Cluster, Fault, Served, ack_level_named, read_level_named};
use highwater_engine::model::BadOperation;
use highwater_invariants::{AckLevel, ReadLevel};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

/// The answer of an operation in a golden run, or the reason for its refusal.
type Answered = Result<Value, Fault>;

/// Applies an operation of a golden run. An error if it is unknown or its fields are wrong. `own` handles the
/// operations that only this protocol has, and returns `None` for unknown ones.
pub fn apply_golden<C: Cluster>(
    cluster: &mut C,
    operation: &Value,
    own: impl FnOnce(&mut C, &mut Fields) -> Result<Option<Answered>, BadOperation>,
) -> Result<Value, BadOperation> {
    let mut fields = Fields::of(operation)?;
    let answered = match common(cluster, &mut fields)? {
        Some(answered) => answered,
        None => own(cluster, &mut fields)?.ok_or_else(|| {
            let reason = format!("golden runs have no operation {:?}", fields.operation);
            BadOperation::new("op", reason)
        })?,
    };
    fields.finish()?;
    Ok(answered.unwrap_or_else(|fault| json!({"error": fault.to_golden()})))
}

/// Applies an operation that all protocols have; `None` for any other operation.
fn common(
    cluster: &mut dyn Cluster,
    fields: &mut Fields,
) -> Result<Option<Answered>, BadOperation> {
    let done = |result: Result<(), Fault>| result.map(|()| json!({}));
    let answered = match fields.operation.as_str() {
        "write" => {
            let (Bytes(key), Bytes(value)) = (fields.take("key")?, fields.take("value")?);
            cluster.write(&key, &value, ack(fields)?).map(|written| {
                json!({
                    "accepted": written.accepted,
                    "offset": written.offset,
                    "message": written.message,
                })
            })
        }
        "read" => {
            let (Bytes(key), level) = (fields.take("key")?, level(fields)?);
            let node: Option<String> = fields.optional("node")?;
            cluster.read(&key, level, node.as_deref()).map(Served::into_golden)
        }
        "tick" => {
            cluster.tick();
            Ok(json!({}))
        }
        "fsync" => done(cluster.fsync(&node(fields)?)),
        "crash" => {
            let loses = fields.optional("lose_unfsynced")?.unwrap_or(false);
            done(cluster.crash(&node(fields)?, loses))
        }
        "restart" => done(cluster.restart(&node(fields)?)),
        "isolate" => done(cluster.isolate(&node(fields)?)),
        "heal" => done(cluster.heal(&node(fields)?)),
        _ => return Ok(None),
    };
    Ok(Some(answered))
}

/// Reads a number of a golden run's configuration. Negative numbers become 0, which every configuration refuses too.
pub fn number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    i64::deserialize(deserializer).map(crate::golden::number)
}

impl Served {
    /// The form in golden runs.
    pub fn into_golden(self) -> Value {
        let value = self.value.map_or(Value::Null, |value| Bytes::to_json(&value));
        json!({"node": self.node, "offset": self.offset, "value": value})
    }
}

fn node(fields: &mut Fields) -> Result<String, BadOperation> {
    fields.take("node")
}

fn ack(fields: &mut Fields) -> Result<AckLevel, BadOperation> {
    named(fields, "ack", ack_level_named)
}

fn level(fields: &mut Fields) -> Result<ReadLevel, BadOperation> {
    named(fields, "level", read_level_named)
}

fn named<T>(
    fields: &mut Fields,
    field: &str,
    level_named: fn(&str) -> Option<T>,
) -> Result<T, BadOperation> {
    let name: String = fields.take(field)?;
    level_named(&name).ok_or_else(|| BadOperation::new(field, format!("unknown level {name:?}")))
}
