//! `isr:distributed` with messages that take time, with slow followers, and without clocks.

use crate::support::command::{Printed, run};
use highwater::isr_distributed::{Broker, model};
use highwater::model::{Model, Operation};
use highwater::nodes::{Cluster, Id, LogNode, LogView, Nodes, Step};
use highwater::run::Scenario;
use highwater_base::test_size::sized;
use highwater_engine::model::without;
use highwater_engine::search::{SequenceOptions, Sequences};

/// The stalls of revision 2, each with parameters that show it.
const STALLS: [(&str, &str); 4] = [
    ("healthy-replica-leaves-isr", "stress=latency-2,steady-writes"),
    (
        "healthy-replica-stays-out",
        "nodes=2 min_insync=1 stress=latency-2,follower-down,steady-writes",
    ),
    (
        "slow-replica-delays-writes",
        "retention=1000 leases=0 stress=recover,follower-slow,steady-writes",
    ),
    ("slow-replica-delays-reads", "leases=0 stress=follower-slow,steady-reads"),
];

fn revision_2() -> Nodes<Broker> {
    without(&model(), "judge-by-targets").unwrap()
}

fn with(mut model: Nodes<Broker>, parameters: &str) -> Nodes<Broker> {
    for (name, value) in parameters.split(' ').map(|it| it.split_once('=').unwrap()) {
        let parameter = model.parameters().into_iter().find(|it| it.name() == name);
        parameter.unwrap().set_text(&mut model, value).unwrap();
    }
    model
}

#[test]
fn targets_end_the_four_stalls_of_revision_2() {
    for (stall, parameters) in STALLS {
        let kinds = [revision_2(), model()].map(|model| {
            let verdict = Scenario::new(with(model, parameters), Vec::new()).verdict();
            verdict.failures.first().map(|it| it.violation.evidence.kind())
        });
        assert_eq!(kinds, [Some(stall), None], "{parameters}");
    }
}

#[test]
fn a_latency_is_saved_and_shrinks() {
    let search = "search --model isr:distributed --without judge-by-targets --json";
    let json =
        run(&format!("{search} --faults none --nodes 3 --min-insync 2 --retention 1000"), 1).json();
    assert_eq!(json["findings"][0]["scenario"]["parameters"]["stress"], "latency-2,steady-writes");
}

#[test]
fn a_default_search_names_each_kind_of_stall() {
    let search = "search --model isr:distributed --without judge-by-targets --keep-going";
    let text = run(&format!("{search} --sequences {}", sized(2000, 40_000)), 1).text();
    for (stall, _) in &STALLS[..sized(2, 4)] {
        assert!(text.contains(&format!("recovery-{stall}")), "{stall} is missing:\n{text}");
    }
}

/// The step for a broker without a clock, whose heartbeats have no time.
fn without_time(step: &Step) -> Step {
    let mut json = step.to_json().to_string();
    if let Some(start) = json.find("sent_at: Some(") {
        let end = start + json[start..].find(')').unwrap();
        json.replace_range(start..=end, "sent_at: None");
    }
    Step::from_json(&json.parse().unwrap()).unwrap()
}

/// Turns on a switch of proofs.
fn for_proofs(mut model: Nodes<Broker>, switch: &str) -> Nodes<Broker> {
    let parameter = model.parameters().into_iter().find(|it| it.name() == switch);
    parameter.unwrap().set(&mut model, &true.into()).unwrap();
    model.complete().unwrap();
    model
}

fn logs(cluster: &Cluster<Broker>) -> Vec<(Id, LogView)> {
    cluster.nodes().map(|(id, broker)| (id, broker.log())).collect()
}

/// The first of some random runs without reads in which a log, a HW, a leader or an ISR depends on the leases.
fn first_difference(model: Nodes<Broker>) -> Option<u64> {
    // Heartbeats without a time are equal, and must not be lost for that.
    let leased = with(model, "copies=255");
    let unleased = for_proofs(with(leased.clone(), "leases=0"), "any_silence");
    let options = SequenceOptions { operations: 20..=200, ..SequenceOptions::default() };
    let source = Sequences::usual(&leased).source(&leased, &options);
    (0..sized(200, 5000)).find(|&sequence| {
        let mut with_leases = leased.start(0).unwrap();
        let mut without_leases = unleased.start(0).unwrap();
        for step in source.draw(0, sequence, Vec::new()).operations {
            if matches!(step, Step::Read { .. })
                || leased.apply(&mut with_leases, &step).is_refused()
            {
                continue;
            }
            unleased.apply(&mut without_leases, &without_time(&step));
            if logs(&with_leases) != logs(&without_leases) {
                return true;
            }
        }
        false
    })
}

