//! Clocks stay within their bound and reach it, and timers follow them.

use highwater::{nodes::*, prelude::*};
use highwater_base::dice::seeds;
use highwater_engine::search::{SequenceOptions, Sequences};
use std::time::Duration;

model! { struct Watches; }

const DRIFT: u8 = 7;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Watch {
    /// The time of its last step.
    now: Duration,
    due: Duration,
    was_late: bool,
}

impl Node for Watch {
    type Config = Watches;
    type Message = ();
    type Disk = ();

    const ACTIONS: &'static [Action] = &[Action::Alone("look")];

    fn clock_drift(_config: &Watches) -> Option<u8> {
        Some(DRIFT)
    }

    fn start(_disk: Option<()>, io: &mut Io<Self>) -> Self {
        let ticks = 1 + 3 * io.id().index() as u16;
        io.set_timer("alarm", ticks);
        Self { now: io.now(), due: io.now() + Duration::from_millis(ticks.into()), was_late: false }
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn timeout(&mut self, _timer: &'static str, io: &mut Io<Self>) {
        assert!(io.now() >= self.due, "a timer fires early");
        *self = Self { was_late: io.now() > self.due, ..Self::start(None, io) };
    }

    fn act(&mut self, _action: &'static str, _peer: Id, io: &mut Io<Self>) {
        self.now = io.now();
    }
}

/// A node, also if it is paused or down, after a look at its clock.
fn look(model: &Nodes<Watch>, cluster: &Cluster<Watch>, node: Id) -> Watch {
    let (mut cluster, choice) = (cluster.clone(), 0);
    let look = Step::Act { node, action: "look".into(), peer: None, choice };
    for step in [Step::Resume { node }, Step::Restart { node, choice }, look] {
        model.apply(&mut cluster, &step);
    }
    cluster.inspect(node, Watch::clone).unwrap()
}

/// The greatest ratio of two clocks' progress in a step, in thousandths, and whether some timer was late.
fn extremes(model: &Nodes<Watch>) -> (u128, bool) {
    let options = SequenceOptions { operations: 40..=40, ..SequenceOptions::default() };
    let (source, mut ratio, mut was_late) =
        (Sequences::usual(model).source(model, &options), 0, false);
    for seed in seeds(60) {
        let mut cluster = model.start(0).unwrap();
        let all =
            |cluster: &Cluster<Watch>| [0, 1, 2].map(|node| look(model, cluster, Id::new(node)));
        for step in source.draw(seed, seed % 3, Vec::new()).operations {
            let before = all(&cluster);
            assert!(!model.apply(&mut cluster, &step).is_refused(), "{step:?}");
            let after = all(&cluster);
            let mut passed =
                [0, 1, 2].map(|it| after[it].now.checked_sub(before[it].now).unwrap().as_nanos());
            passed.sort_unstable();
            assert!(100 * passed[2] <= u128::from(100 + DRIFT) * passed[0], "{step:?}: {passed:?}");
            ratio = ratio.max((1000 * passed[2]).checked_div(passed[0]).unwrap_or(0));
            was_late |= after.iter().any(|it| it.was_late);
        }
    }
    (ratio, was_late)
}

#[test]
fn clocks_reach_their_bound_and_only_pauses_delay_timers() {
    for model in [Nodes::new(3, Watches), Nodes::replayed(3, Watches)] {
        assert_eq!(extremes(&model), (1070, true));
        assert_eq!(
            extremes(&model.clone().surviving(Fault::Pause, Limit::AtMost(1))),
            (1070, true)
        );
        assert_eq!(extremes(&model.without_faults([Fault::Pause])), (1070, false));
    }
}
