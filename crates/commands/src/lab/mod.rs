//! A command line for any model: all engines, with options, files, progress and pages.
//!
//! ```no_run
//! use highwater::prelude::*;
//!
//! # #[derive(Clone, Debug)]
//! # struct Counter { limit: u8 }
//! #
//! # impl Model for Counter {
//! #     type State = u8;
//! #     type Operation = i8;
//! #     type Answer = ();
//! #
//! #     fn parameters() -> Vec<Parameter<Self>> {
//! #         vec![Parameter::number("limit", "How far it may count", 0..=99, |it: &mut Self| &mut it.limit)]
//! #     }
//! #
//! #     fn initial(&self) -> impl IntoIterator<Item = u8> {
//! #         [0]
//! #     }
//! #
//! #     fn operations(&self, _count: &u8) -> impl IntoIterator<Item = i8> {
//! #         [1, 3, -1]
//! #     }
//! #
//! #     fn apply(&self, count: &mut u8, by: &i8) -> Outcome {
//! #         *count = count.saturating_add_signed(*by);
//! #         Outcome::Applied(())
//! #     }
//! # }
//! #
//! # impl Properties for Counter {
//! #     const PROPERTIES: &'static [Property<Self>] =
//! #         &[always("within-the-limit", |model: &Self, &count: &u8| count <= model.limit)];
//! # }
//!
//! fn main() -> ExitCode {
//!     Lab::new().model(Counter { limit: 8 }).main()
//! }
//! ```
//!
//! This module parses commands, prints results and sets exit codes, with one file per command. Everything else is in
//! other modules, for use without a command line.

mod ablate;
mod any;
mod certify;
mod choose;
mod command;
mod conform;
mod corpus;
mod exit;
mod explore;

mod help;
pub mod interrupt;
mod list;
mod live;
mod memory;
mod nightly;
mod options;
mod output;
mod pages;
mod parse;
mod play;
mod regressions;
mod replay;
mod report;
mod search;
mod shrink;
mod team;
mod ui;
mod until;

pub use command::Command;
pub use exit::{Exit, Failed};
pub use highwater_adapters::guest::Guest;
pub use options::thread_pool;
pub use output::{print, print_json, width};
pub use pages::Pages;
pub use parse::duration;
pub use play::System;

use crate::any::AnyModel;
use crate::lab::any::AnyGuest;
use crate::lab::command::AnyCommand;
use crate::live::Lively;
use crate::model::Checked;
use crate::text::{call_program, shell_quoted};
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

/// A program with all commands, for the models that are registered with it.
#[derive(Default)]
pub struct Lab {
    name: Option<&'static str>,
    about: &'static str,
    guests: Vec<Box<dyn AnyGuest>>,
    commands: Vec<Box<dyn AnyCommand>>,
    systems: Vec<System>,
    examples: Vec<(&'static str, &'static str)>,
}

impl Lab {
    /// A program without models.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the program's name, and its purpose in one sentence. The default is the name of the executable.
    #[must_use]
    pub fn named(self, name: &'static str, about: &'static str) -> Self {
        Self { name: Some(name), about, ..self }
    }

    /// Registers a model. The first one is the default for `--model`.
    #[must_use]
    pub fn model<M: Checked>(self, model: M) -> Self {
        self.guest(Guest::new(model))
    }

    /// Registers a model with liveness properties.
    #[must_use]
    pub fn lively<M: Checked + Lively>(self, model: M) -> Self {
        self.guest(Guest::new(model).lively())
    }

    /// Registers a model with extra metadata.
    #[must_use]
    pub fn guest<M: Checked>(self, guest: Guest<M>) -> Self {
        self.guests([guest.into_any()])
    }

    /// Registers several models of any type.
    #[must_use]
    pub fn guests(mut self, guests: impl IntoIterator<Item = Guest<AnyModel>>) -> Self {
        self.guests.extend(guests.into_iter().map(|guest| Box::new(guest) as Box<dyn AnyGuest>));
        self
    }

    /// Adds a command.
    #[must_use]
    pub fn command<C: Command>(mut self) -> Self {
        self.commands.push(command::boxed::<C>());
        self
    }

    /// Adds a real system for `play`: see [`System`].
    #[must_use]
    pub fn system(mut self, system: System) -> Self {
        self.systems.push(system);
        self
    }

    /// Adds examples, one per line, to a command's help. If `command` is empty, they go to the program's help.
    #[must_use]
    pub fn examples(mut self, command: &'static str, lines: &'static str) -> Self {
        self.examples.push((command, lines));
        self
    }

    /// Runs the command line of this process.
    pub fn main(self) -> ExitCode {
        let exit = self.run(std::env::args_os().collect());
        exit.unwrap_or_else(|failed| {
            output::error(&failed.0);
            failed.1
        })
        .into()
    }

    /// The first error in the definitions of the models, if any. Engines rely on correct definitions.
    fn flaw(&self) -> Option<String> {
        let mut names = BTreeSet::new();
        self.guests.iter().find_map(|guest| {
            let name = guest.name();
            if !names.insert(name) {
                return Some(format!("two models are called {name}"));
            }
            guest.flaw().map(|flaw| format!("the model {name} cannot be used: {flaw}"))
        })
    }

    fn run(&self, arguments: Vec<std::ffi::OsString>) -> Result<Exit, Failed> {
        // Messages suggest commands that start the program as the user did.
        let typed = arguments.first().map(|program| program.to_string_lossy().into_owned());
        let typed = self.name.map(str::to_owned).or(typed).unwrap_or_default();
        let name = Path::new(&typed).file_stem().unwrap_or_default().to_string_lossy();
        call_program(&name, &shell_quoted(&typed));
        if let Some(flaw) = self.flaw() {
            return Err(Failed::from(flaw));
        }
        choose::run(self, arguments)
    }
}
