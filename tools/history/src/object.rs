//! Single-copy objects, and the effects of operations on them.

use crate::elements::removed;
use crate::operation::Operation;
use crate::values::{key, of_key, shown};
use crate::versions::{Content, Piece, Versions};
use serde_json::Value;
use std::collections::HashMap;
use std::hash::BuildHasherDefault;
use std::sync::Arc;
use xxhash_rust::xxh3::Xxh3;

/// Tables with the same iteration order in every run.
pub(super) type Table<K, V> = HashMap<K, V, BuildHasherDefault<Xxh3>>;

/// The kind of object that clients use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Model {
    /// `read` and `write`
    Register,
    /// `read`, `write`, and `cas` from one value to another. A `cas` can fail for any reason
    CasRegister,
    /// Like `CasRegister`, but a `cas` fails only if it found another value
    StrictCasRegister,
    /// `get`, `put` and `append` of texts, by key
    Kv,
    /// `append` and `read` of a list
    Append,
    /// `enqueue`, `dequeue`, and `drain` of all elements; first in, first out
    Queue,
    /// `add` to a set, and `read` of all its elements
    Set,
    /// `add` of a whole number, which may be negative, to a counter, and `read` of the sum
    Counter,
}

impl Model {
    /// Whether the object holds one value, which writes replace.
    pub const fn is_register(self) -> bool {
        matches!(self, Self::Register | Self::CasRegister | Self::StrictCasRegister)
    }
}

/// The state of an object: one value, a sum, or everything added to a text or a list.
#[derive(Clone, Copy, PartialEq, Debug)]
enum State {
    One(u32),
    Sum(i128),
    Versions {
        /// The index of all added content in [`Versions`].
        all: u32,
        /// The prefix that was removed.
        taken: Content,
    },
    /// Content that no read returns.
    Unseen,
}

/// The key that distinguishes states.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Identity {
    One(u32),
    Sum(i128),
    Versions(Content),
    Unseen,
}

/// The observed effect of an operation.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Call {
    /// A read of this value.
    Find(Returned),
    Write(u32),
    /// A `cas` from one value to another, and whether it succeeded, if known.
    Swap(u32, u32, Option<bool>),
    PutText(Arc<str>),
    AppendText(Arc<str>),
    Push(u32),
    Add(i64),
    /// Removes the first element; `None` if the result is unknown.
    Take(Option<u32>),
    /// Removes these elements one by one, and then finds the queue empty. The search takes each step on its own.
    Drain(Arc<[u32]>),
    /// A drain of unknown outcome, which removes any number of elements. [`Objects::step`] removes one.
    TakeAny,
}

