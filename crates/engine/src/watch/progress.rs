//! Watches the sequences of a search from another thread. They only note their number.

use super::sightings::Sightings;
use super::trail::set_trailed;
use super::watchdog::{self, Report, SECONDS_AFTER_STOP, SLOT, Slot, abandon_step, step_limit};
use highwater_base::parallel::lock;
use highwater_base::stop;
use std::cell::Cell;
use std::ops::Range;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// Minimum number of seconds for which a sequence must outlast its repetition, to count as blocked.
const PATIENCE_SECONDS_MIN: u64 = 30;

thread_local! {
    /// See [`repeating`].
    static IS_REPEATING: Cell<bool> = const { Cell::new(false) };
}

/// The sequences of `range`, until the process is asked to stop. After the deadline, only the first begins.
#[inline]
pub(crate) fn sequences(range: Range<u64>) -> impl Iterator<Item = u64> {
    let first = range.start;
    let may_run = || !stop::is_requested() || IS_REPEATING.get();
    range
        .take_while(move |&it| may_run() && (it == first || !stop::is_over()))
        .inspect(|&sequence| begin(sequence))
}

/// Runs a sequence again. A report needs it, so it begins even after a request to stop.
pub(crate) fn repeating<T>(run: impl FnOnce() -> T) -> T {
    struct End;
    impl Drop for End {
        fn drop(&mut self) {
            IS_REPEATING.set(false);
        }
    }
    IS_REPEATING.set(true);
    let _end = End;
    run()
}

fn begin(sequence: u64) {
    SLOT.with(|slot| {
        slot.sequence.store(sequence, Relaxed);
        slot.beat();
    });
}

/// The threads of a search.
pub(crate) struct Progress {
    pub sightings: Option<Sightings>,
    running: Mutex<Vec<Running>>,
}

/// A thread in a batch.
struct Running {
    slot: Arc<Slot>,
    /// Its beats at the last look, and the number of looks since they have changed.
    beats: u64,
    seconds: u64,
}

/// A sequence and its seed, before its run has begun.
struct Drawing(u64, u64);

impl Report for Drawing {
    fn place_and_run(&self) -> (String, Option<String>) {
        (format!("drawing sequence {} of seed {}", self.0, self.1), None)
    }
}

impl Progress {
    /// Returns the result of `search`. `repeat` runs one of its sequences again.
    pub(crate) fn watch<T>(
        seed: u64,
        sightings: Option<&Sightings>,
        repeat: &(dyn Fn(u64) + Sync),
        search: impl FnOnce(&Self) -> T,
    ) -> T {
        let (mut search, mut result) = (Some(search), None);
        Self { sightings: sightings.cloned(), running: Mutex::default() }.beside(
            seed,
            repeat,
            &mut |it| result = search.take().map(|search| search(it)),
        );
        result.expect("the search was run")
    }

    /// Not generic, so that it is compiled once.
    fn beside(&self, seed: u64, repeat: &(dyn Fn(u64) + Sync), search: &mut dyn FnMut(&Self)) {
        let (is_running, end) = channel::<()>();
        let watch = move || {
            let goes_on =
                || end.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout);
            while goes_on() {
                if let Some((slot, beats)) = self.stalled() {
                    self.examine(seed, (&slot, beats), repeat, &goes_on);
                }
            }
        };
        std::thread::scope(|scope| {
            let _is_running = is_running;
            // Without the thread, sequences only go unwatched.
            let _ = std::thread::Builder::new().name("progress".into()).spawn_scoped(scope, watch);
            search(self);
        });
    }

    /// Runs a batch that begins with sequence `first`, on this thread and without trails. `None` if it is cut off.
    pub(crate) fn batch<T>(&self, first: u64, run: impl FnOnce() -> T) -> Option<T> {
        let _batch = Batch::begin(self, first);
        let started = Instant::now();
        let result = stop::attempt_with_overtime(run);
        if let (None, Some(sightings)) = (&result, &self.sightings)
            && stop::failure().is_none()
        {
            sightings
                .note_cut_off(SLOT.with(|slot| slot.sequence.load(Relaxed)), started.elapsed());
        }
        result
    }

    /// Looks at all threads, and returns one that has stood still for a quarter of the limit, with its beats. After a
    /// request to stop, a second is enough.
    fn stalled(&self) -> Option<(Arc<Slot>, u64)> {
        let mut running = lock(&self.running);
        let suspicious = if stop::is_requested() { 1 } else { step_limit().0 / 4 + 1 };
        for Running { slot, beats, seconds } in &mut *running {
            let before = std::mem::replace(beats, slot.beats.load(Relaxed));
            *seconds = if before == *beats && !slot.is_in_step() { *seconds + 1 } else { 0 };
        }
        let stalled = running.iter().find(|it| it.seconds >= suspicious)?;
        Some((Arc::clone(&stalled.slot), stalled.beats))
    }

    /// Repeats the sequence of a thread with a trail. If a step of it does not end, the watchdog reports that.
    fn examine(
        &self,
        seed: u64,
        (stalled, beats): (&Slot, u64),
        repeat: &dyn Fn(u64),
        goes_on: &dyn Fn() -> bool,
    ) {
        let sequence = stalled.sequence.load(Relaxed);
        set_trailed(Some(true));
        SLOT.with(|slot| slot.is_sighting.store(self.sightings.is_some(), Relaxed));
        begin(sequence);
        let _watch = watchdog::begin(Box::new(Drawing(sequence, seed)), true);
        stop::attempt_with_overtime(|| repeating(|| repeat(sequence)));
        // It was only slow, unless it waits for something that the repetition did not.
        let patience = step_limit().0.max(PATIENCE_SECONDS_MIN);
        for seconds in 1.. {
            watchdog::renew();
            if !goes_on() || stalled.beats.load(Relaxed) != beats {
                return;
            }
            if seconds >= patience || seconds > SECONDS_AFTER_STOP && stop::is_requested() {
                return abandon_step(&format!(
                    "is the last of a run that has not ended in {seconds} s, although its repetition has: a step \
                     waits for something outside of the model"
                ));
            }
        }
    }
}

/// Restores a thread after its batch, also after a panic.
struct Batch<'p> {
    progress: &'p Progress,
    was_trailed: Option<bool>,
}

impl<'p> Batch<'p> {
    fn begin(progress: &'p Progress, first: u64) -> Self {
        begin(first);
        let slot = SLOT.with(Arc::clone);
        slot.is_sighting.store(progress.sightings.is_some(), Relaxed);
        lock(&progress.running).push(Running { slot, beats: 0, seconds: 0 });
        Self { progress, was_trailed: set_trailed(Some(false)) }
    }
}

impl Drop for Batch<'_> {
    fn drop(&mut self) {
        set_trailed(self.was_trailed);
        SLOT.with(|slot| {
            slot.beat();
            slot.is_sighting.store(false, Relaxed);
            lock(&self.progress.running).retain(|it| !Arc::ptr_eq(&it.slot, slot));
        });
    }
}
