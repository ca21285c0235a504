//! Checks of real systems: `play` drives them, `validate` reads their traces, histories and data folders, and `risk`
//! their configuration.

mod play_generated;
mod play_lost_record;
mod play_mocks;
mod play_scenarios;
mod risk;
mod trace_excuses;
mod trace_files;
mod trace_format;
mod trace_gaps;
mod trace_loggers;
mod trace_recording;
mod trace_refinement;
mod trace_verdicts;
mod validate_history;
mod validate_kafka;
