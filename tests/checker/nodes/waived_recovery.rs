//! Each waiver of recovery, and each bound of faults, from both sides. The protocol is a fixed leader with one quirk.

use crate::support::campaign::campaign;
use highwater::model::Checked;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_engine::search::shrink::Shrinking;
use highwater_engine::search::{SequenceOptions, Sequences};
use std::time::Duration;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Quirk {
    None,
    /// The third node restarts, and recovers until this node sends it something.
    RecoversFrom(Id),
    StopsAtRestart,
    /// A damaged leader takes itself for the only voter, and refuses writes.
    DamagedVoters,
    /// The leader writes a blank entry at each tick, and sends the third node at most so many committed entries.
    Chatty(usize),
    /// The leader serves once this timer has fired. It also has a timer of a minute.
    ServesAfter(&'static str),
    /// A write or a restart makes so many disk operations, and panics if the last one fails.
    ManyWrites(usize),
    /// The leader panics after half a minute between two ticks.
    Impatient,
}

impl highwater::machine::Declared for Quirk {}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Saved {
    log: Vec<Option<Value>>,
    is_damaged: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Replica {
    saved: Saved,
    leads: bool,
    committed: usize,
    voters: Set<Id>,
    is_recovering: bool,
    refuses: bool,
    ticked: Option<Duration>,
}

const A: Id = Id::new(0);
const B: Id = Id::new(1);
const C: Id = Id::new(2);

impl Replica {
    fn save(&self, io: &mut Io<Self>) {
        if let Quirk::ManyWrites(writes) = *io.config() {
            (1..writes).for_each(|_| _ = io.try_sync());
            return io.try_save(self.saved.clone()).unwrap();
        }
        io.save(self.saved.clone());
        io.sync();
    }
}

impl Node for Replica {
    type Config = Quirk;
    /// The sender's log.
    type Message = Vec<Option<Value>>;
    type Disk = Saved;

    const ACTIONS: &'static [Action] = &[Action::Alone("remove node-2")];

    fn clock_drift(quirk: &Quirk) -> Option<u8> {
        (*quirk == Quirk::Impatient).then_some(0)
    }

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        let (quirk, leads, is_third_again) =
            (*io.config(), io.id() == A, disk.is_some() && io.id() == C);
        let saved = disk.unwrap_or_default();
        if saved.is_damaged && quirk != Quirk::DamagedVoters
            || is_third_again && quirk == Quirk::StopsAtRestart
        {
            io.stop();
        }
        let waits = matches!(quirk, Quirk::ServesAfter(_));
        if leads {
            io.set_timer("tick", if waits { 500 } else { 1 });
        }
        if leads && waits {
            io.set_timer("minute", 60_000);
        }
        let voters = Id::all(if saved.is_damaged { 1 } else { 3 }).collect();
        let is_recovering = is_third_again && matches!(quirk, Quirk::RecoversFrom(_));
        let refuses = waits || saved.is_damaged;
        let replica =
            Self { saved, leads, committed: 0, voters, is_recovering, refuses, ticked: None };
        replica.save(io);
        replica
    }

    fn is_recovering(&self) -> bool {
        self.is_recovering
    }

    fn act(&mut self, _: &'static str, _: Id, _: &mut Io<Self>) {
        if self.leads {
            self.voters.remove(&B);
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if !self.leads || self.refuses {
            return io.answer(request, Answer::Refused);
        }
        self.saved.log.push(request.value());
        self.save(io);
    }

    fn receive(&mut self, from: Id, log: Vec<Option<Value>>, io: &mut Io<Self>) {
        self.is_recovering &= *io.config() != Quirk::RecoversFrom(from);
        if !self.leads {
            self.saved.log.extend(log.iter().skip(self.saved.log.len()).filter(|_| from == A));
            self.save(io);
            if from == A && !self.is_recovering {
                io.broadcast(log);
            }
        } else if self.voters.contains(&from) {
            log.iter().flatten().for_each(|&value| io.answer(Request::Write(value), Answer::Done));
            self.committed = self.committed.max(log.len());
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let mut for_third = self.saved.log.len();
        match *io.config() {
            Quirk::ServesAfter(awaited) => self.refuses &= timer != awaited,
            Quirk::Chatty(most) => {
                self.saved.log.push(None);
                for_third = self.committed.min(most);
            }
            Quirk::Impatient => {
                assert!(
                    self.ticked
                        .replace(io.now())
                        .is_none_or(|last| io.now() < last + Duration::from_secs(30))
                );
            }
            _ => {}
        }
        io.send(B, self.saved.log.clone());
        io.send(C, self.saved.log[..for_third].to_vec());
        io.set_timer("tick", if matches!(io.config(), Quirk::ServesAfter(_)) { 500 } else { 1 });
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let entries = self.saved.log.iter().map(|&value| (1, value));
        LogView::new(1, entries, self.committed).leading(self.leads).with_voters(self.voters)
    }
}

fn model(quirk: Quirk) -> Nodes<Replica> {
    let damaged = |_: &Saved| vec![Saved { log: Vec::new(), is_damaged: true }];
    Nodes::new(3, quirk)
        .with_log_invariants()
        .without_reads()
        .with_corruption(Limit::Minority, damaged)
}

/// The kinds of a run's violations.
fn violated(model: Nodes<Replica>, steps: &[Step]) -> Vec<&'static str> {
    let verdict = Scenario::new(model, steps.to_vec()).verdict();
    assert_eq!(verdict.halted, None);
    verdict.failures.iter().map(|failure| failure.violation.evidence.kind()).collect()
}

const CLEAN: [&str; 0] = [];
const CRASH: Step = Step::Crash { node: C };
const DAMAGE: Step = Step::Corruption { node: C, way: 0 };

#[test]
fn only_a_damaged_node_may_stay_away() {
    let stuck = ["node-never-recovers"];
    assert_eq!(violated(model(Quirk::None), &[DAMAGE]), CLEAN);
    assert_eq!(
        violated(model(Quirk::StopsAtRestart).except("catch-up", "no matter"), &[CRASH]),
        stuck
    );
    assert_eq!(violated(model(Quirk::RecoversFrom(A)), &[CRASH]), CLEAN);
    assert_eq!(violated(model(Quirk::RecoversFrom(C)), &[CRASH]), stuck);
}

#[test]
fn only_a_real_change_of_voters_excuses_a_stall() {
    let removal = Step::Act { node: A, action: "remove node-2".into(), peer: None, choice: 0 };
    assert_eq!(violated(model(Quirk::None), &[DAMAGE, removal]), CLEAN);
    assert_eq!(
        violated(model(Quirk::DamagedVoters), &[Step::Corruption { node: A, way: 0 }]),
        ["no-write-accepted"]
    );
}

#[test]
fn a_node_that_recovers_after_its_restart_counts_as_down() {
    let serving = || model(Quirk::RecoversFrom(B)).serving_while_down(Limit::Minority);
    assert_eq!(violated(serving(), &[Step::Crash { node: B }, CRASH]), CLEAN);
    assert_eq!(violated(serving(), &[Step::Crash { node: A }]), ["not-served-while-down"]);
}

#[test]
fn replicas_need_all_values_but_not_the_latest_blank_entry() {
    assert_eq!(violated(model(Quirk::Chatty(usize::MAX)).catching_up_without_writes(), &[]), CLEAN);
    assert_eq!(
        violated(model(Quirk::Chatty(0)).with_recovery_ticks(64), &[]),
        ["logs-stay-different"]
    );
}

#[test]
fn clients_wait_for_a_long_timer_only_if_they_must() {
    let steps = |timer| {
        let run = Scenario::new(model(Quirk::ServesAfter(timer)), Vec::new());
        (Shrinking::usual(&run.model).written_out_recovery)(&run, None).len()
    };
    assert!(5 * steps("tick") < steps("minute"), "{} against {}", steps("tick"), steps("minute"));
    assert_eq!(violated(model(Quirk::ServesAfter("minute")), &[]), CLEAN);
}

/// The violated invariants of a search, and its counters that are not 0.
fn search(model: &Nodes<Replica>) -> (Vec<&'static str>, Vec<&'static str>) {
    let source = &Sequences::usual(model).source(model, &SequenceOptions::default());
    let results = campaign(source, 4000, model.usual()).run(|| true, |_| ());
    let counted =
        model.run_facts().counted.iter().zip(results.tally.counted).filter(|(_, count)| *count > 0);
    (
        results.groups.iter().map(|(target, _)| target.property.name()).collect(),
        counted.map(|it| *it.0).collect(),
    )
}

#[test]
fn each_disk_operation_of_a_step_can_fail() {
    let failing = |writes| {
        Nodes::<Replica>::new(3, Quirk::ManyWrites(writes)).surviving(Fault::IoError, Limit::All)
    };
    let (model, last) = (failing(12), |after| Step::IoError { node: B, after });
    let offered: Vec<_> = model.operations(&model.start(0).unwrap()).into_iter().collect();
    assert!(offered.contains(&last(11)) && !offered.contains(&last(12)));
    assert!(search(&model).0.contains(&"no-panic"));
    assert!(Scenario::new(failing(256), vec![CRASH]).verdict().halted.is_some());
}

#[test]
fn time_passes_beyond_the_longest_timer() {
    assert!(search(&Nodes::new(3, Quirk::Impatient)).0.contains(&"no-panic"));
}

#[test]
fn a_search_counts_waivers_and_claimed_faults() {
    // Each write is synced in its step, so none can be torn.
    let model = model(Quirk::None)
        .with_recovery_ticks(64)
        .with_torn_writes(Limit::All, |_, after| vec![after.clone()]);
    let (_, counted) = search(&model);
    let has = |name| counted.iter().any(|it| it.starts_with(name));
    assert!(has("not_judged.service in recovery") && has("not_judged.the catch-up"), "{counted:?}");
    assert!(has("claimed_faults.corruption") && !has("claimed_faults.torn_write"), "{counted:?}");
    assert!(model.run_facts().counted.contains(&"claimed_faults.torn_write"));
}
