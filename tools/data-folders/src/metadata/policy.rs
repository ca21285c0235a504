//! The settings of a topic that compaction depends on. A topic's own setting overrides that of a broker, which
//! overrides the cluster's. Below these comes `server.properties`, which is not in the folders: no default is assumed.

use std::collections::{BTreeSet, HashMap};

/// How a topic was cleaned at any time. A field is `None` if the folders do not say.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Policy {
    /// Whether `cleanup.policy` ever included `compact`.
    pub(crate) is_compacted: Option<bool>,
    /// Whether `cleanup.policy` ever included `delete`.
    pub(crate) has_retention: Option<bool>,
    /// The shortest time for which tombstones were kept, in milliseconds.
    pub(crate) delete_retention_ms: Option<i64>,
    /// The latest time in the controller's log, in milliseconds since 1970. The cleaner may have run until then.
    pub(crate) until_ms: i64,
}

/// A setting that [`Policy`] depends on.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Setting {
    CleanupPolicy,
    DeleteRetention,
}

/// The owner of a setting.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Scope {
    Topic(String),
    Broker(i32),
    Cluster,
}

/// The present settings, and the history of each topic.
#[derive(Clone, Debug, Default)]
pub(super) struct Settings {
    values: HashMap<(Scope, Setting), String>,
    topics: HashMap<String, History>,
}

/// The values that ever applied to a topic's replicas. `None` stands for that of `server.properties`.
#[derive(Clone, Debug, Default)]
struct History {
    brokers: BTreeSet<i32>,
    policies: BTreeSet<Option<String>>,
    delete_retentions_ms: BTreeSet<Option<i64>>,
}

impl Settings {
    /// Sets a value, or resets it.
    pub(super) fn set(&mut self, scope: Scope, setting: Setting, value: Option<String>) {
        let topics = match &scope {
            Scope::Topic(topic) => vec![topic.clone()],
            Scope::Broker(_) | Scope::Cluster => self.topics.keys().cloned().collect(),
        };
        match value {
            Some(value) => self.values.insert((scope, setting), value),
            None => self.values.remove(&(scope, setting)),
        };
        for topic in topics {
            self.observe(&topic);
        }
    }

    /// Notes that these brokers have replicas of a topic. Its history begins with its first replica.
    pub(super) fn assign(&mut self, topic: &str, brokers: &[i32]) {
        self.topics.entry(topic.to_owned()).or_default().brokers.extend(brokers);
        self.observe(topic);
    }

    /// Forgets a deleted topic, whose name may be used again.
    pub(super) fn remove(&mut self, topic: &str) {
        self.topics.remove(topic);
        for setting in [Setting::CleanupPolicy, Setting::DeleteRetention] {
            self.values.remove(&(Scope::Topic(topic.to_owned()), setting));
        }
    }

    /// Begins all histories again with the present values.
    pub(super) fn restart(&mut self) {
        for (topic, history) in std::mem::take(&mut self.topics) {
            self.assign(&topic, &Vec::from_iter(history.brokers));
        }
    }

    /// Adds the present values to a topic's history.
    fn observe(&mut self, topic: &str) {
        let Some(history) = self.topics.get_mut(topic) else { return };
        for broker in &history.brokers {
            let value = |setting| {
                let scopes =
                    [Scope::Topic(topic.to_owned()), Scope::Broker(*broker), Scope::Cluster];
                scopes.into_iter().find_map(|scope| self.values.get(&(scope, setting)))
            };
            history.policies.insert(value(Setting::CleanupPolicy).cloned());
            let retention_ms =
                value(Setting::DeleteRetention).and_then(|it| it.trim().parse().ok());
            history.delete_retentions_ms.insert(retention_ms);
        }
    }

    /// The policy of a topic until this time. Only a complete history shows that a policy never applied.
    pub(super) fn policy(&self, topic: &str, is_complete: bool, until_ms: i64) -> Policy {
        let Some(history) = self.topics.get(topic) else { return Policy::default() };
        let is_known = is_complete && !history.policies.contains(&None);
        let ever = |word| {
            let is_included = history.policies.iter().flatten().any(|it| it.contains(word));
            (is_included || is_known).then_some(is_included)
        };
        Policy {
            is_compacted: ever("compact"),
            has_retention: ever("delete"),
            // `None` comes first.
            delete_retention_ms: history.delete_retentions_ms.first().copied().flatten(),
            until_ms,
        }
    }
}
