//! Common methods of the models of simulated groups.

/// The methods of [`Model`](highwater_engine::model::Model) that are the same for all simulated clusters. `$in_rust` is the
/// model's type in the public library. A model has `settings` with `nodes` and `rules`.
#[doc(hidden)]
#[macro_export]
macro_rules! cluster_model {
    ($name:literal, $in_rust:literal) => {
        fn name(&self) -> &'static str {
            $name
        }

        fn in_rust(&self) -> String {
            concat!("highwater::", $in_rust, "::default()").into()
        }

        fn operations(&self, state: &Self::State) -> impl IntoIterator<Item = Self::Operation> {
            let mut offered = Vec::new();
            self.offer(state, &mut offered);
            offered
        }

        fn under_rules_of(&self, other: &Self) -> Self {
            let mut model = self.clone();
            model.settings.rules = other.settings.rules;
            model
        }

        fn take_over(&self, state: &mut Self::State) {
            state.settings.rules = self.settings.rules;
        }

        #[inline]
        fn answer_in_short(answer: &Self::Answer) -> &'static str {
            answer.in_short()
        }
    };
}

/// Further methods for a model of a replicated log that records its `branches`, and whose `crash` has the field
/// `lose_unfsynced`. Such crashes form the class `crash_losing`, the last of [`log_classes!`].
#[doc(hidden)]
#[macro_export]
macro_rules! log_model {
    ($Operation:ident) => {
        #[inline]
        fn class(operation: &$Operation) -> Class {
            Class(match operation {
                $Operation::Crash { lose_unfsynced: true, .. } => $Operation::NAMES.len(),
                other => other.kind().0,
            })
        }

        fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
            let is_offered = |kind: Class| {
                is_offered(kind)
                    || $Operation::NAMES[kind.0] == "crash"
                        && is_offered(Class($Operation::NAMES.len()))
            };
            let mut model = self.clone();
            model.offers.left_out = $crate::Offers::ALL.of_kinds::<$Operation>(is_offered).left_out;
            model
        }

        fn reached(state: &Self::State) -> u64 {
            state.branches
        }
    };
}

/// The classes of operations of a [`log_model!`].
#[doc(hidden)]
#[macro_export]
macro_rules! log_classes {
    ($Operation:ident) => {{
        const CLASSES: [&str; $Operation::NAMES.len() + 1] = {
            let mut classes = ["crash_losing"; $Operation::NAMES.len() + 1];
            classes.split_at_mut($Operation::NAMES.len()).0.copy_from_slice($Operation::NAMES);
            classes
        };
        &CLASSES
    }};
}

/// [`cluster_model!`], and the methods for a model of a [`Group`](crate::Group). The model's method `begin`
/// starts its group. The module `$panel` draws it.
#[doc(hidden)]
#[macro_export]
macro_rules! group_model {
    ($name:literal, $in_rust:literal, $panel:ident) => {
        $crate::cluster_model!($name, $in_rust);

        fn initial(&self) -> impl IntoIterator<Item = Self::State> {
            [self.begin(Trace::default())]
        }

        fn apply(
            &self,
            state: &mut Self::State,
            operation: &Self::Operation,
        ) -> Outcome<Self::Answer> {
            state.apply(*operation)
        }

        fn rules(&self) -> Vec<Rule<Self>> {
            Rules::rules_of(|it: &mut Self| &mut it.settings.rules)
        }

        fn corrected_variants(&self) -> Vec<Self> {
            let mut corrected = *self;
            corrected.settings.rules = Rules::of(Variant::Hardened);
            vec![corrected]
        }

        fn answer_in_words(&self, answer: &Self::Answer) -> String {
            answer.in_words()
        }

        fn draw(&self, state: &Self::State, panel: &mut Panel) {
            $panel::draw(state, panel);
        }

        fn tell_start(&self, start: usize, story: &mut Story) -> Option<Self::State> {
            let mut state = (start == 0).then(|| self.begin(Trace::recording()))?;
            state.hosts.trace.take().report(&$panel::NAMES, story);
            Some(state)
        }

        fn tell(
            &self,
            state: &mut Self::State,
            operation: &Self::Operation,
            story: &mut Story,
        ) -> Outcome<Self::Answer> {
            state.hosts.trace = Trace::recording();
            let outcome = state.apply(*operation);
            state.hosts.trace.take().report(&$panel::NAMES, story);
            outcome
        }
    };
}
