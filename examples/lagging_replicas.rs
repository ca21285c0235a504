//! Replicas that copy from each other and never lag far behind, after `DistributedReplicatedLog.tla` of the TLA+
//! examples. The common prefix is removed from the state, so logs that grow for ever have finitely many states.

use highwater::prelude::*;

model! {
    struct LaggingReplicas {
        /// The number of replicas.
        replicas: usize = 2..=6,
        /// How many records a replica may lag behind.
        lag: u8 = 1..=9,
    }
}

operations! {
    enum Step {
        /// A replica copies this many records of another one.
        Copy { replica: usize, from: usize, records: u8 },
        /// A replica that has everything gets this many new records.
        Extend { replica: usize, records: u8 },
    }
}

impl StateMachine for LaggingReplicas {
    /// By replica: number of records beyond the common prefix.
    type State = List<u8, 6>;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] =
        &[always("nobody-lags-far-behind", |model, logs: &List<u8, 6>| {
            logs.iter().all(|log| *log <= model.lag)
        })];

    fn initial_states(&self) -> impl IntoIterator<Item = List<u8, 6>> {
        [List::of(0, self.replicas)]
    }

    fn next_operations(&self, _: &List<u8, 6>, next: &mut Vec<Step>) {
        let all = || 0..self.replicas;
        let copies = all().flat_map(move |replica| {
            all().flat_map(move |from| {
                (1..=self.lag).map(move |records| Step::Copy { replica, from, records })
            })
        });
        let new = all().flat_map(move |replica| {
            (1..=self.lag).map(move |records| Step::Extend { replica, records })
        });
        next.extend(copies.chain(new));
    }

    fn step(&self, logs: &mut List<u8, 6>, step: &Step) -> Result<(), &'static str> {
        let records = 1..usize::from(self.lag) + 1;
        if !step.is_among(|of| if of == "records" { records.clone() } else { 0..self.replicas }) {
            return Err("there is no such replica, or it is too much");
        }
        let most = logs.iter().copied().max().unwrap_or(0);
        match *step {
            // Copies all missing records, or all but one.
            Step::Copy { replica, from, records }
                if logs[from] > logs[replica]
                    && (logs[from] - logs[replica] - 1..=logs[from] - logs[replica])
                        .contains(&records) =>
            {
                logs[replica] += records;
            }
            Step::Extend { replica, records }
                if logs[replica] == most && most + records <= self.lag =>
            {
                logs[replica] += records;
            }
            _ => return Err("it cannot"),
        }
        let common = logs.iter().copied().min().unwrap_or(0);
        for log in logs {
            *log -= common;
        }
        Ok(())
    }
}

impl Liveness for LaggingReplicas {
    const PROMISES: &'static [Promise<Self>] = &[
        // This is violated: a replica may leave out one record in every copy.
        always_eventually("the-first-two-are-equal", |_, logs: &List<u8, 6>| logs[0] == logs[1]),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let copies = |one: usize| {
            weakly(
                format!("copy-{one}"),
                move |step: &Step| matches!(*step, Step::Copy { replica, .. } if replica == one),
            )
        };
        let extends = |one: usize| {
            weakly(
                format!("extend-{one}"),
                move |step: &Step| matches!(*step, Step::Extend { replica, .. } if replica == one),
            )
        };
        (0..self.replicas).flat_map(|one| [copies(one), extends(one)]).collect()
    }
}

fn main() -> ExitCode {
    Lab::new().model_with_liveness(LaggingReplicas { replicas: 3, lag: 3 }).main()
}
