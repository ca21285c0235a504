//! Iterates over the steps of a picture, with the states before and after each.

use crate::{ActorChange, LogEntry, LogId, Picture, State, Step};

/// The steps of a picture, each with the states before and after it. See [`Picture::moments`].
#[derive(Debug)]
pub struct Moments<'p> {
    picture: &'p Picture,
    next: usize,
    before: State,
    after: State,
}

impl Moments<'_> {
    /// Advances to the next step. Returns its index, the step, the state before it and the state after it.
    pub fn step(&mut self) -> Option<(usize, &Step, &State, &State)> {
        let index = self.next;
        let step = self.picture.steps.get(index)?;
        self.next += 1;
        self.before.clone_from(&self.after);
        step.change.apply(&mut self.after);
        Some((index, step, &self.before, &self.after))
    }

    /// Advances to the step with this index, which must not have passed yet.
    pub fn at(&mut self, index: usize) -> Option<(usize, &Step, &State, &State)> {
        while self.next < index {
            self.step()?;
        }
        self.step()
    }
}

impl Picture {
    /// The steps, with the states between them. The state before the first step is empty.
    pub fn moments(&self) -> Moments<'_> {
        Moments { picture: self, next: 0, before: State::default(), after: State::default() }
    }

    /// Whether a condition holds for any change of an actor.
    pub(super) fn is_ever(&self, condition: impl Fn(&ActorChange) -> bool) -> bool {
        self.steps.iter().flat_map(|step| &step.change.actors).any(condition)
    }

    /// The entries of a log, from its end to its beginning.
    pub fn backwards(&self, log: LogId) -> impl Iterator<Item = &LogEntry> {
        std::iter::successors(self.entry(log), |entry| self.entry(entry.after))
    }

    /// The last entry of a log.
    pub(super) fn entry(&self, log: LogId) -> Option<&LogEntry> {
        self.entries.get(log.index()?)
    }

    /// The number of entries of a log.
    pub fn log_end(&self, log: LogId) -> u64 {
        self.entry(log).map_or(0, |entry| entry.offset)
    }
}
