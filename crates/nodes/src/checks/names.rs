//! The names of nodes, values and entries in evidence and notices.

use crate::log_view::value_in;
use crate::picture::with_own_epochs;
use crate::setup::Setup;
use crate::{Id, Value};
use highwater_invariants::{Entry, KeyId, Names, NodeId, Offset, PropertyId, ValueId};

pub(crate) struct NodeNames<'s> {
    setup: &'s Setup,
    /// Whether to write epochs in the protocol's notation. Off for evidence, whose whole sentence is converted later.
    has_own_epochs: bool,
}

impl<'s> NodeNames<'s> {
    pub const fn of_evidence(setup: &'s Setup) -> Self {
        Self { setup, has_own_epochs: false }
    }

    pub const fn of_notices(setup: &'s Setup) -> Self {
        Self { setup, has_own_epochs: true }
    }
}

impl Names for NodeNames<'_> {
    fn node(&self, node: NodeId) -> String {
        Id::new(node.index()).to_string()
    }

    fn key(&self, _key: KeyId) -> String {
        "the log".into()
    }

    fn value(&self, value: ValueId) -> String {
        Value::new(value.index()).to_string()
    }

    fn place(&self, offset: Offset) -> String {
        offset.0.saturating_sub(self.setup.declared.counts_from_zero.into()).to_string()
    }

    fn entry(&self, entry: Entry) -> String {
        let value = value_in(entry).map_or("a blank entry".into(), |value| value.to_string());
        if self.setup.excepts(PropertyId::EpochOrder) {
            return value;
        }
        let words = format!("{value} of epoch {}", entry.leader_epoch());
        if self.has_own_epochs { with_own_epochs(self.setup, &words) } else { words }
    }
}
