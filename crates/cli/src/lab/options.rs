//! Options shared by several commands: the model, its parameters, and the properties to check.

use crate::lab::any::AnyRegistration;
use crate::lab::help::WHAT;
use crate::lab::rules::require_apart;
use crate::lab::typed::Typed;
use crate::lab::{Failed, Lab, parse};
use clap::{Arg, ArgAction, ArgMatches, Args};
use highwater_base::text::{expected, harmless};
use highwater_engine::model::{Checked, Fixed, Model, Parameter, Scope, with_rule, without};
use highwater_engine::run::NO_PANIC;
use highwater_engine::scenario::property_named;
use highwater_registry::any::AnyModel;
use highwater_registry::options::OptionEffects;
use highwater_types::{PropertyId, Selection};
use std::collections::BTreeSet;
use std::path::Path;

/// A parameter of a model as an option.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct ModelOption {
    /// The option, without the dashes.
    pub(crate) name: String,
    /// The model of the parameter.
    pub(crate) model: &'static str,
    pub(crate) choices: &'static [&'static str],
    pub(crate) scope: Scope,
    /// `None` unless help for this model is requested.
    pub(crate) help: Option<OptionHelp>,
}

/// The help text of a parameter.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct OptionHelp {
    pub(crate) words: String,
    pub(crate) heading: String,
    /// The default value for each [`Base`].
    pub(crate) defaults: [String; 3],
}

/// The configuration that options start from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Base {
    /// The model with its defaults, as `search` checks it.
    Usual,
    /// The model in its strictest variant, which should have no violation.
    Strict,
    /// The model with its defaults for exploration.
    Explored,
    /// The strict model with the configuration of a real system.
    Played,
}

impl Base {
    /// The kinds of model parameters that get command-line options.
    const fn scopes(self, draws: bool) -> &'static [Scope] {
        match self {
            Self::Strict if !draws => &[Scope::Model],
            Self::Explored => &[Scope::Model, Scope::Drawn, Scope::Offers],
            Self::Usual | Self::Strict | Self::Played => &[Scope::Model, Scope::Drawn],
        }
    }
}

/// Whether the command of this name draws the parameters that are not given.
pub(crate) fn draws(command: &str) -> bool {
    matches!(command, "search" | "ablate" | "nightly" | "generate")
}

/// The largest value of a drawn parameter that is tried to make it fit the given ones.
const FITTING_MAX: u32 = 64;

/// The model and its parameters, as the user typed them.
#[derive(Clone, Debug, Default)]
pub(crate) struct ModelArguments {
    pub(crate) model: Option<String>,
    pub(crate) with: Vec<String>,
    pub(crate) without: Vec<String>,
    /// Names of options, and their values.
    pub(crate) parameters: Vec<(String, String)>,
    /// Whether the command draws the other parameters.
    pub(crate) draws: bool,
    /// All options of the command.
    pub(crate) typed: Typed,
}

const MODEL: &str = "model";
const WITH: &str = "with";
/// Differs from the id of any parameter.
const WITH_ID: &str = "with rules";
const WITHOUT: &str = "without";
/// The parameter whose lists add up, so that several remedies of one report can be pasted.
const FAULTS: &str = "faults";

/// The parameters of all models as options; with help for one model, if `shown` names one.
pub(crate) fn options(lab: &Lab, shown: Option<&str>) -> Vec<ModelOption> {
    let is_shown = |registered: &AnyRegistration| Some(registered.name()) == shown;
    // The shown model comes first, because models share options, and the first one provides the help.
    let (first, others): (Vec<_>, Vec<_>) =
        lab.models.iter().partition(|registered| is_shown(registered));
    let models = first.into_iter().chain(others);
    models.flat_map(|registered| options_of(registered, is_shown(registered))).collect()
}

/// A model's parameters as options, with their help if `is_shown`.
fn options_of(registered: &AnyRegistration, is_shown: bool) -> Vec<ModelOption> {
    let explored = is_shown.then(|| registered.model.for_exploration());
    let option = |one: Parameter<AnyModel>| ModelOption {
        name: one.option(),
        model: registered.model.name(),
        choices: one.choices(),
        scope: one.scope(),
        help: explored.as_ref().map(|explored| OptionHelp {
            words: with_choices(one.help(), one.choices()),
            heading: format!("Options of {}", registered.family()),
            defaults: [&registered.model, &registered.strict, explored]
                .map(|model| harmless(&one.in_words(model)).into_owned()),
        }),
    };
    registered.model.parameters().into_iter().map(option).collect()
}

