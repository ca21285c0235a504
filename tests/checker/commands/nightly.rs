//! The nightly run: findings, files, and messages about missing programs. `cargo fuzz` and `gh` are replaced by
//! scripts.

#![cfg(unix)]

use crate::support::command::{NO_VIOLATION, Printed, SHRINK_ALL, command, night_of};
use crate::support::files::project;
use assert_cmd::Command;
use assert_cmd::assert::Assert;
use highwater::isr::IsrModel;
use highwater::model::Model;
use highwater::scenario::{Expectation, ScenarioFile};
use highwater_base::test_size::sized;
use highwater_cli::report::{NightlyResult, NightlyVerdict};
use highwater_isr::fuzz_input::encode;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

struct Folder {
    folder: tempfile::TempDir,
}

impl Folder {
    /// A folder with a corpus and a fuzz crate, and scripts for `cargo` and `gh`.
    fn new() -> Self {
        let place = Self { folder: tempfile::tempdir().unwrap() };
        for folder in ["bin", "corpus/regressions", "corpus/isr_ops", "fuzz"] {
            std::fs::create_dir_all(place.path(folder)).unwrap();
        }
        std::fs::write(place.path("fuzz/Cargo.toml"), "").unwrap();
        let corpus = project("corpus");
        // Replaying all scenarios takes seconds.
        for (folder, prefix, number) in
            [("regressions", sized("published-recovery-replica", ""), 1000), ("isr_ops", "", 5)]
        {
            let files = std::fs::read_dir(corpus.join(folder)).unwrap();
            let files = files.map(|file| file.unwrap());
            for file in
                files.filter(|it| it.file_name().to_string_lossy().starts_with(prefix)).take(number)
            {
                let to = place.path("corpus").join(folder).join(file.file_name());
                std::fs::copy(file.path(), to).unwrap();
            }
        }
        place
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn script(&self, name: &str, content: &str) {
        let file = self.path("bin").join(name);
        std::fs::write(&file, format!("#!/bin/sh\n{content}\n")).unwrap();
        std::fs::set_permissions(file, std::fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn highwater(&self, arguments: &[&str]) -> Command {
        let mut command = command();
        let path = format!("{}:/usr/bin:/bin", self.path("bin").display());
        command.current_dir(self.folder.path()).env("PATH", path).args(arguments);
        command
    }

    fn nightly(&self, arguments: &[&str]) -> Command {
        let mut command = self.highwater(&["nightly", "--out", "out", "--for", sized("1ms", "2s")]);
        command.args(["--seed", "1", SHRINK_ALL]).args(arguments);
        command
    }

    /// Runs `nightly` for enough sequences to test every invariant.
    fn complete_nightly(&self, out: &str, seed: &str, arguments: &[&str]) -> Assert {
        let mut nightly = self.highwater(&["nightly", "--out", out, "--seed", seed]);
        let run = nightly.args(night_of(2500).split(' ')).args(arguments).assert();
        let stages = self.result_in(out).stages;
        let search = stages.iter().find(|stage| stage.name == "search").unwrap();
        assert!(search.did.starts_with("2500 sequences"), "{}", search.did);
        run
    }

    fn markdown(&self) -> String {
        std::fs::read_to_string(self.path("out/summary.md")).unwrap()
    }

    fn result(&self) -> NightlyResult {
        self.result_in("out")
    }

    fn result_in(&self, out: &str) -> NightlyResult {
        let json = std::fs::read(self.path(out).join("summary.json")).unwrap();
        serde_json::from_slice(&json).unwrap()
    }
}

fn scenario(file: &Path) -> ScenarioFile<IsrModel> {
    ScenarioFile::read(&IsrModel::default(), file).unwrap()
}

/// An input that violates something in `published`.
fn violating() -> Vec<u8> {
    let file = "corpus/regressions/published-acked-durability-acked-not-in-history.json";
    encode(&scenario(&project(file)).scenario).unwrap()
}

/// Options of a night with several findings. Each takes time to explain, and `published` has over forty.
fn broken() -> &'static [&'static str] {
    sized(
        &["--no-fuzz", "--variant", "hardened", "--without", "match-before-join,epoch-check"],
        &["--no-fuzz", "--variant", "published"],
    )
}

/// The last output of libFuzzer without findings.
const NOTHING_FOUND: &str = "echo '#2 DONE cov: 77 ft: 99 corp: 3/9b' >&2\n\
                             echo 'stat::number_of_executed_units: 1234' >&2";

#[test]
fn a_clean_night_reports_its_stages() {
    let place = Folder::new();
    place.script("cargo", &format!("[ \"$1\" = fuzz ] || exit 1\n{NOTHING_FOUND}"));
    let out = place.complete_nightly("out", "1", &[]).code(0);
    assert_eq!(out.errors(), "highwater: seed 1; the result so far is in out/summary.md\n");
    let printed = out.text();
    assert!(printed.starts_with("clean: hardened, seed 1, no findings\n"), "{printed}");
    assert!(printed.contains("unlike `search`, which has --variant published\n"), "{printed}");
    let markdown = place.markdown();
    let corpus = place.path("corpus/regressions");
    let files = std::fs::read_dir(corpus).unwrap().map(|entry| entry.unwrap().path());
    let scenarios = files.filter(|file| file.extension().is_some_and(|it| it == "json")).count();
    let all_rules = format!("{0} of {0} rules", IsrModel::default().rules().len());
    for part in [
        "# Highwater nightly: clean",
        "Variant `hardened`, seed 1, shard 1/1.",
        &format!("replayed {scenarios} scenario"),
        "ran 5 inputs",
        &format!("{all_rules} caught"),
        "| search | ran | ",
        "| search power-loss | ran | ",
        "| fuzz isr_ops | ran | 1234 executions",
        "77 edges covered, nothing found",
        "No findings.",
        "branches of the protocol reached",
    ] {
        assert!(markdown.contains(part), "{part} is not in\n{markdown}");
    }
    let result = place.result();
    assert_eq!(result.verdict, NightlyVerdict::Clean);
    assert!(result.findings.is_empty() && result.not_covered().is_empty());
    let page = std::fs::read_to_string(place.path("out/index.html")).unwrap();
    assert!(page.contains("clean: hardened, seed 1, no findings") && page.contains(&all_rules));
}

#[test]
fn totals_of_clean_nights_add_up() {
    let place = Folder::new();
    let night = |seed: &str| {
        let output =
            place.complete_nightly("out", seed, &["--no-fuzz"]).code(0).get_output().clone();
        let text = String::from_utf8(output.stdout).unwrap();
        let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains("of such sequences violate an invariant (95 %"), "{text}");
        let result = place.result();
        let bound = result.confidence.unwrap().violating_below;
        let searched = result.searched.unwrap();
        assert!(bound * searched.sequences as f64 <= 3.0);
        let said = String::from_utf8(output.stderr).unwrap();
        (
            searched.nights,
            searched.sequences,
            said.contains("damaged, so the totals restart from zero"),
        )
    };
    let (one, two) = (night("1"), night("2"));
    assert!(one.0 == 1 && two.0 == 2 && two.1 > one.1, "{one:?} {two:?}");
    assert_eq!(night("1"), two, "the same seed has the same sequences");
    let files = std::fs::read_dir(place.path("fuzz/corpus")).unwrap();
    let files: Vec<_> = files.map(|file| file.unwrap().path()).collect();
    assert_eq!(files, [place.path("fuzz/corpus/searched-isr-hardened.json")]);
    std::fs::write(&files[0], "{").unwrap();
    let again = night("3");
    assert!(again.0 == 1 && again.2, "{again:?}");
}

#[test]
fn violations_are_shrunk_and_saved_once() {
    let place = Folder::new();
    let printed = place.complete_nightly("out", "1", broken()).code(1).text();
    let lines: Vec<_> = printed.lines().collect();
    assert!(lines.len() <= 50 && !printed.contains('<'), "{printed}");
    assert!(lines[0].starts_with("violated: ") && lines[lines.len() - 1].starts_with("next: "));
    let of_one_rule = printed.match_indices("prevented by match-before-join");
    let is_alone = |(at, words): &(usize, &str)| !printed[at + words.len()..].starts_with(" and");
    assert_eq!(of_one_rule.filter(is_alone).count(), 1, "one cause, one finding: {printed}");
    assert!(place.markdown().contains("| fuzz | left out | as requested |"));
    let result = place.result();
    assert!(result.findings.len() > sized(1, 5), "{}", result.findings.len());
    for finding in &result.findings {
        let invariant = finding.invariant.as_ref().unwrap();
        assert!(finding.signature.starts_with("prevented-by-"), "{}", finding.signature);
        let file = place.path(finding.file.as_ref().unwrap());
        let found = scenario(&file);
        assert_eq!(found.scenario.operations.len(), finding.operations.len());
        assert!(matches!(found.expectation, Some(Expectation::Violated { .. })));
        assert!(finding.explanation.contains(&format!("VIOLATED {invariant}")));
        let command = finding.command.as_ref().unwrap();
        let arguments: Vec<_> = command.split(' ').skip(1).collect();
        place.highwater(&arguments).assert().code(0).stdout(contains("as expected"));
    }
    let mut signatures: Vec<_> = result.findings.iter().map(|one| &one.signature).collect();
    signatures.dedup();
    assert_eq!(signatures.len(), result.findings.len());
}

#[test]
fn fuzz_findings_become_scenarios() {
    let place = Folder::new();
    std::fs::write(place.path("violating"), violating()).unwrap();
    // Finds operations that violate something, and bytes on which another target panics.
    place.script(
        "cargo",
        r#"for argument in "$@"; do case "$argument" in
             -artifact_prefix=*isr_ops/) cp violating "${argument#*=}crash-1"; crashed=1;;
             -artifact_prefix=*differential/) echo bytes > "${argument#*=}crash-2"; crashed=1;;
           esac; done
           if [ -n "$crashed" ]; then
             echo "thread panicked at x.rs: they differ" >&2
             echo "Test unit written to it" >&2; exit 77
           fi
           echo 'stat::number_of_executed_units: 5' >&2"#,
    );
    // Neither the corpus nor a search may find the bug first.
    std::fs::remove_dir_all(place.path("corpus/isr_ops")).unwrap();
    std::fs::create_dir(place.path("corpus/isr_ops")).unwrap();
    let options = ["--without", "fence-waiting-writes", "--shard", "2/2", "--sequences", "1"];
    place.nightly(&options).assert().code(1);
    let result = place.result();
    let stage = |name: &str| result.stages.iter().find(|stage| stage.name == name).unwrap();
    assert!(stage("fuzz isr_ops").did.contains("1 artifact"));
    let other = result.findings.iter().find(|one| one.stage == "fuzz differential").unwrap();
    assert_eq!(other.signature, "fuzz-differential-x.rs");
    assert!(
        other.explanation.contains("they differ")
            && other.explanation.contains("echo 62797465730a |")
    );
    assert_eq!(std::fs::read(other.file.as_ref().unwrap()).unwrap(), b"bytes\n");
    let durability = result
        .findings
        .iter()
        .find(|one| one.signature == "prevented-by-fence-waiting-writes")
        .unwrap();
    assert_eq!(durability.stage, "fuzz isr_ops");
    assert!(durability.scenario.is_some() && durability.count > 0);
    assert!(result.findings.iter().all(|one| !one.signature.starts_with("fuzz-isr_ops")));
}

