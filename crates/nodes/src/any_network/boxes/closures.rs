//! A set is *closed* for an inbox if no invisible step leads out of it. The sets of a box are always closed, so
//! invisible steps need no boxes of their own.

use super::effects::{Cause, Draft, Effect, Effects};
use super::node_sets::{Member, NodeSets, Outcome};
use crate::any_network::ids::{InputId, NodeSetId, NodeStateId, Number, OutboxId, TransitionId};
use crate::any_network::sets::Inbox;
use crate::any_network::stop::Stop;
use crate::any_network::table::Table;
use foldhash::HashMap;
use highwater_engine::model::Class;
use prefetch_index::prefetch_index;
use smallvec::SmallVec;
use std::collections::VecDeque;

/// In each key, the `bool` tells whether disks count as synced.
#[derive(Default)]
pub(super) struct Closures {
    known: HashMap<(NodeSetId, Inbox, bool), Outcome>,
    /// The known closures of a set, each after the messages that it needs. Most other messages do nothing.
    shortcuts: HashMap<(NodeSetId, bool), Vec<(Inbox, NodeSetId)>>,
    effects: Effects,
    /// The inputs of each [`Cause::Event`].
    offers: HashMap<(NodeStateId, Cause), SmallVec<InputId, 4>>,
    places: Places,
}

/// The causes of a set's deliveries and timeouts.
pub(super) fn network(
    table: &Table<'_>,
    sets: &NodeSets,
    set: NodeSetId,
    inbox: Inbox,
) -> Vec<Cause> {
    let inbox = if sets.summaries[set].is_up { inbox } else { Inbox::default() };
    let messages = table.inboxes.inputs(inbox).into_iter().map(Cause::Message);
    messages.chain([Cause::Timeouts]).collect()
}

/// Fetches the rows of the members after this one into the processor's cache.
#[inline]
pub(super) fn prefetch(table: &Table<'_>, members: &[Member], index: usize) {
    if let Some(far) = members.get(index + 6) {
        prefetch_index(&*table.rows, far.state.index());
    }
    if let Some(near) = members.get(index + 3) {
        let tried = &table.rows[near.state].tried;
        (0..tried.len()).step_by(8).for_each(|it| prefetch_index(tried, it));
    }
}

impl Closures {
    /// All that invisible steps lead to.
    #[inline]
    pub(super) fn close(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        first: NodeSetId,
        inbox: Inbox,
        syncs: bool,
    ) -> Result<Outcome, Stop> {
        if let Some(&known) = self.known.get(&(first, inbox, syncs)) {
            return Ok(known);
        }
        let causes = network(table, sets, first, inbox);
        table.meter.spend(causes.len() as u64)?;
        let mut set = first;
        loop {
            let shortcuts = self.shortcuts.get(&(set, syncs)).into_iter().flatten();
            let usable = shortcuts.filter(|it| table.inboxes.includes(inbox, it.0));
            if let Some(&(_, next)) = usable.max_by_key(|it| sets.summaries[it.1].len) {
                set = next;
                continue;
            }
            let untried = self.effects.on(set, syncs).untried(&causes);
            if self.add_effects((table, sets), set, &untried, syncs)? {
                break;
            }
            let shortcut = self.grow((table, sets), set, [&untried, &causes], syncs)?;
            self.shortcuts.entry((set, syncs)).or_default().push(shortcut);
            set = shortcut.1;
        }
        let each = self.effects.on(set, syncs).of(&causes).map(|it| it.sent);
        let sent = each.fold(OutboxId::EMPTY, |all, it| sets.union(table, all, it));
        self.known.insert((first, inbox, syncs), Outcome { set, sent });
        Ok(Outcome { set, sent })
    }

