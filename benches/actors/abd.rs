//! The register of `examples/abd.rs` as stateright's actors.

use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// The number of a client. Even ones read; odd ones write their number.
type Request = u8;
type Tagged = (u32, u8);

const fn is_write(request: Request) -> bool {
    request % 2 == 1
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Message {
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
pub(crate) struct State {
    held: Tagged,
    rounds: BTreeMap<Request, Round>,
    /// The requests that it has taken, a bit each, if the network repeats them.
    taken: u64,
}

/// One of this number of replicas. The actors after them are clients.
pub(crate) struct Peer {
    replicas: usize,
    write_back: bool,
    pub gets_copies: bool,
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
        if storing || !(is_write(request) || self.write_back) {
            out.send(
                Id::from(self.replicas + usize::from(request)),
                Message::Answer(request, round.newest.1),
            );
            state.rounds.remove(&request);
            return;
        }
        if is_write(request) {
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
            Message::Ask(request) if state.taken >> request & 1 == 1 => {}
            Message::Ask(request) => {
                state.to_mut().taken |= u64::from(self.gets_copies) << request;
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

/// The tester, and a bit for each request that it has seen.
type History = (LinearizabilityTester<Request, Register<u8>>, u64);

/// Replicas, and clients that make one request each at any replica.
pub(crate) fn model(
    replicas: usize,
    clients: usize,
    write_back: bool,
) -> ActorModel<Peer, (), History> {
    ActorModel::new((), (LinearizabilityTester::new(Register(0)), 0))
        .actors((0..replicas + clients).map(|_| Peer { replicas, write_back, gets_copies: false }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(|(), history, envelope| {
            let Message::Ask(request) = *envelope.msg else { return None };
            let mut history = (history.1 >> request & 1 == 0).then(|| history.clone())?;
            history.1 |= 1 << request;
            history
                .0
                .on_invoke(
                    request,
                    if is_write(request) { RegisterOp::Write(request) } else { RegisterOp::Read },
                )
                .ok()?;
            Some(history)
        })
        .record_msg_out(|(), history, envelope| {
            let Message::Answer(request, value) = *envelope.msg else { return None };
            let mut history = history.clone();
            history
                .0
                .on_return(
                    request,
                    if is_write(request) {
                        RegisterRet::WriteOk
                    } else {
                        RegisterRet::ReadOk(value)
                    },
                )
                .ok()?;
            Some(history)
        })
        .property(Expectation::Always, "linearizable", |_, state| state.history.0.is_consistent())
}
