//! The guards that keep the partition safe and live, and the set of them that a partition follows.
//!
//! A guard has a statement, one place that enforces it, and an invariant that fails without it. A variant is a set of
//! guards; `highwater ablate` disables each in turn, and finds the violation.
//!
//! # Add a guard
//!
//! 1. Add a line at the end of the list below. Never move or remove a line, because fuzz inputs store positions.
//!    Commands, files and [`Rules::from_name`] need nothing else.
//! 2. Enforce it with `self.has(Guard::Name)` in the file that the line names. If an invariant of the protocol's
//!    rules demands the same check, add the guard to its clause in `follows` of `steps.rs`.
//! 3. Run `highwater ablate --rule NAME`, and move its finding to `corpus/regressions/hardened-without-NAME.json`. Add
//!    the guard's row to `MATRIX` in `tests/isr/ablation.rs`, and to `docs/reference/protocols.md` if it is not
//!    published.
//!
//! Scenarios and fuzz inputs list only the guards that are off, so a later guard is on in all older files of the
//! variants that have it. They keep their results only if the guard names a check that the protocol already makes. So
//! mark it as published if `published` makes the check, and if the check is part of another guard, require both. A
//! guard with new behaviour first needs a parameter for the revision, as `isr:distributed` has.

use crate::protocol::knowledge::{Hw, Reads};
use highwater_invariants::InvariantId;
use highwater_ticks::{Variant, rules};
use std::fmt;

/// Declares [`Guard`]. Unit tests have one more, which does not fit into version 1 of fuzz inputs.
macro_rules! guards {
    (@all $($name:ident, $text:literal, $published:literal, $catcher:ident, $place:literal, $statement:literal;)*) => {
        rules! {
            /// A rule that keeps the partition safe or live.
            #[non_exhaustive]
            pub enum Guard { $($name, $text, $published, $statement;)* }
        }

        impl Guard {
            /// An invariant that fails without the guard.
            pub const fn catcher(self) -> InvariantId {
                match self { $(Self::$name => InvariantId::$catcher),* }
            }

            /// The file in `models/isr/src/protocol/` that enforces the guard.
            pub const fn place(self) -> &'static str {
                match self { $(Self::$name => $place),* }
            }
        }
    };
    ($($rows:tt)*) => {
        #[cfg(not(test))]
        guards! { @all $($rows)* }
        #[cfg(test)]
        guards! { @all $($rows)* TestOnly, "test-only", false, Recovery, "guards.rs", "nothing enforces it"; }
    };
}

