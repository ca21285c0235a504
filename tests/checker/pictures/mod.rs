//! Pages, diagrams and other renderings of a run.

mod epochs;
mod formats;
mod long_runs;
mod page_files;
mod sentences;
mod story;
