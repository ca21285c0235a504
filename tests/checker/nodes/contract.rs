//! Each breach of the clients' contract is a violation, and correct protocols of other families are clean.

use highwater::model::{Checked, Operation};
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};
use highwater_engine::explore::{Bounds, Exploration};
use highwater_engine::model::starts_of;
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_nodes::{HintedCall as Call, Hosted};
use highwater_render::trace_text;
use highwater_tests::scope::{Method, topics};
use serde_json::{Value as Json, json};
use std::collections::BTreeSet;

/// How a store differs from the plain one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Quirk {
    Plain,
    // Mistakes.
    SavesOnlyTheLength,
    ReadsTheFirstOfABatch,
    ReadsABatchBackwards,
    CommitsARefusedWrite,
    CommitsTwice,
    InventsAValue,
    ClaimsTooMuch,
    CannotRestartNode2,
    // Correct, as they are or with a declaration.
    AppendsBeforeTheSync,
    RefusesWhileItCommits,
    MayForgetItsHw,
    KeepsAnUnchosenVote,
    ShowsItsOwnEpoch,
    HasAProxy,
    HasAnUndeclaredProxy,
    RecoversForEver,
    ChoosesATimeout,
}

#[derive(Clone, Debug)]
struct Quirky(Quirk);

impl highwater::machine::Declared for Quirky {}

/// `node-1` commits batches by itself, and sends its log to the others.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Store {
    quirk: Quirk,
    id: Id,
    log: Vec<Value>,
    batch: Vec<Value>,
    /// The values in the order in which reads see them.
    applied: Vec<Value>,
    committed: usize,
    is_stuck: bool,
}

impl Store {
    fn commit(&mut self, io: &mut Io<Self>) {
        self.log.extend(&self.batch);
        match self.quirk {
            Quirk::CommitsTwice => self.log.extend(&self.batch),
            Quirk::InventsAValue => self.log.push(Value::new(999)),
            _ => {}
        }
        let is_backwards =
            matches!(self.quirk, Quirk::ReadsTheFirstOfABatch | Quirk::ReadsABatchBackwards);
        if is_backwards {
            self.batch.reverse();
        }
        self.applied.extend(&self.batch);
        self.committed = self.log.len();
        io.save(self.log.clone());
        io.sync();
        for value in self.batch.drain(..) {
            io.answer(Request::Write(value), Answer::Done);
        }
        io.broadcast(self.log.clone());
    }
}

impl Node for Store {
    type Config = Quirky;
    type Message = Vec<Value>;
    type Disk = Vec<Value>;

    const CHOOSES: bool = true;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let (quirk, id, is_restart) = (io.config().0, io.id(), disk.is_some());
        assert!(
            quirk != Quirk::CannotRestartNode2 || !is_restart || id != Id::new(1),
            "no restart"
        );
        let mut log = disk.unwrap_or_default();
        io.save(log.clone());
        io.sync();
        let ticks = if quirk == Quirk::ChoosesATimeout { io.choose(150..300) } else { 4 };
        if id == Id::new(0) && quirk != Quirk::CannotRestartNode2 {
            io.set_timer("commit", ticks);
        }
        let is_stuck = match quirk {
            Quirk::SavesOnlyTheLength => !std::mem::take(&mut log).is_empty(),
            _ => quirk == Quirk::RecoversForEver && is_restart,
        };
        let forgets = quirk == Quirk::MayForgetItsHw && is_restart && io.choose([false, true]);
        let committed = if forgets { 0 } else { log.len() };
        Self { quirk, id, applied: log.clone(), log, batch: Vec::new(), committed, is_stuck }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match (request, self.quirk) {
            (Request::Write(_), Quirk::CannotRestartNode2) => io.answer(request, Answer::Done),
            _ if self.id != Id::new(0) || self.is_stuck => io.answer(request, Answer::Refused),
            (Request::Read(_), Quirk::ReadsTheFirstOfABatch) => {
                io.answer(request, Answer::Value(self.applied.last().copied()));
            }
            (Request::Read(_), _) => io.answer(request, Answer::Log(self.applied.clone())),
            (Request::Write(_), Quirk::RefusesWhileItCommits) if !self.batch.is_empty() => {
                self.commit(io);
                io.answer(request, Answer::Refused);
            }
            (Request::Write(value), quirk) => {
                if quirk == Quirk::CommitsARefusedWrite && !self.batch.is_empty() {
                    io.answer(request, Answer::Refused);
                }
                self.batch.push(value);
            }
        }
    }

    fn receive(&mut self, _from: Id, log: Vec<Value>, io: &mut Io<Self>) {
        let is_proxy = matches!(self.quirk, Quirk::HasAProxy | Quirk::HasAnUndeclaredProxy);
        if !is_proxy && log.len() > self.log.len() {
            (self.committed, self.log) = (log.len(), log);
            io.save(self.log.clone());
            io.sync();
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if !self.is_stuck {
            self.commit(io);
        }
        io.set_timer(timer, 4);
    }

    fn is_recovering(&self) -> bool {
        self.is_stuck
    }
}

