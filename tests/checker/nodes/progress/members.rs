//! What recovery asks of learners, and of a change of the voters.

use super::{Counts, result, with_stress};
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};

model! {
    struct Membership {
        /// The views name the third node as a learner.
        declares: bool,
        /// The leader sends its log to that node.
        feeds: bool,
        /// The beats for which the views show two sets of voters; 255 for ever.
        joint: u8 = 0..=255,
        /// A node is recovering while it shows two sets.
        waits: bool,
    }
}

const ISR: [Id; 2] = [Id::new(0), Id::new(1)];
const LEARNER: Id = Id::new(2);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Log(Vec<Value>, usize),
    Has(usize),
}

/// The first node leads for ever, and the third never joins its ISR.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Replica {
    leads: bool,
    log: Vec<Value>,
    hw: usize,
    declares: bool,
    joint: u8,
    waits: bool,
}

impl Node for Replica {
    type Config = Membership;
    type Message = Message;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("beat", 4);
        let Membership { declares, joint, waits, .. } = *io.config();
        Self { leads: io.id() == ISR[0], declares, joint, waits, ..Self::default() }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if self.leads {
            self.log.extend(request.value());
        } else {
            io.answer(request, Answer::Refused);
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 4);
        self.joint -= u8::from((1..255).contains(&self.joint));
        let feeds = io.config().feeds;
        for peer in io.peers().filter(|&it| self.leads && (feeds || it != LEARNER)) {
            io.send(peer, Message::Log(self.log.clone(), self.hw));
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Log(log, hw) if log.len() >= self.log.len() => {
                self.log = log;
                self.hw = self.hw.max(hw);
                io.send(from, Message::Has(self.log.len()));
            }
            Message::Has(end) if from == ISR[1] && end > self.hw => {
                for &value in &self.log[self.hw..end] {
                    io.answer(Request::Write(value), Answer::Done);
                }
                self.hw = end;
            }
            _ => {}
        }
    }

    fn is_recovering(&self) -> bool {
        self.waits && self.joint > 0
    }
}

impl LogNode for Replica {
    fn log(&self) -> LogView {
        let mut view = LogView::new(1, self.log.iter().map(|&it| (1, it)), self.hw);
        if self.declares {
            let outgoing = ISR.into_iter().filter(|_| self.joint > 0);
            view = view.with_voters(ISR).with_voters(outgoing).with_learners([LEARNER]);
        }
        if self.leads { view.leading(true).with_isr(ISR, 2) } else { view }
    }
}

fn model(membership: Membership) -> Nodes<Replica> {
    let model = Nodes::new(3, membership).with_log_invariants().responsive().without_reads();
    model.without_faults([Fault::Crash, Fault::PowerLoss])
}

const CORRECT: Membership = Membership { declares: true, feeds: true, joint: 0, waits: false };

#[test]
fn a_learner_must_catch_up_but_need_not_join() {
    for (stress, lags, stays_out) in [
        ("none", "logs-stay-different", "replica-stays-out"),
        ("lone-write", "healthy-replica-lags", "healthy-replica-stays-out"),
        ("busy", "healthy-replica-lags", "healthy-replica-stays-out"),
    ] {
        let designs = [
            CORRECT,
            Membership { feeds: false, ..CORRECT },
            Membership { declares: false, ..CORRECT },
        ];
        let found = designs.map(|it| result(with_stress(model(it), stress)));
        assert_eq!(found, ["clean", lags, stays_out], "{stress}");
    }
}

#[test]
fn a_clean_result_names_a_change_that_does_not_end() {
    // Clients are served before the fifth beat.
    for (joint, is_named) in [(0, false), (5, false), (255, true)] {
        let model = with_stress(model(Membership { joint, ..CORRECT }), "none");
        let counts = Counts::of_lengths(&model, 0, 0..1, 0..=0);
        let counts = ["violated", "not_judged.a change of voters"].map(|it| counts.sum(it));
        assert_eq!(counts, [0, is_named.into()], "{joint}");
        let text = Picture::of(&ScenarioFile::new(Scenario::new(model, Vec::new()))).text(200);
        assert_eq!(text.contains("NOT JUDGED: a change of voters"), is_named, "{text}");
    }
}

#[test]
fn a_recovering_node_demands_the_end_of_a_change() {
    let found = [5, 255].map(|joint| result(model(Membership { joint, waits: true, ..CORRECT })));
    assert_eq!(found, ["clean", "node-never-recovers"]);
}
