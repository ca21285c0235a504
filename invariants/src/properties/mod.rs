//! The invariants, one file each. To add one, write its file, add it to the list at the end of this file, and give its
//! name and statement in `crates/types/src/property/known.rs`.
//!
//! General invariants apply to any replicated partition. Invariants of published specifications apply only to their
//! models, and need no ledger. Optional invariants are not guaranteed by replication, and are checked only if named.

use crate::checker::Finding;
use crate::ledger::Ledger;
use crate::vocabulary::{Event, View};
use highwater_types::canonical::{Canonical, Sink};
use highwater_types::property::{Findings, PropertyId, Selection};
use std::fmt::Debug;

/// A requirement that must hold for a partition at all times.
pub trait Invariant {
    /// Memory besides the ledger. `()` for most invariants.
    type Ghost: Default + Clone + Debug + Canonical;
    /// The name, as on the command line and in files.
    const NAME: &'static str;
    /// The statement, in a sentence.
    const STATEMENT: &'static str;
    /// Whether it checks the state after each operation, tick and phase. Otherwise it checks all other events, and the
    /// ends of phases. Optional invariants receive both.
    const CHECKS_STATES: bool = false;

    /// Checks `event` and the partition after it. Adds to `tested` whenever the premise of the statement is satisfied,
    /// that is, whenever a violation would be detected.
    fn check<V: View>(
        ghost: &mut Self::Ghost,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding>;
}

/// Names an invariant of a replicated partition.
pub type InvariantId = PropertyId;

/// All general invariants.
pub const GENERAL: Selection = Selection::of(&InvariantId::GENERAL);
/// The invariants of published specifications.
pub const SPECIFIED: Selection = Selection::of(&InvariantId::SPECIFIED);
/// The invariants that are checked only if named.
pub const OPTIONAL: Selection = Selection::of(&InvariantId::OPTIONAL);

/// Checks an invariant if it is in `$checked`.
macro_rules! check {
    ($name:ident in $checked:ident, $ghost:expr, $ledger:ident, $event:ident, $view:ident, $active:ident, $findings:ident) => {
        let number = const { InvariantId::$name.index() };
        if $checked.contains_index(number)
            && let Err(finding) =
                $name::check($ghost, $ledger, $event, $view, &mut $findings.tested[number])
        {
            finding.record(InvariantId::$name, $active, $findings);
        }
    };
}

macro_rules! invariants {
    (
        general { $($module:ident :: $name:ident),* $(,)? }
        specified { $($specified_module:ident :: $specified:ident),* $(,)? }
        optional { $($optional_module:ident :: $optional:ident),* $(,)? }
    ) => {
        $(mod $module; pub use $module::$name;)*
        $(mod $specified_module; pub use $specified_module::$specified;)*
        $(mod $optional_module; pub use $optional_module::$optional;)*

        /// Number of invariants of all kinds.
        pub const INVARIANT_COUNT: usize =
            [$(stringify!($name),)* $(stringify!($specified),)* $(stringify!($optional)),*].len();

        const _: () = assert!(
            INVARIANT_COUNT == InvariantId::GENERAL.len() + InvariantId::SPECIFIED.len() + InvariantId::OPTIONAL.len(),
            "every named invariant must have a check"
        );

        /// The ghost state of every invariant.
        #[derive(Debug, Default)]
        pub(crate) struct Ghosts {
            $($module: <$name as Invariant>::Ghost,)*
            $($optional_module: <$optional as Invariant>::Ghost,)*
        }

        highwater_types::clone_in_place!(Ghosts:
            copied {} cloned { $($module,)* $($optional_module),* });

        impl Ghosts {
            /// Whether `event` ends the handling of a packet of the current leader. General invariants skip it.
            #[inline]
            pub(crate) fn ignore(&self, event: Event) -> bool {
                matches!(event, Event::PacketHandled(_)) && !self.stale_epoch_rejection.is_watching()
            }

            /// Checks the general invariants of states, or else those of events.
            #[inline]
            pub(crate) fn check_general<V: View, const OF_STATES: bool>(
                &mut self,
                ledger: &Ledger,
                event: Event,
                view: &V,
                active: &mut Selection,
                findings: &mut Findings,
            ) {
                let checked = *active;
                $(if const { $name::CHECKS_STATES == OF_STATES } {
                    check!($name in checked, &mut self.$module, ledger, event, view, active, findings);
                })*
            }

            /// Checks the optional invariants.
            #[inline(never)]
            pub(crate) fn check_optional<V: View>(
                &mut self,
                ledger: &Ledger,
                event: Event,
                view: &V,
                active: &mut Selection,
                findings: &mut Findings,
            ) {
                $(check!($optional in active, &mut self.$optional_module, ledger, event, view, active, findings);)*
            }

            /// Checks the invariants of specifications, which check only states.
            #[inline(never)]
            pub(crate) fn check_specified<V: View>(
                ledger: &Ledger,
                view: &V,
                active: &mut Selection,
                findings: &mut Findings,
            ) {
                let event = Event::OperationEnded;
                $(check!($specified in active, &mut (), ledger, event, view, active, findings);)*
            }
        }

        impl Ghosts {
            /// Encodes the memory of optional invariants. It is empty unless one of them is checked.
            pub(crate) fn encode_optional(&self, sink: &mut impl Sink) {
                $(self.$optional_module.encode(sink);)*
            }
        }

        impl Canonical for Ghosts {
            /// Encodes the memory of the general invariants.
            fn encode(&self, sink: &mut impl Sink) {
                $(self.$module.encode(sink);)*
            }
        }
    };
}

invariants! {
    general {
        hw_monotonicity::HwMonotonicity,
        committed_prefix_agreement::CommittedPrefixAgreement,
        stale_epoch_rejection::StaleEpochRejection,
        min_insync_admission::MinInsyncAdmission,
        linearizable_read_below_hw::LinearizableReadBelowHw,
        acked_durability::AckedDurability,
        hw_within_isr::HwWithinIsr,
        committed_data_replay::CommittedDataReplay,
        epoch_order::EpochOrder,
        durable_prefix::DurablePrefix,
        committed_on_min_insync::CommittedOnMinInsync,
        client_linearizability::ClientLinearizability,
        quiescence::Quiescence,
        recovery::Recovery,
    }
    specified {
        weak_isr::WeakIsr,
        strong_isr::StrongIsr,
        leader_in_isr::LeaderInIsr,
        valid_high_watermark::ValidHighWatermark,
    }
    optional {
        acked_by_leader::AckedByLeader,
        own_hw_monotonicity::OwnHwMonotonicity,
        repeatable_reads::RepeatableReads,
        truncation_above_own_hw::TruncationAboveOwnHw,
    }
}
