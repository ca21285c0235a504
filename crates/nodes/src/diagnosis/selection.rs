//! Chooses the few steps of a failed recovery that a report shows.

use super::journal::{Change, Entry, Journal};
use crate::summary::NodeSummary;
use crate::{Id, Request, Step};
use highwater_base::sort;
use highwater_engine::model::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// Number of steps that are shown of a period, and of each kind of change.
const PERIOD_MAX: usize = 14;
const CHANGES_MAX: [(Change, usize); 3] = [(Change::Fault, 4), (Change::Role, 4), (Change::Log, 2)];

/// Number of further steps that must agree before one is said to change nothing.
const SAMPLES: usize = 12;

/// What steps have in common if they differ only in their numbers, or in nodes that are alike.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Pattern {
    kind: usize,
    name: String,
    nodes: [Option<Id>; 2],
}

impl Pattern {
    fn of(journal: &Journal<'_>, entry: &Entry, alike: &impl Fn(Id) -> Id) -> Option<Self> {
        let (name, from) = match &entry.step {
            Step::Deliver { from, .. } => {
                let words = entry.cause(&journal.simulator);
                let name = words.chars().take_while(|it| !"[{(".contains(*it));
                (name.filter(|it| it.is_alphabetic()).collect(), Some(*from))
            }
            Step::Cut { from, .. } => (String::new(), Some(*from)),
            Step::Timeout { timer, .. } => (timer.as_str().to_owned(), None),
            Step::Wait { .. } | Step::Tick | Step::Drop { .. } | Step::Drift { .. } => return None,
            _ => (String::new(), None),
        };
        Some(Self {
            kind: entry.step.kind().0,
            name,
            nodes: [from, entry.step.node()].map(|it| it.map(alike)),
        })
    }
}

/// A step that repeats.
pub(super) struct Repeated {
    pub index: usize,
    /// The number of such steps at the same nodes, and the last few of them.
    pub count: usize,
    pub samples: Vec<usize>,
}

/// One step of each pattern that repeats in the second half. Each message follows its sender.
pub(super) fn period(journal: &Journal<'_>, suspects: &[Id]) -> Vec<Repeated> {
    let (Journal { entries, .. }, alike) = (journal, alike(journal, suspects));
    let half = entries.len() / 2;
    let (mut steps, mut caused) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
    let pattern = |index: usize| Pattern::of(journal, &entries[index], &|it| alike[&it]);
    for (index, entry) in entries.iter().enumerate().skip(half) {
        if let Some(pattern) = pattern(index).filter(|_| !is_irrelevant(journal, entry)) {
            steps.entry(pattern).or_default().push(index);
            caused.entry(entry.sender).or_default().push(index);
        }
    }
    steps.retain(|_, all| all.len() > 1 && all.last() >= Some(&(half + half / 2)));
    // The consequences of the last ones may be cut off.
    let mut roots: Vec<_> = steps.values().map(|all| all[(all.len() - 1) * 3 / 4]).collect();
    sort::by_key(&mut roots, |&index| {
        let Entry { step, sender, .. } = &entries[index];
        // Messages that cause each other without a timer come first.
        let is_endless = std::iter::successors(*sender, |&it| entries[it].sender).nth(32).is_some();
        let rank = suspects.iter().position(|&it| Some(it) == step.node()).unwrap_or(usize::MAX);
        std::cmp::Reverse((!is_endless, sender.is_some(), step.request().is_none(), rank, index))
    });
    let mut period = Vec::new();
    while let Some(index) = roots.pop().filter(|_| period.len() < PERIOD_MAX) {
        if let Some(mut all) = pattern(index).and_then(|it| steps.remove(&it)) {
            let exact = |index: usize| Pattern::of(journal, &entries[index], &|it| it);
            all.retain(|&it| exact(it) == exact(index));
            period.push(Repeated {
                index,
                count: all.len(),
                samples: all.into_iter().rev().take(SAMPLES).collect(),
            });
            roots.extend(caused.get(&Some(index)).into_iter().flatten().rev());
        }
    }
    period
}

/// Whether it is a weak request that is served, or the refusal of a follower while there is a leader.
fn is_irrelevant(journal: &Journal<'_>, entry: &Entry) -> bool {
    entry.step.request().is_some_and(|(_, level)| {
        let leader = || journal.world.leader(journal.simulator);
        level.is_some() && !entry.refuses
            || entry.refuses && leader().is_some_and(|it| Some(it.0) != entry.step.node())
    })
}

/// For each node, the first one that ends in the same role and with the same log.
fn alike(journal: &Journal<'_>, suspects: &[Id]) -> BTreeMap<Id, Id> {
    let Journal { simulator, world, .. } = journal;
    let isr = world.leader(*simulator).map(|(_, log)| log.in_sync()).unwrap_or_default();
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
        for index in all.filter(|&it| seen.insert(pattern(it))).take(most) {
            shown.insert(index);
            shown.extend(entries[index].sender.filter(|_| change == Change::Role));
        }
    }
    shown
}
