//! Names of ack levels and read levels in files and on the command line.

use highwater_invariants::{AckLevel, ReadLevel};

/// An ack level's name in files and on the command line.
pub const fn ack_level(level: AckLevel) -> &'static str {
    match level {
        AckLevel::None => "NONE",
        AckLevel::Leader => "LEADER",
        AckLevel::Quorum => "QUORUM",
        AckLevel::AllIsr => "ALL_ISR",
    }
}

/// A read level's name in files and on the command line.
pub const fn read_level(level: ReadLevel) -> &'static str {
    match level {
        ReadLevel::Local => "LOCAL",
        ReadLevel::Leader => "LEADER",
        ReadLevel::Linearizable => "LINEARIZABLE",
    }
}

/// The ack level of that name.
pub(crate) fn ack_level_named(name: &str) -> Option<AckLevel> {
    let all = [AckLevel::None, AckLevel::Leader, AckLevel::Quorum, AckLevel::AllIsr];
    all.into_iter().find(|&level| ack_level(level) == name)
}

/// The read level of that name.
pub fn read_level_named(name: &str) -> Option<ReadLevel> {
    let all = [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable];
    all.into_iter().find(|&level| read_level(level) == name)
}