    /// The effect of each cause on a set that is closed for them.
    pub(super) fn effects<'c>(
        &'c mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        set: NodeSetId,
        causes: &'c [Cause],
        syncs: bool,
    ) -> Result<impl Iterator<Item = &'c Effect> + use<'c>, Stop> {
        let untried = self.effects.on(set, syncs).untried(causes);
        assert!(self.add_effects((table, sets), set, &untried, syncs)?, "the set is closed");
        Ok(self.effects.on(set, syncs).of(causes))
    }

    /// Replaces `steps` by the transitions of a state, each after the index of its cause.
    #[inline]
    pub(super) fn steps(
        &mut self,
        table: &mut Table<'_>,
        state: NodeStateId,
        causes: &[Cause],
        steps: &mut Vec<(usize, TransitionId)>,
    ) -> Result<(), Stop> {
        steps.clear();
        // Messages and rows are both in ascending order, so one pass finds the known steps.
        let mut place = 0;
        for (index, &cause) in causes.iter().enumerate() {
            let inputs = match cause {
                Cause::Message(input) => {
                    let row = &table.rows[state].tried;
                    while row.get(place).is_some_and(|it| it.input() < input) {
                        place += 1;
                    }
                    let choices = match row.get(place) {
                        Some(known) if known.input() == input => known.choices(),
                        _ => table.step(state, input)?,
                    };
                    choices.iter().for_each(|it| steps.push((index, it)));
                    continue;
                }
                Cause::Timeouts => table.rows[state].timeouts.clone(),
                Cause::Event { class, requests } => {
                    let find = || table.offers(state, Class(class.into()), requests).into();
                    self.offers.entry((state, cause)).or_insert_with(find).clone()
                }
            };
            for input in inputs {
                steps.extend(table.step(state, input)?.iter().map(|it| (index, it)));
            }
        }
        for (_, number) in &*steps {
            prefetch_index(&*table.transitions, number.index());
        }
        table.meter.spend(steps.len() as u64)
    }

    /// Notes the effects of causes, if the set is closed for them. Returns whether it is.
    fn add_effects(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        set: NodeSetId,
        causes: &[Cause],
        syncs: bool,
    ) -> Result<bool, Stop> {
        if causes.is_empty() {
            return Ok(true);
        }
        let members = sets.members(set);
        let mut effects: Vec<Draft> = causes.iter().map(|_| Draft::default()).collect();
        let mut steps = Vec::new();
        self.places.reset(&members);
        for (index, &member) in members.iter().enumerate() {
            prefetch(table, &members, index);
            self.steps(table, member.state, causes, &mut steps)?;
            for &(cause, number) in &steps {
                let transition = table.transitions[number];
                effects[cause].note_look(table, number);
                if !transition.is_invisible || transition.is_idle() {
                    continue;
                }
                let (next, sent) = sets.after(table, member, transition, syncs);
                effects[cause].note_sent((table, sets), sent);
                let known = self.places.get(next.state).map(|it| members[it].sent);
                if known.is_none_or(|it| sets.union(table, it, next.sent) != it) {
                    return Ok(false);
                }
            }
        }
        self.effects.keep(set, syncs, causes, effects);
        Ok(true)
    }

    /// The closure of a set, after the messages that it needs. Only the `untried` ones of `all` causes lead out of it.
    /// This also notes their effects on the closure, which saves a second pass.
    fn grow(
        &mut self,
        (table, sets): (&mut Table<'_>, &mut NodeSets),
        set: NodeSetId,
        [untried, all]: [&[Cause]; 2],
        syncs: bool,
    ) -> Result<(Inbox, NodeSetId), Stop> {
        let mut members = sets.members(set);
        let known = self.effects.on(set, syncs);
        let draft = |&it| Draft::after(table, known.get(it).cloned().unwrap_or_default());
        let mut effects: Vec<_> = all.iter().map(draft).collect();
        let of_all: Vec<_> = (0..all.len()).collect();
        let of_untried: Vec<_> = (0..all.len()).filter(|&it| untried.contains(&all[it])).collect();
        // Each list of causes, with their indices in `effects`.
        let (untried, all) = ((untried, &of_untried), (all, &of_all));
        self.places.reset(&members);
        let mut queue: VecDeque<_> = (0..members.len()).collect();
        // For each member in the queue, the causes that it waits for.
        let mut waiting = vec![Some(untried); members.len()];
        let mut needed = SmallVec::<InputId, 16>::new();
        let mut steps = Vec::new();
        while let Some(index) = queue.pop_front() {
            let (causes, indices) = waiting[index].take().expect("it is in the queue");
            prefetch(table, &members, index);
            let member = members[index];
            self.steps(table, member.state, causes, &mut steps)?;
            for &(cause, number) in &steps {
                let transition = table.transitions[number];
                let effect = &mut effects[indices[cause]];
                effect.note_look(table, number);
                if !transition.is_invisible || transition.is_idle() {
                    continue;
                }
                let (next, sent) = sets.after(table, member, transition, syncs);
                effect.note_sent((table, sets), sent);
                let place = if let Some(place) = self.places.get(next.state) {
                    let sent = sets.union(table, members[place].sent, next.sent);
                    if std::mem::replace(&mut members[place].sent, sent) == sent {
                        continue;
                    }
                    place
                } else {
                    members.push(next);
                    waiting.push(None);
                    self.places.push(next.state)
                };
                if waiting[place].replace(all).is_none() {
                    queue.push_back(place);
                }
                if let Cause::Message(input) = causes[cause]
                    && !needed.contains(&input)
                {
                    needed.push(input);
                }
            }
            table.meter.node_states = members.len() as u64;
        }
        let closure = sets.intern(table, members);
        self.effects.keep(closure, syncs, all.0, effects);
        Ok((table.inboxes.of(needed), closure))
    }
}

/// The index of each state in one list of members. It is faster than a hash table.
#[derive(Default)]
struct Places {
    /// By the index of a state.
    places: Vec<Option<u32>>,
    listed: Vec<NodeStateId>,
}

impl Places {
    fn reset(&mut self, members: &[Member]) {
        for state in self.listed.drain(..) {
            self.places[state.index()] = None;
        }
        for member in members {
            self.push(member.state);
        }
    }

    #[inline]
    fn push(&mut self, state: NodeStateId) -> usize {
        if self.places.len() <= state.index() {
            self.places.resize(state.index() + 1, None);
        }
        self.places[state.index()] = Some(self.listed.len() as u32);
        self.listed.push(state);
        self.listed.len() - 1
    }

    #[inline]
    fn get(&self, state: NodeStateId) -> Option<usize> {
        Some((*self.places.get(state.index())?)? as usize)
    }
}
