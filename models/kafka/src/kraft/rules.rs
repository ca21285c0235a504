//! The protections of the protocol, each of which can be disabled.

use crate::kraft::preset::Preset;

/// A rule. Its absence causes a bug that Kafka had, or that a proposal prevents.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Protection {
    /// KIP-497.
    MaximalIsr,
    /// KIP-903, KAFKA-14139.
    BrokerEpochs,
    /// KIP-841.
    FencedMembers,
    /// KAFKA-7128.
    EpochStart,
    /// KAFKA-13141.
    DivergingFetch,
    /// KAFKA-13207.
    FetcherOwns,
    /// KAFKA-15583, KIP-966.
    MinIsrForHw,
    /// KIP-966.
    LastMemberLeaves,
    /// KIP-966.
    EligibleLeaderReplicas,
    /// KIP-966.
    UncleanRegistration,
    /// `AvoidLastReplicaStanding`.
    AvoidLastReplicaStanding,
    /// A guarantee to consumers.
    ReadsBelowHw,
    /// KAFKA-14704.
    CutBeforeHw,
    /// KAFKA-20634.
    FailWaitingWrites,
    /// KIP-207.
    EndFromEpochStart,
    /// KAFKA-19996, which Kafka has not fixed yet.
    JoinAtEnd,
    /// KIP-966, whose recovery Kafka does not implement.
    RememberAfterRecovery,
}

impl Protection {
    /// All rules.
    pub const ALL: [Self; 17] = [
        Self::MaximalIsr,
        Self::BrokerEpochs,
        Self::FencedMembers,
        Self::EpochStart,
        Self::DivergingFetch,
        Self::FetcherOwns,
        Self::MinIsrForHw,
        Self::LastMemberLeaves,
        Self::EligibleLeaderReplicas,
        Self::UncleanRegistration,
        Self::AvoidLastReplicaStanding,
        Self::ReadsBelowHw,
        Self::CutBeforeHw,
        Self::FailWaitingWrites,
        Self::EndFromEpochStart,
        Self::JoinAtEnd,
        Self::RememberAfterRecovery,
    ];

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::MaximalIsr => "maximal-isr",
            Self::BrokerEpochs => "broker-epochs",
            Self::FencedMembers => "refuse-fenced",
            Self::EpochStart => "epoch-start",
            Self::DivergingFetch => "diverging-fetch",
            Self::FetcherOwns => "fetcher-owns",
            Self::MinIsrForHw => "min-isr-for-hw",
            Self::LastMemberLeaves => "last-member-leaves",
            Self::EligibleLeaderReplicas => "eligible-leader-replicas",
            Self::UncleanRegistration => "unclean-registration",
            Self::AvoidLastReplicaStanding => "avoid-last-replica-standing",
            Self::ReadsBelowHw => "reads-below-hw",
            Self::CutBeforeHw => "cut-before-hw",
            Self::FailWaitingWrites => "fail-waiting-writes",
            Self::EndFromEpochStart => "end-from-epoch-start",
            Self::JoinAtEnd => "join-at-end",
            Self::RememberAfterRecovery => "remember-after-recovery",
        }
    }

    /// The statement of the rule.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::MaximalIsr => {
                "the HW waits for the members of both the committed and the proposed ISR (KIP-497)"
            }
            Self::BrokerEpochs => {
                "a replica joins the ISR only if its broker epoch is the same as when it fetched (KIP-903)"
            }
            Self::FencedMembers => "the controller refuses an ISR with a fenced broker (KIP-841)",
            Self::EpochStart => {
                "a replica joins the ISR only after it has reached the start of the leader's epoch (KAFKA-7128)"
            }
            Self::DivergingFetch => {
                "a fetch from a diverging log does not count as an acknowledgement (KAFKA-13141)"
            }
            Self::FetcherOwns => {
                "a follower ignores a fetch response that arrives after a change of leader (KAFKA-13207)"
            }
            Self::MinIsrForHw => {
                "the HW does not advance while the ISR is smaller than min.insync.replicas (KAFKA-15583)"
            }
            Self::LastMemberLeaves => "the last member may leave the ISR (KIP-966)",
            Self::EligibleLeaderReplicas => {
                "a replica that leaves an ISR below min.insync.replicas stays eligible as leader (KIP-966)"
            }
            Self::UncleanRegistration => {
                "a broker that restarts after an unclean shutdown leaves the ISR and the eligible replicas (KIP-966)"
            }
            Self::AvoidLastReplicaStanding => {
                "the only member of an ISR never loses its log: an assumption, not a mechanism"
            }
            Self::ReadsBelowHw => "consumers read only below the HW that their broker knows",
            Self::CutBeforeHw => {
                "a follower truncates a diverging log before it takes over the leader's HW (KAFKA-14704)"
            }
            Self::FailWaitingWrites => {
                "waiting writes fail when their leader is deposed (KAFKA-20634)"
            }
            Self::EndFromEpochStart => {
                "a new leader reports the log end only after its HW has reached the start of its epoch (KIP-207)"
            }
            Self::JoinAtEnd => {
                "a replica joins an ISR below min.insync.replicas only with all records of the leader (KAFKA-19996)"
            }
            Self::RememberAfterRecovery => {
                "after a recovery, the controller remembers the last eligible replicas until the ISR is large enough again (KIP-966)"
            }
        }
    }

    /// Whether this published model has the rule.
    pub const fn is_of(self, preset: Preset) -> bool {
        match self {
            Self::MaximalIsr
            | Self::BrokerEpochs
            | Self::FencedMembers
            | Self::EpochStart
            | Self::DivergingFetch
            | Self::FetcherOwns
            | Self::ReadsBelowHw
            | Self::CutBeforeHw
            | Self::FailWaitingWrites
            | Self::EndFromEpochStart => true,
            Self::MinIsrForHw
            | Self::LastMemberLeaves
            | Self::EligibleLeaderReplicas
            | Self::UncleanRegistration
            // `kraft:3.5` does not need this: its HW advances even if the ISR is below min.insync.replicas, so no
            // replica joins too early.
            | Self::JoinAtEnd
            | Self::RememberAfterRecovery => matches!(preset, Preset::Kip966),
            Self::AvoidLastReplicaStanding => matches!(preset, Preset::V35),
        }
    }

    /// Whether only clients would notice its absence.
    pub(crate) const fn is_for_clients(self) -> bool {
        matches!(
            self,
            Self::ReadsBelowHw
                | Self::CutBeforeHw
                | Self::FailWaitingWrites
                | Self::EndFromEpochStart
        )
    }
}

