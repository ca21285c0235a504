//! Each waiver of a check of steps, from both sides: a run that needs it, and a broken one just outside it. The nodes are
//! puppets, which show whatever the test says.

use highwater::model::Checked;
use highwater::{nodes::*, prelude::*};
use highwater_engine::run::Run;
use highwater_tests::scope::unchecked;
use std::cell::Cell;

model! {
    struct Theatre {}
}

/// What a node shows and does in a step.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Pose {
    epoch: u32,
    /// Its log has this many of the values v1, v2.
    entries: usize,
    committed: usize,
    /// The ISR has the first so many nodes. For the controller, these are the electable nodes.
    isr: usize,
    leads: bool,
    /// Whether it acknowledges its last committed value, and whether it answers reads with its whole log.
    acknowledges: bool,
    reads: bool,
    /// Whether it sends the controller a message.
    reports: bool,
    /// Whether it sends its peers a message.
    tells: bool,
    /// Whether a message makes its receiver take this pose. All messages are of epoch 1.
    is_effect: bool,
}

thread_local! {
    static NEXT: Cell<Pose> = Cell::default();
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Puppet(Pose);

impl Node for Puppet {
    type Config = Theatre;
    type Message = ();
    type Disk = usize;

    const ACTIONS: &'static [Action] = &[Action::Alone("pose")];

    /// A sole node commits what it finds.
    fn start(disk: Option<usize>, io: &mut Io<Self>) -> Self {
        let entries = disk.unwrap_or(0);
        Self(Pose {
            entries,
            committed: if io.majority() == 1 { entries } else { 0 },
            ..Pose::default()
        })
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {
        if NEXT.get().is_effect {
            self.0 = NEXT.get();
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if self.0.reads {
            io.answer(request, Answer::Log(Value::all(self.0.entries).collect()));
        }
    }

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        self.0 = NEXT.get();
        io.save(self.0.entries);
        if self.0.reports {
            io.send(Id::CONTROLLER, ());
        }
        if self.0.tells {
            io.broadcast(());
        }
        if self.0.acknowledges {
            io.answer(Request::Write(Value::new(self.0.committed - 1)), Answer::Done);
        }
    }
}

impl LogNode for Puppet {
    fn log(&self) -> LogView {
        let Pose { epoch, entries, committed, isr, leads, .. } = self.0;
        let view = LogView::new(epoch, Value::all(entries).map(|value| (0, value)), committed)
            .leading(leads);
        if isr > 0 { view.with_isr(Id::all(isr), 2) } else { view }
    }

    fn epoch_of((): &()) -> Option<u64> {
        Some(1)
    }
}

impl Assigning for Puppet {
    fn assignment(&self) -> Assignment {
        Assignment::new(self.0.epoch, self.0.leads.then_some(A), Id::all(self.0.isr))
    }
}

impl Electing for Puppet {
    fn electable(&self) -> Set<Id> {
        Id::all(self.0.isr).collect()
    }
}

#[derive(Clone, Copy)]
enum Cue {
    Show(Id, Pose),
    /// It loses all entries, and restarts.
    Wipe(Id),
    Crash(Id),
    Restart(Id),
    Ask(Id),
    /// Its message reaches the controller.
    Hear(Id),
    /// The message of `B` reaches it, and has this effect.
    Obey(Id, Pose),
}
use Cue::{Ask, Crash, Hear, Obey, Restart, Show, Wipe};

const A: Id = Id::new(0);
const B: Id = Id::new(1);
const CLEAN: [&str; 0] = [];

fn has(entries: usize, committed: usize) -> Pose {
    Pose { entries, committed, ..Pose::default() }
}

fn leads(entries: usize, committed: usize, isr: usize) -> Cue {
    Show(A, Pose { leads: true, isr, ..has(entries, committed) })
}

fn acknowledges(entries: usize) -> Cue {
    Show(A, Pose { leads: true, acknowledges: true, ..has(entries, entries) })
}

fn model() -> Nodes<Puppet> {
    Nodes::new(3, Theatre {}).with_log_invariants()
}

/// The kinds of violations, after clients have sent v1 and v2.
fn violated(model: &Nodes<Puppet>, cues: &[Cue]) -> Vec<&'static str> {
    let (mut run, choice) = (Run::new(model, 0, model.usual()), 0);
    let mut take = |step| assert!(!run.apply(&step).is_refused(), "{step:?}");
    Value::all(2).for_each(|value| take(Step::Write { node: A, value, choice }));
    for &cue in cues {
        match cue {
            Show(node, pose) => {
                NEXT.set(pose);
                take(Step::Act { node, action: "pose".into(), peer: None, choice });
            }
            Wipe(node) => [Step::PowerLoss { node, keep: 0 }, Step::Restart { node, choice }]
                .into_iter()
                .for_each(&mut take),
            Crash(node) => take(Step::Crash { node }),
            Restart(node) => take(Step::Restart { node, choice }),
            Hear(from) => {
                let message = serde_json::from_value("()".into()).unwrap();
                take(Step::Deliver { from, to: Id::CONTROLLER, message, choice });
            }
            Obey(to, pose) => {
                NEXT.set(Pose { is_effect: true, ..pose });
                let message = serde_json::from_value("()".into()).unwrap();
                take(Step::Deliver { from: B, to, message, choice });
            }
            Ask(node) => {
                take(Step::Read { node, read: serde_json::from_value(1.into()).unwrap(), choice });
            }
        }
    }
    run.failures().iter().map(|failure| failure.violation.evidence.kind()).collect()
}

#[test]
fn a_node_counts_only_for_the_entries_that_it_lost() {
    let after_loss = |last| violated(&model(), &[Show(B, has(1, 0)), Wipe(B), last]);
    assert_eq!(after_loss(acknowledges(1)), CLEAN);
    assert_eq!(after_loss(acknowledges(2)), ["accepted-without-quorum"]);
    assert_eq!(after_loss(leads(1, 1, 2)), CLEAN);
    assert_eq!(after_loss(leads(2, 2, 2)), ["isr-member-lacks-committed-entry"]);
    assert_eq!(after_loss(leads(1, 1, 3)), ["isr-member-lacks-committed-entry"]);
}

#[test]
fn a_loss_is_excused_only_until_the_entry_is_back() {
    let cues =
        [Show(B, has(1, 0)), Wipe(B), Show(B, has(1, 0)), Show(B, has(0, 0)), acknowledges(1)];
    assert_eq!(violated(&model(), &cues), ["accepted-without-quorum"]);
}

#[test]
fn electable_nodes_need_the_committed_entries_even_while_down() {
    let model = model().with_controller::<Puppet>().with_electable::<Puppet>();
    let electable = |isr| Show(Id::CONTROLLER, Pose { isr, ..Pose::default() });
    let after_commit =
        |cues: &[Cue]| violated(&model, &[&[Show(B, has(1, 0)), leads(1, 1, 0)], cues].concat());
    let lacks = ["electable-node-lacks-committed-entry"];
    assert_eq!(after_commit(&[electable(2), Wipe(B)]), CLEAN);
    assert_eq!(after_commit(&[electable(3)]), lacks);
    assert_eq!(after_commit(&[electable(2), Crash(B), leads(2, 2, 0)]), lacks);
}

#[test]
fn a_loss_is_excused_only_until_the_controller_could_know() {
    let model = model().with_controller::<Puppet>().with_electable::<Puppet>();
    let admitted_after = |cues: &[Cue]| {
        let admitted = Show(Id::CONTROLLER, Pose { isr: 2, ..Pose::default() });
        violated(&model, &[&[Show(B, has(1, 0)), leads(1, 1, 0)], cues, &[admitted]].concat())
    };
    let reports = |entries| Show(B, Pose { reports: true, ..has(entries, 0) });
    assert_eq!(admitted_after(&[Wipe(B), reports(0)]), CLEAN);
    assert_eq!(admitted_after(&[reports(1), Wipe(B), Hear(B)]), CLEAN);
    assert_eq!(admitted_after(&[Wipe(B), reports(1), Hear(B)]), CLEAN);
    assert_eq!(
        admitted_after(&[Wipe(B), reports(0), Hear(B)]),
        ["readmitted-node-lacks-committed-entry"]
    );
}

#[test]
fn an_answer_may_wait_until_the_isr_has_grown() {
    let answers = Show(B, Pose { acknowledges: true, ..has(1, 1) });
    let weak = [Show(B, has(1, 0)), leads(1, 1, 1)];
    assert_eq!(
        violated(&model(), &[&weak[..], &[answers]].concat()),
        ["accepted-below-min-insync"]
    );
    assert_eq!(violated(&model(), &[&weak[..], &[leads(1, 1, 2), answers]].concat()), CLEAN);
}

#[test]
fn an_append_below_the_minimum_violates_only_its_claim() {
    let (strict, below) = (model().refusing_below_min_insync(), [leads(0, 0, 1), leads(1, 0, 1)]);
    assert_eq!(violated(&model(), &below), CLEAN);
    assert_eq!(violated(&strict, &below), ["appended-below-min-insync"]);
    assert_eq!(violated(&strict, &[leads(0, 0, 2), leads(1, 0, 2), leads(1, 0, 1)]), CLEAN);
}

#[test]
fn only_a_followers_first_hw_of_an_epoch_may_fall() {
    let lenient = model().except("follower-hw", "as in Kafka");
    let after = |model, poses: &[Pose]| {
        let cues = [leads(2, 2, 0), Show(B, has(2, 2))]
            .into_iter()
            .chain(poses.iter().map(|&it| Show(B, it)));
        violated(model, &cues.collect::<Vec<_>>())
    };
    let (later, fell) =
        (|entries, hw| Pose { epoch: 1, ..has(entries, hw) }, ["applied-hw-decreased"]);
    assert_eq!(after(&lenient, &[later(2, 2), later(2, 1)]), CLEAN);
    assert_eq!(after(&lenient, &[has(2, 1)]), fell);
    assert_eq!(after(&lenient, &[later(2, 1), later(2, 0)]), fell);
    assert_eq!(after(&lenient, &[later(1, 1)]), fell);
    assert_eq!(after(&lenient, &[Pose { leads: true, ..later(2, 1) }]), fell);
    assert_eq!(after(&model(), &[later(2, 1)]), fell);
}

#[test]
fn stale_reads_must_still_be_committed() {
    let read = |model, entries| {
        let (reader, pose) = (Id::new(2), Pose { reads: true, ..has(entries, 0) });
        violated(&model, &[Show(B, has(1, 0)), acknowledges(1), Show(reader, pose), Ask(reader)])
    };
    let lenient = || model().except("fresh-reads", "as a consumer's");
    assert_eq!(read(model(), 0), ["read-not-linearizable"]);
    assert_eq!(read(lenient(), 0), CLEAN);
    assert_eq!(read(lenient(), 2), ["read-not-committed"]);
}

#[test]
fn only_a_real_start_commits_entries() {
    // Nobody has led, so a commit shows as a violation.
    let (alone, cues) = (
        Nodes::new(1, Theatre {}).with_log_invariants(),
        [Show(A, has(1, 0)), Crash(A), Restart(A)],
    );
    assert_eq!(violated(&alone, &cues[..2]), CLEAN);
    assert_eq!(violated(&alone, &cues), ["no-leader"]);
}

#[test]
fn only_a_known_epoch_protects_the_isr_and_the_leader() {
    let hidden = model().with_controller::<Puppet>();
    let shown = hidden.clone().with_assignment::<Puppet>();
    let sends = Show(B, Pose { reports: true, tells: true, ..Pose::default() });
    for (node, epoch) in [(A, 1), (A, 2), (Id::CONTROLLER, 1), (Id::CONTROLLER, 2)] {
        let before = Pose { epoch, leads: true, isr: 3, ..Pose::default() };
        let after = |model, pose| violated(model, &[sends, Show(node, before), Obey(node, pose)]);
        assert_eq!(after(&shown, before), CLEAN);
        let changed = [
            Pose { isr: 2, ..before },
            Pose { leads: false, ..before },
            Pose { epoch: 3, ..before },
        ];
        for pose in changed {
            let expected = if epoch == 2 { &["stale-epoch-obeyed"][..] } else { &CLEAN };
            assert_eq!(after(&shown, pose), expected);
            assert_eq!(after(&hidden, pose), if node == A { expected } else { &CLEAN });
        }
    }
    assert_eq!(unchecked(&hidden), ["stale-epoch-rejection at the controller"]);
    assert_eq!(unchecked(&shown), CLEAN);
}
