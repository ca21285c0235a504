//! Measures the states that partial-order reduction saves: `cargo bench -p highwater-benches --bench reduction`.

#[path = "versus/two_phase_commit.rs"]
#[allow(unreachable_pub, reason = "it is written as a user would write it")]
mod two_phase_commit;

use highwater_engine::explore::{Exploration, Reduction};
use std::time::Instant;
use two_phase_commit::TwoPhaseCommit;

fn main() {
    println!("| two-phase commit | states | with --por | seconds | with --por |\n|-|-:|-:|-:|-:|");
    for managers in [5, 7, 9, 11] {
        let model = TwoPhaseCommit { managers };
        let exploration = Exploration::of(&model);
        let reduction = Reduction::of(&model, exploration.selection, exploration.second_phase);
        let reduction = Some(reduction.expect("the model says what its operations read and write"));
        let reduced = Exploration { reduction, ..exploration.clone() };
        // With eleven managers, a full exploration would take too long.
        let both = [(managers < 11).then_some(exploration), Some(reduced)].map(|exploration| {
            let started = Instant::now();
            let explored = exploration?.run(|| true, |_| ());
            assert!(explored.is_clean(), "two-phase commit is consistent");
            Some((explored.distinct(), started.elapsed().as_secs_f64()))
        });
        let told = |one: Option<String>| one.unwrap_or_else(|| "-".into());
        let states = both.map(|one| told(one.map(|(states, _)| states.to_string())));
        let seconds = both.map(|one| told(one.map(|(_, seconds)| format!("{seconds:.2}"))));
        println!("| {managers} managers | {} | {} |", states.join(" | "), seconds.join(" | "));
    }
}
