//! A disk for tasks.

use crate::locked;
use std::mem;
use std::sync::{Arc, Mutex};
use tokio::sync::oneshot;

/// A node's disk, whose content is a value of the type `D`. Clones are the same disk.
///
/// A write survives a crash at once. A power loss keeps only some prefix of the writes since the last completed sync.
#[derive(Debug)]
pub struct Disk<D>(Arc<Mutex<State<D>>>);

#[derive(Debug)]
struct State<D> {
    content: D,
    /// The content after each write that the simulator has not taken yet.
    writes: Vec<D>,
    syncs: Vec<oneshot::Sender<()>>,
}

impl<D> Clone for Disk<D> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<D: Clone> Disk<D> {
    pub(crate) fn with(content: D) -> Self {
        Self(Arc::new(Mutex::new(State { content, writes: Vec::new(), syncs: Vec::new() })))
    }

    /// Reads the content, with all writes so far. `read` must not use the disk itself.
    pub fn read<T>(&self, read: impl FnOnce(&D) -> T) -> T {
        read(&locked(&self.0).content)
    }

    /// Changes the content, in one atomic write. `write` must not use the disk itself.
    pub fn write<T>(&self, write: impl FnOnce(&mut D) -> T) -> T {
        let State { content, writes, .. } = &mut *locked(&self.0);
        let result = write(content);
        writes.push(content.clone());
        result
    }

    /// Waits until all writes so far are durable. That is a later step, so anything can happen meanwhile.
    pub async fn sync(&self) {
        let (done, is_done) = oneshot::channel();
        locked(&self.0).syncs.push(done);
        // The sender is dropped only with the node's tasks.
        let _ = is_done.await;
    }

    pub(crate) fn take_writes(&self) -> Vec<D> {
        mem::take(&mut locked(&self.0).writes)
    }

    pub(crate) fn awaits_sync(&self) -> bool {
        !locked(&self.0).syncs.is_empty()
    }

    pub(crate) fn complete_syncs(&self) {
        for done in mem::take(&mut locked(&self.0).syncs) {
            let _ = done.send(());
        }
    }
}
