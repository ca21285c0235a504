//! Commands and options of features that a program was built without. They are errors that name the feature.

use crate::lab::Failed;
use clap::{Arg, Command};

/// The commands that this program lacks, each with the feature that adds it.
pub(crate) const MISSING: &[(&str, &str)] = &[
    #[cfg(not(feature = "web"))]
    ("ui", "web"),
    #[cfg(not(feature = "play"))]
    ("play", "play"),
];

/// The error for a command or option that needs `feature`.
pub(crate) fn missing(what: &str, feature: &str) -> Failed {
    Failed::from(format!(
        "{what}: this program was built without the feature `{feature}`; add it to the features of highwater-light \
         in Cargo.toml"
    ))
}

/// A command that accepts any arguments, so that the user learns of the feature and not of an unknown option.
pub(crate) fn placeholder(name: &'static str, feature: &str) -> Command {
    let any = Arg::new("any").num_args(0..).allow_hyphen_values(true).hide(true);
    Command::new(name).about(format!("Needs the feature `{feature}`")).arg(any)
}
