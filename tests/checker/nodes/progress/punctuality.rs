//! In the usual recovery, timers are punctual beside a leader, except in the findings of earlier releases.

use crate::support::command::Folder;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use serde_json::json;
use std::path::Path;

model! {
    pub struct Pulse {
        /// The ticks between two beats.
        pub beat: u16 = 1..=100,
        /// The node says that it leads.
        pub leads: bool,
    }
}

/// Counts the ticks by one timer, and serves no write until the other one has been early or late.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Stuck {
    leads: bool,
    ticks: u16,
    beats: u16,
    log: Vec<Value>,
}

impl Node for Stuck {
    type Config = Pulse;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("tick", 1);
        io.set_timer("beat", io.config().beat);
        Self { leads: io.config().leads, ticks: 0, beats: 0, log: Vec::new() }
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        let is_punctual = self.ticks / io.config().beat == self.beats;
        if is_punctual && self.log.is_empty() {
            return io.answer(request, Answer::Refused);
        }
        self.leads = true;
        self.log.extend(request.value());
        io.answer(request, Answer::Done);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "tick" {
            self.ticks += 1;
            io.set_timer(timer, 1);
        } else {
            self.beats += 1;
            io.set_timer(timer, io.config().beat);
        }
    }
}

impl LogNode for Stuck {
    fn log(&self) -> LogView {
        LogView::new(1, self.log.iter().map(|&it| (1, it)), self.log.len()).leading(self.leads)
    }
}

fn model(beat: u16, leads: bool) -> Nodes<Stuck> {
    Nodes::new(1, Pulse { beat, leads }).with_log_invariants().without_reads()
}

fn stalls(scenario: &Scenario<Nodes<Stuck>>) -> bool {
    let verdict = scenario.verdict();
    assert!(verdict.failures.iter().all(|it| it.property().name() == "recovery"), "{verdict:?}");
    !verdict.is_clean()
}

#[test]
fn timers_are_late_only_while_no_node_leads() {
    for seed in seeds(sized(5, 100)) {
        let beat = Dice::new(seed, 0).within(&(4..=40)) as u16;
        let stalled =
            [true, false].map(|leads| stalls(&Scenario::new(model(beat, leads), Vec::new())));
        assert_eq!(stalled, [true, false], "a beat of {beat} ticks");
    }
}

#[test]
fn only_an_earlier_finding_keeps_its_late_timers() {
    let model = model(8, true);
    let read = |text: &str| {
        ScenarioFile::parse(&model, Path::new("it"), text.as_bytes()).unwrap().scenario
    };
    let scenario = Scenario::new(model.clone(), Vec::new());
    let finding = ScenarioFile::new(scenario.clone()).expecting(&scenario.verdict().failures[0]);
    let mut file = finding.to_value();
    assert!(stalls(&read(&file.to_string())));

    file["parameters"].as_object_mut().unwrap().remove("recovery_revision").unwrap();
    let earlier = read(&file.to_string());
    assert!(!stalls(&earlier));
    assert!(!stalls(&read(&ScenarioFile::new(earlier).to_json())));

    file["parameters"] = json!({});
    assert!(stalls(&read(&file.to_string())), "a handwritten file");
}

#[test]
#[should_panic(expected = "0 passed, 1 failed")]
fn a_regression_test_has_the_latest_recovery() {
    let scenario = Scenario::new(model(8, true), Vec::new());
    let finding = ScenarioFile::new(scenario.clone()).expecting(&scenario.verdict().failures[0]);
    let mut file = finding.to_value();
    file["parameters"]["recovery_revision"] = 1.into();
    let folder = Folder::new();
    folder.write("old.json", file.to_string());
    Lab::new().model(model(8, true)).check_regressions(folder.path(""));
}
