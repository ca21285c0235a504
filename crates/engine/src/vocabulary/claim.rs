//! The claims of progress, and their counters in the coverage of a search.

/// A claim of nodes that a search tests at the end of some runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Claim {
    /// A whole cluster keeps up with steady writes.
    Load,
    /// The cluster serves again after a node has died.
    Failover,
    /// Healthy nodes answer new requests.
    Responsive,
    /// Healthy nodes also answer the requests that they took earlier.
    EarlierRequests,
}

impl Claim {
    /// All claims.
    pub const ALL: [Self; 4] =
        [Self::Load, Self::Failover, Self::Responsive, Self::EarlierRequests];

    /// The JSON path of the number of runs in which no failover is possible.
    pub const NO_FAILOVER: &str =
        "not_judged.failover, because too few nodes would be left, or none may crash";

    /// The JSON path of the number of runs that have tested the claim.
    pub const fn counter(self) -> &'static str {
        match self {
            Self::Load => "claims.load",
            Self::Failover => "claims.failover",
            Self::Responsive => "claims.responsive",
            Self::EarlierRequests => "claims.earlier requests",
        }
    }

    /// The name in reports, which is the last part of that path.
    pub fn name(self) -> &'static str {
        self.counter().trim_start_matches("claims.")
    }
}