#[test]
fn a_fuzzer_that_does_not_end_is_stopped() {
    let place = Folder::new();
    place.script("cargo", r#"case "$*" in *" run "*isr_ops*) exec sleep 3600;; esac"#);
    let mut nightly = place.nightly(&["--shard", "2/2", "--sequences", "1"]);
    let night = nightly.env("HIGHWATER_STEP_SECONDS", "2").assert().code(3);
    night.stdout(contains("has not ended 4 s after its time"));
    assert!(place.markdown().contains("| fuzz isr_ops | **NOT RUN** |"));
}

#[test]
fn fuzz_targets_use_all_threads() {
    // Each target waits until all three have begun, for at most `tries` tries, and reports how many had.
    let begun = |threads: &str, tries: &str| {
        let place = Folder::new();
        place.script(
            "cargo",
            r#"case "$*" in *" build "*) exit 0;; esac
               for argument in "$@"; do case "$argument" in
                 -artifact_prefix=*) target=$(basename "${argument#*=}");;
               esac; done
               : > "begun-$target"; tried=0
               while [ $tried -lt "$TRIES" ] && [ "$(ls begun-* | wc -l)" -lt 3 ]; do
                 tried=$((tried + 1)); sleep 0.1
               done
               ls begun-* | wc -l > "saw-$target"
               echo 'stat::number_of_executed_units: 1' >&2"#,
        );
        let mut nightly = place.nightly(&["--shard", "2/2", "--threads", threads]);
        nightly.env("TRIES", tries).assert().code(NO_VIOLATION);
        ["isr_ops", "differential", "scenario_file"].map(|target| {
            let saw = std::fs::read_to_string(place.path(&format!("saw-{target}"))).unwrap();
            saw.trim().parse::<u32>().unwrap()
        })
    };
    assert_eq!(begun("3", "600"), [3, 3, 3]);
    assert_eq!(begun("1", "2"), [1, 2, 3]);
}

