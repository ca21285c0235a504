//! A search draws the declared values of options, and names the options that it leaves alone.

use highwater::model::BadParameter;
use highwater::run::Phase;
use highwater::{nodes::*, prelude::*};
use highwater_engine::model::Fixed;
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_tests::scope::{Method, topics};
use std::collections::{BTreeMap, BTreeSet};

model! {
    struct Knobs {
        /// A rule.
        careful: bool,
        /// A batch of 8 panics at a request.
        batch: u8 = 0..=9,
        /// It must not exceed the batch.
        window: u8 = 0..=9,
        /// It has no effect.
        spare: u8 = 0..=9,
    }
}

#[derive(Clone, Hash, Debug)]
struct Server;

impl Node for Server {
    type Config = Knobs;
    type Message = ();
    type Disk = u8;

    fn check_config(config: &Knobs, _nodes: usize) -> Result<(), BadParameter> {
        if config.window > config.batch {
            return Err(BadParameter::new("window", "it exceeds the batch"));
        }
        Ok(())
    }

    fn start(_disk: Option<u8>, _io: &mut Io<Self>) -> Self {
        Self
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        assert_ne!(io.config().batch, 8);
        io.answer(request, Answer::Refused);
    }
}

fn plain() -> Nodes<Server> {
    Nodes::new(1, Knobs { careful: true, batch: 2, window: 1, spare: 0 }).with_clients()
}

fn model() -> Nodes<Server> {
    plain().varying("batch", [4, 6]).varying("window", [3, 5])
}

fn given(name: &'static str) -> Fixed {
    Fixed::new([(name, String::new())])
}

/// How many of 500 runs have each batch, window and spare.
fn drawn(model: &Nodes<Server>, fixed: Fixed) -> BTreeMap<[u8; 3], u32> {
    let source = Sequences::usual(model).fixing(fixed).source(model, &SequenceOptions::default());
    let mut counts = BTreeMap::new();
    for index in 0..500 {
        let Knobs { batch, window, spare, .. } = *source.draw(0, index, Vec::new()).model.config();
        *counts.entry([batch, window, spare]).or_default() += 1;
    }
    counts
}

fn left_open(model: &Nodes<Server>, fixed: Fixed, topic: &str) -> String {
    let mut model = model.clone();
    model.fix_parameters(fixed);
    let mut all = BTreeMap::from_iter(topics(&model, Method::Search));
    all.remove(topic).unwrap_or_default()
}

#[test]
fn runs_have_exactly_the_valid_combinations() {
    let mut valid = BTreeSet::new();
    for batch in [2, 4, 6] {
        for window in [1, 3, 5].into_iter().filter(|&it| it <= batch) {
            valid.insert([batch, window, 0]);
        }
    }
    let counts = drawn(&model(), Fixed::NONE);
    assert!(counts.keys().eq(&valid), "{counts:?}");
    assert!(counts[&[2, 1, 0]] > 125, "{counts:?}");
    assert_eq!(drawn(&plain(), Fixed::NONE).len(), 1);
}

#[test]
fn given_and_configured_options_stay() {
    assert!(drawn(&model(), given("window")).keys().eq(&[[2, 1, 0], [4, 1, 0], [6, 1, 0]]));
    let configured = model().with_configurations(&[(1, |it| (it.batch, it.spare) = (3, 1))]);
    let counts = drawn(&configured, Fixed::NONE);
    assert!(counts.keys().filter(|it| it[2] == 1).eq(&[[3, 1, 1], [3, 3, 1]]), "{counts:?}");
}

#[test]
fn options_that_never_vary_are_named() {
    let named = |fixed| left_open(&model(), fixed, "options");
    assert!(named(Fixed::NONE).starts_with("never varied: --spare;"));
    assert_eq!(named(given("spare")), "");
    // No other window fits that batch.
    assert_eq!(drawn(&model(), given("batch")).len(), 1);
    assert!(named(given("batch")).starts_with("never varied: --window, --spare;"));
    let of_exploration = BTreeMap::from_iter(topics(&model(), Method::Exploration));
    assert!(of_exploration["options"].contains("varies --batch, --window;"));
}

#[test]
fn unclaimed_disk_faults_are_named() {
    let named = |model| left_open(&model, Fixed::NONE, "disk faults");
    let all = ": lose_disk and io_error, which --faults can add; torn_write and corruption,";
    assert!(named(plain()).contains(all));
    let claiming = plain().surviving(Fault::IoError, Limit::All);
    assert!(named(claiming).contains(": lose_disk, which --faults can add; torn_write"));
}

#[test]
fn shrinking_keeps_only_the_values_that_matter() {
    let mut model = model().varying("batch", [8]).varying("spare", [7]);
    for (name, value) in [("batch", "8"), ("window", "5"), ("spare", "7")] {
        let parameter = model.parameters().into_iter().find(|it| it.name() == name).unwrap();
        parameter.set_text(&mut model, value).unwrap();
    }
    let write = Step::Write { node: Id::new(0), value: Value::new(0), choice: 0 };
    let scenario = highwater::run::Scenario { model, start: 0, operations: vec![write] };
    let target = Target { property: NO_PANIC, kind: "panic", phase: Phase::Operations };
    let shrunk = Shrinker::new(target, || true).shrink(&scenario).unwrap().scenario.model;
    let Knobs { batch, window, spare, .. } = *shrunk.config();
    assert_eq!([batch, window, spare], [8, 1, 0]);
}

#[test]
#[should_panic(expected = "batch: 10 is out of range 0 to 9")]
fn a_value_out_of_range_is_refused() {
    let _ = plain().varying("batch", [10]);
}

#[test]
#[should_panic(expected = "give at most 1,000,000 values")]
fn endless_values_are_refused() {
    let _ = plain().varying("batch", std::iter::repeat(2));
}

#[test]
#[should_panic(expected = "a rule cannot vary")]
fn a_rule_is_refused() {
    let _ = plain().varying("careful", [false]);
}
