//! A registered model, whose type commands do not know.

use highwater_engine::model::{Model, flaw};
use highwater_engine::scenario::{Heading, ScenarioFile};
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use std::ops::Deref;

/// A scenario file of any model.
pub(crate) type AnyScenario = ScenarioFile<AnyModel>;

/// A model of any type, with its metadata.
pub(crate) struct AnyRegistration(pub(crate) Registration<AnyModel>);

impl Deref for AnyRegistration {
    type Target = Registration<AnyModel>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl AnyRegistration {
    pub(crate) fn name(&self) -> &'static str {
        self.model.name()
    }

    /// The name of its family. Models of one family have the same options.
    pub(crate) fn family(&self) -> String {
        match self.family {
            "" => format!("the model {}", self.name()),
            family => family.to_owned(),
        }
    }

    /// The first error in the definition of the model, if there is one.
    pub(crate) fn flaw(&self) -> Option<String> {
        flaw(&self.model).or_else(|| {
            let unknown = self.sequences.unknown_among(self.model.facts().kinds)?;
            Some(format!(
                "a profile has a weight for {unknown:?}, which is not an operation of the model"
            ))
        })
    }

    pub(crate) fn has_rules(&self) -> bool {
        self.model.rules().iter().any(|rule| rule.is_on(&self.strict).is_some())
    }

    /// Whether it has liveness properties.
    pub(crate) fn has_liveness(&self) -> bool {
        self.living.is_some()
    }

    /// The default bounds of an exploration; empty for no bounds.
    pub(crate) fn usual_bounds(&self) -> &'static str {
        self.model.facts().usual_bounds
    }

    /// Whether a file with this heading is one of its scenarios.
    pub(crate) fn has_written(&self, heading: &Heading) -> bool {
        heading.model.as_ref().is_some_and(|model| model == self.name())
    }
}
