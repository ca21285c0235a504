//! Finds the smallest sets of failures that do harm, over all their orders. Writes and repairs are free.

use crate::analysis::failures::{Failure, Failures, Harm};
use crate::analysis::situation::{Situation, StepAt};
use foldhash::HashMap;
use highwater_kafka::apache::{Acks, Partition, Replicas, Step};
use smallvec::SmallVec;
use std::collections::{BTreeMap, VecDeque};

/// A set of failures that does harm, and a run that shows it.
#[derive(Clone, Debug)]
pub(crate) struct CutSet {
    pub(crate) failures: Failures,
    /// The failures in the order of the run, each with its brokers.
    pub(crate) events: Vec<(Failure, Replicas)>,
    /// The run, from a healthy partition. Its first steps lead to the present state.
    pub(crate) steps: Vec<Step>,
}

struct Node {
    state: Partition,
    parent: Option<usize>,
    event: Option<(Failure, Replicas)>,
    steps: SmallVec<Step, 2>,
}

/// The order of nodes. A set of failures comes before all worse ones, and a run that needs no slow start before one that
/// does.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
struct Cost {
    failures: Failures,
    starts_behind: bool,
}

/// The most that further wanted failures can take down. Most states are too healthy for a loss by that, and are skipped.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reach {
    Nothing,
    OneBroker,
    OneRack,
    Anything,
}

impl Reach {
    fn can_harm(self, situation: &Situation, state: &Partition) -> bool {
        let guards = || state.guards(situation.settings);
        match self {
            Self::Nothing => state.is_exposed(situation.settings),
            Self::OneBroker => guards().len() <= 1,
            Self::OneRack => {
                guards().len() <= 1
                    || situation.racks.iter().any(|&rack| guards().minus(rack).is_empty())
            }
            Self::Anything => true,
        }
    }
}

struct Search<'s> {
    situation: &'s Situation,
    is_allowed: &'s dyn Fn(Failures) -> bool,
    nodes: Vec<Node>,
    open: BTreeMap<Cost, VecDeque<Node>>,
    /// The sets with which each state was expanded. A worse one can lead to no smaller set.
    expanded: HashMap<u128, SmallVec<Failures, 1>>,
    cut_sets: Vec<CutSet>,
}

/// Each allowed set of failures that does the harm, unless fewer or milder failures do it too. `None` if the
/// model cannot be in the observed state.
pub(super) fn minimal_cut_sets(
    situation: &Situation,
    harm: Harm,
    is_allowed: &dyn Fn(Failures) -> bool,
) -> Option<Vec<CutSet>> {
    let situation = &situation.for_harm(harm);
    let states = situation.states().into_iter();
    let first: VecDeque<_> = states
        .map(|(state, steps)| Node { state, parent: None, event: None, steps: steps.into() })
        .collect();
    if first.is_empty() {
        return None;
    }
    let open = [(Cost::default(), first)].into();
    let (nodes, expanded, cut_sets) = Default::default();
    let mut search = Search { situation, is_allowed, nodes, open, expanded, cut_sets };
    while let Some((cost, nodes)) = search.open.pop_first() {
        if search.is_wanted(cost.failures) {
            search.visit(harm, cost, nodes);
        }
    }
    Some(search.cut_sets)
}

