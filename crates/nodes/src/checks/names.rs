//! The names of nodes, values and entries in evidence and notices.

use crate::interface::log_view::value_in;
use crate::world::setup::Setup;
use crate::{Id, Value};
use highwater_invariants::{Entry, KeyId, LeaderEpoch, Names, NodeId, Offset, ValueId};

pub(crate) struct NodeNames<'s>(pub &'s Setup);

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
        offset.0.saturating_sub(self.0.declared.counts_from_zero.into()).to_string()
    }

    fn entry(&self, entry: Entry) -> String {
        let value = value_in(entry).map_or("a blank entry".into(), |value| value.to_string());
        if self.0.compares_values {
            return value;
        }
        format!("{value} of {}", self.epoch_with_noun(entry.leader_epoch()))
    }

    fn epoch_with_noun(&self, epoch: LeaderEpoch) -> String {
        match self.0.log {
            Some(log) => format!("{} {}", log.epoch, (log.epoch_in_words)(epoch.0.into())),
            None => format!("epoch {epoch}"),
        }
    }

    fn strong_write(&self) -> &'static str {
        "write"
    }

    fn controller_epoch(&self) -> &'static str {
        self.0.declared.controller_epoch.unwrap_or("controller epoch")
    }
}
