//! Turns the fields of a line into an event.

use crate::error::Problem;
use crate::operation::{Event, Phase, Workload};
use crate::values::{elements, name, shown, text};
use serde_json::{Map, Value};

/// The fields that the checks use.
pub(super) const FIELDS: [&str; 7] =
    ["process", "type", "f", "key", "value", "seek-to-beginning?", "rebalance-log"];

/// The fields of an event, as the file has them.
pub(super) struct Fields {
    pub(super) fields: Map<String, Value>,
    pub(super) line: usize,
    /// Whether the value is tagged as a pair of key and value.
    pub(super) has_tuple: bool,
    /// Whether the file has all fields of the event. A log has only some.
    pub(super) is_whole: bool,
    /// Returns the canonical form of a value.
    pub(super) equal: fn(Value) -> Result<Value, String>,
}

impl Fields {
    /// The event; `None` if it does not belong to a client.
    pub(super) fn event(self, workload: Workload) -> Result<Option<Event>, Problem> {
        let Self { mut fields, line, has_tuple, is_whole, equal } = self;
        let missing = |name: &str| (line, format!("there is no field {name:?}"));
        let process = fields.remove("process").ok_or_else(|| missing("process"))?;
        let process = equal(process).map_err(|reason| (line, reason))?;
        let process = text(&process).into_owned();
        if process == "nemesis" {
            return Ok(None);
        }
        let name_in = |field: &str| match fields.get(field) {
            None | Some(Value::Null) if field == "f" && workload == Workload::Transactions => {
                Ok("txn")
            }
            Some(value) => name(value)
                .ok_or_else(|| (line, format!("its {field} is {}; expected a name", shown(value)))),
            None => Err(missing(field)),
        };
        let phase = match name_in("type")? {
            "invoke" => Phase::Called,
            "ok" => Phase::Returned,
            "fail" => Phase::Failed,
            "info" => Phase::Unknown,
            other => {
                let reason = format!("its type is {other:?}; expected invoke, ok, fail or info");
                return Err((line, reason));
            }
        };
        let f = name_in("f")?.to_owned();
        let mut field = |name: &str| {
            fields.remove(name).map(equal).transpose().map_err(|reason| (line, reason))
        };
        let (mut key, mut value) = (field("key")?.unwrap_or_default(), field("value")?);
        if has_tuple {
            let pair = value.as_mut().and_then(Value::as_array_mut).map(Vec::as_mut_slice);
            let Some([of, inner]) = pair else {
                return Err((line, "its value is tagged as a tuple; expected [key value]".into()));
            };
            (key, value) = (of.take(), Some(inner.take()));
        }
        if value.is_none() && phase == Phase::Called && takes_a_value(&f) {
            return Err((line, format!("{f} is called without a `value` (null is allowed)")));
        }
        let lacks_result = value.is_none() && phase == Phase::Returned && returns_a_value(&f);
        if f == "assign" && fields.get("seek-to-beginning?") == Some(&true.into()) {
            // The consumer starts again, so it keeps no position.
            value = None;
        }
        let rebalances = fields.get("rebalance-log").and_then(elements);
        let may_rebalance = !is_whole || rebalances.is_some_and(|all| !all.is_empty());
        Ok(Some(Event {
            line,
            process,
            phase,
            f,
            key,
            value: value.unwrap_or_default(),
            lacks_result,
            may_rebalance,
        }))
    }
}

/// Whether a call requires a value; reads do not.
fn takes_a_value(f: &str) -> bool {
    matches!(f, "write" | "cas" | "put" | "append" | "add" | "enqueue" | "send" | "txn")
}

/// Whether a successful return requires a value; writes do not.
fn returns_a_value(f: &str) -> bool {
    matches!(f, "read" | "get" | "dequeue" | "drain" | "poll" | "txn")
}

/// Whether some model has this operation.
pub(super) fn is_known(f: &str) -> bool {
    takes_a_value(f)
        || returns_a_value(f)
        || matches!(f, "assign" | "subscribe" | "crash" | "debug-topic-partitions")
}
