//! The identity of a state: everything that its future depends on.
//!
//! It omits the clock, message ids and how a node last joined the stream. Histories and writes are numbered in order of
//! first appearance, because only their equality matters: no operation reuses an old number. Messages are grouped by
//! receiver, because the order between receivers has no effect: replicas send nothing, and the primary receives
//! nothing.

use crate::async_primary::prelude::*;
use smallvec::SmallVec;
use std::hash::Hasher;

impl Identity for State {
    fn identify(&self, words: &mut Words) {
        self.identify_renamed(&Renaming::identity(self.settings.nodes), words);
    }
}

/// Numbers ids in order of first appearance, from 1; 0 means none.
#[derive(Default)]
struct Numbering(SmallVec<u32, 16>);

impl Numbering {
    fn place(&mut self, number: u32) -> u16 {
        let known = self.0.iter().position(|&other| other == number);
        let place = known.unwrap_or_else(|| {
            self.0.push(number);
            self.0.len() - 1
        });
        place as u16 + 1
    }
}

/// Encodes a state with renamed nodes.
struct Encoder<'a> {
    words: &'a mut Words,
    renaming: &'a Renaming,
    history: &'a History<Entry>,
    histories: Numbering,
    writes: Numbering,
}

impl State {
    /// Writes the identity of the state with renamed nodes.
    pub(super) fn identify_renamed(&self, renaming: &Renaming, words: &mut Words) {
        let (histories, writes) = (Numbering::default(), Numbering::default());
        let history = &self.history;
        let mut encoder = Encoder { words, renaming, history, histories, writes };
        encoder.node(self.primary);
        encoder.words.write_u8(u8::from(self.hosts.limit.is_some()));
        for node in renaming.in_new_order() {
            let Replica { image, durable, .. } = &self.replicas[node];
            let cut = renaming.set(self.hosts.network.cut_from(node));
            encoder.words.write_u16(cut.bits());
            encoder.words.write_u8(u8::from(self.hosts.up.contains(node)));
            encoder.image(*image);
            encoder.image(*durable);
            encoder.words.write_u16(self.in_flight_to(node) as u16);
            let messages = self.hosts.network.messages();
            for (due, message) in messages.filter(|(_, message)| message.destination == node) {
                encoder.words.write_u32(due.since(self.hosts.now()) as u32);
                self.identify_message(message, &mut encoder);
            }
        }
        encoder.words.write_u16(self.backlog.len() as u16);
        for logged in &self.backlog {
            encoder.logged(logged);
        }
    }

    fn identify_message(&self, message: &Message<Packet>, encoder: &mut Encoder<'_>) {
        let Message { source, payload: packet, .. } = *message;
        let is_present = packet.generation == self.generation;
        // Generations only grow, so this message will be rejected whatever its content.
        if self.has(Guard::FenceStale) && !(is_present && source == self.primary) {
            return encoder.words.write_u8(0);
        }
        let is_full = matches!(packet.content, Content::FullSync(_));
        encoder.words.write_u8(1 + u8::from(is_present) + 2 * u8::from(is_full));
        encoder.node(source);
        match packet.content {
            Content::Entry { logged, .. } => encoder.logged(&logged),
            Content::FullSync(image) => encoder.image(image),
        }
    }
}

impl Encoder<'_> {
    fn node(&mut self, node: NodeId) {
        self.words.write_u8(self.renaming.node(node).index() as u8);
    }

    fn history_id(&mut self, id: ReplicationId) {
        let place = self.histories.place(id.0);
        self.words.write_u16(place);
    }

    fn write(&mut self, write: Option<WriteId>) {
        let place = write.map_or(0, |write| self.writes.place(write.0));
        self.words.write_u16(place);
    }

    fn image(&mut self, image: Image) {
        let Image { log, offset, replication_id, is_whole } = image;
        self.words.write_u32(offset.0);
        self.history_id(replication_id);
        self.write(self.history.get(log).write());
        self.words.write_u8(u8::from(is_whole));
        for (key, value) in self.history.data(log).iter() {
            self.words.write_u16(key.0 + 1);
            // Values are distinct, and a value's index is the number of its write.
            self.write(Some(WriteId(value.index() as u32)));
        }
        self.words.write_u16(0);
    }

    fn logged(&mut self, logged: &BacklogEntry) {
        let BacklogEntry { replication_id, offset, entry, after } = *logged;
        self.words.write_u32(offset.0);
        self.history_id(replication_id);
        self.write(entry.write());
        self.write(after);
        self.words.write_u16(entry.key().0);
    }
}
