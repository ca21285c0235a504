//! What a model may claim beyond the usual recovery.

use highwater::model::{Model, Operation};
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Exploration, Explored};
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_nodes::Plain;
use serde_json::{Value as Json, json};
use std::time::Duration;

model! {
    struct Pushing {
        /// The leader also sends its log when nobody writes.
        resends: bool,
        /// With an earlier write uncommitted, the leader takes (0), refuses (1) or forgets (2) a write.
        when_busy: u8 = 0..=2,
    }
}

/// The first node leads, and commits what one follower has.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    leads: bool,
    log: Vec<Value>,
    committed: usize,
}

impl Node for Replica {
    type Config = Pushing;
    type Message = Vec<Value>;
    type Disk = Vec<Value>;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let leads = io.id() == Id::new(0);
        if leads && io.config().resends {
            io.set_timer("resend", 4);
        }
        Self { leads, log: disk.unwrap_or_default(), committed: 0 }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let (Some(value), true) = (request.value(), self.leads) else {
            return io.answer(request, Answer::Refused);
        };
        match io.config().when_busy {
            1 if self.committed < self.log.len() => return io.answer(request, Answer::Refused),
            2 if self.committed < self.log.len() => return,
            _ => self.log.push(value),
        }
        io.save(self.log.clone());
        io.broadcast(self.log.clone());
    }

    fn receive(&mut self, from: Id, log: Vec<Value>, io: &mut Io<Self>) {
        if self.leads {
            log.iter()
                .skip(self.committed)
                .for_each(|&it| io.answer(Request::Write(it), Answer::Done));
            self.committed = self.committed.max(log.len());
        } else {
            self.log.extend(log.iter().skip(self.log.len()));
            io.save(self.log.clone());
            io.send(from, log);
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.broadcast(self.log.clone());
        io.set_timer(timer, 4);
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        LogView::new(1, self.log.iter().map(|&value| (1, value)), self.committed)
            .leading(self.leads)
    }
}

fn model(resends: bool) -> Nodes<Replica> {
    Nodes::new(3, Pushing { resends, when_busy: 0 }).with_log_invariants().without_reads()
}

/// The kinds of a run's violations.
fn violated(model: Nodes<Replica>, steps: &[Json]) -> Vec<&'static str> {
    let steps = steps.iter().map(|step| Step::from_json(step).unwrap()).collect();
    let failures = Scenario::new(model, steps).verdict().failures;
    failures.iter().map(|failure| failure.violation.evidence.kind()).collect()
}

fn crash(node: u8) -> Json {
    json!({"op": "crash", "node": format!("node-{node}")})
}

/// The third node misses a committed write.
fn missed_write() -> [Json; 4] {
    [
        crash(3),
        json!({"op": "write", "node": "node-1", "value": "v1"}),
        json!({"op": "deliver", "from": "node-1", "to": "node-2", "message": "[v1]"}),
        json!({"op": "deliver", "from": "node-2", "to": "node-1", "message": "[v1]"}),
    ]
}

const CLEAN: [&str; 0] = [];

#[test]
fn a_stall_that_the_next_write_ends_is_found_if_claimed() {
    assert_eq!(violated(model(false), &missed_write()), CLEAN);
    assert_eq!(violated(model(true).catching_up_without_writes(), &missed_write()), CLEAN);
    let idle = model(false).catching_up_without_writes();
    assert_eq!(violated(idle.clone(), &missed_write()), ["no-catch-up-without-writes"]);
    // Also after the writes that the other claim needs.
    assert_eq!(
        violated(idle.serving_while_down(Limit::Minority), &[crash(3)]),
        ["no-catch-up-without-writes"]
    );
}

