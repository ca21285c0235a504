//! Explorations whose visited states do not fit into memory have the same results as others, and can be resumed after
//! any interruption.

use crate::support::command::{executable, limited};
use crate::support::explore_output::{self, printed};
use crate::support::files::copy_of;
use highwater::isr::{IsrModel, Rules, Settings, Variant};
use highwater::kip::{KipModel, Preset};
use highwater::model::{Checked, Model, Outcome};
use highwater::property::{Properties, Property, always};
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Checkpoint, Exploration, Explored, Extent, Limits};
use highwater_isr::Offers;
use highwater_kafka::kip::KipSettings;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use serde_json::Value;
use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The result of an exploration without its memory use.
fn said<M: Checked>(explored: &Explored<M>) -> String {
    let of_each = |one: &highwater_engine::explore::Counterexample<M>| {
        format!("{:?} {:?}", one.scenario.operations, one.failure)
    };
    let counterexamples: Vec<_> = explored.counterexamples.iter().map(of_each).collect();
    let Explored { extent, levels, unexpanded, counts, collisions, unsound, .. } = explored;
    format!(
        "{extent:?} {levels:?} {unexpanded} {counts:?} {collisions:?} {unsound:?} {counterexamples:?}"
    )
}

/// The exploration with a limit on its memory, in bytes.
fn within<'m, M: Checked>(
    exploration: &Exploration<'m, M>,
    memory_max: usize,
) -> Exploration<'m, M> {
    Exploration { limits: Limits { memory_max, ..exploration.limits }, ..exploration.clone() }
}

fn runs_in(folder: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let is_run = |file: &PathBuf| file.file_name().unwrap().to_string_lossy().starts_with("run-");
    files.filter(is_run).collect()
}

/// Explores with a tenth of the memory that it takes, on one thread and on three.
fn a_tenth_is_enough<M: Checked>(exploration: &Exploration<'_, M>) -> Explored<M> {
    let whole = exploration.run(|| true, |_| ());
    for threads in sized(vec![3], vec![1, 3]) {
        let folder = tempfile::tempdir().unwrap();
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let small = within(exploration, whole.bytes / 10);
        let checkpoint = Checkpoint::write(folder.path());
        let on_disk = pool.install(|| small.run_with(Some(&checkpoint), || true, |_| ())).unwrap();
        assert_eq!(said(&on_disk), said(&whole));
        assert!(!runs_in(folder.path()).is_empty(), "all fitted into memory");
    }
    whole
}

fn small(variant: Variant) -> IsrModel {
    IsrModel::of(Settings { rules: Rules::of(variant), ..Settings::SMALL }).offering(Offers::FRESH)
}

fn of_isr<'m>(model: &'m IsrModel, bounds: &str) -> Exploration<'m, IsrModel> {
    let bounds = Bounds::parse(&IsrModel::default(), bounds).unwrap();
    Exploration { bounds, second_phase: false, ..Exploration::of(model) }
}

#[test]
fn a_partition_is_explored_with_a_tenth_of_the_memory() {
    let bounds = "submit=1,controller_elect=1,crash_losing=1,restart,tick";
    let hardened = small(Variant::Hardened);
    let whole = a_tenth_is_enough(&of_isr(&hardened, bounds));
    assert!(whole.is_clean());
    let wide = Exploration { fingerprint_bits: 100, ..of_isr(&hardened, bounds) };
    assert!(a_tenth_is_enough(&wide).is_clean());
    let published = small(Variant::Published);
    let all = Exploration { keep_going: true, ..of_isr(&published, bounds) };
    assert!(a_tenth_is_enough(&all).counterexamples.len() > 1);
    // With a limit on the number of states, both end in the middle of the same level.
    for states_max in [whole.distinct() / 3, whole.distinct() / 2] {
        let limits = Limits { states_max, ..Limits::default() };
        let part = a_tenth_is_enough(&Exploration { limits, ..of_isr(&hardened, bounds) });
        assert_eq!(part.extent, Extent::States);
    }
}

#[test]
fn each_step_of_kafkas_history_is_explored_with_a_tenth_of_the_memory() {
    let mut violated = 0;
    let presets = Preset::ALL.into_iter().step_by(sized(4, 1));
    for preset in presets.clone() {
        let explored = a_tenth_is_enough(&Exploration::of(&of_kafka(preset)));
        violated += usize::from(explored.extent == Extent::AtViolation);
    }
    assert!((1..presets.len()).contains(&violated), "{violated}");
}

#[test]
fn no_more_memory_is_used_than_is_allowed() {
    let model = of_kafka(Preset::Kip320);
    let whole = Exploration::of(&model);
    let memory_max = whole.run(|| true, |_| ()).bytes / 2;
    let folder = tempfile::tempdir().unwrap();
    let on_progress = |done: highwater_engine::explore::Progress| {
        assert!(done.bytes <= memory_max, "{} of {memory_max}", done.bytes);
    };
    let checkpoint = Checkpoint::write(folder.path());
    within(&whole, memory_max).run_with(Some(&checkpoint), || true, on_progress).unwrap();
    assert_ne!(runs_in(folder.path()).len(), 0);
}

