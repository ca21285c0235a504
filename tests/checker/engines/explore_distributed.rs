//! Explorations by several workers have the same results as a single one, byte for byte, on one machine and on many,
//! and after any of them is killed.

use super::processes::Processes;
use crate::support::command::{executable, until};
use crate::support::explore_output::{all_protocols, printed, said};
use highwater_base::test_size::sized;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

type Printed = (Value, BTreeMap<PathBuf, Vec<u8>>);

/// The output without its figures for memory and disk.
fn but_for_room((mut json, files): Printed) -> Printed {
    for field in ["bytes", "bytes_on_disk"] {
        json[field].take();
    }
    (json, files)
}

/// The output of the first of several processes.
fn by_processes(program: &Path, number: usize, arguments: &str) -> Printed {
    let mut processes = Processes::start(program, number, &|_| format!("explore {arguments}"));
    let outputs = processes.end();
    let code = outputs[0].status.code();
    for other in &outputs[1..] {
        assert_eq!((other.status.code(), &*other.stdout), (code, &b""[..]), "{arguments}");
        assert_eq!(other.stderr, b"done: process 0 prints the result\n");
    }
    said(&outputs[0], &processes.folder(0), arguments)
}

#[test]
fn the_output_does_not_depend_on_the_number_of_workers() {
    let mut written = 0;
    for (program, arguments) in all_protocols().into_iter().skip(sized(7, 0)).step_by(sized(6, 1)) {
        let alone = printed(&program, arguments);
        let tenth = alone.0["bytes"].as_u64().unwrap() / 10;
        written += alone.1.len();
        let alone = but_for_room(alone);
        for workers in [1, 4] {
            let together = printed(&program, &format!("{arguments} --workers {workers}"));
            assert_eq!(but_for_room(together), alone, "{arguments}, {workers} workers");
        }
        let on_disk = format!("{arguments} --workers 3 --memory {tenth} --disk states");
        assert_eq!(but_for_room(printed(&program, &on_disk)), alone, "{on_disk}");
        let together = by_processes(&program, 4, arguments);
        assert_eq!(but_for_room(together), alone, "{arguments}, 4 processes");
        let on_disk = format!("{arguments} --memory {tenth} --disk states");
        assert_eq!(but_for_room(by_processes(&program, 2, &on_disk)), alone, "{on_disk}");
    }
    assert!(written > sized(3, 5), "{written}");
}

const LARGE: &str = "--model kip:320 --log-size 3 --max-records 3 --max-leader-epoch 2";

/// Its levels take several rounds, whose length depends on the number of threads.
#[test]
fn a_limit_on_states_stops_all_workers_at_the_same_state() {
    let (highwater, arguments) = (executable(), format!("{LARGE} --max-states 150000"));
    let alone = but_for_room(printed(&highwater, &format!("{arguments} --threads 1")));
    assert!(alone.0["unexpanded"].as_u64() > alone.0["levels"][11].as_u64(), "within a level");
    for others in ["--threads 9", "--workers 2", "--workers 5 --memory 1MB --disk states"] {
        let together = printed(&highwater, &format!("{arguments} {others}"));
        assert_eq!(but_for_room(together), alone, "{others}");
    }
}

#[test]
fn twice_the_workers_need_half_the_memory_each() {
    let bytes = sized([2, 4, 8], [8, 16, 32]).map(|workers| {
        let arguments = format!("{LARGE} --max-depth {} --workers {workers}", sized(11, 13));
        printed(&executable(), &arguments).0["bytes"].as_f64().unwrap()
    });
    assert!(bytes.windows(2).all(|two| (1.7..2.3).contains(&(two[0] / two[1]))), "{bytes:?}");
}

const SMALL: &str = "--model kip:320 --log-size 2 --max-records 2 --max-leader-epoch 1";

