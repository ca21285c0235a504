//! What each input does to a closed set.

use super::node_sets::NodeSets;
use crate::any_network::ids::{InputId, LabelId, NodeSetId, OutboxId, TransitionId};
use crate::any_network::table::{Table, Transition};
use foldhash::HashMap;
use smallvec::SmallVec;

/// Inputs that all members of a set get.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Cause {
    Message(InputId),
    Timeouts,
    /// The steps of a class, after this number of such requests.
    Event {
        class: u8,
        requests: u16,
    },
}

/// All that the checks and the bounds can see of a transition.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Look {
    label: LabelId,
    is_invisible: bool,
    is_decision: bool,
    /// The label does not tell a delivery from a timeout, which may have a bound. All panics have one label.
    bounded_kind: Option<u8>,
}

impl Look {
    #[inline]
    pub(super) fn of(table: &Table<'_>, transition: Transition) -> Self {
        let Transition { label, is_invisible, is_decision, kind, .. } = transition;
        let is_bounded = !is_invisible && !table.budget.is_free(transition.class());
        Self { label, is_invisible, is_decision, bounded_kind: is_bounded.then_some(kind) }
    }
}

/// What a cause does to a set that none of its invisible steps leaves.
#[derive(Clone, Default)]
pub(super) struct Effect {
    /// The untracked messages of these invisible steps.
    pub sent: OutboxId,
    /// A transition for each look.
    pub examples: SmallVec<TransitionId, 2>,
}

/// An effect while the members are visited.
#[derive(Default)]
pub(super) struct Draft {
    effect: Effect,
    /// The look of each example.
    looks: SmallVec<Look, 4>,
    /// Most members send the same, which saves their union.
    last_sent: OutboxId,
}

impl Draft {
    /// Goes on from the effect on a smaller set.
    pub(super) fn after(table: &Table<'_>, effect: Effect) -> Self {
        let looks = effect.examples.iter().map(|&it| Look::of(table, table.transitions[it]));
        Self { looks: looks.collect(), effect, last_sent: OutboxId::EMPTY }
    }

    #[inline]
    pub(super) fn note_look(&mut self, table: &Table<'_>, number: TransitionId) {
        let look = Look::of(table, table.transitions[number]);
        if !self.looks.contains(&look) {
            self.looks.push(look);
            self.effect.examples.push(number);
        }
    }

    #[inline]
    pub(super) fn note_sent(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        sent: OutboxId,
    ) {
        if std::mem::replace(&mut self.last_sent, sent) != sent {
            self.effect.sent = sets.union(table, self.effect.sent, sent);
        }
    }
}

/// The known effects on one set, sorted by their causes.
#[derive(Clone, Copy)]
pub(super) struct OnSet<'e>(&'e [(Cause, Effect)]);

impl<'e> OnSet<'e> {
    #[inline]
    pub(super) fn get(self, cause: Cause) -> Option<&'e Effect> {
        self.0.binary_search_by_key(&cause, |it| it.0).ok().map(|it| &self.0[it].1)
    }

    pub(super) fn untried(self, causes: &[Cause]) -> Vec<Cause> {
        causes.iter().copied().filter(|&it| self.get(it).is_none()).collect()
    }

    /// The effects of causes that have been tried.
    pub(super) fn of(self, causes: &[Cause]) -> impl Iterator<Item = &'e Effect> {
        causes.iter().map(move |&cause| self.get(cause).expect("it has been tried"))
    }
}

/// Those of one set are used together, so they are kept together. The `bool` tells whether disks count as synced.
#[derive(Default)]
pub(super) struct Effects(HashMap<(NodeSetId, bool), Vec<(Cause, Effect)>>);

impl Effects {
    pub(super) fn on(&self, set: NodeSetId, syncs: bool) -> OnSet<'_> {
        OnSet(self.0.get(&(set, syncs)).map_or(&[], Vec::as_slice))
    }

    /// Notes the effects of causes that a set is closed for, unless they are known.
    pub(super) fn keep(
        &mut self,
        set: NodeSetId,
        syncs: bool,
        causes: &[Cause],
        drafts: Vec<Draft>,
    ) {
        let effects = self.0.entry((set, syncs)).or_default();
        let all = causes.iter().copied().zip(drafts.into_iter().map(|it| it.effect));
        let new: Vec<_> = all.filter(|it| OnSet(effects).get(it.0).is_none()).collect();
        effects.reserve_exact(new.len());
        effects.extend(new);
        effects.sort_by_key(|it| it.0);
    }
}
