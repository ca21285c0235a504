//! The claims and faults that a stress needs.

use crate::Fault;
use crate::claims::stress::{Event, Link, NodeFault, Stress, Target, TestPlan, Workload};
use crate::claims::{Part, Spec};
use crate::interface::call::Call;
use crate::world::setup::Setup;

#[derive(Clone, Copy)]
pub(crate) enum Need {
    Reads,
    Commands,
    CatchUp,
    Latency(u16),
    Claim(Call),
    ControllerAnd(Call),
    /// A part of a claim, which the model excepts.
    Part(Part),
    Controller,
}

impl Need {
    pub(crate) fn in_words(self, setup: &Setup) -> String {
        match self {
            Self::Reads => "clients that read".into(),
            Self::Commands => "nodes that take commands of an operator".into(),
            Self::CatchUp => "replicas that show their logs, and must catch up".into(),
            Self::Latency(ticks) => {
                format!("{} with at least {ticks} ticks", setup.spelled(Call::LATENCY))
            }
            Self::Claim(claim) => format!("the claim {}", setup.spelled(claim)),
            Self::Part(part) => format!("a model that does not except {}", part.name()),
            Self::Controller => "a controller".into(),
            Self::ControllerAnd(claim) => {
                format!("a controller, and the claim {}", setup.spelled(claim))
            }
        }
    }
}

impl Stress {
    /// What a model would need for this stress.
    pub(crate) fn lacks(self, spec: Spec<'_>) -> Option<Need> {
        let plan = match self {
            Self::None => return None,
            Self::Load if !spec.claims.checks(Part::Loads) => return Some(Need::Part(Part::Loads)),
            Self::Load => {
                return (!spec.claims.serves_under_load)
                    .then_some(Need::Claim(Call::SERVING_UNDER_LOAD));
            }
            Self::LeaderDies | Self::FollowerDies => {
                return (!spec.claims.fails_over).then_some(Need::Claim(Call::FAILING_OVER));
            }
            Self::AnyPlan => {
                return (!spec.claims.is_responsive).then_some(Need::Claim(Call::RESPONSIVE));
            }
            Self::Plan(plan) => plan,
        };
        match plan.workload {
            Workload::NoClients if !spec.claims.answers_every_request => {
                Some(Need::Claim(Call::ANSWERING_EVERY_REQUEST))
            }
            Workload::Idle if !spec.must_catch_up() => Some(Need::CatchUp),
            workload if workload.is_load() && !spec.claims.checks(Part::Loads) => {
                Some(Need::Part(Part::Loads))
            }
            workload if workload.only_reads() && !spec.has_reads => Some(Need::Reads),
            _ => plan.events().find_map(|it| it.lacks_claim(spec)),
        }
    }

    /// Why a fault of this stress cannot happen.
    pub(crate) fn lacks_fault(self, spec: Spec<'_>) -> Option<&'static str> {
        match self {
            Self::LeaderDies | Self::FollowerDies => {
                Event::Hit(Target::Leader, NodeFault::Down).lacks_fault(spec)
            }
            Self::Plan(plan) if plan.has_fault_beyond_command() => {
                Some("a command may leave too few nodes; put heal after the last command and fault")
            }
            _ => self.plan()?.events().find_map(|it| it.lacks_fault(spec)),
        }
    }

    pub(crate) fn simpler(self, spec: Spec<'_>) -> Vec<Self> {
        let plans = self.plan().into_iter().flat_map(TestPlan::simpler).map(Self::Plan);
        let plans = plans.filter(|it| it.lacks(spec).is_none() && it.lacks_fault(spec).is_none());
        (self != Self::None).then_some(Self::None).into_iter().chain(plans).collect()
    }
}

impl Event {
    pub(crate) fn is_possible(self, spec: Spec<'_>) -> bool {
        self.lacks_claim(spec).is_none() && self.lacks_fault(spec).is_none()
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

    pub(crate) fn lacks_claim(self, spec: Spec<'_>) -> Option<Need> {
        match self {
            Self::Hit(_, NodeFault::ReachesOnlyController)
            | Self::Cut(Link { peer: Target::Controller, .. })
                if spec.controller.is_none() =>
            {
                Some(Need::Controller)
            }
            Self::Read if !spec.has_reads => Some(Need::Reads),
            Self::Command(_)
                if spec.ids().all(|it| spec.simulator.actions(it).next().is_none()) =>
            {
                Some(Need::Commands)
            }
            Self::BelowMinimum if !spec.answers_below_minimum() => {
                Some(Need::ControllerAnd(Call::ANSWERING_EVERY_REQUEST))
            }
            Self::Hit(_, fault) if fault.is_one_way() && !spec.claims.survives_one_way_faults => {
                Some(Need::Claim(Call::SURVIVING_ONE_WAY_FAULTS))
            }
            Self::Hit(_, NodeFault::Slow) if !spec.claims.survives_slow_followers => {
                Some(Need::Claim(Call::SURVIVING_SLOW_FOLLOWERS))
            }
            Self::Latency(latency) if latency.ticks > spec.claims.latency.unwrap_or(1) => {
                Some(Need::Latency(latency.ticks))
            }
            // A liveness test may name a gray failure without the claim, so that users can try one before they make it.
            _ => spec.claims.exception_of(self.gray_part()?).map(Need::Part),
        }
    }

    pub(crate) fn lacks_fault(self, spec: Spec<'_>) -> Option<&'static str> {
        let (target, fault) = match self {
            Self::Hit(target, fault) => (target, fault.kind()?),
            Self::Cut(link) => (link.victim, Fault::Cut),
            _ => return None,
        };
        if target == Target::Controller
            && !(spec.controller.is_some() && spec.faults.has(Fault::Controller))
        {
            return Some("no controller may fail; add controller to --faults");
        }
        match fault {
            fault if spec.faults.has(fault) => None,
            Fault::Crash => Some("no node may die; add crash to --faults"),
            Fault::Pause => Some("no node may pause; add pause to --faults"),
            _ => Some("no link may fail; add cut to --faults"),
        }
    }
}
