//! The invariants, one file each. To add one, write its file, declare its module, and append its line to the list
//! below. The crate's README has an example.

#![expect(clippy::inline_always, reason = "the caller of `check_step` knows the kind of step")]

// The macro below cannot declare these: rustfmt and cargo-mutants would not find their files.
mod acked_by_leader;
pub(crate) mod acked_durability;
pub(crate) mod client_linearizability;
mod committed_data_replay;
mod committed_on_min_insync;
pub(crate) mod committed_prefix_agreement;
mod durable_prefix;
pub(crate) mod epoch_order;
mod follower_catch_up;
pub(crate) mod hw_monotonicity;
pub(crate) mod hw_within_isr;
mod isr_membership;
mod leader_election;
mod leader_in_isr;
pub(crate) mod linearizable_read_below_hw;
pub(crate) mod min_insync_admission;
mod own_hw_monotonicity;
mod quiescence;
mod read_levels;
mod recovery;
mod repeatable_reads;
pub(crate) mod stale_epoch_rejection;
mod strong_isr;
mod truncation_above_own_hw;
mod valid_high_watermark;
mod weak_isr;
mod write_progress;

pub use crate::invariant::Invariant;
use crate::ledger::Ledger;
use crate::vocabulary::protocol::{ProtocolView, Step};
use crate::vocabulary::{Event, View};
use highwater_types::canonical::{Canonical, Sink};
use highwater_types::property::{Findings, PropertyId, Selection};

/// Names an invariant of a replicated partition.
pub type InvariantId = PropertyId;

/// The models that an invariant applies to.
#[derive(Clone, Copy)]
enum Kind {
    /// Holds for any replicated partition: `isr`, traces, and all nodes with a log, such as `isr:distributed`.
    General,
    /// Like `General`, but needs something that nodes do not show, such as their disks or one agreed ISR.
    NotForNodes,
    /// Belongs to a published specification, and applies only to its models. Has no ledger and no ghost state.
    Specified,
    /// Not guaranteed by replication, and checked only if named.
    Optional,
    /// A rule of the protocol in chapter 10 of `MiniDist`. Applies only to the model `isr`, and checks its steps.
    Protocol,
}

/// All general invariants.
pub const GENERAL: Selection = OF_NODES.or(of_kind(Kind::NotForNodes));
/// The general invariants that apply to nodes.
pub(crate) const OF_NODES: Selection = of_kind(Kind::General);
/// The invariants of published specifications.
pub const SPECIFIED: Selection = of_kind(Kind::Specified);
/// The invariants that are checked only if named.
pub const OPTIONAL: Selection = of_kind(Kind::Optional);
/// The invariants that hold the model `isr` to the rules of its protocol.
pub const ISR_PROTOCOL: Selection = of_kind(Kind::Protocol);

/// The bits of the general invariants that check states.
pub(crate) const OF_STATES: u64 = GENERAL.bits() & CHECKING_STATES;
/// The bits of the general invariants that check events.
pub(crate) const OF_EVENTS: u64 = GENERAL.bits() & !CHECKING_STATES;

