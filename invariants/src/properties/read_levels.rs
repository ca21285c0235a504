//! `read-levels`: what each read level returns, and when it may be refused (section 6 of the chapter).

use crate::invariant::{Finding, Invariant};
use crate::vocabulary::protocol::{
    Clause, ProtocolView, Reply, Request, Step, has_min_insync, known_high_watermark,
};
use crate::vocabulary::{Event, Evidence, Fact, KeyId, NodeId, ReadLevel};
use highwater_types::canonical::{Canonical, Sink};

/// Each read is served exactly if its level allows it, and returns the data of that level.
///
/// The returned values protect data, and the duty to serve protects availability. The duty to refuse without a lease
/// is only the chapter's rule: in `isr`, a deposed leader knows at once that it is deposed.
#[derive(Debug)]
pub struct ReadLevels;

/// The invariant's own record of the leader's lease.
#[derive(Clone, Debug, Default)]
pub struct Lease {
    /// Ticks since the start, the last election, or the last refresh with `min.insync.replicas` members. It stops
    /// growing once the lease has expired.
    age_ticks: i64,
    renewed_at: u64,
}

impl Canonical for Lease {
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(self.age_ticks as u64);
    }
}

impl Invariant for ReadLevels {
    type Ghost = Lease;
    const NAME: &'static str = "read-levels";
    const STATEMENT: &'static str = "a LOCAL or LEADER read returns the key's last value in the whole log of its live \
        node; a LINEARIZABLE read is served exactly if the leader has no entry above the HW, a valid lease and \
        |ISR| >= min.insync (protects data and availability)";

    #[inline(always)]
    fn check_step<V: ProtocolView>(
        lease: &mut Lease,
        step: Step,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let renewed = Lease { age_ticks: 0, renewed_at: view.now_ticks() };
        match step {
            Step::Refreshed if has_min_insync(view) => *lease = renewed,
            Step::Event(Event::Elected { .. }) => *lease = renewed,
            Step::Event(Event::Ticked) if lease.is_valid(view) => {
                lease.age_ticks = (view.now_ticks() - lease.renewed_at) as i64;
            }
            Step::Answered(Request::Read(key, level, named), reply) => {
                *tested += 1;
                let is_misdirected = named.is_some() && level != ReadLevel::Local;
                let read =
                    Read { key, level, node: named.unwrap_or(view.elected()), is_misdirected };
                return read.check(reply, lease, view);
            }
            Step::Answered(Request::LeaseRead(key, node), reply) => {
                *tested += 1;
                let is_misdirected = node != view.elected() && view.follows(Clause::LeaseOwner);
                let read = Read { key, level: ReadLevel::Linearizable, node, is_misdirected };
                return read.check(reply, lease, view);
            }
            _ => {}
        }
        Ok(())
    }
}

impl Lease {
    #[inline]
    fn is_valid(&self, view: &impl ProtocolView) -> bool {
        self.age_ticks <= view.timing().lease_ticks
    }
}

struct Read {
    key: KeyId,
    level: ReadLevel,
    /// The node that must answer.
    node: NodeId,
    /// Whether it names a node that its level does not allow.
    is_misdirected: bool,
}

impl Read {
    /// If the read must be refused: the kind and the sentence of the violation that an answer would be.
    fn obstacle(
        &self,
        lease: &Lease,
        view: &impl ProtocolView,
    ) -> Option<(&'static str, &'static str)> {
        Some(if self.is_misdirected {
            ("misdirected-read-served", "a read that must not name {node} was served")
        } else if !view.alive().contains(self.node) {
            ("served-while-down", "a read at {node} was served, although {node} is down")
        } else if self.level != ReadLevel::Local && view.live_leader().is_none() {
            (
                "served-without-leader",
                "{node} served a read of the leader's data, although no leader serves",
            )
        } else if self.level != ReadLevel::Linearizable {
            return None;
        } else if view.follows(Clause::ReadCommitted) && !self.is_sure_of_high_watermark(view) {
            (
                "served-before-commit",
                "{node} served a LINEARIZABLE read, but first had to commit more of its log",
            )
        } else if !lease.is_valid(view) {
            (
                "served-without-lease",
                "{node} served a LINEARIZABLE read after its lease had expired",
            )
        } else if !has_min_insync(view) {
            (
                "served-below-min-insync",
                "{node} served a LINEARIZABLE read with the ISR {isr}, below min.insync.replicas",
            )
        } else {
            return None;
        })
    }

    fn is_sure_of_high_watermark(&self, view: &impl ProtocolView) -> bool {
        let known = known_high_watermark(view, self.node);
        if view.follows(Clause::OwnEpochReads) {
            return view
                .entry(self.node, known)
                .is_some_and(|it| it.leader_epoch() == view.leader_epoch());
        }
        view.log_end_offset(self.node) <= known || !view.follows(Clause::SettledReads)
    }

    #[inline(never)]
    fn check(&self, reply: Reply, lease: &Lease, view: &impl ProtocolView) -> Result<(), Finding> {
        let Self { key, level, node, .. } = *self;
        let evidence = |(kind, sentence)| {
            Evidence::new(kind, sentence)
                .with("node", Fact::Node(node))
                .with("isr", Fact::Nodes(view.isr()))
        };
        let is_linearizable = level == ReadLevel::Linearizable;
        let (server, value, offset) = match (reply, self.obstacle(lease, view)) {
            (Reply::Read(server, value, offset), None) => (server, value, offset),
            (Reply::Read(..), Some(obstacle)) => return Err(evidence(obstacle).into()),
            (_, Some(_)) => return Ok(()),
            (_, None) => {
                let sentence = if is_linearizable {
                    "{node} refused a LINEARIZABLE read, although it knows the HW, has a lease, and the ISR {isr} meets min.insync.replicas"
                } else {
                    "{node} is up, but refused a read of its own log"
                };
                return Err(evidence(("refused-without-reason", sentence)).into());
            }
        };
        let end = if is_linearizable {
            known_high_watermark(view, node)
        } else {
            view.log_end_offset(node)
        };
        // `committed-data-replay` checks both tables against the log.
        let reads_committed = is_linearizable && view.follows(Clause::ReadCommitted);
        let data = if reads_committed { view.committed_data(node) } else { view.data(node) };
        let expected = data.and_then(|data| data.get(key));
        if (server, value, offset) == (node, expected, end) {
            return Ok(());
        }
        let sentence = "a read of {key} returned {value} from {server}, through offset {offset}; but {node} has {expected}, through offset {end}";
        Err(Evidence::new("wrong-answer", sentence)
            .with("key", Fact::Key(key))
            .with("value", Fact::Value(value))
            .with("server", Fact::Node(server))
            .with("offset", Fact::Offset(offset))
            .with("node", Fact::Node(node))
            .with("expected", Fact::Value(expected))
            .with("end", Fact::Offset(end))
            .into())
    }
}
