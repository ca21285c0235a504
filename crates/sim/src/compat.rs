//! Deprecated items of earlier releases, and the helpers that the models' `compat.rs` share.
#![allow(deprecated, missing_docs, clippy::trivially_copy_pass_by_ref)]

use crate::{
    Carried, Fault, Granted, Group, GroupCluster, Hosts, News, ProtocolRule, Rules, Told, Trace,
    TraceEvent, TraceNames, TraceRecord, VARIANTS, Variant,
};
use highwater_engine::panel::Story;
use highwater_engine::sim::{KernelEvent, KernelTrace, NetworkFault, Tick};
use highwater_invariants::{KeyId, NodeId, ValueId};
use serde_json::{Value, json};
use std::marker::PhantomData;

/// Makes `$type` dereference to `dyn $legacy`, which holds old methods whose names a newer method has taken.
///
/// An inherent method would hide the trait method of the same name, and so break newer programs. Method lookup reaches
/// `dyn $legacy` only if the newer method is private or its trait is not imported.
#[doc(hidden)]
#[macro_export]
macro_rules! legacy_methods {
    ($type:ty, $legacy:ident) => {
        #[doc(hidden)]
        pub trait $legacy: Send + Sync {
            fn legacy(&self) -> &$type;
            fn legacy_mut(&mut self) -> &mut $type;
        }

        impl $legacy for $type {
            fn legacy(&self) -> &$type {
                self
            }
            fn legacy_mut(&mut self) -> &mut $type {
                self
            }
        }

        #[doc(hidden)]
        impl ::std::ops::Deref for $type {
            type Target = dyn $legacy;
            fn deref(&self) -> &Self::Target {
                self
            }
        }

        #[doc(hidden)]
        impl ::std::ops::DerefMut for $type {
            fn deref_mut(&mut self) -> &mut Self::Target {
                self
            }
        }
    };
}

#[doc(hidden)]
impl<S: Clone, E: Clone> Trace<S, E> {
    /// Passes the recorded events to `recorder`, those of the protocol through `protocol`.
    pub fn forward<R: KernelTrace<S>>(&self, recorder: &mut R, protocol: fn(&mut R, Tick, E)) {
        for TraceRecord { tick, event } in self.records().iter().cloned() {
            match event {
                _ if !R::TRACING => {}
                TraceEvent::Kernel(event) => recorder.kernel(tick, event),
                TraceEvent::Protocol(event) => protocol(recorder, tick, event),
            }
        }
    }
}

#[deprecated(note = "use `Trace::as_golden`")]
pub fn record(sequence: usize, tick: Tick, kind: &str, details: &Value) -> Value {
    json!({"sequence": sequence, "tick": tick.0, "kind": kind, "details": details})
}

#[deprecated(note = "use `Told::kind` on a `TraceEvent`")]
pub const fn kernel_kind<P>(event: &KernelEvent<P>) -> &'static str {
    crate::events::kernel_kind(event)
}

#[deprecated(note = "use `Told::details` on a `TraceEvent`")]
pub fn kernel_details<P>(
    event: &KernelEvent<P>,
    names: &impl TraceNames,
    payload: impl FnOnce(&P) -> Value,
) -> Value {
    crate::events::kernel_details(event, names, |carried, _| payload(carried))
}

#[deprecated(note = "use `Told::tell` on a `TraceEvent`")]
pub fn tell_kernel<P>(
    event: &KernelEvent<P>,
    in_words: impl FnOnce(&P) -> String,
    name: impl Fn(NodeId) -> String,
    story: &mut Story,
) {
    crate::story::tell_kernel(event, in_words, name, story);
}

/// Names with another limit for the entries that a message shows.
struct Shortened<'n>(&'n dyn TraceNames, usize);

impl TraceNames for Shortened<'_> {
    fn node(&self, node: NodeId) -> String {
        self.0.node(node)
    }
    fn bytes_of_key(&self, key: KeyId) -> Vec<u8> {
        self.0.bytes_of_key(key)
    }
    fn bytes_of_value(&self, value: ValueId) -> Vec<u8> {
        self.0.bytes_of_value(value)
    }
    fn entries_max(&self) -> usize {
        self.1
    }
}

// `kind` and `details` are not deprecated, because calls of the same methods of `Told` resolve to them too.
#[doc(hidden)]
impl<S: Carried, E: Told> TraceEvent<S, E> {
    pub fn kind(&self) -> &'static str {
        Told::kind(self)
    }

    pub fn details(&self, names: &dyn TraceNames) -> Value {
        Told::details(self, names)
    }

    #[deprecated(note = "use `Told::details` with `TraceNames::entries_max`")]
    pub fn short_details(&self, names: &impl TraceNames, entries_max: usize) -> Value {
        Told::details(self, &Shortened(names, entries_max))
    }
}

