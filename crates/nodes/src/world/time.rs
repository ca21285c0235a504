//! The passing of time, for nodes with clocks. It passes in a step of its own, or up to a timer that fires.

use crate::world::apply::{Possible, require};
use crate::world::clocks::TICK;
use crate::world::setup::Setup;
use crate::world::timers::Timer;
use crate::world::{World, tell};
use crate::{Fault, Id, Limit, Step};
use highwater_engine::collections::Set;
use highwater_engine::panel::Story;

const NO_CLOCKS: &str = "the model has no clocks";

impl World {
    /// The timers of all nodes.
    #[inline]
    pub(crate) fn timers(&self) -> impl Iterator<Item = &Timer> + Clone {
        self.hosts.iter().flat_map(|host| &host.timers.set)
    }

    /// The time that may pass before some timer must fire. A late timer amounts to a pause of its node, so there is no
    /// limit if the model survives unlimited pauses.
    fn slack(&self, setup: &Setup) -> u64 {
        if setup.faults.limit(Fault::Pause) == Limit::All {
            return u64::MAX;
        }
        let running = setup.ids().filter(|&node| self.runs(node));
        let waits = running.flat_map(|node| {
            let timers = self.hosts[setup.host_index(node)].timers.set.iter();
            timers.filter(|timer| timer.ticks > 0).map(move |timer| self.until(node, timer))
        });
        waits.min().unwrap_or(u64::MAX)
    }

    #[inline]
    fn until(&self, node: Id, timer: &Timer) -> u64 {
        self.shared.clocks.as_ref().map_or(0, |clocks| clocks.until(node, timer.deadline))
    }

    /// Whether no other timer must fire first.
    #[inline]
    pub(crate) fn can_fire(&self, setup: &Setup, node: Id, timer: &Timer) -> bool {
        self.shared.clocks.is_none() || self.until(node, timer) <= self.slack(setup)
    }

    /// The time until a punctual timer fires, if that is at most `time`. Without clocks: 0, if it fires in this tick.
    pub(crate) fn due_within(&self, node: Id, timer: &Timer, time: u64) -> Option<u64> {
        let until = self.until(node, timer);
        let is_due =
            if self.shared.clocks.is_some() { until <= time } else { timer.due <= self.shared.now };
        is_due.then_some(until)
    }

    /// The time until the next timer of a running node is due, in the unit of clocks. At the nodes that are
    /// `hung`, timers of 0 ticks do not count.
    pub(crate) fn time_until_timer(&self, setup: &Setup, hung: Set<Id>) -> u64 {
        let until = |node, timer: &Timer| match self.shared.clocks {
            Some(_) => self.until(node, timer),
            None => timer.due.saturating_sub(self.shared.now) * TICK,
        };
        let waits = setup.ids().filter(|&node| self.runs(node)).flat_map(|node| {
            let timers = self.hosts[setup.host_index(node)].timers.set.iter();
            let firing = timers.filter(move |it| it.ticks > 0 || !hung.contains(&node));
            firing.map(move |it| until(node, it))
        });
        waits.min().unwrap_or(u64::MAX)
    }

    /// The ticks since a timer was due.
    pub(crate) fn lateness(&self, node: Id, timer: &Timer) -> u64 {
        let by_clock = self.shared.clock(node).map(|it| it.saturating_sub(timer.deadline) / TICK);
        by_clock.unwrap_or(self.shared.now.saturating_sub(timer.due))
    }

    /// The timers of running nodes that are due within `time`, in the order of their deadlines.
    pub(crate) fn due_timers(&self, setup: &Setup, time: u64) -> Vec<(Id, &'static str)> {
        let mut due = Vec::new();
        for node in setup.ids().filter(|&node| self.runs(node)) {
            let timers = self.hosts[setup.host_index(node)].timers.set.iter();
            due.extend(timers.filter_map(|it| Some((self.due_within(node, it, time)?, node, it))));
        }
        highwater_base::sort::by_key(&mut due, |&(until, ..)| until);
        due.into_iter().map(|(_, node, timer)| (node, timer.name)).collect()
    }

    /// Lets time pass until a node's timer with this index may fire.
    #[inline]
    pub(super) fn await_timer(
        &mut self,
        setup: &Setup,
        node: Id,
        index: usize,
        story: Option<&mut Story>,
    ) -> Possible {
        let timer = &self.hosts[setup.host_index(node)].timers.set[index];
        match self.until(node, timer) {
            0 => Ok(()),
            time => self.pass(setup, time, Some(node), story),
        }
    }

    pub(super) fn wait(
        &mut self,
        setup: &Setup,
        ticks: u16,
        story: Option<&mut Story>,
    ) -> Possible {
        self.pass(setup, TICK * u64::from(ticks), None, story)
    }

    fn pass(
        &mut self,
        setup: &Setup,
        time: u64,
        node: Option<Id>,
        story: Option<&mut Story>,
    ) -> Possible {
        require(
            self.shared.clocks.is_none() || time <= self.slack(setup),
            "another timer is due earlier",
        )?;
        let clocks = self.shared.clocks.as_mut().ok_or(NO_CLOCKS)?;
        clocks.pass(time);
        if let Some(story) = story {
            tell::time(node.map(|node| setup.host_index(node)), clocks, time, story);
        }
        Ok(())
    }

    pub(super) fn drift(&mut self, setup: &Setup, slow: Set<Id>) -> Possible {
        require(slow.is_subset(&setup.all()), "there is no such node")?;
        let clocks = self.shared.clocks.as_mut().ok_or(NO_CLOCKS)?;
        require(clocks.slow != slow, "these clocks are slow already")?;
        clocks.slow = slow;
        Ok(())
    }

    /// The longest possible wait.
    pub(crate) fn slack_ticks(&self, setup: &Setup) -> u16 {
        (self.slack(setup) / TICK).try_into().unwrap_or(u16::MAX)
    }

    /// Offers powers of two, up to twice the longest timer. A search also draws longer waits.
    pub(super) fn offer_waits(&self, setup: &Setup, add: impl FnMut(Step)) {
        let longest =
            self.timers().map(|timer| 2 * u64::from(timer.ticks)).max().filter(|&it| it > 0);
        let most = longest.unwrap_or(1024).max(64).min(self.slack(setup) / TICK);
        let all =
            (0..u16::BITS).map(|bit| 1 << bit).filter(|&ticks: &u16| u64::from(ticks) <= most);
        all.map(|ticks| Step::Wait { ticks }).for_each(add);
    }

    /// Offers one slow clock, one fast clock, or another rate for one clock.
    pub(super) fn offer_drifts(&self, setup: &Setup, add: impl FnMut(Step)) {
        let Some(clocks) = &self.shared.clocks else { return };
        let mut sets = vec![clocks.slow];
        for one in setup.ids().map(|node| Set::from([node])) {
            for slow in [one, setup.all() - one, clocks.slow | one, clocks.slow - one] {
                if !sets.contains(&slow) {
                    sets.push(slow);
                }
            }
        }
        sets.into_iter().skip(1).map(|slow| Step::Drift { slow }).for_each(add);
    }
}
