//! Maps the names in a trace to ids.

use crate::line::{Header, Line};
use highwater_invariants::{
    Entry, KeyId, MAX_NODE_IDS, Names, NodeId, NodeSet, Offset, ValueId, WriteId,
};
use highwater_ticks::{Bytes, Interner, InternerFull};
use std::collections::{BTreeMap, HashMap, HashSet};

/// Names of nodes, keys and values.
#[derive(Clone, Debug, Default)]
pub struct TraceNames {
    nodes: Vec<String>,
    written: Written,
    /// The key of blank records, which no read has.
    blank: Option<KeyId>,
    /// The values of blank records.
    blanks: HashSet<String>,
    /// The ids of writes that are texts, by their numbers.
    pub(super) write_ids: BTreeMap<u32, String>,
    /// Whether records are named without their epochs.
    pub(super) omits_epochs: bool,
}

/// The names of keys and values.
#[derive(Clone, Debug)]
enum Written {
    /// Keys and values have separate ids. Reads require this.
    Apart(Interner),
    /// For traces with too many names: each pair of key and value has one number.
    Together(Pairs),
}

impl Default for Written {
    fn default() -> Self {
        Self::Apart(Interner::default())
    }
}

/// Pairs of key and value, in the order of their first use.
#[derive(Clone, Debug, Default)]
struct Pairs {
    all: Vec<(Box<str>, Box<str>)>,
    /// Never iterated, so its order does not matter.
    places: HashMap<Box<str>, usize>,
}

impl Pairs {
    /// Number of values that share one key id.
    const PER_KEY: usize = u16::MAX as usize;

    /// Joins key and value into one unambiguous text.
    fn text(key: &str, value: &str) -> String {
        format!("{}:{key}{value}", key.len())
    }

    fn learn(&mut self, key: &str, value: &str) -> Result<(), String> {
        let text = Self::text(key, value);
        if !self.places.contains_key(text.as_str()) {
            if self.all.len() >= Self::PER_KEY * Self::PER_KEY {
                return Err("it names more than 4 billion different records".into());
            }
            self.places.insert(text.into(), self.all.len());
            self.all.push((key.into(), value.into()));
        }
        Ok(())
    }

    fn ids(&self, key: &str, value: &str) -> Option<(KeyId, ValueId)> {
        let place = *self.places.get(Self::text(key, value).as_str())?;
        let key = KeyId((place / Self::PER_KEY) as u16);
        Some((key, ValueId::from_index(place % Self::PER_KEY)?))
    }

    fn record(&self, key: KeyId, value: ValueId) -> String {
        let place = usize::from(key.0) * Self::PER_KEY + value.index();
        let Some((key, value)) = self.all.get(place) else { return String::new() };
        let value = Bytes::to_text(value.as_bytes());
        if key.is_empty() { value } else { format!("{}={value}", Bytes::to_text(key.as_bytes())) }
    }
}

impl TraceNames {
    /// The names of a trace's nodes, without keys and values.
    ///
    /// # Errors
    /// If there are too many nodes, or two have the same name.
    pub fn new(header: &Header) -> Result<Self, String> {
        let nodes = header.nodes.clone();
        if nodes.is_empty() || nodes.len() > MAX_NODE_IDS {
            return Err(format!(
                "`nodes` has {} names, but a trace can have 1 to {MAX_NODE_IDS}: name only those that have a replica",
                nodes.len()
            ));
        }
        if let Some(twice) = (1..nodes.len()).find(|&later| nodes[..later].contains(&nodes[later]))
        {
            return Err(format!("`nodes`: two are called {}", nodes[twice]));
        }
        Ok(Self { nodes, ..Self::default() })
    }

    /// The names of a trace's nodes, keys and values.
    ///
    /// # Errors
    /// If a line names an unknown node, or there are too many names: the index of the line, from 0, and the reason.
    pub fn all<'l>(
        header: &Header,
        lines: &(impl Iterator<Item = &'l Line> + Clone),
    ) -> Result<Self, (Option<usize>, String)> {
        let mut called = Self::new(header).map_err(|why| (None, why))?;
        let learn = |called: &mut Self| {
            let mut lines = lines.clone().enumerate();
            lines.try_for_each(|(place, line)| called.learn(line).map_err(|why| (Some(place), why)))
        };
        let Err(why) = learn(&mut called) else { return Ok(called) };
        // Only reads need keys with their own ids.
        if lines.clone().any(|line| matches!(line, Line::Read { .. })) {
            return Err(why);
        }
        called.written = Written::Together(Pairs::default());
        learn(&mut called)?;
        Ok(called)
    }

    pub(super) fn set_blanks(&mut self, blanks: HashSet<String>) {
        if let Written::Apart(interner) = &mut self.written
            && !blanks.is_empty()
        {
            // No text has this byte.
            self.blank = interner.key(&[0xff]).ok();
        }
        self.blanks = blanks;
    }

