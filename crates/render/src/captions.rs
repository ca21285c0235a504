//! Facts about a whole run of nodes. A [`Picture`] cannot gain fields, so it keeps each as a kind without events.

use crate::Picture;
use highwater_base::text::lasting;
use highwater_engine::model::Checked;
use highwater_engine::panel::EventKind;
use highwater_engine::run::Failure;
use serde::Serialize;

/// All of them.
#[derive(Debug, Serialize)]
pub(super) struct Captions {
    settings: &'static str,
    advice: Option<&'static str>,
    counts_from_zero: bool,
}

/// A fact about a whole run.
#[derive(Clone, Copy)]
pub(super) enum Caption {
    /// The configuration without its defaults.
    Settings,
    /// How to declare that the first violation is intended.
    Advice,
    /// Offsets count from 0. It has no text.
    CountsFromZero,
}

impl Caption {
    /// The name of its kind. The prefix keeps it apart from a model's own events.
    const fn name(self) -> &'static str {
        match self {
            Self::Settings => "caption_settings",
            Self::Advice => "caption_advice",
            Self::CountsFromZero => "caption_counts_from_zero",
        }
    }
}

impl Picture {
    pub(super) fn add_captions<M: Checked>(&mut self, model: &M, first: Option<&Failure>) {
        let defaults = model.headings_at_defaults();
        let settings = self.configuration.iter().filter(|(name, _)| !defaults.contains(name));
        let settings: Vec<_> = settings.map(|(name, value)| format!("{name} {value}")).collect();
        self.kinds.push(EventKind::new(Caption::Settings.name(), lasting(settings.join(", "))));
        if model.counts_from_zero() {
            self.kinds.push(EventKind::new(Caption::CountsFromZero.name(), ""));
        }
        if let Some(advice) = first.and_then(|it| model.advice(&it.violation.evidence)) {
            self.kinds.push(EventKind::new(Caption::Advice.name(), lasting(advice)));
        }
    }

    pub(super) fn caption(&self, caption: Caption) -> Option<&'static str> {
        self.kinds.iter().find(|it| it.name == caption.name()).map(|it| it.words)
    }

    /// `None` unless the model has nodes.
    pub(super) fn captions(&self) -> Option<Captions> {
        Some(Captions {
            settings: self.caption(Caption::Settings)?,
            advice: self.caption(Caption::Advice),
            counts_from_zero: self.caption(Caption::CountsFromZero).is_some(),
        })
    }

    pub(super) fn has_nodes(&self) -> bool {
        self.caption(Caption::Settings).is_some()
    }
}
