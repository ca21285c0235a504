//! Ends work at a deadline, or when this process is asked to stop.
//!
//! [`within`] sets the deadline. A loop over runs asks [`is_over`]. A run cannot be left unfinished without a wrong
//! verdict, so each step calls [`check`], which unwinds to the innermost [`attempt`]: no caller sees half of a run.
//! A program that hosts a model can [`fail`] in a step, which cuts off its run in the same way.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::{Once, OnceLock};
use std::time::{Duration, Instant};

static REQUESTED: OnceLock<Instant> = OnceLock::new();
static FAILURE: OnceLock<String> = OnceLock::new();

/// After a request to stop, work that only improves results may continue this long.
const GRACE: Duration = Duration::from_millis(400);

/// Work that a result needs may continue this long after its deadline.
const OVERTIME: Duration = Duration::from_secs(5);
/// The same after a request to stop.
const OVERTIME_OF_REQUEST: Duration = Duration::from_secs(3);

/// Reading the clock takes longer than a step of a small model, so a step reads it only if this has changed.
static TICKS: AtomicU32 = AtomicU32::new(0);
const TICK: Duration = Duration::from_millis(10);

thread_local! {
    static LIMITS: Cell<Limits> = const { Cell::new(Limits::NONE) };
    static SEEN_TICKS: Cell<u32> = const { Cell::new(0) };
}

/// The limits of a thread's work. [`parallel`](crate::parallel) passes them on.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    deadline: Option<Instant>,
    /// When the present attempt is cut off: at this time, or this long after a request to stop.
    cut_at: Option<Instant>,
    cut_after_request: Duration,
    is_fallible: bool,
    is_tentative: bool,
}

/// The payload with which [`check`] and [`fail`] unwind.
pub(crate) enum CutOff {
    ByTime,
    ByFailure,
}

impl Limits {
    const NONE: Self = Self {
        deadline: None,
        cut_at: None,
        cut_after_request: Duration::MAX,
        is_fallible: false,
        is_tentative: false,
    };

    pub(crate) fn present() -> Self {
        LIMITS.get()
    }

    /// Runs `work` under these limits.
    pub(crate) fn during<T>(self, work: impl FnOnce() -> T) -> T {
        struct Restore(Limits);
        impl Drop for Restore {
            fn drop(&mut self) {
                self.0.install();
            }
        }
        let _restore = Restore(self.install());
        work()
    }

    /// Returns the earlier limits. The next check reads the clock.
    fn install(self) -> Self {
        SEEN_TICKS.set(TICKS.load(Relaxed).wrapping_sub(1));
        LIMITS.replace(self)
    }
}

fn start_ticking() {
    static STARTED: Once = Once::new();
    let tick = || loop {
        std::thread::sleep(TICK);
        TICKS.fetch_add(1, Relaxed);
    };
    // Without the thread, work ends only between runs.
    STARTED.call_once(|| _ = std::thread::Builder::new().name("clock".into()).spawn(tick));
}

fn has_passed(time: Option<Instant>, after_request: Duration) -> bool {
    time.is_some_and(|it| Instant::now() >= it)
        || REQUESTED.get().is_some_and(|since| since.elapsed() > after_request)
}

/// Asks all work to stop. Returns whether this was requested before.
pub fn request() -> bool {
    start_ticking();
    REQUESTED.set(Instant::now()).is_err()
}

/// Whether work was asked to stop.
#[inline]
pub fn is_requested() -> bool {
    REQUESTED.get().is_some()
}

/// Whether even improvements of results, such as shrinking, must end.
pub fn is_overdue() -> bool {
    has_passed(None, GRACE)
}

/// Whether the deadline has passed, or a request to stop [is overdue](is_overdue).
pub fn is_over() -> bool {
    has_passed(LIMITS.get().deadline, GRACE)
}

/// Gives `work` a deadline after this time, or none, in place of the present one.
pub fn within<T>(time: Option<Duration>, work: impl FnOnce() -> T) -> T {
    let deadline = time.and_then(|it| Instant::now().checked_add(it)).inspect(|_| start_ticking());
    Limits { deadline, ..LIMITS.get() }.during(work)
}

/// Moves the present deadline.
pub fn postpone(time: Duration) {
    let limits = LIMITS.get();
    LIMITS.set(Limits { deadline: limits.deadline.and_then(|it| it.checked_add(time)), ..limits });
}

/// Returns `work` with the limits of this thread.
pub fn for_another_thread<T>(work: impl FnOnce() -> T) -> impl FnOnce() -> T {
    let limits = LIMITS.get();
    move || limits.during(work)
}

/// Runs `work` to its end, whatever the time is.
pub fn exempt<T>(work: impl FnOnce() -> T) -> T {
    let Limits { is_fallible, is_tentative, .. } = LIMITS.get();
    Limits { is_fallible, is_tentative, ..Limits::NONE }.during(work)
}

