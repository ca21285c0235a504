//! Rungs whose states multiply long before a node gets deep.

use super::super::proof::Proof;
use super::super::race::Lessons;
use super::super::stop::ENDLESS;
use super::{Stop, configuration};
use crate::{Id, Io, Node, Nodes, Request};
use highwater_engine::declare_model;
use highwater_engine::model::with_rule;
use highwater_invariants::Selection;
use highwater_registry::proof::{End, Rung, Task, prove};
use std::collections::BTreeMap;

declare_model! {
    #[derive(Default)]
    struct Habits {
        /// It remembers the order of its timeouts.
        lists: bool,
        /// It does so in a map.
        maps: bool,
        /// It counts its timeouts.
        counts: bool,
        /// It counts the echoes of its count.
        pings: bool,
        /// Its count ends at 30.
        caps: bool,
        /// It panics at its second request.
        tires: bool,
    }
}

#[derive(Clone, Hash, Debug, Default)]
struct Hoarder {
    list: Vec<u8>,
    map: BTreeMap<usize, u8>,
    count: u32,
    requests: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Ping(u32),
    Pong(u32),
}

impl Node for Hoarder {
    type Config = Habits;
    type Message = Message;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("left", 1);
        io.set_timer("right", 1);
        Self::default()
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Ping(count) => io.send(from, Message::Pong(count)),
            Message::Pong(30) if io.config().caps => {}
            Message::Pong(count) => self.count += u32::from(count == self.count),
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 1);
        let habits = io.config();
        let side = u8::from(timer == "left");
        self.count += u32::from(habits.counts);
        if habits.lists {
            self.list.push(side);
        }
        if habits.maps {
            self.map.insert(self.map.len(), side);
        }
        if habits.pings {
            io.send(io.id(), Message::Ping(self.count));
        }
    }

    fn request(&mut self, _: Request, io: &mut Io<Self>) {
        self.requests += 1;
        assert!(!io.config().tires || self.requests < 2);
    }
}

fn model(nodes: usize, habits: &[&str]) -> Nodes<Hoarder> {
    let model = Nodes::new(nodes, Habits::default());
    habits.iter().fold(model, |model, habit| with_rule(&model, habit).unwrap())
}

/// Explores a rung that ends as soon as a probe succeeds.
fn probed(habits: &[&str]) -> (Result<(), Stop>, Rung) {
    let model = model(3, habits);
    let mut rung = Rung::default();
    let mut proof = Proof {
        code: &model,
        budget: &configuration(&model, &model).classes.budget("deliver").unwrap(),
        selection: Selection::NONE,
        proceed: &|it| if it.work > 10_000_000 { Err(Stop::Limit("")) } else { Ok(()) },
        endless_effort: 0,
        rung: &mut rung,
        work: 0,
        lessons: Lessons::default(),
        has_listed: false,
    };
    (proof.run(), rung)
}

#[test]
fn a_growing_field_ends_its_rung_and_is_named() {
    for (habit, field) in [("lists", "`list`"), ("maps", "`map`"), ("pings", "`count`")] {
        let (result, rung) = probed(&[habit]);
        assert!(matches!(result, Err(Stop::Limit(ENDLESS))), "{habit}: {result:?}");
        assert!(rung.growth.as_ref().is_some_and(|it| it.contains(field)), "{rung:?}");
    }
}

#[test]
fn a_field_with_a_cap_is_proved() {
    let (result, rung) = probed(&["pings", "caps"]);
    assert!(result.is_ok(), "{result:?}");
    assert_eq!(rung.states, 31 * 31 * 31);
}

fn ladder(model: &Nodes<Hoarder>) -> Vec<Rung> {
    prove(model, &Task::new(Selection::NONE)).unwrap().rungs
}

#[test]
fn a_violation_above_an_endless_rung_is_found() {
    let rungs = ladder(&model(1, &["counts", "tires"]).linearizable());
    assert_eq!(rungs[0].reason, ENDLESS);
    assert_eq!(rungs.last().unwrap().end, End::Violated);
}

#[test]
fn a_ladder_of_endless_rungs_ends_without_a_proof() {
    let ends: Vec<_> = ladder(&model(1, &["counts"])).iter().map(|it| it.end).collect();
    assert_eq!(ends, [End::CutShort; 3]);
}
