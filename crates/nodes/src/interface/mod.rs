//! The plain data that nodes and the simulator exchange: steps, faults, requests and views of logs.

pub(crate) mod action;
pub(crate) mod assignment;
pub(crate) mod call;
pub(crate) mod faults;
pub(crate) mod log_view;
pub(crate) mod members;
pub(crate) mod requests;
pub(crate) mod shape;
pub(crate) mod state_machine;
pub(crate) mod step;
