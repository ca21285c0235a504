//! Properties that call `operations`.

use crate::{Cluster, Id, Io, Node, Nodes, Step};
use highwater_engine::declare_model;
use highwater_engine::model::Model;
use highwater_engine::property::{Property, Transition, always, reachable, step};
use highwater_engine::scenario::property_named;
use highwater_invariants::Selection;
use highwater_registry::proof::{End, Ladder, Task, prove};

declare_model! {
    struct Beats {
        /// The number of different messages that the first node sends to each other node.
        notes: u8 = 1..=99,
    }
}

#[derive(Clone, Hash, Debug)]
struct Member;

fn timers(model: &Nodes<Member>, cluster: &Cluster<Member>) -> usize {
    model.operations(cluster).into_iter().filter(|it| matches!(it, Step::Timeout { .. })).count()
}

fn deliveries(model: &Nodes<Member>, cluster: &Cluster<Member>) -> Vec<Step> {
    model.operations(cluster).into_iter().filter(|it| matches!(it, Step::Deliver { .. })).collect()
}

fn texts(model: &Nodes<Member>, cluster: &Cluster<Member>) -> Vec<String> {
    let text = |mut step: Step| format!("{:?}", step.message_mut().unwrap().2);
    deliveries(model, cluster).into_iter().map(text).collect()
}

impl Node for Member {
    type Config = Beats;
    type Message = u8;
    type Disk = ();

    const PROPERTIES: &'static [Property<Nodes<Self>>] = &[
        always("has-timer", |model, it| timers(model, it) > 0),
        always("all-timers", |model: &Nodes<Self>, it| timers(model, it) == model.setup.nodes),
        step("no-new-timer", |model, transition: &Transition<'_, Nodes<Self>>| {
            timers(model, transition.after) <= timers(model, transition.before)
        }),
        always("short-texts", |model, it| texts(model, it).iter().all(|it| it.len() < 3)),
        always("not-two", |model, it| deliveries(model, it).len() != 2),
        always("not-overtaken", |model, it| texts(model, it) != ["2", "0"]),
        always("premise", |_, _| false).when(|model, it| deliveries(model, it).len() == 2),
        always("past", |_, _| true).once(|model, it| deliveries(model, it).len() == 2),
        reachable("two", |model, it| deliveries(model, it).len() == 2),
        step("no-copy", |model, transition: &Transition<'_, Nodes<Self>>| {
            !deliveries(model, transition.after).contains(transition.operation)
        }),
        step("all-new", |model, transition: &Transition<'_, Nodes<Self>>| {
            let [before, after] =
                [transition.before, transition.after].map(|it| deliveries(model, it).len());
            after != before + 1
        }),
    ];

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("beat", 1);
        Self
    }

    fn receive(&mut self, _: Id, _: u8, _: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if io.id().index() == 0 {
            (0..io.config().notes).for_each(|note| io.broadcast(note));
            io.set_timer(timer, 1);
        }
    }
}

fn explored(notes: u8, property: &str) -> Result<Ladder<Nodes<Member>>, String> {
    let model = Nodes::new(2, Beats { notes });
    let mut task = Task::new(Selection::only(property_named(&model, property).unwrap()));
    task.operations = Some("deliver");
    prove(&model, &task)
}

#[test]
fn a_property_that_no_message_changes_is_proved() {
    for (notes, property) in [(30, "has-timer"), (3, "no-new-timer"), (3, "short-texts")] {
        let ladder = explored(notes, property).unwrap();
        assert_eq!(ladder.rungs[0].end, End::Proved, "{property}");
        assert!(ladder.left_out.iter().any(|it| it.starts_with("cuts and pauses")));
    }
}

#[test]
fn a_property_about_timers_can_be_violated() {
    assert_eq!(explored(3, "all-timers").unwrap().rungs[0].end, End::Violated);
}

#[test]
fn a_property_that_some_network_changes_is_refused() {
    for property in ["not-two", "not-overtaken", "premise", "past", "two", "no-copy", "all-new"] {
        assert!(explored(3, property).expect_err(property).contains("sees the messages"));
    }
}

#[test]
fn too_many_networks_leave_the_property_unproved() {
    let rung = explored(30, "short-texts").unwrap().rungs.remove(0);
    assert!(rung.end == End::CutShort && rung.reason.contains("to short-texts,"), "{rung:?}");
}
