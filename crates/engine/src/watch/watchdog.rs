//! A thread that knows the step of every other thread, and reports one that takes too long, or too much memory.

use super::ending::{self, Unfinished};
use highwater_base::parallel::lock;
use highwater_base::{memory, stop};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Once, OnceLock, Weak};
use std::time::Duration;

/// The environment variable with the seconds that a step may take.
const LIMIT_VARIABLE: &str = "HIGHWATER_STEP_SECONDS";
const SECONDS: u64 = 60;
/// The same on a thread whose work others can do without, if that is less.
const DISPENSABLE_SECONDS: u64 = 3;

/// The same after a request to stop. Work that can be cut off between its steps has ended before.
pub(super) const SECONDS_AFTER_STOP: u64 = 3;

/// Bytes that a step may always take.
const ALLOWED_BYTES: u64 = 1 << 30;

/// Describes a step.
pub(super) trait Report: Send {
    /// The step in words, and the scenario file that leads to it, if that is known.
    fn place_and_run(&self) -> (String, Option<String>);
}

/// What a thread shows to others.
#[derive(Default)]
pub(super) struct Slot {
    step: Mutex<Option<Step>>,
    /// Grows with each watched step and each sequence.
    pub(super) beats: AtomicU64,
    /// The last sequence that it has begun.
    pub(super) sequence: AtomicU64,
    /// Whether it is in a search whose violations are findings.
    pub(super) is_sighting: AtomicBool,
    pub(super) is_rescuer: AtomicBool,
    is_abandoned: AtomicBool,
    /// See [`report_hang_to`].
    on_hang: OnceLock<Box<dyn Fn() + Send + Sync>>,
}

struct Step {
    report: Box<dyn Report>,
    /// For how long it was seen.
    seconds: u64,
    /// The bytes that the process used when it was first seen.
    used: u64,
    /// Whether a step within it takes its place for good. The time between steps then counts for the earlier one.
    is_placeholder: bool,
}

static SLOTS: Mutex<Vec<Weak<Slot>>> = Mutex::new(Vec::new());

thread_local! {
    pub(super) static SLOT: Arc<Slot> = new_slot();
}

/// The seconds that a step may take, and the words for one that takes longer.
pub fn step_limit() -> (u64, String) {
    let seconds =
        std::env::var(LIMIT_VARIABLE).ok().and_then(|text| text.parse().ok()).unwrap_or(SECONDS);
    (
        seconds,
        format!(
            "has not ended in {seconds} s: it loops or blocks. If it is only slow, raise {LIMIT_VARIABLE}"
        ),
    )
}

/// Reports that this thread's step cannot be finished, and ends the process. Returns if the step is not under watch.
pub fn abandon_step(why: &str) {
    SLOT.with(|slot| {
        slot.abandon(&mut lock(&slot.step), why);
        slot.stay_if_abandoned();
    });
}

/// Lets a step of this thread take only a few seconds. A longer one calls `listener`, and does not end the process.
#[doc(hidden)]
pub fn report_hang_to(listener: impl Fn() + Send + Sync + 'static) {
    SLOT.with(|slot| _ = slot.on_hang.set(Box::new(listener)));
}

impl Slot {
    /// Only the slot's own thread calls this.
    #[inline]
    pub(super) fn beat(&self) {
        self.beats.store(self.beats.load(Relaxed).wrapping_add(1), Relaxed);
    }

    pub(super) fn is_in_step(&self) -> bool {
        lock(&self.step).is_some() || self.is_abandoned.load(Relaxed)
    }

    fn abandon(&self, step: &mut Option<Step>, why: &str) {
        if let Some(Step { report, .. }) = step.take() {
            self.is_abandoned.store(true, Relaxed);
            let sequence = self.is_sighting.load(Relaxed).then(|| self.sequence.load(Relaxed));
            let unfinished = || Unfinished::new(report.place_and_run(), why, sequence);
            ending::end(&unfinished, self.is_rescuer.load(Relaxed));
        }
    }

    /// Another thread concludes the command, so this one must not go on with it.
    fn stay_if_abandoned(&self) {
        while self.is_abandoned.load(Relaxed) {
            std::thread::park();
        }
    }
}

/// Ends the watch of a step, also after a panic. Holds the step within which it is.
pub(crate) struct Watch {
    outer: Option<Step>,
}

