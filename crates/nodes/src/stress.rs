//! The claims that a whole cluster serves under load and after a failover, and the runs that test them.

use crate::setup::Setup;
use crate::world::Simulator;
use crate::{Fault, Node, Nodes};
use highwater_engine::model::{Parameter, Scope};

/// The name of the parameter.
pub(crate) const STRESS: &str = "stress";

/// What follows the recovery of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Stress {
    #[default]
    None,
    Load,
    LeaderDies,
    FollowerDies,
}

impl Stress {
    const ALL: [Self; 4] = [Self::None, Self::Load, Self::LeaderDies, Self::FollowerDies];
    const NAMES: [&'static str; 4] = ["none", "load", "leader-dies", "follower-dies"];

    /// The stress of a sequence. The first ones have each, so that even a short search tests the claims.
    pub fn of_sequence(setup: &Setup, index: u64) -> Self {
        // Primes, so that each strategy gets each stress. A program has few runs.
        let cycle = if setup.is_slow() { 23 } else { 67 };
        let drawn = Self::ALL.get((index % cycle).saturating_sub(1) as usize);
        drawn.copied().filter(|it| it.is_claimed(setup)).unwrap_or_default()
    }

    pub const fn is_claimed(self, setup: &Setup) -> bool {
        match self {
            Self::None => true,
            Self::Load => setup.serves_under_load,
            Self::LeaderDies | Self::FollowerDies => setup.fails_over,
        }
    }

    pub fn parameter<N: Node>() -> Parameter<Nodes<N>> {
        let parameter = Parameter::choice(
            STRESS,
            "What follows recovery: none, load, leader-dies or follower-dies",
            &Self::NAMES,
            |it: &Nodes<N>| Self::NAMES[it.setup.stress as usize],
            |it, name| {
                let named = Self::ALL.into_iter().find(|&it| Self::NAMES[it as usize] == name);
                it.setup.stress = named.unwrap_or_default();
            },
        );
        parameter.of(Scope::Drawn).usually("none").of_second_phase()
    }

    /// The recovery phase in pictures, if it is not the usual one.
    pub const fn phase_in_words(self) -> Option<&'static str> {
        Some(match self {
            Self::None => return None,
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

impl<N: Node> Nodes<N> {
    /// Adds clients, and claims that a whole cluster keeps up with a write in every tick, for longer than its timeouts:
    /// each write succeeds, and nobody leaves the ISR. A search tests that after the recovery of some runs.
    #[must_use]
    pub const fn serving_under_load(mut self) -> Self {
        self.setup.serves_under_load = true;
        self.with_clients()
    }

    /// Adds clients, and claims that a whole cluster serves again when its leader or a follower dies and stays down, if
    /// enough nodes are left. A search tests that after the recovery of some runs.
    #[must_use]
    pub const fn failing_over(mut self) -> Self {
        self.setup.fails_over = true;
        self.with_clients()
    }
}

/// The limits of losses that are below the size of the cluster, in words.
fn limits_of_losses(simulator: Simulator<'_>) -> Vec<String> {
    let (faults, nodes) = (simulator.faults, simulator.nodes);
    let together = simulator.most_lossy(Fault::PowerLoss).unwrap_or(nodes);
    let [power, disk] = [Fault::PowerLoss, Fault::LoseDisk].map(|it| faults.most(it, nodes));
    let mut limits = vec![(power, "power"), (disk, "a disk")];
    limits.retain(|&(most, _)| most > 0);
    let is_shared = together < nodes.min(power + disk);
    let shared: Vec<_> = limits.iter().map(|&(_, what)| what).collect();
    let shared = shared.join(" or ");
    limits.retain(|&(most, _)| most < if is_shared { together } else { nodes });
    limits.extend(is_shared.then_some((together, &*shared)));
    limits.iter().map(|(most, what)| format!("{most} of {nodes} nodes may lose {what}")).collect()
}

/// What a clean result leaves open, each with the reason or the remedy.
pub(crate) fn left_open(simulator: Simulator<'_>, is_search: bool) -> Vec<(String, String)> {
    let (faults, nodes, limits) = (simulator.faults, simulator.nodes, limits_of_losses(simulator));
    let mut open = Vec::new();
    if !limits.is_empty() {
        let when = if faults.has(Fault::LossesInTurn) { "at a time" } else { "in a whole run" };
        open.push(("further losses".into(), format!("{} {when}", limits.join(", and "))));
    }
    if !is_search {
        let remedy = "`search` tests it; here, give --stress";
        if simulator.serves_under_load && simulator.stress != Stress::Load {
            open.push(("load".into(), remedy.into()));
        }
        let of_failover = match simulator.stress {
            Stress::None | Stress::Load => remedy,
            Stress::LeaderDies => "of a follower, and wherever too few nodes would be left",
            Stress::FollowerDies => "of the leader, and wherever too few nodes would be left",
        };
        open.extend(simulator.fails_over.then(|| ("failover".into(), of_failover.into())));
        return open;
    }
    let claims = [
        ("load", "`.serving_under_load()`", simulator.has_writes && !simulator.serves_under_load),
        (
            "failover",
            "`.failing_over()`",
            simulator.has_writes && !simulator.fails_over && nodes > 1,
        ),
        (
            "losses in turn",
            "`Fault::LossesInTurn`",
            simulator.log.is_some() && !limits.is_empty() && !faults.has(Fault::LossesInTurn),
        ),
        (
            "clock resets",
            "`Fault::ClockReset`",
            simulator.drift().is_some() && !faults.has(Fault::ClockReset),
        ),
    ];
    let (names, calls): (Vec<_>, Vec<_>) =
        claims.iter().filter(|it| it.2).map(|it| (it.0, it.1)).unzip();
    if !names.is_empty() {
        open.push((names.join(", "), simulator.reworded(&format!("claim {}", calls.join(", ")))));
    }
    open
}
