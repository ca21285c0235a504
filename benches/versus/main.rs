//! Compares Highwater with other model checkers: stateright, and the C programs that Spin and rumur generate. All must
//! find the same states.
//!
//! ```text
//! cargo bench -p highwater-benches --bench versus              # three rounds of each, in turn; the medians
//! cargo bench -p highwater-benches --bench versus -- 5 kip     # five rounds, only models with `kip` in their name
//! ```
//!
//! Spin, rumur and gcc are Debian packages of these names. Missing tools are reported and skipped.

#[path = "../../examples/two_phase_commit.rs"]
#[allow(dead_code, reason = "it is also a program")]
mod example;
mod foreign;
mod stateright;
#[allow(unreachable_pub, reason = "it is written as a user would write it")]
mod two_phase_commit;

use foreign::{Program, Ran};
use highwater::invariants::Selection;
use highwater::kip::{KipModel, Preset};
use highwater::model::Checked;
use highwater_engine::explore::Exploration;
use highwater_kafka::kip::KipSettings;
use std::collections::BTreeMap;
use std::time::Instant;
use two_phase_commit::TwoPhaseCommit;

/// A model to explore, and its expected size.
#[derive(Clone, Copy)]
pub struct Subject {
    name: &'static str,
    /// The file name of its models for other tools.
    file: &'static str,
    /// The name and value of the model's size parameter.
    bound: (&'static str, u8),
    states: u64,
    transitions: u64,
}

const SUBJECTS: [Subject; 4] = [
    Subject {
        name: "two-phase commit, 7 managers",
        file: "two_phase_commit",
        bound: ("MANAGERS", 7),
        states: 296_448,
        transitions: 1_735_810,
    },
    Subject {
        name: "two-phase commit, 9 managers",
        file: "two_phase_commit",
        bound: ("MANAGERS", 9),
        states: 10_340_352,
        transitions: 77_616_642,
    },
    Subject {
        name: "kip:101, 2 records",
        file: "kip_101",
        bound: ("RECORDS", 2),
        states: 1_613_089,
        transitions: 5_796_838,
    },
    Subject {
        name: "kip:101, 3 records",
        file: "kip_101",
        bound: ("RECORDS", 3),
        states: 9_408_097,
        transitions: 34_821_808,
    },
];

/// Explores a model with this many threads, and returns the number of states.
fn explore<M: Checked>(model: &M, selection: Selection, threads: usize, subject: &Subject) -> u64 {
    let exploration = Exploration { selection, ..Exploration::of(model) };
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().expect("threads start");
    let explored = pool.install(|| exploration.run(|| true, |_| ()));
    assert!(explored.counterexamples.is_empty() && explored.unsound.is_none());
    // Models that offer steps without effect have more transitions.
    assert!(explored.generated() >= subject.transitions);
    explored.distinct()
}

/// Runs one engine in this process.
fn run_here(engine: &str, subject: &str, threads: usize) {
    let subject = SUBJECTS.iter().find(|one| one.name == subject).expect("it is one of them");
    let number = subject.bound.1;
    let started = Instant::now();
    let states = match (engine, subject.file) {
        ("stateright", _) => stateright::count(number, threads),
        ("highwater, examples/two_phase_commit.rs", _) => {
            let model = example::TwoPhaseCommit { resource_managers: number.into() };
            explore(&model, model.usual(), threads, subject)
        }
        (_, "kip_101") => {
            let (replicas, rules) = (3, Preset::Kip101.rules());
            let (log_size, max_records) = (number, number);
            let settings =
                KipSettings { replicas, log_size, max_records, max_leader_epoch: 2, rules };
            explore(&KipModel { settings }, Selection::NONE, threads, subject)
        }
        _ => {
            let model = TwoPhaseCommit { managers: number };
            explore(&model, model.usual(), threads, subject)
        }
    };
    println!("{states} states, in {} seconds alone", started.elapsed().as_secs_f64());
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn main() {
    let arguments: Vec<_> = std::env::args().skip(1).filter(|one| one != "--bench").collect();
    if let [engine, subject, threads] = &arguments[..] {
        return run_here(engine, subject, threads.parse().expect("a number"));
    }
    let rounds = arguments.first().and_then(|one| one.parse().ok()).unwrap_or(3);
    let wanted = arguments.iter().find(|one| one.parse::<u32>().is_err());
    println!("| | tool | threads | states/s | transitions/s | bytes a state |\n|-|-|-:|-:|-:|-:|");
    let mut how = BTreeMap::new();
    for subject in SUBJECTS.iter().filter(|one| wanted.is_none_or(|part| one.name.contains(part))) {
        let programs = Program::all(subject, &mut how);
        let mut runs: Vec<Vec<Ran>> = vec![Vec::new(); programs.len()];
        for _ in 0..rounds {
            for (program, runs) in programs.iter().zip(&mut runs) {
                runs.push(program.run(subject));
            }
        }
        for (program, runs) in programs.iter().zip(runs) {
            let seconds = median(runs.iter().map(|run| run.seconds).collect());
            let bytes = median(runs.iter().map(|run| run.bytes as f64).collect());
            println!(
                "| {} | {} | {} | {:.0} | {:.0} | {:.1} |",
                subject.name,
                program.name,
                program.threads,
                subject.states as f64 / seconds,
                subject.transitions as f64 / seconds,
                bytes / subject.states as f64
            );
        }
    }
    println!("\n{rounds} rounds, medians. Bytes: of the whole process at its peak.");
    for (tool, how) in how {
        println!("- {tool}: {how}");
    }
}