#[doc(hidden)]
impl<G: Group> GroupCluster<G> {
    #[deprecated(note = "use `Cluster::settle`")]
    pub const IDLE_TICKS_MAX: u64 = 10_000;

    #[deprecated(note = "use `with_settings` and `Trace::recording`")]
    pub fn with_recorder(
        configuration: &G::Configuration,
        trace: Trace<G::Shown, G::Event>,
    ) -> Result<Self, Fault> {
        let trace = if trace.is_on() { trace } else { Trace::recording() };
        Self::with_settings(configuration, |settings| settings, trace)
    }

    #[deprecated(note = "use `group`")]
    pub fn state(&self) -> &G {
        self.group()
    }

    #[deprecated(note = "use `group().hosts().trace`")]
    pub fn trace(&self) -> &Trace<G::Shown, G::Event> {
        &self.group().hosts().trace
    }
}

#[doc(hidden)]
impl<P: Copy, S, E> Hosts<P, S, E> {
    pub fn suffer(&mut self, fault: NetworkFault) -> Granted<()> {
        self.inject(fault)
    }
}

#[doc(hidden)]
impl<R: ProtocolRule> Rules<R> {
    pub fn taken_away(self) -> impl Iterator<Item = R> {
        self.disabled()
    }
}

#[doc(hidden)]
impl News {
    /// `sign` converts to a property's number, and to the required result if it has one.
    #[deprecated(note = "use `is_tested` and `is_kept`")]
    pub fn has(self, sign: impl Into<(u32, Option<bool>)>) -> bool {
        let (property, holds) = sign.into();
        self.is_tested(property) && holds.is_none_or(|holds| holds == self.is_kept(property))
    }
}

#[doc(hidden)]
impl Variant {
    #[deprecated(note = "use `VARIANTS`")]
    pub const fn statement(self) -> &'static str {
        VARIANTS[self as usize].1
    }

    #[deprecated(note = "use `Rules::of(variant).has(rule)`")]
    pub fn has<R: ProtocolRule>(self, rule: R) -> bool {
        Rules::of(self).has(rule)
    }

    #[deprecated(note = "use `Rules::of`")]
    pub const fn guards<R: ProtocolRule>(self) -> RuleSet<R> {
        Rules::<R>::of(self).guards()
    }
}

#[doc(hidden)]
#[deprecated(note = "use `Rules::of`, `without` and `has`")]
impl<R: ProtocolRule> Rules<R> {
    pub const ALL: Self = Self::of(Variant::Hardened);
    pub const PUBLISHED: Self = Self::of(Variant::Published);
    pub const NONE: Self = Self { on: 0, ..Self::PUBLISHED };

    #[must_use]
    pub fn with(self, rule: R) -> Self {
        Self { on: self.on | 1 << rule.number(), ..self }
    }

    pub const fn guards(self) -> RuleSet<R> {
        RuleSet(self.on, PhantomData)
    }
}

/// The type behind the models' `Guards`.
#[deprecated(note = "use `Rules`")]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct RuleSet<R>(u32, PhantomData<R>);

impl<R: ProtocolRule> Default for RuleSet<R> {
    fn default() -> Self {
        Self::NONE
    }
}

impl<R: ProtocolRule> RuleSet<R> {
    pub const ALL: Self = Variant::Hardened.guards();
    pub const PUBLISHED: Self = Variant::Published.guards();
    pub const NONE: Self = Self(0, PhantomData);

    pub fn has(self, rule: R) -> bool {
        self.0 >> rule.number() & 1 != 0
    }

    #[must_use]
    pub fn with(self, rule: R) -> Self {
        Self(self.0 | 1 << rule.number(), PhantomData)
    }

    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0, PhantomData)
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = R> {
        R::ALL.iter().map(|row| row.0).filter(move |&rule| self.has(rule))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ClusterNames;
    use highwater_engine::sim::MessageId;

    #[test]
    fn kernel_events_are_written_as_in_golden_runs() {
        let names = ClusterNames::new(vec!["a".into(), "b".into()]);
        let (source, destination) = (NodeId::new(0), NodeId::new(1));
        let event = KernelEvent::MessageSent { id: MessageId(1), source, destination, payload: 7 };
        let details = kernel_details(&event, &names, |payload| json!(payload));
        let expected = json!({"sequence": 0, "tick": 2, "kind": "message_sent", "details":
            {"message_id": 1, "source": "a", "destination": "b", "payload": 7}});
        assert_eq!(record(0, Tick(2), kernel_kind(&event), &details), expected);
    }
}
