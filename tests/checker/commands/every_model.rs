//! Every command, with every kind of model, in an empty folder: each works, or refuses with the reason.

use crate::support::command::{executable, limited, night_of};
use crate::support::example;
use std::path::PathBuf;
use tempfile::TempDir;

/// A kind of model.
struct Kind {
    /// The example that has it, or `highwater`.
    program: &'static str,
    model: &'static str,
    /// The arguments of `programs/raw.py`, if `--program` takes the place of `--model`.
    raw: Option<&'static str>,
    /// The options with which it has a bug.
    broken: &'static str,
    /// The options with which `replay --regression` has that bug, and those with which it is fixed.
    tested: [&'static str; 2],
    /// The commands that it refuses, each with a part of the reason.
    refuses: &'static [(&'static str, &'static str)],
}

const NO_LIVENESS: (&str, &str) = ("live", "has no liveness properties");
const NO_LIVE: (&str, &str) = ("live", "unrecognized subcommand");
const NO_RULES: (&str, &str) = ("ablate", "has no rules to disable");
const NO_PROFILES: (&str, &str) = ("list profiles", "has no profiles");
const NO_STATES: (&str, &str) = ("explore", "cannot");

const fn built_in(
    model: &'static str,
    fixed: &'static str,
    refuses: &'static [(&'static str, &'static str)],
) -> Kind {
    Kind { program: "highwater", model, raw: None, broken: "", tested: ["", fixed], refuses }
}

const fn own(
    (program, model): (&'static str, &'static str),
    broken: &'static str,
    refuses: &'static [(&'static str, &'static str)],
) -> Kind {
    Kind { program, model, raw: None, broken, tested: [broken, ""], refuses }
}

const fn hosted(raw: &'static str, refuses: &'static [(&'static str, &'static str)]) -> Kind {
    Kind { raw: Some(raw), ..own(("highwater", "raw"), "--without leader-reads", refuses) }
}

/// Defines a test for each kind, so that they run side by side.
macro_rules! kinds {
    ($($name:ident: $kind:expr;)*) => {$(
        #[test]
        fn $name() {
            Session::of($kind).run_everything();
        }
    )*};
}

kinds! {
    isr: built_in("isr", "--variant hardened", &[]);
    isr_fetch: own(("highwater", "isr:fetch"), "--without keep-hw", &[NO_LIVENESS]);
    isr_distributed: own(("highwater", "isr:distributed"), "--without keep-hw", &[NO_LIVENESS]);
    asynchronous: built_in("async", "--variant hardened", &[NO_LIVENESS]);
    wal: built_in("wal", "--variant hardened", &[NO_LIVENESS]);
    raft: own(("highwater", "raft"), "--without vote-once", &[NO_LIVENESS]);
    kip: built_in("kip:truncate-to-hw", "--variant kip:320", &[NO_LIVENESS, NO_RULES, NO_PROFILES]);
    async_isr: Kind {
        tested: ["", NO_FIX],
        ..own(("highwater", "kip:async-isr"), "--without count-proposed", &[NO_LIVENESS, NO_PROFILES])
    };
    kraft: own(("highwater", "kraft:kip-966"), "--without maximal-isr", &[NO_PROFILES]);
    kafka: built_in("kafka", NO_FIX, &[NO_LIVENESS, NO_RULES, NO_PROFILES]);
    state_machine: own(("primary_backup", "primary-backup"), "--without wait-for-backup", &[NO_LIVE, NO_PROFILES]);
    nodes_with_a_log: own(("fixed_leader", "fixed-leader"), "--without sync-before-send", &[]);
    nodes_without_a_log: own(("abd", "abd"), "--without sync-before-ack", &[]);
    nodes_with_snapshots_and_clocks: own(("snapshots", "snapshots"), "--without sync-snapshot-first", &[NO_LIVE, ("explore", "clocks")]);
    nodes_with_hostile_texts: own(("user-program", "courier"), "--without sync-first", &[NO_LIVENESS]);
    real_nodes: own(("user-program", "one-copy"), "--without synced", &[NO_LIVENESS, NO_STATES]);
    program_with_states: hosted("states", &[]);
    program_with_instances: hosted("instances", &[("live", "cannot be explored"), NO_STATES]);
    real_system: own(("user-program", "queue"), "--without bounded", &[NO_LIVENESS, NO_STATES, NO_PROFILES]);
}

/// No rule prevents the loss in Kafka as released. The bug of `kip:async-isr` is a parameter, which stays as in the file.
const NO_FIX: &str = "none";

/// The commands that take a model, each with the exit codes of a command that works.
const OF_MODELS: &[(&str, &[i32])] = &[
    ("search --sequences 50 --check-determinism --html pages --out other", &[0, 1]),
    ("search --sequences 50 --keep-going --json --out other", &[0, 1]),
    ("explore --max-states 300 --out other", &[0, 1, 3]),
    ("live --max-states 300", &[0, 1, 3]),
    ("corpus generate inputs --sequences 20", &[0]),
];

/// The commands that take a finding. They exit with 0, but `--program` refuses `--rust-test`.
const OF_FINDINGS: &[&str] = &[
    "replay FILE",
    "replay FILE --trace --html page.html",
    "replay FILE --json",
    "replay FILE --mermaid",
    "replay FILE --itf",
    "replay FILE --rust-test",
    "replay FILE --trace-out run.jsonl",
    // It must recognize its own files.
    "replay FILE --trace-out run.jsonl --html page.html",
    "shrink FILE --out other",
    "report FILE --out report",
];

/// The most lines that a report may have: two screens.
const LINES_MAX: usize = 130;

struct Session {
    kind: Kind,
    program: PathBuf,
    folder: TempDir,
}

impl Session {
    fn of(kind: Kind) -> Self {
        let program = match kind.program {
            "highwater" => executable(),
            other => example::program(other),
        };
        Self { kind, program, folder: tempfile::tempdir().unwrap() }
    }

