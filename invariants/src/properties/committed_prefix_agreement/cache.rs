//! Spares the comparison of entries that were compared before.

use crate::ledger::LogChange;
use crate::{Canonical, Ledger, MAX_NODE_IDS, Sink, View};

/// The length of each node's verified common prefix with the committed history.
#[derive(Clone, Copy, Debug, Default)]
pub struct Compared([u32; MAX_NODE_IDS]);

/// Empty, because this is only a cache: it follows from the logs.
impl Canonical for Compared {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Compared {
    /// Compares new entries with the committed history. If each replica has its required prefix of that history, all
    /// replicas agree: returns the number of checks that `compare_logs` would count. Otherwise returns `None`,
    /// although the replicas may still agree.
    #[inline]
    pub(super) fn all_have_history<V: View>(&mut self, ledger: &Ledger, view: &V) -> Option<u64> {
        for node in ledger.changed().iter() {
            if let LogChange::Rewritten { from } = ledger.replica(node).log_change() {
                self.0[node.index()] = self.0[node.index()].min(from as u32);
            }
        }
        let history = ledger.history();
        let committed = view.high_watermark().entries();
        let isr = view.isr();
        let leader = view.leader();
        // Counts the nodes that have entries to compare, and the pairs of such nodes.
        let mut members = 0;
        let mut appliers = 0;
        let mut checks = 0;
        let mut pairs_of_appliers = 0;
        let mut applied_matters = view.alive() != view.live_isr();
        for node in view.alive().iter() {
            let log = view.log(node);
            let applied = view.applied_high_watermark(node).entries();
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
