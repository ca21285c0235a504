//! `committed-prefix-agreement`: replicas agree on committed entries.

use crate::InvariantId;
use crate::invariant::{Finding, Invariant};
use crate::ledger::{Ledger, LogChange};
use crate::vocabulary::{
    Entry, Event, Evidence, Fact, MAX_NODE_IDS, NodeId, NodeSet, Offset, View, entry_at,
    first_difference,
};
use highwater_types::canonical::{Canonical, Sink};

/// Up to the high watermark, any two live ISR members have the same entry at every offset that both logs reach. Any two
/// live replicas agree on the entries that both have applied. The live leader's log contains the whole committed
/// history.
///
/// A live, isolated, deposed leader can legitimately have uncommitted entries below the group's high watermark. So
/// replicas outside the ISR must agree only on applied entries.
#[derive(Debug)]
pub struct CommittedPrefixAgreement;

/// The length of each node's verified common prefix with the committed history.
#[derive(Clone, Copy, Debug, Default)]
pub struct Compared([u32; MAX_NODE_IDS]);

/// Empty, because this is only a cache: it follows from the logs.
impl Canonical for Compared {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Compared {
    /// Compares new entries with the committed history. If each replica has its required prefix of that history, all
    /// replicas agree: returns the number of checks that [`compare_all`] would count. Otherwise returns `None`,
    /// although the replicas may still agree.
    #[inline]
    fn all_have_history<V: View>(&mut self, ledger: &Ledger, view: &V) -> Option<u64> {
        for node in ledger.changed().iter() {
            if let LogChange::Rewritten { from } = ledger.replica(node).log_change() {
                self.0[node.index()] = self.0[node.index()].min(from as u32);
            }
        }
        let (history, committed) = (ledger.history(), view.high_watermark().entries());
        let (isr, leader) = (view.isr(), view.leader());
        // Counts the nodes that have entries to compare, and the pairs of such nodes.
        let (mut members, mut appliers, mut checks, mut pairs_of_appliers) = (0, 0, 0, 0);
        let mut applied_matters = view.alive() != view.live_isr();
        for node in view.alive().iter() {
            let (log, applied) = (view.log(node), view.applied_high_watermark(node).entries());
            applied_matters |= applied > committed;
            let mut needed = applied.min(log.len());
            if needed > 0 {
                pairs_of_appliers += appliers;
                appliers += 1;
            }
            if isr.contains(node) && committed.min(log.len()) > 0 {
                needed = needed.max(committed.min(log.len()));
                checks += members;
                members += 1;
            }
            if leader == Some(node) && !history.is_empty() {
                needed = needed.max(history.len());
                checks += 1;
            }
            let known = &mut self.0[node.index()];
            while (*known as usize) < needed {
                if log.get(*known as usize)? != history.get(*known as usize)? {
                    return None;
                }
                *known += 1;
            }
        }
        Some(checks + if applied_matters { pairs_of_appliers } else { 0 })
    }
}

impl Invariant for CommittedPrefixAgreement {
    type Ghost = Compared;
    const NAME: &'static str = InvariantId::CommittedPrefixAgreement.name();
    const STATEMENT: &'static str = InvariantId::CommittedPrefixAgreement.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        ghost: &mut Compared,
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        if V::IS_DISTRIBUTED {
            check_claims(ledger, view)?;
        }
        let Some(checks) = ghost.all_have_history(ledger, view) else {
            compare_all(ledger, view, tested)?;
            return if V::IS_DISTRIBUTED { compare_with_history(ledger, view) } else { Ok(()) };
        };
        *tested += checks;
        Ok(())
    }
}

/// A node may learn of a commit before it has the entry, but only if some node has had both.
#[inline]
fn check_claims<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    let is_wrong = |&node: &NodeId| view.claimed_high_watermark(node) > view.high_watermark();
    let Some(node) = ledger.changed().iter().find(is_wrong) else { return Ok(()) };
    Err(Evidence::new(
        "committed-beyond-log",
        "{node} claims that offset {claimed} is committed, but its log ends at {end}, and HW is {hw}",
    )
    .with("node", Fact::Node(node))
    .with("claimed", Fact::Offset(view.claimed_high_watermark(node)))
    .with("end", Fact::Offset(view.log_end_offset(node)))
    .with("hw", Fact::Offset(view.high_watermark()))
    .into())
}