/// Explores every protocol and some examples by command. A tenth of the memory must give the same output and the same
/// files.
#[test]
fn a_tenth_of_the_memory_gives_the_same_output() {
    let mut written = 0;
    for (program, arguments) in
        explore_output::all_protocols().into_iter().skip(sized(1, 0)).step_by(sized(3, 1))
    {
        let (mut whole, files) = printed(&program, arguments);
        let tenth = whole["bytes"].as_u64().unwrap() / 10;
        let folder = tempfile::tempdir().unwrap();
        let on_disk = format!("{arguments} --memory {tenth} --disk {}", folder.path().display());
        let (part, files_of_part) = printed(&program, &on_disk);
        for field in ["bytes", "bytes_on_disk"] {
            whole[field] = part[field].clone();
        }
        assert_eq!(part, whole, "{arguments}");
        assert_eq!(files_of_part, files, "{arguments}");
        assert!(part["bytes_on_disk"].as_u64() > Some(0));
        written += files.len();
    }
    assert!(written > sized(3, 5), "{written}");
}

/// Copies the folder after each chunk of states, as a kill would leave it, and resumes every copy.
fn kill_anywhere<M: Checked>(exploration: &Exploration<'_, M>) {
    let whole = exploration.run(|| true, |_| ());
    let small = within(exploration, whole.bytes / 20);
    let folder = tempfile::tempdir().unwrap();
    let killed = RefCell::new(Vec::new());
    let kill = |_| killed.borrow_mut().push(copy_of(folder.path()));
    let checkpoint = Checkpoint::write(folder.path());
    assert_eq!(said(&small.run_with(Some(&checkpoint), || true, kill).unwrap()), said(&whole));
    let killed = killed.into_inner();
    assert!(killed.len() > 6 && killed.iter().any(|one| runs_in(one.path()).len() > 2));
    for (number, killed) in killed.iter().enumerate().step_by(sized(5, 1)) {
        // With as much memory as before, or with more.
        let exploration = if number % 3 == 0 { exploration } else { &small };
        let resumed = Checkpoint::resume(killed.path());
        let resumed = exploration.run_with(Some(&resumed), || true, |_| ()).unwrap();
        assert_eq!(said(&resumed), said(&whole), "killed after chunk {number}");
    }
}

fn of_kafka(preset: Preset) -> KipModel {
    let [log_size, max_records, max_leader_epoch] = [2, 2, 1];
    let rules = preset.rules();
    KipModel {
        settings: KipSettings { replicas: 3, log_size, max_records, max_leader_epoch, rules },
    }
}

#[test]
fn a_kill_at_any_moment_does_not_change_the_result() {
    let bounds = "submit=1,controller_elect=1,crash_losing=1,restart,tick";
    kill_anywhere(&of_isr(&small(Variant::Hardened), bounds));
    kill_anywhere(&Exploration { keep_going: true, ..of_isr(&small(Variant::Published), bounds) });
    kill_anywhere(&Exploration::of(&of_kafka(Preset::TruncateToHw)));
}

/// A limit on the size of files kills the process in the middle of a write, later each time.
#[cfg(unix)]
#[test]
fn repeated_kills_do_not_prevent_the_end() {
    let arguments = "--model kip:320 --log-size 2 --max-records 2 --max-leader-epoch 1";
    let highwater = executable();
    let (mut whole, _) = printed(&highwater, arguments);
    let folder = tempfile::tempdir().unwrap();
    let mut runs = (2..20).map(|power| {
        let is_begun = folder.path().join("states/exploration.json").exists();
        let option = if is_begun { "--resume" } else { "--disk" };
        let script = format!(
            "ulimit -c 0; ulimit -f {}; exec \"$0\" explore {arguments} --json --memory 50000 {option} states",
            1 << power
        );
        limited("sh").args(["-c", &script]).arg(&highwater).current_dir(&folder).output().unwrap()
    }).enumerate();
    // If the test inherits an ignored SIGXFSZ, the write fails instead, with exit code 3.
    let (killed, output) =
        runs.find(|(_, run)| !matches!(run.status.code(), None | Some(3))).unwrap();
    assert!(killed > 1 && output.status.success(), "killed {killed} times: {output:?}");
    let mut ended: Value = serde_json::from_slice(&output.stdout).unwrap();
    for field in ["timing", "bytes", "bytes_on_disk"] {
        ended[field].take();
        whole[field].take();
    }
    assert_eq!(ended, whole);
}

/// Three counters that go up to 20, in a model that becomes nondeterministic: after some operations, every step also
/// sets a flag.
#[derive(Clone, Debug, Default)]
struct Drifting {
    applied: Arc<AtomicU64>,
}

/// Number of operations before the flag is set.
const SOUND: u64 = 20_000;

impl Model for Drifting {
    type State = ([u8; 3], bool);
    type Operation = usize;
    type Answer = ();

