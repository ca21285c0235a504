//! Facts about a whole run of nodes.

use crate::{Annotations, Picture};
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
        annotations: &Annotations<M>,
        configuration: &[(String, String)],
        first: Option<&Failure>,
        on_faults: Option<String>,
    ) -> Self {
        let defaults = (annotations.needless_headings)(model);
        let settings = configuration.iter().filter(|(name, _)| !defaults.contains(name));
        let settings: Vec<_> = settings.map(|(name, value)| format!("{name} {value}")).collect();
        let advice =
            first.map(|it| [(annotations.advice)(model, &it.violation.evidence), on_faults]);
        let advice: Vec<_> = advice.into_iter().flatten().flatten().collect();
        Self {
            settings: settings.join(", "),
            advice: (!advice.is_empty()).then(|| advice.join("\n")),
            counts_from_zero: annotations.counts_from_zero,
        }
    }
}

impl Picture {
    pub(super) const fn has_nodes(&self) -> bool {
        self.captions.is_some()
    }

    /// Each piece of advice.
    pub(super) fn advice(&self) -> impl Iterator<Item = &str> {
        self.captions.iter().flat_map(|it| &it.advice).flat_map(|it| it.lines())
    }
}
