//! The parameters that only some models of nodes have: `--stress`, and those that only files set.

use crate::claims::stress::{STRESS, Stress};
use crate::claims::{Claims, Revision};
use crate::{Node, Nodes};
use highwater_engine::model::{Parameter, Scope};
use serde_json::Value;

const HELP: &str = "End each run with this liveness test: none, responsive, events and clients as in leader-down,lone-read, \
    or load, leader-dies or follower-dies";

/// `None` unless the model has a claim that needs it.
pub(super) fn stress<N: Node>(claims: &Claims) -> Option<Parameter<Nodes<N>>> {
    let parameter = if claims.is_responsive {
        Parameter::new(
            STRESS,
            HELP,
            |model: &Nodes<N>| match model.claims.stress() {
                Stress::Plan(plan) => plan.to_string().into(),
                stress => stress.name().into(),
            },
            |model, value| {
                let text = value.as_str().ok_or("give a text, as in leader-down,lone-read")?;
                model.set_stress(Stress::parse(text)?);
                Ok(())
            },
        )
    } else if claims.serves_under_load || claims.fails_over {
        Parameter::choice(
            STRESS,
            HELP,
            &Stress::NAMES,
            |it: &Nodes<N>| it.claims.stress().name(),
            |it, name| it.set_stress(Stress::parse(name).unwrap_or_default()),
        )
    } else {
        return None;
    };
    Some(parameter.of(Scope::Drawn).usually("none").of_second_phase())
}

pub(super) fn recovery_revision<N: Node>() -> Parameter<Nodes<N>> {
    let parameter = Parameter::new(
        "recovery_revision",
        "Revision of the recovery check",
        |model: &Nodes<N>| (model.claims.recovery_revision as u8).into(),
        |model, value| revision(value).map(|it| model.claims.recovery_revision = it),
    );
    parameter
        .of(Scope::Files)
        .renewed()
        .quiet()
        .usually(Revision::default() as u8)
        .shaping_recovery()
}

/// Keeps later checks from coming before the violation that a finding expects.
pub(super) fn checks_revision<N: Node>() -> Parameter<Nodes<N>> {
    let parameter = Parameter::new(
        "checks_revision",
        "Revision of the checks of a log",
        |model: &Nodes<N>| (model.claims.checks_revision as u8).into(),
        |model, value| revision(value).map(|it| model.claims.checks_revision = it),
    );
    parameter.of(Scope::Files).renewed().quiet()
}

fn revision(value: &Value) -> Result<Revision, String> {
    match value.as_u64() {
        Some(1) => Ok(Revision::First),
        Some(2) => Ok(Revision::Second),
        _ => Err(format!("{value} is unknown; give 1 or 2, or upgrade highwater")),
    }
}

/// Lets a scenario turn these checks off, so that none of them comes before the violation that it expects.
pub(super) fn further_epochs<N: Node>() -> Parameter<Nodes<N>> {
    let parameter = Parameter::new(
        "further_epochs",
        "Whether the controller epoch and the broker epochs are checked",
        |model: &Nodes<N>| model.claims.fencing.is_some().into(),
        |model, value| {
            let is_on = value.as_bool().ok_or("give true or false")?;
            model.claims.fencing = model.claims.declares_fencing.filter(|_| is_on);
            Ok(())
        },
    );
    parameter.of(Scope::Files).renewed().quiet()
}

/// Programs derive random numbers from their count of restarts. Messages may contain them, so even a regression
/// test keeps its value.
pub(super) fn restarts<N: Node>() -> Parameter<Nodes<N>> {
    let parameter = Parameter::new(
        "counts_restarts",
        "Whether a restarted node gets new random numbers",
        |model: &Nodes<N>| model.setup.counts_restarts.into(),
        |model, value| {
            model.setup.counts_restarts = value.as_bool().ok_or("give true or false")?;
            Ok(())
        },
    );
    parameter.of(Scope::Files).quiet()
}
