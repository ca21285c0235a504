//! Compares the lines of a model with those of a trace.

use crate::line::Line;
use highwater_engine::model::Words;
use std::collections::HashMap;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

/// Translates a model's keys, values and numbers of writes to those of the trace.
#[derive(Clone, Debug, Default)]
pub(super) struct Pairs {
    keys: Vec<(String, String)>,
    /// Several values of the model may stand for the same value of the trace.
    values: HashMap<Rc<str>, Rc<str>>,
    /// Earlier values, which copies share.
    settled: Rc<HashMap<Rc<str>, Rc<str>>>,
    /// From each of these writes of the model on, the trace's numbers are greater by this much. Usually both count up,
    /// so the list stays short.
    shifts: Vec<(u32, u32)>,
    /// A digest of all pairs, independent of their order.
    digest: u64,
}

impl Pairs {
    /// The trace's number for a write of the model.
    fn write(&self, write: u32) -> u32 {
        let shift = self.shifts.iter().rev().find(|(first, _)| *first <= write);
        write.wrapping_add(shift.map_or(0, |(_, by)| *by))
    }

    fn note(&mut self, pair: impl Hash) {
        let mut words = Words::default();
        pair.hash(&mut words);
        self.digest = self.digest.wrapping_add(words.hash());
    }
}

impl Hash for Pairs {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.digest);
    }
}

/// A line reduced to the facts that models and traces have in common. It omits the writes of records, the operations of
/// steps, and whether a crash lost data (other lines report the loss).
pub(super) struct ComparableLine {
    pub line: Line,
    /// The key, which may have another name in the trace; empty if there is none.
    key: String,
    /// The value, which may have another name in the trace.
    value: Option<String>,
    /// The number of the write, which may be another in the trace.
    write: Option<u32>,
}

impl ComparableLine {
    pub(crate) fn of(mut line: Line) -> Self {
        let (mut key, mut value) = (String::new(), None);
        let write = match &mut line {
            Line::Write { write, .. } | Line::Ack { write, .. } | Line::Refuse { write } => {
                Some(std::mem::take(write))
            }
            _ => None,
        };
        match &mut line {
            Line::Append { key: named, value: written, write, .. } => {
                key = std::mem::take(named);
                value = Some(std::mem::take(written));
                *write = None;
            }
            Line::Write { key: named, value: written, .. } => {
                key = std::mem::take(named);
                value = Some(std::mem::take(written));
            }
            Line::Read { key: named, value: found, .. } => {
                key = std::mem::take(named);
                value = found.as_mut().map(std::mem::take);
            }
            Line::Crash { lost_unsynced, .. } => *lost_unsynced = false,
            Line::Step { operation } => *operation = None,
            _ => {}
        }
        Self { line, key, value, write }
    }

    /// Whether both lines are the same after translation by `pairs`. New names are added to `pairs`.
    pub(crate) fn is(&self, told: &Self, pairs: &mut Rc<Pairs>) -> bool {
        if self.line != told.line || self.value.is_some() != told.value.is_some() {
            return false;
        }
        if let Some((write, called)) = self.write.zip(told.write)
            && pairs.write(write) != called
        {
            if !matches!(self.line, Line::Write { .. }) {
                return false;
            }
            let pairs = Rc::make_mut(pairs);
            pairs.note((write, called));
            pairs.shifts.push((write, called.wrapping_sub(write)));
        }
        // Lines made from pictures have no keys.
        if !self.key.is_empty() {
            let is_meant =
                |(key, called): &&(String, String)| *key == self.key || *called == told.key;
            match pairs.keys.iter().find(is_meant) {
                Some((key, called)) if *key != self.key || *called != told.key => return false,
                Some(_) => {}
                None => {
                    let pairs = Rc::make_mut(pairs);
                    pairs.note((&self.key, &told.key));
                    pairs.keys.push((self.key.clone(), told.key.clone()));
                }
            }
        }
        let (Some(value), Some(called)) = (&self.value, &told.value) else { return true };
        if let Some(known) = pairs.values.get(&**value).or_else(|| pairs.settled.get(&**value)) {
            return **known == **called;
        }
        let pairs = Rc::make_mut(pairs);
        pairs.note((value, called));
        pairs.values.insert(value.as_str().into(), called.as_str().into());
        if pairs.values.len().pow(2) > pairs.settled.len() {
            Rc::make_mut(&mut pairs.settled).extend(pairs.values.drain());
        }
        true
    }
}