/// Compares the logs in full.
#[inline(never)]
fn compare_all<V: View>(ledger: &Ledger, view: &V, tested: &mut u64) -> Result<(), Finding> {
    if !ledger.history().is_empty()
        && let Some(leader) = view.live_leader()
    {
        *tested += 1;
        if !ledger.is_history_in(view.log(leader)) {
            return Err(leader_lacks_history(ledger, view.log(leader), leader).into());
        }
    }
    let high_watermark = view.high_watermark();
    let committed = |node| through(high_watermark, view.log(node));
    if !agree(view.live_isr(), committed, tested) {
        let words = isr_members_disagree(high_watermark);
        return Err(disagreement(view.live_isr(), committed, words).into());
    }
    let is_part_of_that = view.alive() == view.live_isr()
        && view.alive().iter().all(|node| view.applied_high_watermark(node) <= high_watermark);
    if is_part_of_that {
        return Ok(());
    }
    let applied = |node| through(view.applied_high_watermark(node), view.log(node));
    if !agree(view.alive(), applied, tested) {
        let words = replicas_disagree(high_watermark);
        return Err(disagreement(view.alive(), applied, words).into());
    }
    Ok(())
}

/// Compares applied entries with the committed history: all nodes that applied it before may have crashed since.
#[cold]
fn compare_with_history<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    for node in view.alive().iter() {
        let applied = through(view.applied_high_watermark(node), view.log(node));
        if let Some(offset) = first_difference(applied, ledger.history()) {
            return Err(Evidence::new(
                "committed-again",
                "{node} takes {found} at offset {@offset} for committed, but {committed} was committed there",
            )
            .with("node", Fact::Node(node))
            .with("offset", Fact::Offset(offset))
            .with("found", Fact::Entry(entry_at(applied, offset)))
            .with("committed", Fact::Entry(entry_at(ledger.history(), offset)))
            .into());
        }
    }
    Ok(())
}

/// The entries of `log` up to `offset`, or up to its end.
#[inline]
fn through(offset: Offset, log: &[Entry]) -> &[Entry] {
    &log[..offset.entries().min(log.len())]
}

/// Whether any two of `nodes` have the same entries, up to the end of the shorter log.
///
/// It suffices to compare each log with the longest one so far, because all earlier logs are prefixes of that one.
#[inline]
fn agree<'v>(nodes: NodeSet, held: impl Fn(NodeId) -> &'v [Entry], tested: &mut u64) -> bool {
    let (mut longest, mut holders): (&[Entry], u64) = (&[], 0);
    for node in nodes.iter() {
        let entries = held(node);
        if first_difference(longest, entries).is_some() {
            *tested += 1;
            return false;
        }
        *tested += if entries.is_empty() { 0 } else { holders };
        holders += u64::from(!entries.is_empty());
        if entries.len() > longest.len() {
            longest = entries;
        }
    }
    true
}

/// The first two of `nodes` that disagree.
#[cold]
fn disagreement<'v>(
    nodes: NodeSet,
    held: impl Fn(NodeId) -> &'v [Entry],
    words: Evidence,
) -> Evidence {
    let pairs = nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b)));
    let mut found = pairs.filter_map(|(a, b)| Some((a, b, first_difference(held(a), held(b))?)));
    let Some((a, b, offset)) = found.next() else { return words };
    words
        .with("a", Fact::Node(a))
        .with("b", Fact::Node(b))
        .with("offset", Fact::Offset(offset))
        .with("entry_a", Fact::Entry(entry_at(held(a), offset)))
        .with("entry_b", Fact::Entry(entry_at(held(b), offset)))
}

#[cold]
fn isr_members_disagree(high_watermark: Offset) -> Evidence {
    Evidence::new(
        "isr-members-disagree",
        "{a} and {b} are both in the ISR and HW is {hw}, but at offset {@offset} {a} has {entry_a} and {b} has {entry_b}",
    )
    .with("hw", Fact::Offset(high_watermark))
}

