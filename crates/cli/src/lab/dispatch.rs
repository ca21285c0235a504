//! Parses the command line and selects the command; each command has a file of its own.

use crate::commands::ablate::Ablate;
use crate::commands::conform::Conform;
use crate::commands::corpus::{self, Corpus};
use crate::commands::explore::{self, Explore};
use crate::commands::list::List;
use crate::commands::live::Live;
use crate::commands::nightly::Nightly;
#[cfg(feature = "play")]
use crate::commands::play::{self, Play};
use crate::commands::replay::Replay;
use crate::commands::report::Report;
use crate::commands::search::Search;
use crate::commands::shrink::Shrink;
#[cfg(feature = "web")]
use crate::commands::ui::Ui;
use crate::lab::any::AnyRegistration;
use crate::lab::options::{Base, ModelArguments, ModelOption, draws, options, with_model_options};
use crate::lab::parse::with_whole_lists;
use crate::lab::registry::AnyCommand;
use crate::lab::typed::{Typed, published_line};
use crate::lab::{Exit, Failed, Lab, features};
use clap::error::ErrorKind;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use highwater_base::page;
use highwater_base::text::program;
use std::ffi::OsString;
use std::mem::ManuallyDrop;

const AFTER_HELP: &str = "\
Exit codes:
  0    clean, or as expected
  1    violated, or not as expected
  2    bad option or input
  3    undecided: no violation, but checking was incomplete
  4    the model is faulty, such as not deterministic; search --check-determinism shows where
  130  interrupted by Ctrl-C or SIGTERM before anything was found