/// Returns the result of `work`, or `None` if it takes a step once time [is over](is_over).
pub fn attempt<T>(work: impl FnOnce() -> T) -> Option<T> {
    cut_off(Duration::ZERO, GRACE, work)
}

/// As [`attempt`], with some more seconds, for work that a result needs.
pub fn attempt_with_overtime<T>(work: impl FnOnce() -> T) -> Option<T> {
    cut_off(OVERTIME, OVERTIME_OF_REQUEST, work)
}

fn cut_off<T>(overtime: Duration, after_request: Duration, work: impl FnOnce() -> T) -> Option<T> {
    let (mut work, mut result) = (Some(work), None);
    cut_off_dyn(overtime, after_request, &mut || result = work.take().map(|work| work()));
    result
}

/// Not generic, so that it is compiled once.
fn cut_off_dyn(overtime: Duration, after_request: Duration, work: &mut dyn FnMut()) {
    let mut limits = LIMITS.get();
    let own = limits.deadline.and_then(|it| it.checked_add(overtime));
    limits.cut_at = own.into_iter().chain(limits.cut_at).min();
    limits.cut_after_request = limits.cut_after_request.min(after_request);
    if let Err(payload) = limits.during(|| catch_unwind(AssertUnwindSafe(work)))
        && !payload.is::<CutOff>()
    {
        resume_unwind(payload);
    }
}

/// Leaves the present [`attempt`] if its time is over. Call it between steps, never inside of a user's code.
#[inline]
pub fn check() {
    if TICKS.load(Relaxed) != SEEN_TICKS.get() {
        check_clock();
    }
}

#[cold]
fn check_clock() {
    SEEN_TICKS.set(TICKS.load(Relaxed));
    let Limits { cut_at, cut_after_request, .. } = LIMITS.get();
    if cfg!(panic = "unwind") && has_passed(cut_at, cut_after_request) {
        resume_unwind(Box::new(CutOff::ByTime));
    }
}

/// Returns the result of `work`, or `None` if it [fails](fail) outside of an [`attempt`]. The caller must look at
/// [`failure`] before it calls a result clean.
pub fn fallible<T>(work: impl FnOnce() -> T) -> Option<T> {
    let limits = Limits { is_fallible: true, ..LIMITS.get() };
    match limits.during(|| catch_unwind(AssertUnwindSafe(work))) {
        Ok(result) => Some(result),
        Err(payload) if matches!(payload.downcast_ref(), Some(CutOff::ByFailure)) => None,
        Err(payload) => resume_unwind(payload),
    }
}

/// Within [`fallible`], leaves it or the present [`attempt`]. Elsewhere it returns, and the caller must end the process.
pub fn fail(why: &str) {
    if cfg!(panic = "unwind") && LIMITS.get().is_fallible {
        FAILURE.get_or_init(|| why.into());
        resume_unwind(Box::new(CutOff::ByFailure));
    }
}

/// Returns the result of `work`, or `None` if it [gives up](give_up) or is cut off. Its steps may be in no real run.
#[doc(hidden)]
pub fn tentatively<T>(work: impl FnOnce() -> T) -> Option<T> {
    let limits = Limits { is_tentative: true, ..LIMITS.get() };
    match limits.during(|| catch_unwind(AssertUnwindSafe(work))) {
        Ok(result) => Some(result),
        Err(payload) if payload.is::<CutOff>() => None,
        Err(payload) => resume_unwind(payload),
    }
}

/// Whether this thread works [`tentatively`].
#[doc(hidden)]
pub fn is_tentative() -> bool {
    LIMITS.get().is_tentative
}

/// Leaves [`tentatively`], and blames nobody. Elsewhere it returns.
#[doc(hidden)]
pub fn give_up() {
    if is_tentative() {
        resume_unwind(Box::new(CutOff::ByFailure));
    }
}

/// Why work has first [failed](fail), on any thread.
pub fn failure() -> Option<&'static str> {
    FAILURE.get().map(String::as_str)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::panics::caught;
    use crate::parallel;

    #[test]
    fn only_an_attempt_after_its_deadline_is_cut_off() {
        assert_eq!(attempt(check), Some(()));
        within(Some(Duration::ZERO), || {
            check();
            assert_eq!(attempt(check), None);
            assert_eq!(attempt(|| exempt(check)), Some(()));
            assert_eq!(attempt(|| attempt_with_overtime(check)), Some(None));
            assert_eq!(within(Some(Duration::MAX), || attempt(check)), Some(()));
        });
        assert!(!is_over());
    }

    #[test]
    fn a_cut_is_no_panic_and_reaches_all_threads() {
        within(Some(Duration::ZERO), || {
            assert_eq!(attempt(|| caught(check)), None);
            assert_eq!(attempt(|| parallel::map(9, |_| check())), None);
            assert!(caught(|| attempt(|| panic!("own"))).unwrap_err().starts_with("own"));
        });
    }
}
