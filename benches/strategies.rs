//! Compares ways to draw operations, by the number of sequences until a disabled guard of `hardened` is detected.
//!
//! `cargo bench -p highwater-benches --bench strategies` prints the median and the maximum of 20 seeds for each guard.
//! The results are the same on every machine.

use highwater::invariants::Selection;
use highwater::isr::{IsrModel, Operation, Rules, Variant};
use highwater::kip::{KipModel, Preset};
use highwater::model::{Checked, Kind, Model};
use highwater_engine::run::Run;
use highwater_engine::search::{Choice, Source, Walk};
use highwater_invariants::GENERAL;
use highwater_isr::Generator;
use rayon::prelude::*;

const SEEDS: u64 = 20;
/// The number of sequences after which a search gives up.
const SEQUENCES_MAX: u64 = 200_000;

/// The strategies for drawing operations: name and generator.
fn strategies() -> [(&'static str, Generator); 5] {
    let evenly = (0..Operation::NAMES.len()).map(|kind| (Kind(kind), 1)).collect();
    let generator = Generator::default();
    [
        ("uniform", Generator { swarm: None, overrides: evenly, ..generator.clone() }),
        ("profiles", Generator { swarm: None, ..generator.clone() }),
        ("swarm 1/2", Generator { swarm: Some(2), ..generator.clone() }),
        ("swarm 1/3", Generator { swarm: Some(3), ..generator.clone() }),
        ("swarm 1/5", Generator { swarm: Some(5), ..generator }),
    ]
}

/// The number of sequences until the first violation, for each seed, in ascending order.
fn found<M: Checked>(source: &impl Source<M>, selection: Selection) -> Vec<u64> {
    let of_seed = |seed| {
        let is_violated = |&index: &u64| {
            let scenario = source.draw(seed, index, Vec::new());
            let mut run = Run::of(&scenario, selection);
            for operation in &scenario.operations {
                run.apply(operation);
            }
            run.finish();
            !run.failures().is_empty()
        };
        (0..SEQUENCES_MAX).find(is_violated).map_or(SEQUENCES_MAX, |index| index + 1)
    };
    let mut found: Vec<_> = (0..SEEDS).into_par_iter().map(of_seed).collect();
    found.sort_unstable();
    found
}

/// The median and the maximum.
fn told(found: &[u64]) -> String {
    format!(" {} ({}) |", found[found.len() / 2], found[found.len() - 1])
}

/// Compares random walks on the specifications of Kafka's replication, at sizes with a violation.
fn walks() {
    let ways = [("by lot", Choice::Anew), ("by priority", Choice::ByPriority)];
    println!("| specification | replicas | last epoch | by lot | by priority |\n|-|-:|-:|-:|-:|");
    let sizes = [
        (Preset::TruncateToHw, 2, 1),
        (Preset::TruncateToHw, 3, 2),
        (Preset::Kip101, 2, 2),
        (Preset::Kip101, 3, 1),
        (Preset::Kip101, 3, 2),
        (Preset::Kip279, 3, 1),
        (Preset::Kip279, 3, 2),
        (Preset::Kip320FirstTry, 3, 2),
    ];
    for (preset, replicas, max_leader_epoch) in sizes {
        let mut model = KipModel::of(preset);
        let settings = &mut model.settings;
        (settings.log_size, settings.max_records) = (3, 3);
        (settings.replicas, settings.max_leader_epoch) = (replicas, max_leader_epoch);
        let mut line = format!("| {} | {replicas} | {max_leader_epoch} |", model.name());
        for (_, choice) in ways {
            let source = Walk { choice, ..Walk::new(model, 5..=40) };
            line += &told(&found(&source, KipModel::SPECIFIED));
        }
        println!("{line}");
    }
}

fn main() {
    walks();
    let mut model = IsrModel::default();
    model.settings.rules = Rules::of(Variant::Hardened);
    let strategies = strategies();
    let names = strategies.iter().map(|(name, _)| format!(" {name} |"));
    println!("| rule |{}\n|-|{}", names.collect::<String>(), "-:|".repeat(strategies.len()));
    let mut sums = vec![(0, 0); strategies.len()];
    for rule in IsrModel::default().rules().iter().filter(|rule| rule.is_on(&model) == Some(true)) {
        let rules = rule.taken_from(&model).settings.rules;
        let mut line = format!("| {} |", rule.name());
        for ((_, generator), sum) in strategies.iter().zip(&mut sums) {
            let generator = Generator { rules, ..generator.clone() };
            let found = found::<IsrModel>(&generator, GENERAL);
            line += &told(&found);
            *sum = (sum.0 + found[found.len() / 2], sum.1 + found[found.len() - 1]);
        }
        println!("{line}");
    }
    let sums = sums.iter().map(|(median, worst)| format!(" {median} ({worst}) |"));
    println!("| all |{}", sums.collect::<String>());
}
