//! How much the tests of progress may cost, for each kind of nodes.

use crate::world::setup::Setup;

/// The longest window in which clients send in every tick. Only such a *dense* load can hold. Its log grows, and each
/// step checks the log, so its time grows with the square of its length.
pub(crate) const DENSE_TICKS_MAX: u64 = 1024;

/// The most rounds of accepted requests without a whole window of good service, and the most rounds of pauses.
pub(crate) const ROUNDS_MAX: u64 = 8192;

/// The shares of the stresses, and their limits. Periods are primes, so that each strategy gets each stress.
pub(crate) struct Effort {
    /// Load, and each kind of failover, get one in this number of runs.
    pub script_period: u64,
    /// The share of liveness tests. The first runs have more, so that a short search has all kinds.
    pub liveness_tests: &'static [Share],
    /// One in this number of liveness tests has an outage of several hundred writes.
    pub long_outage_period: u64,
    /// Whether most guided runs leave out recovery.
    pub skips_recovery: bool,
    /// Whether a drawn `load` need not outlast idle timers.
    pub skips_idle_timers: bool,
    /// The longest window in which a client tries again within a few ticks. With longer timers, it waits longer.
    pub hasty_window: u64,
    /// The steps for which good service is followed beside long timers, or a wait after its bound.
    pub watched_steps: u32,
    /// The rounds for which a thin load keeps a timer from firing.
    pub postponing_rounds: u64,
    /// The steps of each run beside a slow follower, if the timers are long.
    pub compared_steps: u32,
}

/// From a run on, one in `period` has a liveness test.
pub(crate) struct Share {
    pub from: u64,
    pub period: u64,
}

/// Nodes in Rust.
const MODEL: Effort = Effort {
    script_period: 67,
    liveness_tests: &[Share { from: 0, period: 3 }, Share { from: 256, period: 29 }],
    long_outage_period: 61,
    skips_recovery: false,
    skips_idle_timers: false,
    hasty_window: 512,
    watched_steps: 100_000,
    postponing_rounds: 4200,
    compared_steps: 1_000_000,
};

/// Real code in this process, or a program that reports its states.
const CODE: Effort = Effort {
    hasty_window: 192,
    watched_steps: 8000,
    postponing_rounds: 1400,
    compared_steps: 30_000,
    ..MODEL
};

/// Without a controller, runs are much shorter than a liveness test.
const RARER_TESTS: &[Share] = &[
    Share { from: 0, period: 3 },
    Share { from: 256, period: 29 },
    Share { from: 4096, period: 151 },
];
const MODEL_WITHOUT_CONTROLLER: Effort = Effort { liveness_tests: RARER_TESTS, ..MODEL };
const CODE_WITHOUT_CONTROLLER: Effort = Effort { liveness_tests: RARER_TESTS, ..CODE };

/// A program that keeps instances. It has few runs, and recovery takes half of their time.
const PROGRAM: Effort = Effort {
    script_period: 23,
    liveness_tests: &[Share { from: 0, period: 3 }, Share { from: 64, period: 19 }],
    long_outage_period: 31,
    skips_recovery: true,
    skips_idle_timers: true,
    ..CODE
};

/// A program that asks for few liveness tests. One takes as long as ten runs of Kafka's code.
const FEW_TESTS: &[Share] = &[Share { from: 0, period: 47 }];
const CODE_WITH_FEW_TESTS: Effort = Effort { liveness_tests: FEW_TESTS, ..CODE };
const PROGRAM_WITH_FEW_TESTS: Effort = Effort { liveness_tests: FEW_TESTS, ..PROGRAM };

impl Effort {
    pub(crate) const fn of(setup: &Setup) -> &'static Self {
        if setup.keeps_instances() {
            return if setup.declared.has_few_cases { &PROGRAM_WITH_FEW_TESTS } else { &PROGRAM };
        }
        let is_code = setup.is_hosted || setup.replica.is_replayed;
        match (is_code, setup.controller.is_some()) {
            _ if setup.declared.has_few_cases => &CODE_WITH_FEW_TESTS,
            (true, true) => &CODE,
            (true, false) => &CODE_WITHOUT_CONTROLLER,
            (false, true) => &MODEL,
            (false, false) => &MODEL_WITHOUT_CONTROLLER,
        }
    }

    /// The period of liveness tests around this run.
    pub(crate) fn liveness_period(&self, run: u64) -> u64 {
        self.liveness_tests
            .iter()
            .rfind(|share| share.from <= run)
            .expect("the first is from 0")
            .period
    }
}
