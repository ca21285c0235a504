//! Proof of a violation: a kind, a sentence, and the facts in it.

use crate::{Entry, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, ValueId, WriteId};
use arrayvec::ArrayVec;
use std::fmt::Write;

/// Proof of a violation. It consists of labels and small values, so it needs no allocation.
#[derive(Clone, Debug, PartialEq)]
pub struct Evidence {
    kind: &'static str,
    sentence: &'static str,
    facts: ArrayVec<(&'static str, Fact), 8>,
    told: Option<Box<str>>,
}

/// One labelled fact.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Fact {
    /// A node.
    Node(NodeId),
    /// Several nodes.
    Nodes(NodeSet),
    /// A position.
    Offset(Offset),
    /// An epoch.
    LeaderEpoch(LeaderEpoch),
    /// An entry, or its absence.
    Entry(Option<Entry>),
    /// A key.
    Key(KeyId),
    /// A value, or its absence.
    Value(Option<ValueId>),
    /// A plain number.
    Count(u64),
}

/// Translates ids to the names that the user gave.
pub trait Names {
    /// The name of `node`.
    fn node(&self, node: NodeId) -> String;
    /// The text of `key`.
    fn key(&self, key: KeyId) -> String;
    /// The text of `value`.
    fn value(&self, value: ValueId) -> String;

    /// The position of the entry at `offset`. By default, positions count from 1, as offsets do.
    fn place(&self, offset: Offset) -> String {
        offset.to_string()
    }

    /// An epoch with its noun, as in `epoch 3`.
    #[doc(hidden)]
    fn epoch_with_noun(&self, epoch: LeaderEpoch) -> String {
        format!("epoch {epoch}")
    }

    /// The noun for a write that waits for its commit. It replaces `{strong_write}` in a sentence.
    #[doc(hidden)]
    fn strong_write(&self) -> &'static str {
        "ALL_ISR write"
    }

    /// The noun for the number of a controller's decision. It replaces `{controller_epoch}` in a sentence.
    #[doc(hidden)]
    fn controller_epoch(&self) -> &'static str {
        "controller epoch"
    }

    /// The number of `write`.
    fn write(&self, write: WriteId) -> String {
        (u64::from(write.0) + 1).to_string()
    }

    /// An entry in words, without its write number.
    fn entry(&self, entry: Entry) -> String {
        let (key, value) = (self.key(entry.key()), self.value(entry.value()));
        format!("{key}={value} of epoch {}", entry.leader_epoch())
    }
}

/// Generated names: `node-1`, `k0`, `v0`.
#[derive(Clone, Copy, Debug)]
pub struct Numbered;

impl Names for Numbered {
    fn node(&self, node: NodeId) -> String {
        format!("node-{}", node.index() + 1)
    }

    fn key(&self, key: KeyId) -> String {
        format!("k{}", key.0)
    }

    fn value(&self, value: ValueId) -> String {
        format!("v{}", value.index())
    }
}

/// The label that stands for [`Names::strong_write`].
const STRONG_WRITE: &str = "strong_write";
/// The label that stands for [`Names::controller_epoch`].
const CONTROLLER_EPOCH: &str = "controller_epoch";

impl Evidence {
    /// Creates evidence. `kind` is a short stable name, part of a finding's signature. In `sentence`, `{label}` stands
    /// for the fact with that label, and `{@label}` for an offset that means an entry, not a log end, or for an epoch
    /// with its noun.
    #[cold]
    pub fn new(kind: &'static str, sentence: &'static str) -> Self {
        Self { kind, sentence, facts: ArrayVec::new(), told: None }
    }

    /// Creates evidence with a complete text instead of facts.
    #[cold]
    pub fn told(kind: &'static str, words: String) -> Self {
        Self { told: Some(words.into_boxed_str()), ..Self::new(kind, "") }
    }

    /// Adds a fact.
    ///
    /// # Panics
    /// If there are more than eight. No invariant has that many.
    #[must_use]
    pub fn with(mut self, label: &'static str, fact: Fact) -> Self {
        self.facts.push((label, fact));
        self
    }

