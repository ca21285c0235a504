//! Pictures of states without a drawing of their own: steps name only what they change.

use highwater::picture::Picture;
use highwater::prelude::*;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater_render::TEXT_WIDTH;

operations! {
    enum Step {
        /// A client takes the lock, although another one has it, and reads the counter.
        Take { client: usize },
        /// It writes what it read plus one, and gives the lock back.
        Write "{client:?} writes" { client: usize },
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Lease {
    token: u32,
    read: u32,
    missed_ticks: u32,
    paused_ticks: u32,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct State {
    clients: [Option<Lease>; 2],
    token: u32,
    seen: u32,
    counter: u32,
    done: u32,
}

model! {
    struct LeaseLock {
        /// Writes with an old token are refused.
        fence: bool,
    }
}

impl StateMachine for LeaseLock {
    type State = State;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("no-increment-is-lost", |_, state: &State| state.counter == state.done)];

    fn initial_states(&self) -> impl IntoIterator<Item = State> {
        [State::default()]
    }

    fn next_operations(&self, _: &State, next: &mut Vec<Step>) {
        next.extend(Step::all(0..2));
    }

    fn step(&self, state: &mut State, step: &Step) -> Result<(), &'static str> {
        if !step.is_among(0..2) {
            return Err("there is no such client");
        }
        match *step {
            Step::Take { client } => {
                state.token += 1;
                let (token, read) = (state.token, state.counter);
                let lease = Lease { token, read, missed_ticks: 0, paused_ticks: 0 };
                state.clients[client] = Some(lease);
            }
            Step::Write { client } => {
                let lease = state.clients[client].take().ok_or("it has no lock")?;
                if !self.fence || lease.token == state.token {
                    state.seen = lease.token;
                    state.counter = lease.read + 1;
                    state.done += 1;
                }
            }
        }
        Ok(())
    }
}

#[test]
fn steps_name_only_what_they_change() {
    let steps = vec![
        Step::Take { client: 0 },
        Step::Take { client: 1 },
        Step::Write { client: 1 },
        Step::Write { client: 0 },
        Step::Take { client: 9 },
    ];
    let scenario = Scenario::new(LeaseLock { fence: false }, steps);
    let text = Picture::of(&ScenarioFile::new(scenario)).text(TEXT_WIDTH);
    let (_, run) = text.split_once("     1 take, client 0\n").unwrap();
    assert_eq!(
        run,
        "       clients[0]: None → Some(Lease { token: 1, .. })
       token 1
     2 take, client 1
       clients[1]: None → Some(Lease { token: 2, .. })
       token 2
     3 1 writes
       clients[1]: Some(Lease { token: 2, .. }) → None
       seen 2
       counter 1
       done 1
     4 0 writes
       clients[0]: Some(Lease { token: 1, .. }) → None
       seen 1
       done 2
     ✗ VIOLATED no-increment-is-lost
     5 take, client 9 ─ refused: there is no such client

PREVENTED BY fence, if enabled before operation 4
  (Writes with an old token are refused.)
  then operation 4 would not set seen to 1, done to 2
"
    );
}
