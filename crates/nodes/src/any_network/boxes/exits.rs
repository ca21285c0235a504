//! An *exit* has all transitions of a closed set that the checks and the bounds cannot tell apart. It is one step of a
//! box, and leads to the set of their targets.

use super::closures::{Closures, network, prefetch};
use super::effects::{Cause, Look};
use super::node_sets::{NodeSets, Outcome};
use crate::any_network::ids::{
    ExitId, InputId, Interned, List, NodeSetId, Number, OutboxId, TransitionId,
};
use crate::any_network::sets::Inbox;
use crate::any_network::stop::Stop;
use crate::any_network::table::{Table, Transition};
use foldhash::HashMap;
use smallvec::SmallVec;
use std::ops::Range;

pub(super) struct Exit {
    /// One of its transitions.
    pub example: TransitionId,
    /// If they are visible, and deliver a tracked message of another node: the index of that node, and the message.
    pub tracked: Option<(u8, InputId)>,
    set: NodeSetId,
    causes: SmallVec<Cause, 2>,
    /// With unsynced and with synced disks, once it is known.
    outcomes: [Option<Outcome>; 2],
}

impl Exit {
    pub(super) fn messages(&self) -> impl Iterator<Item = InputId> {
        self.causes.iter().filter_map(|cause| match cause {
            Cause::Message(input) => Some(*input),
            _ => None,
        })
    }
}

/// The inputs whose exits are wanted.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Inputs {
    /// These messages, and all timeouts.
    Network(Inbox),
    Event(Cause),
}

/// What tells exits apart.
#[derive(PartialEq, Eq, Hash)]
struct Identity {
    set: NodeSetId,
    look: Look,
    causes: SmallVec<Cause, 2>,
}

#[derive(Default)]
pub(super) struct Exits {
    pub all: List<ExitId, Exit>,
    /// Many inboxes give a set the same exit. This has the order of `all`.
    identities: Interned<Identity>,
    /// Ranges of `listed`. The `bool` tells whether disks count as synced.
    lists: HashMap<(NodeSetId, Inputs, bool), Range<u32>>,
    pub listed: Vec<ExitId>,
}

impl Exits {
    /// The exits of a closed set, as a range of [`Exits::listed`].
    pub(super) fn of(
        &mut self,
        (table, sets, closures): (&mut Table<'_>, &mut NodeSets, &mut Closures),
        set: NodeSetId,
        inputs: Inputs,
        syncs: bool,
    ) -> Result<Range<u32>, Stop> {
        if let Some(known) = self.lists.get(&(set, inputs, syncs)) {
            return Ok(known.clone());
        }
        let causes = match inputs {
            Inputs::Network(inbox) => network(table, sets, set, inbox),
            Inputs::Event(cause) => vec![cause],
        };
        table.meter.spend(causes.len() as u64)?;
        let host_index = usize::from(sets.summaries[set].host_index);
        let mut exits = Vec::<(Look, Exit)>::new();
        for (effect, &cause) in closures.effects((table, sets), set, &causes, syncs)?.zip(&causes) {
            for &example in &effect.examples {
                let transition = table.transitions[example];
                let look = Look::of(table, transition);
                let tracked = tracked(table, sets, host_index, cause, transition);
                let alike = exits.iter_mut().find(|it| it.0 == look && it.1.tracked == tracked);
                if let Some((_, exit)) = alike {
                    exit.causes.push(cause);
                } else {
                    let causes = SmallVec::from([cause]);
                    exits.push((look, Exit { example, tracked, set, causes, outcomes: [None; 2] }));
                }
            }
        }
        let first = self.listed.len() as u32;
        for (look, exit) in exits {
            let identity = Identity { set, look, causes: exit.causes.clone() };
            let (index, is_new) = self.identities.insert_full(identity);
            self.listed.push(ExitId::new(index));
            if is_new {
                self.all.push(exit);
            }
        }
        let range = first..self.listed.len() as u32;
        self.lists.insert((set, inputs, syncs), range.clone());
        Ok(range)
    }

    /// The targets of an exit. They are not closed yet.
    pub(super) fn targets(
        &mut self,
        (table, sets, closures): (&mut Table<'_>, &mut NodeSets, &mut Closures),
        exit: ExitId,
        syncs: bool,
    ) -> Result<Outcome, Stop> {
        let Exit { example, set, causes, outcomes, .. } = &mut self.all[exit];
        if let Some(known) = outcomes[usize::from(syncs)] {
            return Ok(known);
        }
        let look = Look::of(table, table.transitions[*example]);
        let mut targets = Vec::new();
        let mut sent = OutboxId::EMPTY;
        let mut steps = Vec::new();
        let members = sets.members(*set);
        for (index, &member) in members.iter().enumerate() {
            prefetch(table, &members, index);
            closures.steps(table, member.state, causes, &mut steps)?;
            for &(_, number) in &steps {
                let transition = table.transitions[number];
                if Look::of(table, transition) == look {
                    let (target, more) = sets.after(table, member, transition, syncs);
                    targets.push(target);
                    sent = sets.union(table, sent, more);
                }
            }
        }
        Ok(*outcomes[usize::from(syncs)].insert(Outcome { set: sets.intern(table, targets), sent }))
    }
}

/// [`Exit::tracked`].
fn tracked(
    table: &Table<'_>,
    sets: &NodeSets,
    host_index: usize,
    cause: Cause,
    transition: Transition,
) -> Option<(u8, InputId)> {
    let Cause::Message(input) = cause else { return None };
    let sender = sets.tracker.sender(table, host_index, input)?;
    (sender != host_index && !transition.is_invisible).then_some((sender as u8, input))
}