impl LogNode for Store {
    fn log(&self) -> LogView {
        let leads = self.id == Id::new(0);
        let epoch = if self.quirk == Quirk::ShowsItsOwnEpoch { self.id.index() } else { 0 };
        let mut entries: Vec<_> = self.log.iter().map(|&value| (epoch, Some(value))).collect();
        match self.quirk {
            Quirk::HasAProxy if !leads => return LogView::none(),
            Quirk::AppendsBeforeTheSync => {
                entries.extend(self.batch.iter().map(|&it| (0, Some(it))));
            }
            Quirk::KeepsAnUnchosenVote if !leads => entries.push((1, None)),
            _ => {}
        }
        let claimed = self.committed + usize::from(self.quirk == Quirk::ClaimsTooMuch);
        let view = LogView::new(1, entries, claimed).leading(leads && !self.is_stuck);
        if self.quirk == Quirk::HasAProxy { view } else { view.with_quorum(1) }
    }
}

fn model(nodes: usize, quirk: Quirk) -> Nodes<Store> {
    Nodes::new(nodes, Quirky(quirk)).with_log_invariants()
}

/// The violations in random runs, as `invariant/kind: evidence`.
fn violations(model: &Nodes<Store>) -> BTreeSet<String> {
    let options = SequenceOptions { operations: 30..=30, ..SequenceOptions::default() };
    let source = Sequences::usual(model).source(model, &options);
    let failures = (0..150).flat_map(|index| source.draw(0, index, Vec::new()).verdict().failures);
    let failures = failures.map(|it| (it.property(), it.violation.evidence));
    failures
        .map(|(property, it)| format!("{}/{}: {}", property.name(), it.kind(), model.explain(&it)))
        .collect()
}

#[track_caller]
fn assert_found(model: &Nodes<Store>, part: &str) {
    let found = violations(model);
    assert!(found.iter().any(|one| one.contains(part)), "no {part} for {model:?}: {found:#?}");
}

#[test]
fn each_breach_is_a_violation_also_without_reads() {
    for (quirk, needs_reads, violation) in [
        (Quirk::SavesOnlyTheLength, false, "recovery/committed-entry-lost"),
        (Quirk::ReadsTheFirstOfABatch, true, "client-linearizability/read-not-linearizable"),
        (Quirk::ReadsABatchBackwards, true, "client-linearizability/read-not-in-log-order"),
        (Quirk::CommitsARefusedWrite, false, "committed-values/unwritten-value-committed"),
        (Quirk::CommitsTwice, false, "committed-values/committed-twice"),
        (Quirk::InventsAValue, false, "committed-values/unwritten-value-committed"),
        (
            Quirk::ClaimsTooMuch,
            false,
            "node-1 claims that offset 1 is committed, but its log ends at 0",
        ),
    ] {
        assert_found(
            &if needs_reads { model(1, quirk) } else { model(1, quirk).without_reads() },
            violation,
        );
    }
    let without_recovery = model(1, Quirk::SavesOnlyTheLength).except("recovery", "it may stop");
    assert_found(&without_recovery, "acked-durability/acked-on-no-node");
}

#[test]
fn correct_stores_of_other_families_are_clean() {
    use Quirk::{
        AppendsBeforeTheSync, HasAProxy, KeepsAnUnchosenVote, MayForgetItsHw, Plain,
        RefusesWhileItCommits,
    };
    for quirk in [
        Plain,
        AppendsBeforeTheSync,
        RefusesWhileItCommits,
        MayForgetItsHw,
        KeepsAnUnchosenVote,
        HasAProxy,
    ] {
        assert_eq!(violations(&model(2, quirk)), BTreeSet::new(), "{quirk:?}");
    }
}

#[test]
fn the_suggested_declaration_makes_a_correct_store_clean() {
    for (quirk, excepted) in
        [(Quirk::ShowsItsOwnEpoch, "epoch-order"), (Quirk::HasAnUndeclaredProxy, "catch-up")]
    {
        assert_found(&model(2, quirk), &format!("`.except({excepted:?}, reason)`"));
        let declared = model(2, quirk).except(excepted, "by design");
        assert_eq!(violations(&declared), BTreeSet::new(), "{quirk:?}");
        assert_eq!(topics(&declared, Method::Replay), [(excepted.into(), "by design".into())]);
    }
    // Progress is still required.
    assert_found(
        &model(2, Quirk::RecoversForEver).except("catch-up", "by design"),
        "recovery/no-write-accepted",
    );
}

