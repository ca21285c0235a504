//! `risk` finds the same smallest failures as a naive model in which Kafka never settles: each notice, registration,
//! fetch, change of the ISR and acknowledgement is a step, and any valid replica can be elected.

use crate::tools::risk::{Folder, sets};
use highwater_base::parallel;
use highwater_base::test_size::sized;
use std::collections::{BTreeSet, HashSet};

const KINDS: [&str; 8] =
    ["lag", "unreachable", "stop", "cut-off", "crash", "power-loss", "disk-loss", "all-power-loss"];
const LAG: usize = 0;
const UNREACHABLE: usize = 1;
const STOP: usize = 2;
const CUT_OFF: usize = 3;
const POWER: usize = 5;
const DISK: usize = 6;
const ALL_POWER: usize = 7;

#[derive(Clone, Copy, Debug)]
struct Config {
    replicas: usize,
    min_isr: usize,
    waits_for_isr: bool,
    unclean: bool,
    flush: bool,
    elr: bool,
    /// Whether a restart voids a follower's earlier fetches, as since Kafka 3.5.
    has_broker_epochs: bool,
    records: u8,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
enum Process {
    #[default]
    Running,
    Stopped,
    Killed,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
struct Broker {
    process: Process,
    cut_off: bool,
    slow: bool,
    /// Whether no follower can fetch from it.
    closed: bool,
    log: [u8; 2],
    end: u8,
    synced: u8,
    // The controller's view.
    fenced: bool,
    in_isr: bool,
    in_elr: bool,
    /// The end of its log, as the leader knows it.
    fetched: Option<u8>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
struct World {
    brokers: [Broker; 3],
    leader: Option<u8>,
    last_leader: u8,
    epoch_start: u8,
    high_watermark: u8,
    written: u8,
    /// Records as bits.
    waiting: u8,
    acknowledged: u8,
}

impl Broker {
    fn records(&self) -> &[u8] {
        &self.log[..self.end.into()]
    }

    fn works(&self) -> bool {
        self.process == Process::Running && !self.cut_off
    }

    fn append(&mut self, record: u8, flush: bool) {
        self.log[usize::from(self.end)] = record;
        self.end += 1;
        self.synced = if flush { self.end } else { self.synced };
    }

    fn truncate(&mut self, end: u8) {
        self.log[end.into()..].fill(0);
        (self.end, self.synced) = (end, self.synced.min(end));
    }

    fn failed(mut self, kind: usize) -> Self {
        let runs = self.process == Process::Running;
        match kind {
            LAG => self.slow = true,
            UNREACHABLE => self.closed = true,
            STOP if self.works() => (self.process, self.synced) = (Process::Stopped, self.end),
            CUT_OFF => self.cut_off = runs,
            DISK => {
                (self.process, self.end, self.synced, self.log) = (Process::Killed, 0, 0, [0; 2]);
            }
            _ if runs && kind != STOP => self.process = Process::Killed,
            _ => {}
        }
        if kind == POWER {
            self.truncate(self.synced);
        }
        self
    }
}

impl World {
    fn those(&self, config: Config, is: impl Fn(&Broker) -> bool) -> Vec<usize> {
        (0..config.replicas).filter(|&at| is(&self.brokers[at])).collect()
    }

    fn with(mut self, change: impl FnOnce(&mut Self)) -> Self {
        change(&mut self);
        self
    }

    fn running_leader(&self) -> Option<usize> {
        self.leader.map(usize::from).filter(|&at| self.brokers[at].process == Process::Running)
    }

    fn has_lost(&self) -> bool {
        let has = |at: usize| self.brokers[at].records().iter().fold(0, |all, it| all | 1 << it);
        self.running_leader().is_some_and(|leader| self.acknowledged & !has(leader) != 0)
    }

    fn set_member(&mut self, config: Config, at: usize, is_member: bool) {
        let was_member = std::mem::replace(&mut self.brokers[at].in_isr, is_member);
        let size = self.those(config, |it| it.in_isr).len();
        self.brokers[at].in_elr =
            !is_member && config.elr && (was_member || self.brokers[at].in_elr);
        self.brokers[at].in_isr |= was_member && size == 0 && !config.elr;
        if size >= config.min_isr {
            self.brokers.iter_mut().for_each(|it| it.in_elr = false);
        }
    }