#[cold]
fn replicas_disagree(high_watermark: Offset) -> Evidence {
    Evidence::new(
        "applied-prefixes-disagree",
        "{a} and {b} have both applied offset {@offset} as committed (HW is {hw}), but {a} has {entry_a} there and {b} has {entry_b}",
    )
    .with("hw", Fact::Offset(high_watermark))
}

#[cold]
fn leader_lacks_history(ledger: &Ledger, log: &[Entry], leader: NodeId) -> Evidence {
    let history = ledger.history();
    let offset = first_difference(history, log).unwrap_or(Offset(log.len() as u32 + 1));
    let entry = |log: &[Entry]| Fact::Entry(entry_at(log, offset));
    let (kind, sentence) = if offset.entries() > log.len() {
        (
            "leader-lacks-committed-entry",
            "{committed} was committed at offset {@offset}, but the log of the live leader {leader} ends at {end}",
        )
    } else {
        (
            "leader-replaced-committed-entry",
            "{committed} was committed at offset {@offset}, but the live leader {leader} has {found} there",
        )
    };
    Evidence::new(kind, sentence)
        .with("leader", Fact::Node(leader))
        .with("offset", Fact::Offset(offset))
        .with("committed", entry(history))
        .with("found", entry(log))
        .with("end", Fact::Offset(Offset(log.len() as u32)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Dice, Partition, Run, entry, nodes};

    const LOG: [Entry; 3] = [entry(1, 0, 0), entry(1, 0, 1), entry(1, 0, 2)];
    const OTHER: Entry = entry(2, 0, 7);

    fn committed(offset: u32) -> Run {
        Run::new(InvariantId::CommittedPrefixAgreement, Partition::with_log(&LOG, offset))
    }

    #[test]
    fn isr_members_must_agree_through_hw() {
        let mut run = committed(2);
        run.partition.set_log(2, &[LOG[0], OTHER, LOG[2]]);
        run.partition.apply(2, 0);
        run.check();
        run.assert_violated(
            "isr-members-disagree",
            "node-1 and node-3 are both in the ISR and HW is 2, but at offset 2 node-1 has k0=v1 of epoch 1 and node-3 has k0=v7 of epoch 2",
        );
    }

    #[test]
    fn all_replicas_must_agree_on_applied_entries() {
        let mut run = committed(2);
        run.partition.set_isr(nodes([0]));
        run.partition.set_log(1, &[LOG[0], OTHER]);
        run.partition.apply(1, 2);
        run.check();
        run.assert_violated(
            "applied-prefixes-disagree",
            "node-1 and node-2 have both applied offset 2 as committed (HW is 2), but node-1 has k0=v1 of epoch 1 there and node-2 has k0=v7 of epoch 2",
        );
    }

    #[test]
    fn applied_uncommitted_entries_are_compared() {
        let mut run = committed(0);
        run.partition.set_isr(nodes([0]));
        run.partition.set_log(1, &[OTHER]);
        run.partition.apply(0, 1);
        run.partition.apply(1, 1);
        run.check();
        run.assert_violated(
            "applied-prefixes-disagree",
            "node-1 and node-2 have both applied offset 1 as committed (HW is 0), but node-1 has k0=v0 of epoch 1 there and node-2 has k0=v7 of epoch 2",
        );
    }

    #[test]
    fn isr_members_must_agree_on_entries_applied_beyond_hw() {
        for appliers in [2, 3] {
            let mut run = committed(1);
            run.partition.set_log(1, &[LOG[0], OTHER]);
            (0..appliers).for_each(|index| run.partition.apply(index, 2));
            run.check();
            run.assert_violated(
                "applied-prefixes-disagree",
                "node-1 and node-2 have both applied offset 2 as committed (HW is 1), but node-1 has k0=v1 of epoch 1 there and node-2 has k0=v7 of epoch 2",
            );
        }
    }

    #[test]
    fn the_live_leader_must_have_every_committed_entry() {
        let mut run = committed(2);
        run.partition.set_log(1, &LOG[..1]);
        run.partition.elect(1);
        run.check();
        run.assert_violated(
            "leader-lacks-committed-entry",
            "k0=v1 of epoch 1 was committed at offset 2, but the log of the live leader node-2 ends at 1",
        );
    }

    #[test]
    fn the_live_leader_must_not_replace_committed_entries() {
        let mut run = committed(2);
        run.partition.set_isr(nodes([1]));
        run.partition.set_log(1, &[OTHER, LOG[1], LOG[2]]);
        run.partition.elect(1);
        run.check();
        run.assert_violated(
            "leader-replaced-committed-entry",
            "k0=v0 of epoch 1 was committed at offset 1, but the live leader node-2 has k0=v7 of epoch 2 there",
        );
    }

    #[test]
    fn a_leader_without_history_is_found_after_hw_fell_to_zero() {
        let mut run = committed(2);
        run.partition.commit(0);
        for index in 0..3 {
            run.partition.set_log(index, &[]);
        }
        run.check();
        run.assert_violated(
            "leader-lacks-committed-entry",
            "k0=v0 of epoch 1 was committed at offset 1, but the log of the live leader node-1 ends at 0",
        );
    }

    #[test]
    fn agreement_with_the_longest_log_is_sufficient() {
        let mut outcomes = [0, 0];
        for seed in 0..5000 {
            let mut dice = Dice(seed);
            let lies_one_in = 4 + dice.below(40);
            let logs: Vec<Vec<Entry>> = (0..2 + dice.below(4))
                .map(|_| {
                    let entries = (0..dice.below(5)).map(|value| (value, dice.one_in(lies_one_in)));
                    entries.map(|(value, lies)| entry(1, u16::from(lies), value)).collect()
                })
                .collect();
            let held = |node: NodeId| logs[node.index()].as_slice();
            let nodes = NodeSet::first(logs.len());
            let pairs = || nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b)));
            let expected = pairs().all(|(a, b)| first_difference(held(a), held(b)).is_none());
            let mut tested = 0;
            assert_eq!(agree(nodes, held, &mut tested), expected, "{logs:?}");
            let both =
                |&(a, b): &(NodeId, NodeId)| a < b && !held(a).is_empty() && !held(b).is_empty();
            if expected {
                assert_eq!(tested, pairs().filter(both).count() as u64);
            }
            outcomes[usize::from(expected)] += 1;
        }
        assert!(outcomes[0] > 1000 && outcomes[1] > 1000, "{outcomes:?}");
    }

    #[test]
    fn uncommitted_and_unapplied_entries_may_differ() {
        let mut run = committed(2);
        run.partition.set_log(1, &[LOG[0], LOG[1], OTHER]);
        run.partition.set_log(2, &[LOG[0], OTHER]);
        run.partition.apply(2, 1);
        run.partition.set_isr(nodes([0, 1]));
        run.check();
        run.assert_holds();
    }

    #[test]
    fn crashed_nodes_are_not_checked() {
        let mut run = committed(2);
        run.partition.set_log(1, &[OTHER, OTHER]);
        run.partition.crash(1, false);
        run.partition.set_isr(nodes([1]));
        run.check();
        run.partition.set_isr(nodes([0, 1, 2]));
        run.partition.set_log(2, &[]);
        run.partition.crash(2, true);
        run.check();
        run.assert_holds();
        run.partition.crash(0, false);
        let tested = run.tested();
        run.check();
        assert_eq!(run.tested(), tested);
    }

    #[test]
    fn before_anything_is_committed_nothing_is_tested() {
        let mut run = committed(0);
        run.partition.set_log(1, &[OTHER]);
        run.check();
        run.assert_untested();
    }

    #[test]
    fn a_replaced_last_entry_is_not_reported_as_missing() {
        let mut run = committed(2);
        run.partition.set_isr(nodes([1]));
        run.partition.set_log(1, &[LOG[0], OTHER]);
        run.partition.elect(1);
        run.check();
        run.assert_violated(
            "leader-replaced-committed-entry",
            "k0=v1 of epoch 1 was committed at offset 2, but the live leader node-2 has k0=v7 of epoch 2 there",
        );
    }
}
