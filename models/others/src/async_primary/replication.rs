//! Replication from the primary (PROTOCOL.md section 5). Replicas send no messages.

use crate::async_primary::prelude::*;

impl State {
    /// Sends a message from the primary. A write keeps its original generation and replication id.
    pub(super) fn send(&mut self, to: NodeId, content: Content) {
        let source_primary = self.primary;
        let (generation, replication_id) = match content {
            Content::Entry { logged, .. } => (logged.entry.leader_epoch().0, logged.replication_id),
            Content::FullSync(image) => (self.generation, image.replication_id),
        };
        let packet = Packet { source_primary, generation, replication_id, content };
        self.hosts.send(source_primary, to, packet, || packet.shown(&self.history));
    }

    /// Sends a replica its missing writes if the backlog has them, else all data. Messages in flight are not
    /// considered, so writes may be sent twice.
    pub(super) fn synchronize(&mut self, replica: NodeId) -> Granted<()> {
        let primary = self.primary;
        self.hosts.require_up(primary)?;
        if !self.can_be_partial(replica) {
            self.replicas[replica].sync_mode = SyncMode::Full;
            let image = self.primary_image();
            let offset = image.offset;
            self.hosts.tell(|| Event::FullResyncStarted { primary, replica, offset });
            self.send(replica, Content::FullSync(image));
            return Ok(());
        }
        self.replicas[replica].sync_mode = SyncMode::Partial;
        let from_offset = self.replicas[replica].image.offset;
        let is_lacking = |logged: &&BacklogEntry| logged.offset > from_offset;
        self.hosts.tell(|| {
            let entries = self.backlog.iter().filter(is_lacking).count();
            Event::PartialResyncStarted { primary, replica, from_offset, entries }
        });
        for index in 0..self.backlog.len() {
            let logged = self.backlog[index];
            if is_lacking(&&logged) {
                self.send(replica, Content::Entry { mode: EntryMode::Partial, logged });
            }
        }
        Ok(())
    }

    /// Whether the backlog has all writes that a replica lacks. Also true for a replica ahead of the primary.
    fn can_be_partial(&self, replica: NodeId) -> bool {
        let (own, primary) = (self.image(replica), self.primary_image());
        if own.replication_id != primary.replication_id && self.has(Guard::PartialInHistory) {
            return false;
        }
        let first = self.backlog.first();
        own.offset == primary.offset
            || first.is_some_and(|first| own.offset.next() >= first.offset)
            || !self.has(Guard::PartialInBacklog)
    }

    pub(super) fn receive(&mut self, message: &Message<Packet>) {
        let Message { id, source, destination: node, payload: packet } = *message;
        if !(self.hosts.up.contains(node) && self.hosts.up.contains(source)) {
            self.hosts.tell(|| Event::MessageIgnored { message: id, node });
            return;
        }
        let stale = self.stale_reason(source, packet);
        if let Some(reason) = stale
            && self.has(Guard::FenceStale)
        {
            self.checks.note(Promise::StaleIgnored, true);
            self.hosts.tell(|| Event::MessageRejected { message: id, packet, node, reason });
            return;
        }
        let is_applied = match packet.content {
            Content::FullSync(image) => self.receive_full_sync(node, image),
            Content::Entry { mode, logged } => self.receive_entry(node, mode, logged),
        };
        if stale.is_some() {
            self.checks.note(Promise::StaleIgnored, !is_applied);
        }
    }

    /// Why a message is stale; `None` if it is current.
    pub(super) fn stale_reason(&self, source: NodeId, packet: Packet) -> Option<RejectReason> {
        if source != self.primary || packet.source_primary != self.primary {
            return Some(RejectReason::NonCurrentPrimary);
        }
        if packet.generation != self.generation {
            return Some(RejectReason::StaleGeneration);
        }
        let is_stale = packet.replication_id != self.primary_image().replication_id;
        is_stale.then_some(RejectReason::StaleReplicationId)
    }

    /// Replaces a node's data by a full sync. Returns whether it did.
    fn receive_full_sync(&mut self, node: NodeId, image: Image) -> bool {
        let is_checked = self.has(Guard::NeverBack);
        let Replica { image: own, sync_mode, .. } = &mut self.replicas[node];
        let is_older = own.replication_id == image.replication_id && own.offset > image.offset;
        if is_older {
            self.checks.note(Promise::NewerKept, is_checked);
            if is_checked {
                return false;
            }
        }
        (*own, *sync_mode) = (image, SyncMode::Full);
        let offset = image.offset;
        self.hosts.tell(|| Event::FullResyncApplied { replica: node, offset });
        true
    }

    /// Applies a write if it is the node's next one, else synchronizes the node. Returns whether it was applied.
    fn receive_entry(&mut self, node: NodeId, mode: EntryMode, logged: BacklogEntry) -> bool {
        let BacklogEntry { replication_id, offset, entry, .. } = logged;
        let own = self.image(node);
        let is_foreign = own.replication_id != replication_id && self.has(Guard::OwnHistory);
        let is_another = own.offset.next() != offset && self.has(Guard::NextOffset);
        if is_foreign || is_another {
            let (replica, replica_offset, received_offset) = (node, own.offset, offset);
            self.hosts.tell(|| Event::GapDetected { replica, replica_offset, received_offset });
            // Fails if the primary is down, which is possible only for a stale message.
            let _ = self.synchronize(node);
            return false;
        }
        self.apply_write(node, logged);
        if mode == EntryMode::Stream {
            self.replicas[node].sync_mode = SyncMode::Streaming;
        }
        self.hosts.tell(|| Event::ReplicaApplied { replica: node, offset, mode, entry });
        true
    }

    /// Reachable replicas at another offset or history than the primary, with no message in flight to them. A real
    /// primary would learn this from periodic acknowledgements.
    pub(super) fn lagging(&self) -> impl Iterator<Item = NodeId> {
        let is_watched = self.has(Guard::CatchUpAgain) && self.hosts.up.contains(self.primary);
        let candidates = if is_watched { self.hosts.all } else { NodeSet::EMPTY };
        candidates.iter().filter(|&node| {
            node != self.primary
                && self.hosts.up.contains(node)
                && !self.image(node).is_at(self.primary_image())
                && !self.hosts.network.is_cut(self.primary, node)
                && !self.hosts.network.messages().any(|(_, message)| message.destination == node)
        })
    }

    /// Synchronizes each lagging replica.
    pub(super) fn catch_up_again(&mut self) {
        if !self.has(Guard::CatchUpAgain) {
            return;
        }
        for node in self.hosts.all.iter() {
            if self.lagging().any(|lagging| lagging == node) {
                // This cannot fail: replicas lag only if the primary is up.
                let _ = self.synchronize(node);
            }
        }
    }
}
