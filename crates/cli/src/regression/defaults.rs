//! A finding in a cluster of the default size. Code may derive its quorum from that size, and so be right at another.

use crate::lab::Lab;
use crate::lab::any::AnyScenario;
use crate::lab::rules::{RuleOptions, Rules, VARIANT};
use highwater_engine::model::{Model, Scope};
use highwater_engine::run::Scenario;
use highwater_registry::any::AnyModel;
use serde_json::Value;
use std::path::Path;

pub(super) struct AtDefaults {
    pub nodes: u64,
    /// It has the defaults of all options and faults too, because the saved ones may suit only the saved size.
    pub scenario: Scenario<AnyModel>,
}

impl AtDefaults {
    /// `None` if `file`, which is parsed from `text`, has the default size.
    pub(super) fn of(
        lab: &Lab,
        (path, text): (&Path, &str),
        options: &RuleOptions,
        file: &AnyScenario,
    ) -> Option<Self> {
        let saved = &file.scenario.model;
        let saved_nodes = nodes_of(saved)?;
        let mut json: Value = text.parse().ok()?;
        let given = json.get_mut("parameters")?.as_object_mut()?;
        for parameter in saved.parameters() {
            if parameter.scope() == Scope::Model && parameter.name() != VARIANT {
                given.remove(parameter.name());
            }
        }
        // The number of an initial state depends on the size.
        json.as_object_mut()?.remove("start");
        let scenario = options
            .parse(lab, path, json.to_string().as_bytes(), Rules::OfProgram)
            .ok()?
            .file
            .scenario;
        let nodes = nodes_of(&scenario.model).filter(|&it| it != saved_nodes)?;
        Some(Self { nodes, scenario })
    }
}

fn nodes_of(model: &AnyModel) -> Option<u64> {
    model.facts().has_nodes.then_some(())?;
    model.parameters().into_iter().find(|it| it.name() == "nodes")?.get(model).as_u64()
}
