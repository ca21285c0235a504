//! Selects the operations of a history that need a position in the order.

use crate::history::object::{Act, Found, Model, Objects, Table};
use crate::history::operation::Operation;
use crate::history::read::Problem;
use std::collections::HashSet;
use std::sync::Arc;

/// An operation that needs a position in the order.
pub(super) struct Asked<'h> {
    pub(super) operation: &'h Operation,
    pub(super) act: Act,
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
) -> Result<Vec<Asked<'h>>, Problem> {
    let mut numbers: Table<Act, u32> = Table::default();
    let mut asked = Vec::new();
    for operation in operations {
        let act = objects.act(model, operation).map_err(|why| (operation.lines.0, why))?;
        if let Some(act) = act {
            let next = numbers.len() as u32;
            let number = *numbers.entry(act.clone()).or_insert(next);
            asked.push(Asked { operation, act, number, slot: 0 });
        }
    }
    asked.sort_by_key(|one: &Asked<'_>| one.operation.called);
    let is_unknown = |one: &Asked<'_>| one.operation.returned.is_none();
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
    fn of(asked: &[Asked<'_>]) -> Self {
        let mut seen = Self::default();
        for one in asked {
            match &one.act {
                Act::Find(Found::One(value)) | Act::Take(Some(value)) => {
                    seen.values.insert(*value);
                }
                Act::Find(Found::Many(values, _)) => seen.values.extend(values.iter()),
                Act::Find(Found::Text(text, _)) => match seen.texts.last_mut() {
                    Some(last) if text.starts_with(&**last) => *last = text.clone(),
                    _ => seen.texts.push(text.clone()),
                },
                Act::Swap(from, _, did) => {
                    seen.values.insert(*from);
                    seen.has_missed |= *did == Some(false);
                }
                Act::Find(Found::Sum(_))
                | Act::Add(_)
                | Act::Write(_)
                | Act::PutText(_)
                | Act::AppendText(_)
                | Act::Push(_)
                | Act::Take(None) => {}
            }
        }
        seen
    }

    fn may_matter(&self, act: &Act) -> bool {
        match act {
            Act::Write(value) | Act::Swap(_, value, _) => {
                self.has_missed || self.values.contains(value)
            }
            Act::Push(value) => self.values.contains(value),
            Act::AppendText(text) if !text.is_empty() => {
                self.texts.iter().any(|seen| seen.contains(&**text))
            }
            _ => true,
        }
    }
}
