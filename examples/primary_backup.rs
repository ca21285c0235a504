//! A primary and its backup, as `docs/guides/state-machine.md` builds them: how an acknowledged write is lost.

use highwater::prelude::*;

operations! {
    enum Step {
        /// A client writes to the primary.
        Write,
        /// The backup copies what the primary has.
        Copy,
        /// The primary acknowledges writes to its clients.
        Acknowledge,
        /// The primary dies, and the backup takes over.
        FailOver,
    }
}

/// Numbers of writes: on the primary, on the backup, and acknowledged to clients.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct State {
    primary: u32,
    backup: u32,
    acknowledged: u32,
}

model! {
    struct PrimaryBackup {
        /// Maximum number of writes.
        writes: u32 = 1..=1000,
        /// A write is acknowledged once the backup has it.
        wait_for_backup: bool,
    }
}

impl StateMachine for PrimaryBackup {
    type State = State;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] = &[
        always("acknowledged-stays", |_, state: &State| state.acknowledged <= state.primary)
            .when(|_, state: &State| state.acknowledged > 0),
        reachable("all-safe", |it, state: &State| state.acknowledged == it.writes),
    ];

    fn initial_states(&self) -> impl IntoIterator<Item = State> {
        [State::default()]
    }

    fn next_operations(&self, _state: &State, next: &mut Vec<Step>) {
        next.extend([Step::Write, Step::Copy, Step::Acknowledge, Step::FailOver]);
    }

    fn step(&self, state: &mut State, step: &Step) -> Result<(), &'static str> {
        match step {
            Step::Write if state.primary == self.writes => return Err("it is full"),
            Step::Write => state.primary += 1,
            Step::Copy => state.backup = state.primary,
            Step::Acknowledge if self.wait_for_backup => state.acknowledged = state.backup,
            Step::Acknowledge => state.acknowledged = state.primary,
            Step::FailOver => state.primary = state.backup,
        }
        Ok(())
    }
}

fn main() -> ExitCode {
    Lab::new().model(PrimaryBackup { writes: 3, wait_for_backup: true }).main()
}
