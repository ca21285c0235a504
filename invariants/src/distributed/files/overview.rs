//! The facts about all files that must be known before any of them is read in order.

use crate::distributed::files::{Act, Cluster, Told};
use crate::vocabulary::commit::Demand;
use crate::vocabulary::{AckLevel, LeaderEpoch, NodeId, NodeSet, Offset, Packet, WriteId};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(crate) struct Overview {
    pub cluster: Cluster,
    /// For each file, the nodes whose logs it has.
    pub owners: Vec<NodeSet>,
    pub leaders: BTreeMap<LeaderEpoch, NodeId>,
    pub last_epoch: LeaderEpoch,
    /// The nodes whose own files have `hw` lines, and `fetch` lines.
    pub with_hw: NodeSet,
    pub with_fetches: NodeSet,
    /// Whether any file has an `isr` line.
    pub tells_isr: bool,
    pub waits_for_all: BTreeSet<WriteId>,
    /// Whether no log begins in its middle.
    pub has_beginnings: bool,
    /// Whether each file belongs to one node, and no log begins in its middle.
    pub is_whole: bool,
}

impl Overview {
    pub fn of(cluster: Cluster, files: &[Vec<(usize, Told)>]) -> Self {
        let has_beginnings = files.iter().all(|it| begins_at_start(it));
        let mut overview = Self {
            cluster,
            owners: owners(files),
            leaders: cluster.leader.map(|leader| (cluster.epoch, leader)).into_iter().collect(),
            last_epoch: cluster.epoch,
            has_beginnings,
            is_whole: files.len() == cluster.nodes && has_beginnings,
            ..Self::default()
        };
        for (file, lines) in files.iter().enumerate() {
            for &(_, told) in lines {
                overview.note(overview.owners[file], told);
            }
        }
        overview
    }

    fn note(&mut self, owners: NodeSet, told: Told) {
        match told {
            Told::Elect { node, epoch } => _ = self.leaders.insert(epoch, node),
            Told::Fetch { packet, .. } if owners.contains(packet.receiver) => {
                self.with_fetches.insert(packet.receiver);
            }
            Told::Hw { node, .. } if owners.contains(node) => _ = self.with_hw.insert(node),
            Told::Isr(_) => self.tells_isr = true,
            Told::Write(write, AckLevel::AllIsr) => _ = self.waits_for_all.insert(write),
            _ => {}
        }
        if let Told::Append { epoch, .. }
        | Told::Elect { epoch, .. }
        | Told::Leader { node: Some(_), epoch }
        | Told::Fetch { packet: Packet { leader_epoch: epoch, .. }, .. } = told
        {
            self.last_epoch = self.last_epoch.max(epoch);
        }
    }

    /// Whether there may be a file for each node.
    pub fn is_complete(&self) -> bool {
        self.owners.len() >= self.cluster.nodes
    }

    /// Whether a node has surely acted as the leader: it has no successor, or its file would have shown one.
    pub fn is_sure(&self, act: Act) -> bool {
        act.epoch == self.last_epoch || self.with_fetches.contains(act.node)
    }

    /// What a leader has demanded, if its file shows that the ISR was too small.
    pub fn small_isr(&self, act: Act) -> Option<Demand> {
        Some(Demand { isr: act.isr?, minimum: self.cluster.minimum })
            .filter(|it| it.has_small_isr())
    }
}

/// A node's file is the one with its appends. If it has none, it is one without appends that tells of the node.
fn owners(files: &[Vec<(usize, Told)>]) -> Vec<NodeSet> {
    let nodes_in = |lines: &[(usize, Told)], node_of: fn(Told) -> Option<NodeId>| -> NodeSet {
        lines.iter().filter_map(|&(_, told)| node_of(told)).collect()
    };
    let appending = |told| if let Told::Append { node, .. } = told { Some(node) } else { None };
    let acting = |told| match told {
        Told::Hw { node, .. } | Told::LinearizableRead { node, .. } => Some(node),
        Told::Fetch { packet, .. } => Some(packet.receiver),
        _ => None,
    };
    let mut owners: Vec<_> = files.iter().map(|lines| nodes_in(lines, appending)).collect();
    for (file, lines) in files.iter().enumerate() {
        if owners[file].is_empty() {
            let free = owners.iter().fold(nodes_in(lines, acting), |free, &it| free.without(it));
            owners[file] = free;
        }
    }
    owners
}

fn begins_at_start(lines: &[(usize, Told)]) -> bool {
    let mut offsets = lines.iter().filter_map(|(_, told)| match told {
        Told::Append { offset, .. } => Some(*offset),
        _ => None,
    });
    offsets.next().is_none_or(|first| first == Offset(1))
}
