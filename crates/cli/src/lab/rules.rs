//! Reads a scenario under other rules than those in its file.

use crate::lab::any::AnyScenario;
use crate::lab::help::WHAT;
use crate::lab::{Failed, Lab, parse};
use clap::Args;
use highwater_base::text::{expected, shell_quoted};
use highwater_engine::model::{BadParameter, Model, Parameter, rules_off, with_rule, without};
use highwater_engine::scenario::{ScenarioFile, text_of};
use highwater_registry::any::AnyModel;
use highwater_render::Picture;
use highwater_types::Selection;
use serde_json::Value;
use std::path::Path;

/// The parameter that selects a set of rules, in the models that have such sets.
pub(crate) const VARIANT: &str = "variant";

/// Options that replace the rules of a scenario file.
#[derive(Args, Debug, Default)]
pub(crate) struct RuleOptions {
    /// Run this variant of the protocol with all its rules, in place of the file's
    #[arg(long, help_heading = WHAT, value_name = "NAME")]
    variant: Option<String>,

    /// Enable these rules; see `list rules`
    #[arg(long, help_heading = WHAT, value_name = "RULES", value_delimiter = ',', value_parser = parse::name)]
    with: Vec<String>,

    /// Disable these rules
    #[arg(long, help_heading = WHAT, value_name = "RULES", value_delimiter = ',', value_parser = parse::name)]
    without: Vec<String>,
}

/// The rules that the options change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Rules {
    /// Those with which the scenario was saved.
    OfFile,
    /// Those of the registered model.
    OfProgram,
}

/// A scenario under the chosen rules.
pub(crate) struct ScenarioWithRules {
    pub(crate) file: AnyScenario,
    /// The name of these rules.
    pub(crate) title: String,
}

fn variant_parameter<M: Model>(model: &M) -> Option<Parameter<M>> {
    let mut parameters = model.parameters().into_iter();
    parameters.find(|one| one.name() == VARIANT && !one.choices().is_empty())
}

/// The variant of a model, if it has variants.
pub(crate) fn variant_of<M: Model>(model: &M) -> Option<String> {
    variant_parameter(model)?.get(model).as_str().map(str::to_owned)
}

/// Refuses a rule that is both enabled and disabled.
pub(crate) fn require_apart<'r>(
    mut with: impl Iterator<Item = &'r str>,
    without: &[String],
) -> Result<(), Failed> {
    let both = with.find(|rule| without.iter().any(|it| it == rule));
    both.map_or(Ok(()), |rule| {
        Err(Failed::from(format!("--with and --without both name {rule}; omit one")))
    })
}

impl RuleOptions {
    /// The options that give the rules of `model`.
    pub(crate) fn of(model: &AnyModel) -> Self {
        let without = rules_off(model).into_iter().map(str::to_owned).collect();
        Self { variant: variant_of(model), with: Vec::new(), without }
    }

    pub(crate) const fn are_given(&self) -> bool {
        self.variant.is_some() || !self.with.is_empty() || !self.without.is_empty()
    }

    /// The options as on a command line, each after a blank.
    pub(crate) fn typed(&self) -> String {
        let all =
            [(VARIANT, self.variant.as_slice()), ("with", &self.with), ("without", &self.without)];
        let given = all.into_iter().filter(|(_, values)| !values.is_empty());
        given
            .map(|(name, values)| format!(" --{name} {}", shell_quoted(&values.join(","))))
            .collect()
    }

