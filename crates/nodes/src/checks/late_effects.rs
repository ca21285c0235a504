//! Finds a stale message that acts only later, when a timer of its receiver fires.
//!
//! The receiver's timers fire on two copies of the cluster: in one it has got the message, and in the other not. The
//! message has an effect if the first copy makes a change that the second does not make, even later. As a sign of life,
//! it may well keep a timer from acting.

use crate::claims::{Part, Spec};
use crate::world::{Effects, Fence, StaleDelivery, World};
use crate::{Assignment, Id, LogView};
use highwater_base::panics::caught;
use highwater_base::sort;
use highwater_invariants::distributed::Known;
use highwater_invariants::{Evidence, Fact};

/// The most timers that fire. Each fires once, but it may set further ones.
const FIRINGS_MAX: usize = 8;

/// The number of further times that each timer fires in the copy without the message.
const ROUNDS_MAX: usize = 8;

/// What a timer does only after a stale message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct LateEffect {
    from: Id,
    to: Id,
    timer: &'static str,
    change: &'static str,
}

/// A search checks all stale messages in one of so many runs, because a copy of real code must repeat its node's
/// history. The number is prime to those by which strategies take turns.
pub(crate) const ONE_RUN_IN: u64 = 7;

/// Asks a step to keep its node from before a stale message. That node knows this leader epoch.
#[inline]
pub(crate) fn fence(spec: Spec<'_>, node: Id, leader_epoch: u32) -> Option<Fence> {
    let carried = spec.claims.fencing.map(|it| it.carried[usize::from(node == Id::CONTROLLER)]);
    let is_for_dead_processes = spec.claims.skips_common_late_effects;
    let is_checked = spec.claims.checks(Part::LateEffects) && spec.claims.has_latest_checks();
    (is_checked && (carried.is_some() || !is_for_dead_processes)).then_some(Fence {
        leader_epoch,
        carried,
        is_for_dead_processes,
    })
}

impl LateEffect {
    /// That of a step with these effects. `world` is the cluster after it.
    #[inline]
    pub(crate) fn of(spec: Spec<'_>, world: &World, effects: &Effects) -> Option<Self> {
        effects.stale.as_ref()?.late_effect(spec, world, effects.known.as_ref())
    }

    pub(super) fn evidence(self) -> Evidence {
        let Self { from, to, timer, change } = self;
        let words = format!(
            "{to} knew of a later epoch, yet kept something of a stale message from {from}: if its timer {timer:?} \
             fires next, it changes {change}, and without that message it does not"
        );
        let evidence = Evidence::told("stale-message-acts-later", words);
        evidence.with("receiver", Fact::Node(to.into())).with("source", Fact::Node(from.into()))
    }
}

impl StaleDelivery {
    /// `known` is what the receiver knew before.
    #[inline(never)]
    fn late_effect(
        &self,
        spec: Spec<'_>,
        world: &World,
        known: Option<&Known>,
    ) -> Option<LateEffect> {
        let &Self { from, to, .. } = self;
        let index = spec.host_index(to);
        let after = &world.hosts[index];
        // The digest of real code has only what it shows.
        let is_ignored =
            || !spec.role(to).is_replayed && after.state_digest() == self.host.state_digest();
        if after.timers.set.is_empty() || is_ignored() {
            return None;
        }
        // The node may note a later broker epoch, and act on that.
        if world
            .known(spec, to)
            .zip(known)
            .is_some_and(|(new, old)| new.epochs.brokers_beyond(&old.epochs).is_some())
        {
            return None;
        }
        let copy = || {
            let mut copy = world.clone();
            // With clocks, the timers of other nodes would have to fire first.
            copy.shared.paused = spec.all() - [to].into();
            copy
        };
        let mut with = copy();
        let before = Shown::of(spec, &with, to);
        // The second copy may have to repeat the node's history, so it waits until the first shows something.
        let mut fired = Vec::new();
        let (after, timer) = loop {
            let unfired = timers_of(spec, &with, to).into_iter().find(|it| !fired.contains(it));
            let timer = unfired.filter(|_| fired.len() < FIRINGS_MAX)?;
            fired.push(timer);
            let after = fire(spec, &mut with, to, timer)?;
            if after != before {
                break (after, timer);
            }
        };
        let change = self.change(&before, &after)?;
        let mut without = copy();
        without.hosts[index].clone_from(&self.host);
        let stays = fired
            .iter()
            .all(|timer| fire(spec, &mut without, to, timer).is_some_and(|it| it == before));
        // Otherwise the time may have caused the change.
        let is_simultaneous = with.shared.clock(to) == without.shared.clock(to);
        (stays && is_simultaneous && !reaches(spec, without, to, &after)).then_some(LateEffect {
            from,
            to,
            timer,
            change,
        })
    }

