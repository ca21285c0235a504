//! A liveness check that is interrupted and resumed has the same report as one that is not.

use crate::support::command::{LIMIT, Printed, executable, until};
use crate::support::files::copy_of;
use assert_cmd::Command;
use highwater::isr::{IsrModel, Rules, Settings, Variant};
use highwater::live::Liveness;
use highwater::model::{Checked, Model};
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Checkpoint};
use highwater_engine::live::{Ended, LiveReport, report, report_with};
use highwater_engine::model::without;
use predicates::str::contains;
use std::cell::{Cell, RefCell};
use std::path::Path;
use std::process::Stdio;
use tempfile::TempDir;

const BOUNDS: &str = "write+submit=1,isolate=1,heal=1,tick";

fn hardened() -> IsrModel {
    let settings = Settings { rules: Rules::of(Variant::Hardened), ..Settings::DEFAULTS };
    IsrModel::of(settings).for_exploration()
}

fn bounds() -> Bounds {
    Bounds::parse(&IsrModel::default(), BOUNDS).unwrap()
}

fn go_on_with<M: Liveness + Checked>(
    checkpoint: &Checkpoint,
    (model, bounds): (&M, &Bounds),
    go_on: &dyn Fn(usize) -> bool,
) -> Result<LiveReport, Ended> {
    report_with(Some(checkpoint), model, bounds, &|_| true, go_on)
}

/// Interrupts the check repeatedly after a number of steps, and returns the number of interruptions.
fn in_several_goes<M: Liveness + Checked>(
    of: (&M, &Bounds),
    asked_max: usize,
) -> (usize, LiveReport) {
    let folder = tempfile::tempdir().unwrap();
    let mut checkpoint = Checkpoint::write(folder.path());
    for goes in 1.. {
        let asked = Cell::new(0);
        let go_on = |_| asked.replace(asked.get() + 1) < asked_max;
        match go_on_with(&checkpoint, of, &go_on) {
            Ok(report) if !report.is_ended() => return (goes, report),
            Ok(report) => assert_ne!(report.verdict(), "clean"),
            Err(Ended::Early(_)) => {}
            Err(Ended::Checkpoint(error)) => panic!("{error}"),
        }
        checkpoint = Checkpoint::resume(folder.path());
    }
    unreachable!("it comes to its end")
}

#[test]
fn interruptions_and_threads_do_not_change_the_report() {
    let (hardened, bounds) = (hardened(), bounds());
    let stuck = without(&hardened, "retry-catch-up").unwrap();
    let mut verdicts = Vec::new();
    for model in [&hardened, &stuck] {
        let whole = report(model, &bounds, &|_| true, &|_| true).unwrap();
        for threads in sized(2, 1)..=2 {
            let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
            for asked_max in sized(vec![2], vec![1, 2, 7]) {
                let (goes, report) = pool.install(|| in_several_goes((model, &bounds), asked_max));
                assert!(goes > 1, "{goes}");
                assert_eq!(report, whole, "{threads} threads, {goes} goes");
            }
        }
        verdicts.push(whole.verdict());
    }
    assert_eq!(verdicts, ["undecided", "violated"]);
}

/// Copies the folder at every step, as a kill would leave it, and resumes every copy.
#[test]
fn a_kill_loses_little_work() {
    let (model, bounds) = (without(&hardened(), "retry-catch-up").unwrap(), bounds());
    let whole = report(&model, &bounds, &|_| true, &|_| true).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let killed: RefCell<Vec<TempDir>> = RefCell::default();
    let kill = |_| {
        killed.borrow_mut().push(copy_of(folder.path()));
        true
    };
    go_on_with(&Checkpoint::write(folder.path()), (&model, &bounds), &kill).unwrap();
    let killed = killed.into_inner();
    let moments = killed.len();
    assert!(moments >= 10, "{moments}");
    for (moment, killed) in killed.iter().enumerate() {
        let asked = Cell::new(0);
        let go_on = |_| asked.replace(asked.get() + 1) < usize::MAX;
        let resumed = Checkpoint::resume(killed.path());
        assert_eq!(go_on_with(&resumed, (&model, &bounds), &go_on).unwrap(), whole, "{moment}");
        assert_eq!(asked.get(), moments - moment, "something was done twice");
    }
}

