//! Takes each exit of each box, until one raises an alarm.

use super::closures::Closures;
use super::effects::Cause;
use super::exits::{Exit, Exits, Inputs};
use super::node_sets::{Member, NodeSets, Outcome};
use super::tracking::Tracked;
use super::visited::{Predecessor, Side, StateBox, Visited};
use crate::any_network::coverage::{Coverage, Suggestions};
use crate::any_network::covers::is_within;
use crate::any_network::ids::{BoxId, ExitId, LabelId, MonitorId, Number, OutboxId};
use crate::any_network::monitors::Verdict;
use crate::any_network::sets::Inbox;
use crate::any_network::space::{Next, RESTART, Space, spent};
use crate::any_network::stop::{Meter, Stop};
use crate::any_network::table::Table;
use crate::any_network::visited::State;
use smallvec::SmallVec;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// An early state of a box can get a message from its own future, and so count up for ever, as the timestamp of a
/// register does. The boxes end once one of them needs more closures than this for each node.
const CLOSURES_MAX: usize = 16;

/// A step of a box that may be in no run.
#[derive(Clone, Copy)]
pub(super) struct Suspect {
    pub from: BoxId,
    /// `None` for the box itself.
    pub exit: Option<ExitId>,
}

pub(in crate::any_network) struct Boxes {
    sets: NodeSets,
    closures: Closures,
    exits: Exits,
    visited: Visited,
    queue: BinaryHeap<Reverse<(u32, BoxId)>>,
    /// Number of initial states.
    pub(super) starts: u32,
    pub(super) suggestions: Suggestions<Suspect>,
}

impl Boxes {
    /// The initial boxes.
    pub(super) fn new(space: &mut Space<'_>, tracked: Tracked) -> Result<Self, Stop> {
        let hosts = space.table.simulator.hosts();
        let mut boxes = Self {
            sets: NodeSets::new(tracked),
            closures: Closures::default(),
            exits: Exits::default(),
            visited: Visited::new(hosts),
            queue: BinaryHeap::new(),
            starts: 0,
            suggestions: Suggestions::default(),
        };
        // The checks must run again, to suggest what they cover.
        space.monitors.forget_verdicts();
        loop {
            space.monitors.checker.coverage = Coverage::NONE;
            let state = match space.start(boxes.starts as usize)? {
                Next::Nothing => return Ok(boxes),
                Next::Violation => return Err(Stop::Violation(boxes.starts as usize, Vec::new())),
                Next::State(state) => state,
            };
            let coverage = std::mem::take(&mut space.monitors.checker.coverage);
            let syncs = space.syncs(&state.used);
            let table = &mut space.table;
            table.meter.spend(Meter::REAL_STEP)?;
            let mut first = boxes.around(table, &state, syncs);
            boxes.saturate(table, &mut first.sides, u32::MAX, syncs)?;
            if let Some(from) = boxes.add(table, &first, None) {
                boxes.suggestions.add(coverage, Suspect { from, exit: None });
            }
            boxes.starts += 1;
        }
    }

    /// The box of an initial state, before its saturation.
    fn around(&mut self, table: &mut Table<'_>, state: &State, syncs: bool) -> StateBox {
        let messages = table.outboxes.intern(state.inboxes);
        let untracked = self.sets.tracker.split(table, messages).untracked;
        let sides = (0..table.simulator.hosts()).map(|host_index| {
            let node = state.nodes[host_index];
            let member = Member {
                state: if syncs { table.synced(node) } else { node },
                sent: self.sets.tracker.select(table, messages, |it| it == Some(host_index)),
            };
            let inbox = table.outboxes[untracked][host_index];
            Side { set: self.sets.intern(table, vec![member]), inbox }
        });
        StateBox { monitor: state.monitor, used: state.used, sides: sides.collect() }
    }

    /// Expands boxes until one violates an invariant, or has an entry in no log.
    pub(super) fn find_alarm(&mut self, space: &mut Space<'_>) -> Result<Option<Suspect>, Stop> {
        while let Some(Reverse((_, from))) = self.queue.pop() {
            if self.visited.all.entries[from].is_covered {
                continue;
            }
            let current = self.visited.get(from);
            if space.monitors.known.all[current.monitor].missing.is_some() {
                return Ok(Some(Suspect { from, exit: None }));
            }
            space.table.meter.level = spent(&current.used);
            for host_index in 0..current.sides.len() {
                if let Some(exit) = self.expand(space, (from, &current), host_index)? {
                    return Ok(Some(Suspect { from, exit: Some(exit) }));
                }
            }
        }
        Ok(None)
    }

