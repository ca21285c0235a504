//! Agreement at rest, on a family of protocols, against a naive check that reads the nodes' fields.

use highwater::invariants::Selection;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::run::Run;
use std::collections::BTreeMap;

model! {
    struct Design {
        /// A bug: followers confirm entries only while a strong write waits.
        confirms_lazily: bool,
        /// A bug: a restarted follower takes all nodes for voters, until the next change.
        forgets_voters: bool,
        /// A change of the voters takes effect at its commit.
        changes_at_commit: bool,
        /// The HW travels only with new entries, so followers may never learn of the last commit.
        hides_hw: bool,
    }
}

const LEADER: Id = Id::new(0);

/// Each entry without a value turns the third node from a voter into a learner, or back.
type Log = Vec<Option<Value>>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    /// The leader's log, its HW, and whether a strong write waits.
    Copy(Log, usize, bool),
    Have(usize),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Member {
    leads: bool,
    log: Log,
    committed: usize,
    confirmed: [usize; 3],
    /// The end of the last strong write.
    urgent: usize,
    /// The number of changes that it has applied, and that number at a restart that has forgotten them.
    changes: usize,
    forgotten_at: Option<usize>,
}

impl Member {
    fn voters(&self) -> usize {
        if self.forgotten_at == Some(self.changes) { 3 } else { 3 - self.changes % 2 }
    }

    fn store(&mut self, io: &mut Io<Self>) {
        let end = if io.config().changes_at_commit { self.committed } else { self.log.len() };
        self.changes = self.log[..end].iter().filter(|it| it.is_none()).count();
        io.save((self.log.clone(), self.committed));
        io.sync();
    }
}

impl Node for Member {
    type Config = Design;
    type Message = Message;
    type Disk = (Log, usize);

    const ACTIONS: &'static [Action] = &[Action::Alone("change")];

    fn start(disk: Option<(Log, usize)>, io: &mut Io<Self>) -> Self {
        let (log, committed) = disk.unwrap_or_default();
        let mut node = Self { leads: io.id() == LEADER, log, committed, ..Self::default() };
        node.store(io);
        if node.leads {
            io.set_timer("beat", 4);
        } else if io.config().forgets_voters {
            node.forgotten_at = Some(node.changes);
        }
        node
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 4);
        io.broadcast(Message::Copy(self.log.clone(), self.committed, self.urgent > self.committed));
    }

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        self.log.push(None);
        self.store(io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if !self.leads {
            return io.answer(request, Answer::Refused);
        }
        self.log.push(request.value());
        self.urgent = self.log.len();
        self.store(io);
    }

    fn weak_request(&mut self, request: Request, _: Level, io: &mut Io<Self>) {
        self.log.push(request.value());
        self.store(io);
        io.answer(request, Answer::Done);
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Copy(log, committed, is_urgent) => {
                if log.len() > self.log.len() || !io.config().hides_hw {
                    self.committed = self.committed.max(committed);
                }
                self.log.extend(log.into_iter().skip(self.log.len()));
                if is_urgent || !io.config().confirms_lazily {
                    io.send(from, Message::Have(self.log.len()));
                }
            }
            Message::Have(end) => {
                self.confirmed[from.index()] = self.confirmed[from.index()].max(end);
                self.committed = self.committed.max(self.confirmed[1].min(self.confirmed[2]));
                for &value in self.log[..self.committed].iter().flatten() {
                    io.answer(Request::Write(value), Answer::Done);
                }
            }
        }
        self.store(io);
    }
}

impl LogNode for Member {
    fn log(&self) -> LogView {
        let log = LogView::new(1, self.log.iter().map(|&it| (1, it)), self.committed);
        log.leading(self.leads)
            .with_voters(Id::all(self.voters()))
            .with_learners(Id::all(3).skip(self.voters()))
    }
}

/// A run, and its steps.
struct Played<'m>(Run<'m, Nodes<Member>>, Vec<Step>);

impl Played<'_> {
    fn take(&mut self, step: Step) {
        assert!(!self.0.apply(&step).is_refused(), "{step:?}");
        self.1.push(step);
    }

    /// A heartbeat, and all that follows from it.
    fn beat(&mut self) {
        self.take(Step::Timeout {
            node: LEADER,
            timer: serde_json::from_value("beat".into()).unwrap(),
            choice: 0,
        });
        while let Some((from, to, text)) = self.next_message() {
            self.take(Step::Deliver {
                from,
                to,
                message: serde_json::from_value(text.into()).unwrap(),
                choice: 0,
            });
        }
    }

    fn next_message(&self) -> Option<(Id, Id, String)> {
        self.0.state().messages().next().map(|(from, to, it)| (from, to, format!("{it:?}")))
    }

    /// The kind of the disagreement that is left after several heartbeats.
    fn rest(&mut self) -> Option<&'static str> {
        (0..5).for_each(|_| self.beat());
        let all: Vec<_> = self.0.state().nodes().map(|(_, it)| it).collect();
        if all[0].log[all[0].committed..].iter().any(Option::is_some) {
            return Some("answered-write-never-committed");
        }
        let known = |it: &Member| it.log[..it.committed].iter().filter(|it| it.is_none()).count();
        let differ = |one: &Member, other: &Member| {
            one.log == other.log && known(one) == known(other) && one.voters() != other.voters()
        };
        all.iter()
            .any(|one| all.iter().any(|other| differ(one, other)))
            .then_some("voters-stay-different")
    }
}

#[test]
fn the_verdict_is_that_of_a_naive_check() {
    let mut outcomes = BTreeMap::new();
    for seed in seeds(sized(300, 20_000)) {
        let mut dice = Dice::new(seed, 0);
        let [confirms_lazily, forgets_voters, changes_at_commit, hides_hw] =
            [3, 2, 2, 4].map(|it| dice.chance(1, it));
        let design = Design { confirms_lazily, forgets_voters, changes_at_commit, hides_hw };
        let model =
            Nodes::new(3, design).with_log_invariants().without_reads().with_leader_writes();
        let mut played = Played(Run::new(&model, 0, Selection::NONE), Vec::new());
        for value in (0..dice.below(12) as usize).map(Value::new) {
            let follower = Id::new(1 + dice.below(2) as usize);
            match dice.below(6) {
                0 => played.take(Step::LeaderWrite { node: LEADER, value, choice: 0 }),
                1 => played.take(Step::Act {
                    node: LEADER,
                    action: "change".into(),
                    peer: None,
                    choice: 0,
                }),
                2 | 3 => played.beat(),
                _ => {
                    played.take(Step::Crash { node: follower });
                    played.take(Step::Restart { node: follower, choice: 0 });
                }
            }
        }
        let steps = played.1.clone();
        let mut expected = played.rest();
        if expected.is_none() {
            played.take(Step::Write { node: LEADER, value: Value::new(20), choice: 0 });
            expected = played.rest();
        }
        let kind = |model| {
            let failures = Scenario::new(model, steps.clone()).verdict().failures;
            failures.first().map(|it| it.violation.evidence.kind())
        };
        assert_eq!(kind(model.clone()), expected, "seed {seed}");
        assert!(
            expected.is_none() || confirms_lazily || forgets_voters,
            "seed {seed}: a correct design"
        );
        assert_eq!(kind(model.clone().except("agreement-at-rest", "a test")), None, "seed {seed}");
        *outcomes.entry(expected).or_insert(0) += 1;
    }
    assert!(outcomes.len() == 3 && outcomes.values().all(|&it| it >= 10), "{outcomes:?}");
}
