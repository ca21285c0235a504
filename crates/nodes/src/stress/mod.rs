//! The test of progress at the end of a run. It is a parameter, so scenarios keep it, and shrinking simplifies it.

mod case;
mod draw;

pub(crate) use case::{Case, Event, Harm, Target, Workload};

use crate::setup::Setup;
use crate::{Fault, Node, Nodes};
use highwater_engine::model::{Parameter, Scope};

/// The name of the parameter.
pub(crate) const STRESS: &str = "stress";

const HELP: &str = "End each run with this test of progress: none, responsive, a case such as leader-down,lone-read, \
    or load, leader-dies or follower-dies";

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Stress {
    #[default]
    None,
    /// These three begin in a whole, calm cluster.
    Load,
    LeaderDies,
    FollowerDies,
    /// A search draws a case for each run. Other commands take the simplest.
    AnyCase,
    Case(Case),
}

impl Stress {
    const NAMED: [Self; 5] =
        [Self::None, Self::Load, Self::LeaderDies, Self::FollowerDies, Self::AnyCase];
    const NAMES: [&'static str; 5] = ["none", "load", "leader-dies", "follower-dies", "responsive"];

    fn name(self) -> &'static str {
        Self::NAMES[Self::NAMED.iter().position(|&it| it == self).unwrap_or(0)]
    }

    fn parse(text: &str) -> Result<Self, String> {
        let named = Self::NAMED.into_iter().find(|it| it.name() == text);
        named.map_or_else(|| Case::parse(text, &Self::NAMES).map(Self::Case), Ok)
    }

    /// `None` unless the model has a claim that needs it.
    pub fn parameter<N: Node>(setup: &Setup) -> Option<Parameter<Nodes<N>>> {
        let parameter = if setup.is_responsive {
            Parameter::new(
                STRESS,
                HELP,
                |it: &Nodes<N>| match it.setup.stress {
                    Self::Case(case) => case.to_string().into(),
                    stress => stress.name().into(),
                },
                |it, value| {
                    let text = value.as_str().ok_or("give a text, as in leader-down,lone-read")?;
                    Self::parse(text).map(|stress| it.setup.stress = stress)
                },
            )
        } else if setup.serves_under_load || setup.fails_over {
            Parameter::choice(
                STRESS,
                HELP,
                &Self::NAMES,
                |it: &Nodes<N>| it.setup.stress.name(),
                |it, name| it.setup.stress = Self::parse(name).unwrap_or_default(),
            )
        } else {
            return None;
        };
        Some(parameter.of(Scope::Drawn).usually("none").of_second_phase())
    }

    #[inline]
    pub fn case(self) -> Option<Case> {
        match self {
            Self::AnyCase => Some(Case::new([], Workload::LoneWrite)),
            Self::Case(case) => Some(case),
            _ => None,
        }
    }

    /// Whether nothing heals at the end of the run.
    pub fn keeps_faults(self) -> bool {
        self.case().is_some_and(|it| {
            it.events().find(|&it| it != Event::BelowMinimum) != Some(Event::Recover)
        })
    }

    pub fn goes_below_minimum(self) -> bool {
        self.case().is_some_and(|it| it.has(Event::BelowMinimum))
    }

    /// What a model would need for this stress.
    pub fn lacks(self, setup: &Setup) -> Option<&'static str> {
        let case = match self {
            Self::None => return None,
            Self::Load => {
                return (!setup.serves_under_load).then_some("the claim `.serving_under_load()`");
            }
            Self::LeaderDies | Self::FollowerDies => {
                return (!setup.fails_over).then_some("the claim `.failing_over()`");
            }
            Self::AnyCase => return (!setup.is_responsive).then_some("the claim `.responsive()`"),
            Self::Case(case) => case,
        };
        match case.workload {
            Workload::NoClients if !setup.answers_every_request => {
                Some("the claim `.answering_every_request()`")
            }
            workload if workload.only_reads() && !setup.has_reads => Some("clients that read"),
            _ => case.events().find_map(|it| it.lacks_claim(setup)),
        }
    }

    /// Why a fault of this stress cannot happen.
    pub fn lacks_fault(self, setup: &Setup) -> Option<&'static str> {
        match self {
            Self::LeaderDies | Self::FollowerDies => {
                Event::Hit(Target::Leader, Harm::Down).lacks_fault(setup)
            }
            _ => self.case()?.events().find_map(|it| it.lacks_fault(setup)),
        }
    }

    pub fn complexity(self) -> u64 {
        u64::from(self != Self::None) + self.case().map_or(0, Case::complexity)
    }

    pub fn simpler(self, setup: &Setup) -> Vec<Self> {
        let cases = self.case().into_iter().flat_map(Case::simpler).map(Self::Case);
        let cases = cases.filter(|it| it.lacks(setup).or(it.lacks_fault(setup)).is_none());
        (self != Self::None).then_some(Self::None).into_iter().chain(cases).collect()
    }

    /// The recovery phase in pictures, if it is not the usual one.
    pub const fn phase_in_words(self) -> Option<&'static str> {
        Some(match self {
            Self::None => return None,
            Self::AnyCase | Self::Case(_) => {
                "the stress follows: its last faults, and then its clients"
            }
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

impl Event {
    fn lacks_claim(self, setup: &Setup) -> Option<&'static str> {
        match self {
            Self::Read if !setup.has_reads => Some("clients that read"),
            Self::BelowMinimum if !setup.answers_below_minimum() => {
                Some("a controller, and the claim `.answering_every_request()`")
            }
            Self::Hit(_, harm) if harm.is_one_way() && !setup.survives_one_way_faults => {
                Some("the claim `.surviving_one_way_faults()`")
            }
            _ => None,
        }
    }

    fn lacks_fault(self, setup: &Setup) -> Option<&'static str> {
        let Self::Hit(target, harm) = self else { return None };
        if target == Target::Controller
            && !(setup.controller.is_some() && setup.faults.has(Fault::Controller))
        {
            return Some("no controller may fail; add controller to --faults");
        }
        match harm.fault() {
            fault if setup.faults.has(fault) => None,
            Fault::Crash => Some("no node may die; add crash to --faults"),
            Fault::Pause => Some("no node may pause; add pause to --faults"),
            _ => Some("no link may fail; add cut to --faults"),
        }
    }
}
