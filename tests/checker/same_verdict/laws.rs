//! The laws of `docs/reference/traces.md`: how the verdict of a trace may depend on the way in which it was logged.

use super::logs::{CLIENT, CONTROLLER, File, HARNESS, Logs, is};
use super::protocol::Run;
use super::untidy::{Noise, Omission, answer_first, digest_records};
use super::{for_each_traced_seed, plain_and_changed, with_late_shrinks};
use highwater::model::Checked;
use highwater::raft::RaftModel;
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_engine::search::{SequenceOptions, Sequences, Source};
use highwater_others::raft;
use highwater_others::raft::{RaftSettings, RaftVariant};
use highwater_trace::{ByPictures, record};
use serde_json::{Value as Json, json};

/// A file for each node, and for some other writers. Their events may be in the files of the nodes too.
fn scattered(run: &Run, dice: &mut Dice) -> Logs {
    let mut logs = Logs::by_node(run, dice.chance(1, 2));
    for (writer, only_there) in [(CLIENT, CLIENT.1), (CONTROLLER, &[]), (HARNESS, &[])] {
        if dice.chance(1, 3) {
            logs.omit(if dice.chance(1, 2) { only_there } else { &[] });
            logs.add(run, writer);
        }
    }
    logs
}

fn any_form(run: &Run, dice: &mut Dice) -> Logs {
    if dice.chance(1, 3) { Logs::in_one_file(run, dice.chance(1, 2)) } else { scattered(run, dice) }
}

#[test]
fn the_order_of_files_changes_nothing() {
    for_each_traced_seed(sized(30, 500), |seed, runs| {
        let mut dice = Dice::new(seed, 3);
        for run in runs {
            let mut logs = scattered(run, &mut dice);
            dice.pick(&Omission::ALL).apply(&mut logs, &mut dice);
            let before = (logs.result(), logs.report().tested);
            for index in 1..logs.files.len() {
                logs.files.swap(index, dice.below(index as u32) as usize);
            }
            assert_eq!((logs.result(), logs.report().tested), before, "seed {seed}: {logs}");
        }
    });
}

/// Makes each omission, alone or after another one.
fn require_no_accusation(seed: u64, whole: &Logs, dice: &mut Dice, has_relays: bool) {
    assert!(whole.result().1.is_empty(), "seed {seed}: {whole}");
    for omission in Omission::ALL {
        let mut logs = whole.clone();
        let mut omissions = vec![omission];
        omissions.extend(dice.chance(1, 2).then(|| dice.pick(&Omission::ALL)));
        // A process that is killed logs nothing that its file could lose later.
        omissions.sort_by_key(|&it| it == Omission::Crashes);
        for omission in &omissions {
            omission.apply(&mut logs, dice);
        }
        let (_, mut violated) = logs.result();
        violated.retain(|it| !is_exception(it, &omissions, [whole, &logs], has_relays));
        assert!(violated.is_empty(), "seed {seed}, without {omissions:?}: {logs}");
    }
}

/// The cases that the manual lists, in which the remaining lines are exactly those of a broken run.
fn is_exception(
    invariant: &str,
    omissions: &[Omission],
    [whole, rest]: [&Logs; 2],
    has_relays: bool,
) -> bool {
    let is_rotated = omissions.contains(&Omission::Beginning);
    if let [one] = &rest.files[..] {
        let is_commit = |it: &Json| is(it, &["hw"]) && it["end"] != 0;
        let next = whole.lines().skip(one.lines.len()).find(|it| !is(it, &["ack"]));
        let ends_with_answer = one.lines.last().is_some_and(|it| is(it, &["ack"]));
        if ends_with_answer && next.is_some_and(is_commit) && !one.lines.iter().any(is_commit) {
            return invariant == "min-insync-admission";
        }
        let first = one.lines.iter().find(|it| is(it, &["append"]));
        return is_rotated
            && first.map_or(invariant == "stale-epoch-rejection", |it| it["offset"] == 0);
    }
    let mut elections = whole.lines().filter(|it| is(it, &["elect"]));
    let lacks_election = (is_rotated || omissions.contains(&Omission::End))
        && elections.any(|election| rest.lines().all(|it| it != election));
    let looks_empty = |file: &File| {
        let first = file.lines.iter().find(|it| is(it, &["hw"]));
        let mut changes = file.lines.iter().filter(|it| is(it, &["append", "truncate"]));
        first.is_some_and(|it| it["end"] == 0)
            && changes.next().is_none_or(|it| is(it, &["truncate"]))
    };
    let appends = || whole.lines().filter(|it| is(it, &["append"]) && !it["write"].is_null());
    let is_lost_retry = |retry: &Json| {
        let has_value = |it: &&Json| it["value"] == retry["value"];
        appends().filter(has_value).any(|it| it["epoch"].as_u64() < retry["epoch"].as_u64())
            && rest.lines().filter(has_value).all(|it| it["epoch"] != retry["epoch"])
            && rest.files.iter().all(|file| {
                file.lines.iter().filter(has_value).filter(|it| is(it, &["write"])).count() < 2
            })
    };
    let hides_rotation = |file: &File| {
        let first = file.lines.iter().find(|it| is(it, &["append"]));
        is_rotated
            && (looks_empty(file) || first.is_some_and(|it| it["offset"] == 0))
            && whole
                .files
                .iter()
                .any(|it| it.name == file.name && !it.lines.starts_with(&file.lines))
    };
    match invariant {
        "min-insync-admission" => has_relays && lacks_election,
        "committed-prefix-agreement" => is_rotated && rest.files.iter().any(looks_empty),
        "acked-durability" => appends().any(is_lost_retry),
        "stale-epoch-rejection" => rest.files.iter().any(hides_rotation),
        _ => false,
    }
}

