//! Replicas are called r1, r2 and so on, in files and in words.

use crate::kip::state::{REPLICAS_MAX, members};
use highwater_engine::model::BadOperation;
use highwater_engine::model::rows::{Changes, FromJson, Supplies, ToJson, ToWords, Visits};
use highwater_invariants::{Entry, KeyId, Names, NodeId, ValueId};
use serde_json::Value;

/// Names of replicas and records.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReplicaNames;

impl Names for ReplicaNames {
    fn node(&self, node: NodeId) -> String {
        name(node.index() as u8)
    }

    fn key(&self, key: KeyId) -> String {
        key.0.to_string()
    }

    fn value(&self, value: ValueId) -> String {
        value.index().to_string()
    }

    /// A record has an id and an epoch, and no key.
    fn entry(&self, entry: Entry) -> String {
        format!("record #{} of epoch {}", self.value(entry.value()), entry.leader_epoch())
    }
}

/// The name of a replica.
pub(super) fn name(replica: u8) -> String {
    format!("r{}", replica + 1)
}

/// The names of a set of replicas.
pub(super) fn names(set: u8) -> String {
    members(set).map(name).collect::<Vec<_>>().join(" ")
}

/// Refuses replicas that the model does not have. `replicas` is their number.
pub(super) fn require_known(named: &[u8], replicas: usize) -> Result<(), BadOperation> {
    match named.iter().find(|&&one| usize::from(one) >= replicas) {
        Some(&unknown) => {
            let reason = format!("there is no {}: replicas {replicas}", name(unknown));
            Err(BadOperation::new("", reason))
        }
        None => Ok(()),
    }
}

/// The replica with this name.
fn number(name: &str) -> Result<u8, String> {
    let number = name.strip_prefix('r').and_then(|number| number.parse::<u8>().ok());
    let known = number.filter(|number| (1..=REPLICAS_MAX as u8).contains(number));
    // Other spellings, such as r01, are refused.
    known
        .filter(|number| self::name(number - 1) == name)
        .map(|number| number - 1)
        .ok_or_else(|| format!("unknown replica {name:?}; replicas are r1 to r{REPLICAS_MAX}"))
}

/// Marks a field with the number of a replica. Files and texts contain its name.
#[derive(Clone, Copy, Debug)]
pub struct Replica;

/// Marks a field with a set of replicas, one bit each. Files and texts contain their names.
#[derive(Clone, Copy, Debug)]
pub struct Replicas;

impl<N> Visits<u8, Replica> for ToJson<N> {
    fn visit(&mut self, field: &'static str, &replica: &u8) {
        self.put(field, name(replica));
    }
}

impl<N> Visits<u8, Replicas> for ToJson<N> {
    fn visit(&mut self, field: &'static str, &set: &u8) {
        self.put(field, members(set).map(name).collect::<Vec<_>>());
    }
}

impl<N> Supplies<u8, Replica> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<u8, BadOperation> {
        named(field, &self.require(field)?)
    }
}

impl<N> Supplies<u8, Replicas> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<u8, BadOperation> {
        let Value::Array(names) = self.require(field)? else {
            return Err(BadOperation::new(field, "expected a list of replica names"));
        };
        names.iter().try_fold(0, |set, name| {
            let member = 1 << named(field, name)?;
            if set & member != 0 {
                return Err(BadOperation::new(field, format!("{name} is given twice")));
            }
            Ok(set | member)
        })
    }
}

fn named(field: &str, name: &Value) -> Result<u8, BadOperation> {
    let name = name
        .as_str()
        .ok_or_else(|| BadOperation::new(field, "expected a replica name, as in \"r1\""));
    number(name?).map_err(|reason| BadOperation::new(field, reason))
}

impl<N> Visits<u8, Replica> for ToWords<N> {
    fn visit(&mut self, field: &'static str, &replica: &u8) {
        self.put(field, name(replica));
    }
}

impl<N> Visits<u8, Replicas> for ToWords<N> {
    fn visit(&mut self, field: &'static str, &set: &u8) {
        self.put(field, if set == 0 { "of nobody".into() } else { names(set) });
    }
}

/// Renumbers replicas.
pub(super) struct Renumber<F> {
    number: F,
    /// Whether all replicas so far have a new number.
    has_all: bool,
}

impl<F: FnMut(u8) -> Option<u8>> Renumber<F> {
    /// Applies `change` to the operation; `None` if a replica in it has no new number.
    pub(super) fn with<O: Copy>(
        mut operation: O,
        number: F,
        change: impl FnOnce(&mut O, &mut Self),
    ) -> Option<O> {
        let mut renumber = Self { number, has_all: true };
        change(&mut operation, &mut renumber);
        renumber.has_all.then_some(operation)
    }
}

impl<F: FnMut(u8) -> Option<u8>> Changes<u8, Replica> for Renumber<F> {
    fn change(&mut self, _field: &'static str, replica: &mut u8) {
        match (self.number)(*replica) {
            Some(number) => *replica = number,
            None => self.has_all = false,
        }
    }
}

/// Drops members of the set that have no new number.
impl<F: FnMut(u8) -> Option<u8>> Changes<u8, Replicas> for Renumber<F> {
    fn change(&mut self, _field: &'static str, set: &mut u8) {
        *set = members(*set).filter_map(&mut self.number).fold(0, |set, member| set | 1 << member);
    }
}

impl<F> Changes<u8> for Renumber<F> {
    fn change(&mut self, _field: &'static str, _epoch: &mut u8) {}
}
