//! The faults that runs have, and those that they could have.

use super::{Risk, Topic, limits};
use crate::api::call::Call;
use crate::api::faults::{Attribute, Faults};
use crate::world::setup::Setup;
use crate::{Fault, Limit, Node, Nodes};
use highwater_engine::test_scope::Gap;

/// A fault in words, and the risk of leaving it out.
const fn described(fault: Fault) -> (&'static str, Risk) {
    match fault {
        Fault::Drop => ("lost messages", Risk::High),
        Fault::Duplicate => ("duplicated messages", Risk::High),
        Fault::Reorder => ("reordered messages", Risk::High),
        Fault::Cut => ("partitions", Risk::High),
        Fault::Pause => ("pauses", Risk::High),
        Fault::Crash => ("crashes", Risk::High),
        Fault::PowerLoss => ("power losses", Risk::High),
        Fault::Controller => ("failures of the controller", Risk::High),
        Fault::LoseDisk => ("lost disks", Risk::Medium),
        Fault::IoError => ("I/O errors", Risk::Low),
        Fault::TornWrite => ("torn writes", Risk::Low),
        Fault::Corruption => ("corrupted disks", Risk::Low),
        Fault::LossesInTurn => ("losses in turn", Risk::Low),
        Fault::ClockReset => ("clock resets", Risk::Low),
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
    let simulator = model.simulator();
    match fault {
        Fault::Controller => simulator.controller.is_some(),
        Fault::ClockReset => simulator.drift().is_some(),
        Fault::LossesInTurn => simulator.log.is_some() && !limits::of_losses(simulator).is_empty(),
        Fault::Cut => simulator.hosts() > 1,
        _ => !fault.loses_data() || size_of::<N::Disk>() > 0,
    }
}

/// Why no option or declaration can make the fault reach the nodes, if so.
fn obstacle<N: Node>(model: &Nodes<N>, fault: Fault) -> Option<&'static str> {
    let setup = &model.setup;
    if fault.is(Attribute::InsideDisk) && model.factories.simulation.is_some() {
        Some("a simulation hides its disks")
    } else if damage_of(fault).is_some() && setup.is_hosted && setup.storage.files.is_some() {
        Some("the disk has two files")
    } else if setup.declared.untested_faults.contains(&fault.name()) {
        Some("they do not reach the code")
    } else {
        let mut refused = setup.declared.refused_faults.iter();
        refused.find(|(name, _)| *name == fault.name()).map(|&(_, why)| why)
    }
}

/// The faults that can happen, in words.
pub(super) fn tried<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let can_happen = |&fault: &Fault| {
        model.setup.faults.has(fault)
            && has_target(model, fault)
            && obstacle(model, fault).is_none()
    };
    Fault::all().filter(can_happen).map(|it| described(it).0.into()).collect()
}

/// The faults that could hit the model, but cannot happen. The usual ones share a gap.
pub(super) fn gaps<N: Node>(model: &Nodes<N>) -> Vec<(Risk, Gap)> {
    let setup = &model.setup;
    let mut gaps = Vec::new();
    let mut usual = Vec::new();
    for fault in Fault::all().filter(|&it| !setup.faults.has(it) && has_target(model, it)) {
        let (words, risk) = described(fault);
        let undescribed = damage_of(fault).filter(|_| !setup.declared_faults.has(fault));
        if let Some(why) = obstacle(model, fault) {
            gaps.push((Risk::Low, Gap::new(words).because(why)));
        } else if let Some(call) = undescribed {
            gaps.push((risk, Gap::new(words).closed_by(setup.translated(call.to_string()))));
        } else if fault.is(Attribute::Usual) {
            usual.push(fault);
        } else {
            gaps.push((risk, Gap::new(words).closed_by(option_adding(setup, &[fault]))));
        }
    }
    if !usual.is_empty() {
        let words: Vec<_> = usual.iter().map(|&it| described(it).0).collect();
        gaps.push((Risk::High, Gap::new(words.join(", ")).closed_by(option_adding(setup, &usual))));
    }
    gaps
}

/// The option `--faults` that adds these to the present ones.
fn option_adding(setup: &Setup, faults: &[Fault]) -> String {
    let mut added = Faults::NONE;
    let mut add = |fault: Fault| {
        let limit = match setup.declared_faults.limit(fault) {
            declared if setup.declared_faults.has(fault) => declared,
            // No protocol survives the loss of all disks.
            _ if fault.loses_data() && !fault.is(Attribute::Usual) => Limit::AtMost(1),
            _ => Limit::All,
        };
        added.set(fault, limit).expect("only faults of nodes get a limit");
    };
    faults.iter().copied().for_each(&mut add);
    if faults == [Fault::Controller] && !setup.faults.any(Attribute::HitsController) {
        add(Fault::Crash);
    }
    if setup.faults == setup.declared_faults {
        format!("--faults +{added}")
    } else if setup.faults == Faults::NONE {
        format!("--faults {added}")
    } else {
        format!("--faults {},{added}", setup.faults)
    }
}

/// The faults that could hit the model's disks, but that it does not claim to survive.
pub(super) fn topic<N: Node>(model: &Nodes<N>) -> Option<Topic> {
    let setup = &model.setup;
    let is_possible = |fault| has_target(model, fault) && obstacle(model, fault).is_none();
    let is_claimed = |fault| setup.faults.has(fault) || setup.declared_faults.has(fault);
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
