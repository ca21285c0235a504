//! Compares states that count as one.
//!
//! A *duplicate* has the identity of an earlier state, but differs from it by `Eq` or `Debug`. That is intended if the
//! identity omits irrelevant data, or renames nodes. It is sound if both states have the same set of results. The
//! difference may matter only later, so the successors of a duplicate are compared too.

use crate::audit::expansion::{Expansion, Observation, Space, Visited};
use crate::audit::sample::Budget;
use crate::model::Words;
use std::cell::OnceCell;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::rc::Rc;
use xxhash_rust::xxh3::xxh3_64;

/// Maximum number of compared duplicates that have one identity and one text.
const SAME_TEXT_MAX: usize = 4;
/// Bytes of text that take as long as one step.
const BYTES_PER_STEP: usize = 32;
/// Number of steps that take as long as the later phases of two states.
const STEPS_PER_ENDING: isize = 16;

/// The first state that was met with an identity.
struct Representative {
    visited: Visited,
    /// The digest of its text.
    text: OnceCell<u64>,
    /// Its results; `None` if it reaches a limit.
    results: OnceCell<Option<Vec<Observation>>>,
}

/// A duplicate, after the first state with its identity.
type Duplicate = (Rc<Representative>, Visited);

/// The states of an audit, by identity. The maps are never iterated: their order is random.
pub(super) struct Merges<'a> {
    space: &'a dyn Space,
    budget: Budget,
    representatives: HashMap<u128, Rc<Representative>>,
    /// Duplicates that are still to be compared, by generation, and then in a pseudo-random order.
    pending: BTreeMap<(u32, u64), Duplicate>,
    /// Number of duplicates so far.
    duplicates: u64,
    /// The generation of new duplicates: the number of duplicates on the path to them.
    generation: u32,
    /// Compared duplicates, by identity and text.
    compared: HashMap<(u128, u64), Vec<Visited>>,
    /// Whether the next duplicate is of the last generation. Taking turns with the first goes deep, and starves none.
    goes_deep: bool,
    /// Bytes of text, and steps from duplicates, that are left of the budget so far.
    bytes_left: isize,
    steps_left: isize,
    words: Words,
    text: String,
}

impl<'a> Merges<'a> {
    pub(super) fn new(space: &'a dyn Space, budget: Budget) -> Self {
        Self {
            space,
            budget,
            representatives: HashMap::new(),
            pending: BTreeMap::new(),
            duplicates: 0,
            generation: 0,
            compared: HashMap::new(),
            goes_deep: false,
            bytes_left: budget.bytes_per_state,
            steps_left: 0,
            words: Words::default(),
            text: String::new(),
        }
    }

    /// Adds a sampled state and its successors. Each one adds to the budget, so that it lasts to the last level.
    pub(super) fn add(&mut self, state: &Visited, expansion: Expansion) -> Result<(), String> {
        self.bytes_left += self.budget.bytes_per_state;
        self.steps_left += expansion.steps.len() as isize + 4;
        if !self.representatives.contains_key(&state.identity) {
            self.visit(state.clone())?;
        }
        expansion.successors.into_iter().try_for_each(|next| self.visit(next))?;
        self.compare_pending()
    }

    /// Spends the rest of the budget.
    pub(super) fn finish(mut self) -> Result<(), String> {
        self.steps_left += self.budget.steps_at_end;
        self.bytes_left += self.budget.steps_at_end;
        self.compare_pending()
    }

    /// Keeps a state if it is the first with its identity, or a duplicate.
    pub(super) fn visit(&mut self, state: Visited) -> Result<(), String> {
        if self.representatives.len() + self.compared.len() > self.budget.states_max {
            self.representatives.clear();
            self.compared.clear();
        }
        let first = match self.representatives.entry(state.identity) {
            Entry::Occupied(first) => Rc::clone(first.get()),
            Entry::Vacant(free) => {
                let (text, results) = Default::default();
                free.insert(Rc::new(Representative { visited: state, text, results }));
                return Ok(());
            }
        };
        let facts = |one: &Visited| (one.arrival.of_state, one.arrival.continues);
        if facts(&first.visited) != facts(&state) {
            return Err(self.wrong_merge(&first.visited, &state, "a property tells them apart"));
        }
        if state.arrival.continues && self.differs(&first, &state) {
            if self.pending.len() >= self.budget.states_max {
                self.pending.pop_first();
            }
            self.duplicates += 1;
            let order = xxh3_64(&self.duplicates.to_le_bytes());
            self.pending.insert((self.generation, order), (first, state));
        }
        Ok(())
    }

