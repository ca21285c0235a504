//! Checks whether the operations on one object are linearizable.
//!
//! The history is read once. The algorithm keeps all possible *configurations*: the state of the object, and the set of
//! open operations that have taken effect. Open operations take effect only when an operation returns, to explain its
//! result (Lowe, "Testing for linearizability", 2017: just-in-time linearization, after Wing and Gong). If no
//! configuration is left, the operation that just returned cannot be placed.
//!
//! A read takes effect as soon as possible, because it does not change the state.
//!
//! A drain is a sequence of dequeues between its call and its return. Other operations can take effect between them,
//! so a configuration counts the elements that each open drain has removed.
//!
//! Operations with unknown outcome never return, and each may have taken effect or not. Two configurations may differ
//! only in the set of such operations that they have applied. If one set contains the other, only the configuration
//! with the smaller set is kept: it can still apply the rest. So not all subsets are enumerated.

use crate::bits::Bits;
use crate::candidates::{Candidate, asked};
use crate::configuration::{Configuration, Drained, MinimalSets};
use crate::error::Problem;
use crate::lookahead::Lookahead;
use crate::object::{Call, Model, NOTHING, Objects};
use crate::operation::Operation;
use crate::order::{Order, Orders};
use crate::verdict::NO_MEMORY;
use crate::verdict::{Limits, Verdict};
use highwater_base::memory;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Searches for an order of the operations on one object.
///
/// # Errors
/// If the model lacks an operation: its line, and the reason.
pub(super) fn search(
    operations: &[Operation],
    model: Model,
    initial: &Value,
    limits: Limits,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Verdict, Problem> {
    let search = |orders, ahead_until, configurations_max| {
        let limits = Limits { configurations_max };
        search_with(orders, ahead_until, operations, model, initial, limits, go_on)
    };
    let most = limits.configurations_max;
    let verdict = search(Orders::kept(false), usize::MAX, most)?;
    let Verdict::Violated { operation, .. } = &verdict else { return Ok(verdict) };
    // Search again and record orders for the report, which takes more memory. A search that looks ahead at later
    // results fails at the write that makes a later read impossible. Without looking ahead, it fails at that read,
    // which is clearer, but takes longer. So if the history is short, first try without looking ahead. Then look ahead
    // up to the failure, and finally to the end of the history.
    let end = operation.returned.unwrap_or(usize::MAX);
    let without = (operations.len() <= 1000).then_some((0, most / 5000));
    let others = [(end, most / 100), (usize::MAX, most)];
    for (ahead_until, configurations_max) in without.into_iter().chain(others) {
        let again = search(Orders::kept(true), ahead_until, configurations_max)?;
        if matches!(again, Verdict::Violated { .. }) {
            return Ok(again);
        }
    }
    Ok(verdict)
}

/// Searches for an order. Up to event `ahead_until`, states that contradict later results are discarded.
fn search_with(
    orders: Orders,
    ahead_until: usize,
    operations: &[Operation],
    model: Model,
    initial: &Value,
    limits: Limits,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Verdict, Problem> {
    let mut objects = Objects::new();
    let asked = asked(operations, model, &mut objects)?;
    let mut moments: Vec<(usize, usize)> = Vec::new();
    for (place, one) in asked.iter().enumerate() {
        moments.push((one.operation.called, place));
        moments.extend(one.operation.returned.map(|returned| (returned, place)));
    }
    moments.sort_unstable();
    let initial = objects.initial(model, initial);
    let ahead = Lookahead::of(&asked);
    let is_null_queued = asked.iter().any(|one| one.act == Call::Push(NOTHING));
    let mut decision = Decision {
        now: 0,
        objects,
        asked,
        slots: Vec::new(),
        open: BTreeSet::new(),
        unknown: Vec::new(),
        ahead,
        is_null_queued,
        tried: 0,
        limits,
        go_on,
        orders,
    };
    let (done, drained, unknown) = (Bits::default(), Drained::new(), Bits::default());
    let start = Configuration { state: initial, done, drained, unknown, order: Order::EMPTY };
    let mut configurations = vec![start];
    for (now, place) in moments {
        if decision.ahead.as_ref().is_some_and(Lookahead::is_empty) {
            // All reads have returned. The remaining operations can be ordered arbitrarily.
            break;
        }
        decision.now = now;
        let operation = decision.asked[place].operation;
        if operation.called == now {
            decision.call(place);
            continue;
        }
        if now >= ahead_until {
            decision.ahead = None;
        }
        let before = std::mem::take(&mut configurations);
        configurations = match decision.return_from(place, before.clone()) {
            Ok(after) => after,
            Err(why) => return Ok(Verdict::Undecided(why)),
        };
        if configurations.is_empty() {
            let mut states: Vec<_> = before.iter().map(|one| one.state).collect();
            states.sort_unstable();
            states.dedup();
            let could_be =
                states.into_iter().map(|state| decision.objects.in_words(model, state)).collect();
            let orders = before.iter().map(|one| decision.orders.spelled(one.order));
            // The first of the longest orders.
            let longest = orders.rev().max_by_key(Vec::len).unwrap_or_default();
            let lines = longest.iter().map(|&place| decision.asked[place].operation.lines);
            let (operation, order) = (Box::new(operation.clone()), lines.collect());
            return Ok(Verdict::Violated { operation, could_be, order });
        }
    }
    Ok(Verdict::Linearizable)
}

struct Decision<'h, 'g> {
    /// The current event.
    now: usize,
    objects: Objects,
    asked: Vec<Candidate<'h>>,
    /// The operation in each slot; free slots are reused.
    slots: Vec<Option<usize>>,
    open: BTreeSet<usize>,
    /// Operations that were called and never return, in the order of their calls.
    unknown: Vec<usize>,
    ahead: Option<Lookahead>,
    /// Whether null is enqueued, so that a dequeue of null need not mean an empty queue.
    is_null_queued: bool,
    /// Number of configurations tried.
    tried: usize,
    limits: Limits,
    go_on: &'g (dyn Fn() -> bool + Sync),
    orders: Orders,
}

impl Decision<'_, '_> {
    fn call(&mut self, place: usize) {
        if self.asked[place].operation.returned.is_none() {
            self.asked[place].slot = self.unknown.len();
            self.unknown.push(place);
            return;
        }
        let free = self.slots.iter().position(Option::is_none);
        let slot = free.unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() - 1
        });
        self.slots[slot] = Some(place);
        self.asked[place].slot = slot;
        self.open.insert(place);
    }

    /// Counts a configuration.
    ///
    /// # Errors
    /// The reason to stop.
    fn try_one_more(&mut self) -> Result<(), &'static str> {
        self.tried += 1;
        let all = self.limits.configurations_max.saturating_mul(100).max(1000 * self.asked.len());
        if self.tried > all {
            return Err("there are too many ways to order all operations");
        }
        if self.tried.is_multiple_of(1 << 10) && !(self.go_on)() {
            return Err("time ran out");
        }
        if self.tried.is_multiple_of(1 << 14) && !memory::has_room(1) {
            return Err(NO_MEMORY);
        }
        Ok(())
    }

    /// The configurations after the operation at `place` has taken effect and returned.
    fn return_from(
        &mut self,
        place: usize,
        before: Vec<Configuration>,
    ) -> Result<Vec<Configuration>, &'static str> {
        let slot = self.asked[place].slot;
        let mut after = MinimalSets::default();
        let mut tried = MinimalSets::default();
        // Configurations with fewer unknown operations come first, because they dominate the others.
        let mut waiting: BTreeMap<u32, Vec<Configuration>> = BTreeMap::new();
        for one in before {
            let one = self.with_open_reads(one);
            waiting.entry(one.unknown.len()).or_default().push(one);
        }
        let mut count: usize = 0;
        while let Some((_, all)) = waiting.pop_first() {
            let mut all = all;
            while let Some(one) = all.pop() {
                if one.done.contains(slot) {
                    after.add(Configuration { done: one.done.without(slot), ..one });
                    continue;
                }
                if !tried.add(one.clone()) {
                    continue;
                }
                count += 1;
                if count > self.limits.configurations_max {
                    return Err("there are too many ways to order concurrent operations");
                }
                self.try_one_more()?;
                for next in self.steps_from(&one) {
                    let next = self.with_open_reads(next);
                    let Some(next) = self.if_viable(next) else { continue };
                    if next.unknown == one.unknown {
                        all.push(next);
                    } else {
                        waiting.entry(next.unknown.len()).or_default().push(next);
                    }
                }
            }
        }
        self.slots[slot] = None;
        if let Some(ahead) = &mut self.ahead {
            ahead.pass(place);
        }
        self.open.remove(&place);
        Ok(after.into_all())
    }

    /// Applies all open reads that can return the current content.
    fn with_open_reads(&mut self, mut one: Configuration) -> Configuration {
        let Self { objects, asked, open, orders, is_null_queued, .. } = self;
        for place in open.iter() {
            let Candidate { act, number, slot, .. } = &asked[*place];
            if act.is_read_only(*is_null_queued)
                && !one.done.contains(*slot)
                && objects.step(one.state, *number, act).is_some()
            {
                one.done = one.done.with(*slot);
                one.order = orders.then(one.order, *place);
            }
        }
        one
    }

    /// Discards a configuration in which the next read can no longer return its result. The result is possible if the
    /// current content can grow into it, or if a write can still replace the content by a prefix of the result. In the
    /// second case, [`Objects::unseen`] replaces content that no other read can see.
    fn if_viable(&mut self, mut one: Configuration) -> Option<Configuration> {
        let Self { objects, asked, open, unknown, ahead: Some(ahead), now, .. } = self else {
            return Some(one);
        };
        let is_done = |place: usize| open.contains(&place) && one.done.contains(asked[place].slot);
        let mut may_see = |place: usize| {
            let Candidate { number, act, .. } = &asked[place];
            objects.may_grow_to(one.state, *number, act)
        };
        let Some(next) = ahead.next(is_done) else { return Some(one) };
        if may_see(next) {
            return Some(one);
        }
        let around = ahead.around(next, *now, asked, open, unknown);
        if !around.can_begin(is_done) {
            return None;
        }
        if !around.others.iter().any(|place| !is_done(*place) && may_see(*place)) {
            one.state = objects.unseen();
        }
        Some(one)
    }

    /// The configurations after one more operation takes effect.
    fn steps_from(&mut self, from: &Configuration) -> Vec<Configuration> {
        let mut steps = Vec::new();
        let Self { objects, asked, open, unknown, orders, .. } = self;
        for place in open.iter() {
            let Candidate { act, number, slot, .. } = &asked[*place];
            if from.done.contains(*slot) {
                continue;
            }
            let removed = from.drained.get(slot).copied().unwrap_or(0);
            let state = match act {
                Call::Drain(all) if removed < all.len() => {
                    if let Some(state) = objects.without_first(from.state, all[removed]) {
                        let mut next = Configuration { state, ..from.clone() };
                        next.drained.insert(*slot, removed + 1);
                        steps.push(next);
                    }
                    continue;
                }
                Call::Drain(_) => objects.is_empty(from.state).then_some(from.state),
                _ => objects.step(from.state, *number, act),
            };
            if let Some(state) = state {
                let (done, unknown) = (from.done.with(*slot), from.unknown.clone());
                let (order, mut drained) = (orders.then(from.order, *place), from.drained.clone());
                drained.remove(slot);
                steps.push(Configuration { state, done, drained, unknown, order });
            }
        }
        // Equal operations of unknown outcome are interchangeable, so only the first is tried.
        let mut numbers = HashSet::new();
        for place in unknown.iter() {
            let Candidate { act, number, slot, .. } = &asked[*place];
            if from.unknown.contains(*slot) || !numbers.insert(*number) {
                continue;
            }
            let state = objects.step(from.state, *number, act);
            if let Some(state) = state.filter(|state| *state != from.state) {
                // A drain is never used up.
                let unknown = if *act == Call::TakeAny {
                    from.unknown.clone()
                } else {
                    from.unknown.with(*slot)
                };
                let (done, drained) = (from.done.clone(), from.drained.clone());
                let order = orders.then(from.order, *place);
                steps.push(Configuration { state, done, drained, unknown, order });
            }
        }
        steps
    }
}
