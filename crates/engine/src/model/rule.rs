//! Rules of a protocol that can be disabled to see their purpose.

use std::fmt;

/// The name that stands for all [workarounds](Rule::workaround) of a model.
#[doc(hidden)]
pub const KNOWN_BUGS: &str = "known-bugs";

/// Whether a rule is enabled; `None` if a configuration does not have it.
type IsOn<M> = dyn Fn(&M) -> Option<bool> + Send + Sync;

type Switch<M> = dyn Fn(&mut M) + Send + Sync;

/// A rule that protects a protocol from a failure, and can be disabled.
pub struct Rule<M> {
    name: &'static str,
    statement: &'static str,
    note: String,
    is_workaround: bool,
    is_optional: bool,
    /// Whether it is on in a scenario that does not name it, although it is optional.
    pub(crate) is_on_in_files: bool,
    is_on: Box<IsOn<M>>,
    switch_off: Box<Switch<M>>,
    /// Not every rule can be enabled.
    switch_on: Option<Box<Switch<M>>>,
}

impl<M> fmt::Debug for Rule<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rule").field("name", &self.name).finish_non_exhaustive()
    }
}

impl<M> Rule<M> {
    /// A rule stored in a field of the model, true while it is enabled. `statement` describes it in a sentence.
    pub fn new(name: &'static str, statement: &'static str, field: fn(&mut M) -> &mut bool) -> Self
    where
        M: Clone + 'static,
    {
        let is_on = move |model: &M| Some(*field(&mut model.clone()));
        let rule = Self::of(name, statement, is_on, move |model| *field(model) = false);
        Self { switch_on: Some(Box::new(move |model| *field(model) = true)), ..rule }
    }

    /// A rule that only some configurations have; `is_on` returns `None` for the others.
    pub fn of(
        name: &'static str,
        statement: &'static str,
        is_on: impl Fn(&M) -> Option<bool> + Send + Sync + 'static,
        switch_off: impl Fn(&mut M) + Send + Sync + 'static,
    ) -> Self {
        let is_on = Box::new(is_on);
        let switch_off = Box::new(switch_off);
        Self {
            name,
            statement,
            note: String::new(),
            is_workaround: false,
            is_optional: false,
            is_on_in_files: false,
            is_on,
            switch_off,
            switch_on: None,
        }
    }

    /// Lets `--with` enable a rule of [`Rule::of`].
    #[must_use]
    pub fn enabled_by(self, switch_on: impl Fn(&mut M) + Send + Sync + 'static) -> Self {
        Self { switch_on: Some(Box::new(switch_on)), ..self }
    }

    /// This rule, for a type that contains the model.
    pub fn seen_through<A: 'static>(
        self,
        model: fn(&A) -> &M,
        model_mut: fn(&mut A) -> &mut M,
    ) -> Rule<A>
    where
        M: 'static,
    {
        let Self {
            name,
            statement,
            note,
            is_workaround,
            is_optional,
            is_on_in_files,
            is_on,
            switch_off,
            switch_on,
        } = self;
        let through = |switch: Box<Switch<M>>| -> Box<Switch<A>> {
            Box::new(move |it| switch(model_mut(it)))
        };
        let is_on = Box::new(move |it: &A| is_on(model(it)));
        Rule {
            name,
            statement,
            note,
            is_workaround,
            is_optional,
            is_on_in_files,
            is_on,
            switch_off: through(switch_off),
            switch_on: switch_on.map(through),
        }
    }

    /// Adds a remark for lists of rules.
    #[must_use]
    pub fn noting(self, note: String) -> Self {
        Self { note, ..self }
    }

    /// Marks a workaround: a rule that only hides a known bug, or states an assumption. Unlike for other rules,
    /// `nightly` does not expect a violation without it.
    #[must_use]
    pub fn workaround(self, is_workaround: bool) -> Self {
        Self { is_workaround, ..self }
    }

    /// Whether it is a [workaround](Rule::workaround).
    pub fn is_workaround(&self) -> bool {
        self.is_workaround
    }

    /// Marks a rule that the unchanged protocol lacks. A title names it if it is on.
    #[doc(hidden)]
    #[must_use]
    pub fn optional(self, is_optional: bool, is_on_in_files: bool) -> Self {
        Self { is_optional, is_on_in_files, ..self }
    }

    #[doc(hidden)]
    pub fn is_optional(&self) -> bool {
        self.is_optional
    }

    /// Its name.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// The statement of the rule.
    pub fn statement(&self) -> &'static str {
        self.statement
    }

    /// The remark for lists of rules; may be empty.
    pub fn note(&self) -> &str {
        &self.note
    }

    /// Whether it is enabled; `None` if this configuration has no such rule.
    pub fn is_on(&self, model: &M) -> Option<bool> {
        (self.is_on)(model)
    }

    /// The model with the rule disabled.
    pub fn taken_from(&self, model: &M) -> M
    where
        M: Clone,
    {
        let mut without = model.clone();
        (self.switch_off)(&mut without);
        without
    }

    /// The model with the rule enabled, if it can be.
    pub(crate) fn enabled_in(&self, mut model: M) -> M {
        if let Some(switch_on) = &self.switch_on {
            switch_on(&mut model);
        }
        model
    }
}
