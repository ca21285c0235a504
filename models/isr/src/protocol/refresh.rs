//! Membership, then high watermark, then apply, then lease (PROTOCOL.md section 4).

use crate::{Branch, Guard, IsrEvent, Partition, Recorder};
use highwater_invariants::vocabulary::protocol::Step;
use highwater_invariants::{Event, NodeId, NodeSet, Offset, View};

impl Partition {
    /// Updates everything that follows from the replicas' logs. Does nothing while the leader is down or fenced.
    pub(crate) fn refresh(&mut self, out: &mut impl Recorder) {
        // A refresh depends only on these values, and a second one changes nothing.
        if self.refreshed != Some((self.now(), self.controller.revision, self.slow))
            && self.leader_serves()
        {
            self.refresh_all(out);
            out.observe_step(Step::Refreshed, self);
        }
    }

    #[inline(never)]
    fn refresh_all(&mut self, out: &mut impl Recorder) {
        self.refresh_isr(out);
        self.refresh_high_watermark(out);
        self.isr_at_refresh = self.isr();
        if !self.learns_by_packets() {
            for node in self.nodes().iter() {
                self.apply_through(node, self.high_watermark());
            }
        }
        if self.has_min_insync() {
            self.renew_lease();
        }
        self.refreshed = Some((self.now(), self.controller.revision, self.slow));
    }

    /// Updates the ISR. Lag decides membership; `min.insync.replicas` never prevents removal.
    fn refresh_isr(&mut self, out: &mut impl Recorder) {
        let leader = self.current_leader();
        for node in self.peers(leader).iter() {
            let end = |state: &Self| state.log_end_offset(node);
            if !self.alive().contains(node) {
                self.controller.leave_isr(node);
            } else if self.is_caught_up(node) {
                self.last_caught_up[node.index()] = self.now();
                if !self.slow.contains(node) && self.controller.join_isr(node) {
                    self.reach(Branch::Rejoins);
                    self.trace(out, || IsrEvent::MemberAdded { node, log_end_offset: end(self) });
                }
            } else if self.isr().contains(node) && self.lags(node) {
                self.controller.leave_isr(node);
                self.reach(Branch::IsrShrinks);
                self.reach_if(!self.has_min_insync(), Branch::IsrBelowMinInsync);
                let lag = self.log_end_offset(leader).0.saturating_sub(end(self).0);
                self.trace(out, || IsrEvent::MemberRemoved { node, lag });
            }
        }
        self.controller.join_isr(leader);
    }

    /// Whether a follower may join the ISR.
    #[inline]
    fn is_caught_up(&self, follower: NodeId) -> bool {
        if !self.has(Guard::RejoinCaughtUp) {
            return true;
        }
        if self.has(Guard::MatchBeforeJoin) {
            return self.equal_to_leader.contains(follower);
        }
        self.log_end_offset(follower) >= self.log_end_offset(self.current_leader())
    }

    /// Whether a follower that is not caught up has lagged for too long.
    #[inline]
    fn lags(&self, follower: NodeId) -> bool {
        let timeout = self.settings.replica_lag_timeout_ticks;
        if !self.has(Guard::LagByFirstMissing) {
            return self.now().since(self.last_caught_up[follower.index()]) >= timeout;
        }
        // An entry counts as missing only after the network had time to deliver it.
        let allowance = self.settings.replication_delay_ticks;
        self.ticks_behind(follower) >= timeout.saturating_add(allowance)
    }

    /// Advances the high watermark to the lowest log end in the ISR. It never decreases.
    fn refresh_high_watermark(&mut self, out: &mut impl Recorder) {
        if self.has(Guard::CommitOnMinInsync) && !self.has_min_insync() {
            return;
        }
        let leader = self.current_leader();
        let isr = self.isr();
        let from = self.high_watermark();
        // The leader is in the ISR, so nothing beyond its log is committed.
        if self.log_end_offset(leader) <= from && !self.learns_by_packets() {
            return;
        }
        let high_watermark = if self.has(Guard::HwOverIsr) {
            let ends = self.live_isr().iter().map(|node| self.acknowledged_end(node));
            ends.min().unwrap_or(Offset::ZERO)
        } else {
            self.log_end_offset(leader)
        };
        self.learn(leader, high_watermark);
        if high_watermark > from {
            self.controller.changed().high_watermark = high_watermark;
            self.reach(Branch::HwAdvances);
            let has_shrunk = !self.isr_at_refresh.without(isr).is_empty();
            self.reach_if(has_shrunk, Branch::HwAdvancesByShrinking);
            self.committed_epoch = self.leaders_epoch_at(high_watermark.entries());
            self.trace(out, || IsrEvent::HighWatermarkAdvanced { high_watermark, isr });
            out.observe(Event::HighWatermarkAdvanced { from }, self);
        }
    }

    /// The last of the leader's offsets that `node` has acknowledged.
    #[inline]
    pub(crate) fn acknowledged_end(&self, node: NodeId) -> Offset {
        if self.has(Guard::CountMatching) {
            self.matching_end(node)
        } else {
            self.log_end_offset(node)
        }
    }

