//! The model `isr:fetch`: ISR replication as Kafka's brokers do it. Followers fetch, a controller elects leaders from
//! the ISR, and followers learn the HW late. Unlike in Kafka, every change of the ISR begins a new epoch, and every
//! append is synced.

mod broker;
mod controller;
mod protocol;

pub use broker::Broker;
pub use controller::Controller;

use highwater_fuzzing::FuzzTarget;
use highwater_nodes::Nodes;
use highwater_registry::Registration;
use protocol::Isr;

/// Three brokers and a controller, with all rules and `min.insync.replicas=2`.
pub fn model() -> Nodes<Broker> {
    let rules = Isr {
        min_insync: 2,
        keep_hw: true,
        truncate_by_epoch: true,
        fence_old_leaders: true,
        require_min_insync: true,
        read_below_hw: true,
        confirm_reads: true,
        wait_for_joiner: true,
        sync_log: true,
    };
    Nodes::new(3, rules)
        .with_controller::<Controller>()
        .with_log_invariants()
        .with_electable::<Controller>()
        .with_assignment::<Controller>()
        .refusing_below_min_insync()
        .failing_over()
}

/// The model with its description and its fuzz target, for a `Lab`.
#[inline]
pub fn registration() -> Registration<Nodes<Broker>> {
    const TARGET: &str = "isr_fetch_ops";
    let targets =
        &[FuzzTarget { name: TARGET, quarters: 4, seeds: TARGET, takes_operations: true }];
    Registration { targets, ..Registration::new(model().built_in()) }.with_description(
        "one partition whose followers fetch, so acknowledgements can be lost or late",
    )
}
