//! With `seed_randomness!`, the random numbers of real code depend only on the seed.

#![forbid(unsafe_code)]

mod program;

use program::{MODELS, draw, run};
use serde_json::Value;
use tempfile::tempdir;

highwater::system::seed_randomness!();

/// The four numbers in the first report of a panic.
fn drawn(printed: &str) -> Vec<&str> {
    let (_, rest) = printed.split_once("drew <[").expect(printed);
    rest.split_once("]>").expect(printed).0.split(", ").collect()
}

fn two_runs_of_a_sequence_agree() {
    for model in MODELS {
        let search = format!("search --model {model} --sequences 8 --ops 20..40");
        run(&tempdir().unwrap(), &format!("{search} --invariant no-panic --check-determinism"), 0);
    }
}

fn threads_do_not_change_the_result() {
    for model in MODELS {
        let [one, two] = [1, 2].map(|threads| {
            let search = format!("search --model {model} --luck 0 --sequences 16 --json");
            let printed = run(&tempdir().unwrap(), &format!("{search} --threads {threads}"), 1);
            let mut result: Value = serde_json::from_str(&printed).expect(&printed);
            result["timing"].take();
            result
        });
        assert_eq!(one, two);
    }
}

fn a_finding_replays_and_depends_on_the_seed() {
    for model in MODELS {
        let [one, two] = [1, 2].map(|seed| {
            let folder = tempdir().unwrap();
            let search = format!("search --model {model} --luck 0 --sequences 16");
            let found = run(&folder, &format!("{search} --system-seed {seed}"), 1);
            assert!(found.contains("at tests/randomness/program.rs, line"), "{found}");
            assert_eq!(drawn(&run(&folder, "replay findings", 0)), drawn(&found));
            found
        });
        assert!(drawn(&one).iter().zip(drawn(&two)).all(|(one, two)| *one != two), "{one}{two}");
    }
}

fn other_threads_get_the_kernels_numbers() {
    let [one, two] = [(); 2].map(|()| std::thread::spawn(draw).join().unwrap());
    assert!(one.iter().zip(two).all(|(one, two)| *one != two));
    let [one, two] = [(); 2].map(|()| {
        let search = "search --invariant no-panic --sequences 1 --seed random --json";
        let printed = run(&tempdir().unwrap(), search, 0);
        serde_json::from_str::<Value>(&printed).expect(&printed)["seed"].clone()
    });
    assert_ne!(one, two);
}

fn main() -> std::process::ExitCode {
    program::main(&[
        two_runs_of_a_sequence_agree,
        threads_do_not_change_the_result,
        a_finding_replays_and_depends_on_the_seed,
        other_threads_get_the_kernels_numbers,
    ])
}
