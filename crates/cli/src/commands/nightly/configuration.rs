//! The configurations that a nightly run checks, and their differences from that of `search`.
//!
//! A model's strict variant has all rules, but may have smaller bounds, which help ablation. They must not hide what
//! `search` finds.

use crate::lab::Failed;
use crate::lab::options::ModelArguments;
use crate::report::{Ending, Stage, is_fault_parameter};
use highwater_engine::model::{Checked, Parameter, Scope};
use highwater_registry::Registration;
use highwater_registry::options::OptionEffects;

/// The models of a nightly run, with the user's options.
pub(super) struct Configuration<M> {
    /// The strict variant.
    pub(super) strict: M,
    /// The same with the larger bounds of `search`, if there are any, and the options that give the smaller ones.
    pub(super) wider: Option<(M, String)>,
}

impl<M: Checked> Configuration<M> {
    pub(super) fn of(registered: &Registration<M>, given: &ModelArguments) -> Result<Self, Failed> {
        let strict = given.configure(registered.strict.clone())?;
        let mut wider = registered.strict.clone();
        for one in differing(&registered.strict, &registered.model) {
            let usual = one.get(&registered.model);
            // A word in place of a number, such as `all`, is no limit.
            let is_larger = |bound| usual.as_f64().is_none_or(|usual| usual > bound);
            if one.get(&wider).as_f64().is_some_and(is_larger) {
                one.set(&mut wider, &usual)?;
            }
        }
        // If the larger bounds do not fit the strict variant, `stage` names the smaller ones.
        let wider = given.configure(wider).ok().and_then(|wider| {
            let smaller = differing(&strict, &wider);
            (!smaller.is_empty()).then(|| (wider, as_options(&smaller, &strict)))
        });
        Ok(Self { strict, wider })
    }

    /// Names the configuration, and the defaults in which `search` differs.
    pub(super) fn stage(&self, registered: &Registration<M>, given: &ModelArguments) -> Stage {
        let model = self.wider.as_ref().map_or(&self.strict, |(wider, _)| wider);
        let mut shown = model.parameters();
        shown.retain(|one| match one.scope() {
            Scope::Model => one.is_told(model),
            _ => given.parameters.iter().any(|(option, _)| *option == one.option()),
        });
        let (name, title) = (model.name(), model.title());
        let title = if title.contains(name) { title } else { format!("{name} {title}") };
        let mut remarks = String::new();
        let varied = (OptionEffects::usual(model).varied)(model, &model.fixed_parameters());
        let varied = varied.join(", ").replace('_', " ");
        remarks.extend((!varied.is_empty()).then(|| format!("; some runs vary {varied}")));
        let (usual, strict) = (&registered.model, &registered.strict);
        let mut others = differing(model, usual);
        others.retain(|one| one.get(model) == one.get(strict) && one.get(usual) != "");
        if !others.is_empty() {
            remarks
                .push_str(&format!("; unlike `search`, which has {}", as_options(&others, usual)));
        } else if model.title() == strict.title() && model.title() != usual.title() {
            remarks.push_str(&format!("; unlike `search`, which checks {}", usual.title()));
        }
        let with = |is_told: &dyn Fn(&&Parameter<M>) -> bool| {
            let told = shown
                .iter()
                .filter(is_told)
                .map(|one| format!(", {} {}", one.heading(), one.in_words(model)));
            format!("{title}{}{remarks}", told.collect::<String>())
        };
        let brief = model.facts().has_nodes.then(|| with(&|it| !is_fault_parameter(it.name())));
        Stage { brief, ..Stage::new(Stage::CONFIGURATION, Ending::Ran, with(&|_| true)) }
    }
}

/// The parameters in which two configurations differ, without those that each sequence draws.
fn differing<M: Checked>(model: &M, other: &M) -> Vec<Parameter<M>> {
    let mut parameters = model.parameters();
    parameters.retain(|one| {
        matches!(one.scope(), Scope::Model | Scope::Offers) && one.get(model) != one.get(other)
    });
    parameters
}

fn as_options<M: Checked>(parameters: &[Parameter<M>], model: &M) -> String {
    let options =
        parameters.iter().map(|one| format!("--{} {}", one.option(), one.as_typed(model)));
    options.collect::<Vec<_>>().join(" ")
}
