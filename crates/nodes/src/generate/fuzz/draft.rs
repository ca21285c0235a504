//! Runs the nodes of a mutation on another thread, in case a step never ends.
//!
//! libFuzzer times only its target, and saves only the input of that. So a mutation writes each step into its draft
//! before it runs it. If the draft stands still, it becomes the mutant, and the target meets the same step.

use crate::api::process::STACK_BYTES;
use highwater_base::panics::caught;
use highwater_base::parallel::lock;
use highwater_engine::watch::watched;
use std::cell::RefCell;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// Short, so that a loop which fills the memory reaches libFuzzer's limit only in the target.
const FIRST_PATIENCE: Duration = Duration::from_millis(200);

/// The bytes of one step.
pub(super) type Record = [u8; 4];

/// The steps of a mutant so far.
pub(super) struct Draft {
    /// `None` once they are taken.
    records: Mutex<Option<Vec<Record>>>,
    room: usize,
}

impl Draft {
    /// Adds a step. Returns `None` if the mutation must end.
    pub(super) fn push(&self, record: Record) -> Option<()> {
        lock(&self.records).as_mut().filter(|all| all.len() < self.room).map(|all| all.push(record))
    }

    pub(super) fn pop(&self) {
        lock(&self.records).as_mut().and_then(Vec::pop);
    }

    fn len(&self) -> usize {
        lock(&self.records).as_ref().map_or(0, Vec::len)
    }
}

/// The steps that `write` adds, at most `room`. A panic ends them: the target reports it.
pub(super) fn drafted(room: usize, write: impl FnOnce(&Draft) + Send + 'static) -> Vec<Record> {
    thread_local! {
        static WRITER: RefCell<Writer> = RefCell::new(Writer::start());
    }
    let draft = Arc::new(Draft { records: Mutex::new(Some(Vec::new())), room });
    let shared = Arc::clone(&draft);
    let job = move || _ = caught(|| write(&shared));
    // Without a fuzzer, a mutant must not depend on time.
    if cfg!(fuzzing) {
        WRITER.with_borrow_mut(|writer| writer.run(Box::new(job), || draft.len()));
    } else {
        job();
    }
    lock(&draft.records).take().unwrap_or_default()
}

type Job = Box<dyn FnOnce() + Send>;

/// A thread that writes drafts.
struct Writer {
    jobs: Sender<Job>,
    ends: Receiver<()>,
    /// For how long a job may stand still.
    patience: Duration,
    is_busy: bool,
}

impl Writer {
    fn start() -> Self {
        let ((jobs, waiting), (ended, ends)) = (channel::<Job>(), channel());
        let serve = move || {
            for job in waiting {
                job();
                let _ = ended.send(());
            }
        };
        let thread = std::thread::Builder::new().name("mutator".into()).stack_size(STACK_BYTES);
        thread.spawn(serve).expect("the mutator needs a thread");
        Self { jobs, ends, patience: FIRST_PATIENCE, is_busy: false }
    }

    /// Returns when the job has ended, or its `progress` stands still.
    fn run(&mut self, job: Job, progress: impl Fn() -> usize) {
        if self.is_busy {
            // The target has passed the last draft, so its step was probably only slow.
            let _ = watched(|| "a step that the mutator has tried".into(), || self.ends.recv());
            self.patience *= 2;
        }
        self.jobs.send(job).expect("the thread outlives its sender");
        let mut seen = 0;
        self.is_busy = loop {
            if self.ends.recv_timeout(self.patience).is_ok() {
                break false;
            }
            let now = progress();
            if now == seen {
                break true;
            }
            seen = now;
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_that_stands_still_is_left_and_the_next_has_more_time() {
        let (release, gate) = channel::<()>();
        let mut writer = Writer::start();
        writer.run(Box::new(move || _ = gate.recv()), || 1);
        assert!(writer.is_busy);
        drop(release);
        let polls = std::cell::Cell::new(0);
        let advancing = || polls.replace(polls.get() + 1) + 1;
        writer.run(Box::new(|| ()), advancing);
        assert!(!writer.is_busy);
        assert_eq!(writer.patience, 2 * FIRST_PATIENCE);
    }

    #[test]
    fn a_draft_ends_with_its_room_or_a_panic() {
        assert_eq!(drafted(2, |draft| while draft.push([7; 4]).is_some() {}), [[7; 4]; 2]);
        assert_eq!(drafted(2, |draft| assert_eq!(draft.push([7; 4]), None)), [[7; 4]]);
    }
}
