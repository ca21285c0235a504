//! The terms on which a trace is judged: what it does not log, and what its protocol does not promise.

use crate::gaps::Gaps;
use crate::line::{Header, Line};
use highwater_invariants::{
    Entry, Evidence, Fact, InvariantId, KeyId, LeaderEpoch, PropertyId, ReadLevel, Selection,
    ValueId,
};
use highwater_ticks::read_level_named;

/// The waivers that give up only a part of an invariant, with the names that they have for nodes.
pub(super) const PARTS: [&str; 3] = [CATCH_UP, FOLLOWER_HW, FRESH_READS];
pub(super) const CATCH_UP: &str = "catch-up";
pub(super) const FOLLOWER_HW: &str = "follower-hw";
const FRESH_READS: &str = "fresh-reads";

#[derive(Clone, Debug, Default)]
pub(crate) struct Terms {
    /// Whether no HW is logged. A record then counts as committed when it is acknowledged, or read with enough copies.
    pub lacks_hw: bool,
    /// Whether no client's write is logged, so that nothing could explain a read.
    lacks_writes: bool,
    /// Whether a read is weak or has no value, so that its check needs the log of its node.
    pub has_reads_of_logs: bool,
    pub gaps: Gaps,
    /// The names of invariants, and of [`PARTS`].
    pub waivers: Vec<&'static str>,
}

impl Terms {
    /// The terms of a whole trace, without waivers.
    pub(crate) fn of<'l>(
        header: &Header,
        lines: &(impl Iterator<Item = &'l Line> + Clone),
    ) -> Self {
        let has = |is_meant: fn(&Line) -> bool| lines.clone().any(is_meant);
        let lacks_writes = !has(|line| matches!(line, Line::Write { .. }));
        // If no write has succeeded, the HW may just not have moved yet.
        let lacks_hw = !header.tells_commits
            && !has(|line| matches!(line, Line::Hw { .. } | Line::Commit { .. }))
            && (lacks_writes && header.model.is_none()
                || has(|line| matches!(line, Line::Ack { accepted: true, .. })));
        let has_reads_of_logs = has(|line| match line {
            Line::Read { level, value, .. } => {
                value.is_none() || read_level_named(level) != Some(ReadLevel::Linearizable)
            }
            _ => false,
        });
        Self { lacks_hw, lacks_writes, has_reads_of_logs, ..Self::default() }
    }

    pub(crate) fn waives(&self, name: &str) -> bool {
        self.waivers.contains(&name)
    }

    /// Whether an invariant is given up. In a trace, only reads test `client-linearizability`.
    pub(crate) fn excepts(&self, invariant: PropertyId) -> bool {
        self.waives(invariant.name())
            || invariant == InvariantId::ClientLinearizability && self.waives(FRESH_READS)
    }

    /// The invariants of `selection` for which the trace has the lines.
    pub(crate) fn testable(&self, selection: Selection) -> Selection {
        let lacking = [
            (self.lacks_hw, InvariantId::HwMonotonicity),
            (self.lacks_writes, InvariantId::ClientLinearizability),
        ];
        let lacking =
            lacking.into_iter().filter_map(|(lacks, invariant)| lacks.then_some(invariant));
        lacking.fold(selection, Selection::without)
    }

    /// A record as the checks compare it. Without `epoch-order`, it may have another epoch at each node.
    pub(crate) fn entry(&self, epoch: u32, (key, value): (KeyId, ValueId)) -> Entry {
        let has_epoch = !self.excepts(InvariantId::EpochOrder);
        Entry::new(LeaderEpoch(if has_epoch { epoch } else { 0 }), key, value)
    }

    /// The sentence that follows evidence which a correct protocol can show too.
    pub(crate) fn hint(&self, evidence: &Evidence) -> Option<&'static str> {
        let entries = evidence.facts().iter().filter_map(|(_, fact)| match *fact {
            Fact::Entry(entry) => entry,
            _ => None,
        });
        let differ_only_in_epoch = matches!(entries.collect::<Vec<_>>()[..], [one, other]
            if (one.key(), one.value()) == (other.key(), other.value())
                && one.leader_epoch() != other.leader_epoch());
        Some(match evidence.kind() {
            "hw-advanced-below-min-insync" => {
                "This assumes that a small ISR holds back the HW, as Kafka does only since KIP-966. If yours need not, \
                 add `--except committed-on-min-insync`"
            }
            "applied-hw-decreased" if !self.waives(FOLLOWER_HW) => {
                "If a follower may learn a lower HW from a new leader, as in Kafka, add `--except follower-hw`"
            }
            "read-not-linearizable" => {
                "This assumes that a read takes effect at its line. If reads may lag, add `--except fresh-reads`"
            }
            kind if kind == "epoch-decreased-in-log" || differ_only_in_epoch => {
                "If a new leader stores records under its own epoch, as in Paxos, add `--except epoch-order`"
            }
            _ => return None,
        })
    }
}
