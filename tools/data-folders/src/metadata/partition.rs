//! The state of a partition in the controller's log, and the effect of changes.

use highwater_base::sort;

/// The state of a partition after a record.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Partition {
    pub(crate) replicas: Vec<i32>,
    pub(super) removing: Vec<i32>,
    pub(super) adding: Vec<i32>,
    pub(super) isr: Vec<i32>,
    /// `None` if it has none.
    pub(super) leader: Option<i32>,
    pub(super) leader_epoch: i32,
    pub(super) partition_epoch: i32,
    /// Eligible leader replicas (KIP-966).
    pub(super) eligible: Vec<i32>,
    /// Whether the leader was elected uncleanly and has not reported its recovery yet.
    pub(super) is_recovering: bool,
}

/// The changed fields; `None` means unchanged.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Change {
    pub(super) replicas: Option<Vec<i32>>,
    pub(super) removing: Option<Vec<i32>>,
    pub(super) adding: Option<Vec<i32>>,
    pub(super) isr: Option<Vec<i32>>,
    /// The leader in the encoding of the record: see [`leader`].
    pub(super) leader: Option<i32>,
    pub(super) eligible: Option<Vec<i32>>,
    pub(super) is_recovering: Option<bool>,
}

/// Decodes a leader; negative numbers mean none.
pub(super) fn leader(number: i32) -> Option<i32> {
    (number >= 0).then_some(number)
}

impl Partition {
    /// Applies a change. Every change that names a leader starts a new leader epoch, even for the same leader.
    pub(super) fn after(&self, change: Change) -> Self {
        let or = |new: Option<Vec<i32>>, old: &Vec<i32>| new.unwrap_or_else(|| old.clone());
        Self {
            replicas: or(change.replicas, &self.replicas),
            removing: or(change.removing, &self.removing),
            adding: or(change.adding, &self.adding),
            isr: or(change.isr, &self.isr),
            leader: change.leader.map_or(self.leader, leader),
            leader_epoch: self.leader_epoch + i32::from(change.leader.is_some()),
            partition_epoch: self.partition_epoch + 1,
            eligible: or(change.eligible, &self.eligible),
            is_recovering: change.is_recovering.unwrap_or(self.is_recovering),
        }
    }

    /// Whether the new leader had all committed records. `before` is the state with the old leader.
    ///
    /// The record that ends a reassignment can add members to the ISR and elect one of them at once. So the new leader
    /// may have been in no earlier ISR. An unclean election also adds its leader to the ISR, but marks it as
    /// recovering.
    pub(super) fn is_elected_cleanly(&self, leader: i32, before: &Self) -> bool {
        let was_in_sync = before.isr.contains(&leader) || before.eligible.contains(&leader);
        was_in_sync
            || self.completes_reassignment(before)
                && self.isr.contains(&leader)
                && !self.is_recovering
    }

    /// Whether a reassignment was completed. Cancelling one ends it too, but restores the old replicas.
    fn completes_reassignment(&self, before: &Self) -> bool {
        let was_on = !before.adding.is_empty() || !before.removing.is_empty();
        let stay = before.replicas.iter().filter(|replica| !before.removing.contains(replica));
        let mut stay: Vec<_> = stay.copied().collect();
        let mut replicas = self.replicas.clone();
        sort::ascending(&mut stay);
        sort::ascending(&mut replicas);
        was_on
            && self.adding.is_empty()
            && self.removing.is_empty()
            && replicas == stay
            && before.adding.iter().all(|replica| self.isr.contains(replica))
    }
}
