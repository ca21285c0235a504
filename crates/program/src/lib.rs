//! Nodes in any language. A child process hosts them, and answers one line of JSON for each step.
//!
//! To the simulator they are ordinary nodes (`node`), whose state is either what the program reports, or the list of
//! their steps. A step that was seen before is answered from a `cache`. Any other goes to a free `child` of the
//! `program`, which first repeats the earlier steps if it has no instance in that state.

mod arguments;
mod cache;
mod child;
mod config;
mod experiment;
mod failure;
mod form;
mod hello;
mod host;
mod json;
mod model;
mod night;
mod node;
mod notes;
mod program;
mod reply;
mod requests;
mod variants;

pub use arguments::lab;

use arguments::{Invocation, Source};
use highwater_base::text::{call_foreign_program, printable};
use highwater_cli::lab::{Exit, Registration};
use highwater_engine::model::{Model, with_rule};
use program::Program;
use std::io::Write;
use std::process::ExitCode;

/// Runs the command line of this process, if it has `--program` or `--kafka` in place of `--model`.
pub fn main() -> Option<ExitCode> {
    let invocation = Invocation::parse(std::env::args_os().collect()).transpose()?;
    Some(invocation.and_then(run).unwrap_or_else(|why| failure::end(Exit::BadInput, &why)))
}

fn run(Invocation { source, arguments }: Invocation) -> Result<ExitCode, String> {
    call_foreign_program("highwater", &source.typed(), &source.published());
    night::begin(&arguments);
    let is_built_in = matches!(source, Source::Kafka(_));
    let program = Program::start(source, &arguments)?;
    let model =
        model::of(&program.hello).map_err(|why| format!("the program's answer to hello: {why}"))?;
    let model = if is_built_in { model.built_in() } else { model };
    // A night checks the program as it is shipped. Only a declared workaround may hide a bug.
    let strict = model
        .rules()
        .iter()
        .filter(|it| it.is_workaround())
        .fold(model.clone(), |it, rule| with_rule(&it, rule.name()).unwrap_or(it));
    let has = |option: &str| arguments.iter().any(|it| it == option);
    let shows_requests = has("--show-coverage") && !has("--json");
    let exit = lab()
        .register(Registration { strict, ..Registration::new(model) }.with_liveness())
        .main_with(arguments);
    if shows_requests && exit != Exit::BadInput.into() {
        let _ = write!(std::io::stdout(), "{}", program.requests_in_words());
    }
    let notes = program.notes();
    program.stop();
    failure::report_first(exit);
    match notes {
        Ok(notes) => {
            for note in notes {
                eprintln!("NOTE: {}", printable(&note));
            }
        }
        Err(why) if exit == Exit::Violated.into() => failure::mention(&why),
        Err(why) => return Err(why),
    }
    if program.variants.iter().any(variants::Variants::is_incomplete) && exit == Exit::Clean.into()
    {
        eprintln!(
            "NOT CHECKED: some of the nodes that differ only in the order of a set or by `is` (they are too many; run `search` too)"
        );
    }
    if let Some(why) = program.exceeded_limit().filter(|_| exit == Exit::Clean.into()) {
        failure::end(Exit::Undecided, &format!("undecided: {why}"));
    }
    Ok(exit)
}
