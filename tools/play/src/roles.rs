//! Lets the node that leads a real system play the scenario's first leader, because many systems choose at random.

use serde_json::Value;

/// The fields of steps and observations that name nodes.
const FIELDS: [&str; 9] =
    ["node", "from", "to", "replicas", "leader", "isr", "eligible", "nodes", "held"];

/// Two nodes that play each other's part. An exchange is its own inverse, so it translates both ways.
#[derive(Clone, Debug)]
pub(super) struct Roles {
    /// The scenario's first leader.
    pub(super) planned: String,
    /// The system's.
    pub(super) real: String,
}

impl Roles {
    /// Exchanges the two names in a step or an observation. Records stay as they are.
    pub(super) fn translate(&self, message: &mut Value) {
        for field in FIELDS {
            message.get_mut(field).into_iter().for_each(|value| self.exchange_all(value));
        }
    }

    fn exchange_all(&self, value: &mut Value) {
        match value {
            Value::String(name) => self.exchange(name),
            Value::Array(values) => values.iter_mut().for_each(|value| self.exchange_all(value)),
            Value::Object(fields) => {
                for (mut name, mut value) in std::mem::take(fields) {
                    self.exchange(&mut name);
                    self.exchange_all(&mut value);
                    fields.insert(name, value);
                }
            }
            _ => {}
        }
    }

    fn exchange(&self, name: &mut String) {
        if *name == self.planned {
            name.clone_from(&self.real);
        } else if *name == self.real {
            name.clone_from(&self.planned);
        }
    }

    /// A note for the report.
    pub(super) fn in_words(&self) -> String {
        let Self { planned, real } = self;
        format!(
            "the system began with the leader {real}, so its nodes {planned} and {real} have exchanged names here"
        )
    }
}