/// An option's help. Its choices are appended, unless the help mentions them all.
fn with_choices(help: &str, choices: &[&str]) -> String {
    if choices.iter().all(|choice| help.contains(choice)) {
        help.to_owned()
    } else {
        format!("{help}: {}", choices.join(" or "))
    }
}

/// Adds `--model`, `--with`, `--without`, and the model `options` that apply to this command. Equal parameters of several
/// models share an option.
///
/// # Errors
/// If the command has another option of that name.
pub(crate) fn with_model_options(
    command: clap::Command,
    lab: &Lab,
    options: &[ModelOption],
    base: Base,
) -> Result<clap::Command, Failed> {
    let first = lab.models.first().map_or("none", |registered| registered.name());
    let model = Arg::new(MODEL)
        .long(MODEL)
        .value_name("MODEL")
        .display_order(0)
        .help(format!("Model to check; see `list models` [default: {first}]"));
    let mut command = command.arg(model);
    let taken: Vec<_> =
        command.get_arguments().filter_map(Arg::get_long).map(str::to_owned).collect();
    if lab.models.iter().any(AnyRegistration::has_rules) {
        let rules = |id, long| {
            Arg::new(id)
                .long(long)
                .value_name("RULES")
                .value_delimiter(',')
                .value_parser(parse::name)
                .action(ArgAction::Append)
                .help_heading(WHAT)
        };
        // A program stores its enabled rules in a parameter of this name.
        if options.iter().all(|option| option.name != WITH) {
            command = command.arg(rules(WITH_ID, WITH).help("Enable these rules of the model"));
        }
        command = command.arg(
            rules(WITHOUT, WITHOUT).help("Disable these rules of the model; see `list rules`"),
        );
    }
    let (mut added, draws) = (BTreeSet::new(), draws(command.get_name()));
    for option in options.iter().filter(|option| base.scopes(draws).contains(&option.scope)) {
        let ModelOption { name, model, .. } = option;
        let is_drawn = option.scope == Scope::Drawn && base != Base::Explored;
        // A command's own options take precedence over a drawn parameter of the same name, and in `play` over any.
        if (is_drawn || base == Base::Played) && taken.contains(name) {
            continue;
        }
        if ["help", WITHOUT].contains(&name.as_str()) || taken.contains(name) {
            return Err(Failed::from(format!(
                "the model {model} cannot have a parameter of that name: `{}` has an option --{name}",
                command.get_name()
            )));
        }
        if !added.insert(name) {
            continue;
        }
        let is_list = option.help.as_ref().is_some_and(|help| help.defaults[0].contains(','));
        let starts_with_letter = |it: &OptionHelp| it.defaults[0].starts_with(char::is_alphabetic);
        let is_word = option.help.as_ref().is_some_and(starts_with_letter);
        let value_name = if is_list {
            "LIST"
        } else if option.choices.is_empty() && !is_word {
            "N"
        } else {
            "NAME"
        };
        let arg = Arg::new(name.clone())
            .long(name.clone())
            .value_name(value_name)
            .allow_negative_numbers(true)
            .hide(option.help.is_none())
            .hide_possible_values(true);
        let arg = if name == FAULTS {
            arg.action(ArgAction::Append).allow_hyphen_values(true)
        } else {
            arg
        };
        // Clap refuses other values, and lists the choices.
        let choices = choices(options, name);
        let arg = if choices.is_empty() { arg } else { arg.value_parser(choices) };
        command = command.arg(match &option.help {
            Some(OptionHelp { words, heading, defaults }) => {
                let default =
                    &defaults[if base == Base::Played { Base::Strict } else { base } as usize];
                // A name, such as that of the first leader, only follows the drawn numbers.
                let is_name = is_word && option.choices.is_empty() && default != "none";
                let default = if is_drawn && draws && !is_name { "drawn" } else { default };
                arg.help(format!("{words} [default: {default}]")).help_heading(heading.clone())
            }
            None => arg,
        });
    }
    Ok(command)
}

/// The choices for an option, from all models that have it; empty if one of them accepts any value.
fn choices(options: &[ModelOption], name: &str) -> Vec<&'static str> {
    let same = || options.iter().filter(|option| option.name == name);
    if same().any(|option| option.choices.is_empty()) {
        return Vec::new();
    }
    let mut known = BTreeSet::new();
    same()
        .flat_map(|option| option.choices)
        .copied()
        .filter(|choice| known.insert(*choice))
        .collect()
}

