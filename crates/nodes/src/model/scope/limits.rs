//! The limits within which the faults and the claims of a model are tested.

use super::{Risk, Topic};
use crate::claims::stress::Stress;
use crate::claims::{Part, Spec};
use crate::interface::faults::Attribute;
use crate::progress::report::remedy;
use crate::progress::{Bounds, Timeout};
use crate::world::World;
use crate::{Fault, Node, Nodes};
use highwater_engine::model::Model;
use highwater_engine::result::{Cause, Gap};
use highwater_engine::run::caught;
use highwater_engine::test_scope::Method;
use highwater_engine::vocabulary::Claim;

pub(super) fn of<N: Node>(model: &Nodes<N>, method: Method) -> impl Iterator<Item = (Risk, Gap)> {
    let gap = |(subject, reason): Topic| Cause::NotChecked.gap(subject).because(reason).listed();
    topics(model, method).into_iter().map(move |(risk, topic)| (risk, gap(topic)))
}

fn topics<N: Node>(model: &Nodes<N>, method: Method) -> Vec<(Risk, Topic)> {
    let spec = model.spec();
    let faults = spec.faults;
    let mut all = Vec::new();
    let losses = of_losses(spec);
    if !losses.is_empty() {
        let when = if faults.has(Fault::LossesInTurn) { "at a time" } else { "in a whole run" };
        let limit = format!("{} {when}", losses.join(", and "));
        all.push((Risk::Medium, ("further losses".into(), limit)));
    }
    let others = of_other_faults(spec);
    if !others.is_empty() {
        let limits = format!("the limits are {}", others.join(", "));
        all.push((Risk::Medium, ("more faulty nodes".into(), limits)));
    }
    if method == Method::Exploration {
        all.extend(of_exploration(spec).into_iter().map(|it| (Risk::Medium, it)));
    }
    if method != Method::Search {
        return all;
    }
    if (spec.claims.is_responsive || spec.claims.serves_under_load)
        && let Ok(Some(cluster)) = caught(|| model.start(0))
    {
        all.extend(of_time(spec, &cluster.world));
    }
    for (topic, is_claimed) in [
        ("slow followers", spec.claims.survives_slow_followers),
        ("broken links", spec.claims.survives(Part::BrokenLinks)),
    ] {
        if is_claimed && !faults.has(Fault::Cut) {
            all.push((Risk::High, (topic.into(), "add cut to --faults".into())));
        }
    }
    for part in Part::GRAY {
        if let Some(why) = spec.claims.excepted_parts[part as usize] {
            all.push((Risk::Low, (part.name().into(), format!("excepted: {why}"))));
        }
    }
    all
}

/// The limits of losses that are below the size of the cluster, in words.
pub(super) fn of_losses(spec: Spec<'_>) -> Vec<String> {
    let faults = spec.faults;
    let nodes = spec.nodes;
    let together = spec.simulator.most_lossy(Fault::PowerLoss).unwrap_or(nodes);
    let [power, disk] = [Fault::PowerLoss, Fault::LoseDisk].map(|it| faults.most(it, nodes));
    let mut limits = vec![(power, "power"), (disk, "a disk")];
    limits.retain(|&(most, _)| most > 0);
    let is_shared = together < nodes.min(power + disk);
    let shared: Vec<_> = limits.iter().map(|&(_, what)| what).collect();
    let shared = shared.join(" or ");
    limits.retain(|&(most, _)| most < if is_shared { together } else { nodes });
    if is_shared {
        limits.push((together, &*shared));
    }
    limits.iter().map(|(most, what)| format!("{most} of {nodes} nodes may lose {what}")).collect()
}

/// The other limits that are below the size of the cluster, as in `crash=1`.
fn of_other_faults(spec: Spec<'_>) -> Vec<String> {
    let limits = Fault::with(Attribute::HitsNodes)
        .filter(|it| !matches!(it, Fault::PowerLoss | Fault::LoseDisk))
        .map(|it| (it.name(), spec.faults.most(it, spec.nodes)))
        .filter(|(_, most)| (1..spec.nodes).contains(most));
    limits.map(|(name, most)| format!("{name}={most}")).collect()
}

/// What the timeouts of the initial state leave open.
fn of_time(spec: Spec<'_>, world: &World) -> Vec<(Risk, Topic)> {
    let timeout_with = |latency| Timeout::of(spec, world, spec.all(), latency);
    let mut open = Vec::new();
    if spec.claims.is_responsive {
        let timeout = timeout_with(spec.claims.latency.unwrap_or(1)).ticks;
        let bounds = Bounds::new(spec.claims.response_bounds, timeout, 0);
        let source =
            if spec.claims.response_bounds.is_some() || spec.claims.longest_timeout.is_some() {
                ""
            } else if timeout > timeout_with(1).ticks {
                ", by the latency"
            } else {
                ", by the timers"
            };
        open.push((Risk::Low, ("tighter bounds".into(), format!("{bounds}{source}"))));
    }
    if spec.claims.tests_load()
        && let Some(remedy) = remedy::of_long_timeout(spec, timeout_with(1))
    {
        open.push((Risk::High, ("a whole load".into(), remedy)));
    }
    open
}

/// The claims of progress that an exploration leaves to `search`.
fn of_exploration(spec: Spec<'_>) -> Vec<Topic> {
    let mut open = Vec::new();
    let remedy = "`search` tests it; here, give --stress";
    if spec.claims.tests_load() && spec.claims.stress() != Stress::Load {
        open.push((Claim::Load.name().into(), remedy.into()));
    }
    let of_failover = match spec.claims.stress() {
        Stress::LeaderDies => "of a follower, and wherever too few nodes would be left",
        Stress::FollowerDies => "of the leader, and wherever too few nodes would be left",
        _ => remedy,
    };
    if spec.claims.fails_over {
        open.push((Claim::Failover.name().into(), of_failover.into()));
    }
    let of_plans = spec
        .claims
        .stress()
        .plan()
        .map_or(remedy.into(), |it| format!("in liveness tests other than {it}"));
    if spec.claims.is_responsive {
        open.push((Claim::Responsive.name().into(), of_plans));
    }
    open
}