impl Call {
    /// Whether the operation never changes a state. A dequeue that returns null does if null can be in the queue.
    pub(super) const fn is_read_only(&self, is_null_queued: bool) -> bool {
        match self {
            Self::Take(Some(NOTHING)) => !is_null_queued,
            _ => matches!(self, Self::Find(_) | Self::Swap(_, _, Some(false))),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Returned {
    One(u32),
    Text(Arc<str>, Content),
    Many(Arc<[u32]>, Content),
    Sum(i64),
}

/// Numbers states and values, and caches transitions.
#[derive(Default)]
pub(super) struct Objects {
    values: Vec<Value>,
    numbers: Table<String, u32>,
    states: Vec<State>,
    known: Table<Identity, u32>,
    grown: Versions,
    steps: Table<(u32, u32), Option<u32>>,
    /// Whether a text or list in [`Versions`] is a prefix of the result of an act.
    beginnings: Table<(u32, u32), bool>,
}

/// The number of null.
pub(super) const NOTHING: u32 = 0;

impl Objects {
    pub(super) fn new() -> Self {
        let mut objects = Self::default();
        objects.value(&Value::Null);
        objects
    }

    /// The number of a value. Equal values have equal numbers.
    pub(super) fn value(&mut self, value: &Value) -> u32 {
        let text = value.to_string();
        if let Some(&number) = self.numbers.get(&text) {
            return number;
        }
        let number = self.values.len() as u32;
        self.values.push(value.clone());
        self.numbers.insert(text, number);
        number
    }

    fn many(&mut self, values: &Value) -> Returned {
        let values = values.as_array().into_iter().flatten();
        let values: Arc<[u32]> = values.map(|value| self.value(value)).collect();
        let content = Content::of(values.iter().copied());
        Returned::Many(values, content)
    }

    fn state(&mut self, state: State) -> u32 {
        let identity = match state {
            State::One(value) => Identity::One(value),
            State::Sum(sum) => Identity::Sum(sum),
            State::Versions { all, taken } => {
                Identity::Versions(self.grown.content(all).after(taken))
            }
            State::Unseen => Identity::Unseen,
        };
        let next = self.states.len() as u32;
        let number = *self.known.entry(identity).or_insert(next);
        if number == next {
            self.states.push(state);
        }
        number
    }

    /// The state after one more piece.
    fn with(&mut self, all: u32, taken: Content, piece: Piece) -> u32 {
        let content = self.grown.content(all).then(piece.content()).after(taken);
        if let Some(&known) = self.known.get(&Identity::Versions(content)) {
            return known;
        }
        let all = self.grown.with(all, piece);
        self.state(State::Versions { all, taken })
    }

    /// The initial state of an object. Only registers can have an initial value.
    pub(super) fn initial(&mut self, model: Model, value: &Value) -> u32 {
        let value = self.value(value);
        self.state(match model {
            Model::Register | Model::CasRegister | Model::StrictCasRegister => State::One(value),
            Model::Kv | Model::Append | Model::Queue | Model::Set => {
                State::Versions { all: Versions::EMPTY, taken: Content::EMPTY }
            }
            Model::Counter => State::Sum(0),
        })
    }

    /// The act of an operation; `None` if it has no observable effect.
    ///
    /// # Errors
    /// If the model has no such operation.
    pub(super) fn act(
        &mut self,
        model: Model,
        operation: &Operation,
    ) -> Result<Option<Call>, String> {
        let Operation { f, input, output, is_refused, .. } = operation;
        let is_register = model.is_register();
        if *is_refused && !(model == Model::StrictCasRegister && f == "cas") {
            return Ok(None);
        }
        let act = match (f.as_str(), model) {
            ("read", _) if is_register => match output {
                Some(value) => Call::Find(Returned::One(self.value(value))),
                None => return Ok(None),
            },
            ("write", _) if is_register => Call::Write(self.value(input)),
            ("cas", Model::CasRegister | Model::StrictCasRegister) => {
                let Some([from, to]) = input.as_array().map(Vec::as_slice) else {
                    return Err(format!("a cas needs two values, not {}", shown(input)));
                };
                let did = output.as_ref().map(|_| true).or(is_refused.then_some(false));
                Call::Swap(self.value(from), self.value(to), did)
            }
            ("get" | "read", Model::Kv) => match output {
                Some(value) => {
                    let text = text(value);
                    let content = Content::of_text(&text);
                    Call::Find(Returned::Text(text, content))
                }
                None => return Ok(None),
            },
            ("put" | "write", Model::Kv) => Call::PutText(text(input)),
            ("append", Model::Kv) => Call::AppendText(text(input)),
            ("read", Model::Append) => match output {
                Some(values) => Call::Find(self.many(values)),
                None => return Ok(None),
            },
            ("append" | "add", Model::Append) | ("enqueue", Model::Queue) => {
                Call::Push(self.value(input))
            }
            ("read", Model::Counter) => match output {
                Some(sum) => Call::Find(Returned::Sum(whole(sum)?)),
                None => return Ok(None),
            },
            ("add", Model::Counter) => match whole(input)? {
                0 => return Ok(None),
                number => Call::Add(number),
            },
            ("dequeue", Model::Queue) => Call::Take(output.as_ref().map(|value| self.value(value))),
            ("drain", Model::Queue) if output.is_none() => Call::TakeAny,
            ("drain", Model::Queue) => {
                Call::Drain(removed(operation).iter().map(|value| self.value(value)).collect())
            }
            _ => return Err(format!("the model has no operation {f:?}")),
        };
        Ok(Some(act))
    }

    /// The state after `act`, which has this `number`; `None` if the act is impossible in this state.
    pub(super) fn step(&mut self, state: u32, number: u32, act: &Call) -> Option<u32> {
        if let Some(&known) = self.steps.get(&(state, number)) {
            return known;
        }
        let after = self.after(state, act);
        self.steps.insert((state, number), after);
        after
    }

    fn after(&mut self, state: u32, act: &Call) -> Option<u32> {
        let is_so = |is_so: bool| is_so.then_some(state);
        let now = self.states[state as usize];
        match (now, act) {
            (State::One(now), Call::Find(Returned::One(value))) => is_so(now == *value),
            (State::Sum(now), Call::Find(Returned::Sum(sum))) => is_so(now == i128::from(*sum)),
            (
                State::Versions { all, taken },
                Call::Find(Returned::Text(_, found) | Returned::Many(_, found)),
            ) => is_so(self.grown.content(all).after(taken) == *found),
            (State::One(_), Call::Write(value)) => Some(self.state(State::One(*value))),
            (State::One(now), Call::Swap(from, to, did)) => match (now == *from, did) {
                (true, Some(false)) | (false, Some(true)) => None,
                (true, _) => Some(self.state(State::One(*to))),
                (false, _) => Some(state),
            },
            (State::Sum(now), Call::Add(number)) => {
                Some(self.state(State::Sum(now + i128::from(*number))))
            }
            (State::Unseen, Call::AppendText(_) | Call::Push(_)) => Some(state),
            (State::Versions { .. } | State::Unseen, Call::PutText(text)) => {
                Some(self.with(Versions::EMPTY, Content::EMPTY, Piece::Text(text.clone())))
            }
            (State::Versions { all, taken }, Call::AppendText(text)) => {
                Some(self.with(all, taken, Piece::Text(text.clone())))
            }
            (State::Versions { all, taken }, Call::Push(value)) => {
                Some(self.with(all, taken, Piece::Value(*value)))
            }
            (State::Versions { all, taken }, Call::Take(value)) => {
                if self.grown.content(all) == taken {
                    return is_so(value.is_none_or(|value| value == NOTHING));
                }
                let first = self.grown.piece_at(all, taken.length + 1);
                let is_first =
                    matches!(first, Piece::Value(it) if value.is_none_or(|value| value == *it));
                let taken = taken.then(first.content());
                is_first.then(|| self.state(State::Versions { all, taken }))
            }
            (_, Call::TakeAny) => self.after(state, &Call::Take(None)),
            _ => None,
        }
    }

    /// Whether a queue has no elements.
    pub(super) fn is_empty(&self, state: u32) -> bool {
        matches!(self.states[state as usize], State::Versions { all, taken } if self.grown.content(all) == taken)
    }

    /// The state of a queue without its first element, if that is `value`.
    pub(super) fn without_first(&mut self, state: u32, value: u32) -> Option<u32> {
        self.after(state, &Call::Take(Some(value))).filter(|after| *after != state)
    }

    /// The state of an object whose content is overwritten before any read.
    pub(super) fn unseen(&mut self) -> u32 {
        self.state(State::Unseen)
    }

    /// Whether an object that only grows can still reach the result of the read `act`, which has this `number`.
    pub(super) fn may_grow_to(&mut self, state: u32, number: u32, act: &Call) -> bool {
        let (State::Versions { all, .. }, Call::Find(found)) = (self.states[state as usize], act)
        else {
            return self.states[state as usize] != State::Unseen;
        };
        if let Some(&known) = self.beginnings.get(&(all, number)) {
            return known;
        }
        // Usually the answer for a shorter prefix is known.
        let is_beginning = |(piece, _, before): &(&Piece, u32, usize)| match (piece, found) {
            (Piece::Text(piece), Returned::Text(text, _)) => text
                .as_bytes()
                .get(*before..)
                .is_some_and(|rest| rest.starts_with(piece.as_bytes())),
            (Piece::Value(value), Returned::Many(values, _)) => values.get(*before) == Some(value),
            _ => false,
        };
        let mut may = true;
        for piece in self.grown.back(all) {
            may = is_beginning(&piece);
            let known = self.beginnings.get(&(piece.1, number));
            if !may || known.is_some() {
                may &= known.is_none_or(|known| *known);
                break;
            }
        }
        self.beginnings.insert((all, number), may);
        may
    }

    /// The text of the value with this number.
    pub(super) fn value_in_words(&self, number: u32) -> String {
        shown(&self.values[number as usize])
    }

    /// The text of a state.
    pub(super) fn in_words(&self, model: Model, state: u32) -> String {
        let value = |number: &u32| self.value_in_words(*number);
        match self.states[state as usize] {
            State::One(number) => value(&number),
            State::Sum(sum) => sum.to_string(),
            State::Unseen => "a value that is never read".into(),
            State::Versions { all, taken } => {
                let pieces =
                    self.grown.back(all).take_while(|(_, _, before)| *before >= taken.length);
                let mut pieces: Vec<_> = pieces.map(|(piece, ..)| piece).collect();
                pieces.reverse();
                let words = pieces.iter().map(|piece| match piece {
                    Piece::Text(text) => text.to_string(),
                    Piece::Value(number) => value(number),
                });
                let words: Vec<_> = words.collect();
                if model == Model::Kv {
                    shown(&of_key(&words.concat()))
                } else {
                    format!("[{}]", words.join(", "))
                }
            }
        }
    }
}

/// The text of a string, or a text that identifies another value. Null equals the empty text.
fn text(value: &Value) -> Arc<str> {
    match value {
        Value::String(text) => text.as_str().into(),
        Value::Null => "".into(),
        other => key(other.clone()).into(),
    }
}

fn whole(number: &Value) -> Result<i64, String> {
    number.as_i64().ok_or_else(|| format!("a counter needs whole numbers, not {}", shown(number)))
}
