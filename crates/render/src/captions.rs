//! Texts about a whole run of nodes. A [`Picture`] cannot gain fields, so it keeps each as a kind without events.

use crate::Picture;
use highwater_base::text::lasting;
use highwater_engine::model::Checked;
use highwater_engine::panel::EventKind;
use highwater_engine::run::Failure;

/// The configuration without its defaults. Pages know these names too.
pub(super) const SETTINGS: &str = "settings";
/// How to declare that the first violation is intended.
pub(super) const ADVICE: &str = "advice";

impl Picture {
    pub(super) fn add_captions<M: Checked>(&mut self, model: &M, first: Option<&Failure>) {
        let defaults = model.headings_at_defaults();
        let settings = self.configuration.iter().filter(|(name, _)| !defaults.contains(name));
        let settings: Vec<_> = settings.map(|(name, value)| format!("{name} {value}")).collect();
        self.kinds.push(EventKind::new(SETTINGS, lasting(settings.join(", "))));
        if let Some(advice) = first.and_then(|it| model.advice(&it.violation.evidence)) {
            self.kinds.push(EventKind::new(ADVICE, lasting(advice)));
        }
    }

    pub(super) fn caption(&self, name: &str) -> Option<&'static str> {
        self.kinds.iter().find(|it| it.name == name).map(|it| it.words)
    }

    pub(super) fn has_nodes(&self) -> bool {
        self.caption(SETTINGS).is_some()
    }
}
