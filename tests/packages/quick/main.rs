//! Stands in for the crate `highwater`, which would compile every model and the command line again.

extern crate self as highwater;

use highwater_engine::{model, run};
use highwater_invariants as invariants;
use highwater_isr as isr;
use highwater_render as picture;

#[path = "../../five_invariants.rs"]
mod five_invariants;
#[path = "../../property_test.rs"]
mod property_test;