    /// The worlds after the controller has looked for a leader.
    fn elected(self, config: Config) -> Vec<Self> {
        let isr = self.those(config, |it| it.in_isr);
        let complete = if isr.is_empty() { self.those(config, |it| it.in_elr) } else { isr };
        let last = Vec::from_iter(complete.is_empty().then_some(self.last_leader.into()));
        let any = self.those(config, |_| config.unclean);
        let mut ranks = [(complete, true), (last, false), (any, false)];
        for (rank, _) in &mut ranks {
            rank.retain(|&at| !self.brokers[at].fenced);
        }
        let first = ranks.into_iter().find(|(rank, _)| !rank.is_empty());
        let Some((candidates, is_clean)) = first.filter(|_| self.leader.is_none()) else {
            return vec![self];
        };
        let lead = |at: usize| {
            self.with(|world| {
                for broker in &mut world.brokers {
                    broker.fetched = None;
                    (broker.in_isr, broker.in_elr) =
                        (broker.in_isr && is_clean, broker.in_elr && is_clean);
                }
                world.set_member(config, at, true);
                (world.leader, world.last_leader) = (Some(at as u8), at as u8);
                (world.epoch_start, world.high_watermark) = (world.brokers[at].end, 0);
            })
        };
        candidates.into_iter().map(lead).collect()
    }

    fn steps_of_controller(self, config: Config, at: usize, next: &mut Vec<Self>) {
        let broker = self.brokers[at];
        let changed = match (broker.works(), broker.fenced) {
            (false, false) => self.with(|world| {
                (world.brokers[at].fenced, world.brokers[at].fetched) = (true, None);
                world.set_member(config, at, false);
                if world.leader == Some(at as u8) {
                    (world.leader, world.waiting) = (None, 0);
                }
            }),
            (true, true) => self.with(|world| world.brokers[at].fenced = false),
            (false, true) if broker.process != Process::Running => self.with(|world| {
                world.brokers[at].in_elr &= broker.process == Process::Stopped;
                world.brokers[at].process = Process::Running;
                world.brokers[at].fetched.take_if(|_| config.has_broker_epochs);
            }),
            _ => return,
        };
        next.extend(changed.elected(config));
    }

    fn steps_of_follower(self, config: Config, leader: usize, at: usize, next: &mut Vec<Self>) {
        let (source, broker) = (self.brokers[leader], self.brokers[at]);
        if broker.works() && !broker.slow && !source.closed {
            next.push(self.with(|world| {
                let follower = &mut world.brokers[at];
                if !source.records().starts_with(follower.records()) {
                    return follower.truncate(follower.end - 1);
                }
                follower.fetched = Some(follower.end);
                if follower.end < source.end {
                    follower.append(source.log[usize::from(follower.end)], config.flush);
                }
            }));
        }
        let has_caught_up = broker.fetched >= Some(self.high_watermark.max(self.epoch_start));
        if if broker.in_isr {
            broker.slow || source.closed
        } else {
            has_caught_up && !broker.fenced
        } {
            next.push(self.with(|world| world.set_member(config, at, !broker.in_isr)));
        }
    }

    fn steps_of_leader(self, config: Config, leader: usize, next: &mut Vec<Self>) {
        let isr = self.those(config, |it| it.in_isr);
        let is_enough = isr.len() >= config.min_isr;
        if self.written < config.records && (is_enough || !config.waits_for_isr) {
            next.push(self.with(|world| {
                world.written += 1;
                world.brokers[leader].append(world.written, config.flush);
                let answer =
                    if config.waits_for_isr { &mut world.waiting } else { &mut world.acknowledged };
                *answer |= 1 << world.written;
            }));
        }
        let followers = isr.iter().filter(|&&at| at != leader);
        let ends = followers.map(|&at| self.brokers[at].fetched.unwrap_or(0));
        let end = ends.fold(self.brokers[leader].end, u8::min);
        if is_enough && end > self.high_watermark {
            next.push(self.with(|world| {
                world.high_watermark = end;
                for record in &self.brokers[leader].log[..end.into()] {
                    world.acknowledged |= world.waiting & 1 << record;
                }
            }));
        }
    }

    /// The worlds after one step that is no failure.
    fn successors(self, config: Config) -> Vec<Self> {
        let mut next = Vec::new();
        for at in 0..config.replicas {
            self.steps_of_controller(config, at, &mut next);
            next.push(self.with(|world| world.brokers[at].slow = false));
            next.push(self.with(|world| world.brokers[at].cut_off = false));
            next.push(self.with(|world| world.brokers[at].closed = false));
            match self.running_leader() {
                Some(leader) if leader == at => self.steps_of_leader(config, at, &mut next),
                Some(leader) if self.brokers[leader].works() => {
                    self.steps_of_follower(config, leader, at, &mut next);
                }
                _ => {}
            }
        }
        next
    }