/// A proof counts no silence, and must cover the same protocol as a search.
#[test]
fn any_silence_keeps_every_run() {
    let mut registrations = 0;
    for min_insync in [1, 2] {
        let counting = with(model(), &format!("copies=255 leases=0 min_insync={min_insync}"));
        let any = for_proofs(counting.clone(), "any_silence");
        let options = SequenceOptions { operations: 20..=200, ..SequenceOptions::default() };
        let source = Sequences::usual(&counting).source(&counting, &options);
        for sequence in 0..sized(100, 3000) {
            let mut clusters = [&counting, &any].map(|it| it.start(0).unwrap());
            for step in source.draw(0, sequence, Vec::new()).operations {
                if counting.apply(&mut clusters[0], &step).is_refused() {
                    continue;
                }
                let context = format!("minimum {min_insync}, run {sequence}: {step:?}");
                assert!(!any.apply(&mut clusters[1], &step).is_refused(), "{context}");
                let [one, other] = clusters.each_ref().map(logs);
                assert_eq!(one, other, "{context}");
                registrations += u32::from(context.contains("Register(0)"));
            }
        }
    }
    assert!(registrations > 0, "no first process has taken itself for deaf");
}

/// The step with another choice, if it is one of a broker.
fn choosing(step: &Step, chosen: u8) -> Step {
    let mut step = step.clone();
    if step.node() != Some(Id::CONTROLLER)
        && let Step::Deliver { choice, .. }
        | Step::Timeout { choice, .. }
        | Step::Write { choice, .. }
        | Step::LeaderWrite { choice, .. }
        | Step::Read { choice, .. } = &mut step
    {
        *choice = chosen;
    }
    step
}

/// The whole text of a node, without the lines of the fields that hold targets and pace.
fn without_pace(cluster: &Cluster<Broker>, node: Option<Id>) -> Vec<String> {
    let text = format!("{:#?}", cluster.nodes().find(|it| Some(it.0) == node));
    let mut skipped_from = None;
    let is_kept = |line: &&str| {
        let content = line.trim_start();
        let indent = line.len() - content.len();
        if skipped_from
            .is_some_and(|it| indent > it || indent == it && content.starts_with(['}', ')']))
        {
            return false;
        }
        let is_of_pace =
            ["target:", "keeping_pace:", "renewed:"].iter().any(|it| content.starts_with(it));
        skipped_from = is_of_pace.then_some(indent);
        !is_of_pace
    };
    text.lines().filter(is_kept).map(str::to_owned).collect()
}

/// Whether two clusters have the same messages and requests, and the same node after a step, apart from its targets.
fn are_alike([one, other]: [&Cluster<Broker>; 2], step: &Step) -> bool {
    one.messages().eq(other.messages())
        && one.waiting().eq(other.waiting())
        && without_pace(one, step.node()) == without_pace(other, step.node())
}

/// A proof keeps no targets. For each step of the real leader, it must have a choice that does the same.
#[test]
fn any_pace_keeps_every_run() {
    let mut chosen = [0; 2];
    for parameters in ["min_insync=2", "min_insync=1 retention=0", "nodes=4 retention=1000"] {
        let real = with(model(), &format!("leases=0 {parameters}"));
        let any = for_proofs(real.clone(), "any_pace");
        let options = SequenceOptions { operations: 20..=300, ..SequenceOptions::default() };
        let source = Sequences::usual(&real).source(&real, &options);
        for sequence in 0..sized(60, 3000) {
            let drawn = source.draw(0, sequence, Vec::new());
            let [mut cluster, mut like] = [&real, &any].map(|it| it.start(0).unwrap());
            for step in drawn.operations {
                if real.apply(&mut cluster, &step).is_refused() {
                    continue;
                }
                let found = (0..16).find_map(|choice| {
                    let mut next = like.clone();
                    let is_applied = !any.apply(&mut next, &choosing(&step, choice)).is_refused();
                    (is_applied && are_alike([&cluster, &next], &step)).then_some((choice, next))
                });
                let (choice, next) =
                    found.unwrap_or_else(|| panic!("{parameters}, run {sequence}: {step:?}"));
                chosen[usize::from(matches!(step, Step::Timeout { .. }))] += u32::from(choice > 0);
                like = next;
            }
        }
    }
    assert!(chosen.iter().all(|&it| it > 0), "the first choice has always been enough: {chosen:?}");
}

/// A proof has no leases, and must cover the same protocol as a search.
#[test]
fn leases_change_nothing_but_reads() {
    assert_eq!(first_difference(model()), None);
    assert_ne!(first_difference(revision_2()), None);
}
