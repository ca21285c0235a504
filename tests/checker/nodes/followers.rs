//! The quorum of a follower's commit, and entries without epochs, on scripted views.

use highwater::invariants::{InvariantId, Selection};
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::run::Run;
use std::collections::BTreeMap;
use std::path::Path;

model! {
    struct Rules {
        /// The quorum that only a leader shows; 0 for a majority.
        quorum: usize = 0..=5,
        /// A leader shows an ISR instead.
        isr: bool,
        /// The views say that entries have no epochs.
        without_epochs: bool,
    }
}

const NODES: usize = 5;
const MAJORITY: Rules = Rules { quorum: 0, isr: false, without_epochs: false };

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Puppet {
    leads: bool,
    entries: Vec<Option<Value>>,
    committed: usize,
    quorum: usize,
    isr: bool,
    without_epochs: bool,
}

impl Node for Puppet {
    type Config = Rules;
    type Message = ();
    type Disk = ();

    const ACTIONS: &'static [Action] =
        &[Action::Alone("append"), Action::Alone("commit"), Action::Alone("toggle")];

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        let Rules { quorum, isr, without_epochs } = *io.config();
        Self { quorum, isr, without_epochs, ..Self::default() }
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn request(&mut self, request: Request, _: &mut Io<Self>) {
        self.entries.push(request.value());
    }

    fn act(&mut self, action: &'static str, _: Id, _: &mut Io<Self>) {
        match action {
            "append" => self.entries.push(None),
            "commit" => self.committed = self.entries.len(),
            _ => self.leads = !self.leads,
        }
    }
}

impl LogNode for Puppet {
    fn log(&self) -> LogView {
        let values = self.entries.iter().copied();
        let log = if self.without_epochs {
            LogView::without_epochs(1, values, self.committed)
        } else {
            LogView::new(1, values.map(|it| (0, it)), self.committed)
        };
        match self.leads {
            true if self.isr => log.leading(true).with_isr(Id::all(NODES), 1),
            true if self.quorum > 0 => log.leading(true).with_quorum(self.quorum),
            leads => log.leading(leads),
        }
    }
}

fn model(rules: Rules) -> Nodes<Puppet> {
    Nodes::new(NODES, rules).with_log_invariants().without_reads()
}

fn act(node: usize, action: &str) -> Step {
    Step::Act { node: Id::new(node), action: action.to_owned().into(), peer: None, choice: 0 }
}

#[test]
fn the_first_violation_is_that_of_a_naive_check() {
    let mut outcomes = BTreeMap::new();
    for seed in seeds(sized(2000, 100_000)) {
        let mut dice = Dice::new(seed, 0);
        let (quorum, isr) = (dice.pick(&[0, 0, 2, 4]), dice.chance(1, 5));
        let model = model(Rules { quorum, isr, without_epochs: dice.chance(1, 4) });
        let mut run = Run::new(&model, 0, Selection::only(InvariantId::MinInsyncAdmission));
        let mut has_led = false;
        for _ in 0..40 {
            let node = dice.below(NODES as u32) as usize;
            let action = dice.pick(&["append", "append", "append", "commit", "toggle"]);
            let before = run.state().nodes().map(|(_, it)| it.committed).max().unwrap();
            run.apply(&act(node, action));
            let all: Vec<_> = run.state().nodes().map(|(_, it)| it).collect();
            has_led |= all[node].leads;
            let copies = all.iter().filter(|it| it.entries.len() >= all[node].committed).count();
            let outcome = match all[node] {
                it if it.committed <= before => "no commit",
                _ if copies >= if quorum > 0 { quorum } else { 3 } => "enough copies",
                it if it.leads => "a leader",
                _ if isr || !has_led => "unknown quorum",
                _ => "violated",
            };
            *outcomes.entry(outcome).or_insert(0) += 1;
            let kind = run.failures().first().map(|it| it.violation.evidence.kind());
            assert_eq!(
                kind,
                (outcome == "violated").then_some("committed-without-quorum"),
                "seed {seed}: {outcome}"
            );
            if kind.is_some() {
                break;
            }
        }
    }
    assert!(outcomes.len() == 5 && outcomes.values().all(|&it| it >= 100), "{outcomes:?}");
}

#[test]
fn only_an_earlier_finding_lacks_this_check() {
    let model = model(MAJORITY);
    let is_reported = |file: &serde_json::Value| {
        let read = ScenarioFile::parse(&model, Path::new("it"), file.to_string().as_bytes());
        let failures = read.unwrap().scenario.verdict().failures;
        failures.iter().any(|it| it.violation.evidence.kind() == "committed-without-quorum")
    };
    let scenario =
        Scenario::new(model.clone(), vec![act(0, "toggle"), act(1, "append"), act(1, "commit")]);
    let mut file =
        ScenarioFile::new(scenario.clone()).expecting(&scenario.verdict().failures[0]).to_value();
    assert!(is_reported(&file));
    file["parameters"].as_object_mut().unwrap().remove("checks_revision").unwrap();
    assert!(!is_reported(&file));
    file.as_object_mut().unwrap().remove("expect");
    assert!(is_reported(&file), "a file that expects nothing");
}

#[test]
fn entries_without_epochs_are_compared_by_their_values() {
    let write = |node| Step::Write { node: Id::new(node), value: Value::new(node), choice: 0 };
    let violated = |without_epochs, more: &[Step]| {
        let model = model(Rules { without_epochs, ..MAJORITY });
        let checked =
            Selection::of(&[InvariantId::EpochOrder, InvariantId::CommittedPrefixAgreement]);
        let mut run = Run::new(&model, 0, checked);
        [write(0), write(1)].iter().chain(more).for_each(|step| _ = run.apply(step));
        run.failures().first().map(|it| it.property().name())
    };
    assert_eq!(violated(false, &[]), Some("epoch-order"));
    assert_eq!(violated(true, &[]), None);
    assert_eq!(
        violated(true, &[act(0, "commit"), act(1, "commit")]),
        Some("committed-prefix-agreement")
    );
}
