//! The plan of a liveness test: the last faults and other events, and the clients after them.
//!
//! Events name nodes by their roles, so a plan still fits its run when shrinking removes steps or nodes.

use super::{Latency, Link, NodeFault, Target};
use highwater_base::text::expected;
use std::fmt;

const EVENTS_MAX: usize = 12;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TestPlan {
    events: [Option<Event>; EVENTS_MAX],
    pub workload: Workload,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Event {
    /// All faults end.
    Heal,
    /// The usual recovery.
    Recover,
    /// Anywhere in a plan, it lets faults leave too few replicas.
    BelowMinimum,
    /// One request at the leader.
    Write,
    Read,
    Wait(u8),
    /// The leader gets a write in each of these ticks.
    Writes(u8),
    /// An operator gives the leader or the controller one of their commands, which this number selects.
    Command(u8),
    /// Time passes until some node has another role, epoch or ISR.
    Change,
    /// Time passes until there is a new leader.
    Election,
    Hit(Target, NodeFault),
    Cut(Link),
    /// From now on, except in the usual recovery.
    Latency(Latency),
}

/// The clients, the simplest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Workload {
    NoClients,
    /// No requests either, but the replicas must catch up.
    Idle,
    SequentialWrites,
    SequentialReads,
    /// These send in every tick, also while their requests are open.
    SustainedWrites,
    SustainedReads,
    Sustained,
    /// Several readers and writers, each with one request at a time.
    Busy,
}

impl Workload {
    const NAMED: [(&'static str, Self); 8] = [
        ("no-clients", Self::NoClients),
        ("idle", Self::Idle),
        ("lone-write", Self::SequentialWrites),
        ("lone-read", Self::SequentialReads),
        ("steady-writes", Self::SustainedWrites),
        ("steady-reads", Self::SustainedReads),
        ("steady", Self::Sustained),
        ("busy", Self::Busy),
    ];

    /// Whether requests overlap.
    pub(crate) const fn is_load(self) -> bool {
        matches!(self, Self::SustainedWrites | Self::SustainedReads | Self::Sustained | Self::Busy)
    }

    pub(crate) const fn only_reads(self) -> bool {
        matches!(self, Self::SequentialReads | Self::SustainedReads)
    }

    pub(crate) const fn only_writes(self) -> bool {
        matches!(self, Self::SequentialWrites | Self::SustainedWrites)
    }
}

impl Event {
    /// All but the links, and those with a number.
    const NAMED: [(&'static str, Self); 30] = {
        use Event::Hit;
        use NodeFault::{CutOff, Deaf, Down, HungDisk, Paused, ReachesOnlyController};
        use NodeFault::{ReceivesOnly, Restarts, SendsOnly, Slow};
        use Target::{Controller, Follower, Leader, OtherFollower};
        [
            ("heal", Self::Heal),
            ("recover", Self::Recover),
            ("below-minimum", Self::BelowMinimum),
            ("write", Self::Write),
            ("read", Self::Read),
            ("change", Self::Change),
            ("election", Self::Election),
            ("leader-down", Hit(Leader, Down)),
            ("leader-restarts", Hit(Leader, Restarts)),
            ("leader-paused", Hit(Leader, Paused)),
            ("leader-cut-off", Hit(Leader, CutOff)),
            ("leader-sends-only", Hit(Leader, Deaf)),
            ("leader-reaches-only-controller", Hit(Leader, ReachesOnlyController)),
            ("leader-disk-hangs", Hit(Leader, HungDisk)),
            ("follower-down", Hit(Follower, Down)),
            ("follower-restarts", Hit(Follower, Restarts)),
            ("follower-paused", Hit(Follower, Paused)),
            ("follower-cut-off", Hit(Follower, CutOff)),
            ("follower-sends-only", Hit(Follower, SendsOnly)),
            ("follower-receives-only", Hit(Follower, ReceivesOnly)),
            ("follower-slow", Hit(Follower, Slow)),
            ("follower-disk-hangs", Hit(Follower, HungDisk)),
            ("other-follower-down", Hit(OtherFollower, Down)),
            ("other-follower-restarts", Hit(OtherFollower, Restarts)),
            ("other-follower-paused", Hit(OtherFollower, Paused)),
            ("other-follower-cut-off", Hit(OtherFollower, CutOff)),
            ("other-follower-sends-only", Hit(OtherFollower, SendsOnly)),
            ("other-follower-receives-only", Hit(OtherFollower, ReceivesOnly)),
            ("other-follower-slow", Hit(OtherFollower, Slow)),
            ("controller-restarts", Hit(Controller, Restarts)),
        ]
    };

    fn parse(word: &str) -> Result<Self, String> {
        if let Some((name @ ("wait" | "writes"), ticks)) = word.split_once('-') {
            return ticks
                .parse()
                .map(if name == "wait" { Self::Wait } else { Self::Writes })
                .map_err(|_| format!("{word:?}: give 0 to 255 ticks"));
        }
        if let Some(number) = word.strip_prefix("command-") {
            return number
                .parse()
                .map(Self::Command)
                .map_err(|_| format!("{word:?}: give a number from 0 to 255"));
        }
        if let Some(latency) = Latency::parse(word) {
            return latency.map(Self::Latency);
        }
        if let Some(link) = named(&Link::NAMED, word) {
            return Ok(Self::Cut(link));
        }
        named(&Self::NAMED, word).ok_or_else(|| {
            let links = Link::NAMED.map(|it| it.0);
            let numbered =
                ["wait-10", "writes-10", "command-0", "latency-2", "links-2", "jitter-2"];
            let known = Self::NAMED.iter().map(|it| it.0).chain(links).chain(numbered);
            format!("unknown event {word:?}; {}", expected(word, known))
        })
    }

    fn complexity(self) -> u64 {
        1 + match self {
            Self::Wait(ticks) => ticks.into(),
            Self::Writes(ticks) => 2 * u64::from(ticks),
            Self::Hit(target, fault) => target as u64 + fault.complexity(),
            Self::Cut(link) => link.victim as u64 + NodeFault::Deaf.complexity(),
            Self::Latency(latency) => latency.complexity(),
            _ => 0,
        }
    }

    fn simpler(self) -> Vec<Self> {
        match self {
            Self::Wait(ticks @ 2..) => vec![Self::Wait(ticks / 2), Self::Wait(ticks - 1)],
            Self::Writes(ticks @ 1..) => {
                vec![Self::Wait(ticks), Self::Writes(ticks / 2), Self::Writes(ticks - 1)]
            }
            Self::Latency(latency) => latency.simpler().map(Self::Latency).collect(),
            Self::Hit(Target::Controller, _) => Vec::new(),
            Self::Hit(target, fault) if fault.is_gray() => vec![Self::Hit(target, NodeFault::Down)],
            Self::Cut(link) => vec![Self::Hit(link.victim, NodeFault::Down)],
            Self::Hit(target, fault) => {
                vec![Self::Hit(target, NodeFault::Down), Self::Hit(Target::Follower, fault)]
            }
            _ => Vec::new(),
        }
    }
}

impl TestPlan {
    pub(crate) fn new(events: impl IntoIterator<Item = Event>, workload: Workload) -> Self {
        let mut events = events.into_iter();
        Self { events: std::array::from_fn(|_| events.next()), workload }
    }

