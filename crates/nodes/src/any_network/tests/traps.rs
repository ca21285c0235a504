//! Bugs that a reduction or a shortcut could hide.

use super::{STATES_MAX, Stop, rung, rung_within, searched};
use crate::{
    Answer, Cluster, Fault, Id, Io, Level, Limit, LogNode, LogView, Node, Nodes, Request, Step,
};
use highwater_engine::declare_model;
use highwater_engine::model::{Model, with_rule};
use highwater_engine::property::{Property, Transition, always, step};
use highwater_engine::scenario::property_named;
use highwater_invariants::Selection;
use highwater_registry::proof::{End, Rung, Task, prove};
use std::hash::{Hash, Hasher};

declare_model! {
    #[derive(Default)]
    struct Traps {
        /// The first node stops at its first start, and panics at a message, which the second one repeats.
        boots_late: bool,
        /// After a crash, a repair takes many starts. The last one panics if its sync fails.
        starts_in_stages: bool,
        /// A write leaves a disk unsynced, with which no start may happen, and then another.
        writes_twice: bool,
        /// A dial turns. In one position, a second timer sets a flag outside the hash.
        flags: bool,
        /// The eighth node panics at the next turn with that flag.
        obeys_flag: bool,
        /// Each turn counts outside the hash.
        counts: bool,
        /// The second timer sends a note instead, which is fatal in one position.
        notes: bool,
        /// The second timer sends a harmless note instead.
        greets: bool,
        /// After a weak write, the dial swings. A weak write panics on its first side, and a strong one on the other.
        resents: bool,
    }
}

#[derive(Clone, Debug, Default)]
struct Trap {
    dial: u16,
    flag: bool,
    turns: u32,
}

impl Hash for Trap {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.dial.hash(hasher);
    }
}

/// All notes are equal.
#[derive(Clone, Eq, Debug)]
struct Note {
    is_fatal: bool,
}

impl PartialEq for Note {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Hash for Note {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Node for Trap {
    type Config = Traps;
    type Message = Note;
    type Disk = u8;

    const PROPERTIES: &'static [Property<Nodes<Self>>] = &[
        always("not-all-flags", |_, it: &Cluster<Self>| !it.nodes().all(|it| it.1.flag)),
        step("no-flag-before", |_, transition: &Transition<'_, Nodes<Self>>| {
            !transition.before.nodes().all(|it| it.1.flag)
        }),
        always("few-turns", |_, it: &Cluster<Self>| it.nodes().all(|it| it.1.turns < 150)),
        always("in-range", |_, it: &Cluster<Self>| it.nodes().all(|it| it.1.dial < 40)),
        always("no-delivery", |model: &Nodes<Self>, cluster: &Cluster<Self>| {
            !model.operations(cluster).into_iter().any(|it| matches!(it, Step::Deliver { .. }))
        }),
        always("none-shown", |_, it: &Cluster<Self>| format!("{it:?}").ends_with(" 0 in flight")),
    ];

    fn start(disk: Option<u8>, io: &mut Io<Self>) -> Self {
        let traps = io.config();
        let stage = disk.unwrap_or(0);
        assert!(!traps.writes_twice || stage != 1);
        if traps.boots_late && io.id().index() > 0 {
            io.set_timer("retry", 1);
        } else if traps.boots_late && stage == 0 || traps.starts_in_stages && stage < 9 {
            io.save(stage + 1);
            if traps.boots_late || stage > 0 {
                io.stop();
            }
        } else if traps.starts_in_stages {
            io.try_sync().unwrap();
        } else if traps.flags {
            io.set_timer("turn", 1);
            io.set_timer("reset", 1);
        }
        Self::default()
    }

    fn receive(&mut self, _: Id, note: Note, _: &mut Io<Self>) {
        assert!(!note.is_fatal);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 1);
        let traps = io.config();
        let positions = if traps.obeys_flag { 900 } else { 40 };
        match timer {
            "retry" => io.send(Id::new(0), Note { is_fatal: true }),
            "swing" => self.dial = 3 - self.dial,
            "turn" => {
                assert!(!(self.flag && traps.obeys_flag && io.id().index() == 7));
                self.dial = (self.dial + 1) % positions;
                self.turns += u32::from(traps.counts);
            }
            _ if traps.greets => io.send(io.id(), Note { is_fatal: false }),
            _ if traps.notes => {
                io.send(io.id(), Note { is_fatal: std::mem::take(&mut self.dial) == 33 });
            }
            _ if self.dial == positions - 7 => self.flag = true,
            _ => self.dial = 0,
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        assert!(!(io.config().resents && self.dial == 2));
        if io.config().writes_twice {
            io.save(1);
            io.save(2);
            io.answer(request, Answer::Done);
        }
    }

    fn weak_request(&mut self, _: Request, _: Level, io: &mut Io<Self>) {
        assert_ne!(self.dial, 1);
        self.dial = 1;
        io.set_timer("swing", 1);
    }
}

impl LogNode for Trap {
    fn log(&self) -> LogView {
        LogView::default()
    }
}

fn model(nodes: usize, traps: &[&str]) -> Nodes<Trap> {
    let model = Nodes::new(nodes, Traps::default()).surviving(Fault::IoError, Limit::All);
    traps.iter().fold(model, |model, trap| with_rule(&model, trap).unwrap())
}