#[test]
fn as_many_nodes_stay_down_as_claimed() {
    let stalled = ["not-served-while-down"];
    let serving = |nodes| model(false).serving_while_down(nodes);
    assert_eq!(violated(model(false), &[crash(1)]), CLEAN);
    assert_eq!(violated(serving(Limit::Minority), &[crash(1)]), stalled);
    // A message to a node that stays down holds up no other.
    let write = json!({"op": "write", "node": "node-1", "value": "v1"});
    assert_eq!(violated(serving(Limit::Minority), &[write, crash(2)]), CLEAN);
    assert_eq!(violated(serving(Limit::Minority), &[crash(2), crash(3)]), CLEAN);
    assert_eq!(violated(serving(Limit::AtMost(2)), &[crash(2), crash(3)]), stalled);
}

/// With `keep_going`, an exploration plays each recovery to its end.
#[test]
fn known_recoveries_change_no_verdict_and_no_count() {
    fn explored<N: Node>(model: &Nodes<N>, bounds: &str, keep_going: bool) -> Explored<Nodes<N>> {
        let bounds = Bounds::parse(model, bounds).unwrap();
        let model = &model.offering_classes(&|class| bounds.offers(class));
        Exploration { bounds, keep_going, ..Exploration::of(model) }.run(|| true, |_| ())
    }
    fn compare<N: Node>(model: &Nodes<N>, bounds: &str) -> bool {
        let [short, whole] = [false, true].map(|keep_going| explored(model, bounds, keep_going));
        let first = |it: &Explored<Nodes<N>>| {
            it.counterexamples.iter().map(|it| it.scenario.operations.len()).min()
        };
        assert_eq!(first(&short), first(&whole), "{bounds}");
        assert!(!whole.is_clean() || short.counts == whole.counts, "{bounds}");
        whole.is_clean()
    }
    let bounds = format!("deliver={},write=1,timeout=1,read+crash+drop=1,restart", sized(2, 4));
    assert!(compare(&highwater::isr_fetch::model(), &bounds));
    let writes = sized("deliver,write=1", "deliver,write=2");
    assert!(compare(&model(true), &format!("{writes},timeout=1,drop=1")));
    assert!(!compare(&model(true), &format!("{writes},power_loss=1,restart")));
}

/// After any run, the verdict follows from how the protocol is built: it has a fixed leader, and needs one follower.
#[test]
fn load_and_failover_fail_exactly_where_the_protocol_does() {
    for seed in seeds(sized(300, 20_000)) {
        let mut dice = Dice::new(seed, 0);
        let (nodes, when_busy, may_crash) =
            (dice.pick(&[2, 3]), dice.pick(&[0, 1, 2]), dice.chance(3, 4));
        let stress = dice.pick(&["none", "load", "leader-dies", "follower-dies"]);
        let mut model = Nodes::<Replica>::new(nodes, Pushing { resends: true, when_busy })
            .without_reads()
            .without_faults(
                [Fault::PowerLoss].into_iter().chain((!may_crash).then_some(Fault::Crash)),
            )
            .serving_under_load()
            .failing_over();
        if dice.chance(1, 2) {
            model = model.with_log_invariants().catching_up_without_writes();
        }
        let parameter = model.parameters().into_iter().find(|it| it.name() == "stress");
        parameter.unwrap().set_text(&mut model, stress).unwrap();
        let source = Sequences::usual(&model).source(&model, &SequenceOptions::default());
        let failures = source.draw(seed, seed % 2, Vec::new()).verdict().failures;
        let expected = match (stress, when_busy) {
            ("load", 1) => Some("write-fails-under-load"),
            ("load", 2) => Some("write-hangs-under-load"),
            ("leader-dies", _) if nodes == 3 && may_crash => Some("not-served-after-leader-dies"),
            _ => None,
        };
        let found = failures.first().map(|it| it.violation.evidence.kind());
        assert_eq!(found, expected, "seed {seed}: {model:?} {stress}");
    }
}

