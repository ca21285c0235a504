//! A disk for tasks.

use crate::locked;
use crate::syncs::SyncCall;
use std::sync::{Arc, Mutex};
use std::{io, mem};
use tokio::sync::oneshot;

/// A node's disk, whose content is a value of the type `D`. Clones are the same disk.
///
/// A write survives a crash at once. A power loss keeps only some prefix of the writes that no completed sync covers.
#[derive(Debug)]
pub struct Disk<D>(Arc<Mutex<State<D>>>);

#[derive(Debug)]
struct State<D> {
    content: D,
    /// The operations that the simulator has not taken yet.
    operations: Vec<Operation<D>>,
}

#[derive(Debug)]
pub(crate) enum Operation<D> {
    /// With the content after it.
    Write(D),
    Sync(SyncCall),
    Stop,
}

impl<D> Clone for Disk<D> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<D: Clone> Disk<D> {
    pub(crate) fn with(content: D) -> Self {
        Self(Arc::new(Mutex::new(State { content, operations: Vec::new() })))
    }

    /// Reads the content, with all writes so far. `read` must not use the disk itself.
    pub fn read<T>(&self, read: impl FnOnce(&D) -> T) -> T {
        read(&locked(&self.0).content)
    }

    /// Changes the content, in one atomic write. `write` must not use the disk itself.
    pub fn write<T>(&self, write: impl FnOnce(&mut D) -> T) -> T {
        let State { content, operations } = &mut *locked(&self.0);
        let result = write(content);
        operations.push(Operation::Write(content.clone()));
        result
    }

    /// Waits until all writes so far are durable. That is a later step, so anything can happen meanwhile.
    /// As with `fsync`, writes made during the wait stay unsynced, and overlapping syncs may return in another order.
    /// If a write or the sync fails, the node [stops](Disk::stop_node).
    pub async fn sync(&self) {
        if self.try_sync().await.is_err() {
            self.stop_node().await
        }
    }

    /// Like [`Disk::sync`], for one file of `Nodes::with_files`.
    pub async fn sync_file(&self, file: &'static str) {
        if self.try_sync_file(file).await.is_err() {
            self.stop_node().await
        }
    }

    /// Like [`Disk::sync`], but leaves an error to the node.
    ///
    /// # Errors
    /// Under `Fault::IoError`, this sync or a write before it has failed. As with a cache, reads show the lost writes.
    pub async fn try_sync(&self) -> io::Result<()> {
        self.await_sync(None).await
    }

    /// Like [`Disk::try_sync`], for one file of `Nodes::with_files`.
    ///
    /// # Errors
    /// As [`Disk::try_sync`].
    pub async fn try_sync_file(&self, file: &'static str) -> io::Result<()> {
        self.await_sync(Some(file)).await
    }

    async fn await_sync(&self, file: Option<&'static str>) -> io::Result<()> {
        let (done, is_done) = oneshot::channel();
        locked(&self.0).operations.push(Operation::Sync(SyncCall { file, done }));
        // The sender is dropped only with the node's tasks.
        is_done.await.unwrap_or(Ok(()))
    }

    /// Ends the process of a [`Service`](crate::Service), as `Io::stop` does. It never returns.
    pub async fn stop_node<T>(&self) -> T {
        locked(&self.0).operations.push(Operation::Stop);
        std::future::pending().await
    }

    pub(crate) fn take_operations(&self) -> Vec<Operation<D>> {
        mem::take(&mut locked(&self.0).operations)
    }
}