macro_rules! invariants {
    ($($module:ident :: $name:ident: $kind:ident,)*) => {
        enum Number { $($name),* }

        $(
            pub use $module::$name;

            impl $name {
                /// Selects this invariant, and names it in results.
                pub const ID: InvariantId = InvariantId::new(Number::$name as usize, Self::NAME, Self::STATEMENT);
            }

            const _: () = assert!(
                !SPECIFIED.contains($name::ID) || size_of::<<$name as Invariant>::Ghost>() == 0,
                "a checker without a ledger neither copies nor encodes ghost state"
            );
        )*

        /// Number of invariants of all kinds.
        pub const INVARIANT_COUNT: usize = [$(Number::$name),*].len();
        /// All invariants, by number.
        pub const INVARIANTS: [InvariantId; INVARIANT_COUNT] = [$($name::ID),*];

        const CHECKING_STATES: u64 = $(($name::CHECKS_STATES as u64) << $name::ID.index())|*;

        const fn of_kind(kind: Kind) -> Selection {
            Selection::from_bits($(((Kind::$kind as u8 == kind as u8) as u64) << $name::ID.index())|*)
        }

        /// The ghost state of every invariant.
        #[derive(Debug, Default)]
        pub(crate) struct Ghosts {
            $($module: <$name as Invariant>::Ghost,)*
        }

        highwater_types::clone_in_place!(Ghosts: copied {} cloned { $($module),* });

        impl Ghosts {
            /// Checks the `active` invariants among the bits `AMONG`. These are constant, so that the others cost
            /// nothing.
            #[inline]
            pub(crate) fn check<V: View, const AMONG: u64>(
                &mut self,
                ledger: &Ledger,
                event: Event,
                view: &V,
                active: &mut Selection,
                findings: &mut Findings,
            ) {
                let checked = *active;
                $(if const { Selection::from_bits(AMONG).contains($name::ID) } {
                    let number = const { $name::ID.index() };
                    if checked.contains_index(number)
                        && let Err(finding) =
                            $name::check(&mut self.$module, ledger, event, view, &mut findings.tested[number])
                    {
                        finding.record($name::ID, active, findings);
                    }
                })*
            }

            /// Checks a step with the `active` invariants.
            #[inline(always)]
            pub(crate) fn check_step<V: ProtocolView>(
                &mut self,
                step: Step,
                view: &V,
                active: &mut Selection,
                findings: &mut Findings,
            ) {
                $(
                    let number = const { $name::ID.index() };
                    if active.contains_index(number)
                        && let Err(finding) =
                            $name::check_step(&mut self.$module, step, view, &mut findings.tested[number])
                    {
                        finding.record($name::ID, active, findings);
                    }
                )*
            }

            /// Encodes the ghost state of the invariants among the bits `AMONG`.
            pub(crate) fn encode<const AMONG: u64>(&self, sink: &mut impl Sink) {
                $(if const { Selection::from_bits(AMONG).contains($name::ID) } {
                    self.$module.encode(sink);
                })*
            }
        }
    };
}

impl Ghosts {
    /// Whether `event` ends the handling of a packet of the current leader. General invariants skip it.
    #[inline]
    pub(crate) fn ignore(&self, event: Event) -> bool {
        matches!(event, Event::PacketHandled(_)) && !self.stale_epoch_rejection.is_watching()
    }
}

// An invariant's number is its position, and programs rely on it: append new lines at the end.
invariants! {
    hw_monotonicity::HwMonotonicity: General,
    committed_prefix_agreement::CommittedPrefixAgreement: General,
    stale_epoch_rejection::StaleEpochRejection: General,
    min_insync_admission::MinInsyncAdmission: General,
    linearizable_read_below_hw::LinearizableReadBelowHw: General,
    acked_durability::AckedDurability: General,
    hw_within_isr::HwWithinIsr: NotForNodes,
    committed_data_replay::CommittedDataReplay: NotForNodes,
    epoch_order::EpochOrder: General,
    durable_prefix::DurablePrefix: NotForNodes,
    committed_on_min_insync::CommittedOnMinInsync: NotForNodes,
    client_linearizability::ClientLinearizability: NotForNodes,
    quiescence::Quiescence: NotForNodes,
    recovery::Recovery: General,
    weak_isr::WeakIsr: Specified,
    strong_isr::StrongIsr: Specified,
    leader_in_isr::LeaderInIsr: Specified,
    valid_high_watermark::ValidHighWatermark: Specified,
    acked_by_leader::AckedByLeader: Optional,
    own_hw_monotonicity::OwnHwMonotonicity: Optional,
    repeatable_reads::RepeatableReads: Optional,
    truncation_above_own_hw::TruncationAboveOwnHw: Optional,
    isr_membership::IsrMembership: Protocol,
    write_progress::WriteProgress: Protocol,
    read_levels::ReadLevels: Protocol,
    leader_election::LeaderElection: Protocol,
    follower_catch_up::FollowerCatchUp: Protocol,
}
