//! Histories of clients: examples with their expected verdicts, and random ones against brute force.

mod brute_force;
mod checked;
mod drains;
mod edn;
mod equality;
mod evidence;
mod keys;
mod lines;
mod logs;
mod objects;
mod random_logs;
mod random_objects;
mod random_transactions;
mod returns;
mod transactions;
mod values;
