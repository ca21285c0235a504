//! Checks a list of properties.

use crate::model::{Checked, Model, Outcome, Places, Words, notable_answer};
use crate::property::monitor::DynMonitor;
use crate::property::{Check, Judgement, Past, Properties, Property, Transition};
use crate::vocabulary::{BEFORE_STATE, ONLY_STATE, PLAIN_VIOLATION};
use highwater_base::debug_text::beginning_of;
use highwater_base::text::cut;
use highwater_types::{Evidence, Findings, PropertyId, Renaming, Selection, Violation};
use std::fmt;
use std::hash::Hash;
use std::marker::PhantomData;

/// A list of properties of the model `M`. A model with other checks too keeps a [`PropertyGhost`] for such a list.
#[doc(hidden)]
pub trait Listed<M: Model>: 'static {
    /// The properties.
    const LIST: &'static [Property<M>];
    /// The number of the first one.
    const FIRST: usize = 0;
}

impl<M: Properties> Listed<M> for M {
    const LIST: &'static [Property<M>] = M::PROPERTIES;
}

/// Ghost state of a model's properties: the ones still to be checked, and their monitors.
pub struct PropertyGhost<M: Model, L = M> {
    list: PhantomData<fn() -> L>,
    active: Selection,
    /// Properties whose premise about the past has held.
    due: Selection,
    /// Each monitor, with the index of its property.
    monitors: Vec<(usize, Box<dyn DynMonitor<M>>)>,
}

impl<M: Model, L> fmt::Debug for PropertyGhost<M, L> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PropertyGhost")
            .field("active", &self.active)
            .field("due", &self.due)
            .field("monitors", &self.monitors)
            .finish()
    }
}

impl<M: Model, L> Clone for PropertyGhost<M, L> {
    #[inline]
    fn clone(&self) -> Self {
        let monitors = self.monitors.iter().map(|(number, monitor)| (*number, monitor.boxed()));
        Self { list: PhantomData, active: self.active, due: self.due, monitors: monitors.collect() }
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.active = other.active;
        self.due = other.due;
        if !(self.monitors.is_empty() && other.monitors.is_empty()) {
            self.monitors = other.clone().monitors;
        }
    }
}

/// Maximum number of characters of a state that an explanation shows completely.
const WHOLE_STATE_MAX: usize = 400;
/// Number of characters that it shows of a longer one.
const BEGINNING: usize = 120;

impl<M: Model, L: Listed<M>> PropertyGhost<M, L> {
    /// Whether some property checks steps, so that the state before each must be kept.
    #[doc(hidden)]
    pub const LOOKS_AT_STEPS: bool = {
        let mut number = 0;
        let mut looks = false;
        while number < L::LIST.len() {
            looks |= matches!(L::LIST[number].check, Check::Transition(_) | Check::Monitor(_));
            number += 1;
        }
        looks
    };

    /// Whether some property depends on the past.
    const LOOKS_BACK: bool = {
        let mut number = 0;
        let mut looks = false;
        while number < L::LIST.len() {
            looks |= L::LIST[number].past.is_some();
            number += 1;
        }
        looks
    };

    /// Records premises about the past that hold in a state.
    fn look_back(&mut self, model: &M, state: &M::State, is_initial: bool) {
        for (number, property) in self.checked() {
            let holds = match property.past {
                Some(Past::Once(premise)) => premise(model, state),
                Some(Past::AtFirst(premise)) => is_initial && premise(model, state),
                None => false,
            };
            if holds {
                self.due = self.due.with(property.id(number));
            }
        }
    }

    fn is_due(&self, number: usize) -> bool {
        L::LIST[number - L::FIRST].past.is_none() || self.due.contains_index(number)
    }

    fn numbered() -> impl Iterator<Item = (usize, &'static Property<M>)> + use<M, L> {
        L::LIST.iter().enumerate().map(|(index, property)| (L::FIRST + index, property))
    }

    fn select(is_selected: impl Fn(&Property<M>) -> bool) -> Selection {
        let selected = Self::numbered().filter(|(_, property)| is_selected(property));
        selected.fold(Selection::NONE, |all, (number, property)| all.with(property.id(number)))
    }

    fn checked(&self) -> impl Iterator<Item = (usize, &'static Property<M>)> + use<M, L> {
        let active = self.active;
        Self::numbered().filter(move |&(number, _)| active.contains_index(number))
    }

    #[cold]
    fn violate(&mut self, number: usize, words: String, findings: &mut Findings) {
        let property = L::LIST[number - L::FIRST].id(number);
        self.active = self.active.without(property);
        let evidence = Evidence::told(PLAIN_VIOLATION, words);
        findings.violations.push(Violation { property, evidence });
    }

    #[cold]
    fn violate_in(&mut self, number: usize, model: &M, state: &M::State, findings: &mut Findings) {
        let words = in_words(&L::LIST[number - L::FIRST], model, state);
        self.violate(number, words, findings);
    }

