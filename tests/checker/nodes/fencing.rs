//! The checks of the further epochs, against a naive one that follows the manual. A seed decides what each node does.

use highwater::invariants::{InvariantId, Selection};
use highwater::model::Model;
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

/// A leader epoch, a leader, and the size of the ISR.
type Named = (u32, Option<Id>, usize);

/// The controller epoch, and the epochs of the two brokers.
type Numbers = [Option<u32>; 3];

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Fickle {
    is_controller: bool,
    leader_epoch: u32,
    entries: usize,
    committed: usize,
    numbers: Numbers,
    named: Option<Named>,
    /// No check sees it.
    steps: u32,
}

/// A leader epoch, and further epochs.
type Letter = (Option<u32>, Numbers);

fn epochs([controller, first, second]: Numbers) -> Epochs {
    let brokers = Id::all(2).zip([first, second]).filter_map(|(id, epoch)| Some((id, epoch?)));
    controller.into_iter().fold(Epochs::new(), Epochs::with_controller).with_brokers(brokers)
}

/// The assignment of a controller epoch, unless a node errs.
fn usual(epoch: u32) -> Named {
    (epoch / 2, Some(Id::new(epoch as usize / 4 % 2)), 1 + epoch as usize % 2)
}

impl Fickle {
    fn react(&mut self, input: impl Hash, io: &mut Io<Self>) {
        let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one((io.id(), &*self, input));
        let mut dice = Dice::new(io.config().seed.into(), hash);
        self.steps += 1;
        let next = |it: Option<u32>| Some(it.map_or(0, |it| it + 1));
        match dice.below(64) {
            0..12 => self.enter(next(self.numbers[0])),
            12 => self.enter(self.numbers[0].and_then(|it| it.checked_sub(1))),
            13..21 | 40..52 => {
                let broker = 1 + dice.below(2) as usize;
                self.numbers[broker] = next(self.numbers[broker]);
            }
            21 | 34..40 => self.numbers[1 + dice.below(2) as usize] = None,
            22 => self.named = self.named.map(|it| (it.0, None, it.2)),
            23 => self.named = self.named.map(|it| (it.0, it.1, 3 - it.2)),
            24 => self.named = self.named.map(|it| (it.0 + 1, it.1, it.2)),
            25..28 => self.entries += 1,
            28..31 => self.committed = self.entries,
            31..34 => self.leader_epoch += 1,
            _ => {}
        }
        io.save(self.numbers[0]);
        if dice.chance(3, 4) {
            io.sync();
        }
        let mut some = |it: Option<u32>| it.filter(|_| dice.chance(1, 2));
        let letter = (some(Some(self.leader_epoch)), self.numbers.map(some));
        io.send(dice.pick(&[Id::new(0), Id::new(1), Id::CONTROLLER]), letter);
    }

    fn enter(&mut self, epoch: Option<u32>) {
        self.numbers[0] = epoch;
        self.named = epoch.map(usual).or(self.named).or(self.is_controller.then(|| usual(0)));
    }
}

impl Node for Fickle {
    type Config = Whims;
    type Message = Letter;
    type Disk = Option<u32>;

    const ACTIONS: &'static [Action] = &[Action::Alone("poke")];

    fn start(disk: Option<Option<u32>>, io: &mut Io<Self>) -> Self {
        let mut node = Self { is_controller: io.id() == Id::CONTROLLER, ..Self::default() };
        node.enter(disk.flatten());
        node
    }

    fn receive(&mut self, from: Id, letter: Letter, io: &mut Io<Self>) {
        self.react((from, letter), io);
    }

    fn act(&mut self, _: &'static str, _: Id, io: &mut Io<Self>) {
        self.react((), io);
    }
}

impl LogNode for Fickle {
    fn log(&self) -> LogView {
        LogView::new(self.leader_epoch, vec![(0, None); self.entries], self.committed)
    }

    fn epoch_of(letter: &Letter) -> Option<u64> {
        letter.0.map(u64::from)
    }
}

impl Assigning for Fickle {
    fn assignment(&self) -> Assignment {
        self.metadata().unwrap()
    }
}

impl Fencing for Fickle {
    fn known_epochs(&self) -> Epochs {
        epochs(self.numbers)
    }

    fn epochs_of(_: Id, letter: &Letter) -> Epochs {
        epochs(letter.1)
    }

    fn metadata(&self) -> Option<Assignment> {
        self.named.map(|(epoch, leader, isr)| Assignment::new(epoch, leader, Id::all(isr)))
    }
}

/// The three promises, from all that the nodes have ever shown.
struct Naive {
    /// Whether each of the [`Numbers`] is checked.
    checked: [bool; 3],
    shown: Vec<Fickle>,
}