    /// The kind of violation within its invariant.
    pub fn kind(&self) -> &'static str {
        self.kind
    }

    /// The labelled facts.
    pub fn facts(&self) -> &[(&'static str, Fact)] {
        &self.facts
    }

    /// Whether two of its entries differ only in their write numbers.
    fn has_entries_that_look_alike(&self) -> bool {
        let entries = self.facts.iter().filter_map(|&(_, fact)| match fact {
            Fact::Entry(entry) => entry,
            _ => None,
        });
        entries.clone().any(|one| {
            entries.clone().any(|other| one != other && one.content() == other.content())
        })
    }

    /// The sentence's labels without facts. There must be none.
    #[doc(hidden)]
    pub fn labels_without_fact(&self) -> Vec<&'static str> {
        let labels =
            self.sentence.split('{').skip(1).map(|rest| rest.split('}').next().unwrap_or(rest));
        let labels = labels.map(|label| label.trim_start_matches('@'));
        let labels = labels.filter(|it| ![STRONG_WRITE, CONTROLLER_EPOCH].contains(it));
        labels.filter(|label| self.facts.iter().all(|(name, _)| name != label)).collect()
    }

    /// The evidence as text.
    pub fn in_words(&self, names: &impl Names) -> String {
        self.named_by(names)
    }

    /// Not generic, so that it is compiled only once.
    fn named_by(&self, names: &dyn Names) -> String {
        if let Some(told) = &self.told {
            return told.to_string();
        }
        let mut words = String::new();
        let mut rest = self.sentence;
        let shows_writes = self.has_entries_that_look_alike();
        while let Some((before, after)) = rest.split_once('{') {
            words.push_str(before);
            let (label, after) = after.split_once('}').unwrap_or((after, ""));
            let place = label.strip_prefix('@');
            let label = place.unwrap_or(label);
            match self.facts.iter().find(|(name, _)| *name == label) {
                Some((_, Fact::Offset(offset))) if place.is_some() => {
                    words.push_str(&names.place(*offset));
                }
                Some((_, Fact::LeaderEpoch(epoch))) if place.is_some() => {
                    words.push_str(&names.epoch_with_noun(*epoch));
                }
                None if label == STRONG_WRITE => words.push_str(names.strong_write()),
                None if label == CONTROLLER_EPOCH => words.push_str(names.controller_epoch()),
                Some((_, fact)) => fact.write(&mut words, names, shows_writes),
                None => words.push_str(label),
            }
            rest = after;
        }
        words.push_str(rest);
        words
    }
}

impl Fact {
    /// The fact as text.
    pub fn in_words(&self, names: &impl Names) -> String {
        let mut words = String::new();
        self.write(&mut words, names, false);
        words
    }

    fn write(&self, out: &mut String, names: &dyn Names, shows_writes: bool) {
        // Writing to a String cannot fail.
        let _ = match *self {
            Self::Node(node) => write!(out, "{}", names.node(node)),
            Self::Nodes(nodes) => {
                let mut list: Vec<_> = nodes.iter().map(|node| names.node(node)).collect();
                list.sort();
                write!(out, "{{{}}}", list.join(", "))
            }
            Self::Offset(offset) => write!(out, "{offset}"),
            Self::LeaderEpoch(epoch) => write!(out, "{epoch}"),
            Self::Entry(Some(entry)) => {
                let write = entry.write().filter(|_| shows_writes);
                let write = write.map(|write| format!(" (write {})", names.write(write)));
                let write = write.unwrap_or_default();
                write!(out, "{}{write}", names.entry(entry))
            }
            Self::Key(key) => write!(out, "{}", names.key(key)),
            Self::Entry(None) | Self::Value(None) => write!(out, "nothing"),
            Self::Value(Some(value)) => write!(out, "{}", names.value(value)),
            Self::Count(count) => write!(out, "{count}"),
        };
    }
}
