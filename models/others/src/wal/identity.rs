//! The identity of a state: everything that its future depends on.
//!
//! It omits the clock (due times are relative), message ids, and sync modes, which affect no other state.

use crate::wal::prelude::*;

impl Identity for WalGroup {
    fn identify(&self, words: &mut Words) {
        let Self { primary, timeline, synchronous, hosts, retained, waiting, .. } = self;
        words.word(
            (primary.index() as u64) << 48
                | u64::from(synchronous.bits()) << 32
                | u64::from(hosts.up.bits()) << 16
                | u64::from(self.hosts.limit.is_some()),
        );
        words.word(timeline.0.into());
        let cut = hosts.all.iter().map(|node| u64::from(hosts.network.cut_from(node).bits()));
        words.word(cut.fold(0, |all, cut| all << 8 | cut));
        for WalNode { timeline, log, durable, .. } in self.nodes.iter() {
            words.word(timeline.0.into());
            self.identify_log(*log, words);
            self.identify_log(*durable, words);
        }
        words.word(retained.len() as u64);
        for (lsn, record) in retained {
            words.word(lsn.0.into());
            words.entry(*record);
        }
        words.word(waiting.len() as u64);
        for Waiting { lsn, record, acks, .. } in waiting {
            words.word(u64::from(lsn.0) << 16 | u64::from(acks.bits()));
            words.entry(*record);
        }
        self.identify_messages(words);
        self.promises.identify(words);
    }
}

impl WalGroup {
    fn identify_log(&self, log: EntryId, words: &mut Words) {
        words.word(self.history.last_index(log).into());
        for record in self.history.read(log) {
            words.entry(*record);
        }
    }

    fn identify_messages(&self, words: &mut Words) {
        words.word(self.hosts.network.in_flight() as u64);
        for (due, message) in self.hosts.network.messages() {
            let Payload { timeline, source_primary, content } = message.payload;
            let nodes = [message.source, message.destination, source_primary];
            let nodes = nodes.iter().fold(0, |all, node| all << 8 | node.index() as u64);
            words.word(due.since(self.now()) << 32 | nodes);
            let (kind, lsn) = match content {
                Content::Record { lsn, .. } => (1, lsn.0),
                Content::Backup(_) => (2, 0),
                Content::FlushAck { lsn } => (3, lsn.0),
            };
            words.word(u64::from(timeline.0) << 32 | kind);
            words.word(lsn.into());
            match content {
                Content::Record { record, .. } => words.entry(record),
                Content::Backup(log) => self.identify_log(log, words),
                Content::FlushAck { .. } => {}
            }
        }
    }
}

impl Promises {
    /// Writes the ghost state that later checks depend on.
    fn identify(&self, words: &mut Words) {
        let flags = [
            self.was_refused_while_healthy,
            self.lost_leader_write,
            self.lost_quorum_write,
            self.has_read,
            self.has_stale_read,
        ];
        let flags = flags.iter().fold(0, |all, &flag| all << 1 | u64::from(flag));
        let (accepted, missed) = (self.accepted.len() as u64, u64::from(self.missed.bits()));
        words.word(accepted << 32 | missed << 16 | flags);
        for write in &self.accepted {
            words.word(u64::from(write.lsn.0) << 1 | u64::from(write.is_quorum));
            words.entry(write.record);
        }
    }
}
