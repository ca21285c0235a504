//! The options that the user has typed, from which reports make whole commands.

use crate::lab::options::ModelOption;
use clap::ArgMatches;
use clap::parser::ValueSource;
use highwater_base::text::{published, shell_quoted};
use highwater_engine::model::Scope;
use std::ffi::OsString;

/// The options of this command line.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Typed(Vec<TypedOption>);

#[derive(Clone, PartialEq, Debug)]
struct TypedOption {
    /// Its name, without the dashes.
    name: String,
    /// `None` for a flag.
    value: Option<String>,
    /// Whether it selects the model, so that other commands take it too.
    is_of_model: bool,
}

impl Typed {
    pub(crate) fn of(
        command: &clap::Command,
        matches: &ArgMatches,
        options: &[ModelOption],
    ) -> Self {
        let typed = command.get_arguments().filter_map(|arg| {
            let (id, name) = (arg.get_id().as_str(), arg.get_long()?);
            (matches.value_source(id) == Some(ValueSource::CommandLine)).then_some(())?;
            let values: Vec<_> = matches.get_raw(id)?.map(|it| it.to_string_lossy()).collect();
            let is_parameter = options
                .iter()
                .any(|it| it.name == name && matches!(it.scope, Scope::Model | Scope::Drawn));
            Some(TypedOption {
                name: name.into(),
                value: arg.get_action().takes_values().then(|| values.join(",")),
                is_of_model: is_parameter || ["model", "with", "without"].contains(&name),
            })
        });
        Self(typed.collect())
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.0.iter().any(|it| it.name == name)
    }

    pub(crate) fn value(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|it| it.name == name)?.value.as_deref()
    }

    /// The arguments that repeat this command, without the `omitted` options, and with `further` ones.
    pub(crate) fn again(&self, command: &str, omitted: &[&str], further: &str) -> String {
        self.arguments(command, &|it| !omitted.contains(&&*it.name), further)
    }

    /// The arguments of another command for the same model. It draws or lacks the test that ends a run.
    pub(crate) fn instead(&self, command: &str, further: &str) -> String {
        self.arguments(command, &|it| it.is_of_model && it.name != "stress", further)
    }

    fn arguments(
        &self,
        command: &str,
        is_kept: &dyn Fn(&TypedOption) -> bool,
        further: &str,
    ) -> String {
        let kept =
            self.0.iter().filter(|it| is_kept(it)).map(|TypedOption { name, value, .. }| {
                value
                    .as_ref()
                    .map_or(format!(" --{name}"), |it| format!(" --{name} {}", shell_quoted(it)))
            });
        format!("{command}{} {further}", kept.collect::<String>()).trim_end().into()
    }
}

/// A command line for files. It has the `drawn` seed in place of a random one. The arguments of a driver, which follow
/// `--`, may be secret, so `"$@"` stands for them.
pub(crate) fn published_line(arguments: &[OsString], drawn: Option<u64>) -> String {
    let own = arguments.iter().skip(1).take_while(|it| *it != "--");
    let mut words: Vec<_> = own.map(|it| shell_quoted(&it.to_string_lossy())).collect();
    let rest = if words.len() + 1 < arguments.len() { " -- \"$@\"" } else { "" };
    if let Some(seed) = drawn {
        if let Some(at) = words.iter().position(|it| it == "--seed") {
            words.drain(at..at + 2);
        }
        words.retain(|it| *it != shell_quoted("--seed=random"));
        words.push(format!("--seed {seed}"));
    }
    format!("{} {}{rest}", published(), words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_published_line_repeats_the_run_and_has_no_secret() {
        for (typed, drawn, shown) in [
            ("search --seed random --html a;b", Some(7), "search --html 'a;b' --seed 7"),
            ("search --seed=random", Some(7), "search --seed 7"),
            ("search --seed 3", None, "search --seed 3"),
            ("play --driver d -- --password x", Some(7), "play --driver d --seed 7 -- \"$@\""),
        ] {
            let arguments: Vec<_> =
                ["own"].into_iter().chain(typed.split(' ')).map(Into::into).collect();
            assert_eq!(published_line(&arguments, drawn), format!("highwater {shown}"));
        }
    }
}
