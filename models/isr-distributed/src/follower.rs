//! A follower: it fetches, and makes its log a prefix of the leader's.

use crate::broker::{Io, Replica};
use crate::log::{Log, Offset, Snapshot};
use crate::messages::{Fetch, Message, Records, Reply, Round};
use highwater_nodes::Id;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Follower {
    leader: Id,
    /// The latest round that this leader has told of.
    round: Round,
}

impl Follower {
    pub(crate) fn new(leader: Id, replica: &Replica, io: &mut Io) -> Self {
        let follower = Self { leader, round: 0 };
        follower.fetch(replica, io);
        follower
    }

    pub(crate) fn fetch(&self, replica: &Replica, io: &mut Io) {
        let fetch = Fetch {
            leader_epoch: replica.partition.leader_epoch,
            broker_epoch: replica.broker_epoch,
            end: replica.log.end(),
            round: self.round,
        };
        io.send(self.leader, Message::Fetch(fetch));
    }

    pub(crate) fn on_records(
        &mut self,
        reply: Reply,
        new: Records,
        replica: &mut Replica,
        io: &mut Io,
    ) {
        if !is_current(reply, replica, io) {
            return;
        }
        let has_news = !new.records.is_empty() || new.round > self.round;
        self.round = self.round.max(new.round);
        replica.log.records.extend(new.records);
        // A new leader may not know yet all that its predecessor has committed.
        let known = if io.config().keep_hw { replica.high_watermark } else { replica.log.start() };
        replica.high_watermark = known.max(new.high_watermark.min(replica.log.end().offset));
        if has_news {
            replica.save(io);
            self.fetch(replica, io);
        }
    }

    /// The leader lacks the last record. The logs may agree up to `keep`; the next fetch finds out.
    pub(crate) fn on_diverged(
        &self,
        reply: Reply,
        keep: Offset,
        replica: &mut Replica,
        io: &mut Io,
    ) {
        if is_current(reply, replica, io) {
            replica.log.truncate(keep);
            self.after_truncation(replica, io);
        }
    }

    /// The leader no longer has the records that follow this log, or its common part.
    pub(crate) fn on_snapshot(
        &self,
        reply: Reply,
        snapshot: Snapshot,
        replica: &mut Replica,
        io: &mut Io,
    ) {
        if is_current(reply, replica, io) {
            replica.log = Log { snapshot, records: Vec::new() };
            replica.high_watermark = replica.high_watermark.max(snapshot.end.offset);
            self.after_truncation(replica, io);
        }
    }

    /// A removed record may be of a later epoch than the committed one that replaces it. If it came back, this log would
    /// seem to be the longest.
    fn after_truncation(&self, replica: &Replica, io: &mut Io) {
        replica.save(io);
        if io.config().sync_truncation {
            io.sync();
        }
        self.fetch(replica, io);
    }
}

/// Whether an answer is from this epoch's leader, and for the log as it is. Then late ones and copies do no harm.
fn is_current(reply: Reply, replica: &Replica, io: &Io) -> bool {
    let rules = io.config();
    (reply.leader_epoch == replica.partition.leader_epoch || !rules.fence_old_leaders)
        && (reply.after == replica.log.end() || !rules.match_answers)
}
