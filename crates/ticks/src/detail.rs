//! Fields of events, as JSON and in words.

use crate::kernel::{MessageId, Tick};
use crate::{TraceNames, ack_level, read_level};
use highwater_engine::panel;
use highwater_invariants::{
    AckLevel, Entry, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, ReadLevel, Table, ValueId,
};
use serde_json::{Map, Value, json};

/// A field of an event.
pub trait Detail {
    /// The JSON form.
    fn to_json(&self, names: &dyn TraceNames) -> Value;

    /// The text within a sentence.
    fn in_words(&self, names: &dyn TraceNames) -> panel::Value {
        match self.to_json(names) {
            Value::Number(number) => number.as_i64().unwrap_or_default().into(),
            Value::String(text) => text.into(),
            other => other.to_string().into(),
        }
    }

    /// Adds the field to the details of an event, under its name, or as several fields.
    fn put(&self, name: &str, names: &dyn TraceNames, details: &mut Map<String, Value>) {
        details.insert(name.to_owned(), self.to_json(names));
    }
}

/// A JSON object of [`Detail`]s. A field without `=` takes the variable of the same name.
#[doc(hidden)]
#[macro_export]
macro_rules! object {
    ($names:ident: $($field:ident $(= $value:expr)?),* $(,)?) => {
        $crate::object_of(&[$((stringify!($field), &$crate::object!(@value $field $($value)?))),*], $names)
    };
    (@value $field:ident) => { $field };
    (@value $field:ident $value:expr) => { $value };
}

/// The implementation of [`object!`](crate::object).
#[doc(hidden)]
pub fn object_of(fields: &[(&str, &dyn Detail)], names: &dyn TraceNames) -> Value {
    let mut object = Map::new();
    for (name, field) in fields {
        field.put(name, names, &mut object);
    }
    object.into()
}

/// Implements `Detail` for one type per row. A row gives the JSON form, then the text if it differs.
#[doc(hidden)]
#[macro_export]
macro_rules! details {
    ($($type:ty: $it:ident, $names:ident => $json:expr $(, $words:expr)?;)*) => {
        $(impl Detail for $type {
            fn to_json(&self, $names: &dyn TraceNames) -> Value {
                let $it = self;
                json!($json)
            }
            $(fn in_words(&self, $names: &dyn TraceNames) -> panel::Value {
                let $it = self;
                $words.into()
            })?
        })*
    };
}

details! {
    bool: it, _names => it;
    u32: it, _names => it;
    u64: it, _names => it;
    usize: it, _names => it;
    (u64, u64): it, _names => it;
    String: it, _names => it;
    str: it, _names => it;
    Value: it, _names => it;
    Table: it, names => names.table(it);
    Tick: it, _names => it.0;
    MessageId: it, _names => it.0;
    Offset: it, _names => it.0;
    LeaderEpoch: it, _names => it.0;
    AckLevel: it, _names => ack_level(*it);
    ReadLevel: it, _names => read_level(*it);
    NodeId: it, names => names.node(*it), names.called(*it);
    Vec<NodeId>: it, names => it.iter().map(|node| names.node(*node)).collect::<Vec<_>>();
    NodeSet: it, names => names.node_set(*it), {
        let called: Vec<_> = it.iter().map(|node| names.called(node)).collect();
        called.join(", ")
    };
    KeyId: it, names => names.key(*it), names.key_called(*it);
    ValueId: it, names => names.value(*it), names.value_called(*it);
}

impl<T: Detail> Detail for Option<T> {
    fn to_json(&self, names: &dyn TraceNames) -> Value {
        self.as_ref().map_or(Value::Null, |it| it.to_json(names))
    }

    fn in_words(&self, names: &dyn TraceNames) -> panel::Value {
        self.as_ref().map_or("nothing".into(), |it| it.in_words(names))
    }
}

impl<T: Detail + ?Sized> Detail for &T {
    fn put(&self, name: &str, names: &dyn TraceNames, details: &mut Map<String, Value>) {
        T::put(self, name, names, details);
    }

    fn to_json(&self, names: &dyn TraceNames) -> Value {
        T::to_json(self, names)
    }

    fn in_words(&self, names: &dyn TraceNames) -> panel::Value {
        T::in_words(self, names)
    }
}

/// The written entry, as two fields.
impl Detail for Entry {
    fn to_json(&self, names: &dyn TraceNames) -> Value {
        json!([names.key(self.key()), names.value(self.value())])
    }

    fn put(&self, _name: &str, names: &dyn TraceNames, details: &mut Map<String, Value>) {
        details.insert("key".into(), names.key(self.key()));
        details.insert("value".into(), names.value(self.value()));
    }
}
