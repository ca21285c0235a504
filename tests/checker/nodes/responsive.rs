//! The claim `responsive`, on a protocol whose verdict in each case follows from how it is built.

use crate::support::campaign::campaign;
use highwater::model::{Checked, Model};
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::search::{SequenceOptions, Sequences};
use std::collections::BTreeSet;

model! {
    struct Quirky {
        /// The index of a quirk.
        quirk: usize = 0..=8,
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Quirk {
    Plain,
    /// These three are correct.
    BackPressure,
    GroupCommit,
    OneAtATime,
    SilentFollowers,
    /// A write waits for the next one.
    Pairs,
    /// Each write restarts the timer of its batch.
    Debounce,
    SecretHw,
    NeedsAll,
}

use Quirk::{
    BackPressure, Debounce, GroupCommit, NeedsAll, OneAtATime, Pairs, Plain, SecretHw,
    SilentFollowers,
};

const QUIRKS: [Quirk; 9] = [
    Plain,
    BackPressure,
    GroupCommit,
    OneAtATime,
    SilentFollowers,
    Pairs,
    Debounce,
    SecretHw,
    NeedsAll,
];

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Entries { after: usize, values: Vec<Value>, hw: usize },
    Has(usize),
}

/// The first of three nodes leads for ever.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Replica {
    leads: bool,
    log: Vec<Value>,
    hw: usize,
    batch: Vec<Value>,
    has: [usize; 3],
}

impl Replica {
    fn ship(&self, to: Id, io: &mut Io<Self>) {
        let (quirk, after) = (QUIRKS[io.config().quirk], self.has[to.index()]);
        let most = if quirk == OneAtATime { 1 } else { 20 };
        let values = self.log[after..].iter().copied().take(most).collect();
        io.send(
            to,
            Message::Entries { after, values, hw: if quirk == SecretHw { 0 } else { self.hw } },
        );
    }

    fn flush(&mut self, io: &mut Io<Self>) {
        self.log.append(&mut self.batch);
        io.save(self.log.clone());
        io.peers().for_each(|it| self.ship(it, io));
    }
}

impl Node for Replica {
    type Config = Quirky;
    type Message = Message;
    type Disk = Vec<Value>;

    fn start(disk: Option<Vec<Value>>, io: &mut Io<Self>) -> Self {
        let leads = io.id() == Id::new(0);
        if leads {
            io.set_timer("beat", 4);
        }
        Self { leads, log: disk.unwrap_or_default(), ..Self::default() }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let quirk = QUIRKS[io.config().quirk];
        if !self.leads || quirk == BackPressure && self.hw < self.log.len() {
            if quirk != SilentFollowers {
                io.answer(request, Answer::Refused);
            }
            return;
        }
        self.batch.extend(request.value());
        match (quirk, self.batch.len()) {
            (GroupCommit, 1) | (Debounce, _) => io.set_timer("flush", 10),
            (GroupCommit, _) | (Pairs, 1) => {}
            _ => self.flush(io),
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "flush" {
            return self.flush(io);
        }
        io.set_timer(timer, 4);
        io.peers().for_each(|it| self.ship(it, io));
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Entries { after, values, hw } => {
                self.log.extend(values.iter().skip(self.log.len() - after));
                self.hw = self.hw.max(hw.min(self.log.len()));
                io.save(self.log.clone());
                io.send(from, Message::Has(self.log.len()));
            }
            Message::Has(end) => {
                self.has[from.index()] = self.has[from.index()].max(end);
                let needs_all = QUIRKS[io.config().quirk] == NeedsAll;
                let hw = self.hw.max(if needs_all { self.has[1].min(self.has[2]) } else { end });
                for &value in &self.log[std::mem::replace(&mut self.hw, hw)..hw] {
                    io.answer(Request::Write(value), Answer::Done);
                }
            }
        }
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        LogView::new(1, self.log.iter().map(|&it| (1, it)), self.hw).leading(self.leads)
    }
}

fn model(quirk: Quirk, case: &str) -> Nodes<Replica> {
    let model =
        Nodes::new(3, Quirky { quirk: quirk as usize }).with_log_invariants().without_reads();
    let mut model =
        model.without_faults([Fault::PowerLoss]).surviving_one_way_faults().serving_under_load();
    let parameter = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
    parameter.set_text(&mut model, case).unwrap();
    assert_eq!(parameter.as_typed(&model), case);
    model
}

fn violated(scenario: &Scenario<Nodes<Replica>>) -> Option<&'static str> {
    let verdict = scenario.verdict();
    assert_eq!(verdict.halted, None);
    verdict.failures.first().map(|it| it.violation.evidence.kind())
}

fn at_start(model: Nodes<Replica>) -> Option<&'static str> {
    violated(&Scenario::new(model, Vec::new()))
}