#[test]
fn the_wrapper_for_nodes_replaces_none_of_the_user() {
    let place = Folder::new();
    std::fs::create_dir(place.path("corpus/isr_fetch_ops")).unwrap();
    place.script("cargo", r#"echo "wrapper=${RUSTC_WRAPPER##*/} $*" > called; exit 1"#);
    let wrapper = |model: &str, own: Option<&str>| {
        let mut nightly = place.nightly(&["--shard", "2/2", "--model", model]);
        nightly.env("CARGO_HOME", place.path("home"));
        nightly.env_remove("RUSTC_WRAPPER").env_remove("CARGO_BUILD_RUSTC_WRAPPER");
        nightly.envs(own.map(|it| ("RUSTC_WRAPPER", it))).assert().code(3);
        let called = std::fs::read_to_string(place.path("called")).unwrap();
        assert_eq!(called.contains("--target-dir"), called.contains("=cover-nodes"), "{called}");
        called.split(['=', ' ']).nth(1).unwrap().to_owned()
    };
    assert_eq!(wrapper("isr:fetch", None), "");
    std::fs::copy(project("fuzz/cover-nodes"), place.path("fuzz/cover-nodes")).unwrap();
    assert_eq!(wrapper("isr:fetch", None), "cover-nodes");
    assert_eq!(wrapper("isr", None), "");
    assert_eq!(wrapper("isr:fetch", Some("sccache")), "sccache");
    std::fs::create_dir(place.path(".cargo")).unwrap();
    std::fs::write(place.path(".cargo/config.toml"), "build.rustc-wrapper = 'sccache'").unwrap();
    assert_eq!(wrapper("isr:fetch", None), "");
}

#[test]
fn forced_colours_do_not_hide_a_build_error() {
    let place = Folder::new();
    let cargo = r#"exec >&2; echo Compiling
        [ "$CARGO_TERM_COLOR" != always ] || printf '\033[91m'
        echo 'error: no linker'; exit 101"#;
    place.script("cargo", cargo);
    let night =
        place.nightly(&["--variant", "hardened"]).env("CARGO_TERM_COLOR", "always").assert();
    night.code(3).stdout(contains("fails: error: no linker;"));
}

#[test]
fn a_missing_stage_makes_a_night_incomplete() {
    let place = Folder::new();
    place.script("cargo", "echo 'error: no such command: `fuzz`' >&2; exit 101");
    place.nightly(&["--variant", "hardened"]).assert().code(3).stdout(
        contains("incomplete: hardened")
            .and(contains("no such command: `fuzz`"))
            .and(contains("cargo install cargo-fuzz")),
    );
    for stage in ["fuzz build", "fuzz scenario_file"] {
        assert!(place.markdown().contains(&format!("| {stage} | **NOT RUN** |")), "{stage}");
    }
    place.script(
        "cargo",
        "case \"$*\" in *build*) ;; *) echo 'ERROR: out of luck' >&2; exit 3;; esac",
    );
    place
        .nightly(&["--variant", "hardened"])
        .assert()
        .code(3)
        .stdout(contains("ended with exit status: 3: ERROR: out of luck"));
}

#[test]
fn a_changed_regression_is_a_finding() {
    let place = Folder::new();
    let file = place.path("corpus/regressions/published-recovery-replica-stays-out.json");
    let content = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, content.replace("\"published\"", "\"hardened\"")).unwrap();
    // A scenario without an expectation must be clean, and this one is.
    let clean = r#"{"format": "highwater-scenario/2", "model": "isr", "operations": []}"#;
    std::fs::write(place.path("corpus/regressions/clean.json"), clean).unwrap();
    place.nightly(&["--variant", "hardened", "--no-fuzz"]).assert().code(1).stdout(
        contains("✗ regression-published-recovery-replica-stays-out")
            .and(contains("regression-clean").not()),
    );
}

