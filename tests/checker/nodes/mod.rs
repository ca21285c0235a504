//! The simulator of nodes and its checks. `own_models/nodes` has the tests that need the examples.

mod at_rest;
mod checks;
mod clocks;
mod commanded_raft;
mod contract;
mod disks;
mod episodes;
mod fencing;
mod followers;
mod late_effects;
mod levels;
mod progress;
mod recovery;
mod responsive;
mod slow_disks;
mod successions;
mod varying;
mod views;
mod waived_recovery;
mod waived_steps;
mod warm_start;
