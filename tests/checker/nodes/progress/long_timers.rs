//! Only a dense load on the real timers can hold, and a longer one accuses no correct protocol.

use super::family::Quirk::*;
use super::{
    BROKEN, Counts, Design, LONG_LOAD, allows_load, result, with_case, with_long_timers,
    with_short_timers, with_stress,
};
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;

#[test]
fn long_timers_never_make_a_broken_protocol_count_as_tested() {
    for seed in seeds(sized(14, 70)) {
        let dice = &mut Dice::new(seed, 0);
        let (quirk, case) = BROKEN[seed as usize % BROKEN.len()];
        let short = result(with_case(with_short_timers(quirk, dice), case));
        assert!(!["clean", "undecided"].contains(&short), "seed {seed}: {quirk:?} is {short}");

        let design = with_long_timers(quirk, dice);
        let context = format!("seed {seed}: {quirk:?} in {design:?}");
        let model = with_case(design.clone(), case);
        let long = result(model.clone());
        if allows_load(&design) {
            assert!(!["clean", "undecided"].contains(&long), "{context}");
        } else if long == "clean" {
            // A dense load is served at first under only these.
            assert!([StarvesBeat, KeepsAtEnd, JoinsAtEnd].contains(&quirk), "{context}");
            assert_eq!(
                Counts::of_lengths(&model, seed, 0..1, 0..=0).sum(LONG_LOAD),
                1,
                "{context}"
            );
        }
    }
}

#[test]
fn a_load_that_ends_before_the_bounds_tests_nothing_until_the_timeout_is_stated() {
    let model = |quirk| {
        let design = Design { quirk: quirk as usize, beat: 4, session: 16, lag: 16, idle: 60_000 };
        with_case(design, "recover,steady-writes")
    };
    let counts = |model| {
        let counts = Counts::of(&model, 0, 0..1);
        ["claims", "not_judged", "undecided", "violated"].map(|it| counts.sum(it))
    };
    assert_eq!(counts(model(Plain)), [0, 1, 0, 0]);
    assert_eq!(counts(model(Debounce)), [0, 1, 1, 0]);
    assert_eq!(counts(model(Plain).with_longest_timeout(16)), [1, 0, 0, 0]);
    assert_eq!(counts(model(Debounce).with_longest_timeout(16)), [0, 0, 0, 1]);
    assert_eq!(counts(model(CountsLag).with_longest_timeout(30 * 16)), [0, 1, 0, 0]);
}

#[test]
fn a_timer_does_not_stand_in_for_a_counted_timeout() {
    let model = |lag| {
        let design = Design {
            quirk: CountsAndKeepsAtEnd as usize,
            beat: 4,
            session: 30 * lag,
            lag,
            idle: 0,
        };
        with_case(design, "recover,steady-writes")
    };
    assert_eq!(result(model(8)), "healthy-replica-leaves-isr");
    let counts = Counts::of(&model(16).with_longest_timeout(30 * 16), 0, 0..1);
    assert_eq!(["claims", "not_judged"].map(|it| counts.sum(it)), [0, 1]);
}

#[test]
fn an_extreme_timeout_ends_a_case_with_its_limit() {
    let design = Design { quirk: Plain as usize, beat: 4, session: 16, lag: 16, idle: 0 };
    let verdict = |model| Scenario::new(model, Vec::new()).verdict();
    for model in [
        with_case(design.clone(), "latency-65535,steady-writes").with_latency(u16::MAX),
        with_case(design.clone(), "lone-write").with_longest_timeout(u32::MAX),
    ] {
        let verdict = verdict(model);
        assert!(verdict.halted.unwrap().contains("500,000 ticks"));
        assert!(!verdict.undecided.is_empty());
    }
    assert!(verdict(design.model().with_longest_timeout(u32::MAX)).is_clean());
}

model! {
    pub struct Batches {
        /// The writes that fill a batch; 0 for no limit.
        pub size: u16 = 0..=60_000,
        /// The ticks for which a batch waits.
        pub linger: u16 = 1..=60_000,
        /// Each write restarts that wait.
        pub restarts: bool,
    }
}

/// It has no timer until a write comes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Batcher(Vec<Value>);

impl Node for Batcher {
    type Config = Batches;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self(Vec::new())
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let &Batches { size, linger, restarts } = io.config();
        if restarts || self.0.is_empty() {
            io.set_timer("flush", linger);
        }
        self.0.extend(request.value());
        if self.0.len() == usize::from(size) {
            self.timeout("flush", io);
        }
    }

    fn timeout(&mut self, _: &'static str, io: &mut Io<Self>) {
        self.0.drain(..).for_each(|it| io.answer(Request::Write(it), Answer::Done));
    }
}

/// The numbers of runs that have held, are not judged, are undecided, and are violated.
fn under_load(batches: Batches, stress: &str) -> [u64; 4] {
    let model = Nodes::<Batcher>::new(1, batches).without_reads().responsive().serving_under_load();
    let counts = Counts::of_lengths(&with_stress(model, stress), 0, 0..1, 0..=0);
    ["claims", "not_judged", "undecided", "violated"].map(|it| counts.sum(it))
}

#[test]
fn a_batcher_is_judged_by_the_timer_that_a_write_sets() {
    for seed in seeds(sized(12, 300)) {
        let dice = &mut Dice::new(seed, 0);
        let linger = dice.pick(&[20, 100, 341, 342, 1000, 5000, 60_000]);
        let stress = dice.pick(&["load", "steady-writes"]);
        let context = format!("seed {seed}: {linger} ticks under {stress}");

        // A dense load fills it within two timeouts.
        let size = dice.within(&(2..=1024.min(2 * u32::from(linger)))) as u16;
        let correct = dice.pick(&[(size, true), (size, false), (0, false)]);
        let (size, restarts) = correct;
        let expected = if linger <= 341 { [1, 0, 0, 0] } else { [0, 1, 0, 0] };
        assert_eq!(under_load(Batches { size, linger, restarts }, stress), expected, "{context}");

        let endless = Batches { size: 0, linger, restarts: true };
        assert_eq!(under_load(endless, stress), [0, 0, 0, 1], "{context}");
    }
}
