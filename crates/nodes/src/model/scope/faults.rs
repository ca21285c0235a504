//! The faults that runs have, and those that they could have.

use super::{Risk, Topic, claims, limits, undeclared};
use crate::claims::Spec;
use crate::interface::call::Call;
use crate::interface::faults::{Attribute, Faults};
use crate::{Fault, Limit, Node, Nodes};
use highwater_engine::result::{Cause, Gap};

/// The risk of leaving a fault out.
const fn risk_of(fault: Fault) -> Risk {
    match fault {
        _ if fault.is(Attribute::Usual) => Risk::High,
        Fault::Controller => Risk::High,
        Fault::LoseDisk => Risk::Medium,
        _ => Risk::Low,
    }
}

/// The call that describes the damage of a fault, if it needs one.
const fn damage_of(fault: Fault) -> Option<Call> {
    match fault {
        Fault::TornWrite => Some(Call::WITH_TORN_WRITES),
        Fault::Corruption => Some(Call::WITH_CORRUPTION),
        _ => None,
    }
}

/// Whether the model has a part that the fault could hit.
fn has_target<N: Node>(model: &Nodes<N>, fault: Fault) -> bool {
    let spec = model.spec();
    match fault {
        Fault::Controller => spec.controller.is_some(),
        Fault::ClockReset => spec.simulator.drift().is_some(),
        Fault::LossesInTurn => spec.log.is_some() && !limits::of_losses(spec).is_empty(),
        Fault::Cut => spec.hosts() > 1,
        _ => !fault.loses_data() || size_of::<N::Disk>() > 0,
    }
}

/// Why no option or declaration can make the fault reach the nodes, if so.
fn obstacle<N: Node>(model: &Nodes<N>, fault: Fault) -> Option<&'static str> {
    let spec = model.spec();
    if fault.is(Attribute::InsideDisk) && model.factories.simulation.is_some() {
        Some("a simulation hides its disks")
    } else if damage_of(fault).is_some() && spec.is_hosted && spec.storage.files.is_some() {
        Some("the disk has two files")
    } else if spec.declared.untested_faults.contains(&fault.name()) {
        Some("they do not reach the code")
    } else {
        let mut refused = spec.declared.refused_faults.iter();
        refused.find(|(name, _)| *name == fault.name()).map(|&(_, why)| why)
    }
}

/// The faults that can happen, in words.
pub(super) fn possible<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let can_happen = |&fault: &Fault| {
        model.setup.faults.has(fault)
            && has_target(model, fault)
            && obstacle(model, fault).is_none()
    };
    Fault::all().filter(can_happen).map(|it| it.in_words().into()).collect()
}

/// The faults that could hit the model, but cannot happen. The usual ones share a gap.
pub(super) fn gaps<N: Node>(model: &Nodes<N>, is_search: bool) -> Vec<(Risk, Gap)> {
    let spec = model.spec();
    let topic_of = |fault: &Fault| match fault {
        _ if !is_search => None,
        Fault::LossesInTurn | Fault::ClockReset => claims::joined_topic(model.spec()),
        _ => disk_topic(model).filter(|_| fault.loses_data()),
    };
    let mut gaps = Vec::new();
    let mut usual = Vec::new();
    for fault in Fault::all().filter(|&it| !spec.faults.has(it) && has_target(model, it)) {
        let (words, risk) = (fault.in_words(), risk_of(fault));
        let undescribed = damage_of(fault).filter(|_| !spec.claims.declared_faults.has(fault));
        let (risk, gap) = if let Some(why) = obstacle(model, fault) {
            (Risk::Low, Cause::NotChecked.gap(words).because(why))
        } else if let Some(call) = undescribed {
            (risk, undeclared(spec, words, spec.spelled(call).to_owned()))
        } else if fault.is(Attribute::Usual) {
            usual.push(fault);
            continue;
        } else {
            (risk, Cause::NotChecked.gap(words).closed_by(option_adding(spec, &[fault])))
        };
        gaps.push((risk, Gap { topic: topic_of(&fault), ..gap }));
    }
    let words: Vec<_> = usual.iter().map(|it| it.in_words()).collect();
    if let Some(gap) = Cause::NotChecked.gap_of(&words) {
        let topic = usual.iter().find_map(topic_of);
        gaps.push((Risk::High, Gap { topic, ..gap.closed_by(option_adding(spec, &usual)) }));
    }
    gaps
}

/// The option `--faults` that adds these to the present ones.
fn option_adding(spec: Spec<'_>, faults: &[Fault]) -> String {
    let mut added = Faults::NONE;
    let mut add = |fault: Fault| {
        let limit = match spec.claims.declared_faults.limit(fault) {
            declared if spec.claims.declared_faults.has(fault) => declared,
            // No protocol survives the loss of all disks.
            _ if fault.loses_data() && !fault.is(Attribute::Usual) => Limit::AtMost(1),
            _ => Limit::All,
        };
        added.set(fault, limit).expect("only faults of nodes get a limit");
    };
    faults.iter().copied().for_each(&mut add);
    if faults == [Fault::Controller] && !spec.faults.any(Attribute::HitsController) {
        add(Fault::Crash);
    }
    format!("--faults +{added}")
}

/// The faults that could hit the model's disks, but that it does not claim to survive.
fn disk_topic<N: Node>(model: &Nodes<N>) -> Option<Topic> {
    let spec = model.spec();
    let is_possible = |fault| has_target(model, fault) && obstacle(model, fault).is_none();
    let is_claimed = |fault| spec.faults.has(fault) || spec.claims.declared_faults.has(fault);
    let open = Fault::all().filter(|&it| it.loses_data() && is_possible(it) && !is_claimed(it));
    let (with_function, plain): (Vec<_>, Vec<_>) = open.partition(|&it| damage_of(it).is_some());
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