    fn differs(&mut self, first: &Representative, state: &Visited) -> bool {
        if self.space.are_unequal(&first.visited, state) {
            return true;
        }
        if self.bytes_left <= 0 {
            return false;
        }
        let text = self.digest(state);
        self.bytes_left -= self.text.len() as isize;
        text != *first.text.get_or_init(|| self.digest(&first.visited))
    }

    /// The digest of a state's text, which is left in `self.text`.
    fn digest(&mut self, state: &Visited) -> u64 {
        self.text.clear();
        self.space.describe(state, &mut self.text);
        xxh3_64(self.text.as_bytes())
    }

    fn compare_pending(&mut self) -> Result<(), String> {
        while self.steps_left > 0 {
            self.goes_deep = !self.goes_deep;
            let pending = &mut self.pending;
            let next = if self.goes_deep { pending.pop_last() } else { pending.pop_first() };
            let Some(((generation, _), (first, duplicate))) = next else { break };
            self.generation = generation + 1;
            let text = self.digest(&duplicate);
            self.steps_left -= (self.text.len() / BYTES_PER_STEP) as isize + 1;
            let compared = self.compared.entry((duplicate.identity, text)).or_default();
            let is_new = compared.iter().all(|one| self.space.are_unequal(one, &duplicate));
            if is_new && compared.len() < SAME_TEXT_MAX {
                compared.push(duplicate.clone());
                self.compare(&first, &duplicate)?;
            }
        }
        self.generation = 0;
        Ok(())
    }

    fn compare(&mut self, first: &Representative, duplicate: &Visited) -> Result<(), String> {
        if let Some(ending) = self.space.ending(duplicate) {
            self.steps_left -= STEPS_PER_ENDING;
            if self.space.ending(&first.visited) != Some(ending) {
                let how = "recovery violates a property after only one of them";
                return Err(self.wrong_merge(&first.visited, duplicate, how));
            }
        }
        if first.results.get().is_none() {
            let _ = first.results.set(self.results_of(&first.visited)?);
        }
        let results = self.results_of(duplicate)?;
        let (Some(Some(expected)), Some(results)) = (first.results.get(), results) else {
            return Ok(());
        };
        let one_sided = [(duplicate, &results, expected), (&first.visited, expected, &results)];
        for (state, own, others) in one_sided {
            let Some(only) = own.iter().find(|one| others.binary_search(one).is_err()) else {
                continue;
            };
            let expansion = self.space.expand(state, &mut self.words)?;
            let step = expansion.steps.iter().find(|step| step.1 == *only);
            let operation = step.and_then(|step| self.space.operation_in_words(&expansion, step.0));
            let operation = operation.map_or("an operation".into(), |one| format!("\"{one}\""));
            let how = format!("{operation} does not do the same in both");
            return Err(self.wrong_merge(&first.visited, duplicate, &how));
        }
        Ok(())
    }

    /// Expands a state, and returns the set of its results; `None` if it reaches a limit. The set ignores which
    /// operation has which result, because a renaming changes that.
    fn results_of(&mut self, state: &Visited) -> Result<Option<Vec<Observation>>, String> {
        let expansion = self.space.expand(state, &mut self.words)?;
        self.steps_left -= expansion.steps.len() as isize;
        expansion.successors.into_iter().try_for_each(|next| self.visit(next))?;
        let mut results: Vec<_> = expansion.steps.into_iter().map(|step| step.1).collect();
        // A step that stays within one identity is as good as a refusal.
        results.retain(|one| one.is_none_or(|(_, identity)| identity != Some(state.identity)));
        Ok((!expansion.is_limited).then(|| into_set(results)))
    }

    #[cold]
    fn wrong_merge(&self, one: &Visited, other: &Visited, how: &str) -> String {
        let [one, other] = [one, other].map(|it| self.space.in_short(it));
        format!(
            "two different states count as one, and {how}: {}. The states are {one} and {other}",
            self.space.cause_of_merges()
        )
    }
}

fn into_set(mut results: Vec<Observation>) -> Vec<Observation> {
    results.sort_unstable();
    results.dedup();
    results
}