    /// Runs a command as in a terminal. Returns its exit code and its output without colours.
    fn output(&self, line: &str) -> (i32, String) {
        let mut command = limited(&self.program);
        command.args(line.split_whitespace()).current_dir(&self.folder);
        if let Some(arguments) = self.kind.raw {
            command.args(["--program", &crate::checker::programs::raw(arguments)]);
        }
        let output = command.env("CLICOLOR_FORCE", "1").env_remove("NO_COLOR").output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let mut pieces = text.split("\u{1b}[");
        let plain = pieces.next().unwrap().to_owned();
        let plain = pieces.fold(plain, |plain, piece| {
            let rest = piece.trim_start_matches(|it: char| it.is_ascii_digit() || it == ';');
            plain + rest.strip_prefix('m').unwrap_or_else(|| panic!("{line}: {text:?}"))
        });
        assert!(!plain.contains(|it: char| it.is_control() && it != '\n'), "{line}: {text:?}");
        assert!(!plain.contains("panicked at"), "{line}: {plain}");
        (output.status.code().unwrap(), plain)
    }

    /// Runs a command that must end with one of `codes`, unless this kind of model refuses it.
    fn run(&self, line: &str, codes: &[i32]) -> String {
        let (code, text) = self.output(line);
        match self.kind.refuses.iter().find(|(command, _)| line.starts_with(command)) {
            Some((_, reason)) => {
                assert!(code == 2 && text.contains(reason), "{line}: {code}, {text}");
            }
            None => assert!(codes.contains(&code), "{line}: {code}, {text}"),
        }
        text
    }

    fn run_everything(&self) {
        let is_rust = self.kind.raw.is_none();
        let model = if is_rust { format!("--model {}", self.kind.model) } else { String::new() };
        for (line, codes) in OF_MODELS {
            self.run(&format!("{line} {model}"), codes);
        }
        // Other rules of the real system make it hang.
        let rule = self.kind.broken.replace("--without", "--rule");
        self.run(&format!("ablate --sequences 50 --out other {rule} {model}"), &[0, 1, 3]);
        for list in ["invariants", "operations", "rules", "profiles"] {
            self.run(&format!("list {list} {model}"), &[0]);
        }
        let file = self.find_and_fix(&model);
        for line in OF_FINDINGS {
            let code = if is_rust || !line.ends_with("--rust-test") { 0 } else { 2 };
            self.run(&line.replace("FILE", &file), &[code]);
        }
        let broken = self.kind.broken;
        // A clean result must test every invariant, and one in about 400 sequences tests `never-back`.
        let limits = night_of(if broken.is_empty() { 5000 } else { 300 });
        let (code, text) = self.output(&format!(
            "nightly --out out --seed 0 --regression findings {limits} --shrink-for 1s {model} {broken}"
        ));
        assert!(code <= 1 && text.lines().count() <= LINES_MAX, "nightly: {code}, {text}");
    }

    /// Finds a bug, and follows the report to a test that fails and then passes. Returns the finding's file.
    fn find_and_fix(&self, model: &str) -> String {
        let Kind { broken, tested: [failing, fixed], .. } = self.kind;
        let report = self.run(&format!("search {model} {broken}"), &[1]);
        assert!(report.starts_with("VIOLATED ") && report.lines().count() <= LINES_MAX, "{report}");
        let (_, next) = report.split_once("\nNext, ").unwrap();
        let commands: Vec<_> =
            next.lines().filter_map(|it| Some(&it[it.find(" replay ")?..])).collect();
        let [shown, _test] = commands[..] else { panic!("{report}") };
        assert_eq!(next.starts_with("see the fix work"), fixed != NO_FIX, "{report}");
        self.run(shown, &[0]);
        let file = shown.split_whitespace().nth(1).unwrap();
        let saved = std::fs::read(self.folder.path().join(file)).unwrap();
        self.run(&format!("replay --regression findings {failing}"), &[1]);
        if fixed != NO_FIX {
            self.run(&format!("replay --regression findings {fixed}"), &[0]);
        }
        assert_eq!(std::fs::read(self.folder.path().join(file)).unwrap(), saved);
        file.to_owned()
    }
}
