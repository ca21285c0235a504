//! Facts about a whole run of nodes.

use crate::Picture;
use highwater_engine::model::Checked;
use highwater_engine::run::Failure;
use serde::Serialize;

#[derive(Clone, Debug, Serialize)]
pub(crate) struct Captions {
    /// The configuration without its defaults.
    pub settings: String,
    /// How to declare that the first violation is intended.
    pub advice: Option<String>,
    /// Whether offsets count from 0.
    pub counts_from_zero: bool,
}

impl Captions {
    pub(crate) fn of<M: Checked>(
        model: &M,
        configuration: &[(String, String)],
        first: Option<&Failure>,
    ) -> Self {
        let defaults = model.headings_at_defaults();
        let settings = configuration.iter().filter(|(name, _)| !defaults.contains(name));
        let settings: Vec<_> = settings.map(|(name, value)| format!("{name} {value}")).collect();
        Self {
            settings: settings.join(", "),
            advice: first.and_then(|it| model.advice(&it.violation.evidence)),
            counts_from_zero: model.counts_from_zero(),
        }
    }
}

impl Picture {
    pub(super) const fn has_nodes(&self) -> bool {
        self.captions.is_some()
    }

    pub(super) fn advice(&self) -> Option<&str> {
        self.captions.as_ref()?.advice.as_deref()
    }
}