#[test]
fn less_evidence_never_accuses_a_correct_run() {
    for seed in seeds(sized(100, 2000)) {
        let mut dice = Dice::new(seed, 4);
        let [plain, changed] = plain_and_changed(seed);
        for run in &[plain, changed, with_late_shrinks(seed)].map(|it| Run::new(seed, None, it)) {
            let mut logs = any_form(run, &mut dice);
            if dice.chance(1, 3) {
                dice.pick(&Noise::ALL).apply(&mut logs, &mut dice);
            } else if run.changes.delay + run.changes.relay == 0 && dice.chance(1, 2) {
                answer_first(&mut logs);
            }
            require_no_accusation(seed, &logs, &mut dice, run.changes.relay > 0);
        }
    }
}

#[test]
fn digests_of_records_change_nothing_in_a_correct_run() {
    for seed in seeds(sized(30, 500)) {
        let mut logs =
            any_form(&Run::new(seed, None, with_late_shrinks(seed)), &mut Dice::new(seed, 7));
        logs.omit(&["read"]);
        let before = logs.result();
        digest_records(&mut logs);
        assert_eq!(logs.result(), before, "seed {seed}: {logs}");
    }
}

/// Raft has no ISR, logs no `fetch`, and may elect a node that lacks a record which is committed later.
#[test]
fn less_evidence_never_accuses_raft() {
    let rules = raft::Rules::of(RaftVariant::Hardened);
    let settings = RaftSettings { append_entries_max: 1, rules, ..RaftSettings::DEFAULTS };
    let model = RaftModel { settings, ..RaftModel::default() };
    let source = Sequences::source(&raft::sequences(), &model, &SequenceOptions::default());
    for seed in seeds(sized(200, 4000)) {
        let (header, lines) = record(ByPictures, &source.draw(seed, 0, Vec::new()), model.usual());
        let file = |node: &String| {
            File::new(node, lines.iter().filter(|it| it.node() == Some(node)).map(|it| json!(it)))
        };
        let files = header.nodes.iter().map(file).collect();
        let header = json!({"format": header.format, "nodes": header.nodes, "isr": [], "min_insync_replicas": 0});
        require_no_accusation(seed, &Logs { header, files }, &mut Dice::new(seed, 4), false);
    }
}

#[test]
fn more_evidence_never_acquits() {
    for_each_traced_seed(sized(30, 500), |seed, runs| {
        let mut dice = Dice::new(seed, 5);
        for run in runs {
            let mut logs = Logs::by_node(run, dice.chance(1, 2));
            logs.omit(dice.pick(&[&[][..], &[], CLIENT.1, &["fetch"]]));
            let is_whole = dice.chance(1, 2);
            if !is_whole {
                dice.pick(&Omission::ALL).apply(&mut logs, &mut dice);
            }
            let mut writers = [CLIENT, CONTROLLER, HARNESS];
            writers.rotate_left(dice.below(3) as usize);
            let (_, mut proved) = logs.result();
            for writer in writers {
                logs.add(run, writer);
                let (verdict, violated) = logs.result();
                // A further file may show that those of the nodes lack lines. Then a violation becomes a doubt.
                let holds = violated.is_superset(&proved) || !is_whole && verdict != "clean";
                assert!(
                    holds || !is_whole && run.bug.is_none(),
                    "seed {seed}: {writer:?} hides {proved:?}: {logs}"
                );
                assert!(
                    violated.is_empty() || !is_whole || run.bug.is_some(),
                    "seed {seed}: {logs}"
                );
                proved.extend(violated);
            }
        }
    });
}

#[test]
fn noise_changes_nothing() {
    for_each_traced_seed(sized(30, 500), |seed, runs| {
        let mut dice = Dice::new(seed, 6);
        for run in runs {
            let (mut logs, noise) = (any_form(run, &mut dice), dice.pick(&Noise::ALL));
            let before = logs.result();
            noise.apply(&mut logs, &mut dice);
            assert_eq!(logs.result(), before, "seed {seed}, {noise:?}: {logs}");
        }
    });
}
