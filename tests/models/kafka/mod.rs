//! The ports of Kafka's specifications.

mod kip;
mod kip_commands;
mod kip_engines;
mod kraft;
mod kraft_clients;
mod kraft_engines;
mod kraft_equal_epoch;
mod kraft_lag;
mod kraft_liveness;
mod kraft_recovery;
mod ladder;