    /// Parses a scenario file, and applies the options to `rules`.
    pub(crate) fn parse(
        &self,
        lab: &Lab,
        path: &Path,
        bytes: &[u8],
        rules: Rules,
    ) -> Result<ScenarioWithRules, Failed> {
        let registered = &lab.author(path, bytes)?.model;
        let mut file = match (&self.variant, rules) {
            (None, Rules::OfFile) => ScenarioFile::parse(registered, path, bytes)?,
            // Some parameters exist only in the variant of the file.
            (None, Rules::OfProgram) => {
                parse_omitting(registered, path, bytes, &["without", VARIANT])
                    .or_else(|_| parse_omitting(registered, path, bytes, &["without"]))?
            }
            (Some(variant), _) => {
                let mut file = parse_omitting(registered, path, bytes, &["without"])?;
                file.scenario.model = in_variant(&file.scenario.model, variant)?;
                file
            }
        };
        let model = &mut file.scenario.model;
        // The title is that of `base`, followed by the options that `base` lacks.
        let (mut base, mut options, name) = (model.clone(), String::new(), model.name());
        require_apart(self.with.iter().map(String::as_str), &self.without)?;
        let failed =
            |option: &str, bad: BadParameter| Failed::from(format!("{option}: {}", bad.reason));
        for rule in &self.with {
            *model = with_rule(model, rule).map_err(|bad| failed("--with", bad))?;
            match with_rule(&base, rule) {
                Ok(restored) if restored.title().len() < base.title().len() => base = restored,
                _ => options.push_str(&format!(" with {rule}")),
            }
        }
        for rule in &self.without {
            *model = without(model, rule).map_err(|bad| failed("--without", bad))?;
            options.push_str(&format!(" without {rule}"));
        }
        if self.are_given() {
            model.complete().map_err(|bad| failed(self.typed().trim(), bad))?;
        }
        let title = base.title() + &options;
        // A rule of a later variant makes the model that variant without all its other new rules: a long title.
        let title = if model.name() == name && title.len() < model.title().len() {
            title
        } else {
            model.title()
        };
        if model.start(file.scenario.start).is_none() {
            return Err(Failed::from(format!(
                "{}: {title} lacks its initial state",
                path.display()
            )));
        }
        Ok(ScenarioWithRules { file, title })
    }
}

/// Parses a scenario file as if it lacked these fields and parameters. The model may no longer have a rule that the
/// file disables.
fn parse_omitting(
    model: &AnyModel,
    path: &Path,
    bytes: &[u8],
    omitted: &[&str],
) -> Result<AnyScenario, Failed> {
    let whole = ScenarioFile::parse(model, path, bytes);
    let Ok(Value::Object(mut fields)) = text_of(path, bytes)?.parse() else { return Ok(whole?) };
    // A rule that the unchanged protocol lacks stays off.
    let mut optional = fields.get("without").and_then(Value::as_array).cloned().unwrap_or_default();
    optional.retain(|name| model.rules().iter().any(|it| it.is_optional() && name == it.name()));
    for name in omitted.iter().filter(|&&name| name != VARIANT || variant_of(model).is_some()) {
        fields.remove(*name);
        if let Some(Value::Object(parameters)) = fields.get_mut("parameters") {
            parameters.remove(*name);
        }
    }
    if let Some(Value::Object(parameters)) = fields.get_mut("parameters") {
        let renewed = model.parameters().into_iter().filter(Parameter::is_renewed);
        parameters.extend(renewed.map(|it| (it.name().into(), it.get(model))));
    }
    fields.extend((!optional.is_empty()).then(|| ("without".into(), optional.into())));
    let parsed = ScenarioFile::parse(model, path, Value::Object(fields).to_string().as_bytes());
    // Only the file itself has the places that an error should name.
    parsed.map_err(|error| whole.err().unwrap_or(error).into())
}

/// The model in a variant: a value of its parameter, or a later model of its family.
fn in_variant(model: &AnyModel, variant: &str) -> Result<AnyModel, Failed> {
    let failed = |reason| Failed::from(format!("--{VARIANT}: {reason}"));
    if let Some(parameter) = variant_parameter(model) {
        let mut model = model.clone();
        return parameter.set_text(&mut model, variant).map(|()| model).map_err(failed);
    }
    let (variants, name) = (model.corrected_variants(), model.name());
    if let Some(found) = variants.iter().find(|it| it.name() == variant) {
        return Ok(found.clone());
    }
    Err(failed(if variants.iter().all(|it| it.name() == name) {
        format!("the model {name} has no variants; enable a rule by --with")
    } else {
        let expected = expected(variant, variants.iter().map(Model::name));
        format!("{name} has no variant {variant:?}; {expected}")
    }))
}

impl ScenarioWithRules {
    /// The picture of the run. What the file expects is about other rules, so it is left out.
    pub(crate) fn picture(&self, path: &Path, selection: Selection) -> Picture {
        let mut picture = Picture::checking(&self.file, selection);
        (picture.expectation, picture.expectation_met) = (None, None);
        picture.title.clone_from(&self.title);
        picture.in_file(path)
    }

    /// Refuses an endless run: a replay cannot tell whether it still violates its liveness property.
    pub(crate) fn require_finite(&self, path: &Path) -> Result<(), Failed> {
        let why = "is an endless run; to test it under other rules, add --regression";
        let failed = |_| Err(Failed::from(format!("{}: {why}", path.display())));
        self.file.cycle_from.map_or(Ok(()), failed)
    }
}
