//! What a model may claim beyond the usual recovery.

use highwater::explore::{Bounds, Exploration, Explored};
use highwater::model::Operation;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use serde_json::{Value as Json, json};

model! {
    struct Pushing {
        /// The leader also sends its log when nobody writes.
        resends: bool,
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
        self.log.push(value);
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
    Nodes::new(3, Pushing { resends }).with_log_invariants().without_reads()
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
        let bounds = Bounds::parse::<Nodes<N>>(bounds).unwrap();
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
    let bounds = "deliver=4,write=1,timeout=1,read+crash+drop=1,restart";
    assert!(compare(&highwater::isr_fetch::model(), bounds));
    assert!(compare(&model(true), "deliver,write=2,timeout=1,drop=1"));
    assert!(!compare(&model(true), "deliver,write=2,power_loss=1,restart"));
}