/// Watches a step of this thread, until the result is dropped.
pub(super) fn begin(report: Box<dyn Report>, is_placeholder: bool) -> Watch {
    static STARTED: Once = Once::new();
    // Without the thread, steps only go unwatched.
    STARTED.call_once(|| _ = std::thread::Builder::new().name("watchdog".into()).spawn(watch_all));
    SLOT.with(|slot| {
        slot.beat();
        Watch {
            outer: lock(&slot.step).replace(Step { report, seconds: 0, used: 0, is_placeholder }),
        }
    })
}

/// Runs a step that belongs to no single run under watch. `place` describes it.
pub fn watched<T>(place: impl Fn() -> String + Send + 'static, step: impl FnOnce() -> T) -> T {
    struct Place<F>(F);

    impl<F: Fn() -> String + Send> Report for Place<F> {
        fn place_and_run(&self) -> (String, Option<String>) {
            (self.0(), None)
        }
    }

    let _watch = begin(Box::new(Place(place)), false);
    step()
}

/// Starts the time of this thread's step anew.
pub(super) fn renew() {
    SLOT.with(|slot| lock(&slot.step).iter_mut().for_each(|step| step.seconds = 0));
}

impl Drop for Watch {
    fn drop(&mut self) {
        SLOT.with(|slot| {
            let mut step = lock(&slot.step);
            let next = match (self.outer.take(), step.take()) {
                (Some(Step { is_placeholder: true, .. }), Some(own)) => {
                    Some(Step { is_placeholder: true, ..own })
                }
                (outer, _) => outer,
            };
            *step = next.map(|next| Step { seconds: 0, ..next });
            drop(step);
            slot.stay_if_abandoned();
        });
    }
}

fn new_slot() -> Arc<Slot> {
    let slot = Arc::default();
    let mut slots = lock(&SLOTS);
    slots.retain(|slot| slot.strong_count() > 0);
    slots.push(Arc::downgrade(&slot));
    slot
}

/// Counts its own wake-ups, so that time in which the whole process is suspended does not count.
fn watch_all() {
    let (limit, why) = step_limit();
    let mut since_stop = 0;
    loop {
        std::thread::sleep(Duration::from_secs(1));
        since_stop += u64::from(stop::is_requested());
        let slots: Vec<_> = lock(&SLOTS).iter().filter_map(Weak::upgrade).collect();
        let used = memory::used().unwrap_or(0);
        for slot in slots {
            let mut step = lock(&slot.step);
            let Some(running) = step.as_mut() else { continue };
            running.seconds += 1;
            if running.seconds == 1 {
                running.used = used;
            }
            let taken = used.saturating_sub(running.used);
            let on_hang = slot.on_hang.get();
            let given_up_at = limit.min(DISPENSABLE_SECONDS) + 1;
            let takes_too_much = || {
                if on_hang.is_some() && running.seconds > given_up_at {
                    // Other threads have taken over, and their memory counts as taken too. They stop well before this.
                    taken > ALLOWED_BYTES && !memory::has_room(4)
                } else {
                    fills_memory(taken, memory::available)
                }
            };
            if let Some(listener) = on_hang
                && running.seconds == given_up_at
            {
                listener();
            } else if on_hang.is_none() && running.seconds > limit {
                slot.abandon(&mut step, &why);
            } else if on_hang.is_none() && running.seconds.min(since_stop) > SECONDS_AFTER_STOP {
                // CI kills a command soon after SIGTERM, and the run would be lost.
                let seconds = running.seconds - 1;
                let why = format!("has not ended in {seconds} s, and the command was told to stop");
                slot.abandon(&mut step, &why);
            } else if takes_too_much() {
                let why = format!(
                    "has not ended, and has taken {} MiB: it loops, or needs more memory",
                    taken >> 20
                );
                slot.abandon(&mut step, &why);
            }
        }
    }
}

/// Whether a step has taken a fifth of the free memory. It cannot be stopped, so the report needs the rest.
fn fills_memory(taken: u64, available: impl Fn() -> Option<u64>) -> bool {
    taken > ALLOWED_BYTES && available().is_some_and(|left| 4 * taken > left)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_great_share_of_known_memory_ends_a_step() {
        const GIB: u64 = 1 << 30;
        assert!(fills_memory(2 * GIB, || Some(7 * GIB)));
        assert!(!fills_memory(2 * GIB, || Some(9 * GIB)));
        assert!(!fills_memory(GIB / 2, || Some(GIB)));
        assert!(!fills_memory(9 * GIB, || None));
    }
}
