//! The state of `AsyncIsr`, and its view for checkers.

use crate::kip::state::{NO_REPLICA, nodes_of};
use highwater_invariants::{Entry, LeaderEpoch, NodeId, NodeSet, Offset, View};

/// Maximum number of replicas; replica 0 leads.
pub(super) const REPLICAS_MAX: usize = 4;
pub(super) const LEADER: u8 = 0;
/// Number of versions, which count from 0.
pub(super) const VERSIONS: u8 = 4;
/// The largest offset.
pub(super) const OFFSET_MAX: u8 = 15;

/// The ISR that the high watermark depends on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum HwOver {
    /// The committed ISR and all members proposed since, as published.
    #[default]
    Both,
    /// The committed ISR alone.
    Committed,
    /// The proposed ISR, if there is one.
    Proposed,
}

/// The constants, and the rule for the high watermark.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AsyncIsrSettings {
    /// Number of replicas.
    pub replicas: usize,
    /// The largest offset; steps beyond it are disabled.
    pub max_offset: u8,
    /// The controller's last version; steps beyond it are disabled.
    pub max_version: u8,
    /// The ISR that the high watermark depends on.
    pub hw_over: HwOver,
}

impl HwOver {
    /// All variants, the published one first.
    pub const ALL: [Self; 3] = [Self::Both, Self::Committed, Self::Proposed];

    /// Its name on the command line and in files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Both => "both",
            Self::Committed => "committed",
            Self::Proposed => "proposed",
        }
    }

    /// The statement of the rule.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::Both => "HW is taken over the committed ISR and all that was proposed since",
            Self::Committed => "HW is taken over the committed ISR alone",
            Self::Proposed => "HW is taken over what was proposed alone, if something was",
        }
    }
}

/// An ISR with its version.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Versioned {
    pub(super) isr: u8,
    pub(super) version: u8,
}

/// A set of ISRs with their versions, one bit each.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Messages(u64);

impl Messages {
    const fn bit(message: Versioned) -> u64 {
        1 << (message.version as u32 * 16 + message.isr as u32)
    }

    pub(super) fn insert(&mut self, message: Versioned) {
        self.0 |= Self::bit(message);
    }

    pub(super) fn contains(self, message: Versioned) -> bool {
        self.0 & Self::bit(message) != 0
    }

    pub(super) fn iter(self) -> impl Iterator<Item = Versioned> {
        let all =
            (0..VERSIONS).flat_map(|version| (0..16).map(move |isr| Versioned { isr, version }));
        all.filter(move |&message| self.contains(message))
    }
}

/// The state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AsyncIsrState {
    pub(super) controller: Versioned,
    pub(super) leader: Versioned,
    /// All members that the leader has proposed since it last received a decision of the controller.
    pub(super) pending_isr: u8,
    /// The ISR version that the proposal is based on; [`NO_REPLICA`] if none is pending.
    pub(super) pending_version: u8,
    pub(super) offsets: [u8; REPLICAS_MAX],
    pub(super) requests: Messages,
    pub(super) updates: Messages,
    pub(super) settings: AsyncIsrSettings,
}

impl AsyncIsrState {
    /// All replicas are in the ISR, and all logs are empty.
    pub(super) fn initial(settings: &AsyncIsrSettings) -> Self {
        let all = Versioned { isr: (1 << settings.replicas) - 1, version: 0 };
        Self {
            controller: all,
            leader: all,
            pending_isr: 0,
            pending_version: NO_REPLICA,
            offsets: [0; REPLICAS_MAX],
            requests: Messages::default(),
            updates: Messages::default(),
            settings: *settings,
        }
    }
}

impl View for AsyncIsrState {
    fn nodes(&self) -> NodeSet {
        NodeSet::first(self.settings.replicas)
    }

    fn alive(&self) -> NodeSet {
        View::nodes(self)
    }

    fn leader(&self) -> Option<NodeId> {
        Some(NodeId::new(LEADER.into()))
    }

    fn leader_epoch(&self) -> LeaderEpoch {
        LeaderEpoch(1)
    }

    fn isr(&self) -> NodeSet {
        nodes_of(self.controller.isr)
    }

    fn min_insync_replicas(&self) -> usize {
        1
    }

    fn high_watermark(&self) -> Offset {
        Offset(self.high_watermark().into())
    }

    /// The model has offsets, but no records.
    fn log(&self, _node: NodeId) -> &[Entry] {
        &[]
    }

    fn applied_high_watermark(&self, _node: NodeId) -> Offset {
        Offset::ZERO
    }

    fn log_end_offset(&self, node: NodeId) -> Offset {
        Offset(self.offsets[node.index()].into())
    }
}
