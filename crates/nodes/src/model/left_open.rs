//! What a clean result does not show.

use crate::api::call::Call;
use crate::api::faults::Attribute;
use crate::api::varying;
use crate::progress::plan::Stress;
use crate::progress::report::remedy;
use crate::progress::{Bounds, Timeout};
use crate::world::setup::Part;
use crate::world::{Simulator, World};
use crate::{Fault, Node, Nodes};
use highwater_engine::vocabulary::Claim;
use highwater_invariants::PropertyId;

/// The limits of losses that are below the size of the cluster, in words.
fn limits_of_losses(simulator: Simulator<'_>) -> Vec<String> {
    let faults = simulator.faults;
    let nodes = simulator.nodes;
    let together = simulator.most_lossy(Fault::PowerLoss).unwrap_or(nodes);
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

/// What the timeouts of the initial state leave open.
fn limits_of_time(simulator: Simulator<'_>, world: &World) -> Vec<(String, String)> {
    let timeout_with = |latency| Timeout::of(&simulator, world, simulator.all(), latency);
    let mut open = Vec::new();
    if simulator.is_responsive {
        let timeout = timeout_with(simulator.latency.unwrap_or(1)).ticks;
        let bounds = Bounds::new(simulator.response_bounds, timeout, 0);
        let source = if simulator.response_bounds.is_some() || simulator.longest_timeout.is_some() {
            ""
        } else if timeout > timeout_with(1).ticks {
            ", by the latency"
        } else {
            ", by the timers"
        };
        open.push(("tighter bounds".into(), format!("{bounds}{source}")));
    }
    if simulator.serves_under_load
        && let Some(remedy) = remedy::of_long_timeout(&simulator, timeout_with(1))
    {
        open.push(("a whole load".into(), remedy));
    }
    open
}

/// Whether a controller shows its assignment, and the model has neither declared nor excepted the further epochs.
fn may_have_further_epochs(simulator: Simulator<'_>) -> bool {
    simulator.assignment.is_some()
        && simulator.declares_fencing.is_none()
        && !simulator.excepts(PropertyId::StaleEpochRejection)
        && (simulator.checks(Part::ControllerEpoch) || simulator.checks(Part::BrokerEpochs))
}

/// What a clean result leaves open, each with the reason or the remedy.
pub(crate) fn left_open(
    simulator: Simulator<'_>,
    is_search: bool,
    start: &dyn Fn() -> Option<World>,
) -> Vec<(String, String)> {
    let faults = simulator.faults;
    let nodes = simulator.nodes;
    let limits = limits_of_losses(simulator);
    let mut open = Vec::new();
    if !limits.is_empty() {
        let when = if faults.has(Fault::LossesInTurn) { "at a time" } else { "in a whole run" };
        open.push(("further losses".into(), format!("{} {when}", limits.join(", and "))));
    }
    if !is_search {
        let remedy = "`search` tests it; here, give --stress";
        if simulator.serves_under_load && simulator.stress != Stress::Load {
            open.push((Claim::Load.name().into(), remedy.into()));
        }
        let of_failover = match simulator.stress {
            Stress::LeaderDies => "of a follower, and wherever too few nodes would be left",
            Stress::FollowerDies => "of the leader, and wherever too few nodes would be left",
            _ => remedy,
        };
        if simulator.fails_over {
            open.push((Claim::Failover.name().into(), of_failover.into()));
        }
        let of_cases =
            simulator.stress.case().map_or(remedy.into(), |it| format!("in cases other than {it}"));
        if simulator.is_responsive {
            open.push((Claim::Responsive.name().into(), of_cases));
        }
        return open;
    }
    if (simulator.is_responsive || simulator.serves_under_load)
        && let Some(world) = start()
    {
        open.extend(limits_of_time(simulator, &world));
    }
    let can_delay = simulator.is_responsive && simulator.factories.simulation.is_none();
    if can_delay && simulator.latency.is_none() && simulator.hosts() > 1 {
        let remedy = format!("each healthy message takes one tick; state {}", Call::LATENCY);
        open.push(("latency".into(), simulator.translated(remedy)));
    }
    if simulator.survives_slow_followers && !faults.has(Fault::Cut) {
        open.push(("slow followers".into(), "add cut to --faults".into()));
    }
    if simulator.survives(Part::BrokenLinks) && !faults.has(Fault::Cut) {
        open.push(("broken links".into(), "add cut to --faults".into()));
    }
    for part in Part::GRAY {
        let reason = simulator.excepted_parts[part as usize];
        open.extend(reason.map(|why| (part.name().into(), format!("excepted: {why}"))));
    }
    if simulator.is_responsive && !simulator.survives_gray_failures && nodes > 1 {
        let remedy = format!("claim {}", Call::SURVIVING_GRAY_FAILURES);
        open.push(("broken links, hung disks".into(), simulator.translated(remedy)));
    }
    if may_have_further_epochs(simulator) {
        let remedy = format!("if there are any, declare them by {}", Call::WITH_FENCING);
        open.push(("controller and broker epochs".into(), simulator.translated(remedy)));
    }
    let lacks_progress = simulator.has_writes && !simulator.is_responsive;
    if lacks_progress {
        open.push(("progress".into(), simulator.translated(format!("claim {}", Call::RESPONSIVE))));
    }
    let claims = [
        ("load", Call::SERVING_UNDER_LOAD, lacks_progress && !simulator.serves_under_load),
        ("failover", Call::FAILING_OVER, lacks_progress && !simulator.fails_over && nodes > 1),
        (
            "earlier requests",
            Call::ANSWERING_EVERY_REQUEST,
            simulator.is_responsive && !simulator.answers_every_request,
        ),
        (
            "one-way faults",
            Call::SURVIVING_ONE_WAY_FAULTS,
            simulator.is_responsive
                && !simulator.survives_one_way_faults
                && faults.has(Fault::Cut)
                && nodes > 1,
        ),
        (
            "slow followers",
            Call::SURVIVING_SLOW_FOLLOWERS,
            can_delay && !simulator.survives_slow_followers && nodes > 1,
        ),
        (
            "losses in turn",
            Call::LOSSES_IN_TURN,
            simulator.log.is_some() && !limits.is_empty() && !faults.has(Fault::LossesInTurn),
        ),
        (
            "clock resets",
            Call::CLOCK_RESET,
            simulator.drift().is_some() && !faults.has(Fault::ClockReset),
        ),
    ];
    let (names, calls): (Vec<_>, Vec<_>) =
        claims.iter().filter(|it| it.2).map(|it| (it.0, it.1.to_string())).unzip();
    if !names.is_empty() {
        open.push((names.join(", "), simulator.translated(format!("claim {}", calls.join(", ")))));
    }
    open
}

/// The options that have their default in every run of a search, although the user has not asked for that.
pub(crate) fn never_varied<N: Node>(model: &Nodes<N>) -> Option<(String, String)> {
    let varied = model.varied_parameters(&model.fixed);
    let mut options = varying::options::<N>();
    options.retain(|it| !model.fixed.contains(it.name()) && !varied.contains(&it.name()));
    if options.is_empty() {
        return None;
    }
    let names: Vec<_> = options.iter().map(|it| format!("--{}", it.option())).collect();
    let remedy = model.setup.translated(format!("give a value, or declare {}", Call::VARYING));
    Some(("options".into(), format!("never varied: {}; {remedy}", names.join(", "))))
}

/// The options with declared values, which an exploration leaves at their defaults.
pub(crate) fn varied_by_search<N: Node>(model: &Nodes<N>) -> Option<(String, String)> {
    let free =
        model.values.iter().filter(|(name, all)| all.len() > 1 && !model.fixed.contains(name));
    let names: Vec<_> = free.map(|(name, _)| format!("--{}", name.replace('_', "-"))).collect();
    let remedy = format!("`search` varies {}; here, give a value", names.join(", "));
    (!names.is_empty()).then(|| ("options".into(), remedy))
}

/// The faults that could hit the model's disks, but that it does not claim to survive.
pub(crate) fn unclaimed_disk_faults<N: Node>(model: &Nodes<N>) -> Option<(String, String)> {
    let setup = &model.setup;
    let damages_a_file = |fault| matches!(fault, Fault::TornWrite | Fault::Corruption);
    let is_possible = |fault: Fault| {
        let reasons_against = [
            size_of::<N::Disk>() == 0,
            fault.is(Attribute::InsideDisk) && model.factories.simulation.is_some(),
            damages_a_file(fault) && setup.is_hosted && setup.storage.files.is_some(),
            setup.declared.untested_faults.contains(&fault.name()),
            setup.declared.refused_faults.iter().any(|(name, _)| *name == fault.name()),
        ];
        !reasons_against.contains(&true)
    };
    let is_claimed = |fault| setup.faults.has(fault) || setup.declared_faults.has(fault);
    let of_disks = Fault::with(Attribute::HitsNodes).filter(|it| it.loses_data());
    let open = of_disks.filter(|&it| is_possible(it) && !is_claimed(it));
    let (with_function, plain): (Vec<_>, Vec<_>) = open.partition(|&it| damages_a_file(it));
    let mut parts = Vec::new();
    for (faults, remedy) in
        [(plain, "which --faults can add"), (with_function, "whose damage the model must describe")]
    {
        let names: Vec<_> = faults.into_iter().map(Fault::name).collect();
        if !names.is_empty() {
            parts.push(format!("{}, {remedy}", names.join(" and ")));
        }
    }
    (!parts.is_empty())
        .then(|| ("disk faults".into(), format!("not claimed: {}", parts.join("; "))))
}
