//! The trait [`StateMachine`]: the small trait to begin with. Every state machine is also a
//! [`Model`](crate::model::Model), so all commands work on it.

pub use highwater_engine::machine::{
    Declared, Drawn, Recurring, Reducible, Shrinkable, StateMachine,
};