#[test]
fn bad_input_is_refused_before_anything_runs() {
    let place = Folder::new();
    let refused = |arguments: &[&str], reason: &str| {
        place.highwater(arguments).assert().code(2).stderr(contains(reason));
    };
    refused(&["nightly", "--out", "out"], "--for");
    refused(&["nightly", "--out", "out", "--for", "1s", "--shard", "1/2"], "--seed");
    refused(
        &["nightly", "--out", "fuzz/Cargo.toml", "--for", "1s"],
        "cannot write into this folder",
    );
    refused(&["nightly", "--out", "out", "--for", "1s", "--corpus", "no"], "no/regressions");
    for option in ["--fuzz-dir", "--regression"] {
        refused(
            &["nightly", "--out", "out", "--for", "1s", option, "no"],
            &format!("{option}: no: "),
        );
    }
    std::fs::write(place.path("summary.json"), "{}").unwrap();
    refused(&["report", "nightly", "summary.json"], "summary.json: line 1, column 2");
}

#[test]
fn a_damaged_file_cancels_nothing_else() {
    let place = Folder::new();
    for folder in ["corpus/isr_ops", "corpus/regressions"] {
        std::fs::write(place.path(folder).join(".gitkeep"), "").unwrap();
    }
    place.complete_nightly("out", "1", &["--no-fuzz", "--shard", "2/2"]).code(0);
    std::fs::create_dir(place.path("tests")).unwrap();
    for file in ["corpus/isr_ops/0", "corpus/regressions/0.json", "tests/0.json"] {
        std::fs::write(place.path(file), "{}").unwrap();
    }
    std::fs::write(place.path("corpus/isr_ops/0"), [9; 40]).unwrap();
    std::fs::write(place.path("corpus/isr_ops/1"), violating()).unwrap();
    let arguments = ["--no-fuzz", "--shard", "2/2", "--regression", "tests"];
    place.nightly(&arguments).assert().code(3);
    for part in [
        "ran 6 inputs; corpus/isr_ops/0: its version is 9",
        "regressions/0.json: line 1, column 1",
        "tests/0.json: line 1",
    ] {
        assert!(place.markdown().contains(part), "{part} is not in\n{}", place.markdown());
    }
    place.nightly(&arguments).args(["--without", "fence-waiting-writes"]).assert().code(1);
}

