//! The command line: options, output, exit codes and bad input.

mod ablate;
mod bad_input;
mod basics;
mod changed_code;
mod corpus;
mod every_model;
mod exit_codes;
mod explore;
mod former_assertions;
mod github_action;
mod given_options;
mod help;
mod interrupt;
mod nightly;
mod nightly_causes;
mod nightly_interrupted;
mod nightly_issues;
mod nightly_of_users;
mod nightly_repeated;
mod other_rules;
mod scenario_errors;
mod scenario_input;
mod summary;
mod ui;
