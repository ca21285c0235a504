//! What pictures of nodes show besides events.

use crate::api::ghost::Ghost;
use crate::progress::report;
use crate::world::setup::Setup;
use crate::{Node, Nodes, Step, checks};
use highwater_engine::model::Parameter;
use highwater_invariants::Evidence;
use highwater_render::{Annotations, Remarks};

pub(super) fn annotations<N: Node>(model: &Nodes<N>) -> Annotations<Nodes<N>> {
    Annotations::<Nodes<N>> {
        actor_states: |_, cluster| cluster.world.hosts.iter().map(|host| host.fields()).collect(),
        tell_stall: |model, cluster, story| report::tell(model.spec(), &cluster.world, story),
        with_wrong_clocks,
        remarks,
        advice,
        needless_headings,
        counts_from_zero: model.setup.declared.counts_from_zero,
    }
}

fn with_wrong_clocks<N: Node>(model: &Nodes<N>, steps: &[Step]) -> Vec<Nodes<N>> {
    // Real code and programs get their time in other ways too.
    let is_plain = !model.setup.is_hosted && !model.setup.replica.is_replayed;
    let is_timed = steps.iter().any(|it| matches!(it, Step::Wait { .. } | Step::Drift { .. }));
    if !is_plain || is_timed || model.simulator().drift().is_none() {
        return Vec::new();
    }
    let with = |clock_factor| Nodes {
        setup: Setup { clock_factor, ..model.setup.clone() },
        ..model.clone()
    };
    vec![with(0), with(1000)]
}

fn remarks<N: Node>(model: &Nodes<N>, Ghost { checks, unjudged, .. }: &Ghost<N>) -> Remarks {
    let advice = checks::on_controller(model.spec()).filter(|_| checks.has_hit_controller);
    Remarks { unjudged: unjudged.gaps(model.spec()), advice }
}

pub(super) fn advice<N: Node>(model: &Nodes<N>, evidence: &Evidence) -> Option<String> {
    checks::hint(model.spec(), evidence)
}

fn needless_headings<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let usual = model.at_defaults();
    let mut all = Nodes::<N>::common_parameters();
    all.retain(|it| match it.name() {
        "nodes" | "min_insync" => false,
        // The title names these rules.
        "with" => true,
        _ => it.get(model) == it.get(&usual),
    });
    all.iter().map(Parameter::heading).collect()
}
