//! The test of progress at the end of a run. It is a parameter, so scenarios keep it, and shrinking simplifies it.

mod fault;
mod latency;
mod needs;
mod plan;

pub(crate) use fault::{Link, NodeFault, Target};
pub(crate) use latency::{Latency, Spread};
pub(crate) use plan::{Event, TestPlan, Workload};

use highwater_engine::vocabulary::Claim;

/// The name of the parameter.
pub(crate) const STRESS: &str = "stress";

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Stress {
    #[default]
    None,
    /// These three begin in a whole, calm cluster.
    Load,
    LeaderDies,
    FollowerDies,
    /// A search draws a liveness test for each run. Other commands take the simplest.
    AnyPlan,
    Plan(TestPlan),
}

impl Stress {
    const NAMED: [Self; 5] =
        [Self::None, Self::Load, Self::LeaderDies, Self::FollowerDies, Self::AnyPlan];
    pub(crate) const NAMES: [&'static str; 5] =
        ["none", "load", "leader-dies", "follower-dies", "responsive"];

    pub(crate) fn name(self) -> &'static str {
        Self::NAMES[Self::NAMED.iter().position(|&it| it == self).unwrap_or(0)]
    }

    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let named = Self::NAMED.into_iter().find(|it| it.name() == text);
        named.map_or_else(|| TestPlan::parse(text, &Self::NAMES).map(Self::Plan), Ok)
    }

    #[inline]
    pub(crate) fn plan(self) -> Option<TestPlan> {
        match self {
            Self::AnyPlan => Some(TestPlan::new([], Workload::SequentialWrites)),
            Self::Plan(plan) => Some(plan),
            _ => None,
        }
    }

    /// Whether runs that end with this stress can test a claim.
    pub(crate) fn tests(self, claim: Claim) -> bool {
        match claim {
            Claim::Load => self == Self::Load,
            Claim::Failover => matches!(self, Self::LeaderDies | Self::FollowerDies),
            Claim::Responsive => self.plan().is_some_and(|it| it.workload != Workload::NoClients),
            Claim::EarlierRequests => self.plan().is_some(),
        }
    }

    /// Whether nothing heals at the end of the run.
    pub(crate) fn keeps_faults(self) -> bool {
        let takes_steps = |it: &Event| !matches!(it, Event::BelowMinimum | Event::Latency(_));
        self.plan().is_some_and(|it| it.events().find(takes_steps) != Some(Event::Recover))
    }

    /// Whether clients keep sending without waiting for answers.
    pub(crate) fn has_steady_load(self) -> bool {
        self == Self::Load || self.plan().is_some_and(|it| it.workload.is_load())
    }

    pub(crate) fn goes_below_minimum(self) -> bool {
        self.plan().is_some_and(|it| it.has(Event::BelowMinimum))
    }

    pub(crate) fn complexity(self) -> u64 {
        u64::from(self != Self::None) + self.plan().map_or(0, TestPlan::complexity)
    }

    /// The recovery phase in pictures, if it is not the usual one.
    pub(crate) fn phase_in_words(self) -> Option<&'static str> {
        Some(match self {
            Self::None => return None,
            Self::AnyPlan | Self::Plan(_) => match self.plan()?.workload {
                Workload::NoClients | Workload::Idle => "time passes, and clients stop sending",
                Workload::SequentialWrites => "time passes, and a client sends one write at a time",
                Workload::SequentialReads => "time passes, and a client sends one read at a time",
                Workload::SustainedWrites => "time passes, and clients keep writing",
                Workload::SustainedReads => "time passes, and clients keep reading",
                Workload::Sustained | Workload::Busy => {
                    "time passes, and clients keep writing and reading"
                }
            },
            Self::Load => {
                "the cluster recovers; then clients write in every tick, without any fault"
            }
            Self::LeaderDies => {
                "the cluster recovers; then its leader dies, and clients try a read and a write"
            }
            Self::FollowerDies => {
                "the cluster recovers; then a follower dies, and clients try a read and a write"
            }
        })
    }
}
