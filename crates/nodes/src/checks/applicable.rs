//! The built-in invariants that apply to a model.

use crate::checks::common::{COMMON, RECOVERY};
use crate::checks::own::{self, APPLIED_STATE, ELECTABLE, LEADER_WRITES, LINEARIZABLE, WEAK_READS};
use crate::interface::step;
use crate::world::setup::{Part, Setup};
use highwater_engine::result::{Cause, Gap};
use highwater_invariants::{PropertyId, Selection};
use std::sync::LazyLock;

/// All of them, in the order of reports: first those with a lower number than `recovery`.
static ALL: LazyLock<Vec<PropertyId>> = LazyLock::new(|| {
    let mut all: Vec<_> = COMMON.all().chain(own::ALL).collect();
    all.sort_by_key(|it| it.index().cmp(&RECOVERY.index()));
    all
});

/// The built-in invariant with this name.
pub(crate) fn named(name: &str) -> Option<PropertyId> {
    ALL.iter().copied().find(|invariant| invariant.name() == name)
}

/// The invariants that a model has asked for, each with the reason why it cannot apply, if there is one.
fn asked_for(setup: &Setup) -> impl Iterator<Item = (PropertyId, Option<&'static str>)> {
    let is = |one: &PropertyId, other: PropertyId| one.index() == other.index();
    let asked = ALL.iter().copied().filter(move |property| {
        setup.log.is_some()
            && (setup.state_machine.is_some() || !is(property, APPLIED_STATE))
            && (setup.electable.is_some() || !is(property, ELECTABLE))
            && (setup.weak.has(step::LEADER_WRITE) || !is(property, LEADER_WRITES))
            && (setup.weak.has_reads() || !is(property, WEAK_READS))
            || setup.is_linearizable && is(property, LINEARIZABLE)
            || setup.has_writes && is(property, RECOVERY)
    });
    asked.map(move |invariant| {
        let needs_reads =
            is(&invariant, PropertyId::LinearizableReadBelowHw) || is(&invariant, LINEARIZABLE);
        let excepted = setup.excepted.iter().find(|(it, _)| is(it, invariant)).map(|&(_, why)| why);
        (
            invariant,
            excepted.or((needs_reads && !setup.has_reads).then_some("the protocol has no reads")),
        )
    })
}

pub(crate) fn properties(setup: &Setup) -> impl Iterator<Item = PropertyId> {
    asked_for(setup)
        .filter_map(|(invariant, why_not)| why_not.is_none().then_some(invariant))
        .chain(setup.declared.properties())
}

pub(super) fn selection(setup: &Setup) -> Selection {
    properties(setup).fold(Selection::NONE, Selection::with)
}

/// The invariants, and the parts of them, that are not checked.
pub(crate) fn left_out(setup: &Setup) -> Vec<Gap> {
    let whole =
        asked_for(setup).filter_map(|(invariant, why_not)| Some((invariant.name(), why_not?)));
    let parts = Part::NAMES.into_iter().zip(setup.excepted_parts);
    let hides_assignment = setup.controller.is_some()
        && setup.assignment.is_none()
        && selection(setup).contains(PropertyId::StaleEpochRejection);
    let how = if setup.is_hosted {
        "show its epoch, leader and ISR by `Assigning`, or the claim `assignment`"
    } else {
        "show its epoch, leader and ISR by `impl Assigning` and `.with_assignment`"
    };
    let controller = hides_assignment
        .then(|| Cause::NotChecked.gap("stale-epoch-rejection at the controller").because(how));
    let is_off = setup.declares_fencing.is_some() && setup.fencing.is_none();
    let further = is_off.then(|| {
        let how = r#"saved without these checks; a scenario gets them by "further_epochs": true"#;
        Cause::NotChecked.gap("further epochs").because(how)
    });
    // Only a search draws gray failures, and it names those that are excepted.
    let parts = parts.filter(|(name, _)| !Part::GRAY.map(Part::name).contains(name));
    let parts = parts.filter_map(|(name, why)| Some((name, why?)));
    let excepted =
        whole.chain(parts).map(|(name, why)| Cause::NotApplicable.gap(name).because(why));
    excepted.chain(controller).chain(further).map(Gap::listed).collect()
}
