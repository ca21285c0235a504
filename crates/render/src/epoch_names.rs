//! The protocol's own names for the epochs of a run.

use crate::{LogEntry, Picture};
use highwater_engine::panel::Epochs;
use serde::Serialize;
use std::collections::BTreeMap;

/// The words of a protocol that does not write `epoch 2`.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct EpochNames {
    /// Its word for an epoch, such as `term`.
    word: &'static str,
    /// The names of the epochs that occur in the run.
    names: BTreeMap<i64, String>,
}

impl EpochNames {
    /// The names of these epochs; `None` if all are written as usual.
    pub(crate) fn of(epochs: Epochs, used: impl IntoIterator<Item = i64>) -> Option<Self> {
        let named = used.into_iter().filter_map(|it| Some((it, epochs.own_name(it)?)));
        let names: BTreeMap<_, _> = named.collect();
        (!names.is_empty()).then_some(Self { word: epochs.word, names })
    }
}

impl Picture {
    /// The word for an epoch, and the name of this one.
    pub(crate) fn epoch_in_words(&self, epoch: i64) -> (&'static str, String) {
        let own =
            self.epochs.as_ref().and_then(|it| Some((it.word, it.names.get(&epoch)?.clone())));
        own.unwrap_or_else(|| (Epochs::USUAL_WORD, epoch.to_string()))
    }

    /// The content of an entry and its epoch, as in `v1@2`.
    pub(crate) fn entry_in_words(&self, entry: &LogEntry) -> String {
        if entry.is_compacted() {
            return entry.text.clone();
        }
        format!("{}@{}", entry.text, self.epoch_in_words(entry.epoch).1)
    }
}
