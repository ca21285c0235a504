//! A generated run of any protocol, with the observations of its clients.

use crate::family::generate::{Ask, KEYS, LEVELS, Trouble};
use crate::family::golden_model::picture;
use crate::family::protocol::{Protocol, Setup, Variant};
use highwater_base::sort;
use highwater_render::Picture;
use highwater_ticks::{Cluster, Fault, ack_level, read_level};
use serde_json::{Value, json};

/// Time limit for recovery after the last fault, in ticks.
pub(crate) const BACK_TICKS_MAX: u64 = 100;

/// Observations of clients in a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Seen {
    /// Whether an accepted write was lost at the end.
    pub lost: bool,
    /// Whether any write was accepted.
    pub accepted: bool,
    /// By read level: the number of served reads, and the number of stale reads, which missed an accepted write.
    pub reads: [(u64, u64); LEVELS.len()],
    /// The result of each read: the number of the write whose value it returned, or 0 for no value. `None` if it was
    /// refused.
    pub answers: Vec<Option<usize>>,
    /// Whether a read returned a value that was never written.
    pub invented: bool,
    /// Ticks after the last fault until a write was accepted and all nodes had the same data. `None` if it took more
    /// than `BACK_TICKS_MAX`, or if a limit ended the run earlier.
    pub back_ticks: Option<u64>,
}

/// A protocol, with or without corrections, in one configuration.
#[derive(Clone, Copy, Debug)]
pub struct Contender {
    /// The protocol.
    pub protocol: &'static Protocol,
    /// The variant.
    pub variant: &'static Variant,
}

impl Contender {
    /// Both variants of each of these protocols.
    pub fn all_of(protocols: &[&'static Protocol]) -> Vec<Self> {
        let variants = |&protocol: &&'static Protocol| {
            protocol.variants.iter().map(move |variant| Self { protocol, variant })
        };
        protocols.iter().flat_map(variants).collect()
    }

    /// The name in reports.
    pub fn name(self) -> String {
        format!("{} {}", self.protocol.name, self.variant.rules)
    }

    /// Sends these requests to a new cluster, then ends all faults and waits for recovery. Returns what clients
    /// observed.
    ///
    /// # Panics
    /// If the protocol refuses the configuration.
    pub fn watch(self, setup: &Setup, asks: &[Ask]) -> Seen {
        self.run(setup, asks, None).seen
    }

    /// A picture of the run with these requests.
    pub fn picture(self, setup: &Setup, asks: &[Ask], title: String) -> Picture {
        let Observer { configuration, asked, .. } = self.run(setup, asks, Some(Vec::new()));
        picture(title, self.variant, &configuration, asked.unwrap_or_default())
    }

    fn run(self, setup: &Setup, asks: &[Ask], asked: Option<Vec<Value>>) -> Observer {
        let nodes = self.protocol.nodes[..=setup.followers].to_vec();
        let configuration = (self.protocol.configure)(setup, &nodes);
        let cluster = (self.variant.cluster)(&configuration, self.variant.rules);
        let cluster = cluster.expect("an experiment's configuration must be valid");
        let mut watch = Observer {
            contender: self,
            configuration,
            cluster,
            nodes,
            asked,
            written: [const { Vec::new() }; KEYS],
            seen: Seen::default(),
            values: 0,
        };
        if self.protocol.promote.is_none() {
            watch.elect();
        }
        for &ask in asks {
            watch.ask(ask);
        }
        watch.seen.back_ticks = watch.recover();
        watch.check_for_losses();
        watch
    }
}

struct Observer {
    contender: Contender,
    configuration: Value,
    cluster: Box<dyn Cluster>,
    nodes: Vec<&'static str>,
    /// All requests, in the format of golden runs; `None` if no picture is needed.
    asked: Option<Vec<Value>>,
    /// By key: the number of each written value, and whether the write was accepted.
    written: [Vec<(usize, bool)>; KEYS],
    seen: Seen,
    values: usize,
}

impl Observer {
    fn ask(&mut self, ask: Ask) {
        if self.cluster.limit().is_some() {
            return;
        }
        match ask {
            Ask::Write { key } => {
                self.write(key);
            }
            Ask::Read { key, level, node } => {
                let node = self.node(node);
                let answer = self.read(key, level, node);
                if let Some(value) = answer {
                    let is_stale = self.is_stale(key, value);
                    self.seen.reads[level].0 += 1;
                    self.seen.reads[level].1 += u64::from(is_stale);
                }
                self.seen.answers.push(answer);
            }
            Ask::Tick => self.tick(),
            Ask::Begin(trouble, node) => self.begin(trouble, self.node(node)),
            Ask::End(trouble, node) => self.end(trouble, self.node(node)),
        }
    }

