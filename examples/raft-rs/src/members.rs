//! Changes of membership.

use crate::{Replica, number};
use highwater::nodes::{Id, Io};
use protobuf::Message as _;
use raft::eraftpb::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, Entry,
    EntryType,
};

impl Replica {
    /// Takes a node's vote, or gives it back.
    pub fn toggle(&mut self, node: Id, io: &Io<Self>) {
        if io.config().joint == 2 && !self.applied.members.voters_outgoing.is_empty() {
            // An empty change ends the joint configuration.
            let _ = self.raw.propose_conf_change(Vec::new(), ConfChangeV2::default());
            return;
        }
        let voters = &self.applied.members.voters;
        let node_id = number(node);
        let change_type = match io.config().members {
            _ if !voters.contains(&node_id) => ConfChangeType::AddNode,
            _ if voters.len() == 1 => return,
            1 | 4 if node == io.id() => return,
            4 if voters.len() == 2 => return,
            3 => ConfChangeType::RemoveNode,
            _ => ConfChangeType::AddLearnerNode,
        };
        if io.config().joint > 0 {
            let only = ConfChangeSingle { node_id, change_type, ..ConfChangeSingle::default() };
            let transition = match io.config().joint {
                1 => ConfChangeTransition::Implicit,
                _ => ConfChangeTransition::Explicit,
            };
            let change =
                ConfChangeV2 { transition, changes: vec![only].into(), ..ConfChangeV2::default() };
            let _ = self.raw.propose_conf_change(Vec::new(), change);
        } else {
            let change = ConfChange { node_id, change_type, ..ConfChange::default() };
            let _ = self.raw.propose_conf_change(Vec::new(), change);
        }
    }

    /// Applies a committed change.
    pub fn change_members(&mut self, entry: &Entry, io: &mut Io<Self>) {
        // A node that forgot this commit would count by voters that are two changes old.
        io.sync();
        let members = if entry.entry_type == EntryType::EntryConfChange {
            let change = ConfChange::parse_from_bytes(&entry.data);
            self.raw.apply_conf_change(&change.expect("the crate has written it"))
        } else {
            let change = ConfChangeV2::parse_from_bytes(&entry.data);
            self.raw.apply_conf_change(&change.expect("the crate has written it"))
        };
        let members = members.expect("a voter is left");
        let has_grown = members.voters.len() > self.applied.members.voters.len();
        self.applied.members = members;
        // A node ignores a snapshot in which it is no member.
        if has_grown && self.raw.store().disk.snapshot.index > 0 {
            self.compact(io);
        }
    }
}
