//! proptest strategies for scenarios of any model. [`check`] is a complete property test. This one uses the strategy
//! directly:
//!
//! ```
//! use highwater::strategy;
//! use proptest::prelude::*;
//! # use highwater::prelude::*;
//! #
//! # #[derive(Clone, Debug)]
//! # struct Counter { limit: u8 }
//! #
//! # impl Model for Counter {
//! #     type State = u8;
//! #     type Operation = i8;
//! #     type Answer = ();
//! #
//! #     fn parameters(&self) -> Vec<Parameter<Self>> {
//! #         vec![Parameter::number("limit", "How far it may count", 0..=99, |it: &mut Self| &mut it.limit)]
//! #     }
//! #
//! #     fn initial(&self) -> impl IntoIterator<Item = u8> {
//! #         [0]
//! #     }
//! #
//! #     fn operations(&self, _count: &u8) -> impl IntoIterator<Item = i8> {
//! #         [1, 3, -1]
//! #     }
//! #
//! #     fn apply(&self, count: &mut u8, by: &i8) -> Outcome {
//! #         *count = count.saturating_add_signed(*by);
//! #         Outcome::Applied(())
//! #     }
//! # }
//! #
//! # impl Properties for Counter {
//! #     const PROPERTIES: &'static [Property<Self>] =
//! #         &[always("within-the-limit", |model: &Self, &count: &u8| count <= model.limit)];
//! # }
//!
//! proptest! {
//!     # #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]
//!     // (with #[test] in a test module)
//!     fn it_counts_no_further(case in strategy::scenarios(Counter { limit: 60 }, 1..=20)) {
//!         let verdict = case.verdict();
//!         prop_assert!(verdict.is_clean(), "{:?}", verdict.failures);
//!     }
//! }
//! # it_counts_no_further();
//! ```
//!
//! [`persist`] writes a scenario file for a failure that proptest has found.

use crate::check::{require_usable, search};
use crate::report::Finding;
use highwater_engine::model::{Checked, Model, Outcome};
use highwater_engine::run::{Failure, Scenario, caught};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{SequenceOptions, Sequences, Source, Tally};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

/// Scenarios of a model, with operations that it offers in each state. They shrink towards fewer operations, and
/// towards those that the model offers first.
///
/// # Panics
/// If the model has no initial state.
pub fn scenarios<M: Model>(
    model: M,
    operations: RangeInclusive<usize>,
) -> impl Strategy<Value = Scenario<M>> {
    let starts = highwater_engine::model::starts_of(&model);
    assert!(starts > 0, "the model {} has no initial state", model.name());
    (any::<Index>(), vec(any::<Index>(), operations)).prop_map(move |(start, choices)| {
        let start = start.index(starts);
        let mut state = model.start(start).expect("the initial state was counted");
        let (mut operations, mut offered) = (Vec::new(), Vec::new());
        for choice in choices {
            offered.clear();
            model.offer(&state, &mut offered);
            if offered.is_empty() {
                break;
            }
            let operation = offered.swap_remove(choice.index(offered.len()));
            // A panic is reported when the scenario runs.
            let outcome = caught(|| model.apply(&mut state, &operation));
            operations.push(operation);
            if !matches!(outcome, Ok(Outcome::Applied(_) | Outcome::Refused(_))) {
                break;
            }
        }
        Scenario { model: model.clone(), start, operations }
    })
}

/// Minimum number of sequences of [`check`].
const SEQUENCES_MIN: u64 = 16_384;

/// A property test of a model: searches 16,384 sequences, or more if `PROPTEST_CASES` says so, each with a number of
/// operations in this range. The seed is 0, or `PROPTEST_RNG_SEED`. proptest's other variables do not apply, since this
/// is Highwater's search. [`Lab::check_search`](crate::lab::Lab::check_search) also chooses the lengths, saves the
/// scenario, and fails if a property was never tested.
///
/// ```
/// # use highwater::prelude::*;
/// # #[derive(Clone, Debug)]
/// # struct Door;
/// # impl Model for Door {
/// #     type State = bool;
/// #     type Operation = ();
/// #     type Answer = ();
/// #     fn initial(&self) -> impl IntoIterator<Item = bool> { [false] }
/// #     fn operations(&self, _: &bool) -> impl IntoIterator<Item = ()> { [()] }
/// #     fn apply(&self, door: &mut bool, (): &()) -> Outcome { *door = !*door; Outcome::Applied(()) }
/// # }
/// # impl Properties for Door { const PROPERTIES: &'static [Property<Self>] = &[]; }
/// // (in a #[test])
/// highwater::strategy::check(&Door, 1..=20);
/// ```
///
/// # Panics
/// If a property is violated, a limit of the model is reached, no operation was applied, or the model is faulty. The
/// message of a violation has the shrunk run and its scenario file.
#[track_caller]
pub fn check<M: Checked>(model: &M, operations: RangeInclusive<usize>) {
    require_usable(model);
    let operations = *operations.start() as u32..=*operations.end() as u32;
    let options = SequenceOptions { operations, ..SequenceOptions::default() };
    let source = Sequences::usual(model).source(model, &options);
    let config = ProptestConfig::default();
    let sequences = SEQUENCES_MIN.max(config.cases.into());
    let seed = if let RngSeed::Fixed(seed) = config.rng_seed { seed } else { 0 };
    match search(model, &source, seed, sequences, None) {
        Err(failure) => panic!("{failure}"),
        Ok(Tally { halted: 0, .. }) => {}
        Ok(Tally { halted, .. }) => {
            let limit =
                (0..sequences).find_map(|one| source.draw(seed, one, Vec::new()).verdict().halted);
            panic!(
                "a limit of {} ended {halted} sequences: {}",
                model.title(),
                limit.unwrap_or_default()
            );
        }
    }
}

/// Saves a failure that a property test found: shrinks `case`, writes it into `folder` as a scenario file, and returns
/// the file's path. Call it with the final result of proptest; inside a test it would run for every step of proptest's
/// own shrinking.
///
/// # Errors
/// If `case` does not fail like `failure`, or the folder cannot be written.
pub fn persist<M: Checked>(
    case: &Scenario<M>,
    failure: &Failure,
    folder: &Path,
) -> std::io::Result<PathBuf> {
    let shrunk = Shrinker::new(Target::of(failure), || true).shrink(case);
    let shrunk = shrunk.ok_or_else(|| std::io::Error::other("the case does not fail like this"))?;
    Finding::new(&shrunk, None).save(folder)
}