    /// Checks properties of single states.
    #[inline]
    fn check_state(&mut self, model: &M, state: &M::State, findings: &mut Findings) {
        for (number, property) in self.checked() {
            if Self::LOOKS_BACK && !self.is_due(number) {
                continue;
            }
            if !property.applies(model, state) {
                continue;
            }
            match property.check {
                Check::Always(holds) => {
                    findings.tested[number] += 1;
                    if !holds(model, state) {
                        self.violate_in(number, model, state, findings);
                    }
                }
                Check::Reachable(condition) => {
                    findings.tested[number] += u64::from(condition(model, state));
                }
                Check::Transition(_) | Check::Monitor(_) => {}
            }
        }
    }

    /// Applies an operation and checks the result; steps are checked only if the state `before` is given.
    #[inline]
    fn apply(
        &mut self,
        model: &M,
        before: Option<&M::State>,
        state: &mut M::State,
        operation: &M::Operation,
        findings: &mut Findings,
    ) -> Outcome<M::Answer> {
        let outcome = model.apply(state, operation);
        // Refusals are frequent. To keep their path short, `check` is not inlined.
        if !outcome.is_refused() || M::REFUSAL_CHANGES_STATE {
            self.check(model, before, state, (operation, &outcome), findings);
        }
        outcome
    }

    /// Checks an operation and the state after it.
    #[doc(hidden)]
    #[inline(never)]
    pub fn check(
        &mut self,
        model: &M,
        before: Option<&M::State>,
        after: &M::State,
        (operation, outcome): (&M::Operation, &Outcome<M::Answer>),
        findings: &mut Findings,
    ) {
        if let (Some(before), Outcome::Applied(answer)) = (before, outcome) {
            self.check_step(model, &Transition { before, operation, answer, after }, findings);
        }
        if Self::LOOKS_BACK {
            self.look_back(model, after, false);
        }
        self.check_state(model, after, findings);
    }

    /// Checks properties of steps.
    fn check_step(&mut self, model: &M, step: &Transition<'_, M>, findings: &mut Findings) {
        for (number, property) in self.checked() {
            let applies = |it: &Self| it.is_due(number) && property.applies(model, step.after);
            let judgement = match property.check {
                Check::Transition(_) if !applies(self) => continue,
                Check::Transition(holds) if holds(model, step) => Judgement::Holds,
                Check::Transition(_) => Judgement::Violated(step_in_words(model, step)),
                Check::Monitor(_) => {
                    // It watches even if a premise is false, or it would forget a part of the run.
                    let monitor = self.monitors.iter_mut().find(|(place, _)| *place == number);
                    let judgement = monitor.map(|(_, monitor)| monitor.watch(model, step));
                    judgement.filter(|_| applies(self)).unwrap_or(Judgement::Untested)
                }
                Check::Always(_) | Check::Reachable(_) => continue,
            };
            findings.tested[number] += u64::from(judgement != Judgement::Untested);
            if let Judgement::Violated(mut words) = judgement {
                if let Some(showing) = property.words {
                    words = format!("{words}: {}", showing(model, step.after));
                }
                self.violate(number, words, findings);
            }
        }
    }
}

/// Pages recognize the default texts by [`ONLY_STATE`] and [`BEFORE_STATE`], and show the state as a table instead.
fn in_words<M: Model>(property: &Property<M>, model: &M, state: &M::State) -> String {
    if let Some(words) = property.words {
        return words(model, state);
    }
    match state_in_short(state) {
        (whole, true) => format!("{ONLY_STATE}{whole}"),
        (beginning, false) => format!(
            "{} does not hold; to see why, give the property a `.showing(…)`{BEFORE_STATE}{beginning}",
            property.name
        ),
    }
}

/// The text of a state, or the beginning of a long one, and whether it is complete.
pub(super) fn state_in_short(state: &impl fmt::Debug) -> (String, bool) {
    // A character has at most four bytes.
    let text = beginning_of(state, 4 * WHOLE_STATE_MAX);
    if text.chars().count() <= WHOLE_STATE_MAX {
        (text, true)
    } else {
        (cut(&text, BEGINNING), false)
    }
}

fn step_in_words<M: Model>(model: &M, step: &Transition<'_, M>) -> String {
    let operation = model.operation_in_words(step.operation);
    match notable_answer(&model.answer_in_words(step.answer)) {
        Some(answer) => format!("{operation} answered {answer}"),
        None => operation,
    }
}

/// The methods of [`Checked`] with these names, for the properties of the list.
#[doc(hidden)]
impl<M: Model, L: Listed<M>> PropertyGhost<M, L> {
    pub fn properties() -> Vec<PropertyId> {
        Self::numbered().map(|(number, property)| property.id(number)).collect()
    }

    pub fn must_be_seen() -> Selection {
        Self::select(Property::is_reachable)
    }

    /// The properties that see steps, or depend on earlier states.
    pub fn of_runs() -> Selection {
        Self::select(|it| {
            it.past.is_some() || matches!(it.check, Check::Transition(_) | Check::Monitor(_))
        })
    }

