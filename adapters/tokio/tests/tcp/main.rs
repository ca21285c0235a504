//! Under turmoil, sockets, clocks and disks behave as on a real machine.

mod faults;
mod lasting_connection;
#[path = "../support/search.rs"]
mod search;