    /// Applies committed entries on `node`, as far as allowed. If none is new, the replica is unchanged.
    #[inline]
    pub(crate) fn apply_through(&mut self, node: NodeId, high_watermark: Offset) {
        let end = self.applicable_end(node, high_watermark).min(self.log_end_offset(node));
        if end > self.applied_high_watermark(node) {
            self.replica_mut(node).apply_through(end);
        }
    }

    /// The end of the committed entries that `node` may apply.
    #[inline]
    pub(crate) fn applicable_end(&self, node: NodeId, high_watermark: Offset) -> Offset {
        if self.has(Guard::ApplyMatching) {
            self.matching_end(node).min(high_watermark)
        } else {
            high_watermark
        }
    }

    /// Sends missing entries to followers again, after the network had time to deliver them.
    #[inline]
    pub(crate) fn retry_catch_up(&mut self, out: &mut impl Recorder) {
        for follower in self.lagging_followers().iter() {
            let had_time = || self.ticks_behind(follower) > self.settings.replication_delay_ticks;
            if had_time() && !self.is_catching_up(follower) {
                self.reach(Branch::CatchUpRetried);
                self.synchronize(follower, out).expect("both are up, and the leader serves");
            }
        }
    }

    /// Live followers that are not slow, and whose log differs from the leader's.
    #[inline]
    pub(crate) fn lagging_followers(&self) -> NodeSet {
        if !self.has(Guard::RetryCatchUp) || !self.leader_serves() {
            return NodeSet::EMPTY;
        }
        self.alive().without(self.slow).without(self.equal_to_leader)
    }

    /// Age in ticks of the first entry that a follower lacks. If it lacks none, but has entries that the leader does
    /// not have, the ticks since it was last caught up.
    #[inline]
    fn ticks_behind(&self, follower: NodeId) -> u64 {
        let since = self.appended_at.get(self.matching_end(follower).entries());
        self.now().since(*since.unwrap_or(&self.last_caught_up[follower.index()]))
    }

    #[inline]
    pub(crate) fn has_min_insync(&self) -> bool {
        self.isr().len() >= self.settings.min_insync_replicas
    }

    pub(crate) fn renew_lease(&mut self) {
        let now = self.now().0 as i64;
        self.lease_expiry = now.saturating_add(self.settings.lease_duration_ticks);
    }

    pub(crate) fn lease_is_valid(&self) -> bool {
        self.now().0 as i64 <= self.lease_expiry
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Generator, Operation, Rules, Settings, Trace};
    use highwater_engine::run::Scenario;
    use highwater_engine::search::Source;
    use highwater_invariants::AckLevel;
    use highwater_ticks::Variant;
    use highwater_ticks::kernel::Untraced;

    /// A crash removes its node from the ISR at once, so no sequence of operations leaves a dead member. Only a
    /// constructed state shows that a refresh removes it too, without an event.
    #[test]
    fn a_dead_isr_member_is_dropped_without_an_event() {
        let mut trace = Trace::recording();
        let mut partition = Partition::new(Settings::DEFAULTS, &mut trace);
        partition.controller.alive.remove(NodeId::new(2));
        assert_eq!(partition.isr(), NodeSet::first(3));
        let events = trace.records().len();
        partition.refresh(&mut trace);
        assert_eq!(partition.isr(), NodeSet::first(2));
        assert_eq!(trace.records().len(), events);
    }

    /// Checkers skip a state whose revision they have seen.
    #[test]
    fn removing_a_lagging_follower_counts_as_a_change() {
        let mut state = Partition::new(Settings::DEFAULTS, &mut Untraced);
        let (key, value) = (Settings::PROBE_KEY, Settings::PROBE_VALUE);
        state.slow = state.peers(state.current_leader());
        state.settings.rules = Rules::of(Variant::Hardened);
        state.apply(Operation::Write { ack: AckLevel::Leader, key, value }, &mut Untraced);
        let before = state.revision();
        (0..9).for_each(|_| state.tick(&mut Untraced));
        assert_eq!((state.isr().len(), state.high_watermark()), (1, Offset::ZERO));
        assert_ne!(state.revision(), before);
    }

    /// This is why a waiting `ALL_ISR` write refreshes once, and not twice as in PROTOCOL.md section 5: nothing happens
    /// between the two refreshes.
    #[test]
    fn a_refresh_is_idempotent() {
        let mut trace = Trace::recording();
        for (index, variant) in (0..1_000).zip(Variant::ALL.into_iter().cycle()) {
            let generator = Generator { rules: Rules::of(variant), ..Generator::default() };
            let Scenario { model, operations, .. } = generator.draw(1, index, Vec::new());
            let mut state = Partition::new(model.settings, &mut trace);
            for operation in operations {
                state.apply(operation, &mut trace);
                if state.is_halted() {
                    break;
                }
                let [once, twice] = [0; 2].map(|_| {
                    // Forces a refresh, which would otherwise return early.
                    state.refreshed = None;
                    state.refresh(&mut trace);
                    let events = trace.records().len();
                    (state.controller.revision, state.lease_expiry, state.last_caught_up, events)
                });
                assert_eq!(once, twice, "{operation:?}");
            }
        }
    }
}
