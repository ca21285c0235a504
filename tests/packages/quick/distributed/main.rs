//! Stands in for the crate `highwater`, which would compile every model and the command line again.

extern crate self as highwater;

use highwater_engine::{model, run};
use highwater_invariants as invariants;
use highwater_isr_distributed as isr_distributed;
use highwater_nodes as nodes;
use highwater_render as picture;

#[path = "../../../five_invariants_distributed.rs"]
mod five_invariants_distributed;
#[path = "../../../property_test.rs"]
mod property_test;
