//! Does to a night what it does to others: kills it, blocks a step, and fails a write or `gh`, at drawn points.

#![cfg(unix)]

use crate::checker::programs::raw;
use crate::support::command::{Folder, Printed, limited, until};
use crate::support::{example, github};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_cli::report::{NightlyResult, NightlyVerdict};
use std::fs::{self, File};
use std::process::{Child, Command, Stdio};

/// A model with a lost write and two panics.
const BROKEN: &str = "--model courier --without sync-first,calm";

/// The summaries, each with the words of a clean night, and with a file that has them.
const SUMMARIES: [(&str, &str, &str); 3] = [
    (
        "out/summary.json",
        "\"verdict\": \"clean\"",
        "{\n  \"format\": \"highwater-nightly/1\",\n  \"verdict\": \"clean\"\n}",
    ),
    ("out/summary.md", "nightly: clean", "# Highwater nightly: clean\n\nVariant `courier`"),
    (
        "out/index.html",
        "Nightly run: clean",
        "<title>Nightly run: clean</title><style>/* For all pages; some add their own styles.",
    ),
];

#[derive(Debug)]
struct Faults {
    seed: u64,
    threads: u32,
    /// After this number of announcements, writes begin to fail and the signal comes.
    point: usize,
    signal: Option<&'static str>,
    /// The length of a log at which a step blocks.
    blocks_at: Option<u32>,
    /// A path in `out` at which something else is in the way.
    unwritable: Option<&'static str>,
    gh_fails_at: u32,
}

impl Faults {
    fn draw(seed: u64) -> Self {
        let mut dice = Dice::new(seed, 0);
        let paths = ["summary.json", "summary.md", "index.html", "findings", "pages"];
        let unwritable = dice.chance(1, 2).then(|| dice.pick(&paths));
        Self {
            seed,
            threads: dice.within(&(1..=3)),
            point: if unwritable == Some("findings") { 0 } else { dice.below(4) as usize },
            signal: dice.pick(&[None, None, Some("KILL"), Some("KILL"), Some("TERM"), Some("INT")]),
            blocks_at: dice.chance(1, 3).then(|| dice.within(&(1..=6))),
            unwritable,
            gh_fails_at: dice.within(&(1..=6)),
        }
    }
}

/// Kills its process when a test fails.
struct Night(Child);

