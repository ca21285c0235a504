//! Scenarios as actions on a real system, for the command `play`. See `docs/reference/drivers.md`.

pub use highwater_registry::plan::{
    Ack, Action, ClusterView, Message, NodeView, Plan, Playable, Stage, Unplayable,
};