#[test]
fn a_host_spells_the_calls_of_a_hint() {
    let (mut model, mut hosted) = (model(2, Quirk::HasAnUndeclaredProxy), Hosted::default());
    (hosted.roles, hosted.reports_state) = ([(Store::ACTIONS, Store::CHOOSES); 2], true);
    hosted.wording = &[(Call::NO_LOG, "nil"), (Call::EXCEPT_CATCH_UP, "waive(catch-up)")];
    hosted.describe(&mut model);
    assert_found(&model, "give it `nil`. If replicas need not catch up, declare `waive(catch-up)`");
}

fn steps(steps: &[Json]) -> Vec<Step> {
    steps.iter().map(|step| Step::from_json(step).unwrap()).collect()
}

fn at(op: &str, node: u8) -> Json {
    json!({"op": op, "node": format!("node-{node}")})
}

/// Whether no step is refused.
fn is_possible(model: &Nodes<Store>, run: &[Json]) -> bool {
    let mut cluster = model.start(0).unwrap();
    steps(run).iter().all(|step| !model.apply(&mut cluster, step).is_refused())
}

#[test]
fn a_recovering_node_counts_against_the_limit_of_crashes() {
    let limited = |quirk| model(3, quirk).surviving(Fault::Crash, Limit::Minority);
    let run = [at("crash", 2), at("restart", 2), at("crash", 3)];
    assert!(is_possible(&limited(Quirk::Plain), &run));
    assert!(!is_possible(&limited(Quirk::RecoversForEver), &run));
    assert!(is_possible(&limited(Quirk::RecoversForEver), &[&run[..2], &run[..1]].concat()));
}

#[test]
fn on_a_fifo_link_a_duplicate_arrives_anywhere_after_its_original() {
    let model = model(2, Quirk::Plain).without_faults([Fault::Reorder]);
    let send = |value: &str| {
        let write = json!({"op": "write", "node": "node-1", "value": value});
        [write, json!({"op": "timeout", "node": "node-1", "timer": "commit"})]
    };
    let texts = ["[v1]", "[v1, v2]", "[v1, v2, v3]"];
    let mut cluster = model.start(0).unwrap();
    let copy = json!({"op": "duplicate", "from": "node-1", "to": "node-2", "message": texts[1]});
    let sent = [&send("v1")[..], &send("v2"), &[copy], &send("v3")].concat();
    for step in steps(&sent) {
        assert!(!model.apply(&mut cluster, &step).is_refused());
    }
    let (mut orders, mut open) = (BTreeSet::new(), vec![(cluster, String::new())]);
    while let Some((cluster, order)) = open.pop() {
        orders.extend((order.len() == 4).then(|| order.clone()));
        for step in model.operations(&cluster) {
            let Step::Deliver { message, .. } = &step else { continue };
            let number = texts.iter().position(|text| format!("{message:?}") == *text).unwrap() + 1;
            let mut next = cluster.clone();
            model.apply(&mut next, &step);
            open.push((next, format!("{order}{number}")));
        }
    }
    assert_eq!(Vec::from_iter(orders), ["1223", "1232"]);
}

#[test]
fn a_panic_in_a_restart_is_a_violation_in_pictures_and_under_symmetry() {
    for model in
        [model(2, Quirk::CannotRestartNode2), Nodes::new(2, Quirky(Quirk::CannotRestartNode2))]
    {
        let file = ScenarioFile::new(Scenario::new(model, steps(&[at("crash", 2)])));
        assert_eq!(Picture::of(&file).violations[0].invariant, "no-panic");
        assert!(trace_text(&file).contains("crash node-2"));
    }
    let model = Nodes::<Store>::new(3, Quirky(Quirk::CannotRestartNode2))
        .with_clients()
        .without_reads()
        .symmetric();
    let (bounds, symmetries) =
        (Bounds::parse(&model, "crash=1").unwrap(), model.symmetries().unwrap());
    let explored =
        Exploration { bounds, symmetries, ..Exploration::of(&model) }.run(|| true, |_| ());
    assert!(!explored.is_clean());
}

#[test]
fn millions_of_initial_states_are_counted_without_making_them() {
    let model = model(3, Quirk::ChoosesATimeout);
    assert_eq!(starts_of(&model), 150 * 150 * 150);
    let source = Sequences::usual(&model).source(&model, &SequenceOptions::default());
    assert!((0..4).any(|index| source.draw(0, index, Vec::new()).start > 150 * 150));
}
