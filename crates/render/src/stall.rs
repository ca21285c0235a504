//! The data of a stall. A [`Picture`] keeps it as the texts of events, as released programs expect.

use crate::{Event, Picture};
use highwater_engine::panel::{EventKind, Value};
use highwater_engine::vocabulary::events::{STALL_LOOKS, STALL_PLOT, STALL_SUMMARY};
use serde::Serialize;
use serde_json::value::RawValue;

#[derive(Debug, Serialize)]
pub(super) struct Stall<'p> {
    /// What has happened in the recovery.
    summary: &'p str,
    plot: &'p RawValue,
    /// The looks of all actors, for each event of the kind [`STALL_LOOKS`].
    looks: Vec<&'p RawValue>,
}

impl Picture {
    /// The texts of a step's events of one kind.
    pub(super) fn texts_in(&self, step: usize, kind: &EventKind) -> impl Iterator<Item = &str> {
        let events = self.steps.get(step).into_iter().flat_map(|it| &it.events);
        events.filter(move |it| self.kind_of(it) == kind).filter_map(|it| match &it.values[..] {
            [Value::Text(text)] => Some(text.as_str()),
            _ => None,
        })
    }

    /// `None` unless the run ends with a stall.
    pub(super) fn stall(&self) -> Option<Stall<'_>> {
        let last = self.steps.len().checked_sub(1)?;
        let json = |kind| self.texts_in(last, kind).filter_map(|it| serde_json::from_str(it).ok());
        Some(Stall {
            summary: self.texts_in(last, &STALL_SUMMARY).next()?,
            plot: json(&STALL_PLOT).next()?,
            looks: json(&STALL_LOOKS).collect(),
        })
    }

    /// The picture without the texts that [`Stall`] has. Their events stay, because arrivals refer to events by number.
    pub(super) fn without_stall(&self) -> Self {
        let is_data =
            |it: &Event| [STALL_SUMMARY, STALL_PLOT, STALL_LOOKS].contains(self.kind_of(it));
        let mut picture = self.clone();
        let events = picture.steps.last_mut().into_iter().flat_map(|it| &mut it.events);
        events.filter(|it| is_data(it)).for_each(|it| it.values.clear());
        picture
    }
}
