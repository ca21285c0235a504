//! Names for the ids inside a cluster.

use crate::{Bytes, Fault, FaultKind, Interner, InternerFull};
use highwater_base::sort;
use highwater_invariants::{KeyId, MAX_NODES, NodeId, NodeSet, Table, ValueId};
use serde_json::{Map, Value, json};

/// Gives ids their names.
pub trait TraceNames {
    /// The name of a node.
    fn node(&self, node: NodeId) -> String;
    /// The bytes of a key.
    fn bytes_of_key(&self, key: KeyId) -> Vec<u8>;
    /// The bytes of a value.
    fn bytes_of_value(&self, value: ValueId) -> Vec<u8>;

    /// A key, as JSON.
    fn key(&self, key: KeyId) -> Value {
        Bytes::to_json(&self.bytes_of_key(key))
    }

    /// A key, as the name of a JSON field.
    fn key_name(&self, key: KeyId) -> String {
        field_name(&self.bytes_of_key(key))
    }

    /// A value, as JSON.
    fn value(&self, value: ValueId) -> Value {
        Bytes::to_json(&self.bytes_of_value(value))
    }

    /// The display name of a node.
    fn called(&self, node: NodeId) -> String {
        self.node(node)
    }

    /// The display name of a key.
    fn key_called(&self, key: KeyId) -> String {
        self.key_name(key)
    }

    /// The display name of a value.
    fn value_called(&self, value: ValueId) -> String {
        String::from_utf8_lossy(&self.bytes_of_value(value)).into_owned()
    }

    /// A write, as in `k0=v1`.
    fn write_called(&self, key: KeyId, value: ValueId) -> String {
        format!("{}={}", self.key_called(key), self.value_called(value))
    }

    /// Maximum number of entries that a message shows in full. For a longer log, it shows their number.
    fn entries_max(&self) -> usize {
        usize::MAX
    }

    /// Nodes as a list sorted by name.
    fn node_set(&self, nodes: NodeSet) -> Value {
        let mut names: Vec<_> = nodes.iter().map(|node| self.node(node)).collect();
        sort::ascending(&mut names);
        json!(names)
    }

    /// A table as an object.
    fn table(&self, table: &Table) -> Value {
        let fields: Map<_, _> =
            table.iter().map(|(key, value)| (self.key_name(key), self.value(value))).collect();
        Value::Object(fields)
    }
}

/// A key as the name of a JSON field.
pub fn field_name(key: &[u8]) -> String {
    std::str::from_utf8(key).map_or_else(|_| Bytes::to_text(key), String::from)
}

/// The number of nodes with these names. An error if names repeat, or if there are too many.
pub fn count_nodes(names: &[String]) -> Result<usize, Fault> {
    if has_duplicates(names) {
        return Err(FaultKind::Nonsense.says("node IDs must be unique"));
    }
    if names.len() > MAX_NODES {
        let too_many =
            format!("{} nodes are more than the {MAX_NODES} that there can be", names.len());
        return Err(FaultKind::Nonsense.says(too_many));
    }
    Ok(names.len())
}

/// The names of a cluster's nodes, and of all keys and values in its requests so far.
#[derive(Clone, Debug, Default)]
pub struct ClusterNames {
    nodes: Vec<String>,
    interner: Interner,
}

impl ClusterNames {
    /// Names for these nodes, in configuration order, with no key or value yet.
    pub fn new(nodes: Vec<String>) -> Self {
        Self { nodes, interner: Interner::default() }
    }

    /// All nodes, in configuration order.
    pub fn node_names(&self) -> &[String] {
        &self.nodes
    }

    /// The name of a node.
    pub fn node_name(&self, node: NodeId) -> &str {
        &self.nodes[node.index()]
    }

    /// The node of that name, if there is one.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        self.nodes.iter().position(|node| node == name).map(NodeId::new)
    }

    /// The node of that name, or an error.
    pub fn node_named(&self, name: &str) -> Result<NodeId, Fault> {
        let unknown = || FaultKind::Unknown.says(format_args!("unknown node: {name}"));
        self.find(name).ok_or_else(unknown)
    }

    /// The error of a request to a stopped node.
    pub fn crashed(&self, node: NodeId) -> Fault {
        FaultKind::Impossible.says(format_args!("node is crashed: {}", self.node_name(node)))
    }

    /// The id of the key with these bytes; assigns one if it has none. An error if no ids are left.
    pub fn key_of(&mut self, bytes: &[u8]) -> Result<KeyId, InternerFull> {
        self.interner.key(bytes)
    }

    /// The id of the value with these bytes; assigns one if it has none. An error if no ids are left.
    pub fn value_of(&mut self, bytes: &[u8]) -> Result<ValueId, InternerFull> {
        self.interner.value(bytes)
    }

    /// The bytes of a key; empty if it has no name.
    pub fn key_bytes(&self, key: KeyId) -> &[u8] {
        self.interner.key_bytes(key).unwrap_or_default()
    }

    /// The bytes of a value; empty if it has no name.
    pub fn value_bytes(&self, value: ValueId) -> &[u8] {
        self.interner.value_bytes(value).unwrap_or_default()
    }
}

impl From<InternerFull> for Fault {
    fn from(full: InternerFull) -> Self {
        FaultKind::Impossible.says(full)
    }
}

impl TraceNames for ClusterNames {
    fn node(&self, node: NodeId) -> String {
        self.node_name(node).into()
    }

    fn bytes_of_key(&self, key: KeyId) -> Vec<u8> {
        self.key_bytes(key).into()
    }

    fn bytes_of_value(&self, value: ValueId) -> Vec<u8> {
        self.value_bytes(value).into()
    }
}

/// The default name of a node: `node-1` for the first.
pub fn node_name(node: NodeId) -> String {
    format!("node-{}", node.index() + 1)
}

/// A node within a sentence: `node 1` for the first.
pub fn node_in_words(node: NodeId) -> String {
    format!("node {}", node.index() + 1)
}

/// The default name of a value: `v1` for the first.
pub fn value_name(value: ValueId) -> String {
    format!("v{}", value.index() + 1)
}

/// Joins words with `between`; `none` if there are none.
pub fn joined(words: impl Iterator<Item = String>, between: &str, none: &str) -> String {
    words.reduce(|all, word| all + between + &word).unwrap_or_else(|| none.into())
}

/// Whether a name occurs twice.
pub fn has_duplicates(names: &[String]) -> bool {
    (1..names.len()).any(|later| names[..later].contains(&names[later]))
}

/// Numbered names, for scenarios without names of their own.
#[derive(Clone, Copy, Debug)]
pub struct Numbered {
    /// A node's name in traces, and its display name.
    pub node: [fn(NodeId) -> String; 2],
    /// The name of a value.
    pub value: fn(ValueId) -> String,
}

impl TraceNames for Numbered {
    fn node(&self, node: NodeId) -> String {
        self.node[0](node)
    }

    fn bytes_of_key(&self, key: KeyId) -> Vec<u8> {
        format!("k{}", key.0).into()
    }

    fn bytes_of_value(&self, value: ValueId) -> Vec<u8> {
        (self.value)(value).into()
    }

    fn called(&self, node: NodeId) -> String {
        self.node[1](node)
    }
}
