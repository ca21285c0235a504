//! The syncs in progress on a disk.

use std::io;
use tokio::sync::oneshot;

/// A task's call of a sync.
#[derive(Debug)]
pub(crate) struct SyncCall {
    /// `None` for all files.
    pub file: Option<&'static str>,
    pub done: oneshot::Sender<io::Result<()>>,
}

/// The syncs in progress, the oldest first. As with `fsync`, each covers only the writes before its call.
#[derive(Default)]
pub(crate) struct Syncs {
    waiting: Vec<Waiting>,
    /// Whether a write has failed, which the next sync reports.
    has_failed: bool,
}

struct Waiting {
    call: SyncCall,
    /// The number of the disk's latest writes that it does not cover.
    later_writes: usize,
    has_failed: bool,
}

impl Syncs {
    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }

    pub(crate) fn note_write(&mut self, result: io::Result<()>) {
        match result {
            Ok(()) => self.waiting.iter_mut().for_each(|sync| sync.later_writes += 1),
            Err(_) => self.has_failed = true,
        }
    }

    pub(crate) fn begin(&mut self, call: SyncCall) {
        let has_failed =
            std::mem::take(&mut self.has_failed) || self.waiting.iter().any(|sync| sync.has_failed);
        self.waiting.push(Waiting { call, later_writes: 0, has_failed });
    }

    /// Completes one sync. `flush` gets its file, and the number of the latest writes that must stay unsynced.
    pub(crate) fn complete(
        &mut self,
        index: usize,
        flush: impl FnOnce(Option<&str>, usize) -> io::Result<()>,
    ) {
        let Waiting { call, later_writes, has_failed } = self.waiting.remove(index);
        let is_lost = flush(call.file, later_writes).is_err();
        for other in &mut self.waiting {
            other.has_failed |= is_lost;
            // The disk merges the writes that it has flushed, so an older sync can no longer count them.
            other.later_writes = other.later_writes.min(later_writes);
        }
        let error = (has_failed || is_lost).then(|| io::Error::other("simulated I/O error"));
        let _ = call.done.send(error.map_or(Ok(()), Err));
    }
}
