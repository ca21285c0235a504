//! The cluster of an experiment, and its requests so far.

use crate::family::golden_model::picture;
use crate::family::protocol::{Protocol, Setup};
use crate::family::running::Running;
use highwater_invariants::AckLevel;
use highwater_render::Picture;
use highwater_ticks::ack_level;
use serde_json::{Value, json};

/// A cluster under experiment.
pub struct Subject {
    /// The protocol of the cluster.
    pub protocol: &'static Protocol,
    /// Its nodes in configuration order. If the configuration names the first leader, this node comes first.
    pub nodes: Vec<&'static str>,
    configuration: Value,
    run: Box<dyn Running>,
    asked: Vec<Value>,
}

impl Subject {
    /// A cluster with a leader.
    ///
    /// # Panics
    /// If the protocol refuses the configuration.
    pub fn new(protocol: &'static Protocol, setup: &Setup) -> Self {
        let followers = setup.followers.max(protocol.followers_min);
        let nodes = protocol.nodes[..=followers].to_vec();
        let configuration = (protocol.configure)(setup, &nodes);
        let run = (protocol.variants[0].run)(&configuration)
            .expect("an experiment's configuration must be valid");
        let mut subject = Self { protocol, nodes, configuration, run, asked: Vec::new() };
        if protocol.promote.is_none() {
            subject.ask(json!({"op": "run_until_leader"}));
        }
        subject
    }

    /// Applies an operation, written as in golden runs. Returns its answer or its error.
    ///
    /// # Panics
    /// If there is no such operation.
    pub fn ask(&mut self, operation: Value) -> Value {
        let answer = self
            .run
            .apply(&operation)
            .expect("an experiment must use only operations of its protocol");
        self.asked.push(operation);
        answer
    }

    /// Writes at a level.
    pub(crate) fn write_at(&mut self, key: &str, value: &str, ack: AckLevel) -> Value {
        let ack = ack_level(ack);
        self.ask(json!({"op": "write", "key": key, "value": value, "ack": ack}))
    }

    /// Writes at the protocol's default ack level.
    pub fn write(&mut self, key: &str, value: &str) -> Value {
        self.write_at(key, value, self.protocol.ack)
    }

    /// Reads at a level.
    pub fn read(&mut self, key: &str, level: &str) -> Value {
        self.ask(json!({"op": "read", "key": key, "level": level}))
    }

    /// Reads a key at one node. Returns the whole answer.
    pub(crate) fn read_local(&mut self, node: &str, key: &str) -> Value {
        self.ask(json!({"op": "read", "key": key, "level": "LOCAL", "node": node}))
    }

    /// Reads the value of a key at one node.
    pub fn read_at(&mut self, node: &str, key: &str) -> Value {
        self.read_local(node, key)["value"].take()
    }

    /// Runs the cluster until it is idle.
    pub fn settle(&mut self) -> Value {
        self.ask(json!({"op": self.protocol.settle}))
    }

    /// Waits while a node is isolated. With elections, a group may never settle then, so this waits for only a few
    /// ticks.
    pub(crate) fn settle_apart(&mut self) {
        if self.protocol.promote.is_some() {
            self.settle();
        } else {
            (0..4).for_each(|_| self.tick());
        }
    }

    /// Advances time by one tick.
    pub fn tick(&mut self) {
        self.ask(json!({"op": "tick"}));
    }

    /// Starts or ends a fault of a node, or applies another operation to it.
    pub fn at(&mut self, operation: &str, node: &str) -> Value {
        self.ask(json!({"op": operation, "node": node}))
    }

    /// Makes `node` the leader, or waits for a leader other than `old` in protocols with elections. Returns the new
    /// leader.
    pub fn replace(&mut self, old: &str, node: &str) -> String {
        match self.protocol.promote {
            Some(promote) => self.at(promote, node),
            None => self.ask(json!({"op": "run_until_leader", "exclude": old})),
        };
        self.leader()
    }

    /// The current or last leader.
    pub fn leader(&self) -> String {
        let state = self.run.state();
        let leader = state.get("leader").or(state.get("primary"));
        leader.and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// The first node that is not the leader.
    ///
    /// # Panics
    /// If there is only one node, which no experiment has.
    pub fn follower(&self) -> &'static str {
        let leader = self.leader();
        let mut others = self.nodes.iter().filter(|node| **node != leader);
        others.next().expect("an experiment needs at least two nodes")
    }

    /// The state, in the format of golden runs.
    pub fn state(&self) -> Value {
        self.run.state()
    }

    /// The state of a node, in the format of golden runs.
    pub fn state_of(&self, node: &str) -> Value {
        self.run.state()["nodes"][node].clone()
    }

    /// Whether all nodes have the same data.
    pub(crate) fn is_converged(&self) -> bool {
        let state = self.run.state();
        let mut data = self.nodes.iter().map(|node| &state["nodes"][node]["data"]);
        let first = data.next();
        data.all(|other| Some(other) == first)
    }

    /// A picture of the run so far.
    pub fn picture(&self, title: String) -> Picture {
        let variant = &self.protocol.variants[0];
        picture(title, variant, &self.configuration, self.asked.clone())
    }
}
