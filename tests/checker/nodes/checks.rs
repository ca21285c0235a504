//! Each mistake of one server is reported as what it is, and a check that cannot apply is not counted.

use highwater::model::Checked;
use highwater::nodes::*;
use highwater::prelude::*;
use highwater::run::{Phase, Scenario};
use highwater_base::test_size::sized;
use highwater_engine::explore::Bounds;
use highwater_engine::live;
use highwater_engine::model::without;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_tests::scope::unchecked;
use std::collections::BTreeSet;

model! {
    struct Single {
        sync: bool,
        answers_reads: bool,
        answers_writes: bool,
        refuses_without_append: bool,
        waits_for_quorum: bool,
        fits_its_answers: bool,
        retries: bool,
        names_its_leader: bool,
    }
}

/// `node-1` appends each write, and has `node-2` store its log. `node-3` gets the log only by retries.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Server {
    leads: bool,
    says_so: bool,
    log: Vec<Value>,
    committed: usize,
}

impl Node for Server {
    type Config = Single;
    type Message = Vec<Value>;
    type Disk = Vec<Value>;

    const PROPERTIES: &'static [Property<Nodes<Self>>] = &[
        reachable("two-entries", |_, cluster: &Cluster<Self>| {
            cluster.nodes().any(|(_, it)| it.committed == 2)
        }),
        step("logs-grow", |_, step: &Transition<'_, Nodes<Self>>| {
            let has_grown = |(id, after): (Id, &Self)| {
                step.before.node(id).is_none_or(|it| after.log.starts_with(&it.log))
            };
            step.after.nodes().all(has_grown)
        }),
    ];

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let leads = io.id() == Id::new(0);
        if leads && io.config().retries {
            io.set_timer("retry", 4);
        }
        Self {
            leads,
            says_so: io.config().names_its_leader,
            log: disk.unwrap_or_default(),
            committed: 0,
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let rules = io.config();
        match request {
            Request::Write(value) if self.leads => {
                self.store(&[&self.log[..], &[value]].concat(), io);
                if !rules.refuses_without_append {
                    io.answer(request, Answer::Refused);
                }
                io.send(Id::new(1), self.log.clone());
                if !rules.waits_for_quorum {
                    self.commit(self.log.len(), io);
                }
            }
            Request::Read(_) if !rules.fits_its_answers => io.answer(request, Answer::Done),
            Request::Read(_)
                if self.leads && rules.answers_reads && self.committed == self.log.len() =>
            {
                io.answer(request, Answer::Value(self.log.last().copied()));
            }
            _ => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, from: Id, log: Vec<Value>, io: &mut Io<Self>) {
        if self.leads {
            return self.commit(log.len().min(self.log.len()), io);
        }
        self.store(&log, io);
        io.send(from, log);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.broadcast(self.log.clone());
        io.set_timer(timer, 4);
    }
}

impl Server {
    fn store(&mut self, log: &[Value], io: &mut Io<Self>) {
        self.log.extend(log.iter().skip(self.log.len()));
        io.save(self.log.clone());
        if io.config().sync {
            io.sync();
        }
    }

    fn commit(&mut self, entries: usize, io: &mut Io<Self>) {
        self.committed = self.committed.max(entries);
        for &value in &self.log[..if io.config().answers_writes { entries } else { 0 }] {
            io.answer(Request::Write(value), Answer::Done);
        }
    }
}

impl LogNode for Server {
    fn log(&self) -> LogView {
        LogView::new(1_u8, self.log.iter().map(|&value| (1, value)), self.committed)
            .leading(self.leads && self.says_so)
    }
}

fn plain() -> Nodes<Server> {
    let rules = Single {
        sync: true,
        answers_reads: true,
        answers_writes: true,
        refuses_without_append: true,
        waits_for_quorum: true,
        fits_its_answers: true,
        retries: true,
        names_its_leader: true,
    };
    Nodes::new(3, rules)
}

fn runs(model: &Nodes<Server>) -> impl Iterator<Item = Scenario<Nodes<Server>>> + use<> {
    let source = Sequences::usual(model).source(model, &SequenceOptions::default());
    (0..sized(100, 500)).map(move |index| source.draw(0, index, Vec::new()))
}

/// The kinds of violations in random runs.
fn kinds(model: &Nodes<Server>) -> BTreeSet<&'static str> {
    runs(model)
        .flat_map(|run| run.verdict().failures)
        .map(|it| it.violation.evidence.kind())
        .collect()
}