    fn node(&self, place: usize) -> &'static str {
        self.nodes[place % self.nodes.len()]
    }

    fn note(&mut self, operation: impl FnOnce() -> Value) {
        if let Some(asked) = &mut self.asked {
            asked.push(operation());
        }
    }

    fn tick(&mut self) {
        self.note(|| json!({"op": "tick"}));
        self.cluster.tick();
    }

    /// Ticks until there is a leader, or the time limit is reached.
    fn elect(&mut self) {
        for _ in 0..BACK_TICKS_MAX {
            if self.cluster.leader().is_some() {
                return;
            }
            self.tick();
        }
    }

    /// Writes a new value. Returns whether the write was accepted.
    fn write(&mut self, key: usize) -> bool {
        self.values += 1;
        let (place, value) = (format!("k{key}"), format!("v{}", self.values));
        let ack = self.contender.protocol.ack;
        self.note(|| json!({"op": "write", "key": place, "value": value, "ack": ack_level(ack)}));
        let written = self.cluster.write(place.as_bytes(), value.as_bytes(), ack);
        let is_accepted = written.is_ok_and(|written| written.accepted);
        self.seen.accepted |= is_accepted;
        self.written[key].push((self.values, is_accepted));
        is_accepted
    }

    /// Reads a key. Returns the number of its value, or 0 for no value; `None` if the read is refused.
    fn read(&mut self, key: usize, level: usize, node: &str) -> Option<usize> {
        let place = format!("k{key}");
        let node = (LEVELS[level] == highwater_invariants::ReadLevel::Local).then_some(node);
        let name = read_level(LEVELS[level]);
        self.note(|| json!({"op": "read", "key": place, "level": name, "node": node}));
        let served = self.cluster.read(place.as_bytes(), LEVELS[level], node).ok()?;
        let Some(value) = served.value else { return Some(0) };
        let number = std::str::from_utf8(&value)
            .ok()
            .and_then(|value| value.strip_prefix('v')?.parse().ok());
        let is_known = |number: &usize| self.written[key].iter().any(|(known, _)| known == number);
        self.seen.invented |= !number.as_ref().is_some_and(is_known);
        number
    }

    /// Whether a later write to this key was accepted.
    fn is_stale(&self, key: usize, value: usize) -> bool {
        self.written[key].iter().any(|&(number, is_accepted)| is_accepted && number > value)
    }

    /// Starts or ends a fault. Impossible ones are ignored.
    fn at(
        &mut self,
        operation: &str,
        node: &str,
        act: impl FnOnce(&mut dyn Cluster) -> Result<(), Fault>,
    ) {
        self.note(|| json!({"op": operation, "node": node}));
        let _ = act(&mut *self.cluster);
    }

    fn begin(&mut self, trouble: Trouble, node: &str) {
        match trouble {
            Trouble::Crash | Trouble::PowerLoss => {
                let loses = trouble == Trouble::PowerLoss;
                self.note(|| json!({"op": "crash", "node": node, "lose_unfsynced": loses}));
                let _ = self.cluster.crash(node, loses);
            }
            Trouble::CutOff => self.at("isolate", node, |cluster| cluster.isolate(node)),
            Trouble::FailOver => match self.contender.protocol.promote {
                Some(promote) => {
                    self.at(promote, node, |cluster| cluster.fail_over(node).map(drop));
                }
                None => (0..8).for_each(|_| self.tick()),
            },
        }
    }

    fn end(&mut self, trouble: Trouble, node: &str) {
        match trouble {
            Trouble::Crash | Trouble::PowerLoss => {
                self.at("restart", node, |cluster| cluster.restart(node));
            }
            Trouble::CutOff => self.at("heal", node, |cluster| cluster.heal(node)),
            Trouble::FailOver => self.tick(),
        }
    }

    /// Restarts and reconnects all nodes, the leader first. Returns the ticks until a write is accepted and all nodes
    /// agree; `None` if that takes too long.
    fn recover(&mut self) -> Option<u64> {
        let leader = self.cluster.leader();
        let mut nodes = self.nodes.clone();
        sort::by_key(&mut nodes, |node| Some(*node) != leader.as_deref());
        for node in &nodes {
            self.at("restart", node, |cluster| cluster.restart(node));
        }
        for node in &nodes {
            self.at("heal", node, |cluster| cluster.heal(node));
        }
        let start = self.cluster.now();
        let mut serves = false;
        while self.cluster.limit().is_none() {
            let ticks = self.cluster.now() - start;
            if ticks > BACK_TICKS_MAX {
                return None;
            }
            serves = serves || self.write(0);
            if serves && self.is_converged() {
                return Some(ticks);
            }
            self.tick();
        }
        None
    }

    /// Whether all nodes have the same values.
    fn is_converged(&mut self) -> bool {
        (0..KEYS).all(|key| {
            let mut values = self.nodes.clone().into_iter().map(|node| self.read(key, 0, node));
            let first = values.next();
            values.all(|value| Some(value) == first)
        })
    }

    /// Records a loss if the leader has an older value of a key than the last accepted write.
    fn check_for_losses(&mut self) {
        for key in 0..KEYS {
            if let Some(value) = self.read(key, 1, "") {
                self.seen.lost |= self.is_stale(key, value);
            }
        }
    }
}
