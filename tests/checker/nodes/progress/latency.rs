//! Messages take the stated time, and that changes no verdict on a protocol whose timers allow for it.

use super::family::Quirk::*;
use super::{
    BROKEN, CORRECT, Counts, Design, result, with_case, with_long_timers, with_short_timers,
    with_stress,
};
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

model! {
    pub struct Stopwatches {
        /// Each sends in every tick up to this one.
        pub last_sent: u32 = 1..=100,
    }
}

/// For each link, the times at which its messages were sent and have arrived, in the order of arrival.
type Arrivals = BTreeMap<(Id, Id), Vec<(u32, u32)>>;

thread_local!(static ARRIVALS: RefCell<Arrivals> = RefCell::default());

/// Counts the ticks by a timer, and sends their number.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Stopwatch(u32);

impl Node for Stopwatch {
    type Config = Stopwatches;
    type Message = u32;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("tick", 1);
        Self(0)
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, 1);
        self.0 += 1;
        if self.0 <= io.config().last_sent {
            io.broadcast(self.0);
        }
    }

    /// In each tick, messages come before timers.
    fn receive(&mut self, from: Id, sent: u32, io: &mut Io<Self>) {
        ARRIVALS
            .with_borrow_mut(|it| it.entry((from, io.id())).or_default().push((sent, self.0 + 1)));
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        io.answer(request, Answer::Done);
    }
}

/// The delays on each link of five stopwatches. No message may be lost or overtaken.
fn delays(events: &str) -> Vec<BTreeSet<u32>> {
    let last_sent = 12;
    let model =
        Nodes::<Stopwatch>::new(5, Stopwatches { last_sent }).without_reads().with_latency(4);
    let model = with_stress(model.surviving_slow_followers(), &format!("{events},steady-writes"));
    assert_eq!(result(model), "clean");
    let of_link = |arrivals: Vec<(u32, u32)>| {
        assert!(arrivals.iter().map(|it| it.0).eq(1..=last_sent), "{events}: {arrivals:?}");
        arrivals.iter().map(|(sent, arrived)| arrived - sent).collect()
    };
    ARRIVALS.take().into_values().map(of_link).collect()
}

#[test]
fn messages_take_the_time_that_their_case_names() {
    let all = |links: &[BTreeSet<u32>]| links.iter().flatten().copied().collect::<BTreeSet<_>>();
    assert_eq!(all(&delays("heal")), [1].into());
    assert_eq!(all(&delays("latency-3")), [3].into());

    let by_link = delays("links-4");
    assert_eq!(all(&by_link), [1, 2, 3, 4].into());
    assert!(by_link.iter().all(|it| it.len() == 1), "{by_link:?}");
    let by_message = delays("jitter-4");
    assert_eq!(all(&by_message), [1, 2, 3, 4].into());
    assert!(by_message.iter().all(|it| it.len() > 1), "{by_message:?}");

    // A timeout counts as at least 16 ticks.
    let beside_slow = delays("latency-2,follower-slow");
    let links_with = |ticks| beside_slow.iter().filter(|&it| *it == [ticks].into()).count();
    assert_eq!([2, 36].map(links_with), [12, 8]);
}

/// A round trip is shorter than the time after which a follower repeats its fetch.
fn bearable_latency(design: &Design) -> u16 {
    design.beat / 3 * 2
}

#[test]
fn a_correct_protocol_is_clean_with_a_latency_and_slow_followers() {
    let mut held = 0;
    let mut unjudged = 0;
    for seed in seeds(sized(8, 100)) {
        let dice = &mut Dice::new(seed, 0);
        let quirk = dice.pick(&CORRECT);
        let first = u64::from(dice.below(16));
        for design in [with_short_timers(quirk, dice), with_long_timers(quirk, dice)] {
            let context = format!("seed {seed}: {quirk:?} in {design:?}");
            let latency = dice.pick(&[2, bearable_latency(&design)]);
            let model = with_case(design.clone(), "responsive").with_latency(latency);
            let counts = Counts::of(&model.surviving_slow_followers(), seed, first..first + 3);
            assert_eq!(["violated", "undecided"].map(|it| counts.sum(it)), [0, 0], "{context}");
            assert_eq!(counts.sum("claims") + counts.sum("not_judged"), 3, "{context}");
            held += counts.sum("claims");
            unjudged += counts.unjudged_despite_timers(&design);
        }
    }
    assert!(held > 4 * unjudged, "{held} cases held, and {unjudged} were not judged");
}

#[test]
fn a_latency_hides_no_bug() {
    for seed in seeds(sized(14, 140)) {
        let dice = &mut Dice::new(seed, 0);
        let (quirk, case) = BROKEN[seed as usize % BROKEN.len()];
        let design = with_short_timers(quirk, dice);
        let ticks = bearable_latency(&design);
        let spread = dice.pick(&["latency", "links", "jitter"]);
        // The waits among the events are made for messages of one tick.
        let (events, clients) = case.split_at(case.rfind(',').map_or(0, |comma| comma + 1));
        let case = format!("{events}{spread}-{ticks},{clients}");
        let result = result(with_case(design, &case).with_latency(ticks));
        assert!(!["clean", "undecided"].contains(&result), "seed {seed}: {quirk:?}, {case}");
    }
}

#[test]
fn clients_slow_down_for_a_protocol_that_ships_two_records_in_a_round_trip() {
    let design = Design { quirk: TwoRecords as usize, beat: 5, session: 20, lag: 16, idle: 0 };
    for spread in ["latency", "links", "jitter"] {
        let model = with_case(design.clone(), &format!("recover,{spread}-4,steady-writes"));
        assert_eq!(Counts::of(&model.with_latency(4), 0, 0..4).sum("claims"), 4, "{spread}");
    }
}
