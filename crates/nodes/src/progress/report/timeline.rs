//! The roles, faults and lags of the nodes over the ticks of a recovery.

use crate::claims::stress::NodeFault;
use crate::progress::Outage;
use crate::world::{Simulator, World};
use crate::{Id, LogView};
use highwater_engine::collections::Set;
use std::collections::BTreeMap;

/// A time in a recovery.
#[derive(Clone, Copy, Default)]
pub(super) struct Moment {
    pub tick: u64,
    /// The number of steps so far.
    pub steps: usize,
}

/// Each value with the moment from which it holds.
#[derive(Clone, Default)]
pub(super) struct Series<T>(pub Vec<(Moment, T)>);

impl<T: Copy + PartialEq + Default> Series<T> {
    fn set(&mut self, now: Moment, value: T) {
        if self.0.last().is_none_or(|&(_, last)| last != value) {
            self.0.push((now, value));
        }
    }

    /// Keeps only the last value of each tick.
    fn set_for_tick(&mut self, now: Moment, value: T) {
        if self.0.last().is_some_and(|(since, _)| since.tick == now.tick) {
            self.0.pop();
        }
        self.set(now, value);
    }

    pub(super) fn after(&self, steps: usize) -> T {
        let last = self.0.iter().rfind(|(since, _)| since.steps <= steps);
        last.map_or_default(|&(_, value)| value)
    }

    /// The moment from which a condition holds to the end, if it holds there.
    pub(super) fn since(&self, condition: impl Fn(T) -> bool) -> Option<Moment> {
        let holding = self.0.iter().rev().take_while(|&&(_, value)| condition(value));
        holding.last().map(|&(since, _)| since)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct Role {
    /// In its own view, so a deposed leader may lead beside its successor.
    pub leads: bool,
    /// In the view of the latest leader; `None` without a leader or an ISR.
    pub is_in_isr: Option<bool>,
}

impl Role {
    pub(crate) fn is_outside(self) -> bool {
        self.is_in_isr == Some(false)
    }
}

#[derive(Clone, Default)]
pub(super) struct Lane {
    pub roles: Series<Role>,
    pub faults: Series<Option<NodeFault>>,
    /// The leader's entries that the node lacks; `None` while it shows no log.
    pub lag: Series<Option<usize>>,
    /// The entries by which its HW trails the leader's.
    pub hw_lag: Series<Option<usize>>,
}

impl Lane {
    /// The ticks in which the node has left the ISR. A time without a leader has no ISR, and does not count.
    pub(crate) fn isr_exits(&self) -> Vec<u64> {
        let known = self.roles.0.iter().filter_map(|(at, role)| Some((at.tick, role.is_in_isr?)));
        let known: Vec<_> = known.collect();
        known.windows(2).filter(|pair| pair[0].1 && !pair[1].1).map(|pair| pair[1].0).collect()
    }
}

pub(super) struct Timeline {
    /// By the index of the host.
    pub lanes: Vec<Lane>,
    pub has_leader: Series<bool>,
    /// Whether a gray failure cuts the link from one node to another. Other faults are plain from their nodes' lanes.
    pub links: BTreeMap<[Id; 2], Series<bool>>,
    pub outage: Outage,
}

impl Timeline {
    pub(super) fn new(simulator: Simulator<'_>, world: &World) -> Self {
        let mut timeline = Self {
            lanes: vec![Lane::default(); simulator.hosts()],
            has_leader: Series::default(),
            links: BTreeMap::new(),
            outage: Outage::default(),
        };
        timeline.observe(simulator, world, Moment::default());
        timeline
    }

    pub(super) fn observe(&mut self, simulator: Simulator<'_>, world: &World, now: Moment) {
        for (node, lane) in simulator.ids().zip(&mut self.lanes) {
            lane.faults.set(now, fault_of(world, self.outage, node));
        }
        self.observe_links(simulator, now);
        let log_of = |node| {
            let mut log = world.log(simulator, node).filter(|log| !log.is_absent)?;
            log.leads &= !world.shared.down.contains(&node);
            Some(log.comparable(&simulator))
        };
        let logs: Vec<_> = Id::all(simulator.nodes).map(log_of).collect();
        let leader = logs.iter().flatten().filter(|log| log.leads).max_by_key(|log| log.epoch);
        let longest = logs.iter().flatten().max_by_key(|log| (log.entries.len(), log.committed));
        let isr = leader.map(LogView::in_sync).filter(|isr| !isr.is_empty());
        self.has_leader.set(now, leader.is_some());
        for (node, log) in Id::all(simulator.nodes).zip(&logs) {
            let lane = &mut self.lanes[node.index()];
            let leads = log.as_ref().is_some_and(|log| log.leads);
            lane.roles.set(now, Role { leads, is_in_isr: isr.map(|isr| isr.contains(&node)) });
            let pair = log.as_ref().zip(leader.or(longest));
            lane.lag.set_for_tick(now, pair.map(|(log, best)| lag(log, best)));
            lane.hw_lag.set_for_tick(now, pair.map(|(log, best)| hw_lag(log, best)));
        }
    }

    fn observe_links(&mut self, simulator: Simulator<'_>, now: Moment) {
        let gray = self.outage.each().filter(|(_, fault)| fault.is_gray());
        let cuts: Vec<_> = gray.flat_map(|(node, it)| it.cuts(node, simulator.all())).collect();
        for &link in &cuts {
            self.links.entry(link).or_default();
        }
        for (link, series) in &mut self.links {
            series.set(now, cuts.contains(link));
        }
    }

    /// The first moment from which one of these replicas stays outside the ISR.
    pub(crate) fn outside_since(&self, nodes: Set<Id>) -> Option<Moment> {
        let since = |node: Id| self.lanes[node.index()].roles.since(Role::is_outside);
        nodes.iter().filter_map(since).min_by_key(|moment| moment.steps)
    }
}

fn fault_of(world: &World, outage: Outage, node: Id) -> Option<NodeFault> {
    if world.shared.down.contains(&node) {
        return Some(NodeFault::Down);
    }
    if world.shared.paused.contains(&node) {
        return Some(NodeFault::Paused);
    }
    // A cut link does not show which of its ends is faulty.
    let fault = outage.of(node)?;
    (!matches!(fault, NodeFault::Down | NodeFault::Paused)).then_some(fault)
}

/// A log that has diverged lacks all entries from there on, however long it is.
fn lag(log: &LogView, best: &LogView) -> usize {
    let end = log.entries.len().min(best.entries.len());
    let common = log.first_difference(best, end).unwrap_or(end);
    best.entries.len() - common
}

fn hw_lag(log: &LogView, best: &LogView) -> usize {
    best.committed.entries().saturating_sub(log.committed.entries())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_exit_from_the_isr_counts_once() {
        let mut lane = Lane::default();
        let (inside, outside) = (Some(true), Some(false));
        for (tick, is_in_isr) in
            (0..).zip([inside, outside, None, outside, inside, None, inside, outside])
        {
            lane.roles.set(Moment { tick, steps: 0 }, Role { leads: false, is_in_isr });
        }
        assert_eq!(lane.isr_exits(), [1, 7]);
    }
}
