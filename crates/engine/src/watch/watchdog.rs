//! Reports a step of real code that does not end. A thread cannot be stopped, so this ends the process.

use crate::model::Checked;
use crate::run::Scenario;
use crate::scenario::ScenarioFile;
use crate::symmetry::digest;
use crate::system::History;
use highwater_base::files::replace;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, Once, OnceLock, PoisonError, Weak};
use std::time::Duration;

/// The environment variable with the seconds that a step may take.
const LIMIT_VARIABLE: &str = "HIGHWATER_STEP_SECONDS";
const SECONDS: u64 = 60;

/// The exit code of an incomplete check: the step may only be slow.
const UNDECIDED: i32 = 3;

/// The operations of a run so far, for the report.
#[derive(Debug)]
pub struct Trail<M: Checked> {
    model: Arc<M>,
    start: usize,
    operations: History<M::Operation, ()>,
}

impl<M: Checked> Clone for Trail<M> {
    fn clone(&self) -> Self {
        Self {
            model: Arc::clone(&self.model),
            start: self.start,
            operations: self.operations.clone(),
        }
    }
}

trait Report: Send {
    fn report(&self, why: &str) -> String;
}

impl<M: Checked> Report for Trail<M> {
    fn report(&self, why: &str) -> String {
        let mut operations: Vec<_> = self.operations.inputs().cloned().collect();
        operations.reverse();
        let words = |last| {
            format!("operation {}, `{}`,", operations.len(), self.model.operation_in_words(last))
        };
        let step = operations.last().map_or("the start".into(), words);
        let scenario = Scenario { model: M::clone(&self.model), start: self.start, operations };
        let json = ScenarioFile::new(scenario).to_json();
        let file = FOLDER
            .get()
            .map(|folder| folder.join(format!("unfinished-{:08x}.json", digest(&json) as u32)));
        let run = match file.filter(|file| replace(file, json.as_bytes()).is_ok()) {
            Some(file) => format!("The run is saved as {}\n", file.display()),
            None => format!("The run, as a scenario file:\n{json}"),
        };
        format!("undecided: {step} of {} {why}. {run}", self.model.title())
    }
}

static FOLDER: OnceLock<PathBuf> = OnceLock::new();

/// Sets the folder for a run whose step does not end. Without one, the run is printed.
pub fn save_unfinished_in(folder: &Path) {
    let _ = FOLDER.set(folder.to_owned());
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
    SLOT.with(|slot| locked(slot).as_ref().map(|(run, _)| end(&**run, why)));
}

fn end(run: &dyn Report, why: &str) -> ! {
    // Not `eprintln!`: a test would capture that, and never show it. The lock keeps other threads from reporting too.
    let mut errors = std::io::stderr().lock();
    let _ = std::io::Write::write_all(&mut errors, run.report(why).as_bytes());
    std::process::exit(UNDECIDED)
}

/// The step that a thread is in, and for how many seconds it was seen there.
type Slot = Mutex<Option<(Box<dyn Report>, u64)>>;

static SLOTS: Mutex<Vec<Weak<Slot>>> = Mutex::new(Vec::new());

thread_local! {
    static SLOT: Arc<Slot> = new_slot();
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<M: Checked> Trail<M> {
    /// A run before its first operation.
    pub fn new(model: &M, start: usize) -> Self {
        Self { model: Arc::new(model.clone()), start, operations: History::default() }
    }

    /// Adds an operation.
    pub fn push(&mut self, operation: &M::Operation) {
        self.operations.record(operation.clone(), ());
    }

    /// Executes the last operation, or the start, under watch.
    pub fn watch<T>(&self, step: impl FnOnce() -> T) -> T {
        /// Ends the watch after a panic too.
        struct Watch;
        impl Drop for Watch {
            fn drop(&mut self) {
                SLOT.with(|slot| locked(slot).take());
            }
        }

        SLOT.with(|slot| *locked(slot) = Some((Box::new(self.clone()), 0)));
        let _watch = Watch;
        step()
    }
}

fn new_slot() -> Arc<Slot> {
    static STARTED: Once = Once::new();
    // Without the thread, steps only go unwatched.
    STARTED.call_once(|| _ = std::thread::Builder::new().name("watchdog".into()).spawn(watch_all));
    let slot = Arc::default();
    locked(&SLOTS).push(Arc::downgrade(&slot));
    slot
}

/// Counts its own wake-ups, so that time in which the whole process is suspended does not count.
fn watch_all() {
    let (limit, why) = step_limit();
    loop {
        std::thread::sleep(Duration::from_secs(1));
        let mut slots = locked(&SLOTS);
        slots.retain(|slot| slot.strong_count() > 0);
        for slot in slots.iter().filter_map(Weak::upgrade) {
            if let Some((run, seconds)) = &mut *locked(&slot) {
                *seconds += 1;
                if *seconds > limit {
                    end(&**run, &why);
                }
            }
        }
    }
}
