//! Chooses the few steps of a failed recovery that a report shows.

use super::journal::{Change, Entry, Journal};
use crate::checks::summary::NodeSummary;
use crate::progress::Stall;
use crate::{Id, Request, Step};
use highwater_base::sort;
use highwater_engine::collections::Set;
use highwater_engine::model::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// Number of steps that are shown of a period, and of each kind of change.
const PERIOD_MAX: usize = 14;
const CHANGES_MAX: [(Change, usize); 3] = [(Change::Fault, 4), (Change::Role, 4), (Change::Log, 2)];

/// Number of further steps that must agree before one is said to change nothing.
const SAMPLES: usize = 12;

/// A longer chain of messages counts as endless.
const CHAIN_MAX: usize = 32;

/// What steps have in common if they differ only in their numbers, or in nodes that are alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Pattern {
    kind: usize,
    name: String,
    nodes: [Option<Id>; 2],
}

impl Pattern {
    fn of(journal: &Journal<'_>, entry: &Entry, alike: &impl Fn(Id) -> Id) -> Option<Self> {
        let name = match &entry.step {
            Step::Deliver { .. } => {
                let words = entry.cause(&journal.simulator);
                let name = words.chars().take_while(|it| !"[{(".contains(*it));
                name.filter(|it| it.is_alphabetic()).collect()
            }
            Step::Timeout { timer, .. } => timer.as_str().to_owned(),
            Step::Wait { .. } | Step::Tick | Step::Drop { .. } | Step::Drift { .. } => return None,
            _ => String::new(),
        };
        Some(Self {
            kind: entry.step.kind().0,
            name,
            nodes: nodes_of(&entry.step).map(|it| it.map(alike)),
        })
    }
}

/// A step that repeats.
pub(super) struct Repeated {
    pub index: usize,
    /// The number of such steps at the same nodes, and the last few of them.
    pub count: usize,
    pub samples: Vec<usize>,
    /// The further nodes that have such steps, in place of one of its own.
    pub alike: Set<Id>,
}

/// The steps that repeat in the second half of a recovery.
pub(super) struct Period {
    /// The index of the first step of that half.
    pub start: usize,
    /// One step of each pattern. Each message follows its sender.
    pub steps: Vec<Repeated>,
    /// The nodes that have further patterns, for which there is no room.
    pub omitted: Set<Id>,
}

pub(super) fn period(journal: &Journal<'_>, suspects: &[Id]) -> Period {
    let entries = &journal.entries;
    let alike = alike(journal, suspects);
    let start = entries.len() / 2;
    let mut by_pattern = BTreeMap::<_, Vec<_>>::new();
    let mut by_sender = BTreeMap::<_, Vec<_>>::new();
    let pattern = |index: usize| Pattern::of(journal, &entries[index], &|it| alike[&it]);
    for (index, entry) in entries.iter().enumerate().skip(start) {
        if let Some(pattern) = pattern(index)
            && !is_irrelevant(journal, entry)
        {
            by_pattern.entry(pattern).or_default().push(index);
            by_sender.entry(entry.sender).or_default().push(index);
        }
    }
    // The copies of one broadcast are no loop, and neither is what has ended early.
    by_pattern.retain(|_, all| {
        let last = all[all.len() - 1];
        entries[all[0]].tick < entries[last].tick && last >= start + start / 2
    });
    // The consequences of the last ones may be cut off.
    let mut roots: Vec<_> = by_pattern.values().map(|all| all[(all.len() - 1) * 3 / 4]).collect();
    sort::by_key(&mut roots, |&index| {
        let Entry { step, sender, .. } = &entries[index];
        // Messages that cause each other without a timer come first.
        let mut chain = std::iter::successors(*sender, |&it| entries[it].sender);
        let is_endless = chain.nth(CHAIN_MAX).is_some();
        let rank = suspects.iter().position(|&it| Some(it) == step.node()).unwrap_or(usize::MAX);
        std::cmp::Reverse((!is_endless, sender.is_some(), step.request().is_none(), rank, index))
    });
    let mut steps = Vec::new();
    while steps.len() < PERIOD_MAX
        && let Some(index) = roots.pop()
    {
        if let Some(all) = pattern(index).and_then(|it| by_pattern.remove(&it)) {
            steps.push(repeated(entries, index, all));
            roots.extend(by_sender.get(&Some(index)).into_iter().flatten().rev());
        }
    }
    let omitted = by_pattern.values().flatten().filter_map(|&it| entries[it].step.node()).collect();
    Period { start, steps, omitted }
}

