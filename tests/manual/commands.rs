//! The README and the manual are correct: their commands run, and print what the pages show.
//!
//! Each page has a table of all its commands, in order. A new command needs a new line here.

use crate::support::command::{command, executable, limited, night_of};
use crate::support::files::project;
use crate::support::page::Ends::{self, AsShown, Elsewhere, Excerpt, Slow, With};
use crate::support::{example, page};
use highwater::isr::IsrModel;
use highwater::scenario::ScenarioFile;
use highwater_base::test_size::is_full;
use highwater_isr::fuzz_input::encode;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

const SCENARIO_FILES: &str = include_str!("../../docs/reference/scenario-files.md");

const README: &[(Ends, &str)] = &[
    (With(1), "cargo run --release -- search --html pages"),
    // The jobs of `.ci/run` run the other commands of Cargo.
    (Elsewhere, "cargo test --release"),
    (Elsewhere, "cargo install cargo-fuzz --locked"),
    (Elsewhere, "cargo fuzz run isr_ops"),
    (Elsewhere, "cargo install --path . --locked"),
    (Slow(&With(0)), "highwater nightly --out out --for 40m"),
    (Excerpt(1), "highwater search --html pages"),
    (Slow(&With(0)), "highwater explore --any-network --model isr:distributed"),
    (
        Slow(&With(0)),
        "highwater explore --any-network --model isr:distributed --operations write=2,read=1,crash+power_loss+lose_disk=1,decision=2,weak=0",
    ),
    (Elsewhere, "cargo invariants"),
    (Elsewhere, "cargo distributed"),
];

const TUTORIAL: &[(Ends, &str)] = &[
    (Elsewhere, "cargo install --path . --locked"),
    (Excerpt(1), "highwater search --html pages"),
    (Excerpt(1), "highwater replay findings --with match-before-join"),
    (Excerpt(1), "highwater replay --regression findings"),
    (Excerpt(0), "highwater replay --regression findings --variant hardened"),
    (
        Excerpt(1),
        "highwater search --model isr:distributed --without keep-proposal --seed 11 --out late",
    ),
    (
        Excerpt(1),
        "highwater explore --any-network --model isr:distributed --nodes 2 --min-insync 1 --operations write=1,decision=2 --without keep-proposal --out late",
    ),
    (
        Excerpt(0),
        "highwater explore --any-network --model isr:distributed --nodes 2 --min-insync 1 --operations write=1,decision=2",
    ),
    (With(0), "highwater search --model isr:distributed --sequences 2000"),
    (With(0), "highwater nightly --out out --for 10m --no-fuzz --regression findings"),
];

const PRODUCTION_LOGS: &[(Ends, &str)] = &[
    (
        Excerpt(1),
        "cargo run --release --example snapshots -- search --without count-after-applying",
    ),
    (Excerpt(1), "cargo run --release --example snapshots -- search --without count-only-voters"),
    (
        Excerpt(1),
        "cargo run --release --example snapshots -- search --without stop-on-damaged-entry",
    ),
    (Excerpt(1), "cargo run --release --example snapshots -- search --without allow-for-drift"),
];

const ANY_NETWORK: &[(Ends, &str)] = &[
    (
        Excerpt(0),
        "highwater explore --any-network --model isr:distributed --operations write=1,decision=1",
    ),
    (Excerpt(1), "highwater explore --any-network --model isr:distributed --without keep-proposal"),
];

