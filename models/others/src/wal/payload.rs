//! The contents of messages.

use crate::wal::prelude::*;

/// The content of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Payload {
    /// The timeline in which it was sent.
    pub timeline: LeaderEpoch,
    /// The primary when it was sent.
    pub source_primary: NodeId,
    pub content: Content,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Content {
    /// One record, with the timeline in which it was written.
    Record { lsn: Offset, record: Entry },
    /// The primary's whole log.
    Backup(EntryId),
    /// A standby has appended the record with this LSN; a synchronous one has also flushed it.
    FlushAck { lsn: Offset },
}

/// A message with its complete content, for traces.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownPayload {
    payload: Payload,
    /// The log of a backup; otherwise empty.
    log: Log,
}

impl Payload {
    /// The complete content, for traces.
    pub fn shown(self, history: &History<Entry>) -> ShownPayload {
        let log = match self.content {
            Content::Backup(log) => log,
            Content::Record { .. } | Content::FlushAck { .. } => EntryId::START,
        };
        ShownPayload { payload: self, log: history.log(log) }
    }
}

/// The on-disk format of records, in hexadecimal: for each, key length, key, value length, value. Lengths are four
/// bytes, big-endian.
pub(super) fn encoded(records: &[Entry], names: &dyn TraceNames) -> String {
    let fields = |it: &Entry| [names.bytes_of_key(it.key()), names.bytes_of_value(it.value())];
    let sized = |bytes: Vec<u8>| (bytes.len() as u32).to_be_bytes().into_iter().chain(bytes);
    records.iter().flat_map(fields).flat_map(sized).map(|byte| format!("{byte:02x}")).collect()
}

impl Carried for ShownPayload {
    fn details(&self, _sender: NodeId, names: &dyn TraceNames) -> Value {
        let Payload { timeline, source_primary, content } = self.payload;
        match content {
            Content::Record { lsn, record } => object! { names:
                type = "wal_record", source_primary, timeline, lsn, wal_bytes = encoded(&[record], names),
            },
            Content::Backup(_) => {
                let record = |(record, lsn): (&Entry, u32)| {
                    object! { names: timeline = record.leader_epoch(), lsn, payload = encoded(&[*record], names) }
                };
                object! { names:
                    type = "base_backup", timeline, source_primary, wal_bytes = encoded(&self.log, names),
                    records = self.log.iter().zip(1..).map(record).collect::<Value>(),
                    data = Table::replay(&self.log), lsn = self.log.len(),
                }
            }
            Content::FlushAck { lsn } => {
                object! { names: type = "flush_ack", timeline, lsn }
            }
        }
    }

    fn in_words(&self, names: &dyn TraceNames) -> String {
        let timeline = self.payload.timeline;
        match self.payload.content {
            Content::Record { lsn, record } => {
                let written = names.write_called(record.key(), record.value());
                format!("{written} at LSN {lsn}, timeline {timeline}")
            }
            Content::Backup(_) => {
                format!("a full copy of {} records, timeline {timeline}", self.log.len())
            }
            Content::FlushAck { lsn } => format!("LSN {lsn} is there, timeline {timeline}"),
        }
    }
}