/// In each round but the last, one worker is killed after it has saved something, and the others report an undecided
/// result. Another number of workers resumes.
#[test]
fn a_killed_worker_is_reported_and_any_number_resumes() {
    let highwater = executable();
    let alone = but_for_room(printed(&highwater, SMALL));
    let mut states = tempfile::tempdir().unwrap();
    let numbers = [4, 2, 3, 5];
    let mut killed = 0;
    loop {
        let (number, is_last) = (numbers[killed], killed + 1 == numbers.len());
        let option = if killed == 0 { "--disk" } else { "--resume" };
        let folder = |process: usize| states.path().join(process.to_string());
        let arguments = |process| {
            let folder = folder(process).display().to_string();
            format!("explore {SMALL} --memory 50000 {option} {folder}")
        };
        let victim = killed % number;
        let saved = || std::fs::read(folder(victim).join("progress")).ok();
        let before = saved();
        let mut processes = Processes::start(&highwater, number, &arguments);
        let mut is_done = || processes.children[victim].try_wait().unwrap().is_some();
        until("something is saved", || is_last || is_done() || saved() != before);
        if is_last || is_done() {
            let outputs = processes.end();
            let said = said(&outputs[0], &processes.folder(0), SMALL);
            assert_eq!(but_for_room(said), alone, "killed {killed} times");
            if is_last {
                break;
            }
            // It was too quick to be killed: once more, from the start.
            (killed, states) = (0, tempfile::tempdir().unwrap());
            continue;
        }
        processes.children[victim].kill().unwrap();
        killed += 1;
        for (process, output) in processes.end().iter().enumerate() {
            let told = String::from_utf8_lossy(&output.stderr);
            // The work may have been done just before the kill.
            let is_done = output.status.code() == Some(0);
            if process != victim && !is_done {
                assert_eq!(output.status.code(), Some(3), "{told}");
                assert!(told.contains("has ended before the work was done"), "{told}");
                assert_eq!(output.stdout, b"");
            }
        }
    }
}

/// A process with other options would make other decisions.
#[test]
fn workers_with_other_options_are_refused() {
    let highwater = executable();
    for (first, second, difference) in [
        ("--max-depth 3", "--max-depth 4", "most operations is"),
        ("--model kip:101", "--model kip:320", "model is"),
        ("--max-depth 3", "--max-depth 3 --no-second-phase", "second phase is"),
        ("--max-depth 3", "--max-depth 3 --disk states", "folder on disk is"),
    ] {
        let arguments = |process| format!("explore {}", [first, second][process]);
        let outputs = Processes::start(&highwater, 2, &arguments).end();
        let told: Vec<_> =
            outputs.iter().map(|output| String::from_utf8_lossy(&output.stderr)).collect();
        assert!(told.iter().any(|told| told.contains(difference)), "{told:?}");
        assert!(outputs.iter().all(|output| matches!(output.status.code(), Some(2 | 3))));
        assert!(outputs.iter().all(|output| output.stdout.is_empty()));
    }
}

#[test]
fn processes_with_different_numbers_of_workers_are_refused() {
    let arguments = |process| format!("explore --max-depth 3 --workers {}", [1, 1, 2][process]);
    for output in Processes::start(&executable(), 3, &arguments).end() {
        let told = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{told}");
        assert!(told.contains("give all of them the same --workers"), "{told}");
    }
}

#[test]
fn processes_share_a_folder_and_any_number_resumes() {
    let (highwater, model) = (executable(), "--model kip:320 --replicas 2");
    let first = |_| format!("explore {model} --workers 2 --max-depth 5 --disk ../states");
    let mut stopped = Processes::start(&highwater, 2, &first);
    assert!(stopped.end().iter().all(|output| output.status.code() == Some(3)));
    let states = stopped.folder.path().join("states");
    for worker in ["", "worker-1", "worker-2", "worker-3"] {
        assert!(states.join(worker).join("progress").exists(), "{worker}");
    }
    let resumed = by_processes(&highwater, 3, &format!("--resume {}", states.display()));
    assert_eq!(but_for_room(resumed), but_for_room(printed(&highwater, model)));
}
