//! The steps of `AsyncIsr`: guards and effects.

use crate::kip::async_isr::state::{AsyncIsrState, HwOver, LEADER, Versioned};
use crate::kip::names::{Replica, Replicas};
use crate::kip::state::NO_REPLICA;
use highwater_engine::operations;

operations! {
    /// A step.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum AsyncIsrStep {
        /// the controller removes a replica from the ISR
        ControllerShrinkIsr "the controller removes {replica} from the ISR" { replica: u8 as Replica },
        /// the controller applies the ISR that the leader requested
        ControllerHandleRequest "the controller applies the requested ISR {isr}" {
            isr: u8 as Replicas,
        },
        /// the leader requests that a replica be removed from the ISR
        LeaderRequestShrink "the leader requests to remove {replica} from the ISR" {
            replica: u8 as Replica,
        },
        /// the leader requests that a replica be added to the ISR
        LeaderRequestExpand "the leader requests to add {replica} to the ISR" {
            replica: u8 as Replica,
        },
        /// the leader appends a record
        LeaderWrite "the leader appends a record",
        /// the leader learns the new ISR
        LeaderHandleUpdate "the leader learns that the ISR is {isr}, version {version}" {
            isr: u8 as Replicas,
            version: u8,
        },
        /// a follower fetches the next record
        FollowerReplicate "{replica} fetches from the leader" { replica: u8 as Replica },
    }
}

impl AsyncIsrState {
    pub(super) fn replicas(&self) -> std::ops::Range<u8> {
        0..self.settings.replicas as u8
    }

    /// The lowest offset among the ISR members that `hw_over` selects.
    pub(super) fn high_watermark(&self) -> u8 {
        let members = match self.settings.hw_over {
            HwOver::Both => self.leader.isr | self.pending_isr,
            HwOver::Proposed if self.pending_isr != 0 => self.pending_isr,
            HwOver::Committed | HwOver::Proposed => self.leader.isr,
        };
        // The leader is in every ISR, so there is a minimum.
        let offsets = self.replicas().filter(|replica| members & 1 << replica != 0);
        offsets.map(|replica| self.offsets[usize::from(replica)]).min().unwrap_or(0)
    }

    fn may_decide(&self) -> bool {
        self.controller.version < self.settings.max_version
    }

    pub(super) fn is_enabled(&self, step: AsyncIsrStep) -> bool {
        let offset = |replica: u8| self.offsets[usize::from(replica)];
        match step {
            AsyncIsrStep::ControllerShrinkIsr { replica } => {
                replica != LEADER && self.controller.isr & 1 << replica != 0 && self.may_decide()
            }
            AsyncIsrStep::ControllerHandleRequest { isr } => {
                let version = self.controller.version;
                self.requests.contains(Versioned { isr, version }) && self.may_decide()
            }
            AsyncIsrStep::LeaderRequestShrink { replica } => {
                replica != LEADER && self.leader.isr & 1 << replica != 0
            }
            AsyncIsrStep::LeaderRequestExpand { replica } => {
                self.leader.isr & 1 << replica == 0 && offset(replica) >= self.high_watermark()
            }
            AsyncIsrStep::LeaderWrite => offset(LEADER) < self.settings.max_offset,
            AsyncIsrStep::LeaderHandleUpdate { isr, version } => {
                self.updates.contains(Versioned { isr, version }) && version > self.leader.version
            }
            AsyncIsrStep::FollowerReplicate { replica } => {
                replica != LEADER && offset(replica) < offset(LEADER)
            }
        }
    }

    pub(super) fn take(&mut self, step: AsyncIsrStep) {
        match step {
            AsyncIsrStep::ControllerShrinkIsr { replica } => {
                self.decide(self.controller.isr & !(1 << replica));
            }
            AsyncIsrStep::ControllerHandleRequest { isr } => self.decide(isr),
            AsyncIsrStep::LeaderRequestShrink { replica } => {
                self.propose(self.leader.isr & !(1 << replica));
            }
            AsyncIsrStep::LeaderRequestExpand { replica } => {
                self.propose(self.leader.isr | 1 << replica);
            }
            AsyncIsrStep::LeaderWrite => self.offsets[usize::from(LEADER)] += 1,
            AsyncIsrStep::LeaderHandleUpdate { isr, version } => {
                self.leader = Versioned { isr, version };
                (self.pending_isr, self.pending_version) = (0, NO_REPLICA);
            }
            AsyncIsrStep::FollowerReplicate { replica } => self.offsets[usize::from(replica)] += 1,
        }
    }

    fn decide(&mut self, isr: u8) {
        self.controller = Versioned { isr, version: self.controller.version + 1 };
        self.updates.insert(self.controller);
    }

    fn propose(&mut self, isr: u8) {
        self.requests.insert(Versioned { isr, version: self.leader.version });
        self.pending_isr |= isr;
        self.pending_version = self.leader.version;
    }
}
