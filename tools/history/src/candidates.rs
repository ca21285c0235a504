//! Selects the operations of a history that need a position in the order.

use crate::error::Problem;
use crate::object::{Call, Model, Objects, Returned, Table};
use crate::operation::Operation;
use highwater_base::sort;
use std::collections::HashSet;
use std::sync::Arc;

/// An operation that needs a position in the order.
pub(super) struct Candidate<'h> {
    pub(super) operation: &'h Operation,
    pub(super) act: Call,
    /// The number of the act. Equal acts have equal numbers.
    pub(super) number: u32,
    /// Its slot among the open operations, or among those that never return.
    pub(super) slot: usize,
}

/// The operations to place, in the order of their calls, without those that have no visible effect.
pub(super) fn asked<'h>(
    operations: &'h [Operation],
    model: Model,
    objects: &mut Objects,
) -> Result<Vec<Candidate<'h>>, Problem> {
    let mut numbers: Table<Call, u32> = Table::default();
    let mut asked = Vec::new();
    for operation in operations {
        let act = objects.act(model, operation).map_err(|why| (operation.lines.0, why))?;
        if let Some(act) = act {
            let next = numbers.len() as u32;
            let number = *numbers.entry(act.clone()).or_insert(next);
            asked.push(Candidate { operation, act, number, slot: 0 });
        }
    }
    sort::by_number(&mut asked, |one: &Candidate<'_>| one.operation.called);
    let is_unknown = |one: &Candidate<'_>| one.operation.returned.is_none();
    if asked.iter().any(is_unknown) {
        let seen = Seen::of(&asked);
        asked.retain(|one| !is_unknown(one) || seen.may_matter(&one.act));
    }
    Ok(asked)
}

/// Values that some operation has returned. An unfinished write whose value nobody has seen can be ignored.
#[derive(Default)]
struct Seen {
    values: HashSet<u32>,
    /// No text is a prefix of the next one.
    texts: Vec<Arc<str>>,
    /// Whether a failed comparison shows that a value was *not* there.
    has_missed: bool,
}

impl Seen {
    fn of(asked: &[Candidate<'_>]) -> Self {
        let mut seen = Self::default();
        for one in asked {
            match &one.act {
                Call::Find(Returned::One(value)) | Call::Take(Some(value)) => {
                    seen.values.insert(*value);
                }
                Call::Find(Returned::Many(values, _)) | Call::Drain(values) => {
                    seen.values.extend(values.iter());
                }
                Call::Find(Returned::Text(text, _)) => match seen.texts.last_mut() {
                    Some(last) if text.starts_with(&**last) => *last = text.clone(),
                    _ => seen.texts.push(text.clone()),
                },
                Call::Swap(from, _, did) => {
                    seen.values.insert(*from);
                    seen.has_missed |= *did == Some(false);
                }
                Call::Find(Returned::Sum(_))
                | Call::Add(_)
                | Call::Write(_)
                | Call::PutText(_)
                | Call::AppendText(_)
                | Call::Push(_)
                | Call::Take(None)
                | Call::TakeAny => {}
            }
        }
        seen
    }

    fn may_matter(&self, act: &Call) -> bool {
        match act {
            Call::Write(value) | Call::Swap(_, value, _) => {
                self.has_missed || self.values.contains(value)
            }
            Call::Push(value) => self.values.contains(value),
            Call::AppendText(text) if !text.is_empty() => {
                self.texts.iter().any(|seen| seen.contains(&**text))
            }
            _ => true,
        }
    }
}
