//! A replica's log: a snapshot, and the records after it.

use highwater_nodes::Value;

/// The number of an election. Each has one leader, so an epoch and an offset identify a record.
pub(crate) type LeaderEpoch = u32;

/// The place of a record, from 1. As the end of a log or as a HW, it is a number of records.
pub(crate) type Offset = usize;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Record {
    /// The epoch whose leader has written it.
    pub epoch: LeaderEpoch,
    pub value: Value,
}

/// The epoch and the offset of a record. Logs that agree in one position agree in all records up to it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Position {
    pub epoch: LeaderEpoch,
    pub offset: Offset,
}

/// The state after the records up to a position: the value of the last one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot {
    pub end: Position,
    pub value: Option<Value>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Log {
    pub snapshot: Snapshot,
    pub records: Vec<Record>,
}

impl Log {
    /// The offset up to which the snapshot stands for the records.
    pub const fn start(&self) -> Offset {
        self.snapshot.end.offset
    }

    pub fn end(&self) -> Position {
        self.state_at(Offset::MAX).end
    }

    /// The state after the records up to `offset`, or after the nearest offset that this log has.
    pub(crate) fn state_at(&self, offset: Offset) -> Snapshot {
        let count = offset.saturating_sub(self.start()).min(self.records.len());
        self.records[..count].last().map_or(self.snapshot, |&Record { epoch, value }| Snapshot {
            end: Position { epoch, offset: self.start() + count },
            value: Some(value),
        })
    }

    /// The records after `offset`; `None` if it is outside the log.
    pub fn after(&self, offset: Offset) -> Option<&[Record]> {
        self.records.get(offset.checked_sub(self.start())?..)
    }

    /// The last offset whose record is of `epoch` or an earlier one; `None` if the snapshot hides it.
    pub fn end_of_epoch(&self, epoch: LeaderEpoch) -> Option<Offset> {
        let count = self.records.partition_point(|record| record.epoch <= epoch);
        (self.snapshot.end.epoch <= epoch).then_some(self.start() + count)
    }

    /// Removes the records after `offset`.
    pub fn truncate(&mut self, offset: Offset) {
        self.records.truncate(offset.saturating_sub(self.start()));
    }

    /// Replaces the records up to `offset` by a snapshot. Returns whether there were any.
    pub fn compact(&mut self, offset: Offset) -> bool {
        let snapshot = self.state_at(offset);
        let count = snapshot.end.offset - self.start();
        self.records.drain(..count);
        self.snapshot = snapshot;
        count > 0
    }
}
