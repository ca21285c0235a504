//! The parts of invariants that a model can give up.

/// A part of an invariant that a model can give up alone.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Part {
    /// Of `recovery`: every replica gets the committed entries.
    CatchUp,
    /// Of `hw-monotonicity`: a follower keeps its HW under a new leader.
    FollowerHw,
    /// Of `client-linearizability`: a read has all writes that were finished before it began.
    FreshReads,
    /// Of `catch-up`: every replica learns the HW, even if no further write comes.
    HwWithoutWrites,
    /// Of `stale-epoch-rejection`, in a model with further epochs.
    ControllerEpoch,
    BrokerEpochs,
    /// Of the claim of gray failures.
    BrokenLinks,
    HungDisks,
    /// Of `broken-links`: the controller hears a leader that does not hear the controller, or hears no replica.
    DeafLeaders,
    /// Of the claims of progress: service while requests overlap.
    Loads,
    /// Of `recovery`: without further writes, the leader commits what it has answered, and equal logs give equal
    /// voters.
    AgreementAtRest,
    /// Of `stale-epoch-rejection`: a stale message has no effect when its receiver's timers fire.
    LateEffects,
}

impl Part {
    /// The names in `except` and in reports.
    pub(crate) const NAMES: [&'static str; 12] = [
        "catch-up",
        "follower-hw",
        "fresh-reads",
        "hw-without-writes",
        "controller-epoch",
        "broker-epochs",
        "broken-links",
        "hung-disks",
        "deaf-leaders",
        "loads",
        "agreement-at-rest",
        "late-effects",
    ];

    pub(crate) const GRAY: [Self; 3] = [Self::BrokenLinks, Self::HungDisks, Self::DeafLeaders];

    pub(crate) const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}