impl Naive {
    /// The promise that a step breaks, if any.
    fn broken(
        &mut self,
        before: Option<Fickle>,
        letter: Option<Letter>,
        after: Fickle,
    ) -> Option<&'static str> {
        let visible = |mut it: Fickle| {
            for (number, is_checked) in it.numbers.iter_mut().zip(self.checked) {
                *number = number.filter(|_| is_checked);
            }
            if it.is_controller {
                (it.leader_epoch, it.entries, it.committed) = (it.named.unwrap().0, 0, 0);
            }
            Fickle { steps: 0, ..it }
        };
        let (before, after) = (before.map(visible), visible(after));
        if let Some((before, (leader_epoch, numbers))) = before.clone().zip(letter) {
            let is_stale = |known: Numbers| {
                let mut pairs = numbers
                    .into_iter()
                    .zip(known)
                    .chain([(leader_epoch, Some(before.leader_epoch))]);
                pairs.any(|(own, known)| own.is_some() && own < known)
            };
            let mut highest = before.numbers;
            let mut allowed = before.clone();
            for broker in [1, 2] {
                let earlier =
                    self.shown.iter().filter(|it| it.is_controller && before.is_controller);
                highest[broker] =
                    earlier.map(|it| it.numbers[broker]).fold(highest[broker], Option::max);
                allowed.numbers[broker] = allowed.numbers[broker].max(after.numbers[broker]);
            }
            if allowed.is_controller {
                allowed.numbers[0] = allowed.numbers[0].max(after.numbers[0]);
            }
            if is_stale(highest) && after != allowed {
                return Some(if is_stale(before.numbers) { "no effect" } else { "no forgetting" });
            }
        }
        let epoch = after.numbers[0];
        let earlier = self.shown.iter().filter(|it| it.is_controller && after.is_controller);
        let has_gone_back = epoch.is_some() && earlier.map(|it| it.numbers[0]).max() > Some(epoch);
        if has_gone_back || before.is_some_and(|it| epoch < it.numbers[0]) {
            return Some("no decrease");
        }
        let differs = |it: &Fickle| it.numbers[0] == epoch && it.named != after.named;
        if epoch.is_some() && self.shown.iter().any(differs) {
            return Some("one assignment");
        }
        self.shown.push(after);
        None
    }
}

fn model(seed: u32, is_replayed: bool) -> Nodes<Fickle> {
    let new = if is_replayed { Nodes::replayed } else { Nodes::new };
    let model = new(2, Whims { seed }).with_controller::<Fickle>().with_fencing::<Fickle>();
    model.surviving(Fault::Controller, Limit::All)
}

/// A node, if it is up.
fn copy(cluster: &Cluster<Fickle>, node: Id) -> Option<Fickle> {
    if node == Id::CONTROLLER {
        return cluster.controller().cloned();
    }
    cluster.inspect(node, Fickle::clone)
}

/// A step, with its message.
fn draw(cluster: &Cluster<Fickle>, dice: &mut Dice) -> (Step, Option<Letter>) {
    let (node, choice) = (dice.pick(&[Id::new(0), Id::new(1), Id::CONTROLLER]), 0);
    let letters: Vec<_> = cluster.messages().filter(|it| it.1 == node).collect();
    let step = match dice.below(16) {
        _ if copy(cluster, node).is_none() => Step::Restart { node, choice },
        0 => Step::PowerLoss { node, keep: 0 },
        1..8 if !letters.is_empty() => {
            let (from, to, letter) = dice.pick(&letters);
            let message = serde_json::from_value(format!("{letter:?}").into()).unwrap();
            return (Step::Deliver { from, to, message, choice }, Some(*letter));
        }
        _ => Step::Act { node, action: "poke".into(), peer: None, choice },
    };
    (step, None)
}

#[test]
fn the_first_violation_is_that_of_a_naive_check() {
    let mut kinds = BTreeMap::new();
    for seed in seeds(sized(6000, 200_000)) {
        let mut dice = Dice::new(seed, 0);
        let model = model(seed as u32, dice.chance(1, 8));
        let (model, checked) = match dice.below(8) {
            0 => (model.except("controller-epoch", "a test"), [false, true, true]),
            1 => (model.except("broker-epochs", "a test"), [true, false, false]),
            _ => (model, [true; 3]),
        };
        let mut naive = Naive { checked, shown: Vec::new() };
        let mut run = Run::new(&model, 0, Selection::only(InvariantId::StaleEpochRejection));
        for _ in 0..60 {
            let (step, letter) = draw(run.state(), &mut dice);
            let node = step.node().unwrap();
            let before = copy(run.state(), node);
            assert!(!run.apply(&step).is_refused(), "seed {seed}: {step:?}");
            let after = copy(run.state(), node);
            let broken = after.and_then(|after| naive.broken(before, letter, after));
            let evidence = run.failures().first().map(|it| &it.violation.evidence);
            assert_eq!(
                evidence.is_some(),
                broken.is_some(),
                "seed {seed}: {evidence:?} {broken:?}"
            );
            if let Some((evidence, broken)) = evidence.zip(broken) {
                assert_eq!(evidence.labels_without_fact(), [""; 0]);
                *kinds.entry((broken, evidence.kind())).or_insert(0) += 1;
                break;
            }
        }
    }
    let expected = [
        ("no decrease", "controller-epoch-decreased"),
        ("no effect", "stale-broker-epoch-obeyed"),
        ("no effect", "stale-controller-epoch-obeyed"),
        ("no effect", "stale-epoch-obeyed"),
        ("no forgetting", "stale-broker-epoch-obeyed"),
        ("one assignment", "controller-epoch-names-two-assignments"),
    ];
    assert!(kinds.keys().eq(&expected) && kinds.values().all(|&it| it >= 20), "{kinds:?}");
}

#[test]
fn only_a_model_with_fencing_has_its_parameter() {
    let has =
        |model: Nodes<Fickle>| model.parameters().iter().any(|it| it.name() == "further_epochs");
    assert!(has(model(0, false)));
    assert!(!has(Nodes::new(2, Whims { seed: 0 }).with_log_invariants()));
}
