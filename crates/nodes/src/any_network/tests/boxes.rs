//! Compares the boxes with the exact search, on random protocols and on states that no run reaches.

use super::super::boxes::{self, Memory, Tracked};
use super::super::coverage::Coverage;
use super::super::monitors::Kept;
use super::super::proof::Proof;
use super::super::race::Lessons;
use super::super::search::Search;
use super::super::subject::ErasedModel;
use super::super::visited::State;
use super::{Stop, built_in, configuration, for_protocols, searched, within_states};
use crate::checks::goal_bits;
use crate::{Answer, Id, Io, LogNode, LogView, Node, Nodes, Request, Value};
use highwater_base::parallel::lock;
use highwater_base::test_size::sized;
use highwater_engine::declare_model;
use highwater_engine::model::with_rule;
use highwater_invariants::{PropertyId, Selection};
use highwater_registry::proof::{End, Rung};
use std::sync::Mutex;

/// Runs the boxes alone, and then `then` on their table.
fn boxed<N: Node, T>(
    model: &Nodes<N>,
    task: (&str, Selection),
    tracked: Tracked,
    then: impl FnOnce(&mut Search<'_>, &boxes::Boxes, Coverage) -> Result<T, Stop>,
) -> Result<T, Stop> {
    boxed_with(model, task, (tracked, Memory::USUAL), then)
}

fn boxed_with<N: Node, T>(
    model: &Nodes<N>,
    (bounds, selection): (&str, Selection),
    (mut tracked, memory): (Tracked, Memory),
    then: impl FnOnce(&mut Search<'_>, &boxes::Boxes, Coverage) -> Result<T, Stop>,
) -> Result<T, Stop> {
    let budget = configuration(model, model).classes.budget(bounds).unwrap();
    let subject = model.subject(selection);
    if !boxes::can_prove(&*subject, &budget) {
        return Err(Stop::Limit(""));
    }
    let mut search = Search::new(model.spec(), subject, &budget, &within_states)?;
    let (boxes, coverage) = boxes::prove(&mut search.space, &mut tracked, memory)?;
    then(&mut search, &boxes, coverage)
}

/// Requires that the boxes have no other verdict than a rung that the exact search has ended.
pub(super) fn require_agreement<N: Node>(
    model: &Nodes<N>,
    bounds: &str,
    selection: Selection,
    exact: &Rung,
) {
    match boxed(model, (bounds, selection), Tracked::default(), |_, _, it| Ok(it)) {
        Ok(Coverage { tested, served, .. }) if exact.end == End::Proved => {
            let budget = configuration(model, model).classes.budget(bounds).unwrap();
            assert_eq!(served.by_name(&model.setup, &budget), exact.requests, "{bounds}");
            assert_eq!(tested, exact.tested.bits(), "{bounds}");
        }
        Ok(_) => assert_eq!(exact.end, End::CutShort, "{bounds}"),
        Err(Stop::Violation(..) | Stop::Loss(..)) => assert_ne!(exact.end, End::Proved, "{bounds}"),
        Err(Stop::Flaw(why)) => assert_ne!(exact.end, End::Proved, "{bounds}: {why}"),
        Err(_) => {}
    }
}

/// The number of the exact search's states that are in no box, with each member of their components.
fn states_outside(search: &mut Search<'_>, boxes: &boxes::Boxes) -> Result<usize, Stop> {
    search.exhaust()?;
    let Search { space, visited, .. } = search;
    let mut outside = 0;
    for state in visited.all.entries.ids().map(|it| visited.get(it)) {
        let mut all = Vec::new();
        space.find_members(&state, |_, _, nodes| {
            all.push(nodes);
            Ok(false)
        })?;
        for nodes in all {
            outside += usize::from(!boxes.covers(space, &State { nodes, ..state }, state.monitor));
        }
    }
    Ok(outside)
}

#[test]
fn boxes_have_each_exact_state_and_the_same_verdict() {
    let violations = Mutex::new(0);
    for_protocols(sized(60, 3000), |seed, mut model, bounds| {
        model.setup.nodes += usize::from(seed % 5 == 0);
        let turns = model.setup.controller.map_or("epoch", |_| "decision");
        let timeouts = ["", "", ",timeout=1"][(seed / 4 % 3) as usize];
        let bounds =
            &format!("{bounds},{turns}={}{timeouts}", seed % 4).replace("io_error", "crash");
        let mut holding = Selection::NONE;
        for property in built_in(&model) {
            let selection = Selection::only(property);
            match searched(&model, bounds, selection, |_| Ok(())) {
                Ok(()) => holding = holding.with(property),
                Err(Stop::Violation(..) | Stop::Loss(..)) => {
                    match boxed(&model, (bounds, selection), Tracked::default(), |_, _, _| Ok(())) {
                        Err(Stop::Violation(..) | Stop::Loss(..)) => *lock(&violations) += 1,
                        Err(Stop::Limit(_)) => {}
                        other => panic!("seed {seed}, {bounds}: {property:?} {other:?}"),
                    }
                }
                Err(_) => {}
            }
        }
        let mut is_tested = false;
        for tracked in [Tracked::default(), Tracked::ALL] {
            match boxed(&model, (bounds, holding), tracked, |it, boxes, _| {
                states_outside(it, boxes)
            }) {
                Ok(0) => is_tested = true,
                Err(Stop::Limit(_)) => {}
                other => panic!("seed {seed}, {bounds}: {other:?}"),
            }
        }
        is_tested
    });
    let violations = *lock(&violations);
    println!("both stages find {violations} violations");
    assert!(violations > 0);
}

#[test]
fn forgetting_changes_no_box() {
    let forgotten = Mutex::new(0);
    for_protocols(sized(40, 1000), |seed, model, bounds| {
        let turns = model.setup.controller.map_or("epoch", |_| "decision");
        let bounds = &format!("{bounds},{turns}=2").replace("io_error", "crash");
        let mut holding = built_in(&model);
        holding.retain(|&it| searched(&model, bounds, Selection::only(it), |_| Ok(())).is_ok());
        let tiny = Memory { hosts: 1, monitors: Kept { ghosts: 1, verdicts: 1 } };
        let [whole, tiny] = [Memory::USUAL, tiny].map(|memory| {
            let task = (&**bounds, Selection::of(&holding));
            let ended =
                boxed_with(&model, task, (Tracked::default(), memory), |it, boxes, coverage| {
                    let table = &it.space.table;
                    *lock(&forgotten) += table.forgotten_hosts();
                    let count = table.meter.states;
                    Ok((count, coverage, states_outside(it, boxes)?))
                });
            ended.map_err(|stop| format!("{stop:?}"))
        });
        assert_eq!(whole, tiny, "seed {seed}, {bounds}");
        whole.is_ok()
    });
    assert!(*lock(&forgotten) > 0);
}

declare_model! {
    #[derive(Default)]
    struct Habits {
        /// The second node shows each side that it hears of, as its epoch.
        shows: bool,
        /// It panics once it has heard of both sides.
        panics: bool,
        /// It hangs then.
        hangs: bool,
        /// Each further message leads it to many new states then.
        swells: bool,
        /// It serves requests then, and both nodes lead.
        serves: bool,
        /// The first node may tell it both sides.
        wavers: bool,
        /// The second node echoes. Until the first has chosen, it counts up at each echo, which no run can do.
        counts: bool,
        /// A timeout does to the second node what a message does.
        guesses: bool,
        /// The second node stops at its first start.
        oversleeps: bool,
    }
}

/// The first node chooses a side in secret, and tells the second. In a box, that can hear of both sides.
#[derive(Clone, Hash, Debug, Default)]
struct Gossip {
    /// A bit for each side.
    sides: u32,
    count: u32,
    epoch: u32,
    leads: bool,
}

const BOTH: u32 = 3;

impl Node for Gossip {
    type Config = Habits;
    type Message = u32;
    type Disk = ();

    fn start(disk: Option<()>, io: &mut Io<Self>) -> Self {
        let is_first = io.id().index() == 0;
        if is_first {
            io.set_timer("left", 1);
            io.set_timer("right", 1);
        } else if io.config().guesses {
            io.set_timer("guess", 1);
        } else if io.config().oversleeps && disk.is_none() {
            io.save(());
            io.stop();
        }
        Self { leads: is_first, ..Self::default() }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "guess" {
            io.set_timer(timer, 1);
            return self.receive(Id::new(0), 1, io);
        }
        if self.sides == 0 || io.config().wavers {
            self.sides = if timer == "left" { 1 } else { 2 };
            io.send(Id::new(1), self.sides + 4 * self.count);
        }
    }

    fn receive(&mut self, from: Id, message: u32, io: &mut Io<Self>) {
        let habits = io.config();
        if io.id().index() == 0 {
            self.count = if self.sides == 0 { message / 4 + 1 } else { self.count };
            return;
        }
        if habits.counts {
            return io.send(from, message);
        }
        self.sides |= message;
        self.epoch = if habits.shows { self.sides } else { 0 };
        if self.sides == BOTH {
            assert!(!habits.panics);
            self.leads = habits.serves;
            if habits.swells {
                self.count = self.count.wrapping_mul(3).wrapping_add(message);
            }
            if habits.hangs {
                loop {
                    std::thread::park();
                }
            }
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if io.config().serves && self.sides == BOTH {
            io.answer(request, Answer::Value(None));
        }
    }
}

impl LogNode for Gossip {
    fn log(&self) -> LogView {
        LogView::new(self.epoch, None::<(u32, Value)>, 0).leading(self.leads)
    }
}

fn model(habits: &[&str]) -> Nodes<Gossip> {
    let mut model = Nodes::new(2, Habits::default()).with_log_invariants();
    model.claims.counted_goals = goal_bits(model.spec());
    habits.iter().fold(model, |model, habit| with_rule(&model, habit).unwrap())
}

fn alone(habits: &[&str], bounds: &str) -> Result<(), Stop> {
    boxed(&model(habits), (bounds, Selection::NONE), Tracked::default(), |_, _, _| Ok(()))
}

/// Both stages, the boxes first.
fn raced(habits: &[&str], bounds: &str) -> (Result<(), Stop>, Rung) {
    let model = model(habits);
    let mut rung = Rung::default();
    let mut proof = Proof {
        code: &model,
        budget: &configuration(&model, &model).classes.budget(bounds).unwrap(),
        selection: Selection::only(PropertyId::EpochOrder),
        proceed: &within_states,
        endless_effort: 0,
        rung: &mut rung,
        work: 0,
        lessons: Lessons::FOR_BOXES,
        has_listed: false,
    };
    (proof.run(), rung)
}

#[test]
fn tracking_removes_a_false_alarm() {
    assert!(alone(&["shows", "panics"], "epoch").is_ok());
    let result = alone(&["shows", "panics", "wavers"], "epoch");
    assert!(matches!(result, Err(Stop::Violation(..))), "{result:?}");
}

#[test]
fn a_panic_that_no_run_reaches_is_no_violation() {
    assert!(matches!(alone(&["panics"], "epoch"), Err(Stop::Limit(_))));
    assert!(raced(&["panics"], "epoch").0.is_ok());
    assert!(matches!(raced(&["panics", "wavers"], "epoch").0, Err(Stop::Violation(..))));
}

#[test]
fn a_hang_that_no_run_reaches_ends_only_the_boxes() {
    assert!(raced(&["hangs"], "epoch").0.is_ok());
}

#[test]
fn a_message_from_the_future_ends_only_the_boxes() {
    assert!(matches!(alone(&["counts"], "epoch"), Err(Stop::Limit("a box keeps growing"))));
    let (result, Rung { growth, .. }) = raced(&["counts"], "epoch");
    assert!(result.is_ok() && growth.is_none(), "{result:?} {growth:?}");
}

#[test]
fn only_real_runs_reach_goals_and_serve_requests() {
    for (habits, is_real) in
        [(&["serves"][..], false), (&["serves", "shows"], false), (&["serves", "wavers"], true)]
    {
        let (result, rung) = raced(habits, "read=1,epoch");
        assert!(result.is_ok() && rung.boxes > 0, "{habits:?} {result:?}");
        assert_eq!(rung.reached.contains(&"two nodes lead at once"), is_real, "{habits:?}");
        assert_eq!((rung.requests, rung.is_idle), (vec![("read", is_real)], !is_real));
    }
}

fn require_each_state(habits: &[&str], bounds: &str) {
    let then = |search: &mut Search<'_>, boxes: &_, _| states_outside(search, boxes);
    let outside = boxed(&model(habits), (bounds, Selection::NONE), Tracked::default(), then);
    assert!(matches!(outside, Ok(0)), "{outside:?}");
}

#[test]
fn a_bound_of_timeouts_hides_no_delivery() {
    require_each_state(&["shows", "guesses"], "epoch,timeout=1");
}

#[test]
fn a_node_gets_the_messages_that_follow_its_restart() {
    require_each_state(&["shows", "oversleeps"], "epoch");
}

#[test]
fn a_limit_that_only_the_boxes_exceed_ends_no_rung() {
    let model = model(&["swells"]);
    let alone = boxed(&model, ("epoch", Selection::NONE), Tracked::ALL, |_, _, _| Ok(()));
    assert!(matches!(alone, Err(Stop::Limit(""))), "{alone:?}");
    assert!(raced(&["swells"], "epoch").0.is_ok());
}
