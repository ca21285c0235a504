//! The disk of a node, and how the crate reads it.

use highwater::nodes::Value;
use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{Error, GetEntriesContext, RaftState, Result, Storage, StorageError};
use std::cell::{Cell, RefCell};

/// The state machine after some entries.
#[derive(Clone, Debug, Default)]
pub struct Applied {
    pub index: u64,
    pub term: u64,
    pub members: ConfState,
    pub values: Vec<Value>,
}

impl From<&Snapshot> for Applied {
    fn from(snapshot: &Snapshot) -> Self {
        let meta = snapshot.get_metadata();
        let numbers = snapshot.data.as_chunks().0;
        let values = numbers.iter().map(|&it| Value::new(u16::from_le_bytes(it).into())).collect();
        Self { index: meta.index, term: meta.term, members: meta.get_conf_state().clone(), values }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub hard_state: HardState,
    pub snapshot: Applied,
    /// Those after the snapshot.
    pub entries: Vec<Entry>,
}

impl Disk {
    /// Writes entries. They replace all entries from the first new index on.
    pub fn append(&mut self, entries: Vec<Entry>) {
        if let Some(first) = entries.first() {
            self.entries.truncate(self.place(first.index).expect("it follows the snapshot"));
            self.entries.extend(entries);
        }
    }

    pub fn compact(&mut self, applied: Applied) {
        self.entries.retain(|entry| entry.index > applied.index);
        self.snapshot = applied;
    }

    fn place(&self, index: u64) -> Result<usize> {
        let place = index.checked_sub(self.snapshot.index + 1);
        place.map(|it| it as usize).ok_or(Error::Store(StorageError::Compacted))
    }
}

/// The disk, with the reads that it could not serve at once.
#[derive(Default)]
pub struct Store {
    pub disk: Disk,
    /// Whether committed entries are in memory. If not, a leader must wait for them.
    pub has_cache: bool,
    pub fetches: RefCell<Vec<GetEntriesContext>>,
    /// Whether a follower needs a later snapshot than the disk has.
    pub wants_snapshot: Cell<bool>,
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.disk.hard_state.clone(), self.disk.snapshot.members.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        let places = self.disk.place(low)?..self.disk.place(high)?;
        if !self.has_cache && low <= self.disk.hard_state.commit && context.can_async() {
            self.fetches.borrow_mut().push(context);
            return Err(Error::Store(StorageError::LogTemporarilyUnavailable));
        }
        let mut entries = self.disk.entries[places].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index == self.disk.snapshot.index {
            return Ok(self.disk.snapshot.term);
        }
        let entry = self.disk.entries.get(self.disk.place(index)?);
        entry.map(|entry| entry.term).ok_or(Error::Store(StorageError::Unavailable))
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.disk.snapshot.index + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.disk.snapshot.index + self.disk.entries.len() as u64)
    }

    fn snapshot(&self, request_index: u64, _to: u64) -> Result<Snapshot> {
        let Applied { index, term, members, values } = &self.disk.snapshot;
        if *index < request_index {
            self.wants_snapshot.set(true);
            return Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        }
        let data = values.iter().flat_map(|value| (value.index() as u16).to_le_bytes()).collect();
        let mut snapshot = Snapshot { data, ..Snapshot::default() };
        let meta = snapshot.mut_metadata();
        meta.index = *index;
        meta.term = *term;
        meta.set_conf_state(members.clone());
        Ok(snapshot)
    }
}
