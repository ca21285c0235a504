//! The values of options that must work, and the combinations that a search draws from them.

use crate::{Node, Nodes};
use highwater_base::dice::Dice;
use highwater_base::text::expected;
use highwater_engine::machine::Declared;
use highwater_engine::model::{Fixed, Parameter, Scope};
use serde_json::Value;
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

/// One in this number of runs keeps all options at their defaults.
const DEFAULTS_ONE_IN: u32 = 4;

/// Number of refused combinations after which a run keeps the defaults.
const TRIES: u32 = 16;

/// Limits far above real use, so that a mistake such as an endless range ends at once.
const OPTIONS_MAX: usize = 2000;
const VALUES_MAX: usize = 1_000_000;

/// The name of each varied option, with its values.
pub(crate) type Values = Vec<(&'static str, List)>;

type List = Arc<[Value]>;

impl<N: Node> Nodes<N> {
    /// Declares the values of an option that must work beside its default, as in `.varying("batch", [2, 8])`.
    ///
    /// A quarter of the runs of a search have the defaults. The others draw each such option, in any combination that
    /// [`Node::check_config`] accepts. An option that is given on the command line stays as it is. A finding saves its
    /// values, and shrinks towards the defaults.
    ///
    /// # Panics
    /// If the configuration has no such option, or the option cannot have one of the values. Also beyond 2,000 varied
    /// options, or 1,000,000 values of one.
    #[must_use]
    #[track_caller]
    pub fn varying<T: Into<Value>>(
        mut self,
        option: &str,
        values: impl IntoIterator<Item = T>,
    ) -> Self {
        let options = options::<N>();
        let wanted = option.replace('_', "-");
        let Some(parameter) = options.iter().find(|it| it.option() == wanted) else {
            let known = expected(option, options.iter().map(Parameter::name));
            panic!("`varying`: {option:?} is no option, and a rule cannot vary; {known}");
        };
        let mut all = vec![parameter.get(&self.declared_config)];
        let mut known: HashSet<_> = all.iter().cloned().collect();
        let mut scratch = self.config().clone();
        for (number, value) in values.into_iter().map(Into::into).enumerate() {
            assert!(number < VALUES_MAX, "`varying`: {option}: give at most 1,000,000 values");
            if let Err(why) = parameter.set(&mut scratch, &value) {
                panic!("`varying`: {option}: {why}");
            }
            if known.insert(value.clone()) {
                all.push(value);
            }
        }
        let declared = Arc::make_mut(&mut self.values);
        declared.retain(|(name, _)| *name != parameter.name());
        declared.push((parameter.name(), all.into()));
        assert!(declared.len() <= OPTIONS_MAX, "`varying`: vary at most 2,000 options");
        self
    }

    /// The varied options that are not at their defaults.
    pub(crate) fn changed_options(&self) -> Vec<Parameter<N::Config>> {
        let varied = Varied::of(self, &Fixed::NONE).options.into_iter().map(|(option, _)| option);
        varied.filter(|it| it.get(&self.config) != it.get(&self.declared_config)).collect()
    }

    /// For each of those, the model with that default.
    pub(crate) fn nearer_to_defaults(&self) -> Vec<Self> {
        let with_default = |option: Parameter<N::Config>| {
            let mut model = self.clone();
            option
                .set(Arc::make_mut(&mut model.config), &option.get(&self.declared_config))
                .ok()?;
            model.declare_choices();
            Some(model)
        };
        self.changed_options().into_iter().filter_map(with_default).collect()
    }
}

/// The options of the nodes themselves. A program's parameter `with` only lists rules.
pub(crate) fn options<N: Node>() -> Vec<Parameter<N::Config>> {
    let mut all = N::Config::declared_parameters();
    all.retain(|it| it.scope() == Scope::Model && it.name() != "with");
    all
}

/// The options that one search draws.
pub(crate) struct Varied<N: Node> {
    options: Vec<(Parameter<N::Config>, List)>,
    has_given_faults: bool,
}

impl<N: Node> Varied<N> {
    pub(crate) fn of(model: &Nodes<N>, fixed: &Fixed) -> Self {
        let mut by_name: BTreeMap<_, _> =
            options::<N>().into_iter().map(|it| (it.name(), it)).collect();
        let free = model.values.iter().filter(|(name, _)| !fixed.contains(name));
        let with_parameters =
            free.filter_map(|(name, values)| Some((by_name.remove(name)?, Arc::clone(values))));
        Self { options: with_parameters.collect(), has_given_faults: fixed.contains("faults") }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.options.is_empty()
    }

    /// The model with a drawn combination; `None` for a run with the defaults. An option stays if the run's
    /// configuration has changed it already.
    pub(crate) fn draw(&self, model: &Nodes<N>, rng: &mut Dice) -> Option<Nodes<N>> {
        if self.is_empty() || rng.chance(1, DEFAULTS_ONE_IN) {
            return None;
        }
        (0..TRIES).find_map(|_| self.combination(model, rng))
    }

    fn combination(&self, model: &Nodes<N>, rng: &mut Dice) -> Option<Nodes<N>> {
        let mut drawn = model.clone();
        for (option, values) in &self.options {
            if option.get(&model.config) == option.get(&model.declared_config) {
                let value = &values[rng.below(values.len() as u32) as usize];
                option.set(Arc::make_mut(&mut drawn.config), value).ok()?;
            }
        }
        N::check_config(&drawn.config, drawn.setup.nodes).ok()?;
        drawn.declare_choices();
        // An option can take the clocks away, which a given fault needs.
        let disobeys = self.has_given_faults && drawn.ignores_option("faults").is_some();
        (!disobeys).then_some(drawn)
    }

    /// The options that drawn runs of these models change. The given options may rule out all values of another.
    pub(crate) fn changed(&self, models: &[Nodes<N>]) -> HashSet<&'static str> {
        const SAMPLES: usize = 256;
        let rng = &mut Dice::new(0, 0);
        let mut unchanged: Vec<_> = self.options.iter().map(|(option, _)| option).collect();
        let mut names = HashSet::new();
        for model in models.iter().cycle().take(SAMPLES) {
            let Some(drawn) = self.draw(model, rng) else { continue };
            unchanged.retain(|option| {
                let is_changed = option.get(&drawn.config) != option.get(&model.config);
                if is_changed {
                    names.insert(option.name());
                }
                !is_changed
            });
            if unchanged.is_empty() {
                break;
            }
        }
        names
    }
}
