//! A healthy cluster at rest agrees: without further requests, the views of its members come to fit each other.

use super::Replicas;
use crate::claims::{Part, Spec};
use crate::interface::log_view::{Extras, value_in};
use crate::interface::members::Members;
use crate::interface::step;
use crate::world::World;
use crate::{Id, LogView, Request, Value};
use highwater_invariants::PropertyId;

/// Something that must not last.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Disagreement {
    /// This leader has answered the write of a value, and has not committed it.
    Uncommitted(Id, Value),
    /// Two members with equal logs, and the different voters that they show.
    Voters([(Id, Members); 2]),
}

impl Disagreement {
    /// One that the cluster has now, if the model must resolve it.
    pub(crate) fn find(spec: Spec<'_>, world: &World) -> Option<Self> {
        let is_demanded = spec.must_catch_up()
            && spec.claims.checks(Part::AgreementAtRest)
            && spec.claims.has_latest_checks()
            && !spec.claims.excepts(PropertyId::Recovery);
        let replicas = is_demanded.then(|| Replicas::of(spec.simulator, world))?;
        let is_answered = |value| {
            spec.weak.has(step::LEADER_WRITE)
                && !world.shared.clients.is_open(Request::Write(value))
        };
        Self::among(&replicas, is_answered)
    }

    fn among(replicas: &Replicas, is_answered: impl Fn(Value) -> bool) -> Option<Self> {
        let all = replicas.each();
        let leader =
            replicas.leader().filter(|(_, it)| all.iter().all(|(_, log)| log.epoch <= it.epoch));
        let of_leader = leader.and_then(|(node, log)| {
            // Raft commits the entries of earlier leaders only with a further one.
            let own = log.entries[log.committed.entries()..]
                .iter()
                .filter(|it| it.leader_epoch() == log.epoch);
            let value = own.filter_map(|&it| value_in(it)).find(|&it| is_answered(it))?;
            Some(Self::Uncommitted(*node, value))
        });
        let mut pairs =
            (0..all.len()).flat_map(|last| all[..last].iter().map(move |it| (it, &all[last])));
        of_leader.or_else(|| pairs.find_map(|(one, other)| Self::between(one, other)))
    }

    /// Compares two members. It names each field of a view, so that a new one does not compile without a decision.
    fn between((node, log): &(Id, LogView), (other_node, other): &(Id, LogView)) -> Option<Self> {
        let LogView {
            entries,
            committed,
            extras,
            // A follower may hear of these late, or never. Liveness tests demand more.
            epoch: _,
            claimed: _,
            // Only those of the leader count, and the end of recovery judges them.
            leads: _,
            isr: _,
            quorum: _,
            // Members have a log.
            is_absent: _,
        } = log;
        let Extras {
            members,
            // `applied-state` compares it with the committed entries.
            applied: _,
            // These are a node's own business.
            compacted: _,
            lacks_epochs: _,
        } = extras.as_deref()?;
        let shown = [(*node, (*members)?), (*other_node, other.members()?)];
        // Only a leader needs to know the learners.
        if !shown[0].1.has_other_voters_than(shown[1].1) {
            return None;
        }
        // A change of the voters may take effect only at its commit. It is an entry without a value.
        let (low, high) = (other.committed.min(*committed), other.committed.max(*committed));
        let knows_same_changes =
            || entries[low.entries()..high.entries()].iter().all(|&it| value_in(it).is_some());
        (log.has_same_entries(other) && knows_same_changes()).then_some(Self::Voters(shown))
    }

    /// The node that a report should follow.
    pub(crate) const fn node(self) -> Id {
        match self {
            Self::Uncommitted(node, _) | Self::Voters([(node, _), _]) => node,
        }
    }

    /// The kind of its violation, and the words for it.
    pub(super) fn in_words(self) -> (&'static str, String) {
        match self {
            Self::Uncommitted(leader, value) => (
                "answered-write-never-committed",
                format!(
                    "the leader {leader} has not committed {value}, whose write it has answered"
                ),
            ),
            Self::Voters([(one, first), (other, second)]) => {
                let [first, second] = [first, second].map(|it| {
                    it.sets().map(|set| format!("{set:?}")).collect::<Vec<_>>().join(" and ")
                });
                (
                    "voters-stay-different",
                    format!(
                        "{one} and {other} have equal logs, but {one} has the voters {first}, and {other} has {second}"
                    ),
                )
            }
        }
    }
}