impl Drop for Night {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The invariants that the night has announced, each with its file.
fn announced(folder: &Folder) -> Vec<(String, String)> {
    let said = folder.read("errors");
    let lines = said.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    let pairs = lines.filter_map(|it| it.split_once(": ")?.1.split_once(" is violated; saved as "));
    pairs.map(|(invariant, file)| (invariant.into(), file.into())).collect()
}

/// Puts a file in place of the folder `findings`, or a folder in place of a file.
fn obstruct(folder: &Folder, path: &str) {
    let pages = announced(folder).into_iter().map(|(_, file)| file.replace(".json", ".html"));
    let paths = if path == "pages" { pages.collect() } else { vec![format!("out/{path}")] };
    for path in paths.iter().map(|it| folder.path(it)) {
        // The night may write the file again in between.
        until("the path is taken", || {
            let _ = fs::remove_file(&path);
            path.is_dir() || fs::create_dir(&path).is_ok()
        });
    }
}

/// Runs a night in a folder that has the summaries of a clean one. Returns its exit code, unless it was killed.
fn night(folder: &Folder, faults: &Faults) -> Option<i32> {
    let Faults { seed, threads, point, signal, blocks_at, unwritable, .. } = *faults;
    fs::create_dir(folder.path("out")).unwrap();
    for (file, _, content) in SUMMARIES {
        folder.write(file, content);
    }
    if unwritable == Some("findings") {
        folder.write("out/findings", "");
    }
    let time = if signal.is_some() { "9h" } else { "200ms" };
    let line = format!("nightly {BROKEN} --out out --for {time} --seed {seed} --threads {threads}");
    let mut command = Command::new(example::program("courier"));
    command.current_dir(folder.path(".")).args(line.split(' ')).stdout(Stdio::null());
    if let Some(entries) = blocks_at {
        command.env("COURIER_BLOCKS_AT", entries.to_string()).env("HIGHWATER_STEP_SECONDS", "1");
    }
    let mut night =
        Night(command.stderr(File::create(folder.path("errors")).unwrap()).spawn().unwrap());
    let mut has_ended = false;
    until("the night reaches the point", || {
        has_ended = night.0.try_wait().unwrap().is_some();
        has_ended || folder.read("errors").contains('\n') && announced(folder).len() >= point
    });
    assert!(folder.read("errors").starts_with(&format!("courier: seed {seed}; ")));
    if !has_ended {
        unwritable.into_iter().filter(|&it| it != "findings").for_each(|it| obstruct(folder, it));
        if let Some(signal) = signal {
            limited("sh")
                .args(["-c", &format!("kill -{signal} {}", night.0.id())])
                .assert()
                .success();
        }
    }
    until("the night ends", || night.0.try_wait().unwrap().is_some());
    night.0.wait().unwrap().code()
}

fn loses_nothing(faults: &Faults) {
    let folder = Folder::new();
    let code = night(&folder, faults);
    let announced = announced(&folder);
    for (invariant, file) in &announced {
        let mut replay = limited(example::program("courier"));
        let printed =
            replay.current_dir(folder.path(".")).args(["replay", file]).assert().code(0).text();
        assert!(printed.contains(&format!("as expected: {invariant} is violated")), "{printed}");
    }
    for (file, clean, _) in SUMMARIES {
        let text = fs::read_to_string(folder.path(file)).unwrap_or_default();
        assert!(!text.contains(clean), "{file}");
        assert!(
            !text.is_empty() || faults.unwritable.is_some_and(|it| file.ends_with(it)),
            "{file}"
        );
    }
    assert!(code.is_some() || faults.signal == Some("KILL"));
    assert!(code.is_none_or(|code| code == 1 || announced.is_empty() && [3, 130].contains(&code)));
    let Ok(json) = fs::read(folder.path("out/summary.json")) else { return };
    let result: NightlyResult = serde_json::from_slice(&json).unwrap();
    let has_violation =
        result.findings.iter().any(|it| it.invariant.is_some() && it.scenario.is_some());
    assert!(has_violation || announced.is_empty());
    if let Some(code) = code {
        assert_eq!([code == 1, result.verdict == NightlyVerdict::Violated], [has_violation; 2]);
    } else {
        // Only a blocked step can have ended it before the signal.
        assert!(result.verdict == NightlyVerdict::Incomplete || faults.blocks_at.is_some());
    }
    // The summary of a killed run says `incomplete`, but its report counts the violations.
    let of_report = code.unwrap_or(if has_violation { 1 } else { 3 });
    reports_each_once(&folder, &result, faults.gh_fails_at, of_report);
}

/// A refused call costs at most its own issue, and the next report makes up for it.
fn reports_each_once(folder: &Folder, result: &NightlyResult, fails_at: u32, expected: i32) {
    let mut report = github::report(folder, "out/summary.json");
    let code = report.env("GH_FAILS_AT", fails_at.to_string()).output().unwrap().status.code();
    let calls = fs::read_to_string(folder.path("gh-calls")).unwrap_or_default();
    let (refused, opened) =
        (calls.lines().nth(fails_at as usize - 1), github::issues(folder).len());
    assert_eq!(code, Some(if refused.is_some() { 2 } else { expected }));
    github::report(folder, "out/summary.json").assert().code(expected);
    let issues = github::issues(folder);
    if refused != Some("issue list") {
        assert_eq!(issues.len() - opened, usize::from(refused == Some("issue create")));
    }
    for finding in &result.findings {
        let is_shrunk = !finding.explanation.contains("before this run was shrunk");
        let list = if is_shrunk { "signatures" } else { "unshrunk" };
        let record = format!("\"{list}\":[\"{}\"]", finding.signature);
        assert_eq!(issues.concat().matches(&record).count(), 1, "{}", finding.signature);
    }
}

#[test]
fn an_interrupted_night_loses_no_violation() {
    let all: Vec<_> = seeds(sized(24, 60)).map(Faults::draw).collect();
    // A blocked night mostly waits.
    for some in all.chunks(8) {
        std::thread::scope(|scope| {
            for faults in some {
                let thread = std::thread::Builder::new().name(format!("{faults:?}"));
                thread.spawn_scoped(scope, || loses_nothing(faults)).unwrap();
            }
        });
    }
}

#[test]
fn a_program_that_cannot_start_leaves_no_clean_summary() {
    let folder = Folder::new();
    fs::create_dir(folder.path("out")).unwrap();
    for (file, _, content) in SUMMARIES {
        folder.write(file, content);
    }
    folder.run("nightly --out out --for 1s --program false", 2);
    assert!(SUMMARIES.iter().all(|(file, ..)| !folder.path(file).exists()));
}

/// Its initial state violates an invariant, and every write blocks, also that of the recovery check.
#[test]
fn a_violation_is_saved_even_if_its_replay_blocks() {
    let folder = Folder::new();
    let mut night = folder.command("nightly --out out --for 9h --threads 1 --program");
    night.arg(raw("states lies-and-hangs")).env("HIGHWATER_STEP_SECONDS", "3").assert().code(1);
    let result: NightlyResult = serde_json::from_str(&folder.read("out/summary.json")).unwrap();
    let saved = folder.read(result.findings[0].file.as_ref().unwrap());
    assert!(saved.contains(r#""invariant":"committed-prefix-agreement""#), "{saved}");
}
