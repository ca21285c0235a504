//! `committed-values`: a write is committed at most once, a refused one never, and nothing else is.

use crate::{Answer, Request, Value};
use highwater_engine::model::Words;
use highwater_invariants::{Evidence, Sink, clone_in_place};
use smallvec::SmallVec;

/// The values that may still be committed: written, and neither refused nor committed.
#[derive(Debug, Default)]
pub(super) struct Commits {
    pending: SmallVec<Value, 8>,
}

clone_in_place!(Commits: copied { pending } cloned {});

/// A value at the end of the committed log.
#[derive(Clone, Copy, Debug)]
pub(super) struct Commit {
    pub value: Value,
    pub offset: usize,
}

impl Commits {
    pub(super) fn ask(&mut self, value: Value) {
        self.pending.push(value);
    }

    /// Checks a newly committed value. `earlier` finds an earlier offset with the same value.
    pub(super) fn commit(
        &mut self,
        Commit { value, offset }: Commit,
        earlier: impl FnOnce() -> Option<usize>,
    ) -> Result<(), Box<Evidence>> {
        if self.take(value) {
            return Ok(());
        }
        Err(Box::new(match earlier() {
            Some(earlier) => Evidence::told(
                "committed-twice",
                format!(
                    "{value} was written once, but is committed at the offsets {earlier} and {offset}; if the state \
                     machine skips such a repetition, show it as an entry without a value"
                ),
            ),
            None => Evidence::told(
                "unwritten-value-committed",
                format!(
                    "{value} is committed at offset {offset}, but its write was refused, or never requested"
                ),
            ),
        }))
    }

    pub(super) fn answer(
        &mut self,
        request: Request,
        answer: &Answer,
    ) -> Result<(), Box<Evidence>> {
        match (request, answer) {
            (Request::Write(value), Answer::Refused) if !self.take(value) => {
                Err(Box::new(Evidence::told(
                    "committed-write-refused",
                    format!("the write of {value} is refused, but it is committed"),
                )))
            }
            _ => Ok(()),
        }
    }

    fn take(&mut self, value: Value) -> bool {
        let position = self.pending.iter().rposition(|&pending| pending == value);
        position.map(|position| self.pending.remove(position)).is_some()
    }

    /// Adds this ghost state to a fingerprint, under the current symmetry renaming.
    pub(super) fn identify(&self, words: &mut Words) {
        let mut pending: SmallVec<_, 8> = self.pending.iter().map(|it| it.renamed()).collect();
        pending.sort_unstable();
        words.word(pending.len() as u64);
        pending.iter().for_each(|value| words.word(value.index() as u64));
    }
}