    pub fn watch(model: &M, state: &M::State, active: Selection, findings: &mut Findings) -> Self {
        let mut ghost =
            Self { list: PhantomData, active, due: Selection::NONE, monitors: Vec::new() };
        for (number, property) in ghost.checked() {
            if let Check::Monitor(start) = property.check {
                ghost.monitors.push((number, start(model, state)));
            }
        }
        if Self::LOOKS_BACK {
            ghost.look_back(model, state, true);
        }
        ghost.check_state(model, state, findings);
        ghost
    }

    #[inline]
    pub fn identify(&self, words: &mut Words) {
        if Self::LOOKS_BACK {
            self.due.hash(words);
        }
        for (_, monitor) in &self.monitors {
            monitor.identify(words);
        }
    }

    pub fn identify_renamed(&self, renaming: &Renaming, words: &mut Words) {
        if Self::LOOKS_BACK {
            self.due.hash(words);
        }
        for (_, monitor) in &self.monitors {
            if !monitor.identify_renamed(renaming, words) {
                // The monitor may hold names, so states under different renamings must stay apart.
                monitor.identify(words);
                renaming.hash(words);
            }
        }
    }

    pub fn asymmetry(model: &M, selection: Selection, renaming: &Renaming) -> Option<String> {
        let ghost = Self::watch(model, &model.start(0)?, selection, &mut Findings::default());
        let mut monitors = ghost.monitors.iter();
        let (number, _) = monitors
            .find(|(_, monitor)| !monitor.identify_renamed(renaming, &mut Words::default()))?;
        Some(format!(
            "the monitor of {} may remember names of nodes, and cannot rename them; implement `Monitor::renamed` \
             (`Some(self.clone())` if it remembers none), or select other properties with --invariant",
            L::LIST[number - L::FIRST].name
        ))
    }
}

impl<M: Properties> Checked for M {
    type Ghost = PropertyGhost<M>;

    fn properties(&self) -> Vec<PropertyId> {
        PropertyGhost::<M>::properties()
    }

    fn usual(&self) -> Selection {
        PropertyGhost::<M>::select(|property| self.is_usual(property.name))
    }

    fn must_be_seen(&self) -> Selection {
        PropertyGhost::<M>::must_be_seen()
    }

    fn holds_until(&self, state: &M::State, selection: Selection) -> Places {
        let all = M::PROPERTIES.iter().enumerate();
        let selected = all.filter(|&(number, _)| selection.contains_index(number));
        selected.fold(Places::NONE, |places, (_, property)| places | property.places(self, state))
    }

    fn watch(
        &self,
        state: &M::State,
        selection: Selection,
        findings: &mut Findings,
    ) -> PropertyGhost<M> {
        PropertyGhost::watch(self, state, selection, findings)
    }

    #[inline]
    fn apply_watched(
        &self,
        state: &mut M::State,
        operation: &M::Operation,
        ghost: &mut PropertyGhost<M>,
        findings: &mut Findings,
    ) -> Outcome<M::Answer> {
        let before = PropertyGhost::<M>::LOOKS_AT_STEPS.then(|| state.clone());
        ghost.apply(self, before.as_ref(), state, operation, findings)
    }

    #[inline]
    fn apply_offered(
        &self,
        before: Option<&M::State>,
        state: &mut M::State,
        operation: &M::Operation,
        ghost: &mut PropertyGhost<M>,
        findings: &mut Findings,
    ) -> Outcome<M::Answer> {
        let Some(before) = before else {
            return self.apply_watched(state, operation, ghost, findings);
        };
        let before = PropertyGhost::<M>::LOOKS_AT_STEPS.then_some(before);
        ghost.apply(self, before, state, operation, findings)
    }

    const CHECKS_AFTERWARDS: Option<bool> =
        if M::REFUSAL_CHANGES_STATE { None } else { Some(PropertyGhost::<M>::LOOKS_AT_STEPS) };

    #[inline]
    fn check_applied(
        &self,
        (before, after): (Option<&M::State>, &M::State),
        applied: (&M::Operation, &Outcome<M::Answer>),
        ghost: &mut PropertyGhost<M>,
        findings: &mut Findings,
    ) {
        ghost.check(self, before, after, applied, findings);
    }

    #[inline]
    fn identify_ghost(&self, ghost: &PropertyGhost<M>, words: &mut Words) {
        ghost.identify(words);
    }

    fn identify_ghost_renamed(
        &self,
        ghost: &PropertyGhost<M>,
        renaming: &Renaming,
        words: &mut Words,
    ) {
        ghost.identify_renamed(renaming, words);
    }

    fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String> {
        PropertyGhost::<M>::asymmetry(self, selection, renaming)
    }

    #[inline]
    fn forgets(ghost: &PropertyGhost<M>) -> bool {
        !PropertyGhost::<M>::LOOKS_BACK && ghost.monitors.is_empty()
    }
}
