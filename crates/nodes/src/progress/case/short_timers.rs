//! Shortens the timers in a copy of the cluster. Their order stays, and so do their ratios, except for large ones.

use crate::progress::driver::{Delays, Snapshot};
use crate::progress::plan::Latency;
use crate::world::{Effects, Simulator, Timer, World};
use crate::{Id, Step};
use highwater_engine::model::Outcome;
use std::collections::{BTreeMap, BTreeSet};

/// The new length of the shortest timer, which leaves time for a round trip.
const SHORTEST: f64 = 4.0;

/// The greatest ratio of a timer to the next shorter one. A timeout still outlasts two heartbeats.
const RATIO_MAX: f64 = 2.5;

/// Up to this new length, a timer keeps any ratio.
const SHORT: f64 = 16.0;

/// The range of the new length of the longest timer.
const LONGEST_MIN: f64 = 24.0;
const LONGEST_MAX: f64 = 128.0;

/// The timer with which the clocks keep step. A timeout that the code measures may resemble either.
#[derive(Clone, Copy)]
pub(super) enum ClockRate {
    OfLongest,
    OfShortest,
}

pub(super) struct ShortTimers<'l> {
    /// Gets the real length of each timer, so that the next scale fits better.
    lengths: &'l mut BTreeSet<u16>,
    scale: Scale,
    /// The factor by which the clocks are fast.
    clock_rate: u64,
}

impl<'l> ShortTimers<'l> {
    /// Shortens the timers that are set, and the latency.
    pub fn install(copy: &mut Snapshot, rate: ClockRate, lengths: &'l mut BTreeSet<u16>) -> Self {
        let Snapshot { world, state } = copy;
        lengths.extend(world.hosts.iter().flat_map(|host| &host.timers.set).map(|it| it.ticks));
        lengths.remove(&0);
        let (scale, ticks) = Scale::with_latency(lengths, state.delays.latency.ticks);
        state.delays = Delays::new(Latency { ticks, ..state.delays.latency });
        let reference = match rate {
            ClockRate::OfLongest => lengths.last(),
            ClockRate::OfShortest => lengths.first(),
        };
        let clock_rate = reference.map_or(1, |&it| it.div_ceil(scale.shorten(it)).into());
        let mut timers = Self { lengths, scale, clock_rate };
        for host in 0..world.hosts.len() {
            timers.shorten(world, host, &[]);
        }
        timers
    }

    pub fn apply(
        &mut self,
        simulator: Simulator<'_>,
        world: &mut World,
        step: &Step,
        effects: &mut Effects,
    ) -> Outcome {
        let host = step.node().map(|node| simulator.host_index(node));
        let earlier = host.map(|it| world.hosts[it].timers.set.clone()).unwrap_or_default();
        let clock = |world: &World| world.shared.clock(simulator.id(0)).unwrap_or(0);
        let began = clock(world);
        let outcome = world.apply(simulator, step, effects, None);
        if let Some(host) = host {
            self.shorten(world, host, &earlier);
        }
        let gain = clock(world).saturating_sub(began) * (self.clock_rate - 1);
        if let Some(clocks) = &mut world.shared.clocks
            && gain > 0
        {
            clocks.pass(gain);
            for timer in world.hosts.iter_mut().flat_map(|host| &mut host.timers.set) {
                timer.deadline += gain;
            }
        }
        outcome
    }

    /// Shortens a host's timers, except for the `earlier` ones.
    fn shorten(&mut self, world: &mut World, host: usize, earlier: &[Timer]) {
        let now = world.shared.now;
        let node = if host < world.replicas { Id::new(host) } else { Id::CONTROLLER };
        let clock = world.shared.clock(node).unwrap_or(0);
        for timer in &mut world.hosts[host].timers.set {
            if timer.ticks == 0 || earlier.contains(timer) {
                continue;
            }
            self.lengths.insert(timer.ticks);
            let real = u64::from(timer.ticks);
            timer.ticks = self.scale.shorten(timer.ticks);
            let shorten = |rest: u64| rest * u64::from(timer.ticks) / real;
            timer.due = now + shorten(timer.due.saturating_sub(now));
            timer.deadline = clock + shorten(timer.deadline.saturating_sub(clock));
        }
    }
}

/// The new length for each known one.
struct Scale(BTreeMap<u16, f64>);

impl Scale {
    fn new(lengths: &BTreeSet<u16>) -> Self {
        let mut scale = Self(BTreeMap::new());
        for &ticks in lengths {
            scale.0.insert(ticks, scale.place(ticks));
        }
        let longest = scale.0.values().last().copied().unwrap_or(LONGEST_MIN);
        for new in scale.0.values_mut() {
            *new *= (LONGEST_MIN / longest).max(1.0);
        }
        scale
    }

    /// Also returns the new latency. A round trip keeps its place among the timers.
    fn with_latency(lengths: &BTreeSet<u16>, latency: u16) -> (Self, u16) {
        let round_trip = latency.saturating_mul(2);
        match lengths.first() {
            _ if latency == 1 => (Self::new(lengths), 1),
            Some(&shortest) if round_trip < shortest => {
                let scale = Self::new(lengths);
                let factor = f64::from(scale.shorten(shortest)) / f64::from(shortest);
                (scale, (f64::from(latency) * factor).max(1.0) as u16)
            }
            _ => {
                let scale = Self::new(&(lengths | &[round_trip].into()));
                let latency = scale.shorten(round_trip).div_ceil(2);
                (scale, latency)
            }
        }
    }

    fn shorten(&self, ticks: u16) -> u16 {
        ticks.min(self.place(ticks).round() as u16)
    }

    /// The new length of any timer, by its known neighbours.
    fn place(&self, ticks: u16) -> f64 {
        let Some((&shorter, &new)) = self.0.range(..=ticks).next_back() else {
            return SHORTEST.min(ticks.into());
        };
        let in_proportion = new * f64::from(ticks) / f64::from(shorter);
        let next = self.0.range(ticks..).next().map_or(LONGEST_MAX, |(_, &new)| new);
        in_proportion.min(SHORT.max(RATIO_MAX * new)).min(next)
    }
}

#[cfg(test)]
mod tests {
    use super::Scale;

    fn shortened<const N: usize>(lengths: [u16; N]) -> [u16; N] {
        let scale = Scale::new(&lengths.into());
        lengths.map(|it| scale.shorten(it))
    }

    #[test]
    fn only_large_ratios_shrink() {
        assert_eq!(shortened([4, 8, 16, 5000]), [4, 8, 16, 40]);
        assert_eq!(shortened([50, 150, 300]), [4, 12, 24]);
        assert_eq!(shortened([5, 90, 300]), [4, 16, 40]);
        assert_eq!(shortened([500, 9000, 30_000]), [4, 16, 40]);
    }

    #[test]
    fn a_round_trip_keeps_its_place_among_the_timers() {
        let lengths = [500, 9000, 30_000];
        for latency in [2, 200, 400, 2000] {
            let (scale, new) = Scale::with_latency(&lengths.into(), latency);
            for ticks in lengths {
                assert_eq!((2 * new).cmp(&scale.shorten(ticks)), (2 * latency).cmp(&ticks));
            }
        }
    }

    #[test]
    fn close_timers_leave_time_for_messages() {
        assert_eq!(shortened([1000, 1500]), [16, 24]);
    }
}
