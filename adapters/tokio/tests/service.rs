//! Time, syncs, replies and crashes of a service are steps, and nothing else happens by itself.

use highwater::model::{Checked, Operation};
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_engine::model::Aftermath;
use highwater_engine::run::difference_of_runs;
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_tokio::{Host, Links, Service, Tokio};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep};

model! {
    struct Probe {
        /// The nodes have clocks.
        clocks: bool,
    }
}

/// Notes what happens to it.
struct Noting<const TICK_MICROS: u64 = 100_000> {
    host: Host<Probe, Vec<u32>>,
    links: Links<Self>,
    started: Instant,
    notes: Arc<Mutex<Vec<String>>>,
}

impl<const TICK_MICROS: u64> Noting<TICK_MICROS> {
    fn note(&self, what: impl std::fmt::Debug) {
        self.notes.lock().unwrap().push(format!("{what:?} at {:?}", self.started.elapsed()));
    }
}

impl<const TICK_MICROS: u64> Service for Noting<TICK_MICROS> {
    type Config = Probe;
    type Call = u32;
    type Reply = u32;
    type Disk = Vec<u32>;

    const TICK: Duration = Duration::from_micros(TICK_MICROS);
    const ACTIONS: &'static [Action] = &[
        Action::Alone("sleep"),
        Action::Alone("work"),
        Action::Alone("store"),
        Action::Alone("try"),
        Action::Alone("look"),
        Action::Alone("select"),
        Action::Alone("fail"),
        Action::Alone("stop"),
        Action::Alone("prepare"),
        Action::WithPeer("call"),
    ];

    fn clock_drift(config: &Probe) -> Option<u8> {
        config.clocks.then_some(0)
    }

    async fn start(host: Host<Probe, Vec<u32>>, links: Links<Self>) -> Self {
        Self { host, links, started: Instant::now(), notes: Arc::default() }
    }

    async fn serve(&self, _from: Id, call: u32) -> Option<u32> {
        Some(call + 1)
    }

    async fn request(&self, _request: Request) -> Option<Answer> {
        None
    }

    async fn act(&self, action: &'static str, peer: Id) {
        match action {
            "sleep" => {
                sleep(Duration::from_millis(150)).await;
                self.note("slept");
            }
            "work" => {
                // More than the budgets of the runtime and of its local tasks.
                for _ in 0..500 {
                    tokio::spawn(tokio::task::yield_now()).await.unwrap();
                    tokio::task::spawn_local(sleep(Duration::ZERO)).await.unwrap();
                }
                self.note("worked");
            }
            "store" => {
                self.host.disk.write(|disk| disk.push(7));
                self.host.disk.sync().await;
                self.note("synced");
            }
            "try" => self.note(self.host.disk.try_sync().await.is_ok()),
            "look" => self.note("looked"),
            "select" => {
                let branch = tokio::select! { () = async {} => 1, () = async {} => 2 };
                self.host.disk.write(|disk| disk.push(branch));
            }
            "fail" => _ = tokio::spawn(async { panic!("in a task") }),
            "stop" => {
                let write = async { self.host.disk.write(|disk| disk.push(9)) };
                tokio::join!(self.host.disk.stop_node::<()>(), write);
            }
            "prepare" => {
                let call = self.links.call(Id::new(1), 40);
                sleep(Duration::from_millis(50)).await;
                self.note(call.await);
            }
            _ => self.note(self.links.call(peer, 40).await),
        }
    }
}

fn model() -> Nodes<Tokio<Noting>> {
    Nodes::replayed(2, Probe { clocks: false }).surviving(Fault::IoError, Limit::All)
}

