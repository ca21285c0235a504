//! The register of `examples/abd.rs` as Highwater's nodes and as stateright's actors, on one thread.
//!
//! Run `cargo bench -p highwater-benches --bench nodes`. Both explore one write and one read at any nodes, in every order
//! of messages, and check linearizability. The counts differ a little, because each stores the clients' history in its
//! own way.

#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../examples/abd.rs"]
mod abd;

use highwater::explore::{Bounds, Exploration};
use highwater::model::Checked;
use highwater::nodes::Nodes;
use highwater::search::{Campaign, SequenceOptions, Stop};
use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use stateright::{Checker, Expectation, Model};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

/// The value to write; 0 for a read.
type Request = u8;
type Tagged = (u32, u8);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Message {
    Ask(Request),
    Answer(Request, u8),
    Query(Request),
    Seen(Request, Tagged),
    Store(Request, Tagged),
    Stored(Request),
}

#[derive(Clone, PartialEq, Hash, Debug, Default)]
struct Round {
    storing: bool,
    newest: Tagged,
    heard: BTreeSet<Id>,
}

#[derive(Clone, PartialEq, Hash, Debug, Default)]
struct State {
    held: Tagged,
    rounds: BTreeMap<Request, Round>,
}

/// One of this number of replicas. The actors after them are clients.
struct Peer {
    replicas: usize,
}

impl Peer {
    fn begin(&self, id: Id, state: &mut State, request: Request, out: &mut Out<Self>) {
        let Round { storing, newest, .. } = state.rounds[&request];
        if storing {
            state.held = state.held.max(newest);
        }
        for peer in (0..self.replicas).map(Id::from).filter(|&peer| peer != id) {
            out.send(
                peer,
                if storing { Message::Store(request, newest) } else { Message::Query(request) },
            );
        }
        self.hear(
            id,
            state,
            (id, request, storing),
            if storing { (0, 0) } else { state.held },
            out,
        );
    }

    fn hear(
        &self,
        id: Id,
        state: &mut State,
        (from, request, storing): (Id, Request, bool),
        seen: Tagged,
        out: &mut Out<Self>,
    ) {
        let Some(round) = state.rounds.get_mut(&request).filter(|it| it.storing == storing) else {
            return;
        };
        round.newest = round.newest.max(seen);
        round.heard.insert(from);
        if round.heard.len() <= self.replicas / 2 {
            return;
        }
        if storing {
            out.send(
                Id::from(self.replicas + usize::from(request)),
                Message::Answer(request, round.newest.1),
            );
            state.rounds.remove(&request);
            return;
        }
        if request > 0 {
            round.newest = (round.newest.0 + 1, request);
        }
        (round.storing, round.heard) = (true, BTreeSet::new());
        self.begin(id, state, request, out);
    }
}

impl Actor for Peer {
    type Msg = Message;
    type State = State;
    type Timer = ();
    type Storage = ();
    /// The replica that a client asks.
    type Random = Id;

    fn on_start(&self, id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> State {
        if usize::from(id) >= self.replicas {
            out.choose_random("replica", (0..self.replicas).map(Id::from).collect());
        }
        State::default()
    }

    fn on_random(&self, id: Id, _state: &mut Cow<'_, State>, replica: &Id, out: &mut Out<Self>) {
        out.send(*replica, Message::Ask((usize::from(id) - self.replicas) as u8));
    }

    fn on_msg(
        &self,
        id: Id,
        state: &mut Cow<'_, State>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        match message {
            Message::Ask(request) => {
                state.to_mut().rounds.insert(request, Round::default());
                self.begin(id, state.to_mut(), request, out);
            }
            Message::Query(request) => out.send(from, Message::Seen(request, state.held)),
            Message::Store(request, new) => {
                state.to_mut().held = state.held.max(new);
                out.send(from, Message::Stored(request));
            }
            Message::Seen(request, seen) => {
                self.hear(id, state.to_mut(), (from, request, false), seen, out);
            }
            Message::Stored(request) => {
                self.hear(id, state.to_mut(), (from, request, true), (0, 0), out);
            }
            Message::Answer(..) => {}
        }
    }
}

type History = LinearizabilityTester<Request, Register<u8>>;

/// The numbers of states and of steps.
fn stateright(replicas: usize) -> (u64, u64) {
    let model = ActorModel::new((), History::new(Register(0)))
        .actors((0..replicas + 2).map(|_| Peer { replicas }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(|(), history, envelope| {
            let Message::Ask(request) = *envelope.msg else { return None };
            let mut history = history.clone();
            history
                .on_invoke(
                    request,
                    if request > 0 { RegisterOp::Write(request) } else { RegisterOp::Read },
                )
                .ok()?;
            Some(history)
        })
        .record_msg_out(|(), history, envelope| {
            let Message::Answer(request, value) = *envelope.msg else { return None };
            let mut history = history.clone();
            history
                .on_return(
                    request,
                    if request > 0 { RegisterRet::WriteOk } else { RegisterRet::ReadOk(value) },
                )
                .ok()?;
            Some(history)
        })
        .property(Expectation::Always, "linearizable", |_, state| state.history.is_consistent());
    let checker = model.checker().threads(1).spawn_bfs().join();
    assert!(checker.discoveries().is_empty());
    (checker.unique_state_count() as u64, checker.state_count() as u64)
}

fn highwater(replicas: usize) -> (u64, u64) {
    let bounds = Bounds::parse::<Nodes<abd::Replica>>("deliver,write=1,read=1")
        .expect("the bounds are right");
    let model = Nodes::<abd::Replica>::new(replicas, abd::model().config().clone()).linearizable();
    let model = highwater::model::Model::offering_classes(&model, &|class| bounds.offers(class));
    let explored =
        Exploration { bounds, second_phase: false, ..Exploration::of(&model) }.run(|| true, |_| ());
    assert!(explored.is_clean());
    (explored.distinct(), explored.generated())
}

/// Prints the best of some runs, and returns its states a second.
fn measure(engine: &str, runs: usize, explore: impl Fn() -> (u64, u64)) -> f64 {
    let runs = (0..runs).map(|_| {
        let started = Instant::now();
        (explore(), started.elapsed())
    });
    let ((states, steps), time) = runs.min_by_key(|&(_, time)| time).expect("there are runs");
    let [rate, step_rate] = [states, steps].map(|count| count as f64 / time.as_secs_f64());
    println!(
        "{engine:<11} {states:>8} states {steps:>8} steps {rate:>9.0} states/s {step_rate:>9.0} steps/s"
    );
    rate
}

fn main() {
    rayon::ThreadPoolBuilder::new().num_threads(1).build_global().expect("a thread starts");
    for (replicas, runs) in [(3, 5), (4, 1)] {
        let ratio = measure("highwater", runs, || highwater(replicas))
            / measure("stateright", runs, || stateright(replicas));
        println!("{replicas} replicas: highwater visits {ratio:.1} times as many states a second");
    }

    let model = abd::model();
    let (source, _) =
        Nodes::usual_sequences().source_of_usual_length(&model, &SequenceOptions::default());
    let (selection, stop) = (model.usual(), Stop::AtEnd);
    let campaign = Campaign {
        source: &source,
        seed: 0,
        range: 0..50_000,
        selection,
        stop,
        check_determinism: false,
    };
    let started = Instant::now();
    let steps = campaign.run::<Nodes<abd::Replica>>(|| true, |_| ()).tally.operations;
    let rate = steps as f64 / started.elapsed().as_secs_f64();
    println!("search with all faults: {rate:.0} checked steps/s, without those of recovery");
}
