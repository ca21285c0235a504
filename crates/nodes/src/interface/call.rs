//! The calls that hints recommend. A program in another language has its own words for each.

/// A call, as a hint for Rust spells it.
#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Call(pub &'static str);

impl Call {
    pub const OPTION_VALUES: Self = Self(r#".varying("NAME", [...])"#);
    pub const ELECTABLE: Self = Self("`.with_electable::<Controller>()`");
    pub const REFUSING_BELOW_MIN_INSYNC: Self = Self("`.refusing_below_min_insync()`");
    pub const WITHOUT_READS: Self = Self("call `without_reads`");
    pub const SERVING_UNDER_LOAD: Self = Self("`.serving_under_load()`");
    pub const FAILING_OVER: Self = Self("`.failing_over()`");
    pub const RESPONSIVE: Self = Self("`.responsive()`");
    pub const ANSWERING_EVERY_REQUEST: Self = Self("`.answering_every_request()`");
    pub const SURVIVING_ONE_WAY_FAULTS: Self = Self("`.surviving_one_way_faults()`");
    pub const SURVIVING_SLOW_FOLLOWERS: Self = Self("`.surviving_slow_followers()`");
    pub const SURVIVING_GRAY_FAILURES: Self = Self("`.surviving_gray_failures()`");
    pub const LATENCY: Self = Self("`.with_latency(ticks)`");
    pub const VARYING: Self = Self("`.varying(option, values)`");
    pub const LOSSES_IN_TURN: Self = Self("`Fault::LossesInTurn`");
    pub const CLOCK_RESET: Self = Self("`Fault::ClockReset`");
    pub const WITH_FENCING: Self = Self("`.with_fencing`");
    pub const LEADING: Self = Self("`LogView::leading`");
    pub const WITH_STATE_MACHINE: Self =
        Self("`LogView::with_applied` needs `Nodes::with_state_machine`");
    pub const NO_LOG: Self = Self("LogView::none()");
    pub const IS_RECOVERING: Self = Self("Node::is_recovering");
    pub const WITH_TORN_WRITES: Self = Self("Nodes::with_torn_writes");
    pub const WITH_CORRUPTION: Self = Self("Nodes::with_corruption");
    pub const EXCEPT_EPOCH_ORDER: Self = Self(".except(\"epoch-order\", reason)");
    pub const EXCEPT_CATCH_UP: Self = Self(".except(\"catch-up\", reason)");
    pub const EXCEPT_HW_WITHOUT_WRITES: Self = Self(".except(\"hw-without-writes\", reason)");
    pub const EXCEPT_BROKEN_LINKS: Self = Self(".except(\"broken-links\", reason)");
    pub const EXCEPT_DEAF_LEADERS: Self = Self(".except(\"deaf-leaders\", reason)");
    pub const EXCEPT_HUNG_DISKS: Self = Self(".except(\"hung-disks\", reason)");
    pub const EXCEPT_AGREEMENT_AT_REST: Self = Self(".except(\"agreement-at-rest\", reason)");
    pub const EXCEPT_LATE_EFFECTS: Self = Self(".except(\"late-effects\", reason)");
    pub const WITHOUT_EPOCHS: Self = Self("use `LogView::without_epochs`");
    pub const WITH_QUORUM: Self = Self("`LogView::with_quorum`");
    pub const EXCEPT_LOADS: Self = Self(".except(\"loads\", reason)");
    pub const RELIABLE_CONTROLLER: Self = Self(".without_faults([Fault::Controller])");
    pub const LONGEST_TIMEOUT: Self = Self(".with_longest_timeout(ticks)");
    pub const RESPONSIVE_WITHIN: Self = Self(".responsive_within(settle, answer)");
    pub const EXCEPT_FOLLOWER_HW: Self = Self(".except(\"follower-hw\", reason)");
}