/// Steps at `node-1`, in short.
fn scenario(steps: &str) -> Scenario<Nodes<Tokio<Noting>>> {
    let step = |name| {
        let fields = match name {
            "tick" | "sync" | "oldest-sync" | "newest-sync" => {
                format!(r#""op": "timeout", "node": "node-1", "timer": "{name}""#)
            }
            "crash" | "restart" => format!(r#""op": "{name}", "node": "node-1""#),
            "wait" => r#""op": "wait", "ticks": 20"#.into(),
            "error" => r#""op": "io_error", "node": "node-1", "after": 0"#.into(),
            "power" => r#""op": "power_loss", "node": "node-1", "keep": 0"#.into(),
            "call" => r#""op": "act", "node": "node-1", "action": "call", "peer": "node-2""#.into(),
            "there" => {
                r#""op": "deliver", "from": "node-1", "to": "node-2", "message": "40""#.into()
            }
            "back" => {
                r#""op": "deliver", "from": "node-2", "to": "node-1", "message": "reply""#.into()
            }
            _ => format!(r#""op": "act", "node": "node-1", "action": "{name}""#),
        };
        Step::from_json(&format!("{{{fields}}}").parse().unwrap()).unwrap()
    };
    let model =
        if steps.contains("wait") { Nodes::replayed(2, Probe { clocks: true }) } else { model() };
    Scenario::new(model, steps.split(' ').map(step).collect())
}

/// The notes of `node-1`, and its disk.
fn after(steps: &str) -> (Vec<String>, Vec<u32>) {
    after_in(&scenario(steps).model, steps)
}

fn after_in<const TICK_MICROS: u64>(
    model: &Nodes<Tokio<Noting<TICK_MICROS>>>,
    steps: &str,
) -> (Vec<String>, Vec<u32>) {
    let mut cluster = model.start(0).unwrap();
    for step in &scenario(steps).operations {
        assert!(model.apply(&mut cluster, step) == Outcome::Applied(()), "{steps}");
    }
    let seen = |node: &Tokio<Noting<TICK_MICROS>>| {
        let service = node.service().unwrap();
        (service.notes.lock().unwrap().clone(), service.host.disk.read(Vec::clone))
    };
    cluster.inspect(Id::new(0), seen).unwrap()
}

#[test]
fn time_passes_only_in_ticks() {
    assert_eq!(after("sleep work tick").0, [r#""worked" at 0ns"#]);
    assert_eq!(after("sleep tick tick").0, [r#""slept" at 150ms"#]);
}

#[test]
fn a_tick_need_not_be_whole_milliseconds() {
    let model = Nodes::<Tokio<Noting<500>>>::replayed(2, Probe { clocks: false });
    assert_eq!(after_in(&model, "tick tick tick look").0, [r#""looked" at 1.5ms"#]);
}

#[test]
fn after_a_pause_a_request_comes_before_late_timers() {
    assert_eq!(after("sleep wait look").0, [r#""looked" at 250ms"#, r#""slept" at 250ms"#]);
    assert_eq!(after("wait crash wait restart tick look").0, [r#""looked" at 100ms"#]);
}

#[test]
fn an_error_reaches_the_next_sync_or_stops_the_node() {
    assert_eq!(after("error select try sync try sync").0, ["false at 0ns", "true at 0ns"]);
    assert_eq!(after("store error sync restart"), (vec![], vec![]));
}

#[test]
fn a_sync_completes_as_a_step() {
    assert_eq!(after("store"), (vec![], vec![7]));
    assert_eq!(after("store sync").0, [r#""synced" at 0ns"#]);
    assert_eq!(after("store crash restart").1, [7]);
    assert_eq!(after("store sync store power restart").1, [7]);
}

#[test]
fn a_sync_covers_only_the_writes_before_its_call() {
    assert_eq!(after("store select sync power restart").1, [7]);
    assert_eq!(after("store store sync power restart").1, [7, 7]);
}

#[test]
fn overlapping_syncs_can_complete_one_by_one() {
    assert_eq!(after("store store oldest-sync").0, [r#""synced" at 0ns"#]);
    assert_eq!(after("store store oldest-sync power restart").1, [7]);
    assert_eq!(after("store store oldest-sync sync power restart").1, [7, 7]);
    assert_eq!(after("store try newest-sync").0, ["true at 0ns"]);
    assert_eq!(after("store store select newest-sync sync power restart").1, [7, 7]);
}

#[test]
fn a_failed_write_reaches_only_later_syncs() {
    assert_eq!(after("try error select sync try sync").0, ["true at 0ns", "false at 0ns"]);
    assert_eq!(after("error select try try newest-sync sync").0, ["false at 0ns"; 2]);
}

#[test]
fn a_failed_sync_fails_those_that_overlap_it() {
    assert_eq!(after("select try try error oldest-sync sync").0, ["false at 0ns"; 2]);
}

#[test]
fn a_sync_of_one_file_covers_only_its_earlier_writes() {
    let model = Nodes::<Tokio<TwoFiles>>::replayed(1, Probe { clocks: false })
        .with_files(["first", "second"], |disk| &mut disk.1);
    for (steps, kept) in [
        ("oldest-sync", (0, 1)),
        ("newest-sync", (2, 0)),
        ("sync", (2, 1)),
        ("newest-sync sync", (2, 1)),
    ] {
        let mut cluster = model.start(0).unwrap();
        for step in &scenario(&format!("{steps} power restart")).operations {
            assert!(model.apply(&mut cluster, step) == Outcome::Applied(()), "{steps}");
        }
        let found = |node: &Tokio<TwoFiles>| node.service().unwrap().0;
        assert_eq!(cluster.inspect(Id::new(0), found), Some(kept), "{steps}");
    }
}

/// Writes before, between and after the calls of two syncs. Keeps the content that it has started with.
struct TwoFiles((u8, u8));

impl Service for TwoFiles {
    type Config = Probe;
    type Call = ();
    type Reply = ();
    type Disk = (u8, u8);

    const TICK: Duration = Duration::from_millis(100);

    async fn start(Host { disk, .. }: Host<Probe, (u8, u8)>, _links: Links<Self>) -> Self {
        let found = disk.read(|&content| content);
        for (content, file) in
            [((0, 1), Some("second")), ((1, 1), None), ((2, 1), Some("first")), ((3, 3), None)]
        {
            let disk = disk.clone();
            tokio::task::spawn_local(async move {
                disk.write(|old| *old = content);
                if let Some(file) = file {
                    disk.sync_file(file).await;
                }
            });
        }
        Self(found)
    }

    async fn serve(&self, _from: Id, (): ()) -> Option<()> {
        None
    }

    async fn request(&self, _request: Request) -> Option<Answer> {
        None
    }
}

#[test]
fn a_node_writes_nothing_after_it_stops() {
    assert_eq!(after("store stop restart").1, [7]);
}

#[test]
fn a_call_is_sent_only_once_it_is_polled() {
    let Scenario { model, operations, .. } = scenario("prepare there");
    let mut cluster = model.start(0).unwrap();
    let is_applied = |step| model.apply(&mut cluster, step) == Outcome::Applied(());
    assert_eq!(operations.iter().map(is_applied).collect::<Vec<_>>(), [true, false]);
    assert_eq!(after("prepare tick there back").0, ["41 at 100ms"]);
}

#[test]
fn a_reply_reaches_only_the_life_that_called() {
    assert_eq!(after("call there back").0, ["41 at 0ns"]);
    assert_eq!(after("call there crash restart call back").0, [""; 0]);
}

#[test]
fn a_crash_drops_the_tasks() {
    assert_eq!(after("sleep crash restart tick tick").0, [""; 0]);
}

#[test]
fn a_panic_in_a_spawned_task_is_a_violation() {
    let failure = scenario("tick fail").verdict().failures.remove(0);
    let words = model().explain(&failure.violation.evidence);
    assert!(
        failure.operation == 2 && words.contains("panics: in a task at tests/service.rs"),
        "{words}"
    );
}

#[test]
fn select_depends_only_on_the_seed() {
    let steps = ["select"; 32].join(" ");
    let (_, branches) = after(&steps);
    assert!(branches.contains(&1) && branches.contains(&2) && after(&steps).1 == branches);
    let source = Sequences::usual(&model()).source(&model(), &SequenceOptions::default());
    assert!((0..20).all(|index| {
        difference_of_runs(&source.draw(0, index, Vec::new()), Aftermath::Whole, 1).is_none()
    }));
}