#[test]
fn damaged_and_foreign_checkpoints_are_refused() {
    let (model, all) = (hardened(), bounds());
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path();
    let refused = |checkpoint: Checkpoint, model: &IsrModel, bounds: &Bounds| match go_on_with(
        &checkpoint,
        (model, bounds),
        &|_| true,
    ) {
        Err(Ended::Checkpoint(error)) => error.to_string(),
        other => panic!("{other:?}"),
    };
    let resume = || Checkpoint::resume(path);
    assert!(refused(resume(), &model, &all).contains("exploration.json: no checkpoint here"));
    go_on_with(&Checkpoint::write(path), (&model, &all), &|_| true).unwrap();
    let again = refused(Checkpoint::write(path), &model, &all);
    assert!(again.contains("there is a checkpoint already; continue it with --resume"));
    let fewer = Bounds::parse(&IsrModel::default(), "write+submit=1,tick").unwrap();
    let reason = format!("bounds is {BOUNDS} there, not write+submit=1,tick");
    assert!(refused(resume(), &model, &fewer).contains(&reason));
    let other = without(&model, "one-catch-up").unwrap();
    assert!(refused(resume(), &other, &all).contains("of another exploration: title is hardened"));
    let unfair = report_with(Some(&resume()), &model, &all, &|name| name == "tick", &|_| true);
    assert!(unfair.unwrap_err().to_string().contains(r#"fair is ["tick","restart"] there"#));
    // `live` refuses to resume a checkpoint of `explore`.
    let elsewhere = tempfile::tempdir().unwrap();
    let exploration = highwater_engine::explore::Exploration::of(&model);
    let checkpoint = Checkpoint::write(elsewhere.path());
    exploration.run_with(Some(&checkpoint), || false, |_| ()).unwrap();
    let reason = refused(Checkpoint::resume(elsewhere.path()), &model, &all);
    assert!(reason.contains("format is highwater-checkpoint/7 there, not highwater-live/1"));
    for name in ["progress", "graph"] {
        let file = path.join(name);
        let content = std::fs::read(&file).unwrap();
        let half = content.len() / 2;
        for place in [0, half / 2, half, content.len() - 1] {
            let mut damaged = content.clone();
            damaged[place] ^= 1;
            std::fs::write(&file, damaged).unwrap();
            let reason = refused(resume(), &model, &all);
            assert!(reason.contains(&format!("{name}: damaged")), "{reason}");
        }
        std::fs::write(&file, &content[..half]).unwrap();
        assert!(refused(resume(), &model, &all).contains(&format!("{name}: damaged")));
        std::fs::write(&file, &content).unwrap();
    }
    go_on_with(&resume(), (&model, &all), &|_| panic!("all was decided")).unwrap();
}

fn live(folder: &Path, arguments: &[&str]) -> std::process::Command {
    let mut command = std::process::Command::new(executable());
    command.args(["live", "--variant", "hardened", "--operations"]).current_dir(folder);
    command.args(["write+submit=2,isolate=1,heal=1,tick", "--json"]).args(arguments);
    command
}

/// The same command with a time limit.
fn live_to_its_end(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::from_std(live(folder, arguments));
    command.timeout(LIMIT);
    command
}

/// Kills the process each time it has saved more than before.
#[test]
fn repeated_kills_do_not_prevent_the_end() {
    let folder = tempfile::tempdir().unwrap();
    let progress = folder.path().join("states/progress");
    let saved = || std::fs::read(&progress).ok();
    for option in ["--checkpoint", "--resume", "--resume"] {
        let before = saved();
        let mut child = live(folder.path(), &[option, "states"]);
        let mut child = child.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        until("more is saved", || {
            assert!(child.try_wait().unwrap().is_none(), "it had no time to be killed");
            saved() != before
        });
        child.kill().unwrap();
        child.wait().unwrap();
    }
    let whole = live_to_its_end(folder.path(), &[]).assert().code(3).text();
    live_to_its_end(folder.path(), &["--resume", "states"]).assert().code(3).stdout(whole);
}

#[test]
fn an_interrupted_check_says_how_to_resume() {
    let folder = tempfile::tempdir().unwrap();
    let run =
        |arguments: &[&str], code| live_to_its_end(folder.path(), arguments).assert().code(code);
    run(&["--max-states", "9", "--checkpoint", "states"], 3).stdout(contains("undecided"));
    run(&["--resume", "nowhere"], 2).stderr(contains("nowhere/exploration.json: no checkpoint"));
    run(&["--resume", "states", "--sequences", "9"], 2).stderr(contains("cannot be used with"));
}
