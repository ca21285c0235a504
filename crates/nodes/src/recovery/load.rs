//! The clients of `serving_under_load`. Unlike those of `responsive`, they accept no back-pressure.

use super::requests::{RequestKind, Sent};
use super::{Halted, Recovery, Stall, Unjudged, Wait};
use crate::{Answer, Id, Request};
use highwater_engine::collections::Set;

/// Maximum length of a load. The checks of a step take time in proportion to the log.
pub(super) const TICKS_MAX: u64 = 1024;

impl Recovery<'_> {
    /// Writes in every tick, and then waits for as long as answers come.
    pub(super) fn load(&mut self) -> Result<(), Halted> {
        let (simulator, needed) = (self.simulator, 3 * self.longest_timeout());
        self.unjudged = (needed > TICKS_MAX).then_some(Unjudged::LongTimeout);
        let length = needed.min(TICKS_MAX);
        let client_timeout = u64::from(simulator.recovery_ticks).max(needed);
        let whole = self
            .executor
            .world()
            .leader(simulator)
            .map(|(_, log)| log.in_sync())
            .unwrap_or_default();
        // Another node may have taken over since the last write, and a former leader need not answer.
        let leader = self.executor.world().leader(simulator);
        self.requests.writer = leader.map_or(self.requests.writer, |(leader, _)| leader);
        self.requests.open.clear();
        (self.requests.failed, self.requests.served_at) = (None, None);
        let (mut ticks, mut last_answer, mut is_served) = (0, 0, false);
        while ticks < length || !self.requests.open.is_empty() {
            if is_served && self.may_end_load(ticks, length) {
                self.unjudged = Some(Unjudged::IdleTimer);
                break;
            }
            if ticks < length {
                self.write()?;
            }
            let open = self.requests.open.len();
            self.timely_tick(false)?;
            ticks += 1;
            is_served |= ticks <= length && self.requests.served_at.is_some();
            last_answer = if self.requests.open.len() < open { ticks } else { last_answer };
            let world = &*self.executor.world();
            let leader = (!whole.is_empty()).then(|| world.leader(simulator)).flatten();
            let left = leader.map(|(leader, log)| (whole - log.in_sync(), leader));
            self.result.stall = match (left, self.requests.failed, self.requests.open.first()) {
                (Some((left, leader)), ..) if !left.is_empty() => {
                    let end = |node| world.log(simulator, node).map_or(0, |it| it.entries.len());
                    let behind =
                        end(leader).saturating_sub(left.iter().map(end).min().unwrap_or(0));
                    Some(Stall::LeftIsr { left, leader, behind })
                }
                (_, Some((value, node)), _) => Some(Stall::FailedWrite(value, node)),
                (.., Some(&Sent { request: Request::Write(value), .. }))
                    if ticks > last_answer.max(length) + client_timeout =>
                {
                    Some(Stall::OpenWrite(value, Wait::of(simulator, world, Set::new())))
                }
                _ => continue,
            };
            self.result.ticks = ticks;
            return Ok(());
        }
        if !is_served && length == needed {
            (self.result.stall, self.result.ticks) = (Some(Stall::SilentLoad), length);
        }
        Ok(())
    }

    /// Writes at the node that has served the last write. After a refusal, a client tries the others.
    pub(super) fn write(&mut self) -> Result<(), Halted> {
        let (nodes, first) = (self.simulator.nodes, self.requests.writer.index());
        let mut refused = None;
        for node in (first..first + nodes).map(|index| Id::new(index % nodes)) {
            let value =
                self.executor.world().shared.clients.next_value().ok_or(super::NO_NUMBERS)?;
            let effects = self.send(RequestKind::WRITE, node, None)?;
            if !effects.answers.contains(&(node, Request::Write(value), Answer::Refused)) {
                return Ok(());
            }
            refused = refused.or(self.requests.failed.take_if(|it| it.0 == value));
        }
        self.requests.failed = self.requests.failed.or(refused);
        Ok(())
    }
}