    /// Takes the exits of one node. Returns one that violates an invariant.
    fn expand(
        &mut self,
        space: &mut Space<'_>,
        (from, current): (BoxId, &StateBox),
        host_index: usize,
    ) -> Result<Option<ExitId>, Stop> {
        let syncs = space.syncs(&current.used);
        let set = current.sides[host_index].set;
        let events = space.events(current.monitor, &current.used, self.sets.summaries[set].is_up);
        let events =
            events.map(|(class, requests)| Cause::Event { class: class.0 as u8, requests });
        let mut all: SmallVec<_, 8> = events.map(Inputs::Event).collect();
        all.push(Inputs::Network(self.inbox(&mut space.table, &current.sides, host_index)));
        for inputs in all {
            let parts = (&mut space.table, &mut self.sets, &mut self.closures);
            let listed = self.exits.of(parts, set, inputs, syncs)?;
            space.table.meter.spend(listed.len() as u64)?;
            for index in listed {
                let exit = self.exits.listed[index as usize];
                if !self.take(space, (from, current), host_index, exit)? {
                    return Ok(Some(exit));
                }
            }
        }
        Ok(None)
    }

    /// Adds the box after an exit. Returns false if that violates an invariant.
    fn take(
        &mut self,
        space: &mut Space<'_>,
        (from, current): (BoxId, &StateBox),
        host_index: usize,
        exit: ExitId,
    ) -> Result<bool, Stop> {
        let Exit { example, tracked, .. } = self.exits.all[exit];
        let transition = space.table.transitions[example];
        let Some(used) = space.used_after(current.monitor, &current.used, transition) else {
            return Ok(true);
        };
        // A limit of faults may refuse the example, but not another panic of this exit.
        if transition.label == LabelId::PANIC {
            return Ok(false);
        }
        let verdict = space.monitors.step(&mut space.table, current.monitor, example)?;
        let coverage = std::mem::take(&mut space.monitors.checker.coverage);
        let Verdict::Passed { monitor, has_lost } = verdict else {
            return Ok(matches!(verdict, Verdict::Refused));
        };
        if coverage != Coverage::NONE {
            self.suggestions.add(coverage, Suspect { from, exit: Some(exit) });
        }
        // The set is closed, so it has the targets of an invisible step already.
        if transition.is_invisible && monitor == current.monitor && !has_lost {
            return Ok(true);
        }
        let syncs = space.syncs(&used);
        let begins_to_sync = syncs && !space.syncs(&current.used);
        let table = &mut space.table;
        table.meter.spend(2 * Meter::SUCCESSOR)?;
        let mut next = StateBox { monitor, used, sides: current.sides.clone() };
        let sides = &mut next.sides[..];
        let targets =
            self.exits.targets((table, &mut self.sets, &mut self.closures), exit, syncs)?;
        let mut changed = self.put(table, sides, host_index, targets) | 1 << host_index;
        if let Some((sender, message)) = tracked {
            let sender = usize::from(sender);
            let set = self.sets.senders(table, sides[sender].set, (host_index, message));
            changed |= self.put(table, sides, sender, Outcome { set, sent: OutboxId::EMPTY });
        }
        if begins_to_sync {
            next.monitor = space.monitors.without_limits(table, monitor);
            for side in &mut *sides {
                side.set = self.sets.synced(table, side.set);
            }
        }
        if has_lost {
            let controller = &mut sides[table.simulator.nodes];
            controller.inbox = table.outdated(controller.inbox, table.simulator.id(host_index));
            sides[host_index].set = self.sets.outdated(table, sides[host_index].set);
        }
        // What the others repeat was lost while the node was down.
        if begins_to_sync || has_lost || transition.class() == RESTART {
            changed = u32::MAX;
        }
        self.saturate(table, sides, changed, syncs)?;
        self.add(table, &next, Some((from, exit)));
        Ok(true)
    }

    /// All messages to a node.
    #[inline]
    fn inbox(&self, table: &mut Table<'_>, sides: &[Side], host_index: usize) -> Inbox {
        sides.iter().fold(sides[host_index].inbox, |all, sender| {
            let tracked = table.outboxes[self.sets.summaries[sender.set].sent][host_index];
            table.inboxes.union(all, tracked)
        })
    }

