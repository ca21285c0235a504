//! Openraft's log and state machine, on the simulated disk. The state machine is the list of applied values, and is
//! kept only by snapshots.

use crate::Types;
use highwater::nodes::Value;
use highwater_tokio::Disk;
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    EmptyNode, EntryPayload, LogId, LogIdOptionExt, LogState, RaftLogReader, RaftSnapshotBuilder,
    Snapshot, SnapshotMeta, StorageError, StoredMembership, Vote,
};
use std::fmt::Debug;
use std::io::Cursor;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

type Entry = openraft::Entry<Types>;
type Meta = SnapshotMeta<u64, EmptyNode>;
type Data = Box<Cursor<Vec<u8>>>;
type Result<T> = std::result::Result<T, StorageError<u64>>;

#[derive(Clone, Default, Debug)]
pub struct Stored {
    pub vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    log: Vec<Entry>,
    pub snapshot: Applied,
}

#[derive(Clone, Default, Debug)]
pub struct Applied {
    pub last: Option<LogId<u64>>,
    pub membership: StoredMembership<u64, EmptyNode>,
    pub values: Vec<Value>,
}

impl Stored {
    pub fn is_empty(&self) -> bool {
        self.vote.is_none() && self.log.is_empty()
    }

    /// The entries that continue the snapshot.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        let first = self.snapshot.last.next_index();
        let later = self.log.iter().skip_while(move |entry| entry.log_id.index < first);
        later
            .zip(first..)
            .map_while(|(entry, index)| (entry.log_id.index == index).then_some(entry))
    }
}

pub const fn value(entry: &Entry) -> Option<Value> {
    if let EntryPayload::Normal(value) = entry.payload { Some(value) } else { None }
}

#[derive(Clone)]
pub struct Storage {
    pub disk: Disk<Stored>,
    pub delays_purge: bool,
}

impl Storage {
    async fn write(&self, change: impl FnOnce(&mut Stored)) {
        self.disk.write(change);
        self.disk.sync().await;
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> Result<Vec<Entry>> {
        Ok(self.disk.read(|stored| {
            stored.log.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect()
        }))
    }
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let last = |it: &Stored| it.log.last().map(|entry| entry.log_id).or(it.purged);
        Ok(self.disk.read(|it| LogState { last_purged_log_id: it.purged, last_log_id: last(it) }))
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<()> {
        self.write(|it| it.vote = Some(*vote)).await;
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>> {
        Ok(self.disk.read(|it| it.vote))
    }

    /// Without this, a leader that restarts serves stale reads, as openraft's documentation warns.
    async fn save_committed(&mut self, committed: Option<LogId<u64>>) -> Result<()> {
        self.write(|it| it.committed = committed).await;
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<LogId<u64>>> {
        Ok(self.disk.read(|it| it.committed))
    }

    async fn append<I: IntoIterator<Item = Entry> + Send>(
        &mut self,
        entries: I,
        flushed: LogFlushed<Types>,
    ) -> Result<()> {
        let disk = self.disk.clone();
        disk.write(|it| it.log.extend(entries));
        tokio::spawn(async move {
            disk.sync().await;
            flushed.log_io_completed(Ok(()));
        });
        Ok(())
    }

    async fn truncate(&mut self, from: LogId<u64>) -> Result<()> {
        self.write(|it| it.log.retain(|entry| entry.log_id.index < from.index)).await;
        Ok(())
    }

    async fn purge(&mut self, through: LogId<u64>) -> Result<()> {
        while self.delays_purge && self.disk.read(|it| it.snapshot.last < Some(through)) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        self.write(|stored| {
            stored.log.retain(|entry| entry.log_id.index > through.index);
            stored.purged = Some(through);
        })
        .await;
        Ok(())
    }
}

#[derive(Clone)]
pub struct Machine {
    applied: Arc<Mutex<Applied>>,
    storage: Storage,
}

impl Machine {
    pub fn on(disk: Disk<Stored>) -> Self {
        Self {
            applied: Arc::new(Mutex::new(disk.read(|it| it.snapshot.clone()))),
            storage: Storage { disk, delays_purge: false },
        }
    }

    pub fn applied(&self) -> MutexGuard<'_, Applied> {
        self.applied.lock().unwrap()
    }

    /// A snapshot that was built slowly must not replace a later one.
    async fn keep(&self, applied: Applied) {
        let replace = |stored: &mut Stored| {
            if applied.last > stored.snapshot.last {
                stored.snapshot = applied;
            }
        };
        self.storage.write(replace).await;
    }
}

fn snapshot_of(Applied { last, membership, values }: &Applied) -> Snapshot<Types> {
    let last_membership = membership.clone();
    let snapshot_id = last.next_index().to_string();
    let data = values.iter().flat_map(|value| (value.index() as u16).to_le_bytes()).collect();
    Snapshot {
        meta: Meta { last_log_id: *last, last_membership, snapshot_id },
        snapshot: Box::new(Cursor::new(data)),
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Types>> {
        let applied = self.applied().clone();
        let snapshot = snapshot_of(&applied);
        self.keep(applied).await;
        Ok(snapshot)
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(
        &mut self,
    ) -> Result<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        let applied = self.applied();
        Ok((applied.last, applied.membership.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry> + Send>(&mut self, entries: I) -> Result<Vec<()>> {
        let mut applied = self.applied();
        let mut replies = Vec::new();
        for entry in entries {
            applied.last = Some(entry.log_id);
            applied.values.extend(value(&entry));
            if let EntryPayload::Membership(members) = entry.payload {
                applied.membership = StoredMembership::new(applied.last, members);
            }
            replies.push(());
        }
        Ok(replies)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Data> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, meta: &Meta, data: Data) -> Result<()> {
        let numbers = data.get_ref().as_chunks().0.iter().map(|&bytes| u16::from_le_bytes(bytes));
        let values = numbers.map(|number| Value::new(number.into())).collect();
        let applied =
            Applied { last: meta.last_log_id, membership: meta.last_membership.clone(), values };
        self.applied().clone_from(&applied);
        self.keep(applied).await;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Types>>> {
        Ok(self.storage.disk.read(|it| it.snapshot.last.map(|_| snapshot_of(&it.snapshot))))
    }
}
