//! Fields of steps in files and texts, where the default would be noisy.

use crate::Id;
use highwater_base::text::counted;
use highwater_engine::model::BadOperation;
use highwater_engine::model::rows::{FromJson, Supplies, ToJson, ToWords, Visits};
use std::borrow::Cow;

/// Spells a choice: files and texts omit 0.
#[derive(Clone, Copy, Debug)]
pub struct Choice;

impl<N> Visits<u8, Choice> for ToJson<N> {
    fn visit(&mut self, field: &'static str, &choice: &u8) {
        if choice > 0 {
            self.put(field, choice);
        }
    }
}

impl<N> Visits<u8, Choice> for ToWords<N> {
    fn visit(&mut self, field: &'static str, &choice: &u8) {
        self.put(field, if choice > 0 { format!(" (choice {choice})") } else { String::new() });
    }
}

impl<N> Supplies<u8, Choice> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<u8, BadOperation> {
        <Self as Supplies<Option<u8>>>::supply(self, field).map(Option::unwrap_or_default)
    }
}

/// Spells an action, its peer, and the steps of a warm start: texts have no quotes, and files omit what is absent.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bare;

impl<N> Visits<Cow<'static, str>, Bare> for ToJson<N> {
    fn visit(&mut self, field: &'static str, name: &Cow<'static, str>) {
        self.put(field, &**name);
    }
}

impl<N> Visits<Cow<'static, str>, Bare> for ToWords<N> {
    fn visit(&mut self, field: &'static str, name: &Cow<'static, str>) {
        self.put(field, name.escape_debug());
    }
}

impl<N> Visits<Option<Id>, Bare> for ToJson<N> {
    fn visit(&mut self, field: &'static str, peer: &Option<Id>) {
        if let Some(peer) = peer {
            self.put(field, peer.to_string());
        }
    }
}

impl<N> Visits<Option<Id>, Bare> for ToWords<N> {
    fn visit(&mut self, field: &'static str, peer: &Option<Id>) {
        self.put(field, peer.map_or_default(|peer| format!(" {peer}")));
    }
}

impl<N> Supplies<Cow<'static, str>, Bare> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<Cow<'static, str>, BadOperation> {
        <Self as Supplies<Cow<'static, str>>>::supply(self, field)
    }
}

impl<N> Supplies<Option<Id>, Bare> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<Option<Id>, BadOperation> {
        <Self as Supplies<Option<Id>>>::supply(self, field)
    }
}

impl<N> Visits<Option<u16>, Bare> for ToJson<N> {
    fn visit(&mut self, field: &'static str, steps: &Option<u16>) {
        if let Some(steps) = *steps {
            self.put(field, steps);
        }
    }
}

impl<N> Visits<Option<u16>, Bare> for ToWords<N> {
    fn visit(&mut self, field: &'static str, steps: &Option<u16>) {
        let length = steps.map(|steps| format!("for {}", counted(steps, "step")));
        self.put(field, length.as_deref().unwrap_or("until a write succeeds"));
    }
}

impl<N> Supplies<Option<u16>, Bare> for FromJson<N> {
    fn supply(&mut self, field: &'static str) -> Result<Option<u16>, BadOperation> {
        <Self as Supplies<Option<u16>>>::supply(self, field)
    }
}
