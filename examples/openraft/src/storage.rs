//! Openraft's log and state machine, on the simulated disk. The state machine is the list of applied entries, and is
//! kept only by snapshots.

use crate::Types;
use highwater::nodes::Value;
use highwater_tokio::Disk;
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    EmptyNode, EntryPayload, LeaderId, LogId, LogState, Membership, RaftLogReader,
    RaftSnapshotBuilder, Snapshot, SnapshotMeta, StorageError, StoredMembership, Vote,
};
use std::fmt::Debug;
use std::io::Cursor;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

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
    snapshot: Vec<Entry>,
}

impl Stored {
    pub fn is_empty(&self) -> bool {
        self.vote.is_none() && self.log.is_empty()
    }

    /// The entries of the snapshot, then those of the log.
    pub fn all_entries(&self) -> Vec<&Entry> {
        let mut all: Vec<_> = self.snapshot.iter().collect();
        for entry in &self.log {
            all.extend((entry.log_id.index == all.len() as u64).then_some(entry));
        }
        all
    }
}

pub const fn value(entry: &Entry) -> Option<Value> {
    if let EntryPayload::Normal(value) = entry.payload { Some(value) } else { None }
}

#[derive(Clone)]
pub struct Storage(pub Disk<Stored>);

impl Storage {
    async fn write(&self, change: impl FnOnce(&mut Stored)) -> Result<()> {
        self.0.write(change);
        self.0.sync().await;
        Ok(())
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> Result<Vec<Entry>> {
        Ok(self.0.read(|it| {
            it.log.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect()
        }))
    }
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let last = |it: &Stored| it.log.last().map(|entry| entry.log_id).or(it.purged);
        Ok(self.0.read(|it| LogState { last_purged_log_id: it.purged, last_log_id: last(it) }))
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<()> {
        self.write(|it| it.vote = Some(*vote)).await
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>> {
        Ok(self.0.read(|it| it.vote))
    }

    /// Without this, a leader that restarts serves stale reads, as openraft's documentation warns.
    async fn save_committed(&mut self, committed: Option<LogId<u64>>) -> Result<()> {
        self.write(|it| it.committed = committed).await
    }

    async fn read_committed(&mut self) -> Result<Option<LogId<u64>>> {
        Ok(self.0.read(|it| it.committed))
    }

    async fn append<I: IntoIterator<Item = Entry> + Send>(
        &mut self,
        entries: I,
        flushed: LogFlushed<Types>,
    ) -> Result<()> {
        let disk = self.0.clone();
        disk.write(|it| it.log.extend(entries));
        tokio::spawn(async move {
            disk.sync().await;
            flushed.log_io_completed(Ok(()));
        });
        Ok(())
    }

    async fn truncate(&mut self, from: LogId<u64>) -> Result<()> {
        self.write(|it| it.log.retain(|entry| entry.log_id.index < from.index)).await
    }

    async fn purge(&mut self, through: LogId<u64>) -> Result<()> {
        self.write(|it| {
            it.log.retain(|entry| entry.log_id.index > through.index);
            it.purged = Some(through);
        })
        .await
    }
}

#[derive(Clone)]
pub struct Machine {
    applied: Arc<Mutex<Vec<Entry>>>,
    storage: Storage,
}

impl Machine {
    pub fn on(disk: Disk<Stored>) -> Self {
        Self {
            applied: Arc::new(Mutex::new(disk.read(|it| it.snapshot.clone()))),
            storage: Storage(disk),
        }
    }

    pub fn applied(&self) -> MutexGuard<'_, Vec<Entry>> {
        self.applied.lock().unwrap()
    }

    /// A snapshot that was built slowly must not replace a later one.
    async fn keep(&self, entries: Vec<Entry>) -> Result<()> {
        self.storage
            .write(|it| it.snapshot.extend(entries.into_iter().skip(it.snapshot.len())))
            .await
    }
}

fn meta_of(entries: &[Entry]) -> Meta {
    let last_membership = entries.iter().rev().find_map(|entry| match &entry.payload {
        EntryPayload::Membership(members) => {
            Some(StoredMembership::new(Some(entry.log_id), members.clone()))
        }
        _ => None,
    });
    let last_log_id = entries.last().map(|entry| entry.log_id);
    Meta {
        last_log_id,
        last_membership: last_membership.unwrap_or_default(),
        snapshot_id: entries.len().to_string(),
    }
}

/// Each entry is a line of numbers: term, leader, and then nothing, a value, or all nodes and each set of voters as bits.
fn snapshot_of(entries: &[Entry]) -> Snapshot<Types> {
    let bits = |nodes: &mut dyn Iterator<Item = &u64>| nodes.map(|node| 1 << node).sum();
    let line = |entry: &Entry| {
        let mut numbers = vec![entry.log_id.leader_id.term, entry.log_id.leader_id.node_id];
        numbers.extend(value(entry).map(|value| value.index() as u64));
        if let EntryPayload::Membership(members) = &entry.payload {
            numbers.push(bits(&mut members.nodes().map(|(node, _)| node)));
            numbers
                .extend(members.get_joint_config().iter().map(|voters| bits(&mut voters.iter())));
        }
        numbers.iter().map(|number| format!("{number} ")).collect::<String>() + "\n"
    };
    let text: String = entries.iter().map(line).collect();
    Snapshot { meta: meta_of(entries), snapshot: Box::new(Cursor::new(text.into_bytes())) }
}

fn entries_in(data: &[u8]) -> Vec<Entry> {
    let nodes = |bits: &u64| {
        (0..64).filter(|node| bits >> node & 1 == 1).collect::<std::collections::BTreeSet<u64>>()
    };
    let entry = |(line, index): (&str, u64)| {
        let numbers: Vec<u64> =
            line.split_whitespace().map(|number| number.parse().unwrap()).collect();
        let payload = match &numbers[2..] {
            [] => EntryPayload::Blank,
            &[value] => EntryPayload::Normal(Value::new(value as usize)),
            [all, voters @ ..] => EntryPayload::Membership(Membership::new(
                voters.iter().map(nodes).collect(),
                nodes(all),
            )),
        };
        Entry { log_id: LogId::new(LeaderId::new(numbers[0], numbers[1]), index), payload }
    };
    String::from_utf8_lossy(data).lines().zip(0..).map(entry).collect()
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Types>> {
        let entries = self.applied().clone();
        let snapshot = snapshot_of(&entries);
        self.keep(entries).await.map(|()| snapshot)
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(
        &mut self,
    ) -> Result<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        let Meta { last_log_id, last_membership, .. } = meta_of(&self.applied());
        Ok((last_log_id, last_membership))
    }

    async fn apply<I: IntoIterator<Item = Entry> + Send>(&mut self, entries: I) -> Result<Vec<()>> {
        Ok(entries.into_iter().map(|entry| self.applied().push(entry)).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Data> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, _meta: &Meta, data: Data) -> Result<()> {
        let entries = entries_in(data.get_ref());
        self.applied().clone_from(&entries);
        self.keep(entries).await
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Types>>> {
        Ok(self.storage.0.read(|it| (!it.snapshot.is_empty()).then(|| snapshot_of(&it.snapshot))))
    }
}