    /// Gives a node another set, and sends the untracked messages, except to nodes that are down. Returns a bit for
    /// each node whose inbox may have changed.
    fn put(
        &self,
        table: &mut Table<'_>,
        sides: &mut [Side],
        host_index: usize,
        Outcome { set, sent }: Outcome,
    ) -> u32 {
        let before = std::mem::replace(&mut sides[host_index].set, set);
        let [before, after] = [before, set].map(|it| table.outboxes[self.sets.summaries[it].sent]);
        let sent = table.outboxes[sent];
        let mut receivers = 0;
        for (index, side) in sides.iter_mut().enumerate() {
            let is_new = !table.inboxes.includes(side.inbox, sent[index])
                && self.sets.summaries[side.set].is_up;
            if is_new {
                side.inbox = table.inboxes.union(side.inbox, sent[index]);
            }
            receivers |= u32::from(is_new || before[index] != after[index]) << index;
        }
        receivers
    }

    /// Closes all sets. `changed` has a bit for each node with another set or inbox.
    fn saturate(
        &mut self,
        table: &mut Table<'_>,
        sides: &mut [Side],
        mut changed: u32,
        syncs: bool,
    ) -> Result<(), Stop> {
        changed &= (1 << sides.len()) - 1;
        for _ in 0..CLOSURES_MAX * sides.len() {
            let Some(host_index) = changed.checked_ilog2().map(|it| it as usize) else {
                return Ok(());
            };
            let inbox = self.inbox(table, sides, host_index);
            let set = sides[host_index].set;
            let closed = self.closures.close((table, &mut self.sets), set, inbox, syncs)?;
            changed = changed & !(1 << host_index) | self.put(table, sides, host_index, closed);
        }
        Err(Stop::Limit("a box keeps growing"))
    }

    /// Boxes that cover the most come first: those with few bounded steps, and with many messages.
    fn add(
        &mut self,
        table: &mut Table<'_>,
        new: &StateBox,
        predecessor: Predecessor,
    ) -> Option<BoxId> {
        let number = self.visited.insert((table, &mut self.sets), new, predecessor)?;
        table.meter.states = number.index() as u64 + 1;
        let messages: u32 = new.sides.iter().map(|it| table.inboxes.len(it.inbox)).sum();
        self.queue.push(Reverse((spent(&new.used) << 16 | !messages & 0xffff, number)));
        Some(number)
    }

    /// A box, its parent, and so on up to an initial one.
    fn ancestors(&self, last: BoxId) -> impl Iterator<Item = BoxId> {
        std::iter::successors(Some(last), |&it| Some(self.visited.all.entries[it].predecessor?.0))
    }

    /// The monitors of those boxes.
    pub(super) fn monitors_from(&self, last: BoxId) -> impl Iterator<Item = MonitorId> {
        self.ancestors(last).map(|it| self.visited.all.entries[it].monitor)
    }

    pub(super) fn exit(&self, exit: ExitId) -> &Exit {
        &self.exits.all[exit]
    }

    /// The exits on the way to a step, and its own.
    pub(super) fn exits_to(&self, Suspect { from, exit }: Suspect) -> Vec<&Exit> {
        let earlier =
            self.ancestors(from).filter_map(|it| self.visited.all.entries[it].predecessor);
        exit.into_iter().chain(earlier.map(|it| it.1)).map(|it| self.exit(it)).collect()
    }

    /// Whether a box has a real state. `unlimited` is its monitor without limits.
    pub(crate) fn covers(&self, space: &mut Space<'_>, real: &State, unlimited: MonitorId) -> bool {
        let syncs = space.syncs(&real.used);
        let table = &mut space.table;
        let other = (syncs && unlimited != real.monitor).then_some(unlimited);
        [real.monitor].into_iter().chain(other).flat_map(|it| self.visited.with(it)).any(|kept| {
            let has_node = |(host_index, side): (usize, &Side)| {
                let own = real.nodes[host_index];
                let members = self.sets.members(side.set);
                let has_state = members.binary_search_by_key(&own, |it| it.state).is_ok()
                    || syncs
                        && members.iter().any(|it| table.synced(it.state) == table.synced(own));
                let inbox = self.inbox(table, &kept.sides, host_index);
                has_state && table.has_messages(host_index, inbox, real.inboxes[host_index])
            };
            is_within(&kept.used, &real.used) && kept.sides.iter().enumerate().all(has_node)
        })
    }
}
