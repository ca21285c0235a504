//! Ends the process after a step that does not end. A command may first conclude on another thread.

use super::sightings::failures_of_operations;
use super::watchdog::SLOT;
use crate::model::Checked;
use crate::run::{Failure, Scenario};
use crate::scenario::ScenarioFile;
use crate::symmetry::digest;
use highwater_base::files::save_beside;
use highwater_base::parallel::{self, lock};
use highwater_base::stop;
use highwater_types::Selection;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Mutex, OnceLock};

/// The exit code of an incomplete check: the step may only be slow.
const UNDECIDED: u8 = 3;
/// The same after a request to stop.
const INTERRUPTED: u8 = 130;

static FOLDER: OnceLock<PathBuf> = OnceLock::new();

/// Sets the folder for a run whose step does not end. Without one, the run is printed.
pub fn save_unfinished_in(folder: &Path) {
    let _ = FOLDER.set(folder.to_owned());
}

/// A step that has not ended.
#[derive(Debug)]
pub struct Unfinished {
    /// The step and the exceeded limit, as a sentence.
    pub words: String,
    /// The scenario file that ends with this step; `None` if no run had begun.
    pub json: Option<String>,
    /// Where that is saved.
    pub file: Option<PathBuf>,
    /// The number of its sequence, if it is in a search with [`Sightings`](super::Sightings).
    pub sequence: Option<u64>,
}

impl Unfinished {
    /// Saves the run, and prints the report.
    pub(super) fn new(
        (place, json): (String, Option<String>),
        why: &str,
        sequence: Option<u64>,
    ) -> Self {
        let file = FOLDER.get().zip(json.as_ref()).and_then(|(folder, json)| {
            let stem = format!("unfinished-{:08x}", digest(json) as u32);
            save_beside(folder, &stem, ".json", json.as_bytes()).ok()
        });
        let run = match (&file, &json) {
            (Some(file), _) => format!(". The run is saved as {}\n", file.display()),
            (None, Some(json)) => format!(". The run, as a scenario file:\n{json}"),
            (None, None) => "\n".into(),
        };
        let words = format!("{place} {why}");
        // Not `eprintln!`: a test would capture that, and never show it.
        let _ = write!(std::io::stderr().lock(), "undecided: {words}{run}");
        Self { words, json, file, sequence }
    }

    /// The run, if it is one of `model`.
    pub fn scenario<M: Checked>(&self, model: &M) -> Option<Scenario<M>> {
        let file = ScenarioFile::parse(model, Path::new("it"), self.json.as_ref()?.as_bytes());
        file.ok().map(|file| file.scenario)
    }

    /// For a sequence of a search: its run before this step, and the violations in that.
    pub fn violations<M: Checked>(
        &self,
        model: &M,
        selection: Selection,
    ) -> Option<(Scenario<M>, Vec<Failure>)> {
        let mut scenario = self.sequence.and_then(|_| self.scenario(model))?;
        scenario.operations.pop()?;
        let failures = failures_of_operations(&scenario, scenario.operations.len(), selection);
        Some((scenario, failures))
    }
}

enum Event {
    Abandoned(Unfinished),
    /// The exit code; `None` after a panic, or another step that does not end.
    Rescued(Option<u8>),
}

/// The command that waits for a step to be abandoned.
static RESCUER: Mutex<Option<Sender<Event>>> = Mutex::new(None);

static IS_RESCUING: AtomicBool = AtomicBool::new(false);

/// Whether a command concludes after a step that does not end. It should then take no step that it can do without.
pub fn is_rescuing() -> bool {
    IS_RESCUING.load(Relaxed)
}

/// Reports the first step that does not end. Returns only if a command concludes by itself.
pub(super) fn end(report: &dyn Fn() -> Unfinished, is_of_rescuer: bool) {
    // The lock keeps other threads from reporting too.
    let rescuer = lock(&RESCUER);
    let Some(events) = &*rescuer else {
        report();
        std::process::exit(if stop::is_requested() { INTERRUPTED } else { UNDECIDED }.into())
    };
    if is_of_rescuer {
        let _ = events.send(Event::Rescued(None));
    } else if !IS_RESCUING.swap(true, Relaxed) {
        let _ = events.send(Event::Abandoned(report()));
    }
}

/// Returns the result of `work`. If one of its steps does not end, the process ends with the exit code that `rescue`
/// returns on another thread. Its second argument says whether it may run the model: if that blocks too, it is called
/// again.
pub fn rescuing<T>(
    work: impl FnOnce() -> T,
    rescue: &(dyn Fn(&Unfinished, bool) -> u8 + Sync),
) -> T {
    /// Ends the waiting thread, also after a panic.
    struct Dismissal;
    impl Drop for Dismissal {
        fn drop(&mut self) {
            *lock(&RESCUER) = None;
        }
    }

    let (events, received) = channel();
    *lock(&RESCUER) = Some(events);
    let wait = move || {
        let Ok(Event::Abandoned(unfinished)) = received.recv() else { return };
        let events = lock(&RESCUER).clone();
        let attempt = || {
            // The threads of the command's own pool may all be blocked.
            let code = parallel::alone(&|| {
                SLOT.with(|slot| slot.is_rescuer.store(true, Relaxed));
                highwater_base::panics::caught(|| rescue(&unfinished, true)).ok()
            });
            let _ = events.map(|events| events.send(Event::Rescued(code.flatten())));
        };
        std::thread::scope(|scope| {
            scope.spawn(attempt);
            let code = match received.recv() {
                Ok(Event::Rescued(Some(code))) => code,
                _ => rescue(&unfinished, false),
            };
            std::process::exit(code.into())
        });
    };
    std::thread::scope(|scope| {
        let _dismissal = Dismissal;
        scope.spawn(wait);
        work()
    })
}
