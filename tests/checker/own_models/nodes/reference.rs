//! The simulator reaches as many states as a naive one, with every kind of fault, and with symmetry.

use highwater::invariants::Renaming;
use highwater::{nodes::*, prelude::*};
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Exploration};
use std::collections::{BTreeMap, BTreeSet};

model! { pub struct Gossip; }

/// Tells the others a level of 1 or 2 when its timer fires. It saves each higher level, and syncs only 2.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Peer {
    level: u8,
    heard: Set<Id>,
}

impl Node for Peer {
    type Config = Gossip;
    type Message = u8;
    type Disk = u8;

    const CHOOSES: bool = true;
    const PROPERTIES: &'static [Property<Nodes<Self>>] =
        &[always("two-at-most", |_, cluster: &Cluster<Self>| {
            cluster.nodes().all(|(_, peer)| peer.level <= 2)
        })];

    fn start(disk: Option<u8>, io: &mut Io<Self>) -> Self {
        io.set_timer("tell", 5);
        Self { level: disk.unwrap_or(0), heard: Set::new() }
    }

    fn receive(&mut self, from: Id, level: u8, io: &mut Io<Self>) {
        self.heard.insert(from);
        if level > self.level {
            self.level = level;
            io.save(level);
            if level == 2 {
                io.sync();
            }
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let level = io.choose([1, 2]);
        io.broadcast(level);
        io.set_timer(timer, 5);
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
struct Host {
    /// The level and the senders, if it is up.
    memory: Option<(u8, BTreeSet<usize>)>,
    /// The synced level, then each unsynced one.
    disk: Vec<u8>,
    is_paused: bool,
    has_lost_disk: bool,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Naive {
    hosts: Vec<Host>,
    /// Only links with messages.
    links: BTreeMap<(usize, usize), Vec<u8>>,
    /// The one duplicate of a run on FIFO links. It arrives at any time after its original.
    duplicate: Option<Duplicate>,
    cut: BTreeSet<(usize, usize)>,
    left: BTreeMap<&'static str, u8>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Duplicate {
    link: (usize, usize),
    level: u8,
    /// Number of the link's messages that must arrive first.
    after: usize,
}

/// At most one node is down by a crash, and one loses its disk.
struct Rules {
    reorders: bool,
    copies: usize,
}

impl Naive {
    fn successors(&self, rules: &Rules) -> Vec<Self> {
        let (mut all, nodes) = (Vec::new(), self.hosts.len());
        let mut add = |kind: &'static str, change: &dyn Fn(&mut Self)| {
            let mut next = self.clone();
            match next.left.get_mut(kind) {
                None | Some(0) => return,
                Some(&mut u8::MAX) => {}
                Some(left) => *left -= 1,
            }
            change(&mut next);
            next.links.retain(|_, messages| !messages.is_empty());
            next.links
                .values_mut()
                .filter(|_| rules.reorders)
                .for_each(|messages| messages.sort_unstable());
            all.push(next);
        };
        let runs = |node: usize| self.hosts[node].memory.is_some() && !self.hosts[node].is_paused;
        for (&link @ (from, to), messages) in &self.links {
            for (index, &level) in messages.iter().enumerate() {
                let take = |next: &mut Self| next.remove(link, index);
                // A step names a message by its content, which means the oldest such message.
                if messages[..index].contains(&level) {
                    continue;
                }
                add("drop", &take);
                add("duplicate", &|next| {
                    if rules.reorders {
                        next.links.get_mut(&link).unwrap().push(level);
                    } else {
                        next.duplicate = Some(Duplicate { link, level, after: index + 1 });
                    }
                });
                if runs(to) && !self.cut.contains(&link) && (rules.reorders || index == 0) {
                    add("deliver", &|next| {
                        take(next);
                        next.hosts[to].receive(from, level);
                    });
                }
            }
        }
        if let Some(Duplicate { link: link @ (from, to), level, after }) = self.duplicate {
            if self.links.get(&link).is_none_or(|messages| !messages.contains(&level)) {
                add("drop", &|next| next.duplicate = None);
            }
            if after == 0 && runs(to) && !self.cut.contains(&link) {
                add("deliver", &|next| {
                    next.duplicate = None;
                    next.hosts[to].receive(from, level);
                });
            }
        }
        for (node, host) in self.hosts.iter().enumerate() {
            let others = || (0..nodes).filter(move |&other| other != node);
            for level in [1, 2].into_iter().filter(|_| runs(node)) {
                add("timeout", &|next| others().for_each(|to| next.send(node, to, level, rules)));
            }
            for to in others().filter(|&to| !self.cut.contains(&(node, to))) {
                add("cut", &|next| _ = next.cut.insert((node, to)));
            }
            // With at most three nodes, one side of every partition is a single node.
            let around: BTreeSet<_> =
                others().flat_map(|other| [(node, other), (other, node)]).collect();
            if !around.is_subset(&self.cut) {
                add("partition", &|next| next.cut.extend(&around));
            }
            if host.memory.is_none() {
                add("restart", &|next| {
                    next.hosts[node].memory = Some((*host.disk.last().unwrap(), BTreeSet::new()));
                });
                continue;
            }
            add(if host.is_paused { "resume" } else { "pause" }, &|next| {
                next.hosts[node].is_paused ^= true;
            });
            let stopped =
                |disk, has_lost_disk| Host { memory: None, disk, is_paused: false, has_lost_disk };
            if self.hosts.iter().all(|host| host.memory.is_some()) {
                add("crash", &|next| {
                    next.hosts[node] = stopped(host.disk.clone(), host.has_lost_disk);
                });
            }
            for &kept in &host.disk {
                add("power_loss", &|next| {
                    next.hosts[node] = stopped(vec![kept], host.has_lost_disk);
                });
            }
            if others().all(|other| !self.hosts[other].has_lost_disk) {
                add("lose_disk", &|next| next.hosts[node] = stopped(vec![0], true));
            }
        }
        if !self.cut.is_empty() {
            add("heal", &|next| next.cut.clear());
        }
        all
    }

    fn remove(&mut self, link: (usize, usize), index: usize) {
        self.links.get_mut(&link).unwrap().remove(index);
        if let Some(it) = self.duplicate.as_mut().filter(|it| it.link == link && index < it.after) {
            it.after -= 1;
        }
    }

    fn send(&mut self, from: usize, to: usize, level: u8, rules: &Rules) {
        let messages = self.links.entry((from, to)).or_default();
        let duplicate = self.duplicate.filter(|it| it.link == (from, to)).map(|it| it.level);
        let has_room =
            messages.iter().chain(&duplicate).filter(|&&it| it == level).count() < rules.copies;
        if has_room && self.hosts[to].memory.is_some() && !self.cut.contains(&(from, to)) {
            messages.push(level);
        }
    }

    fn renamed(&self, renaming: &Renaming) -> Self {
        let new = |node| renaming.node(Id::new(node).into()).index();
        let mut hosts: Vec<_> =
            renaming.in_new_order().map(|old| self.hosts[old.index()].clone()).collect();
        for (_, heard) in hosts.iter_mut().filter_map(|host| host.memory.as_mut()) {
            *heard = heard.iter().map(|&node| new(node)).collect();
        }
        let links = self
            .links
            .iter()
            .map(|(&(from, to), messages)| ((new(from), new(to)), messages.clone()));
        let cut = self.cut.iter().map(|&(from, to)| (new(from), new(to)));
        let duplicate =
            self.duplicate.map(|it| Duplicate { link: (new(it.link.0), new(it.link.1)), ..it });
        Self {
            hosts,
            links: links.collect(),
            duplicate,
            cut: cut.collect(),
            left: self.left.clone(),
        }
    }
}

impl Host {
    fn receive(&mut self, from: usize, level: u8) {
        let (own, heard) = self.memory.as_mut().unwrap();
        heard.insert(from);
        if level > *own {
            *own = level;
            self.disk.drain(..if level == 2 { self.disk.len() } else { 0 });
            self.disk.push(level);
        }
    }
}

/// The number of states, and of classes of symmetric states.
fn naive_counts(nodes: usize, bounds: &'static str, rules: &Rules) -> [u64; 2] {
    let budget = |part: &'static str| {
        part.split_once('=').map_or((part, u8::MAX), |(kind, n)| (kind, n.parse().unwrap()))
    };
    let host = Host { memory: Some((0, BTreeSet::new())), disk: vec![0], ..Host::default() };
    let left = bounds.split(',').map(budget).collect();
    let first = Naive {
        hosts: vec![host; nodes],
        links: BTreeMap::new(),
        duplicate: None,
        cut: BTreeSet::new(),
        left,
    };
    let (mut seen, mut open) = (BTreeSet::from([first.clone()]), vec![first]);
    while let Some(state) = open.pop() {
        open.extend(state.successors(rules).into_iter().filter(|next| seen.insert(next.clone())));
    }
    let renamings = Renaming::all(nodes);
    let classes =
        seen.iter().filter(|&state| renamings.iter().all(|it| *state <= state.renamed(it)));
    [seen.len() as u64, classes.count() as u64]
}

#[test]
fn states_are_those_of_a_naive_simulator() {
    let cases = [
        (3, "deliver,timeout=2,drop=1,duplicate=1"),
        (3, "deliver,timeout=1,cut=1,partition=1,heal=1,pause=1,resume"),
        (3, "deliver,timeout=1,crash=2,power_loss=1,lose_disk=2,restart"),
        (2, "deliver,timeout=3,duplicate=1,power_loss=1,crash=1,restart,partition=1,heal"),
    ];
    let all = cases.map(|case| [(case, (true, 2)), (case, (false, 1))]).concat();
    for ((nodes, bounds), (reorders, copies)) in sized(vec![all[0], all[1], all[5]], all) {
        let model = Nodes::<Peer>::new(nodes, Gossip)
            .symmetric()
            .without_faults((!reorders).then_some(Fault::Reorder));
        let mut model = model
            .surviving(Fault::Crash, Limit::AtMost(1))
            .surviving(Fault::LoseDisk, Limit::AtMost(1));
        let parameters = model.parameters();
        parameters
            .iter()
            .find(|it| it.name() == "copies")
            .unwrap()
            .set(&mut model, &copies.into())
            .unwrap();
        let counts = [Vec::new(), model.symmetries().unwrap()].map(|symmetries| {
            let bounds = Bounds::parse(&model, bounds).unwrap();
            let explored =
                Exploration { bounds, symmetries, second_phase: false, ..Exploration::of(&model) }
                    .run(|| true, |_| ());
            assert!(explored.is_clean(), "{:?}", explored.unsound);
            explored.distinct()
        });
        assert_eq!(
            counts,
            naive_counts(nodes, bounds, &Rules { reorders, copies }),
            "{bounds}, {reorders}"
        );
        assert!(counts[1] > 100, "{counts:?}");
    }
}
