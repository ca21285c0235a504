//! Everything that your own model needs: `use highwater::prelude::*;`.

pub use crate::collections::{List, Map, Set};
pub use crate::lab::Lab;
pub use crate::live::{
    Fairness, Liveness, Promise, always_eventually, eventually, eventually_always,
    eventually_every_step, leads_to, leads_to_each, strongly, weakly,
};
pub use crate::machine::{Drawn, Recurring, Reducible, Shrinkable, StateMachine};
pub use crate::model::{Footprint, Model, Outcome, Parameter, Places};
pub use crate::property::{
    Judgement, Monitor, Properties, Property, Transition, always, monitor, no_deadlock, reachable,
    step,
};
pub use crate::{declare_model as model, operations};
pub use std::process::ExitCode;