const COMMANDS: &[(Ends, &str)] = &[
    (With(1), "highwater search"),
    (With(0), "highwater search --variant hardened --for 10m"),
    (With(1), "highwater search --variant hardened --without fence-waiting-writes"),
    (
        With(0),
        "highwater search --variant hardened --nodes 5 --min-insync-replicas 3 --sequences 2000",
    ),
    (Slow(&Excerpt(0)), "highwater explore --variant hardened"),
    (
        With(0),
        "highwater explore --variant hardened --operations submit=3,controller_elect=2,tick --max-states 5000000",
    ),
    (Slow(&With(0)), "highwater explore --variant hardened --memory 512MiB --disk states"),
    (With(0), "highwater explore --model kip:320 --symmetry"),
    (AsShown(1), "highwater live --operations write+submit=1,isolate=1,heal=1,tick"),
    (With(1), "cargo run --release --example raft_election -- live --without timeouts-apart"),
    (
        AsShown(0),
        "highwater ablate --rule epoch-check,match-before-join,commit-on-min-insync,lag-by-first-missing",
    ),
    (
        With(0),
        "highwater replay corpus/regressions/published-committed-prefix-agreement-isr-members-disagree.json --html page.html",
    ),
    (With(0), "highwater report corpus/regressions/*.json --out report"),
    // It runs until Ctrl-C, so `tests/checker/commands/ui.rs` and `tests/checker/browser/ui.mjs` test it.
    (Elsewhere, "highwater ui corpus/regressions/kip-101-strong-isr.json"),
    (With(0), "highwater shrink long.json --out findings"),
    (
        Excerpt(1),
        "highwater validate kafka corpus/brokers/1 corpus/brokers/2 corpus/brokers/3 --lives",
    ),
    (With(0), "highwater lab 7 --protocol raft"),
    (Slow(&With(0)), "highwater ladder"),
    (Slow(&AsShown(0)), "highwater conform corpus/reference/minidist-isr.jsonl.gz"),
    (With(0), "highwater list rules --model isr"),
];

const REGRESSION_TESTS: &[(Ends, &str)] = &[
    (With(1), "highwater search"),
    (Excerpt(1), "highwater replay --regression findings"),
    (Excerpt(0), "highwater replay --regression findings --variant hardened"),
    (With(0), "highwater replay corpus/regressions/*.json"),
    (
        With(0),
        "highwater replay corpus/regressions/published-acked-durability-acked-not-in-history.json --rust-test",
    ),
];

const FUZZING: &[(Ends, &str)] = &[
    // Fuzz targets take minutes to build, so `.ci/run fuzz` tests them.
    (Elsewhere, "cargo fuzz run isr_ops -- -runs=200000"),
    (Elsewhere, "HIGHWATER_FUZZ_VARIANT=published cargo fuzz run isr_ops"),
    (
        With(0),
        "highwater corpus to-scenario fuzz/artifacts/isr_ops/crash-* --variant published --shrink",
    ),
    (With(0), "highwater corpus minimize fuzz/corpus/isr_ops"),
];

const NIGHTLY: &[(Ends, &str)] = &[
    (With(0), "highwater nightly --out out --for 40m"),
    (Slow(&With(1)), "highwater nightly --out out --for 10m --no-fuzz --variant published"),
];

const VERDICTS: &[(Ends, &str)] = &[
    (Excerpt(0), "highwater search --model isr:fetch --sequences 300"),
    (Excerpt(0), "highwater search --variant hardened --sequences 20000 --require-coverage"),
];

const OWN_TESTS: &[(Ends, &str)] = &[
    (Elsewhere, ".ci/mutants invariants"),
    (Elsewhere, ".ci/mutants isr --shard 0/8 --sharding round-robin"),
    (Elsewhere, ".ci/mutants protocol --shard 0/6 --sharding round-robin"),
];

const TRACES: &[(Ends, &str)] = &[
    (
        Excerpt(0),
        "highwater validate trace examples/trace/a.jsonl examples/trace/b.jsonl examples/trace/client.jsonl --html page.html",
    ),
    (With(0), "highwater replay corpus/regressions/kip-279-strong-isr.json --trace-out run.jsonl"),
    (Excerpt(1), "highwater validate trace run.jsonl --against kip:320"),
];

const HISTORIES: &[(Ends, &str)] = &[
    (AsShown(1), "highwater validate history corpus/histories/stale-read.edn --model register"),
    // A file of the reader's own.
    (
        Elsewhere,
        "highwater validate history store/latest/jepsen.log --model cas-register --initial 0 --for 5m",
    ),
];

