//! The thread of the [boxes](super::boxes). They run the user's code on states that no run may reach, where it may
//! panic, hang, or kill its program. That must only end the boxes. A thread cannot be stopped, so this one borrows
//! nothing, and can be left behind.
//!
//! It runs only while the thread of its rung waits.

use super::boxes::{self, Memory, Tracked};
use super::budget::Budget;
use super::coverage::Coverage;
use super::space::Space;
use super::stop::{Counts, Proceed, Stop};
use super::subject::ErasedModel;
use crate::api::process::STACK_BYTES;
use highwater_base::panics::caught;
use highwater_base::stop;
use highwater_engine::watch::report_hang_to;
use highwater_invariants::Selection;
use std::cell::Cell;
use std::sync::mpsc::{Receiver, Sender, channel};

/// The effort between two pauses.
const TURN: u64 = 1 << 19;

pub(super) struct Job {
    pub code: Box<dyn ErasedModel>,
    pub budget: Budget,
    pub selection: Selection,
}

/// The coverage of a proof, or a violation that the simulator has repeated.
pub(super) type Verdict = Result<Coverage, Stop>;

pub(super) enum Event {
    Paused(Counts),
    Ended {
        counts: Counts,
        verdict: Option<Verdict>,
        tracked: Tracked,
    },
    /// A step does not end.
    Hangs,
}

pub(super) struct Worker {
    resumptions: Sender<()>,
    events: Receiver<Event>,
}

impl Worker {
    /// A paused worker; `None` if it cannot be started, or if a panic would end the process.
    pub(super) fn start(job: Job, mut tracked: Tracked) -> Option<Self> {
        let (resumptions, resumed) = channel();
        let (sender, events) = channel();
        let work = move || {
            let watchdog = sender.clone();
            report_hang_to(move || _ = watchdog.send(Event::Hangs));
            let counts = Cell::new(Counts::default());
            let next_pause = Cell::new(TURN);
            let wait = || resumed.recv().map_err(|_| Stop::Limit("the rung is over"));
            let proceed = |now: Counts| {
                counts.set(now);
                if now.effort < next_pause.get() && !stop::is_over() {
                    return Ok(());
                }
                next_pause.set(now.effort + TURN);
                let _ = sender.send(Event::Paused(now));
                wait()
            };
            let explore = || wait().ok().and_then(|()| job.explore(&mut tracked, &proceed));
            let verdict = stop::tentatively(|| caught(explore)).and_then(Result::ok).flatten();
            let _ = sender.send(Event::Ended { counts: counts.get(), verdict, tracked });
        };
        let thread = std::thread::Builder::new().name("boxes".into()).stack_size(STACK_BYTES);
        (cfg!(panic = "unwind") && thread.spawn(stop::for_another_thread(work)).is_ok())
            .then_some(Self { resumptions, events })
    }

    /// Lets it run until its next event.
    pub(super) fn resume(&self) -> Event {
        let _ = self.resumptions.send(());
        self.events.recv().unwrap_or(Event::Hangs)
    }

    /// Ends a paused worker, and waits until its memory is free.
    pub(super) fn cancel(self) -> Event {
        drop(self.resumptions);
        self.events.iter().find(|it| !matches!(it, Event::Paused(_))).unwrap_or(Event::Hangs)
    }
}

impl Job {
    fn explore(&self, tracked: &mut Tracked, proceed: Proceed<'_>) -> Option<Verdict> {
        let subject = self.code.subject(self.selection);
        let mut space = Space::new(self.code.spec(), subject, &self.budget, proceed).ok()?;
        let result = boxes::prove(&mut space, tracked, Memory::USUAL).map(|it| it.1);
        space.table.meter.check().ok()?;
        match &result {
            Ok(_) | Err(Stop::Loss(..)) => Some(result),
            // A collision that no run reaches may have stood for a real state.
            Err(Stop::Violation(start, steps)) => {
                space.monitors.checker.replay(*start, steps).ok()?.is_none().then_some(result)
            }
            Err(_) => None,
        }
    }
}
