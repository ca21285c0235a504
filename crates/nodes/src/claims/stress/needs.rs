//! The claims and faults that a stress needs.

use crate::Fault;
use crate::claims::stress::{Case, Event, Link, NodeFault, Stress, Target, Workload};
use crate::interface::call::Call;
use crate::world::setup::{Part, Setup};

#[derive(Clone, Copy)]
pub(crate) enum Need {
    Reads,
    CatchUp,
    Latency(u16),
    Claim(Call),
    ControllerAnd(Call),
    /// A part of a claim, which the model excepts.
    Part(Part),
    Controller,
}

impl Need {
    pub(crate) fn in_words(self) -> String {
        match self {
            Self::Reads => "clients that read".into(),
            Self::CatchUp => "replicas that show their logs, and must catch up".into(),
            Self::Latency(ticks) => format!("{} with at least {ticks} ticks", Call::LATENCY),
            Self::Claim(claim) => format!("the claim {claim}"),
            Self::Part(part) => format!("a model that does not except {}", part.name()),
            Self::Controller => "a controller".into(),
            Self::ControllerAnd(claim) => {
                format!("a controller, and the claim {claim}")
            }
        }
    }
}

impl Stress {
    /// What a model would need for this stress.
    pub(crate) fn lacks(self, setup: &Setup) -> Option<Need> {
        let case = match self {
            Self::None => return None,
            Self::Load if !setup.checks(Part::Loads) => return Some(Need::Part(Part::Loads)),
            Self::Load => {
                return (!setup.serves_under_load).then_some(Need::Claim(Call::SERVING_UNDER_LOAD));
            }
            Self::LeaderDies | Self::FollowerDies => {
                return (!setup.fails_over).then_some(Need::Claim(Call::FAILING_OVER));
            }
            Self::AnyCase => {
                return (!setup.is_responsive).then_some(Need::Claim(Call::RESPONSIVE));
            }
            Self::Case(case) => case,
        };
        match case.workload {
            Workload::NoClients if !setup.answers_every_request => {
                Some(Need::Claim(Call::ANSWERING_EVERY_REQUEST))
            }
            Workload::Idle if !setup.must_catch_up() => Some(Need::CatchUp),
            workload if workload.is_load() && !setup.checks(Part::Loads) => {
                Some(Need::Part(Part::Loads))
            }
            workload if workload.only_reads() && !setup.has_reads => Some(Need::Reads),
            _ => case.events().find_map(|it| it.lacks_claim(setup)),
        }
    }

    /// Why a fault of this stress cannot happen.
    pub(crate) fn lacks_fault(self, setup: &Setup) -> Option<&'static str> {
        match self {
            Self::LeaderDies | Self::FollowerDies => {
                Event::Hit(Target::Leader, NodeFault::Down).lacks_fault(setup)
            }
            _ => self.case()?.events().find_map(|it| it.lacks_fault(setup)),
        }
    }

    pub(crate) fn simpler(self, setup: &Setup) -> Vec<Self> {
        let cases = self.case().into_iter().flat_map(Case::simpler).map(Self::Case);
        let cases = cases.filter(|it| it.lacks(setup).is_none() && it.lacks_fault(setup).is_none());
        (self != Self::None).then_some(Self::None).into_iter().chain(cases).collect()
    }
}

impl Event {
    pub(crate) fn is_possible(self, setup: &Setup) -> bool {
        self.lacks_claim(setup).is_none() && self.lacks_fault(setup).is_none()
    }

    /// The narrowest part of the gray failures that it belongs to.
    pub(crate) fn gray_part(self) -> Option<Part> {
        match self {
            Self::Hit(_, NodeFault::HungDisk) => Some(Part::HungDisks),
            Self::Hit(_, fault) if fault.hears_no_replica() => Some(Part::DeafLeaders),
            Self::Cut(link) if link.deafens_leader() => Some(Part::DeafLeaders),
            Self::Cut(_) => Some(Part::BrokenLinks),
            _ => None,
        }
    }

    pub(crate) fn lacks_claim(self, setup: &Setup) -> Option<Need> {
        match self {
            Self::Hit(_, NodeFault::ReachesOnlyController)
            | Self::Cut(Link { peer: Target::Controller, .. })
                if setup.controller.is_none() =>
            {
                Some(Need::Controller)
            }
            Self::Read if !setup.has_reads => Some(Need::Reads),
            Self::BelowMinimum if !setup.answers_below_minimum() => {
                Some(Need::ControllerAnd(Call::ANSWERING_EVERY_REQUEST))
            }
            Self::Hit(_, fault) if fault.is_one_way() && !setup.survives_one_way_faults => {
                Some(Need::Claim(Call::SURVIVING_ONE_WAY_FAULTS))
            }
            Self::Hit(_, NodeFault::Slow) if !setup.survives_slow_followers => {
                Some(Need::Claim(Call::SURVIVING_SLOW_FOLLOWERS))
            }
            Self::Latency(latency) if latency.ticks > setup.latency.unwrap_or(1) => {
                Some(Need::Latency(latency.ticks))
            }
            // A case may name a gray failure without the claim, so that users can try one before they make it.
            _ => setup.exception_of(self.gray_part()?).map(Need::Part),
        }
    }

    pub(crate) fn lacks_fault(self, setup: &Setup) -> Option<&'static str> {
        let (target, fault) = match self {
            Self::Hit(target, fault) => (target, fault.kind()?),
            Self::Cut(link) => (link.victim, Fault::Cut),
            _ => return None,
        };
        if target == Target::Controller
            && !(setup.controller.is_some() && setup.faults.has(Fault::Controller))
        {
            return Some("no controller may fail; add controller to --faults");
        }
        match fault {
            fault if setup.faults.has(fault) => None,
            Fault::Crash => Some("no node may die; add crash to --faults"),
            Fault::Pause => Some("no node may pause; add pause to --faults"),
            _ => Some("no link may fail; add cut to --faults"),
        }
    }
}
