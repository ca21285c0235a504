//! Names for the ids in a scenario.

use crate::{Bytes, Interner, PROBE_VALUE, TraceNames, node_name, value_name};
use highwater_base::text::printable;
use highwater_invariants::{KeyId, MAX_NODES, Names, NodeId, ValueId};

/// Names of nodes, keys and values. Where a scenario gives none, nodes are `node-1`, keys `k0`, values `v1` and so on.
#[derive(Clone, Debug, Default)]
pub struct ScenarioNames {
    nodes: Vec<String>,
    interner: Interner,
}

impl ScenarioNames {
    /// Names for these nodes, with no key or value yet.
    pub fn new(nodes: Vec<String>) -> Self {
        Self { nodes, interner: Interner::default() }
    }

    /// Removes node number `node`; later ones move up.
    pub fn remove_node(&mut self, node: usize) {
        if node < self.nodes.len() {
            self.nodes.remove(node);
        }
    }

    /// The node with this name.
    pub fn node_named(&self, name: &str) -> Result<NodeId, String> {
        let known = if self.nodes.is_empty() { MAX_NODES } else { self.nodes.len() };
        let known = self.node_names(known);
        let index = known.iter().position(|node| node == name);
        let unknown = || format!("unknown node {name:?}; known are {}", known.join(", "));
        index.map(NodeId::new).ok_or_else(unknown)
    }

    /// The key with these bytes, created if needed. Fails if there are too many.
    pub fn key_of(&mut self, bytes: &[u8]) -> Result<KeyId, String> {
        self.interner.key(bytes).map_err(|full| full.to_string())
    }

    /// The value with these bytes, created if needed. Fails if there are too many.
    pub fn value_of(&mut self, bytes: &[u8]) -> Result<ValueId, String> {
        self.interner.value(bytes).map_err(|full| full.to_string())
    }

    /// The bytes of a key. An unnamed key gets a default that no named key has.
    pub fn key_bytes(&self, key: KeyId) -> Vec<u8> {
        let usual = format!("k{}", key.0).into_bytes();
        match self.interner.key_bytes(key) {
            Some(bytes) => bytes.to_vec(),
            None if self.interner.known_key(&usual).is_none() => usual,
            None => format!("key#{}", key.0).into_bytes(),
        }
    }

    /// The bytes of a value.
    pub fn value_bytes(&self, value: ValueId) -> Vec<u8> {
        let usual = value_name(value).into_bytes();
        match self.interner.value_bytes(value) {
            _ if value == PROBE_VALUE => b"recovery-probe".to_vec(),
            Some(bytes) => bytes.to_vec(),
            None if self.interner.known_value(&usual).is_none() => usual,
            None => format!("value#{}", value.index()).into_bytes(),
        }
    }

    /// The name of a node.
    pub fn node_name(&self, node: NodeId) -> String {
        let named = self.nodes.get(node.index()).cloned();
        named.unwrap_or_else(|| node_name(node))
    }

    /// The names of the first `nodes` nodes.
    pub fn node_names(&self, nodes: usize) -> Vec<String> {
        (0..nodes).map(|node| self.node_name(NodeId::new(node))).collect()
    }
}

impl Names for ScenarioNames {
    fn node(&self, node: NodeId) -> String {
        printable(&self.node_name(node))
    }
    fn key(&self, key: KeyId) -> String {
        Bytes::to_text(&self.key_bytes(key))
    }
    fn value(&self, value: ValueId) -> String {
        Bytes::to_text(&self.value_bytes(value))
    }
}

impl TraceNames for ScenarioNames {
    fn node(&self, node: NodeId) -> String {
        self.node_name(node)
    }
    fn bytes_of_key(&self, key: KeyId) -> Vec<u8> {
        self.key_bytes(key)
    }
    fn bytes_of_value(&self, value: ValueId) -> Vec<u8> {
        self.value_bytes(value)
    }
    fn called(&self, node: NodeId) -> String {
        Names::node(self, node)
    }
    fn key_called(&self, key: KeyId) -> String {
        Names::key(self, key)
    }
    fn value_called(&self, value: ValueId) -> String {
        Names::value(self, value)
    }
    /// Small, because the entries of a snapshot can also be seen in its sender's log.
    fn entries_max(&self) -> usize {
        32
    }
}