    fn failures(self, config: Config, kind: usize) -> Vec<Self> {
        let fail = |world: Self, at: usize, kind| {
            world.with(|it| it.brokers[at] = it.brokers[at].failed(kind))
        };
        if kind == ALL_POWER {
            return vec![(0..config.replicas).fold(self, |world, at| fail(world, at, POWER))];
        }
        (0..config.replicas).map(|at| fail(self, at, kind)).collect()
    }
}

/// Whether each failure of `one` has its own, the same or a worse one, in `other`.
fn is_within(one: &[usize], other: &[usize]) -> bool {
    let Some((&first, rest)) = one.split_first() else { return true };
    (0..other.len()).any(|at| {
        let differ =
            matches!((first, other[at]), (POWER, DISK) | (DISK, ALL_POWER) | (UNREACHABLE, STOP..));
        first <= other[at] && !differ && is_within(rest, &[&other[..at], &other[at + 1..]].concat())
    })
}

/// The smallest sets of at most `bound` failures that lose a record.
fn smallest_losses(config: Config, bound: usize) -> BTreeSet<String> {
    let mut first = World { leader: Some(0), ..World::default() };
    first.brokers[..config.replicas].iter_mut().for_each(|broker| broker.in_isr = true);
    let mut level = std::collections::BTreeMap::from([(Vec::new(), vec![first])]);
    // A world that fewer failures reach can lead to no smaller set.
    let mut earlier: Vec<(Vec<usize>, HashSet<World>)> = Vec::new();
    let mut losing: Vec<Vec<usize>> = Vec::new();
    while !level.is_empty() {
        for (kinds, mut open) in std::mem::take(&mut level) {
            if losing.iter().any(|set| is_within(set, &kinds)) {
                continue;
            }
            let milder: Vec<_> = earlier.iter().filter(|(set, _)| is_within(set, &kinds)).collect();
            let mut seen = HashSet::new();
            let mut has_lost = false;
            while !has_lost && let Some(world) = open.pop() {
                if !seen.contains(&world) && !milder.iter().any(|(_, known)| known.contains(&world))
                {
                    seen.insert(world);
                    has_lost = world.has_lost();
                    open.extend(world.successors(config));
                }
            }
            if has_lost {
                losing.push(kinds);
                continue;
            }
            for kind in (0..KINDS.len()).filter(|_| kinds.len() < bound) {
                let mut more = [&kinds[..], &[kind]].concat();
                more.sort_unstable();
                let worlds = seen.iter().flat_map(|world| world.failures(config, kind));
                level.entry(more).or_default().extend(worlds);
            }
            earlier.push((kinds, seen));
        }
    }
    let is_smallest = |set: &&Vec<usize>| !losing.iter().any(|it| it != *set && is_within(it, set));
    let name = |set: &Vec<usize>| set.iter().map(|&kind| KINDS[kind]).collect::<Vec<_>>().join("+");
    losing.iter().filter(is_smallest).map(name).collect()
}

#[test]
fn settling_hides_no_smaller_set_of_failures() {
    let mut configs = Vec::new();
    for (replicas, records) in sized(vec![(1, 2), (2, 1)], vec![(1, 2), (2, 2), (3, 1)]) {
        for (min_isr, bits) in (1..=replicas).flat_map(|min| (0..16).map(move |bits| (min, bits))) {
            let [waits_for_isr, unclean, flush, elr] = [1, 2, 4, 8].map(|bit| bits & bit != 0);
            let has_broker_epochs = true;
            let config = Config {
                replicas,
                min_isr,
                waits_for_isr,
                unclean,
                flush,
                elr,
                has_broker_epochs,
                records,
            };
            configs.push(config);
            configs.extend((bits == 1).then_some(Config { has_broker_epochs: false, ..config }));
        }
    }
    parallel::map(configs.len(), |number| {
        let config = configs[number];
        let switch = |is_on| if is_on { "on" } else { "off" };
        let options = format!(
            "--replication-factor {} --min-insync-replicas {} --acks {} --unclean-elections {} --flush {} \
             --eligible-leader-replicas {} --kafka-version {} --failures 3",
            config.replicas,
            config.min_isr,
            if config.waits_for_isr { "all" } else { "1" },
            switch(config.unclean),
            switch(config.flush),
            switch(config.elr),
            if config.has_broker_epochs { "4.4" } else { "3.4" },
        );
        let found = sets(&Folder::new().risk(&options, 0)["groups"][0]["losses"]);
        assert_eq!(BTreeSet::from_iter(found), smallest_losses(config, 3), "{options}");
    });
}
