//! What a program registers: models, commands of its own, and real systems.

use crate::lab::any::{AnyRegistration, AnyScenario};
use crate::lab::{Exit, Failed};
use clap::{ArgMatches, Args};
use highwater_base::text::expected;
use highwater_engine::live::Liveness;
use highwater_engine::model::Checked;
use highwater_engine::scenario::{Heading, Location, ScenarioError, ScenarioFile, text_in};
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use serde_json::Value;
use std::marker::PhantomData;
use std::path::Path;

/// A program with all commands, for the models that are registered with it.
///
/// In `main`, end with [`Lab::main`], as the [module](crate::lab) shows. In a test, search the models:
///
/// ```
/// use highwater::{isr_fetch, prelude::*};
///
/// Lab::new().model(isr_fetch::model()).check_search(1000, "findings");
/// ```
#[derive(Default)]
pub struct Lab {
    pub(crate) name: Option<&'static str>,
    pub(crate) about: &'static str,
    pub(crate) models: Vec<AnyRegistration>,
    pub(crate) commands: Vec<Box<dyn AnyCommand>>,
    pub(crate) systems: Vec<System>,
    pub(crate) examples: Vec<(&'static str, &'static str)>,
    pub(crate) counterexamples: &'static [&'static str],
    /// Options that are taken from the command line before it is parsed, each after its command.
    pub(crate) early_options: Vec<(&'static str, clap::Arg)>,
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
        self.register(Registration::new(model))
    }

    /// Registers a model with liveness properties, which adds the command `live`.
    #[must_use]
    pub fn model_with_liveness<M: Checked + Liveness>(self, model: M) -> Self {
        self.register(Registration::new(model).with_liveness())
    }

    /// Registers a model with its variants, fuzz targets and other metadata.
    #[must_use]
    pub fn register<M: Checked>(self, model: Registration<M>) -> Self {
        self.register_all([model.into_any()])
    }

    /// Registers several models of any type.
    #[doc(hidden)]
    #[must_use]
    pub fn register_all(
        mut self,
        models: impl IntoIterator<Item = Registration<AnyModel>>,
    ) -> Self {
        self.models.extend(models.into_iter().map(AnyRegistration));
        self
    }

    /// Adds a command.
    #[doc(hidden)]
    #[must_use]
    pub fn command<C: Command>(mut self) -> Self {
        self.commands.push(Box::new(Boxed::<C>(PhantomData)));
        self
    }

    /// Adds a real system for `play`: see [`System`].
    #[doc(hidden)]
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

    /// Sets scenario files, each of which fails without a rule. `nightly` then need not search without that rule.
    #[doc(hidden)]
    #[must_use]
    pub fn counterexamples(self, texts: &'static [&'static str]) -> Self {
        Self { counterexamples: texts, ..self }
    }

    /// The model with this name.
    pub(crate) fn registered_as(&self, name: &str) -> Option<&AnyRegistration> {
        self.models.iter().find(|model| model.name() == name)
    }

    /// The error for an unknown model name, with suggestions.
    pub(crate) fn unknown_model(&self, name: &str) -> String {
        let known = self.models.iter().map(AnyRegistration::name);
        format!("unknown model {name:?}; {}", expected(name, known))
    }

    /// Reads a scenario file of any model, or standard input for `-`.
    pub(crate) fn read(&self, file: &Path) -> Result<AnyScenario, ScenarioError> {
        self.parse(file, text_in(file)?.as_bytes())
    }

    /// Parses a scenario file of any model; errors name `file`.
    pub(crate) fn parse(&self, file: &Path, bytes: &[u8]) -> Result<AnyScenario, ScenarioError> {
        ScenarioFile::parse(&self.author(file, bytes)?.model, file, bytes)
    }

    /// Whether a file with this heading is a scenario of one of the models.
    pub(crate) fn has_written(&self, heading: &Heading) -> bool {
        self.models.iter().any(|model| model.has_written(heading))
    }

    /// The model that a scenario file belongs to.
    pub(crate) fn author(
        &self,
        file: &Path,
        bytes: &[u8],
    ) -> Result<&AnyRegistration, ScenarioError> {
        let text = highwater_engine::scenario::text_of(file, bytes)?;
        let heading = Heading::of(&text);
        if let Some(model) = self.models.iter().find(|model| model.has_written(&heading)) {
            return Ok(model);
        }
        let unknown = heading.model.as_ref().and_then(Value::as_str);
        let Some(unknown) = unknown else {
            // The file names no model: the first model's parser reports the exact error.
            let first = self.models.first();
            let no_model =
                || ScenarioError::new(file, Location::default(), "this program has no models");
            return first.ok_or_else(no_model);
        };
        let mut why = self.unknown_model(unknown);
        if self.name == Some("highwater") {
            why.push_str(". A finding of --program or --kafka needs that option again");
        }
        Err(highwater_engine::scenario::error_at(file, &text, "model", why))
    }
}

/// A system with a built-in driver. It adds an option to `play`, whose value is the folder of the system.
#[derive(Clone, Copy, Debug)]
pub struct System {
    /// The option, without the dashes.
    pub option: &'static str,
    /// The help text of the option.
    pub help: &'static str,
    /// Makes the command that starts the driver, from the option's value and a folder for files of this run.
    pub driver: fn(&Path, &Path) -> Result<std::process::Command, String>,
}

/// An additional command of a lab. Its fields are its options.
pub trait Command: Args + 'static {
    /// Its name on the command line.
    const NAME: &'static str;

    /// Runs the command. `lab` has the available models.
    ///
    /// # Errors
    /// The reason for which the command cannot continue.
    fn run(&self, lab: &Lab) -> Result<Exit, Failed>;
}

/// A [`Command`] of any type, as a trait object.
pub(crate) trait AnyCommand: Send + Sync {
    fn name(&self) -> &'static str;
    fn clap(&self) -> clap::Command;
    fn run(&self, matches: &ArgMatches, lab: &Lab) -> Result<Exit, Failed>;
}

/// Holds only the command's type: its value comes from the parsed options.
struct Boxed<C>(PhantomData<fn() -> C>);

impl<C: Command> AnyCommand for Boxed<C> {
    fn name(&self) -> &'static str {
        C::NAME
    }

    fn clap(&self) -> clap::Command {
        C::augment_args(clap::Command::new(C::NAME))
    }

    fn run(&self, matches: &ArgMatches, lab: &Lab) -> Result<Exit, Failed> {
        C::from_arg_matches(matches)?.run(lab)
    }
}