impl Search<'_> {
    fn is_wanted(&self, failures: Failures) -> bool {
        (self.is_allowed)(failures)
            && !self.cut_sets.iter().any(|cut_set| cut_set.failures.is_within(failures))
    }

    fn is_new(&self, state: &Partition, failures: Failures) -> bool {
        let sets = self
            .expanded
            .get(&state.key(self.situation.settings))
            .map_or(&[][..], SmallVec::as_slice);
        !sets.iter().any(|known| known.is_within(failures))
    }

    /// Visits all states with this cost. If none has the harm, each gets one more failure.
    fn visit(&mut self, harm: Harm, cost: Cost, mut nodes: VecDeque<Node>) {
        let (failures, reach) = (cost.failures, self.reach(harm, cost.failures));
        let (settings, first) = (self.situation.settings, self.nodes.len());
        let is_free = |step: &Step| match step {
            Step::Write => harm == Harm::Loss,
            // A write that waits for the ISR during a failure ends like one after it.
            Step::WriteInFlight => harm == Harm::Loss && settings.acks == Acks::Leader,
            _ => !step.is_failure(),
        };
        let free: Vec<_> = Step::of_partition(settings).filter(is_free).collect();
        while let Some(node) = nodes.pop_front() {
            let state = node.state;
            if !self.is_new(&state, failures) {
                continue;
            }
            self.expanded.entry(state.key(settings)).or_default().push(failures);
            let parent = Some(self.nodes.len());
            self.nodes.push(node);
            let is_harmed = match harm {
                Harm::Loss => state.has_lost_record(),
                Harm::Outage => !state.accepts_writes(settings),
            };
            if is_harmed {
                return self.cut_sets.push(self.cut_set_of_last_node(failures));
            }
            for &step in &free {
                if let Ok(state) = state.after(settings, step)
                    && reach.can_harm(self.situation, &state)
                    && self.is_new(&state, failures)
                {
                    let is_dearer = !cost.starts_behind && matches!(step, Step::StartBehind { .. });
                    let dearer = Cost { failures, starts_behind: true };
                    let nodes =
                        if is_dearer { self.open.entry(dearer).or_default() } else { &mut nodes };
                    nodes.push_back(Node { state, parent, event: None, steps: [step][..].into() });
                }
            }
        }
        let events = self.events();
        for alike in events.chunk_by(|one, other| one.0 == other.0) {
            let more = Cost { failures: failures.with(alike[0].0), ..cost };
            if self.is_wanted(more.failures) {
                let reach = self.reach(harm, more.failures);
                for &(failure, brokers, step) in alike {
                    for parent in first..self.nodes.len() {
                        self.fail(parent, (more, reach), (failure, brokers), step);
                    }
                }
            }
        }
    }

    fn reach(&self, harm: Harm, failures: Failures) -> Reach {
        let may_follow = |failure| self.is_wanted(failures.with(failure));
        if harm == Harm::Outage
            || self.is_wanted(failures.with(Failure::Lag).with(Failure::Stop))
            || may_follow(Failure::AllPowerLoss)
        {
            Reach::Anything
        } else if may_follow(Failure::RackCutOff) {
            Reach::OneRack
        } else if may_follow(Failure::Stop) {
            Reach::OneBroker
        } else {
            Reach::Nothing
        }
    }

    /// Every failure, with its brokers and its step at each. A rack with one replica is no worse than its broker.
    fn events(&self) -> Vec<(Failure, Replicas, StepAt)> {
        let cut_off: StepAt = |broker| Step::CutOff { broker };
        let lose_power: StepAt = |broker| Step::LosePower { broker };
        let of_brokers: [(Failure, StepAt); 9] = [
            (Failure::Lag, |broker| Step::Lag { broker }),
            (Failure::Unreachable, |broker| Step::Lag { broker }),
            (Failure::Stop, |broker| Step::Stop { broker }),
            (Failure::CutOff, cut_off),
            (Failure::Crash, |broker| Step::Crash { broker }),
            (Failure::PowerLoss, lose_power),
            (Failure::PowerLoss, |broker| Step::LosePowerWhileJoining { broker }),
            (Failure::DiskLoss, |broker| Step::ReplaceDisk { broker }),
            (Failure::DiskLoss, |broker| Step::ReplaceDiskWhileJoining { broker }),
        ];
        let all = self.situation.settings.replicas();
        let mut events = Vec::new();
        for (failure, step) in of_brokers {
            events.extend(all.iter().map(|broker| (failure, Replicas::NONE.with(broker), step)));
        }
        for &rack in &self.situation.racks {
            events.push((Failure::RackCutOff, rack, cut_off));
            events.push((Failure::RackPowerLoss, rack, lose_power));
        }
        events.push((Failure::AllPowerLoss, all, lose_power));
        events
    }

    fn fail(
        &mut self,
        parent: usize,
        (cost, reach): (Cost, Reach),
        event: (Failure, Replicas),
        step: StepAt,
    ) {
        let (situation, before, brokers) = (self.situation, self.nodes[parent].state, event.1);
        if reach == Reach::Nothing && !before.guards(situation.settings).minus(brokers).is_empty() {
            return;
        }
        let mut add = |state, steps: &[Step]| {
            if reach.can_harm(situation, &state) && self.is_new(&state, cost.failures) {
                let (parent, event) = (Some(parent), Some(event));
                let node = Node { state, parent, event, steps: steps.into() };
                self.open.entry(cost).or_default().push_back(node);
            }
        };
        let is_of_leader = before.leader().is_some_and(|leader| brokers.contains(leader));
        if event.0 == Failure::Unreachable && is_of_leader {
            return situation.unreachable(before).for_each(|(state, steps)| add(state, &steps));
        }
        if event.0 == Failure::Unreachable || event.0 == Failure::Lag && is_of_leader {
            return;
        }
        if brokers.len() > 1 {
            let ends = situation.in_any_order(before, brokers, step);
            return ends.into_iter().for_each(|(state, steps)| add(state, &steps));
        }
        for step in brokers.iter().map(|broker| step(broker.into())) {
            if let Ok(state) = before.after(situation.settings, step) {
                add(state, &[step]);
            }
        }
    }

    fn cut_set_of_last_node(&self, failures: Failures) -> CutSet {
        let back = std::iter::successors(self.nodes.last(), |node| Some(&self.nodes[node.parent?]));
        let back: Vec<_> = back.collect();
        let events = back.iter().rev().filter_map(|node| node.event).collect();
        let steps = back.iter().rev().flat_map(|node| node.steps.iter().copied()).collect();
        CutSet { failures, events, steps }
    }
}
