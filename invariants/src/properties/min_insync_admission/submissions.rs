//! Remembers each write from its submission until it is appended or refused.

use crate::digest::Digest;
use crate::{AckLevel, Canonical, NodeId, Sink, View, WriteId};
use std::collections::BTreeSet;

/// The writes that are submitted, and neither appended nor refused.
#[derive(Clone, Debug, Default)]
pub struct Submissions {
    /// The leader's log when the last write was submitted. It is needed only for a refusal within the same operation.
    log: Option<LogBefore>,
    /// The latest `ALL_ISR` write.
    last: Option<WriteId>,
    /// Earlier `ALL_ISR` writes. Only concurrent clients have any, so other models copy nothing.
    earlier: Option<BTreeSet<WriteId>>,
}

impl Submissions {
    #[inline]
    pub(super) fn submit<V: View>(&mut self, write: WriteId, ack: AckLevel, view: &V) {
        let log_of = |leader| LogBefore { write, leader, identity: LogIdentity::of(view, leader) };
        self.log = view.leader().map(log_of);
        if ack == AckLevel::AllIsr
            && let Some(earlier) = self.last.replace(write)
        {
            self.earlier.get_or_insert_default().insert(earlier);
        }
    }

    /// Returns the leader's log before this write, unless another write has come between.
    #[inline]
    pub(super) fn refuse(&mut self, write: WriteId) -> Option<LogBefore> {
        self.remove(write);
        self.log.take().filter(|it| it.write == write)
    }

    /// Returns whether it is an `ALL_ISR` write.
    #[inline]
    pub(super) fn append(&mut self, write: WriteId) -> bool {
        // After the append of another write, the saved log can no longer be compared. If the same write was appended and
        // is then refused, the log must equal the saved one.
        self.log.take_if(|it| it.write != write);
        self.remove(write)
    }

    /// Forgets `write`, and returns whether it was an `ALL_ISR` write.
    #[inline]
    fn remove(&mut self, write: WriteId) -> bool {
        if self.last == Some(write) {
            self.last = None;
            return true;
        }
        let Some(earlier) = &mut self.earlier else { return false };
        earlier.remove(&write)
    }
}

/// The leader's log when a write was submitted.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogBefore {
    pub write: WriteId,
    pub leader: NodeId,
    identity: LogIdentity,
}

impl LogBefore {
    #[inline]
    pub(super) fn has_changed<V: View>(self, view: &V) -> bool {
        LogIdentity::of(view, self.leader) != self.identity
    }

    /// Its length then and now.
    pub(super) fn lengths<V: View>(self, view: &V) -> [usize; 2] {
        [self.identity.entries, view.log(self.leader).len()]
    }
}

/// The log length from which computing a digest would take too long.
const LONG: usize = 256;

/// A log's length and digest, which detect changes without a copy. For a long log, the model's number of rewrites
/// replaces the digest, if available.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct LogIdentity {
    entries: usize,
    digest: Digest,
}

impl LogIdentity {
    #[inline]
    fn of<V: View>(view: &V, node: NodeId) -> Self {
        let log = view.log(node);
        let mut digest = Digest::EMPTY;
        match view.log_rewrites(node) {
            Some(rewrites) if log.len() >= LONG => digest.word(rewrites),
            _ => log.encode(&mut digest),
        }
        Self { entries: log.len(), digest }
    }
}

impl Canonical for Submissions {
    fn encode(&self, _sink: &mut impl Sink) {}
}