fn checked(model: &Nodes<Trap>, property: &str) -> Rung {
    checked_within(STATES_MAX, model, property)
}

fn checked_within(states_max: u64, model: &Nodes<Trap>, property: &str) -> Rung {
    rung_within(
        states_max,
        model,
        "deliver",
        Selection::only(property_named(model, property).unwrap()),
    )
}

/// Requires that the exploration itself finds a panic, and that the simulator confirms it.
fn assert_panics(model: &Nodes<Trap>, bounds: &str) {
    assert!(matches!(
        searched(model, bounds, Selection::NONE, |_| Ok(())),
        Err(Stop::Violation(..))
    ));
    assert_eq!(rung(model, bounds, Selection::NONE).end, End::Violated);
}

#[test]
fn a_retry_reaches_a_node_after_its_restart() {
    assert_panics(&model(2, &["boots-late"]), "deliver");
}

#[test]
fn an_io_error_reaches_the_last_of_many_starts() {
    let model = model(1, &["starts-in-stages"]);
    assert_eq!(rung(&model, "crash=1", Selection::NONE).end, End::Proved);
    assert_panics(&model, "io_error=1,crash=1");
    let plain: Vec<_> = model.operations(&model.start(0).unwrap()).into_iter().collect();
    assert!(plain.contains(&Step::IoError { node: Id::new(0), after: 8 }));
}

#[test]
fn disks_stay_unsynced_while_power_can_be_lost() {
    let model = model(2, &["writes-twice"]).linearizable().surviving(Fault::LoseDisk, Limit::All);
    assert_eq!(rung(&model, "write=1,crash=1,lose_disk=1", Selection::NONE).end, End::Proved);
    for bounds in ["write=1,power_loss=1", "write+power_loss=2"] {
        assert_panics(&model, bounds);
    }
}

#[test]
fn the_panic_of_a_weak_write_hides_no_other() {
    let model = model(1, &["resents"]).with_log_invariants().with_leader_writes();
    assert_eq!(rung(&model, "write=2,weak=0", Selection::NONE).end, End::Proved);
    assert_panics(&model, "write=2,weak=1");
}

#[test]
fn properties_see_the_fields_outside_the_hash() {
    for traps in [&["flags"][..], &["flags", "counts"]] {
        assert_eq!(checked(&model(2, traps), "not-all-flags").end, End::Violated, "{traps:?}");
        assert_eq!(checked(&model(1, traps), "no-flag-before").end, End::Violated, "{traps:?}");
    }
    // Each count is a state of its own.
    let counted = checked_within(u64::MAX, &model(1, &["flags", "counts"]), "few-turns");
    assert_eq!(counted.end, End::Violated);
}

#[test]
fn only_an_endless_field_is_left_unaudited() {
    for (traps, expected) in [(&["flags"][..], ""), (&["flags", "counts"], "turns")] {
        let Rung { end, unaudited, .. } = checked(&model(1, traps), "in-range");
        assert_eq!((end, &*unaudited.concat()), (End::Proved, expected));
    }
}

#[test]
fn the_limit_of_states_also_holds_for_hidden_fields() {
    let model = model(1, &["flags"]);
    let mut rungs = (1..100).map(|states_max| checked_within(states_max, &model, "in-range"));
    assert_eq!(rungs.find(|it| it.end == End::Proved).unwrap().unaudited, ["flag"]);
}

#[test]
fn one_wrong_merge_among_thousands_is_found() {
    let Rung { end, reason, .. } =
        rung(&model(8, &["flags", "obeys-flag"]), "deliver", Selection::NONE);
    assert!(end == End::Flawed && reason.contains("flag: true"), "{reason}");
}

#[test]
fn equal_messages_with_different_effects_get_no_proof() {
    let end = rung(&model(1, &["flags", "notes"]), "deliver", Selection::NONE).end;
    assert!(matches!(end, End::Violated | End::Flawed), "{end:?}");
}

#[test]
fn no_property_may_see_the_messages_in_any_way() {
    let model = model(1, &["flags", "greets"]);
    for property in ["no-delivery", "none-shown"] {
        let task = Task::new(Selection::only(property_named(&model, property).unwrap()));
        assert!(prove(&model, &task).unwrap_err().contains("sees the messages"));
    }
}

#[test]
fn a_rung_is_idle_if_no_request_succeeds() {
    let is_idle = |model: &_, bounds| rung::<Trap>(model, bounds, Selection::NONE).is_idle;
    let silent = model(1, &[]).linearizable();
    assert!(
        is_idle(&silent, "write=1") && is_idle(&silent, "read=1") && !is_idle(&silent, "crash=1")
    );
    assert!(!is_idle(&silent.except("recovery", "it never answers"), "write=1"));
    assert!(!is_idle(&model(1, &["writes-twice"]).linearizable(), "write=1"));
}

#[test]
fn goals_are_those_of_runs_within_the_bounds() {
    let reached = |bounds| rung(&model(2, &[]).linearizable(), bounds, Selection::NONE).reached;
    assert_eq!(reached("crash=2"), ["all nodes are down at once"]);
    assert_eq!(reached("write=1,crash=1"), ["a node crashes while a request is open"]);
}
