//! Common imports of the partition's files: `use crate::isr::prelude::*;`.

pub(super) use crate::cluster::prelude::*;
pub(super) use crate::cluster::{self, NUMBER_MAX, ScenarioNames as IsrNames, Served};
pub(super) use crate::dice::Dice;
pub(super) use crate::isr::payload::{Content, Payload, Snapshot};
pub(super) use crate::isr::pending::{PendingWrite, PendingWrites};
pub(super) use crate::isr::state::{Controller, Replica};
pub(super) use crate::isr::{
    Branch, CatchUpMode, ConfigurationError, Generator, GroupBuilder, Guard, Hw, IsrError,
    IsrEvent, IsrGroup, IsrModel, Observed, Offers, Operation, Operation as Op, Outcome, Partition,
    Profile, ReadResult, Reads, Recorder, RejectReason, Rules, Settings, ShownPayload, Trace,
    WriteReason, WriteResult, WriteTicket,
};
pub(super) use crate::isr::{error::Granted, group::Submission};
pub(super) use crate::model::{self, Checked, Operation as _};
pub(super) use crate::run::Scenario;
pub(super) use crate::sim::Untraced;
pub(super) use highwater_invariants::{Event, Names, Observer, Packet, Settled, Stamped, View};
