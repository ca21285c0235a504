//! A runtime whose tasks run only when told to, and whose clock moves only when told to.

use crate::locked;
use std::future::{pending, poll_fn};
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;
use tokio::runtime::{Builder, RngSeed, Runtime};
use tokio::task::LocalSet;
use tokio::time::{Instant, sleep_until};

pub(crate) struct Paused {
    /// `None` only while it is dropped.
    local: Option<LocalSet>,
    runtime: Runtime,
    activity: Arc<Activity>,
    /// Timers fire only at whole milliseconds after this.
    origin: Instant,
}

/// Tells when no task can continue. A paused runtime would then advance its clock, unless something is woken.
#[derive(Default)]
struct Activity(Mutex<Seen>);

#[derive(Default)]
struct Seen {
    /// The future that waits for rest.
    waiter: Option<Waker>,
    has_local_work: bool,
    /// How often the runtime has run out of work since a task last ran.
    rests: u8,
}

/// Timers that are due already fire only after the first rest.
const RESTS: u8 = 2;

impl Activity {
    fn note(&self, change: impl FnOnce(&mut Seen)) {
        let mut seen = locked(&self.0);
        change(&mut seen);
        seen.waiter.iter().for_each(Waker::wake_by_ref);
    }
}

/// The waker of the local tasks.
impl Wake for Activity {
    fn wake(self: Arc<Self>) {
        self.note(|seen| seen.has_local_work = true);
    }
}

impl Paused {
    pub(crate) fn new(seed: u64) -> Self {
        let activity = Arc::<Activity>::default();
        let [resting, working] = [(); 2].map(|()| Arc::clone(&activity));
        let runtime = Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .rng_seed(RngSeed::from_bytes(&seed.to_le_bytes()))
            .on_thread_park(move || resting.note(|seen| seen.rests = seen.rests.saturating_add(1)))
            .on_before_task_poll(move |_| locked(&working.0).rests = 0)
            .build()
            .expect("a runtime without threads and I/O can be built");
        let origin = {
            let _entered = runtime.enter();
            Instant::now()
        };
        Self { local: Some(LocalSet::new()), runtime, activity, origin }
    }

    fn local(&self) -> &LocalSet {
        self.local.as_ref().expect("it is not being dropped")
    }

    /// Adds a task, which begins at the next [`Paused::rest`].
    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.local().spawn_local(task);
    }

    /// Runs the tasks until all wait. No time passes.
    pub(crate) fn rest(&self) {
        let (activity, waker) = (&self.activity, Waker::from(Arc::clone(&self.activity)));
        let mut local = pin!(self.local().run_until(pending::<()>()));
        locked(&activity.0).has_local_work = true;
        self.runtime.block_on(poll_fn(|context| {
            let mut seen = locked(&activity.0);
            seen.waiter = Some(context.waker().clone());
            if std::mem::take(&mut seen.has_local_work) {
                seen.rests = 0;
                drop(seen);
                let _ = local.as_mut().poll(&mut Context::from_waker(&waker));
            } else if seen.rests >= RESTS {
                seen.waiter = None;
                return Poll::Ready(());
            }
            Poll::Pending
        }));
    }

    /// Lets time pass. Timers fire in their order, and their tasks run.
    pub(crate) fn advance(&self, time: Duration) {
        // A sleep until the end would be rounded up, and so make the clock fast.
        let end = self.within(Instant::now) + time;
        let last = self.origin + Duration::from_millis((end - self.origin).as_millis() as u64);
        self.local().block_on(&self.runtime, async { sleep_until(last).await });
        self.within(|| jump(end - Instant::now()));
    }

    /// Moves the clock at once, as after a pause. Timers fire at the next [`Paused::rest`], after new tasks have run.
    pub(crate) fn jump(&self, time: Duration) {
        self.within(|| jump(time));
    }

    /// Calls a function that may use the runtime's clock.
    pub(crate) fn within<T>(&self, call: impl FnOnce() -> T) -> T {
        let _entered = self.runtime.enter();
        call()
    }
}

/// Moves the clock of the current runtime, and runs no task.
pub(crate) fn jump(time: Duration) {
    // Its first poll moves the clock; then it only yields.
    let _ = pin!(tokio::time::advance(time)).poll(&mut Context::from_waker(Waker::noop()));
}

impl Drop for Paused {
    /// Destructors of tasks may use the runtime.
    fn drop(&mut self) {
        let _entered = self.runtime.enter();
        self.local = None;
    }
}
