//! Common imports of the partition's files: `use crate::prelude::*;`.

pub(super) use crate::protocol::payload::{Content, Payload, Snapshot};
pub(super) use crate::protocol::pending::{PendingWrite, PendingWrites};
pub(super) use crate::protocol::state::{Controller, Replica};
pub(super) use crate::{
    Branch, CatchUpMode, ConfigurationError, Generator, GroupBuilder, Guard, Hw, IsrError,
    IsrEvent, IsrGroup, IsrModel, Observed, Offers, Operation, Operation as Op, Outcome, Partition,
    Profile, ReadResult, Reads, Recorder, RejectReason, Rules, Settings, ShownPayload, Trace,
    WriteReason, WriteResult, WriteTicket,
};
pub(super) use crate::{error::Granted, group::Submission};
pub(super) use highwater_base::dice::Dice;
pub(super) use highwater_engine::model::{self, Checked, Operation as _};
pub(super) use highwater_engine::run::Scenario;
pub(super) use highwater_engine::sim::Untraced;
pub(super) use highwater_invariants::{Event, Names, Observer, Packet, Settled, Stamped, View};
pub(super) use highwater_sim::prelude::*;
pub(super) use highwater_sim::{self as cluster, NUMBER_MAX, ScenarioNames as IsrNames, Served};
