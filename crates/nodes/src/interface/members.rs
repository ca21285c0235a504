//! The members of a cluster, as one node knows them.

use crate::Id;
use highwater_engine::collections::Set;
use highwater_invariants::NodeId;
use highwater_invariants::distributed::Voters;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Members {
    /// The second set is empty, except in a joint change.
    voters: [Set<Id>; 2],
    pub learners: Set<Id>,
}

impl Members {
    pub(crate) fn add_voters(&mut self, voters: Set<Id>) {
        if !voters.is_empty() {
            let free = self.voters.iter_mut().find(|it| it.is_empty());
            *free.expect("a view has at most two sets of voters") = voters;
        }
    }

    /// These members. If they have no voters, all `nodes` but the learners vote.
    pub(crate) fn or_all(mut self, nodes: Set<Id>) -> Self {
        if self.voters[0].is_empty() {
            self.voters[0] = nodes - self.learners;
        }
        self
    }

    pub(crate) fn sets(self) -> impl Iterator<Item = Set<Id>> {
        self.voters.into_iter().filter(|it| !it.is_empty())
    }

    #[inline]
    pub(crate) fn voters(self) -> Set<Id> {
        self.voters[0] | self.voters[1]
    }

    /// Whether both show voters, and these differ. The sets of a joint change have no order.
    pub(crate) fn has_other_voters_than(self, other: Self) -> bool {
        let [first, second] = other.voters;
        !self.voters[0].is_empty()
            && !first.is_empty()
            && ![[first, second], [second, first]].contains(&self.voters)
    }

    /// Whether a change of the voters is under way.
    pub(crate) fn is_joint(self) -> bool {
        !self.voters[1].is_empty()
    }

    /// The members that need not join the ISR.
    pub(crate) fn non_voters(self) -> Set<Id> {
        self.learners - self.voters()
    }

    /// Whether a node must get the log.
    pub(crate) fn has(self, node: Id) -> bool {
        self.voters[0].is_empty() || (self.voters() | self.learners).contains(&node)
    }

    /// The voters, for the tracker of commits. A `quorum` of `None` means a majority.
    pub(crate) fn with_quorum(self, quorum: Option<usize>) -> Voters {
        Voters { sets: self.voters.map(|set| set.iter().map(NodeId::from).collect()), quorum }
    }

    pub(crate) fn is_minority(self, nodes: Set<Id>) -> bool {
        self.sets().all(|set| 2 * (set & nodes).len() < set.len())
    }
}