/// The step at `index`, as one of `all` with its pattern.
fn repeated(entries: &[Entry], index: usize, mut all: Vec<usize>) -> Repeated {
    let own = nodes_of(&entries[index].step);
    let mut alike = Set::new();
    for &other in &all {
        for (node, own) in nodes_of(&entries[other].step).into_iter().zip(own) {
            if node != own {
                alike.extend(node);
            }
        }
    }
    all.retain(|&other| nodes_of(&entries[other].step) == own);
    Repeated {
        index,
        count: all.len(),
        samples: all.into_iter().rev().take(SAMPLES).collect(),
        alike,
    }
}

/// The sender, and the node that takes the step.
fn nodes_of(step: &Step) -> [Option<Id>; 2] {
    match *step {
        Step::Deliver { from, .. } | Step::Cut { from, .. } => [Some(from), step.node()],
        _ => [None, step.node()],
    }
}

/// Whether it is a weak request that is served, or the refusal of a follower while there is a leader.
fn is_irrelevant(journal: &Journal<'_>, entry: &Entry) -> bool {
    entry.step.request().is_some_and(|(_, level)| {
        let leader = || journal.world.leader(journal.simulator);
        level.is_some() && entry.refused.is_empty()
            || !entry.refused.is_empty()
                && leader().is_some_and(|it| Some(it.0) != entry.step.node())
    })
}

/// For each node, the first one that ends in the same role and with the same log.
fn alike(journal: &Journal<'_>, suspects: &[Id]) -> BTreeMap<Id, Id> {
    let Journal { simulator, world, .. } = journal;
    let isr = world.leader(*simulator).map_or_default(|(_, log)| log.in_sync());
    let look = |node: Id| {
        let it = (node != Id::CONTROLLER).then(|| NodeSummary::of_node(*simulator, world, node))?;
        let wire = &world.shared.wire;
        let is_linked = suspects.iter().all(|&it| !wire.is_cut(node, it) && !wire.is_cut(it, node));
        Some((
            it.epoch,
            it.leads,
            it.entries,
            isr.contains(&node),
            world.runs(node),
            is_linked,
            suspects.contains(&node).then_some(node),
        ))
    };
    let first = |node| simulator.ids().find(|&it| look(it) == look(node)).unwrap_or(node);
    simulator.ids().map(|node| (node, first(node))).collect()
}

/// The last steps with each kind of change, those that have led to a change of roles, and the waiting request.
pub(super) fn last_changes(
    journal: &Journal<'_>,
    waiting: Option<Request>,
    period: &[Repeated],
) -> BTreeSet<usize> {
    let entries = &journal.entries;
    let pattern = |index: usize| Pattern::of(journal, &entries[index], &|it| it);
    let mut shown: BTreeSet<_> = waiting.and_then(|it| journal.step_of(it)).into_iter().collect();
    for (change, most) in CHANGES_MAX {
        let repeated = period.iter().map(|it| it.index).filter(|&it| entries[it].change == change);
        let mut seen: BTreeSet<_> = repeated.map(pattern).collect();
        let all = (0..entries.len()).rev().filter(|&it| entries[it].change == change);
        let enough = seen.len() + most;
        for index in all {
            let is_new = seen.insert(pattern(index));
            if is_new {
                shown.insert(index);
                if change == Change::Role {
                    shown.extend(entries[index].sender);
                }
            }
            if seen.len() == enough {
                break;
            }
        }
    }
    shown
}

/// The step that violates a claim. There is none if a wait has only become too long.
pub(super) fn violating_step(journal: &Journal<'_>, stall: Stall) -> Option<usize> {
    if let Stall::FailedWrite(value, _) = stall {
        return journal.entries.iter().position(|it| it.refused.contains(&Request::Write(value)));
    }
    journal.timeline.outside_since(stall.dropped())?.steps.checked_sub(1)
}
