//! Stale messages that act only when a timer fires, against a naive check that repeats the run without the message.

use highwater::invariants::{InvariantId, Selection};
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::run::Run;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

model! {
    struct Whims {
        /// Decides what a node does with each input.
        seed: u32 = 0..=u32::MAX,
    }
}

const TIMERS: [(&str, u16); 2] = [("short", 1), ("long", 2)];

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct Visible {
    epoch: u32,
    entries: usize,
    committed: usize,
    leads: bool,
}

/// A message changes only its memory, which decides what its timers do.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Sluggish {
    visible: Visible,
    memory: u32,
}

impl Sluggish {
    fn dice(&self, input: impl Hash, io: &Io<Self>) -> Dice {
        let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one((io.id(), self, input));
        Dice::new(io.config().seed.into(), hash)
    }
}

impl Node for Sluggish {
    type Config = Whims;
    type Message = u32;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        for (name, ticks) in TIMERS {
            io.set_timer(name, ticks);
        }
        Self::default()
    }

    fn receive(&mut self, _: Id, epoch: u32, io: &mut Io<Self>) {
        self.memory += u32::from(self.dice(epoch, io).chance(1, 2));
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, TIMERS.into_iter().find(|it| it.0 == timer).unwrap().1);
        io.broadcast(self.visible.epoch);
        let roll = self.dice(timer, io).below(12);
        let it = &mut self.visible;
        match roll {
            0 | 1 => it.epoch += 1,
            2 => it.entries += 1,
            3 => it.committed = it.entries,
            4 => it.leads = !it.leads,
            _ => self.memory += 1,
        }
    }
}

impl LogNode for Sluggish {
    fn log(&self) -> LogView {
        let Visible { epoch, entries, committed, leads } = self.visible;
        LogView::new(epoch, vec![(0, None); entries], committed).leading(leads)
    }

    fn epoch_of(&epoch: &u32) -> Option<u64> {
        Some(epoch.into())
    }
}

fn timeout(node: Id, timer: &str) -> Step {
    Step::Timeout { node, timer: serde_json::from_value(timer.into()).unwrap(), choice: 0 }
}

/// The views of a node after these steps, and after each firing in some rounds of its timers.
fn future(model: &Nodes<Sluggish>, steps: &[Step], node: Id) -> Vec<Visible> {
    let mut run = Run::new(model, 0, Selection::NONE);
    for step in steps {
        run.apply(step);
    }
    let mut views = vec![run.state().inspect(node, |it| it.visible).unwrap()];
    for (timer, _) in TIMERS.into_iter().cycle().take(16) {
        run.apply(&timeout(node, timer));
        views.push(run.state().inspect(node, |it| it.visible).unwrap());
    }
    views
}

/// What the last of these steps, which delivers a stale message, does later.
fn naive(model: &Nodes<Sluggish>, steps: &[Step], node: Id) -> &'static str {
    let [with, without] = [steps, &steps[..steps.len() - 1]].map(|it| future(model, it, node));
    let now = with[0];
    let Some(first) = with[..3].iter().position(|&it| it != now) else {
        return if without[..3] == with[..3] { "nothing" } else { "keeps a timer from acting" };
    };
    if without[..=first].iter().any(|&it| it != now) {
        return "a change in any case";
    }
    if with[first].epoch > now.epoch || now.leads && !with[first].leads {
        return "campaigns or steps down";
    }
    // The further rounds begin with the first timer again.
    let mut steps = steps[..steps.len() - 1].to_vec();
    steps.extend(TIMERS[..first].iter().map(|it| timeout(node, it.0)));
    let is_reached = |it: &Visible| Visible { epoch: now.epoch, ..*it } == with[first];
    if future(model, &steps, node).iter().any(is_reached) { "only sooner" } else { "violated" }
}

#[test]
fn the_first_violation_is_that_of_a_naive_check() {
    let mut outcomes = BTreeMap::new();
    for seed in seeds(sized(1000, 10_000)) {
        let mut dice = Dice::new(seed, 0);
        let new = if dice.chance(1, 8) { Nodes::replayed } else { Nodes::new };
        let is_excepted = dice.chance(1, 8);
        let mut model: Nodes<Sluggish> = new(2, Whims { seed: seed as u32 }).with_log_invariants();
        if is_excepted {
            model = model.except("late-effects", "a test");
        }
        let mut run = Run::new(&model, 0, Selection::only(InvariantId::StaleEpochRejection));
        let mut steps = Vec::new();
        while steps.len() < 40 && run.failures().is_empty() {
            let messages: Vec<_> =
                run.state().messages().map(|(from, to, &epoch)| (from, to, epoch)).collect();
            let mut expected = "no stale message";
            if messages.is_empty() || dice.chance(1, 2) {
                steps.push(timeout(Id::new(dice.below(2) as usize), dice.pick(&TIMERS).0));
            } else {
                let (from, to, epoch) = dice.pick(&messages);
                let message = serde_json::from_value(epoch.to_string().into()).unwrap();
                steps.push(Step::Deliver { from, to, message, choice: 0 });
                if epoch < run.state().inspect(to, |it| it.visible.epoch).unwrap() {
                    expected = naive(&model, &steps, to);
                }
            }
            assert!(!run.apply(steps.last().unwrap()).is_refused(), "seed {seed}");
            let kind = run.failures().first().map(|it| it.violation.evidence.kind());
            let is_violated = expected == "violated" && !is_excepted;
            assert_eq!(
                kind,
                is_violated.then_some("stale-message-acts-later"),
                "seed {seed}: {expected}"
            );
            *outcomes.entry(expected).or_insert(0) += 1;
        }
    }
    assert!(outcomes.len() == 7 && outcomes.values().all(|&it| it >= 50), "{outcomes:?}");
}
