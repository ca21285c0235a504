//! A replicated register (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995), on a
//! network that loses messages. One client writes 1, and another reads twice. Its bugs need long runs.

use highwater::prelude::*;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const REPLICAS: usize = 3;
const WRITER: usize = 0;
const READER: usize = 1;

model! {
    pub struct Register {
        /// A reader stores what it has read at a majority.
        pub write_back: bool,
        /// A replica answers only when the value is on its disk.
        pub sync_before_ack: bool,
    }
}

/// A message between a client and a replica. Values are ordered, so they are their own versions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Message {
    client: usize,
    replica: usize,
    request: u8,
    body: Body,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
enum Body {
    Query,
    Seen(u8),
    Store(u8),
    Stored,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Client {
    request: u8,
    is_storing: bool,
    value: u8,
    heard: Set,
    /// The greatest value that was returned before this request began.
    at_least: u8,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct State {
    held: [u8; REPLICAS],
    disks: [u8; REPLICAS],
    clients: [Client; 2],
    network: BTreeSet<Message>,
    returned: u8,
    is_stale: bool,
}

operations! {
    pub enum Step {
        Deliver { message: Message },
        Lose { message: Message },
        Retry { client: usize },
        Sync { replica: usize },
        Reboot { replica: usize },
    }
}

impl State {
    /// Sends the client's current request to the replicas that have not answered.
    fn send(&mut self, client: usize) -> Result<(), &'static str> {
        let it = self
            .clients
            .get(client)
            .filter(|it| usize::from(it.request) <= client)
            .ok_or("it is done")?;
        let body = if it.is_storing { Body::Store(it.value) } else { Body::Query };
        let replicas = (0..REPLICAS).filter(|replica| !it.heard.contains(replica));
        self.network.extend(replicas.map(|replica| Message {
            client,
            replica,
            request: it.request,
            body,
        }));
        Ok(())
    }
}

impl Register {
    fn deliver(&self, state: &mut State, message: Message) {
        let Message { client, replica, request, body } = message;
        let it = &mut state.clients[client];
        match body {
            Body::Query => {
                state.network.insert(Message { body: Body::Seen(state.held[replica]), ..message });
            }
            Body::Store(value) => {
                state.held[replica] = value.max(state.held[replica]);
                if self.sync_before_ack {
                    state.disks[replica] = state.held[replica];
                }
                state.network.insert(Message { body: Body::Stored, ..message });
            }
            _ if request != it.request || it.is_storing != (body == Body::Stored) => {}
            Body::Seen(_) | Body::Stored => {
                it.value = it.value.max(if let Body::Seen(value) = body { value } else { 0 });
                it.heard.insert(replica);
                if it.heard.len() <= REPLICAS / 2 {
                    return;
                }
                if it.is_storing || (client == READER && !self.write_back) {
                    state.is_stale |= it.value < it.at_least;
                    state.returned = state.returned.max(it.value);
                    *it = Client {
                        request: request + 1,
                        at_least: state.returned,
                        ..Client::default()
                    };
                } else {
                    it.value |= u8::from(client == WRITER);
                    (it.is_storing, it.heard) = (true, Set::new());
                }
                let _ = state.send(client);
            }
        }
    }
}

impl StateMachine for Register {
    type State = State;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] = &[
        always("no-stale-read", |_, state: &State| !state.is_stale),
        reachable("all-return", |_, state: &State| {
            state.clients[WRITER].request + state.clients[READER].request == 3
        }),
    ];

    fn initial_states(&self) -> impl IntoIterator<Item = State> {
        let mut state = State::default();
        let _ = (state.send(WRITER), state.send(READER));
        [state]
    }

    fn next_operations(&self, state: &State, next: &mut Vec<Step>) {
        next.extend(
            state
                .network
                .iter()
                .flat_map(|&message| [Step::Deliver { message }, Step::Lose { message }]),
        );
        next.extend([WRITER, READER].map(|client| Step::Retry { client }));
        next.extend(
            (0..REPLICAS).flat_map(|replica| [Step::Sync { replica }, Step::Reboot { replica }]),
        );
    }

    fn step(&self, state: &mut State, step: &Step) -> Result<(), &'static str> {
        match *step {
            Step::Deliver { message } if state.network.remove(&message) => {
                self.deliver(state, message);
            }
            Step::Lose { message } if state.network.remove(&message) => {}
            Step::Retry { client } => state.send(client)?,
            Step::Sync { replica } if replica < REPLICAS => {
                state.disks[replica] = state.held[replica];
            }
            Step::Reboot { replica } if replica < REPLICAS => {
                state.held[replica] = state.disks[replica];
            }
            _ => return Err("there is no such message or replica"),
        }
        Ok(())
    }
}
