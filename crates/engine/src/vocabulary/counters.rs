//! The counters of skipped checks whose names in JSON differ from the words of the manual. JSON names never change.

/// A counter with two names.
#[derive(Clone, Copy, Debug)]
pub struct Counter {
    /// Its JSON path.
    pub path: &'static str,
    words: &'static str,
}

/// The timers are too long for a load.
pub const LONG_WINDOW: Counter = Counter {
    path: "not_judged.steady clients that outlast the longest timer",
    words: "sustained load that outlasts the longest timer",
};

/// A replica trails under load.
pub const SATURATED: Counter = Counter {
    path: "not_judged.steady clients, because they kept pausing for a trailing replica",
    words: "sustained load, because its clients kept pausing for a trailing replica",
};

/// A liveness test has not come to its clients.
pub const NOT_RECOVERED: Counter = Counter {
    path: "not_judged.a case, because the recovery among its events did not end",
    words: "a liveness test, because the recovery among its events did not end",
};

/// A run beside a slow follower has no baseline.
pub const NOT_COMPARED: Counter = Counter {
    path: "not_judged.waits beside a slow follower, because the runs were too long or the twin did not serve",
    words: "waits beside a slow follower, because the runs were too long or the baseline run did not serve",
};

/// The words for the counter that has this name within `not_judged`.
pub fn counter_in_words(name: &str) -> &str {
    let mut all = [LONG_WINDOW, SATURATED, NOT_RECOVERED, NOT_COMPARED].into_iter();
    all.find(|it| it.path.strip_prefix("not_judged.") == Some(name)).map_or(name, |it| it.words)
}
