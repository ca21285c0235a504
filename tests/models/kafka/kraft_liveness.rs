//! Liveness of the models of `KRaft`, compared with TLC: the numbers of states are the same, and TLC confirms the five
//! properties of `LivenessSpec` that apply here (all but the one about reassignments).

use crate::support::command::run;
use predicates::str::contains;

fn live(model: &str, options: &str) -> assert_cmd::assert::Assert {
    run(&format!("live --model {model} --view none --data-loss-shutdowns 0 {options}"), 3)
}

#[test]
fn liveness_agrees_with_tlc() {
    let three = "--brokers 3 --replication-factor 3 --init-isr-size 2 --values 1";
    for (model, options, states) in [
        ("kraft:3.5", "", "19 states"),
        ("kraft:3.5", "--leader-shrinks 1", "416 states"),
        ("kraft:3.5", three, "5531 states"),
        ("kraft:kip-966", "", "19 states"),
        ("kraft:kip-966", "--leader-shrinks 1", "415 states"),
    ] {
        // Without reassignments, their property is not tested.
        live(model, options).stdout(contains(states)).stdout(contains("kept: writes-are-answered"));
    }
}

#[test]
fn writes_with_acks_0_violate_no_liveness_property() {
    // With acks=0, and with acks=1, which the leader answers alone.
    let options =
        "--clients on --brokers 2 --replication-factor 2 --init-isr-size 2 --min-isr 2 --values 1";
    live("kraft:kip-966", options).stdout(contains("kept: writes-are-answered"));
}