const SEVERAL_MACHINES: &[(Ends, &str)] = &[
    (With(0), r"printf '127.0.0.1:2101\n127.0.0.1:2102\n' > hosts"),
    // These processes wait for each other, so `tests/checker/engines/explore_distributed.rs` tests them.
    (Elsewhere, "highwater explore --model kip:320 --hosts hosts --process 0"),
    (Elsewhere, "highwater explore --model kip:320 --hosts hosts --process 1"),
    (Elsewhere, "for i in $(seq 0 9); do ssh root@node-$i systemctl start highwater@$i; done"),
    (Elsewhere, "ssh root@node-0 journalctl --follow --unit highwater@0"),
    (
        Elsewhere,
        "highwater explore --model kraft:kip-966 --hosts /etc/highwater/hosts --process 3 --bind 10.0.0.3:2101 --disk states",
    ),
    (With(1), "highwater search --keep-going --sequences 20000 --shard 1/2 --json > a.json"),
    (With(1), "highwater search --keep-going --sequences 20000 --shard 2/2 --json > b.json"),
    (With(1), "highwater report merge a.json b.json"),
];

const YOUR_CLUSTER: &[(Ends, &str)] = &[
    (
        Excerpt(0),
        "highwater risk corpus/described/topics.txt corpus/described/endpoints.txt corpus/described/features.txt",
    ),
    (Excerpt(1), "highwater risk corpus/described/topics-broker-4-down.txt --stop 3"),
    (With(0), "highwater risk corpus/described/*s.txt --all"),
    (Excerpt(0), "highwater replay findings/risk/orders-0.lag+crash+power-loss.json"),
];

const RISK: &[(Ends, &str)] = &[
    (Excerpt(3), "highwater risk corpus/described/*s.txt --topic orders --require lag+crash"),
    (
        Excerpt(0),
        "highwater risk corpus/described/*s.txt --topic orders --require lag+crash --accept-loss forgotten-expansion",
    ),
    (
        Excerpt(1),
        "highwater risk corpus/described/*s.txt --require rack-power-loss --require any --require-writes any",
    ),
    (With(1), "highwater explore --model kafka --min-insync-replicas 2 --failures 3"),
];

const EXPLORER: &[(Ends, &str)] =
    &[(Elsewhere, "highwater ui corpus/regressions/kip-101-strong-isr.json")];

/// Runs the commands of a page in order, in a folder with the repository's files and those that the pages mention.
fn check(name: &str, table: &[(Ends, &str)]) {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    link_corpus(folder, table);
    symlink(project("examples"), folder.join("examples")).unwrap();
    fs::write(folder.join("long.json"), long_scenario()).unwrap();
    for (place, content) in [("artifacts/isr_ops/crash-1", crash()), ("corpus/isr_ops/1", seed())] {
        let file = folder.join("fuzz").join(place);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, content).unwrap();
    }
    page::check(name, table, |command| run(command, folder));
}

/// Links the corpus into `folder`. Below full size, of its regressions only some, and those that the commands name.
fn link_corpus(folder: &Path, table: &[(Ends, &str)]) {
    fs::create_dir_all(folder.join("corpus/regressions")).unwrap();
    for part in ["corpus", "corpus/regressions"] {
        for entry in fs::read_dir(project(part)).unwrap() {
            let name = format!("{part}/{}", entry.unwrap().file_name().display());
            let is_named = table.iter().any(|(_, command)| command.contains(&name));
            let is_needed =
                part == "corpus" || is_full() || is_named || name.contains("/published-recovery-");
            if is_needed && name != "corpus/regressions" {
                symlink(project(&name), folder.join(&name)).unwrap();
            }
        }
    }
}

/// Runs a command in `folder`, as far as a test can: without building, and not for long.
fn run(command: &str, folder: &Path) -> (String, i32) {
    let example = command.strip_prefix("cargo run --release --example ");
    let command = match example.map(|rest| rest.split_once(" -- ").expect("it has arguments")) {
        Some((name, arguments)) => format!("{} {arguments}", example::program(name).display()),
        None => command.replace("cargo run --release -- ", "highwater "),
    };
    if !command.starts_with("highwater nightly ") {
        return run_in_shell(&command.replace("--for 10m", "--sequences 20000"), folder);
    }
    let limits = night_of(2500);
    let command = command.replace("--for 10m", &limits);
    run_in_shell(&command.replace("--for 40m", &format!("{limits} --no-fuzz")), folder)
}

