//! The contents of replication messages.

use crate::async_primary::prelude::*;

/// The reason for sending a write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryMode {
    /// The primary has just written it.
    Stream,
    /// A replica lacked it, so it is resent from the backlog.
    Partial,
}

/// The content of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Packet {
    /// The primary that sent it.
    pub source_primary: NodeId,
    /// The generation in which the write or the copy was made.
    pub generation: u32,
    pub replication_id: ReplicationId,
    pub content: Content,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Content {
    /// One write.
    Entry { mode: EntryMode, logged: BacklogEntry },
    /// A copy of all data.
    FullSync(Image),
}

impl Packet {
    /// The kind of message.
    pub const fn kind(&self) -> &'static str {
        match self.content {
            Content::Entry { .. } => "entry",
            Content::FullSync(_) => "full_sync",
        }
    }

    /// The offset that a replica has after applying it.
    const fn offset(&self) -> Offset {
        match self.content {
            Content::Entry { logged, .. } => logged.offset,
            Content::FullSync(image) => image.offset,
        }
    }

    /// The complete content, for traces.
    pub fn shown(self, history: &History<Entry>) -> ShownPacket {
        let data = match self.content {
            Content::Entry { .. } => Table::default(),
            Content::FullSync(image) => history.data(image.log),
        };
        ShownPacket { packet: self, data }
    }
}

/// A message with its complete content, for traces.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownPacket {
    packet: Packet,
    /// The data of a full sync; otherwise empty.
    data: Table,
}

impl Carried for ShownPacket {
    fn details(&self, _sender: NodeId, names: &dyn TraceNames) -> Value {
        let Packet { source_primary, generation, replication_id, content } = self.packet;
        let mut details = object! { names:
            type = self.packet.kind(), source_primary, generation, replication_id, offset = self.packet.offset(),
        };
        match content {
            Content::Entry { mode, logged: BacklogEntry { entry, .. } } => {
                details["mode"] = json!(mode);
                details["key"] = names.key(entry.key());
                details["value"] = names.value(entry.value());
            }
            Content::FullSync(_) => details["data"] = names.table(&self.data),
        }
        details
    }

    fn in_words(&self, names: &dyn TraceNames) -> String {
        let what = match self.packet.content {
            Content::Entry { logged: BacklogEntry { entry, .. }, .. } => {
                names.write_called(entry.key(), entry.value())
            }
            Content::FullSync(_) => "all data".into(),
        };
        format!("{what} at offset {} of {}", self.packet.offset(), self.packet.replication_id)
    }
}