#[test]
fn each_mistake_is_reported_as_what_it_is() {
    let [log, register] = [plain().with_log_invariants(), plain().linearizable()];
    let cases = [
        ("sync", "acked-not-on-leader", Some("read-not-linearizable")),
        ("answers-reads", "no-read-answered", Some("no-read-answered")),
        ("answers-writes", "no-write-accepted", Some("no-write-accepted")),
        ("refuses-without-append", "refused-write-changed-log", Some("read-of-unwritten-value")),
        ("waits-for-quorum", "accepted-without-quorum", None),
        ("names-its-leader", "no-leader", None),
        ("retries", "logs-stay-different", None),
    ];
    assert_eq!([kinds(&log), kinds(&register)], [BTreeSet::new(), BTreeSet::new()]);
    for (rule, of_log, of_register) in cases.into_iter().step_by(sized(3, 1)) {
        assert!(kinds(&without(&log, rule).unwrap()).contains(of_log), "{rule}");
        let found = kinds(&without(&register, rule).unwrap());
        assert!(
            of_register.map_or(found.is_empty(), |kind| found.contains(kind)),
            "{rule}: {found:?}"
        );
    }
}

#[test]
fn an_answer_that_does_not_fit_is_a_violation() {
    let model = without(&plain().with_clients(), "fits-its-answers").unwrap();
    let failure = runs(&model).find_map(|run| run.verdict().failures.into_iter().next()).unwrap();
    assert!(
        model.explain(&failure.violation.evidence).contains("with Done, but a write takes Done")
    );
}

#[test]
fn a_violation_in_recovery_is_written_out_and_shrunk() {
    let model = without(&plain().linearizable(), "sync").unwrap();
    let late = |run: Scenario<_>| {
        Some((
            run.verdict().failures.first().filter(|it| it.phase == Phase::Recovery)?.clone(),
            run,
        ))
    };
    let (failure, run) = runs(&model).find_map(late).unwrap();
    let case = Shrinker::new(Target::of(&failure), || true).shrink(&run).unwrap();
    assert_eq!(case.failure.phase, Phase::Operations);
    let words: Vec<_> =
        case.scenario.operations.iter().map(|step| model.operation_in_words(step)).collect();
    assert_eq!(
        (words.len(), &*words[0], &*words[5]),
        (6, "write v1 at node-1", "read r1 at node-1"),
        "{words:?}"
    );
}

#[test]
fn invariants_that_cannot_apply_are_named_and_not_checked() {
    let model = without(&plain().with_log_invariants(), "answers-reads").unwrap();
    let model = model.without_reads().except("stale-epoch-rejection", "one epoch");
    let named = unchecked(&model);
    assert_eq!(
        named,
        ["stale-epoch-rejection", "linearizable-read-below-hw", "client-linearizability"]
    );
    assert!(
        model.properties().iter().all(|property| !named.iter().any(|it| it == property.name()))
    );
    // This also requires that each of the others is tested, own ones too.
    Lab::new().model(model).check_search(1000, tempfile::tempdir().unwrap());
}

#[test]
#[should_panic(expected = "100 sequences, lengths 20 to 200:\nNOT TESTED: stale-epoch-rejection")]
fn an_invariant_without_a_premise_does_not_pass() {
    Lab::new().model(plain().with_log_invariants()).check_search(100, tempfile::tempdir().unwrap());
}

#[test]
fn a_lost_message_needs_a_retry_to_be_answered() {
    let verdict = |model: &Nodes<Server>, bounds| {
        let (model, bounds) =
            (model.for_liveness().unwrap().0, Bounds::parse(model, bounds).unwrap());
        live::report(&model, &bounds, &|_| true, &|_| true).unwrap().verdict()
    };
    let (with, without) =
        (plain().with_clients(), without(&plain().with_clients(), "retries").unwrap());
    assert_eq!(verdict(&with, "deliver,timeout,write=1,drop=1"), "clean");
    assert_eq!(verdict(&without, "deliver,timeout,write=1"), "clean");
    assert_eq!(verdict(&without, "deliver,timeout,write=1,drop=1"), "violated");
}

/// Refuses all writes until its timer has fired 3,000 times.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Sleeper(u32);

model! { struct Sleeping; }

impl Node for Sleeper {
    type Config = Sleeping;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("count", 1);
        Self(0)
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        io.answer(request, if self.0 < 3000 { Answer::Refused } else { Answer::Done });
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.0 += 1;
        io.set_timer(timer, 1);
    }
}

#[test]
fn slow_code_can_get_more_time_to_recover() {
    let model = Nodes::<Sleeper>::new(1, Sleeping).with_clients().without_reads();
    let failures = |model| Scenario::new(model, Vec::new()).verdict().failures.len();
    assert_eq!([model.clone(), model.with_recovery_ticks(4000)].map(failures), [1, 0]);
}