#[test]
fn after_any_run_a_case_fails_exactly_where_the_protocol_does() {
    let mut kinds = BTreeSet::new();
    for seed in seeds(sized(120, 10_000)) {
        let mut dice = Dice::new(seed, 0);
        let lasting = dice.pick(&["down", "paused", "cut-off", "sends-only", "receives-only"]);
        // The second fault would leave too few nodes.
        let of_follower = format!("follower-{lasting},wait-3,follower-down,");
        let events =
            dice.pick(&["", "leader-restarts,", "leader-down,", &of_follower, &of_follower]);
        let (quirk, clients) =
            (dice.pick(&QUIRKS), dice.pick(&["lone-write", "steady-writes", "busy"]));
        // Whether a lone write completes a pair depends on the run.
        let restart = if quirk == Pairs { "leader-restarts," } else { "" };
        let case = format!("heal,{restart}{events}{clients}");
        let expected = match (quirk, clients) {
            (SilentFollowers, _) => Some("request-not-answered"),
            _ if events == "leader-down," => Some("retries-never-succeed"),
            (Pairs, "lone-write") | (Debounce, "steady-writes") => Some("request-not-answered"),
            (NeedsAll, _) if events == of_follower => Some("request-not-answered"),
            (SecretHw, _) => Some("hw-not-learned"),
            _ => None,
        };
        let model = model(quirk, &case);
        let source = Sequences::usual(&model).source(&model, &SequenceOptions::default());
        let found = violated(&source.draw(seed, seed % 2, Vec::new()));
        assert_eq!(found, expected, "seed {seed}: {quirk:?} in {case}");
        kinds.insert(found);
    }
    assert_eq!(kinds.len(), 4);
}

#[test]
fn the_faults_of_the_run_last() {
    let node = Id::new(2);
    for fault in
        [Step::Crash { node }, Step::Pause { node }, Step::Cut { from: node, to: Id::new(1) }]
    {
        let found = |case| violated(&Scenario::new(model(NeedsAll, case), vec![fault.clone()]));
        assert_eq!(
            ["lone-write", "heal,lone-write"].map(found),
            [Some("request-not-answered"), None]
        );
    }
}

#[test]
fn stated_bounds_and_waivers_are_obeyed() {
    // The timer of the batch, and a round trip.
    let within = |answer| at_start(model(GroupCommit, "lone-write").responsive_within(20, answer));
    assert_eq!([11, 12].map(within), [Some("request-not-answered"), None]);
    assert_eq!(at_start(model(SecretHw, "busy").except("catch-up", "only the leader reads")), None);
    let excepted = |case| at_start(model(SecretHw, case).except("hw-without-writes", "no readers"));
    assert_eq!(["lone-write", "busy"].map(excepted), [None, Some("hw-not-learned")]);
}

#[test]
fn only_the_stronger_claim_judges_earlier_requests() {
    // The lone write would complete the pair.
    assert_eq!(at_start(model(Pairs, "write,lone-write")), None);
    assert_eq!(
        at_start(model(Pairs, "write,lone-write").answering_every_request()),
        Some("request-forgotten")
    );
    assert_eq!(
        at_start(model(Pairs, "write,leader-restarts,no-clients").answering_every_request()),
        None
    );
}

#[test]
fn a_load_without_any_answer_has_failed() {
    assert_eq!(
        [Debounce, GroupCommit].map(|it| at_start(model(it, "load"))),
        [Some("no-answer-under-load"), None]
    );
    // It goes on beyond its usual limit, and is undecided if it cannot keep the timer from firing.
    let with_timeout = |ticks| model(Debounce, "load").with_longest_timeout(ticks);
    assert_eq!(at_start(with_timeout(400)), Some("no-answer-under-load"));
    assert_eq!(at_start(with_timeout(5000)), Some("no-answer-under-load"));
    assert!(!Scenario::new(with_timeout(50_000), Vec::new()).verdict().undecided.is_empty());
}

#[test]
fn a_case_that_a_backlog_ends_is_not_tested() {
    let model = model(NeedsAll, "heal,follower-paused,lone-write").without_faults([Fault::Drop]);
    // The heartbeats for the paused node pile up before the write is overdue.
    let model = model.responsive_within(20, 10_000);
    let source = &Sequences::usual(&model).source(&model, &SequenceOptions::default());
    let results = campaign(source, 1, model.usual()).run(|| true, |_| ());
    let count = |name| {
        let index = model.run_facts().counted.iter().position(|it| it.starts_with(name));
        results.tally.counted[index.unwrap()]
    };
    assert_eq!(
        ["claims.responsive", "not_judged.service while a node is paused"].map(count),
        [0, 1]
    );
}