#[test]
fn a_stopped_night_ends_its_fuzzer() {
    let place = Folder::new();
    place.script(
        "cargo",
        r#"case "$*" in *" build "*) exit 0;; esac; echo $$ >fuzzer; kill -TERM $PPID; exec sleep 9000"#,
    );
    place.nightly(&["--shard", "2/2", "--threads", "1"]).assert().code(130);
    let fuzzer = std::fs::read_to_string(place.path("fuzzer")).unwrap();
    Command::new("sh").args(["-c", &format!("kill -0 {}", fuzzer.trim())]).assert().failure();
    assert!(
        place.markdown().contains("| fuzz isr_ops | **interrupted** |"),
        "{}",
        place.markdown()
    );
}

#[test]
fn shards_search_disjoint_sequences_and_merge() {
    let place = Folder::new();
    // A finding from the corpus has no sequence number.
    for folder in ["corpus", "fuzz"] {
        std::fs::remove_dir_all(place.path(folder)).unwrap();
    }
    for shard in ["1/2", "2/2"] {
        let out = format!("out-{}", &shard[..1]);
        let arguments = [broken(), &["--shard", shard]].concat();
        place.complete_nightly(&out, "5", &arguments).code(1);
    }
    let result = |shard: u32| place.result_in(&format!("out-{shard}"));
    let found = |finding: &highwater_cli::report::NightlyFinding| {
        finding.scenario.as_ref().unwrap()["found"]["sequence"].as_u64()
    };
    let last = result(1).findings.iter().filter_map(found).max().unwrap();
    let first = result(2).findings.iter().filter_map(found).min().unwrap();
    let boundary = highwater_engine::search::lineage_of(u64::MAX / 2);
    assert!(last < boundary && boundary <= first, "{last}, {first}");
    let files = ["out-1/summary.json", "out-2/summary.json"];
    place
        .highwater(&["report", "nightly"])
        .args(files)
        .assert()
        .code(1)
        .stdout(contains("shard 1/2, 2/2."));
    place
        .highwater(&["report", "nightly", files[0], files[0]])
        .assert()
        .code(2)
        .stderr(contains("out-1/summary.json: shard 1 is given twice"));
    let one = std::fs::read_to_string(place.path(files[0])).unwrap();
    std::fs::write(place.path("two.json"), format!("{one}{one}")).unwrap();
    place
        .highwater(&["report", "nightly", "two.json"])
        .assert()
        .code(2)
        .stderr(contains("two.json: line ").and(contains("unexpected text follows")));
    std::fs::write(place.path("other.json"), one.replace("\"seed\": 5", "\"seed\": 6")).unwrap();
    place
        .highwater(&["report", "nightly", files[0], "other.json"])
        .assert()
        .code(2)
        .stderr(contains("other.json: from a different nightly run than out-1/summary.json"));
}