Examples:
  highwater search                      find a violation and shrink it
  highwater replay findings/*.json      show it step by step
  highwater explore                     check every state within bounds
  highwater list invariants";

#[cfg(feature = "play")]
const PLAY: &str = "play";

/// Which commands get their options and help texts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    /// All commands.
    Whole,
    /// Only the selected command, for a faster start; the others get only a name.
    Needed,
}

/// The command line of a lab, for these arguments.
fn clap(
    lab: &Lab,
    options: &[ModelOption],
    arguments: &[OsString],
    extent: Extent,
) -> Result<Command, Failed> {
    let meant = arguments.get(1).and_then(|first| first.to_str());
    let meant = meant.filter(|first| *first != "help" && !first.starts_with('-'));
    let is_needed = |name: &str| extent == Extent::Whole || meant.is_none_or(|meant| meant == name);
    // Order 0 is for options that come first.
    let named = |name: &'static str| Command::new(name).next_display_order(1);
    let new = |name: &'static str, with: fn(Command) -> Command| {
        if is_needed(name) { with(named(name)) } else { named(name) }
    };
    let about = if lab.about.is_empty() { "A model checker and fuzzer" } else { lab.about };
    // Models have many options, so only the selected command gets them. For `help`, all commands get them.
    let own = |command: Command, base| {
        let is_named = |one: &OsString| *one == *command.get_name() || one == "help";
        if arguments.iter().any(is_named) {
            with_model_options(command, lab, options, base)
        } else {
            Ok(command)
        }
    };
    let mut command = Command::new(program())
        .about(about)
        .version(env!("CARGO_PKG_VERSION"))
        .max_term_width(100)
        .subcommand_required(true)
        .arg_required_else_help(true)
        .after_help(AFTER_HELP)
        .subcommand(own(new("search", Search::augment_args), Base::Usual)?)
        .subcommand(own(new("explore", Explore::augment_args), Base::Explored)?);
    if lab.models.iter().any(AnyRegistration::has_liveness) {
        command = command.subcommand(own(new("live", Live::augment_args), Base::Explored)?);
    }
    command = command
        .subcommand(new("replay", Replay::augment_args))
        .subcommand(new("shrink", Shrink::augment_args));
    #[cfg(feature = "web")]
    {
        command = command.subcommand(own(new("ui", Ui::augment_args), Base::Usual)?);
    }
    command = command
        .subcommand(own(new("ablate", Ablate::augment_args), Base::Strict)?)
        .subcommand(new("list", List::augment_args))
        .subcommand(new("report", Report::augment_args))
        .subcommand(own(new("nightly", Nightly::augment_args), Base::Strict)?)
        .subcommand(if is_needed("corpus") {
            corpus::with_options(new("corpus", Corpus::augment_args), lab, options)?
        } else {
            named("corpus")
        });
    let is_own = |name: &str| lab.commands.iter().any(|own| own.name() == name);
    // A lab's own `play` command replaces the built-in one, because the lab's command may predate it.
    #[cfg(feature = "play")]
    if !is_own(PLAY) {
        command = command.subcommand(if is_needed(PLAY) {
            own(play::with_systems(new(PLAY, Play::augment_args), lab), Base::Played)?
        } else {
            named(PLAY)
        });
    }
    for (name, feature) in features::MISSING.iter().filter(|(name, _)| !is_own(name)) {
        command = command.subcommand(features::placeholder(name, feature));
    }
    if lab.models.iter().any(|registered| registered.golden.is_some()) {
        command = command.subcommand(new("conform", Conform::augment_args));
    }
    let added = |one: &dyn AnyCommand| {
        if is_needed(one.name()) { one.clap() } else { Command::new(one.name()) }
    };
    Ok(lab.commands.iter().fold(command, |all, one| all.subcommand(added(&**one))))
}

fn parsed<C: FromArgMatches>(matches: &ArgMatches) -> C {
    C::from_arg_matches(matches).unwrap_or_else(|error| error.exit())
}

/// Whether the user requests help, or has given too few arguments.
fn asks_for_help(error: &clap::Error) -> bool {
    use ErrorKind::{DisplayHelp, DisplayHelpOnMissingArgumentOrSubcommand};
    matches!(error.kind(), DisplayHelp | DisplayHelpOnMissingArgumentOrSubcommand)
}

/// Prints help for the named model, by default the first, and exits. Only this function builds the help texts of
/// options.
fn help(lab: &Lab, arguments: &[OsString]) -> Result<Exit, Failed> {
    let named = named_in(arguments).and_then(|name| lab.registered_as(name));
    let shown = named.or(lab.models.first());
    let options = options(lab, shown.map(AnyRegistration::name));
    let command =
        super::help::grouped(lab.with_help(clap(lab, &options, arguments, Extent::Whole)?));
    let command = match shown {
        Some(registered) => explore::with_usual_bounds(command, registered.usual_bounds()),
        None => command,
    };
    command.try_get_matches_from(arguments).unwrap_or_else(|error| error.exit());
    Ok(Exit::Clean)
}

/// The model named on the command line.
fn named_in(arguments: &[OsString]) -> Option<&str> {
    let mut words = arguments.iter().filter_map(|word| word.to_str());
    let first = words.find(|word| word.starts_with("--model"))?;
    first.strip_prefix("--model=").or_else(|| words.next())
}

/// The seed of a command, if that was drawn at random.
fn random_seed(matches: &ArgMatches) -> Option<u64> {
    let is_random = matches.try_get_raw("seed").ok()??.eq(["random"]);
    matches.try_get_one("seed").ok()?.copied().filter(|_| is_random)
}

/// Prints a random seed at once, because the run may be killed. Programs that read JSON may mix both streams.
fn print_random_seed(matches: &ArgMatches) {
    let is_json = matches!(matches.try_get_one("json"), Ok(Some(true)));
    if let Some(seed) = random_seed(matches)
        && !is_json
    {
        super::output::error(&format!("seed {seed}"));
    }
}

/// Runs the selected command.
pub(crate) fn run(lab: &Lab, arguments: Vec<OsString>) -> Result<Exit, Failed> {
    let arguments = with_whole_lists(arguments);
    let options = options(lab, None);
    // Never dropped: it is needed until the process ends, and dropping it takes time.
    let mut command = ManuallyDrop::new(clap(lab, &options, &arguments, Extent::Needed)?);
    let matches = match command.try_get_matches_from_mut(&arguments) {
        Ok(matches) => matches,
        Err(error) if asks_for_help(&error) => return help(lab, &arguments),
        Err(error) => error.exit(),
    };
    let Some((name, matches)) = matches.subcommand() else {
        return Err(Failed::from("no command is given; see --help"));
    };
    let (innermost, its_matches) = matches.subcommand().unwrap_or((name, matches));
    page::set_command(published_line(&arguments, random_seed(its_matches)));
    if let Some(own) = lab.commands.iter().find(|command| command.name() == name) {
        return own.run(matches, lab);
    }
    if let Some((_, feature)) = features::MISSING.iter().find(|(missing, _)| *missing == name) {
        return Err(features::missing(name, feature));
    }
    // Model options belong to the innermost command.
    let mut given = ModelArguments::of(its_matches, &options);
    if let Some(command) = command.find_subcommand(name) {
        given.typed = Typed::of(command, matches, &options);
    }
    if name != "report" && draws(innermost) {
        given = given.for_sequences(lab)?;
    }
    if let ("search" | "explore" | "live" | "ablate" | "nightly", Ok(Some(out))) =
        (name, matches.try_get_one::<std::path::PathBuf>("out"))
    {
        highwater_engine::system::save_unfinished_in(out);
    }
    // A nightly run always begins with its seed.
    if name != "nightly" {
        print_random_seed(its_matches);
    }
    if matches!(name, "ablate" | "replay" | "shrink") {
        highwater_engine::watch::trail_all_runs(true);
    }
    match name {
        "search" => parsed::<Search>(matches).of(lab, &given),
        "explore" => parsed::<Explore>(matches).of(lab, given),
        "live" => parsed::<Live>(matches).of(lab, given),
        "ablate" => parsed::<Ablate>(matches).run(given.registered(lab)?, &given),
        "corpus" => parsed::<Corpus>(matches).of(lab, &given),
        "nightly" => parsed::<Nightly>(matches).run(given.registered(lab)?, &given, lab),
        "replay" => parsed::<Replay>(matches).run(lab),
        #[cfg(feature = "play")]
        PLAY => parsed::<Play>(matches).run(lab, matches, given),
        #[cfg(feature = "web")]
        "ui" => {
            let why =
                "`ui` offers the model's usual operations; leave the option out, or use `explore`";
            given.refuse(lab, |it| it.scope() == highwater_engine::model::Scope::Offers, why)?;
            parsed::<Ui>(matches).run(lab, &given)
        }
        "shrink" => parsed::<Shrink>(matches).of(lab),
        "conform" => parsed::<Conform>(matches).run(lab),
        "list" => parsed::<List>(matches).run(lab),
        "report" => parsed::<Report>(matches).run(lab),
        other => Err(Failed::from(format!("unknown command {other}"))),
    }
}
