//! Configuring a model by names: for command lines and files.

use crate::model::{BadParameter, KNOWN_BUGS, Model, Parameter, Rule};
use highwater_base::text::expected;

/// Checks that every parameter has a valid value.
///
/// # Errors
/// The first invalid parameter, and the reason.
pub fn check_parameters<M: Model>(model: &mut M) -> Result<(), BadParameter> {
    model.parameters().iter().try_for_each(|parameter| {
        let value = parameter.get(model);
        parameter.set(model, &value).map_err(|reason| BadParameter::new(parameter.name(), reason))
    })
}

/// The names of the disabled rules.
pub fn rules_off<M: Model>(model: &M) -> Vec<&'static str> {
    let off = model.rules().into_iter().filter(|rule| rule.is_on(model) == Some(false));
    off.map(|rule| rule.name()).collect()
}

/// The rules that differ from the unchanged protocol, as the end of a title.
pub(super) fn unusual_rules<M: Model>(model: &M) -> String {
    let rules = model.rules();
    let workarounds = || rules.iter().filter(|it| it.is_workaround() && it.is_optional());
    let has_all =
        workarounds().count() > 1 && workarounds().all(|it| it.is_on(model) == Some(true));
    let unusual = rules.iter().filter_map(|it| match (it.is_optional(), it.is_on(model)?) {
        (false, false) => Some(format!(" without {}", it.name())),
        (true, true) if !(has_all && it.is_workaround()) => Some(format!(" with {}", it.name())),
        _ => None,
    });
    has_all.then(|| format!(" with {KNOWN_BUGS}")).into_iter().chain(unusual).collect()
}

/// The enabled rules.
pub fn rules_on<M: Model>(model: &M) -> Vec<Rule<M>> {
    model.rules().into_iter().filter(|rule| rule.is_on(model) == Some(true)).collect()
}

/// Finds a parameter and a value with which the model satisfies `condition`. Tries each named value. For a parameter
/// that has its default value, also tries the value 1.
pub fn choice_for<M: Model>(
    model: &M,
    condition: impl Fn(&M) -> bool,
) -> Option<(Parameter<M>, &'static str)> {
    model.parameters().into_iter().find_map(|parameter| {
        let switched_on = parameter.is_usual(model).then_some("1");
        let choice = parameter.choices().iter().copied().chain(switched_on).find(|choice| {
            let mut chosen = model.clone();
            parameter.set_text(&mut chosen, choice).is_ok() && condition(&chosen)
        });
        choice.map(|choice| (parameter, choice))
    })
}

/// A copy of the model with a rule disabled, ready to run.
///
/// # Errors
/// The model is invalid without the rule.
pub fn ablated<M: Model>(model: &M, rule: &Rule<M>) -> Result<M, BadParameter> {
    let mut without = rule.taken_from(model);
    without.complete()?;
    Ok(without)
}

/// The model with the rule of that name disabled.
///
/// # Errors
/// The model has no such rule; the error lists the known ones.
pub fn without<M: Model>(model: &M, name: &str) -> Result<M, BadParameter> {
    let rules = model.rules();
    let known = rules.iter().filter(|rule| rule.is_on(model).is_some());
    let rule = known.clone().find(|rule| rule.name() == name);
    rule.map(|rule| rule.taken_from(model)).ok_or_else(|| {
        let rule = rules.iter().find(|rule| rule.name() == name);
        let choice = rule.and_then(|rule| choice_for(model, |it| rule.is_on(it).is_some()));
        let expected = choice.map_or_else(
            || expected(name, known.map(Rule::name)),
            |(parameter, choice)| format!("it exists with {} {choice}", parameter.name()),
        );
        BadParameter::new(name, format!("{} has no rule {name:?}; {expected}", model.title()))
    })
}

/// The model with the rule of that name enabled, and no other rule changed. A rule that this variant lacks is taken from
/// the nearest corrected one.
///
/// # Errors
/// The model has no such rule, or no variant in which it is enabled.
pub fn with_rule<M: Model>(model: &M, name: &str) -> Result<M, BadParameter> {
    let rules = model.rules();
    let title = model.title();
    let Some(rule) = rules.iter().find(|rule| rule.name() == name) else {
        if name == KNOWN_BUGS && rules.iter().any(Rule::is_workaround) {
            let mut workarounds = rules.iter().filter(|it| it.is_workaround());
            return workarounds.try_fold(model.clone(), |model, it| with_rule(&model, it.name()));
        }
        let expected = expected(name, rules.iter().map(Rule::name));
        return Err(BadParameter::new(name, format!("{title} has no rule {name:?}; {expected}")));
    };
    let is_on = |rule: &Rule<M>, model: &M| rule.is_on(model) == Some(true);
    let mut variants =
        [rule.enabled_in(model.clone())].into_iter().chain(model.corrected_variants());
    let Some(corrected) = variants.find(|variant| is_on(rule, variant)) else {
        return Err(BadParameter::new(name, format!("{name} cannot be enabled in {title}")));
    };
    let others = rules.iter().filter(|other| other.name() != name && !is_on(other, model));
    let mut with = others
        .fold(corrected, |it, other| if is_on(other, &it) { other.taken_from(&it) } else { it });
    with.fix_parameters(model.fixed_parameters());
    Ok(with)
}
