//! Measures the cost of each invariant of `isr`: `cargo bench -p highwater-benches --bench invariants`.

use highwater::invariants::{InvariantId, PropertyId, Selection};
use highwater::isr::{IsrModel, Rules, Variant};
use highwater::run::Scenario;
use highwater_engine::run::Run;
use highwater_engine::search::Source;
use highwater_invariants::GENERAL;
use highwater_isr::Generator;
use std::time::Instant;

const SEQUENCES: u64 = 20_000;
/// Number of rounds; the fastest counts.
const ROUNDS: usize = 5;

/// Nanoseconds per operation if `selection` is checked.
fn cost(scenarios: &[Scenario<IsrModel>], selection: Selection) -> f64 {
    let operations: usize = scenarios.iter().map(|one| one.operations.len()).sum();
    let round = |_| {
        let started = Instant::now();
        for scenario in scenarios {
            let mut run = Run::of(scenario, selection);
            for operation in &scenario.operations {
                run.apply(operation);
            }
            std::hint::black_box(run.verdict());
        }
        started.elapsed().as_secs_f64()
    };
    (0..ROUNDS).map(round).fold(f64::INFINITY, f64::min) * 1e9 / operations as f64
}

fn main() {
    let generator = Generator { rules: Rules::of(Variant::Hardened), ..Generator::default() };
    let draw = |index| Source::<IsrModel>::draw(&generator, 0, index, Vec::new());
    let scenarios: Vec<_> = (0..SEQUENCES).map(draw).collect();
    let nothing = cost(&scenarios, Selection::NONE);
    println!("| checked | ns an operation |\n|-|-:|\n| nothing | {nothing:.0} |");
    for invariant in InvariantId::known().filter(|&one| GENERAL.contains(one)) {
        let more = cost(&scenarios, Selection::only(invariant)) - nothing;
        println!("| {} | + {more:.0} |", PropertyId::name(&invariant));
    }
    println!("| all of them | + {:.0} |", cost(&scenarios, GENERAL) - nothing);
}