// Name, name in files, whether published, invariant that fails without it, file that enforces it, and statement.
guards! {
    EpochCheck, "epoch-check", true, StaleEpochRejection, "replication.rs",
        "a packet of another leader epoch is rejected";
    NextOffset, "next-offset", true, EpochOrder, "replication.rs",
        "an entry is appended only at the receiver's next offset";
    ElectFromIsr, "elect-from-isr", true, AckedDurability, "election.rs",
        "`controller_elect` accepts only ISR members";
    HwOverIsr, "hw-over-isr", true, HwWithinIsr, "refresh.rs",
        "the high watermark is the lowest log end of all live ISR members, not the leader's";
    WaitAboveMinInsync, "wait-above-min-insync", true, MinInsyncAdmission, "pending.rs",
        "a waiting ALL_ISR write fails when the ISR falls below min.insync.replicas";
    RejoinCaughtUp, "rejoin-caught-up", true, HwWithinIsr, "refresh.rs",
        "a follower joins the ISR only when its log reaches the leader's log end";
    ReadCommitted, "read-committed", true, LinearizableReadBelowHw, "client.rs",
        "an authoritative read returns committed data, and is refused while the log has uncommitted entries";
    LeaseOwner, "lease-owner", true, LinearizableReadBelowHw, "client.rs",
        "only the leader serves lease reads";
    RetainLeadersLog, "retain-leaders-log", false, EpochOrder, "election.rs",
        "after an election, the entries retained for catch-up come from the new leader's log";
    FenceLossyLeader, "fence-lossy-leader", false, CommittedPrefixAgreement, "faults.rs",
        "a leader that lost entries in a crash does not lead again in the same epoch";
    ReplaceFencedLeader, "replace-fenced-leader", false, Recovery, "election.rs",
        "the controller replaces a fenced leader by a live node that has all committed entries";
    MatchBeforeAppend, "match-before-append", false, CommittedPrefixAgreement, "replication.rs",
        "an entry is appended only after the entry that precedes it in the leader's log";
    MatchBeforeReplay, "match-before-replay", false, Recovery, "replication.rs",
        "retained entries are replayed only to a follower whose log is a prefix of the leader's; any other gets a snapshot";
    MatchBeforeJoin, "match-before-join", false, CommittedPrefixAgreement, "refresh.rs",
        "a follower joins the ISR only when its log equals the leader's";
    CountMatching, "count-matching", false, CommittedPrefixAgreement, "refresh.rs",
        "the high watermark and acknowledgements count an ISR member's log only as far as it agrees with the leader's";
    CutDurableImage, "cut-durable-image", false, DurablePrefix, "election.rs",
        "when a log is truncated or replaced, so is its synced copy";
    ApplyMatching, "apply-matching", false, CommittedPrefixAgreement, "refresh.rs",
        "a replica applies committed entries only as far as its log agrees with the leader's";
    CommitOnMinInsync, "commit-on-min-insync", false, CommittedOnMinInsync, "refresh.rs",
        "the high watermark advances only while the ISR has at least min.insync.replicas members";
    FenceWaitingWrites, "fence-waiting-writes", false, MinInsyncAdmission, "pending.rs",
        "a waiting write fails when its epoch is over or its leader is down";
    SnapshotNeverBack, "snapshot-never-back", false, HwMonotonicity, "replication.rs",
        "a snapshot without new entries is ignored, and no snapshot removes applied entries";
    OneCatchUp, "one-catch-up", false, Quiescence, "replication.rs",
        "a gap or a duplicate starts no second catch-up while messages of the first may be in flight";
    LagByFirstMissing, "lag-by-first-missing", false, Recovery, "refresh.rs",
        "lag is the age of the first entry that a follower lacks, minus the network delay";
    RetryCatchUp, "retry-catch-up", false, Recovery, "refresh.rs",
        "catch-up is repeated while a follower lacks entries for longer than the network delay";
    AdmitOnMinInsync, "admit-on-min-insync", true, MinInsyncAdmission, "client.rs",
        "an ALL_ISR write is refused, and not appended, while the ISR is below min.insync.replicas";
}

/// The enabled guards, and how nodes learn the high watermark.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Rules {
    /// The guards of a variant, without disabled ones.
    pub guards: highwater_ticks::Rules<Guard>,
    /// How nodes learn the high watermark.
    pub hw: Hw,
    /// When a leader answers an authoritative read.
    pub reads: Reads,
}

impl Rules {
    /// The rules of a variant, with all its guards.
    pub const fn of(variant: Variant) -> Self {
        Self { guards: highwater_ticks::Rules::of(variant), hw: Hw::Shared, reads: Reads::Settled }
    }

    /// Disables a guard.
    #[must_use]
    pub fn without(self, guard: Guard) -> Self {
        Self { guards: self.guards.without(guard), ..self }
    }

    /// Parses rules from their displayed name: a variant, then `-without-GUARD` for each disabled guard.
    ///
    /// # Errors
    /// Names the unknown variant or guard.
    pub fn from_name(name: &str) -> Result<Self, String> {
        let guards = highwater_ticks::Rules::from_name(name)?;
        Ok(Self { guards, ..Self::default() })
    }
}

impl fmt::Display for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.guards.joined("-without-"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HARDENED: Rules = Rules::of(Variant::Hardened);

    #[test]
    fn rules_are_parsed_from_their_displayed_names() {
        let all = Guard::ALL.iter().map(|&guard| HARDENED.without(guard));
        let two =
            Rules::of(Variant::Published).without(Guard::EpochCheck).without(Guard::ReadCommitted);
        for rules in all.chain([two]).chain(Variant::ALL.map(Rules::of)) {
            assert_eq!(Rules::from_name(&rules.to_string()), Ok(rules));
        }
        let no_guards = ["published-without-", "published-without-one-catch-up"];
        for bad in ["", "kraft", "hardened-"].into_iter().chain(no_guards) {
            assert!(Rules::from_name(bad).is_err(), "{bad}");
        }
    }
}
