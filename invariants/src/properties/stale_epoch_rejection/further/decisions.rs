//! What the check of the further epochs remembers of a run.

use super::{Decision, Epochs, Sighting, words};
use crate::{Evidence, NodeId};

/// The assignment of each controller epoch so far, and the epochs that the controller has had.
#[derive(Debug, Default)]
pub struct Decisions {
    /// Sorted by the controller epoch.
    named: Vec<(u32, Decision)>,
    /// The latest epoch that the controller has had.
    latest: Option<u32>,
    /// The broker epochs that the controller has shown, and lost. Those that it keeps would split the states of a
    /// proof.
    lost: Epochs,
}

highwater_types::clone_in_place!(Decisions: copied { named } cloned { latest, lost });

impl Decisions {
    /// The sighting, if its message is stale beside a broker epoch that the controller has lost.
    #[inline]
    pub fn recall(&self, it: &Sighting) -> Option<Sighting> {
        let stale = it.obeyed.as_ref()?.stale_broker(&self.lost)?;
        Some(Sighting { of_broker: Some(stale), ..*it })
    }

    /// Checks the controller epoch that `node` has after a step.
    #[inline]
    pub fn check(&mut self, node: NodeId, is_controller: bool, it: &Sighting) -> Option<Evidence> {
        if let Some(later) = it.lost.and_then(|lost| lost.brokers_beyond(&self.lost)) {
            later.each_broker().for_each(|(broker, epoch)| self.lost.set_broker(broker, epoch));
        }
        if let Some(shown) = &it.restored {
            self.lost = self.lost.brokers_beyond(shown).unwrap_or_default();
        }
        if let Some((before, after)) = it.decrease {
            return Some(words::decreased(node, before, after));
        }
        let (epoch, decision) = it.named?;
        if is_controller && let Some(latest) = self.latest.replace(epoch).filter(|&it| epoch < it) {
            return Some(words::lost(node, latest, epoch));
        }
        match self.named.binary_search_by_key(&epoch, |it| it.0) {
            Ok(index) if self.named[index].1 == decision => None,
            Ok(index) => Some(words::ambiguous(node, epoch, [self.named[index].1, decision])),
            Err(index) => {
                self.named.insert(index, (epoch, decision));
                None
            }
        }
    }

    /// All that later checks depend on: the controller's latest epoch, the assignments, and the lost broker epochs.
    pub fn memory(&self) -> (Option<u32>, &[(u32, Decision)], &Epochs) {
        (self.latest, &self.named, &self.lost)
    }
}
