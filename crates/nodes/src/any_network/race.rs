//! Shares the work of a rung between the [boxes](super::boxes) and the exact [search](super::search). They take turns,
//! and the first verdict counts. Counts decide whose turn it is, so the result is the same on every machine.

use super::boxes::Tracked;
use super::stop::{Counts, OUT_OF_MEMORY, Proceed, Stop};
use super::worker::{Event, Job, Verdict, Worker};
use std::cmp::Ordering;

/// The effort of the exact search before the boxes begin. So a small model never sees a state that no run reaches.
const HEAD_START: u64 = 2_000_000;

/// The winner of a rung begins the next one alone, with its effort times this. A rung grows by about as much.
const GROWTH_OF_BOXES: u64 = 8;
const GROWTH_OF_STATES: u64 = 4;

/// The boxes get the effort of the exact search, times this for each [level](Counts::level) that they are ahead. A
/// level multiplies the states by more, so the exact search would need that effort anyway.
const LEAD_FACTOR: u64 = 4;
const LEAD_MAX: u32 = 2;

/// Once the boxes have been ahead, their share doubles with each such effort of the exact search, until they are behind.
const DOUBLING: u64 = 1 << 24;

/// What a rung passes on to those above it.
#[derive(Clone, Default)]
pub(super) struct Lessons {
    tracked: Tracked,
    /// Whether the boxes have ended without a verdict. Larger bounds would end them again.
    have_failed: bool,
    /// The effort of each stage, if it has won.
    boxes_effort: u64,
    exact_effort: u64,
}

impl Lessons {
    /// The boxes run to their end, and track all messages.
    #[cfg(test)]
    pub(crate) const FOR_BOXES: Self =
        Self { tracked: Tracked::ALL, have_failed: false, boxes_effort: 1 << 40, exact_effort: 0 };

    /// Those of several rungs.
    pub(super) fn add(&mut self, other: &Self) {
        self.tracked.add(&other.tracked);
        self.have_failed |= other.have_failed;
        self.boxes_effort = self.boxes_effort.max(other.boxes_effort);
        self.exact_effort = self.exact_effort.max(other.exact_effort);
    }

    /// The effort that the boxes may have spent.
    fn share(&self, exact: Counts, factor: u64) -> u64 {
        let share = exact.effort.saturating_mul(factor);
        if self.boxes_effort > 0 {
            share.max(GROWTH_OF_BOXES * self.boxes_effort)
        } else if exact.effort > HEAD_START.max(GROWTH_OF_STATES * self.exact_effort) {
            share
        } else {
            0
        }
    }
}

pub(super) struct Race<'r> {
    /// The limits of the rung.
    proceed: Proceed<'r>,
    /// The boxes, before their first turn.
    job: Option<Job>,
    worker: Option<Worker>,
    /// How far each stage is.
    pub boxes: Counts,
    exact: Counts,
    /// The effort of the exact search when the boxes got ahead, unless they have been behind since.
    led_at: Option<u64>,
    /// The verdict of the boxes.
    pub verdict: Option<Verdict>,
    lessons: Lessons,
}

impl<'r> Race<'r> {
    /// Without a job, the exact search runs alone.
    pub(super) fn new(job: Option<Job>, lessons: Lessons, proceed: Proceed<'r>) -> Self {
        let job = job.filter(|_| !lessons.have_failed);
        let (boxes, exact) = Default::default();
        Self { proceed, job, worker: None, boxes, exact, led_at: None, verdict: None, lessons }
    }

    /// The exact search calls this as it goes. It lets the boxes run, and ends that search once they have a verdict.
    pub(super) fn proceed(&mut self, exact: Counts) -> Result<(), Stop> {
        self.exact = exact;
        if exact.is_endless {
            self.end_boxes();
        }
        match self.take_turn() {
            // The stage that is behind makes room. If that is the exact search, the caller lets the boxes finish.
            Err(Stop::Limit(OUT_OF_MEMORY)) if self.is_open() && self.lead() == 0 => {
                self.end_boxes();
                Ok(())
            }
            Ok(()) if self.verdict.is_some() => Err(Stop::Limit("the boxes have a verdict")),
            other => other,
        }
    }

    fn take_turn(&mut self) -> Result<(), Stop> {
        (self.proceed)(self.exact)?;
        while self.is_turn_of_boxes() && self.advance() {
            match (self.proceed)(self.boxes) {
                Ok(()) => {}
                memory @ Err(Stop::Limit(OUT_OF_MEMORY)) => return memory,
                // The exact search may stay within this limit.
                Err(_) => self.end_boxes(),
            }
        }
        Ok(())
    }

    fn is_turn_of_boxes(&mut self) -> bool {
        self.led_at = match self.boxes.level.cmp(&self.exact.level) {
            Ordering::Less => None,
            Ordering::Equal => self.led_at,
            Ordering::Greater => self.led_at.or(Some(self.exact.effort)),
        };
        let since = self.led_at.map_or(0, |it| self.exact.effort.saturating_sub(it));
        let factor = LEAD_FACTOR.pow(self.lead()) << (since / DOUBLING).min(32);
        self.boxes.effort < self.lessons.share(self.exact, factor)
    }

    fn lead(&self) -> u32 {
        self.boxes.level.saturating_sub(self.exact.level).min(LEAD_MAX)
    }

    /// Whether the boxes have begun, and can go on.
    pub(super) const fn is_open(&self) -> bool {
        self.worker.is_some()
    }

    /// Lets the boxes run alone to their end.
    pub(super) fn finish(&mut self) -> Result<(), Stop> {
        while self.advance() {
            (self.proceed)(self.boxes)?;
        }
        Ok(())
    }

    /// Lets the boxes take a short turn. Returns whether they can go on.
    fn advance(&mut self) -> bool {
        if let Some(job) = self.job.take() {
            self.worker = Worker::start(job, self.lessons.tracked.clone());
        }
        let Some(worker) = &self.worker else { return false };
        match worker.resume() {
            Event::Paused(counts) => {
                self.boxes = counts;
                return true;
            }
            Event::Ended { counts, verdict, tracked } => {
                self.boxes = counts;
                self.lessons.tracked = tracked;
                self.verdict = verdict;
            }
            Event::Hangs => {}
        }
        self.lessons.have_failed = self.verdict.is_none();
        self.worker = None;
        false
    }

    /// Ends the boxes, and frees their memory.
    pub(crate) fn end_boxes(&mut self) {
        self.job = None;
        if let Some(Event::Ended { tracked, .. }) = self.worker.take().map(Worker::cancel) {
            self.lessons.tracked = tracked;
        }
    }

    /// What the rung has learned, once it is over.
    pub(crate) fn lessons(&self) -> Lessons {
        let (boxes_effort, exact_effort) =
            if self.verdict.is_some() { (self.boxes.effort, 0) } else { (0, self.exact.effort) };
        Lessons { boxes_effort, exact_effort, ..self.lessons.clone() }
    }
}
