//! The built-in invariants that apply to a model.

use crate::checks::common::{COMMON, RECOVERY};
use crate::checks::own::{self, APPLIED_STATE, ELECTABLE, LEADER_WRITES, LINEARIZABLE, WEAK_READS};
use crate::claims::{Part, Spec};
use crate::interface::step;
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
fn asked_for(spec: Spec<'_>) -> impl Iterator<Item = (PropertyId, Option<&'static str>)> {
    let is = |one: &PropertyId, other: PropertyId| one.index() == other.index();
    let asked = ALL.iter().copied().filter(move |property| {
        spec.log.is_some()
            && (spec.claims.state_machine.is_some() || !is(property, APPLIED_STATE))
            && (spec.electable.is_some() || !is(property, ELECTABLE))
            && (spec.weak.has(step::LEADER_WRITE) || !is(property, LEADER_WRITES))
            && (spec.weak.has_reads() || !is(property, WEAK_READS))
            || spec.claims.is_linearizable && is(property, LINEARIZABLE)
            || spec.has_writes && is(property, RECOVERY)
    });
    asked.map(move |invariant| {
        let needs_reads =
            is(&invariant, PropertyId::LinearizableReadBelowHw) || is(&invariant, LINEARIZABLE);
        let excepted =
            spec.claims.excepted.iter().find(|(it, _)| is(it, invariant)).map(|&(_, why)| why);
        (
            invariant,
            excepted.or((needs_reads && !spec.has_reads).then_some("the protocol has no reads")),
        )
    })
}

pub(crate) fn properties(spec: Spec<'_>) -> impl Iterator<Item = PropertyId> {
    asked_for(spec)
        .filter_map(|(invariant, why_not)| why_not.is_none().then_some(invariant))
        .chain(spec.declared.properties())
}

pub(super) fn selection(spec: Spec<'_>) -> Selection {
    properties(spec).fold(Selection::NONE, Selection::with)
}

/// The invariants, and the parts of them, that are not checked.
pub(crate) fn left_out(spec: Spec<'_>) -> Vec<Gap> {
    let whole =
        asked_for(spec).filter_map(|(invariant, why_not)| Some((invariant.name(), why_not?)));
    let parts = Part::NAMES.into_iter().zip(spec.claims.excepted_parts);
    let hides_assignment = spec.controller.is_some()
        && spec.assignment.is_none()
        && selection(spec).contains(PropertyId::StaleEpochRejection);
    let how = if spec.is_hosted {
        "show its epoch, leader and ISR by `Assigning`, or the claim `assignment`"
    } else {
        "show its epoch, leader and ISR by `impl Assigning` and `.with_assignment`"
    };
    let controller = hides_assignment
        .then(|| Cause::NotChecked.gap("stale-epoch-rejection at the controller").because(how));
    let is_off = spec.claims.declares_fencing.is_some() && spec.claims.fencing.is_none();
    let further = is_off.then(|| {
        let how = r#"saved without these checks; a scenario gets them by "further_epochs": true"#;
        Cause::NotChecked.gap("further epochs").because(how)
    });
    let later = (spec.log.is_some() && !spec.claims.has_latest_checks()).then(|| {
        let how = r#"saved without these checks; a scenario gets them by "checks_revision": 2"#;
        Cause::NotChecked.gap("agreement at rest and late effects").because(how)
    });
    // Only a search draws gray failures, and it names those that are excepted.
    let parts = parts.filter(|(name, _)| !Part::GRAY.map(Part::name).contains(name));
    let parts = parts.filter_map(|(name, why)| Some((name, why?)));
    let excepted =
        whole.chain(parts).map(|(name, why)| Cause::NotApplicable.gap(name).because(why));
    excepted.chain(controller).chain(further).map(Gap::listed).chain(later).collect()
}