/// The enabled rules, and options that the published models lack.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Rules {
    protections: u32,
    has_clients: bool,
    replaces_disks: bool,
    applies_equal_epoch: bool,
}

impl Rules {
    /// All rules of a published model, without clients.
    pub const fn of(preset: Preset) -> Self {
        let (mut bits, mut number) = (0, 0);
        while number < Protection::ALL.len() {
            if Protection::ALL[number].is_of(preset) {
                bits |= 1 << Protection::ALL[number] as u32;
            }
            number += 1;
        }
        Self {
            protections: bits,
            has_clients: false,
            replaces_disks: false,
            applies_equal_epoch: false,
        }
    }

    /// Enables or disables clients.
    #[must_use]
    pub const fn with_clients(self, has_clients: bool) -> Self {
        Self { has_clients, ..self }
    }

    /// Whether clients are enabled.
    #[inline]
    pub(crate) const fn has_clients(self) -> bool {
        self.has_clients
    }

    /// Chooses whether a real broker that loses its log gets a new disk. The model does not depend on this.
    pub(super) const fn with_replaced_disks(self, replaces_disks: bool) -> Self {
        Self { replaces_disks, ..self }
    }

    pub(super) const fn replaces_disks(self) -> bool {
        self.replaces_disks
    }

    /// Chooses whether a leader applies a metadata record of its own partition epoch, as Kafka does. It then forgets a
    /// pending ISR change. The published models skip such a record.
    #[must_use]
    pub const fn with_equal_epoch_applied(self, applies_equal_epoch: bool) -> Self {
        Self { applies_equal_epoch, ..self }
    }

    pub(super) const fn applies_equal_epoch(self) -> bool {
        self.applies_equal_epoch
    }

    /// The same options, with all rules of a published model.
    pub(super) const fn with_protections_of(self, preset: Preset) -> Self {
        Self { protections: Self::of(preset).protections, ..self }
    }

    /// Whether the rule is enabled.
    #[inline]
    pub const fn has(self, protection: Protection) -> bool {
        self.protections & 1 << protection as u32 != 0
    }

    /// Disables a rule.
    #[must_use]
    pub const fn without(self, protection: Protection) -> Self {
        Self { protections: self.protections & !(1 << protection as u32), ..self }
    }
}