/// A naive count of the followers that have lost their disks, and have not had the leader's log since.
#[test]
fn only_a_repaired_node_makes_room_for_another_loss() {
    let mut turns = 0;
    for seed in seeds(sized(200, 20_000)) {
        let (mut dice, in_turn) = (Dice::new(seed, 0), seed % 4 > 0);
        let model = model(true)
            .without_faults([Fault::PowerLoss, Fault::Cut, Fault::Pause, Fault::Duplicate])
            .surviving(Fault::LoseDisk, Limit::AtMost(1))
            .surviving(Fault::LossesInTurn, if in_turn { Limit::All } else { Limit::AtMost(0) });
        let (mut cluster, mut lossy) = (model.start(0).unwrap(), None);
        for _ in 0..150 {
            let mut steps: Vec<_> = model.operations(&cluster).into_iter().collect();
            for (node, _) in cluster.nodes() {
                let is_offered = steps.contains(&Step::LoseDisk { node });
                assert_eq!(is_offered, lossy.is_none_or(|it| it == node), "seed {seed}");
            }
            steps.retain(|it| *it != Step::LoseDisk { node: Id::new(0) });
            let step = &steps[dice.below(steps.len() as u32) as usize];
            model.apply(&mut cluster, step);
            if let Step::LoseDisk { node } = *step {
                lossy = Some(node);
            }
            let log = |id| cluster.nodes().find(|it| it.0 == id).map(|it| &it.1.log);
            let is_repaired =
                |id: &mut Id| in_turn && log(*id).is_some() && log(*id) == log(Id::new(0));
            turns += u32::from(lossy.take_if(is_repaired).is_some());
        }
    }
    assert!(turns > 20, "{turns}");
}

/// Takes one write at a time, which needs two timers of 0 ticks. A third one never stops.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Syncing(Option<Request>);

impl Node for Syncing {
    type Config = Pushing;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("poll", 0);
        Self(None)
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if self.0.is_some() {
            return io.answer(request, Answer::Refused);
        }
        self.0 = Some(request);
        io.set_timer("flush", 0);
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        match timer {
            "poll" => io.set_timer("poll", 0),
            "flush" => io.set_timer("sync", 0),
            _ => io.answer(self.0.take().unwrap(), Answer::Done),
        }
    }
}

#[test]
fn under_load_a_timer_of_no_ticks_is_not_late() {
    require_clean_under_load::<Syncing>(1, &[]);
}

fn require_clean_under_load<N: Node<Config = Pushing> + Plain>(nodes: usize, steps: &[Json]) {
    let mut model = Nodes::<N>::new(nodes, Pushing { resends: false, when_busy: 0 })
        .without_reads()
        .serving_under_load();
    let parameter = model.parameters().into_iter().find(|it| it.name() == "stress");
    parameter.unwrap().set_text(&mut model, "load").unwrap();
    let steps = steps.iter().map(|step| Step::from_json(step).unwrap()).collect();
    let verdict = Scenario::new(model, steps).verdict();
    assert!(verdict.is_clean(), "{:?}", verdict.failures);
}

/// Asserts that its clock keeps pace with the writes, whatever the phases of the timers are.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Pacing(Vec<Duration>);

impl Node for Pacing {
    type Config = Pushing;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("short", 3);
        io.set_timer("long", 20);
        Self(Vec::new())
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.0.push(io.now());
        // The first write belongs to recovery.
        if let [_, first, .., last] = self.0[..] {
            let (passed, ticks) = (last.abs_diff(first), self.0.len() as u128 - 2);
            assert!(passed.as_millis().abs_diff(ticks) <= 1, "{ticks} ticks took {passed:?}");
        }
        io.answer(request, Answer::Done);
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, if timer == "long" { 20 } else { 3 });
    }

    fn clock_drift(_: &Pushing) -> Option<u8> {
        Some(25)
    }
}

#[test]
fn under_load_a_tick_takes_a_tick_on_the_clocks() {
    // Each shifts the timers of a node by a part of a tick.
    let timeout = |node| json!({"op": "timeout", "node": node, "timer": "short"});
    let drift = |slow| json!({"op": "drift", "slow": [slow]});
    let steps =
        [drift("node-2"), timeout("node-1"), timeout("node-3"), drift("node-3"), timeout("node-2")];
    for end in 0..=steps.len() {
        require_clean_under_load::<Pacing>(3, &steps[..end]);
    }
}
