//! The claims of progress.

use crate::{Node, Nodes};

impl<N: Node> Nodes<N> {
    /// Adds clients, and claims progress while enough nodes are healthy, whatever has happened before. After a time to
    /// settle, these nodes answer each new request, a client that tries again succeeds, and their replicas catch up,
    /// stay in the ISR and learn the HW. See `docs/reference/progress.md`.
    #[must_use]
    pub const fn responsive(mut self) -> Self {
        self.claims.is_responsive = true;
        self.with_clients()
    }

    /// Claims [`Nodes::responsive`], and that a healthy node also answers the requests that it took earlier. With a
    /// controller, it answers even while too few replicas are healthy.
    #[must_use]
    pub const fn answering_every_request(mut self) -> Self {
        self.claims.answers_every_request = true;
        self.responsive()
    }

    /// Claims [`Nodes::responsive`], also while a follower can only send, or only receive.
    #[must_use]
    pub const fn surviving_one_way_faults(mut self) -> Self {
        self.claims.survives_one_way_faults = true;
        self.responsive()
    }

    /// Claims [`Nodes::responsive`], also beside a follower whose messages take over twice the longest timeout. A client
    /// that never pauses then waits at most twice as long as if that follower were cut off, plus a round trip.
    ///
    /// # Panics
    /// For a [`Simulation`](crate::Simulation), which delays its messages itself.
    #[must_use]
    #[track_caller]
    pub fn surviving_slow_followers(mut self) -> Self {
        assert!(self.factories.simulation.is_none(), "a simulation delays its messages itself");
        self.claims.survives_slow_followers = true;
        self.responsive()
    }

    /// Claims [`Nodes::responsive`], also while a link stays broken or a disk hangs, as long as enough nodes reach each
    /// other and the controller.
    ///
    /// * A link may break in one direction or both. A leader may also hear nobody, or reach only the controller. A node
    ///   at a broken link need not catch up, or stay in the ISR.
    /// * At a node with a hung disk, timers of 0 ticks never fire. Its other timers and its messages go on.
    ///
    /// [`Nodes::except`] gives up one part: `broken-links`, `deaf-leaders` or `hung-disks`.
    #[must_use]
    pub const fn surviving_gray_failures(mut self) -> Self {
        self.claims.survives_gray_failures = true;
        self.responsive()
    }

    /// Claims [`Nodes::responsive`] while healthy messages take up to this number of ticks, instead of one.
    ///
    /// # Panics
    /// For 0 ticks, and for a [`Simulation`](crate::Simulation), which delays its messages itself.
    #[must_use]
    #[track_caller]
    pub fn with_latency(mut self, ticks: u16) -> Self {
        assert!(ticks > 0, "a message takes at least one tick");
        assert!(self.factories.simulation.is_none(), "a simulation delays its messages itself");
        self.claims.latency = Some(ticks);
        self.responsive()
    }

    /// Claims [`Nodes::responsive`] with these bounds in ticks, instead of those that follow from the timers.
    #[must_use]
    pub const fn responsive_within(mut self, settle: u32, answer: u32) -> Self {
        self.claims.response_bounds = Some([settle, answer]);
        self.responsive()
    }

    /// States the longest timeout on which progress depends, in ticks. Without this, it is the longest timer. State it
    /// if your code counts a timeout in short timers or measures it by a clock, or if the longest timer is an idle one.
    #[must_use]
    pub const fn with_longest_timeout(mut self, ticks: u32) -> Self {
        self.claims.longest_timeout = Some(ticks);
        self
    }

    /// Adds clients, and claims that a whole cluster keeps up with a write in every tick, for longer than its timeouts:
    /// each write succeeds, and nobody leaves the ISR. A search tests that after the recovery of some runs.
    #[must_use]
    pub const fn serving_under_load(mut self) -> Self {
        self.claims.serves_under_load = true;
        self.with_clients()
    }

    /// Adds clients, and claims that a whole cluster serves again when its leader or a follower dies and stays down, if
    /// enough nodes are left. A search tests that after the recovery of some runs.
    #[must_use]
    pub const fn failing_over(mut self) -> Self {
        self.claims.fails_over = true;
        self.with_clients()
    }
}
