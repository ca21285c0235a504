//! Two-phase commit in the style of stateright (crates.io).

use Rm::{Aborted, Committed, Prepared, Working};
use stateright::{Checker, Model, Property};
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Rm {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Message {
    Prepared(usize),
    Commit,
    Abort,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct State {
    rms: Vec<Rm>,
    has_decided: bool,
    heard: Vec<bool>,
    messages: BTreeSet<Message>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Action {
    Prepare(usize),
    GiveUp(usize),
    Obey(usize, Message),
    Hear(usize),
    Decide(Message),
}

pub(crate) struct TwoPhaseCommit(pub usize);

impl Model for TwoPhaseCommit {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let (rms, heard) = (vec![Working; self.0], vec![false; self.0]);
        vec![State { rms, heard, has_decided: false, messages: BTreeSet::new() }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let is_sent = |message| state.messages.contains(&message);
        if !state.has_decided {
            actions.push(Action::Decide(Message::Abort));
            if state.heard.iter().all(|&heard| heard) {
                actions.push(Action::Decide(Message::Commit));
            }
        }
        for rm in 0..self.0 {
            if !state.has_decided && is_sent(Message::Prepared(rm)) {
                actions.push(Action::Hear(rm));
            }
            if state.rms[rm] == Working {
                actions.extend([Action::Prepare(rm), Action::GiveUp(rm)]);
            }
            let decisions = [Message::Commit, Message::Abort].into_iter();
            actions.extend(decisions.filter(|&one| is_sent(one)).map(|one| Action::Obey(rm, one)));
        }
    }

    fn next_state(&self, last: &State, action: Action) -> Option<State> {
        let mut state = last.clone();
        match action {
            Action::Prepare(rm) => {
                state.rms[rm] = Prepared;
                state.messages.insert(Message::Prepared(rm));
            }
            Action::Obey(rm, Message::Commit) => state.rms[rm] = Committed,
            Action::GiveUp(rm) | Action::Obey(rm, _) => state.rms[rm] = Aborted,
            Action::Hear(rm) => state.heard[rm] = true,
            Action::Decide(decision) => {
                state.has_decided = true;
                state.messages.insert(decision);
            }
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("consistent", |_, state: &State| {
            !(state.rms.contains(&Committed) && state.rms.contains(&Aborted))
        })]
    }
}

/// Visits all states with `threads` threads, and returns their number.
pub(crate) fn count(managers: u8, threads: usize) -> u64 {
    let checker = TwoPhaseCommit(managers.into()).checker().threads(threads).spawn_bfs().join();
    assert!(checker.discoveries().is_empty(), "it is consistent");
    checker.unique_state_count() as u64
}