#[test]
fn missing_shards_and_corpora_are_not_clean() {
    let place = Folder::new();
    place.complete_nightly("out", "1", &["--no-fuzz", "--shard", "2/4"]).code(0);
    place.highwater(&["report", "nightly", "out/summary.json"]).assert().code(3).stdout(
        contains("# Highwater nightly: incomplete")
            .and(contains("| shard 1/4 | **NOT RUN** | its summary is missing |")),
    );
    let json = std::fs::read_to_string(place.path("out/summary.json")).unwrap();
    for (from, to, field) in [
        ("\"shards\"", "\"shards\": [[9, 4]], \"was\"", "was"),
        ("      2,\n      4\n", "      9,\n      4\n", "at shards"),
    ] {
        let file = place.path("out/nonsense.json");
        std::fs::write(&file, json.replacen(from, to, 1)).unwrap();
        let report = ["report", "nightly", "out/nonsense.json"];
        place.highwater(&report).assert().code(2).stderr(contains(field));
    }
    for folder in ["corpus/regressions", "corpus/isr_ops"] {
        std::fs::remove_dir_all(place.path(folder)).unwrap();
        std::fs::create_dir(place.path(folder)).unwrap();
    }
    place.nightly(&["--no-fuzz", "--shard", "2/2"]).assert().code(3).stdout(
        contains("NOT RUN: no scenarios to replay in corpus/regressions")
            .and(contains("NOT RUN: no inputs in corpus/isr_ops")),
    );
    // A project with fuzz targets must have their corpus.
    std::fs::remove_dir_all(place.path("corpus")).unwrap();
    place.nightly(&["--no-fuzz"]).assert().code(2).stderr(contains("corpus/regressions: "));
}

#[test]
fn findings_of_earlier_nights_are_not_repeated() {
    let place = Folder::new();
    place.script("cargo", NOTHING_FOUND);
    std::fs::create_dir_all(place.path("out/artifacts/isr_ops")).unwrap();
    std::fs::write(place.path("out/artifacts/isr_ops/crash-old"), violating()).unwrap();
    place.complete_nightly("out", "1", &[]).code(0).stdout(contains("no findings"));
}

#[test]
fn each_new_signature_opens_one_issue() {
    let place = Folder::new();
    place.complete_nightly("out", "1", broken()).code(1);
    let signatures: Vec<_> =
        place.result().findings.into_iter().map(|finding| finding.signature).collect();
    // Keeps the titles of its issues in a file, and their texts in others.
    place.script(
        "gh",
        r#"case "$1 $2" in
             "label create") ;;
             "issue list") cat titles;;
             "issue create") echo "$6" >> titles; cat > "body-$(grep -c . titles)";;
             *) echo "unexpected: $*" >&2; exit 1;;
           esac"#,
    );
    std::fs::write(place.path("titles"), format!("Nightly: {}\n", signatures[0])).unwrap();
    let report = || {
        place
            .highwater(&["report", "nightly", "out/summary.json", "--open-issues"])
            .assert()
            .code(1)
            .get_output()
            .clone()
    };
    report();
    let titles = std::fs::read_to_string(place.path("titles")).unwrap();
    let expected: Vec<_> = signatures.iter().map(|one| format!("Nightly: {one}")).collect();
    assert_eq!(titles.lines().collect::<Vec<_>>(), expected);
    let body = std::fs::read_to_string(place.path("body-2")).unwrap();
    for part in ["VIOLATED", "\nhighwater replay ", "\"format\": \"highwater-scenario/2\""] {
        assert!(body.contains(part), "{part} is not in\n{body}");
    }
    report();
    assert_eq!(std::fs::read_to_string(place.path("titles")).unwrap(), titles, "none twice");
    place.script("gh", "echo 'not logged in' >&2; exit 4");
    place
        .highwater(&["report", "nightly", "out/summary.json", "--open-issues"])
        .assert()
        .code(2)
        .stderr(contains("not logged in"));
}