fn run_in_shell(command: &str, folder: &Path) -> (String, i32) {
    // A shell, because commands have wildcards and write files.
    let mut shell = limited("sh");
    let programs = executable().parent().unwrap().display().to_string();
    let path = std::env::var("PATH").unwrap();
    shell.env("PATH", format!("{programs}:{path}")).current_dir(folder);
    let output = shell.args(["-c", &format!("exec {command}")]).output().unwrap();
    // With `--for`, a command prints when it will end. A night prints its seed, the result of each saved run, and
    // each violated invariant. A search announces its first finding.
    let said = String::from_utf8_lossy(&output.stderr);
    let is_expected = |line: &str| {
        let is_of_night =
            ["seed ", "saved run "].iter().any(|it| line.starts_with(&format!("highwater: {it}")))
                || line.contains(" is violated; saved as ");
        line.starts_with("ends by ") && command.contains("--for ")
            || is_of_night && command.contains(" nightly ")
            || line.ends_with(".json until it is shrunk") && command.contains(" search")
    };
    assert!(said.lines().all(is_expected), "{command}: {said}");
    (String::from_utf8(output.stdout).unwrap(), output.status.code().unwrap())
}

#[test]
fn commands_of_the_readme_print_what_it_shows() {
    check("README.md", README);
}

#[test]
fn commands_of_the_tutorial_print_what_it_shows() {
    check("docs/start/tutorial.md", TUTORIAL);
}

#[test]
fn commands_about_production_logs_print_what_their_page_shows() {
    check("docs/reference/production-logs.md", PRODUCTION_LOGS);
}

#[test]
fn commands_about_any_network_print_what_their_page_shows() {
    check("docs/reference/any-network.md", ANY_NETWORK);
}

#[test]
fn commands_of_the_reference_print_what_it_shows() {
    check("docs/reference/commands.md", COMMANDS);
}

#[test]
fn commands_about_testing_print_what_their_pages_show() {
    check("docs/reference/regression-tests.md", REGRESSION_TESTS);
    check("docs/reference/fuzzing.md", FUZZING);
    check("docs/reference/nightly.md", NIGHTLY);
    check("docs/concepts/verdicts.md", VERDICTS);
    check("docs/internals/tests.md", OWN_TESTS);
}

#[test]
fn commands_about_clusters_and_clients_print_what_their_pages_show() {
    check("docs/reference/traces.md", TRACES);
    check("docs/reference/histories.md", HISTORIES);
    check("docs/reference/several-machines.md", SEVERAL_MACHINES);
    check("docs/reference/explorer.md", EXPLORER);
    check("docs/reference/risk.md", RISK);
    check("docs/guides/your-cluster.md", YOUR_CLUSTER);
}

/// Replaces a file that a fuzzer found.
fn crash() -> Vec<u8> {
    let file = "corpus/regressions/published-hw-within-isr-isr-member-behind-hw.json";
    let file = project(file);
    encode(&ScenarioFile::read(&IsrModel::default(), &file).unwrap().scenario).unwrap()
}

/// Replaces a file of a fuzzer's corpus.
fn seed() -> Vec<u8> {
    let mut seeds = fs::read_dir(project("corpus/isr_ops")).unwrap();
    fs::read(seeds.next().unwrap().unwrap().path()).unwrap()
}

/// The scenario that the manual shows.
fn shown_scenario() -> &'static str {
    let block = SCENARIO_FILES.split("```json\n").nth(1).expect("the page shows a scenario");
    block.split("```").next().expect("the block ends")
}

/// Replaces the reader's own failing scenario.
fn long_scenario() -> String {
    shown_scenario()
        .replace("\"operations\": [", "\"operations\": [\n    {\"op\": \"tick\"},")
        .replace("\"operation\": 3", "\"operation\": 4")
}

#[test]
fn the_scenario_of_the_manual_gives_the_result_that_it_expects() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("shown.json");
    fs::write(&file, shown_scenario()).unwrap();
    command().arg("replay").arg(&file).assert().code(0);
}