    /// `others` are the further names that may stand alone, for the error.
    pub(crate) fn parse(text: &str, others: &[&str]) -> Result<Self, String> {
        let mut words: Vec<_> = text.split(',').map(str::trim).collect();
        let last = words.pop().unwrap_or_default();
        let workload = named(&Workload::NAMED, last).ok_or_else(|| {
            let known = Workload::NAMED.iter().map(|it| it.0);
            if words.is_empty() && Event::parse(last).is_err() {
                let known = others.iter().copied().chain(known.map(|it| it as &str));
                return format!("unknown stress {last:?}; {}", expected(last, known));
            }
            format!(
                "a liveness test ends with its clients, not with {last:?}; {}",
                expected(last, known)
            )
        })?;
        if words.len() > EVENTS_MAX {
            return Err(format!("a liveness test has at most {EVENTS_MAX} events"));
        }
        let events: Result<Vec<_>, _> = words.into_iter().map(Event::parse).collect();
        Ok(Self::new(events?, workload))
    }

    pub(crate) fn events(self) -> impl Iterator<Item = Event> {
        self.events.into_iter().flatten()
    }

    /// The latency that its clients meet.
    pub(crate) fn latency(self) -> Latency {
        self.events().fold(Latency::ONE_TICK, |earlier, event| match event {
            Event::Latency(latency) => latency,
            _ => earlier,
        })
    }

    pub(crate) fn has(self, event: Event) -> bool {
        self.events.contains(&Some(event))
    }

    /// Whether a fault may outlast a command. The command could then have left too few nodes, by removing a healthy one.
    pub(super) fn has_fault_beyond_command(self) -> bool {
        let events: Vec<_> = self.events().collect();
        let Some(first) = events.iter().position(|it| matches!(it, Event::Command(_))) else {
            return false;
        };
        let is_decisive = |it: &&Event| {
            matches!(
                it,
                Event::Command(_) | Event::Hit(..) | Event::Cut(_) | Event::Heal | Event::Recover
            )
        };
        !matches!(events[first..].iter().rfind(is_decisive), Some(Event::Heal | Event::Recover))
    }

    pub(crate) fn complexity(self) -> u64 {
        self.workload as u64 + self.events().map(Event::complexity).sum::<u64>()
    }

    /// The plans with one event less, a milder one, or simpler clients.
    pub(crate) fn simpler(self) -> Vec<Self> {
        let mut all = vec![Self::new([], self.workload)];
        for (index, event) in self.events().enumerate() {
            for other in [None].into_iter().chain(event.simpler().into_iter().map(Some)) {
                let mut events = self.events;
                events[index] = other;
                all.push(Self::new(events.into_iter().flatten(), self.workload));
            }
        }
        all.extend(Workload::NAMED.map(|(_, workload)| Self::new(self.events(), workload)));
        all.retain(|it| it.complexity() < self.complexity());
        all.dedup();
        all
    }
}

impl fmt::Display for TestPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for event in self.events() {
            match event {
                Event::Wait(ticks) => write!(f, "wait-{ticks},")?,
                Event::Writes(ticks) => write!(f, "writes-{ticks},")?,
                Event::Command(number) => write!(f, "command-{number},")?,
                Event::Latency(latency) => write!(f, "{latency},")?,
                Event::Cut(link) => write!(f, "{},", name(&Link::NAMED, &link))?,
                _ => write!(f, "{},", name(&Event::NAMED, &event))?,
            }
        }
        f.write_str(name(&Workload::NAMED, &self.workload))
    }
}

pub(super) fn named<T: Copy>(table: &[(&str, T)], name: &str) -> Option<T> {
    table.iter().find(|it| it.0 == name).map(|it| it.1)
}

pub(super) fn name<T: PartialEq>(table: &[(&'static str, T)], item: &T) -> &'static str {
    table.iter().find(|it| it.1 == *item).expect("each has a name").0
}