impl ModelArguments {
    /// Collects the user's options.
    pub(crate) fn of(matches: &ArgMatches, options: &[ModelOption]) -> Self {
        let text = |id: &str| {
            Some(matches.try_get_many::<String>(id).ok()??.cloned().collect::<Vec<_>>().join(","))
        };
        let rules = |id| matches.try_get_many::<String>(id).ok().flatten().into_iter().flatten();
        let mut parameters: Vec<(String, String)> = Vec::new();
        for ModelOption { name, .. } in options {
            let is_new = parameters.iter().all(|(known, _)| known != name);
            if let Some(value) = text(name).filter(|_| is_new) {
                parameters.push((name.clone(), value));
            }
        }
        Self {
            model: text(MODEL),
            with: rules(WITH_ID).cloned().collect(),
            without: rules(WITHOUT).cloned().collect(),
            parameters,
            draws: false,
            typed: Typed::default(),
        }
    }

    /// Whether no model and no model option was given.
    pub(crate) fn is_plain(&self) -> bool {
        self.model.is_none() && !self.has_options()
    }

    fn has_options(&self) -> bool {
        !(self.with.is_empty() && self.without.is_empty() && self.parameters.is_empty())
    }

    /// The arguments of a command that draws sequences. Refuses parameters that the sequences would ignore.
    pub(crate) fn for_sequences(self, lab: &Lab) -> Result<Self, Failed> {
        let sequences = &self.registered(lab)?.sequences;
        let why = "the model's random sequences choose this by themselves; leave the option out, or use `explore`";
        self.refuse(lab, |parameter| sequences.ignores(parameter), why)?;
        Ok(Self { draws: true, ..self })
    }

    /// Refuses a given parameter that the command would ignore.
    pub(crate) fn refuse(
        &self,
        lab: &Lab,
        is_ignored: impl Fn(&Parameter<AnyModel>) -> bool,
        why: &str,
    ) -> Result<(), Failed> {
        let parameters = self.registered(lab)?.model.parameters();
        let ignored = parameters.iter().find(|one| self.text_of(one).is_some() && is_ignored(one));
        ignored.map_or(Ok(()), |one| Err(Failed::from(format!("--{}: {why}", one.option()))))
    }

    /// The given value of a parameter.
    fn text_of<M>(&self, parameter: &Parameter<M>) -> Option<&String> {
        let option = parameter.option();
        self.parameters.iter().find(|(name, _)| *name == option).map(|(_, text)| text)
    }

    /// The selected model.
    pub(crate) fn registered<'l>(&self, lab: &'l Lab) -> Result<&'l AnyRegistration, Failed> {
        let Some(name) = &self.model else {
            return lab.models.first().ok_or_else(|| Failed::from("there is no model"));
        };
        lab.registered_as(name)
            .ok_or_else(|| Failed::from(format!("--model: {}", lab.unknown_model(name))))
    }

    /// The model with the user's parameters, if there are any.
    pub(crate) fn asked_for<M: Checked>(&self, model: &M) -> Result<Option<M>, Failed> {
        self.has_options().then(|| self.configure(model.clone())).transpose()
    }

    /// The model with the user's parameters, which its sequences and shrinking keep. It must have an initial state.
    pub(crate) fn configure<M: Checked>(&self, model: M) -> Result<M, Failed> {
        let parameters = model.parameters();
        let given = parameters.iter().filter_map(|it| Some((it.name(), self.text_of(it)?.clone())));
        let fixed = Fixed::new(given);
        let usual = model.clone();
        let mut model = self.configured(model).or_else(|why| self.fitted(&usual).ok_or(why))?;
        model.fix_parameters(fixed);
        if model.start(0).is_none() {
            let title = model.title();
            return Err(Failed::from(format!("{title} has no initial state with these options")));
        }
        Ok(model)
    }

    /// The model with the user's parameters, if they only conflict with the default of one that is drawn anyway.
    fn fitted<M: Checked>(&self, model: &M) -> Option<M> {
        let is_drawn =
            |it: &&Parameter<M>| it.scope() == Scope::Drawn && self.text_of(it).is_none();
        model.parameters().iter().filter(|it| self.draws && is_drawn(it)).find_map(|drawn| {
            (0..=FITTING_MAX).find_map(|number| {
                let mut model = model.clone();
                drawn.set(&mut model, &number.into()).ok()?;
                self.configured(model).ok()
            })
        })
    }

    /// The model with the user's parameters. Options of other models are refused, because the verdict would not be about
    /// the requested configuration.
    fn configured<M: Checked>(&self, mut model: M) -> Result<M, Failed> {
        let parameters = model.parameters();
        let is_own = |name: &str| {
            parameters.iter().any(|own| own.option() == name && own.scope() != Scope::Files)
        };
        if let Some((foreign, _)) = self.parameters.iter().find(|(name, _)| !is_own(name)) {
            let model = model.name();
            return Err(Failed::from(format!(
                "--{foreign}: the model {model} has no such option; see --model {model} --help"
            )));
        }
        let given = || parameters.iter().filter_map(|it| Some((it, self.text_of(it)?)));
        let refusal = |it: &Parameter<M>, why: &str| format!("--{}: {why}", it.option());
        let default = model.clone();
        for (parameter, text) in given() {
            parameter.set_text(&mut model, text).map_err(|why| refusal(parameter, &why))?;
        }
        let OptionEffects { ignores, .. } = OptionEffects::usual(&model);
        // A later option may take the effect of an earlier one away.
        for (parameter, text) in given() {
            // A change of a list, as in `+lose_disk`, does not ask for the rest of that list.
            let is_inherited = |why: &&str| {
                let mut unchanged = model.clone();
                text.starts_with(['+', '-'])
                    && parameter.set(&mut unchanged, &parameter.get(&default)).is_ok()
                    && ignores(&unchanged, parameter.name()) == Some(why)
            };
            if let Some(why) = ignores(&model, parameter.name()).filter(|it| !is_inherited(it)) {
                return Err(refusal(parameter, why).into());
            }
        }
        let of_program = self.parameters.iter().filter(|(name, _)| name == WITH);
        let of_program = of_program.flat_map(|(_, rules)| rules.split(','));
        require_apart(self.with.iter().map(String::as_str).chain(of_program), &self.without)?;
        for rule in &self.with {
            model = with_rule(&model, rule)
                .map_err(|error| Failed::from(format!("--with: {}", error.reason)))?;
        }
        for rule in &self.without {
            model = without(&model, rule)
                .map_err(|error| Failed::from(format!("--without: {}", error.reason)))?;
        }
        model.complete().map_err(|bad| {
            let parameter = parameters.iter().find(|one| one.name() == bad.name);
            let place = parameter.map_or(String::new(), |one| format!("--{}: ", one.option()));
            Failed::from(format!("{place}{}", bad.reason))
        })?;
        Ok(model)
    }
}

