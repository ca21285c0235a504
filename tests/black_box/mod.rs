//! Checks of real systems: `play` drives them, and `validate` reads their traces, histories and data folders.

mod play_generated;
mod play_lost_record;
mod play_mocks;
mod play_scenarios;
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
