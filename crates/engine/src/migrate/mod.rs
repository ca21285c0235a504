//! Turns the scenarios and checkpoints that earlier releases have stored into today's.
//!
//! This file lists what the models have gained. The other two apply that to a file as it is loaded.

mod checkpoint;
mod scenario;

pub(crate) use checkpoint::checkpoint;
pub(crate) use scenario::{implied_model, scenario};

use crate::model::{Model, Rule, Scope};
use serde_json::Value;

const ISR_DISTRIBUTED: &str = "isr:distributed";
const REVISION: &str = "revision";
const RECOVERY_REVISION: &str = "recovery_revision";
const CHECKS_REVISION: &str = "checks_revision";

/// The rules that `isr:distributed` has gained, each after its revision. A file lists only the rules that are off, so
/// a new rule that changes the protocol needs a new last row and revision.
const LATER_RULES: &[(u8, &str)] = &[
    (1, "keep-busy-followers"),
    (1, "fence-old-heartbeats"),
    (2, "drop-deaf-followers"),
    (2, "wait-for-catch-up"),
    (3, "judge-by-targets"),
    (4, "stop-when-deaf"),
    (4, "hand-over"),
    (4, "join-in-turn"),
];

/// The revision that files of `isr:distributed` get today.
pub const ISR_DISTRIBUTED_REVISION: u8 = LATER_RULES[LATER_RULES.len() - 1].0;

/// The value that gives the behaviour from before a model had this parameter.
fn earlier_value(today: &Today, parameter: &str) -> Option<Value> {
    match parameter {
        REVISION if today.has_revisions() => Some(0.into()),
        RECOVERY_REVISION | CHECKS_REVISION => Some(1.into()),
        "further_epochs" | "counts_restarts" => Some(false.into()),
        _ => None,
    }
}

/// What a model has today, without its type.
#[derive(Clone, Debug)]
pub(crate) struct Today {
    model: &'static str,
    parameters: Vec<Known>,
    rules: Vec<&'static str>,
}

/// A parameter.
#[derive(Clone, Debug)]
struct Known {
    name: &'static str,
    scope: Scope,
    usual: Option<Value>,
}

impl Today {
    pub(crate) fn of<M: Model>(model: &M) -> Self {
        let parameters = model.parameters().into_iter();
        let parameters =
            parameters.map(|it| Known { name: it.name(), scope: it.scope(), usual: it.usual });
        let rules = model.rules().iter().map(Rule::name).collect();
        Self { model: model.name(), parameters: parameters.collect(), rules }
    }

    /// The parameters that the model has gained, with their earlier values. They exist only in files.
    fn later_parameters(&self) -> impl Iterator<Item = (&'static str, Value)> {
        let of_files = self.parameters.iter().filter(|it| it.scope == Scope::Files);
        of_files.filter_map(|it| Some((it.name, earlier_value(self, it.name)?)))
    }

    fn has_revisions(&self) -> bool {
        self.model == ISR_DISTRIBUTED && self.parameters.iter().any(|it| it.name == REVISION)
    }

    /// The rules that this revision lacks. `None` if it is not an earlier one.
    fn rules_after(&self, revision: u64) -> Option<Vec<&'static str>> {
        let later = LATER_RULES.iter().filter(|(since, _)| u64::from(*since) > revision);
        let later: Vec<_> = later.map(|&(_, rule)| rule).collect();
        (self.has_revisions() && !later.is_empty()).then_some(later)
    }
}