/// Selects invariants.
#[derive(Args, Debug)]
pub(crate) struct InvariantOptions {
    /// Check only these invariants, or `none`; see `list invariants`
    #[arg(long = "invariant", value_name = "NAMES", value_delimiter = ',', value_parser = parse::name)]
    names: Vec<String>,
}

impl InvariantOptions {
    pub(crate) fn names(&self) -> &[String] {
        &self.names
    }

    /// The properties to check; `usual` if none are named.
    pub(crate) fn selection<M: Checked>(
        &self,
        model: &M,
        usual: Selection,
    ) -> Result<Selection, Failed> {
        match self.names.as_slice() {
            [] => return Ok(usual),
            [none] if none == "none" => return Ok(Selection::NONE),
            _ => {}
        }
        self.names.iter().try_fold(Selection::NONE, |selection, name| {
            let property = property_named(model, name).ok_or_else(|| {
                let known = model.properties().into_iter().chain([NO_PANIC]);
                let expected = expected(name, known.map(|one| PropertyId::name(&one)));
                let model = model.name();
                Failed::from(format!("--invariant: {model} has no invariant {name:?}; {expected}"))
            })?;
            Ok(selection.with(property))
        })
    }
}

/// A pool with this number of threads; by default, one for each core.
///
/// # Errors
/// If the threads cannot be started.
pub fn thread_pool(threads: Option<u16>) -> Result<rayon::ThreadPool, Failed> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from)).build();
    pool.map_err(|error| Failed::from(format!("cannot start threads: {error}")))
}

/// Refuses an option that would act only in the second phase, for a command that has none.
pub(crate) fn require_no_second_phase<M: Model>(model: &M) -> Result<(), Failed> {
    let Some(parameter) = model.parameters().into_iter().find(|it| it.needs_second_phase(model))
    else {
        return Ok(());
    };
    Err(Failed::from(format!(
        "--{}: it acts after recovery, which `live`, --any-network and --no-second-phase omit; leave it out",
        parameter.option()
    )))
}

/// Fails early, before any work is done, if nothing could be written into `folder`.
pub(crate) fn require_writable(folder: &Path) -> Result<(), Failed> {
    let probe = || {
        std::fs::create_dir_all(folder)?;
        tempfile::Builder::new().prefix(".highwater-").tempfile_in(folder).map(drop)
    };
    probe().map_err(|error: std::io::Error| {
        Failed::from(format!("{}: cannot write into this folder: {error}", folder.display()))
    })
}