    /// The words for a change that the message must not cause. To campaign or to step down harms nobody.
    fn change(&self, before: &Shown, after: &Shown) -> Option<&'static str> {
        match (before, after) {
            (Shown::Replica(old), Shown::Replica(new)) => {
                let changes = [
                    (!new.has_same_entries(old), "its log"),
                    (new.committed != old.committed, "its HW"),
                    (new.leads && !old.leads, "who leads"),
                    (new.leads && new.isr != old.isr, "the ISR"),
                ];
                changes.into_iter().find_map(|(has_changed, words)| has_changed.then_some(words))
            }
            (Shown::Controller(Some(old)), Shown::Controller(Some(new)))
                if new.leader != old.leader =>
            {
                // The message has shown that its sender is alive.
                let is_elected = new.leader == Some(self.from.into()) && !self.is_of_dead_process;
                (!is_elected).then_some("who leads")
            }
            (Shown::Controller(Some(old)), Shown::Controller(Some(new))) => {
                (new.isr != old.isr).then_some("the ISR")
            }
            _ => None,
        }
    }
}

/// The view of a node.
#[derive(PartialEq)]
enum Shown {
    Replica(LogView),
    Controller(Option<Assignment>),
}

impl Shown {
    /// Whether they have the same log, HW, leader and ISR.
    fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Replica(one), Self::Replica(other)) => {
                one.has_same_entries(other)
                    && (one.committed, one.leads, one.isr)
                        == (other.committed, other.leads, other.isr)
            }
            (Self::Controller(Some(one)), Self::Controller(Some(other))) => {
                (one.leader, one.isr) == (other.leader, other.isr)
            }
            _ => false,
        }
    }

    fn of(spec: Spec<'_>, world: &World, node: Id) -> Self {
        match node {
            Id::CONTROLLER => Self::Controller(world.assignment(spec.simulator)),
            _ => {
                Self::Replica(world.log(spec.simulator, node).unwrap_or_default().comparable(&spec))
            }
        }
    }
}

/// The timers of a node, in the order in which they would fire.
fn timers_of(spec: Spec<'_>, world: &World, node: Id) -> Vec<&'static str> {
    let mut timers = world.hosts[spec.host_index(node)].timers.set.to_vec();
    sort::by_key(&mut timers, |it| it.deadline);
    timers.into_iter().map(|it| it.name).collect()
}

/// Whether the node's timers alone lead to this view. A message has then only woken it for work that was due.
fn reaches(spec: Spec<'_>, mut copy: World, node: Id, goal: &Shown) -> bool {
    (0..ROUNDS_MAX).any(|_| {
        let mut timers = timers_of(spec, &copy, node).into_iter();
        timers.any(|timer| fire(spec, &mut copy, node, timer).is_some_and(|it| it.is_like(goal)))
    })
}

/// Fires a timer if it is set, and returns the node's view. `None` if the node stops or panics, which a real step
/// reports.
fn fire(spec: Spec<'_>, copy: &mut World, node: Id, timer: &'static str) -> Option<Shown> {
    let index = copy.hosts[spec.host_index(node)].timers.position(timer);
    let step = index.map(|index| copy.timeout(&spec, node, index));
    let shown = caught(|| {
        let outcome = step.map(|it| copy.apply(spec.simulator, &it, &mut Effects::default(), None));
        (copy.runs(node) && !outcome.is_some_and(|it| it.is_halted()))
            .then(|| Shown::of(spec, copy, node))
    });
    shown.ok().flatten()
}
