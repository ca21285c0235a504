//! The invariants that are constants of [`PropertyId`], which only this crate can define.
//!
//! This list is closed. A new invariant has its name and statement in its own file in `highwater-invariants`.

use crate::property::PropertyId;

macro_rules! known {
    ($($(#[$about:meta])* $group:ident { $($constant:ident $name:literal: $statement:literal,)* })*) => {
        // Assigns a number to each invariant.
        enum Number { $($($constant,)*)* }

        #[allow(non_upper_case_globals, reason = "named like their invariants")]
        #[allow(clippy::doc_markdown, reason = "the statements are printed as plain text")]
        impl PropertyId {
            $(
                $(#[$about])*
                pub const $group: [Self; [$($name),*].len()] = [$(Self::$constant),*];
                $(
                    #[doc = $statement]
                    pub const $constant: Self = Self::new(Number::$constant as usize, $name, $statement);
                )*
            )*
        }
    };
}

impl PropertyId {
    /// The invariants that have a constant here: general, specified, optional. `invariants::INVARIANTS` lists all.
    pub fn known() -> impl Iterator<Item = Self> {
        Self::GENERAL.into_iter().chain(Self::SPECIFIED).chain(Self::OPTIONAL)
    }

    /// The [known](Self::known) invariant with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::known().find(|invariant| invariant.name() == name)
    }
}

known! {
    /// The invariants of any replicated log, the five most important ones first.
    GENERAL {
        HwMonotonicity "hw-monotonicity":
            "the partition's HW never decreases; a replica's applied HW decreases only if the replica loses data \
            in a crash",
        CommittedPrefixAgreement "committed-prefix-agreement":
            "live ISR members hold the same entry at every offset <= HW that both have; live replicas agree on \
            entries that both have applied; the live leader's log contains the whole committed history, \
            unchanged",
        StaleEpochRejection "stale-epoch-rejection":
            "a packet of another leader epoch, or from another leader, changes nothing at its receiver",
        MinInsyncAdmission "min-insync-admission":
            "an ALL_ISR write is appended and accepted only with |ISR| >= min.insync; it is accepted only with every \
            ISR member alive and holding that same entry, and HW at or past it; a write refused at admission leaves \
            the log unchanged",
        LinearizableReadBelowHw "linearizable-read-below-hw":
            "a LINEARIZABLE or lease read returns exactly the last committed value of the key, and an offset <= \
            HW",
        AckedDurability "acked-durability":
            "an accepted ALL_ISR entry stays in the committed history and in every later live leader's log",
        HwWithinIsr "hw-within-isr":
            "HW <= log end of every live ISR member",
        CommittedDataReplay "committed-data-replay":
            "committed data equals the replay of the log up to the applied HW; data equals the replay of the \
            whole log",
        EpochOrder "epoch-order":
            "epochs never decrease along a log; an epoch and an offset identify one entry in the whole history",
        DurablePrefix "durable-prefix":
            "the synced copy of a log is never longer than the log, and is a prefix of some log that the node \
            had since its last truncation",
        CommittedOnMinInsync "committed-on-min-insync":
            "HW advances only while |ISR| >= min.insync",
        ClientLinearizability "client-linearizability":
            "per key, accepted ALL_ISR writes and LINEARIZABLE or lease reads are linearizable; LEADER writes \
            and writes not accepted after their append may take effect once, even later, or never; a write \
            refused at admission never does",
        Quiescence "quiescence":
            "with no new operations the partition becomes idle within a bound and stays idle; messages in flight \
            stay within a budget (no resend storm)",
        Recovery "recovery":
            "after faults have stopped, all nodes have restarted and all links are healed, an ALL_ISR write is \
            accepted within a bounded number of ticks, and every replica is back in the ISR with the leader's \
            log; if every copy of a committed entry was lost, the partition refuses instead",
    }
    /// The invariants of published specifications.
    SPECIFIED {
        WeakIsr "weak-isr":
            "every replica that believes that it leads agrees, up to its own HW, with each member of the ISR \
            that it knows",
        StrongIsr "strong-isr":
            "every replica that believes that it leads agrees, up to its own HW, with each member of the true \
            ISR, so that every new leader has all records that a consumer may have read",
        LeaderInIsr "leader-in-isr":
            "the leader, if there is one, is a member of the ISR",
        ValidHighWatermark "valid-high-watermark":
            "every member of the controller's ISR has all offsets up to the leader's HW",
    }
    /// Invariants that are checked only if named, because no protocol guarantees them.
    OPTIONAL {
        AckedByLeader "acked-by-leader":
            "an accepted LEADER entry stays in every later live leader's log (acks=1 does not promise this)",
        OwnHwMonotonicity "own-hw-monotonicity":
            "the HW that a replica knows decreases only if the replica loses data in a crash (Kafka does not \
            promise this)",
        RepeatableReads "repeatable-reads":
            "once a consumer could read a record at a replica, below its HW, every later read at that offset \
            returns the same record",
        TruncationAboveOwnHw "truncation-above-own-hw":
            "a replica's log shrinks below the HW that it knows only if the replica loses data in a crash",
    }
}
