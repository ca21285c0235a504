//! A state machine test: `hardened` gives the same answers as a small reference, which is written from the chapter and
//! shares no code with the model. The reference has no clock and no packets, so time passes after each request.

use highwater::isr::{AckLevel, IsrGroup, ReadLevel, Rules, Variant};
use highwater_ticks::kernel::Untraced;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use proptest_state_machine::{ReferenceStateMachine, StateMachineTest, prop_state_machine};

const NAMES: [&str; 3] = ["node-1", "node-2", "node-3"];

#[derive(Clone, Copy, Debug)]
enum Request {
    Write(u8, AckLevel),
    /// A key, a level, and the node of a `LOCAL` read.
    Read(u8, ReadLevel, usize),
    Slow(usize, bool),
    Crash(usize),
    Restart(usize),
    Elect(usize),
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Answer {
    Done,
    /// Whether the write is accepted, and its offset.
    Written(bool, usize),
    /// The value, and the offset up to which it was read.
    Read(Option<u8>, usize),
}

#[derive(Clone, Debug, Default)]
struct Replica {
    log: Vec<(u8, u8)>,
    is_down: bool,
    is_slow: bool,
    is_outside_isr: bool,
}

#[derive(Clone, Debug, Default)]
struct Reference {
    replicas: [Replica; 3],
    leader: usize,
    high_watermark: usize,
    min_insync: usize,
    /// The number of requests so far, which is also the value of the latest write.
    requests: u8,
    /// The answer to the latest request; `None` for an error.
    answer: Option<Answer>,
}

impl Reference {
    fn isr(&self) -> Vec<&'static str> {
        (0..3).filter(|&node| !self.replicas[node].is_outside_isr).map(|node| NAMES[node]).collect()
    }

    fn has_minimum(&self) -> bool {
        self.isr().len() >= self.min_insync
    }

    fn up(&mut self, node: usize) -> Option<&mut Replica> {
        Some(&mut self.replicas[node]).filter(|replica| !replica.is_down)
    }

    fn let_time_pass(&mut self) {
        let Some(log) = self.up(self.leader).map(|leader| leader.log.clone()) else { return };
        for replica in self.replicas.iter_mut().filter(|replica| !replica.is_down) {
            if replica.is_slow {
                replica.is_outside_isr |= replica.log != log;
            } else {
                (replica.log, replica.is_outside_isr) = (log.clone(), false);
            }
        }
        if self.has_minimum() {
            self.high_watermark = log.len();
        }
    }

    fn answer(&mut self, request: Request) -> Option<Answer> {
        let Self { leader, high_watermark, requests, .. } = *self;
        let has_minimum = self.has_minimum();
        match request {
            Request::Write(key, ack) => {
                let log = &mut self.up(leader).filter(|_| ack != AckLevel::Quorum)?.log;
                if ack == AckLevel::Leader || has_minimum {
                    log.push((key, requests));
                }
                let offset = log.len();
                self.let_time_pass();
                return Some(Answer::Written(
                    ack == AckLevel::Leader || self.has_minimum(),
                    offset,
                ));
            }
            Request::Read(key, level, node) => {
                let log = &self.up(if level == ReadLevel::Local { node } else { leader })?.log;
                let is_served =
                    level != ReadLevel::Linearizable || has_minimum && log.len() == high_watermark;
                let value = log.iter().rfind(|entry| entry.0 == key).map(|entry| entry.1);
                return is_served.then_some(Answer::Read(value, log.len()));
            }
            Request::Slow(node, is_slow) => {
                self.up(node).filter(|_| node != leader)?.is_slow = is_slow;
                // Catching up needs the leader, here and after a restart.
                if !is_slow {
                    self.up(leader)?;
                }
            }
            Request::Crash(node) => {
                let replica = self.up(node)?;
                (replica.is_down, replica.is_outside_isr) = (true, true);
            }
            Request::Restart(node) => {
                std::mem::take(&mut self.replicas[node].is_down).then_some(())?;
                self.up(leader)?;
            }
            Request::Elect(node) => {
                let winner = self.up(node).filter(|it| !it.is_outside_isr && node != leader)?;
                winner.log.truncate(high_watermark);
                self.leader = node;
            }
        }
        Some(Answer::Done)
    }
}

impl ReferenceStateMachine for Reference {
    type State = Self;
    type Transition = Request;

    fn init_state() -> BoxedStrategy<Self> {
        (1..=3_usize).prop_map(|min_insync| Self { min_insync, ..Self::default() }).boxed()
    }

    fn transitions(_: &Self) -> BoxedStrategy<Request> {
        let (key, node) = (|| 0..2_u8, || 0..3_usize);
        let ack = prop::sample::select(&[AckLevel::AllIsr, AckLevel::Leader, AckLevel::Quorum][..]);
        let level = prop::sample::select(
            &[ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable][..],
        );
        prop_oneof![
            4 => (key(), ack).prop_map(|(key, ack)| Request::Write(key, ack)),
            4 => (key(), level, node()).prop_map(|(key, level, node)| Request::Read(key, level, node)),
            2 => (node(), prop::bool::weighted(0.3)).prop_map(|(node, slow)| Request::Slow(node, slow)),
            1 => node().prop_map(Request::Crash),
            2 => node().prop_map(Request::Restart),
            2 => node().prop_map(Request::Elect),
        ]
        .boxed()
    }

    /// An election can send a snapshot to a slow follower, whose membership then depends on the order of packets.
    fn preconditions(state: &Self, request: &Request) -> bool {
        !matches!(request, Request::Elect(_))
            || state.replicas.iter().all(|replica| !replica.is_slow)
    }

    fn apply(mut state: Self, request: &Request) -> Self {
        state.requests += 1;
        state.answer = state.answer(*request);
        state.let_time_pass();
        state
    }
}

struct Hardened;

impl StateMachineTest for Hardened {
    type SystemUnderTest = IsrGroup;
    type Reference = Reference;

    fn init_test(reference: &Reference) -> IsrGroup {
        let builder = IsrGroup::builder().min_insync_replicas(reference.min_insync as u64);
        builder
            .log_retention_entries(64)
            .build_with(Rules::of(Variant::Hardened), true, Untraced)
            .unwrap()
    }

    fn apply(mut group: IsrGroup, reference: &Reference, request: Request) -> IsrGroup {
        let done = |()| Answer::Done;
        let answer = match request {
            Request::Write(key, ack) => group
                .client_write([key], [reference.requests], ack)
                .map(|it| Answer::Written(it.accepted, it.offset as usize)),
            Request::Read(key, level, node) => group
                .client_read([key], level, (level == ReadLevel::Local).then_some(NAMES[node]))
                .map(|it| Answer::Read(it.value.map(|value| value[0]), it.offset as usize)),
            Request::Slow(node, is_slow) => group.set_replica_slow(NAMES[node], is_slow).map(done),
            Request::Crash(node) => group.crash(NAMES[node], false).map(done),
            Request::Restart(node) => group.restart(NAMES[node]).map(done),
            Request::Elect(node) => group.controller_elect(NAMES[node]).map(done),
        };
        assert_eq!(answer.ok(), reference.answer);
        (0..10).for_each(|_| group.tick());
        assert_eq!(group.isr(), reference.isr());
        assert_eq!(group.high_watermark() as usize, reference.high_watermark);
        group
    }
}

prop_state_machine! {
    #![proptest_config(Config {
        cases: 2000, rng_seed: RngSeed::Fixed(0), failure_persistence: None, ..Config::default()
    })]

    #[test]
    fn hardened_answers_as_the_reference_does(sequential 1..40 => Hardened);
}