    /// Learns the names in a line.
    ///
    /// # Errors
    /// If the line names an unknown node, or there are too many names.
    pub fn learn(&mut self, line: &Line) -> Result<(), String> {
        self.check(line)?;
        let (key, value) = match line {
            Line::Append { key, value, .. } | Line::Write { key, value, .. } => (key, Some(value)),
            Line::Read { key, value, .. } => (key, value.as_ref()),
            _ => return Ok(()),
        };
        match &mut self.written {
            Written::Apart(interner) => {
                let full = |_: InternerFull| {
                    "it names more than 65534 different keys or values, the maximum for a trace with reads"
                        .to_owned()
                };
                interner.key(key.as_bytes()).map_err(full)?;
                let value = value.map(|value| interner.value(value.as_bytes()));
                value.transpose().map_err(full)?;
                Ok(())
            }
            Written::Together(pairs) => value.map_or(Ok(()), |value| pairs.learn(key, value)),
        }
    }

    /// Checks that a line names only known nodes.
    ///
    /// # Errors
    /// If a node is unknown. The error names the field.
    pub fn check(&self, line: &Line) -> Result<(), String> {
        let in_field = |name: &'static str| move |why| format!("`{name}`: {why}");
        if let Some(node) = line.node() {
            self.node_of(node).map_err(in_field("node"))?;
        }
        match line {
            Line::Isr { isr } | Line::Belief { isr, .. } => {
                self.nodes_of(isr).map_err(in_field("isr"))?;
            }
            Line::Fetch { from, leader, .. } => {
                self.node_of(from).map_err(in_field("from"))?;
                self.node_of(leader).map_err(in_field("leader"))?;
            }
            _ => {}
        }
        Ok(())
    }

    /// The node with this name.
    ///
    /// # Errors
    /// If there is none.
    pub fn node_of(&self, name: &str) -> Result<NodeId, String> {
        let place = self.nodes.iter().position(|node| node == name);
        let known = || format!("there is no node {name:?}; nodes are {}", self.nodes.join(", "));
        place.map(NodeId::new).ok_or_else(known)
    }

    /// The nodes with these names.
    ///
    /// # Errors
    /// If one is unknown.
    pub fn nodes_of(&self, names: &[String]) -> Result<NodeSet, String> {
        names.iter().try_fold(NodeSet::EMPTY, |mut set, name| {
            set.insert(self.node_of(name)?);
            Ok(set)
        })
    }

    /// The number of nodes.
    pub fn nodes(&self) -> usize {
        self.nodes.len()
    }

    /// The id of a known key; `None` if keys have no ids of their own.
    pub fn key_of(&self, key: &str) -> Option<KeyId> {
        match &self.written {
            Written::Apart(interner) => interner.known_key(key.as_bytes()),
            Written::Together(_) => None,
        }
    }

    /// The id of a known value; `None` if values have no ids of their own.
    pub fn value_of(&self, value: &str) -> Option<ValueId> {
        match &self.written {
            Written::Apart(interner) => interner.known_value(value.as_bytes()),
            Written::Together(_) => None,
        }
    }

    /// The ids of a known key and value.
    pub(crate) fn record_of(&self, key: &str, value: &str) -> Option<(KeyId, ValueId)> {
        match &self.written {
            Written::Apart(_) => {
                let blank = self.blank.filter(|_| key.is_empty() && self.blanks.contains(value));
                blank.or_else(|| self.key_of(key)).zip(self.value_of(value))
            }
            Written::Together(pairs) => pairs.ids(key, value),
        }
    }

    /// Formats a record: `k=v`, or `v` without a key.
    pub(super) fn record(&self, entry: Entry) -> String {
        let (key, value) = (entry.key(), entry.value());
        match &self.written {
            Written::Apart(interner)
                if self.blank == Some(key)
                    || interner.key_bytes(key).is_none_or(<[u8]>::is_empty) =>
            {
                self.value(value)
            }
            Written::Apart(_) => format!("{}={}", self.key(key), self.value(value)),
            Written::Together(pairs) => pairs.record(key, value),
        }
    }
}

/// Uses the names in the trace.
impl Names for TraceNames {
    fn node(&self, node: NodeId) -> String {
        self.nodes.get(node.index()).cloned().unwrap_or_default()
    }

    fn key(&self, key: KeyId) -> String {
        match &self.written {
            // A trace need not have keys.
            Written::Apart(_) if self.key_of("") == Some(key) => "the log".into(),
            Written::Apart(interner) => Bytes::to_text(interner.key_bytes(key).unwrap_or_default()),
            Written::Together(_) => String::new(),
        }
    }

    fn value(&self, value: ValueId) -> String {
        match &self.written {
            Written::Apart(interner) => {
                Bytes::to_text(interner.value_bytes(value).unwrap_or_default())
            }
            Written::Together(_) => String::new(),
        }
    }

    /// Offsets in a trace count from 0.
    fn place(&self, offset: Offset) -> String {
        offset.0.saturating_sub(1).to_string()
    }

    fn write(&self, write: WriteId) -> String {
        let id = self.write_ids.get(&write.0);
        id.map_or_else(|| write.0.to_string(), |it| Bytes::to_text(it.as_bytes()))
    }

    fn entry(&self, entry: Entry) -> String {
        if self.omits_epochs {
            return self.record(entry);
        }
        format!("{} of epoch {}", self.record(entry), entry.leader_epoch())
    }
}