    fn name(&self) -> &'static str {
        "drifting"
    }

    fn initial(&self) -> impl IntoIterator<Item = Self::State> {
        [([0; 3], false)]
    }

    fn operations(&self, (counters, _): &Self::State) -> impl IntoIterator<Item = usize> {
        let counters = *counters;
        (0..3).filter(move |&number| counters[number] < 20)
    }

    fn apply(&self, (counters, has_drifted): &mut Self::State, &number: &usize) -> Outcome {
        counters[number] += 1;
        *has_drifted = self.applied.fetch_add(1, Ordering::Relaxed) >= SOUND;
        Outcome::Applied(())
    }
}

impl Properties for Drifting {
    const PROPERTIES: &'static [Property<Self>] =
        &[always::<Self>("twenty-at-most", |_, state| state.0.iter().all(|&one| one <= 20))];
}

/// The engine checks that a repeated operation leads to a known state. States on disk are known, too.
#[test]
fn nondeterminism_is_found_with_states_on_disk() {
    let folder = tempfile::tempdir().unwrap();
    let limits = Limits { memory_max: 10_000, ..Limits::default() };
    let model = Drifting::default();
    let exploration = Exploration { limits, ..Exploration::of(&model) };
    let mut runs = 0;
    let on_progress = |_| {
        if model.applied.load(Ordering::Relaxed) < SOUND {
            runs = runs_in(folder.path()).len();
        }
    };
    let checkpoint = Checkpoint::write(folder.path());
    let explored = exploration.run_with(Some(&checkpoint), || true, on_progress).unwrap();
    let why = "the same operations led to another state when they were applied again";
    assert!(explored.unsound.as_ref().is_some_and(|it| it.starts_with(why)), "{explored:?}");
    assert!(runs > 0 && !explored.is_clean());
}

#[test]
fn a_damaged_run_file_is_always_reported() {
    let model = small(Variant::Hardened);
    let whole = of_isr(&model, "submit=1,controller_elect=1,crash_losing=1,restart,tick");
    let small = within(&whole, whole.run(|| true, |_| ()).bytes / 10);
    // Damages all runs in a folder. Returns whether there are any.
    let damage = |folder: &Path| {
        let runs = runs_in(folder);
        for run in &runs {
            let mut content = std::fs::read(run).unwrap();
            content[10] ^= 1;
            std::fs::write(run, content).unwrap();
        }
        !runs.is_empty()
    };
    let folder = tempfile::tempdir().unwrap();
    let is_damaged = RefCell::new(false);
    let damage_once = |_| {
        let mut is_damaged = is_damaged.borrow_mut();
        *is_damaged = *is_damaged || damage(folder.path());
    };
    let checkpoint = Checkpoint::write(folder.path());
    let error = small.run_with(Some(&checkpoint), || true, damage_once).unwrap_err();
    assert!(error.to_string().contains("run-00000: damaged"), "{error}");
    let folder = tempfile::tempdir().unwrap();
    small.run_with(Some(&Checkpoint::write(folder.path())), || true, |_| ()).unwrap();
    assert!(damage(folder.path()));
    let resumed = Checkpoint::resume(folder.path());
    let error = small.run_with(Some(&resumed), || true, |_| ()).unwrap_err();
    assert!(error.to_string().contains(": damaged"), "{error}");
    for run in runs_in(folder.path()) {
        std::fs::remove_file(run).unwrap();
    }
    let error = small.run_with(Some(&resumed), || true, |_| ()).unwrap_err();
    assert!(error.to_string().contains("cannot be read"), "{error}");
}

#[test]
fn a_folder_is_locked_by_its_exploration() {
    let model = small(Variant::Hardened);
    let exploration = of_isr(&model, "submit=1,tick");
    let folder = tempfile::tempdir().unwrap();
    let refused = RefCell::new(String::new());
    let try_too = |_| {
        let other = Checkpoint::resume(folder.path());
        let error = exploration.run_with(Some(&other), || true, |_| ()).unwrap_err();
        *refused.borrow_mut() = error.to_string();
    };
    let checkpoint = Checkpoint::write(folder.path());
    assert!(exploration.run_with(Some(&checkpoint), || true, try_too).unwrap().is_clean());
    assert!(refused.borrow().contains("ways: in use by a running exploration"));
}

/// Simulates a full disk by a limit of about 16 kB per file.
#[cfg(unix)]
#[test]
fn a_full_disk_is_undecided_and_can_be_resumed() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = "--model kip:320 --log-size 2 --max-records 2";
    let highwater = executable();
    let script = format!(
        "trap '' XFSZ; ulimit -f 32; exec '{}' explore {arguments} --memory 50000 --disk states",
        highwater.display()
    );
    limited("sh").args(["-c", &script]).current_dir(folder.path()).assert().code(3).stderr(
        contains("cannot be written")
            .and(contains("; free some space, and continue with --resume states")),
    );
    let run = |more: &str| {
        let (mut json, _) = printed(&highwater, &format!("{arguments}{more}"));
        json["bytes"].take();
        json["bytes_on_disk"].take();
        json
    };
    let states = folder.path().join("states");
    assert_eq!(run(&format!(" --memory 50000 --resume {}", states.display())), run(""));
}
