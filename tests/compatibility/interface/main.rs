//! The command line keeps its options, names, exit codes and JSON fields. `.ci/run` runs these tests at full size.

mod generated;
mod recorded;

use assert_cmd::Command;
use assert_cmd::cargo::cargo_bin;
use highwater_base::test_size::{is_full, sized};
use highwater_tests::command::ANY_VERDICT;
use rayon::prelude::*;

/// Commands, options and possible values of `--help`.
const OPTIONS: &str = include_str!("options.txt");
/// Short runs that name every parameter, invariant, operation, rule and profile of each model.
const MODELS: &str = include_str!("models.txt");
const JSON_FIELDS: &str = include_str!("json-fields.txt");

/// Whether `highwater` accepts these arguments, whatever the verdict is.
fn is_accepted(words: &str) -> bool {
    let folder = tempfile::tempdir().unwrap();
    let mut highwater = Command::new(cargo_bin!("highwater"));
    highwater.timeout(recorded::LIMIT).args(words.split(' ')).current_dir(&folder);
    let code = highwater.output().unwrap().status.code().expect(words);
    assert!(code == 2 || ANY_VERDICT.contains(&code), "{words}: exit code {code}");
    code != 2
}

#[test]
fn options_are_accepted() {
    // With a final --help, arguments are parsed and nothing runs.
    let is_known = |words: &str| is_accepted(&format!("{words} --help"));
    let options: Vec<_> = OPTIONS.lines().step_by(sized(8, 1)).collect();
    let unknown: Vec<_> = options.into_par_iter().filter(|words| !is_known(words)).collect();
    assert_eq!(unknown, [""; 0]);
    assert!(!is_known("search --unknown"));
    assert!(!is_known("search --variant unknown"));
}

#[test]
fn names_of_each_model_are_accepted() {
    let lines = MODELS.lines().step_by(sized(8, 1));
    let unknown: Vec<_> = lines.filter(|words| !is_accepted(words)).collect();
    assert_eq!(unknown, [""; 0]);
    assert!(!is_accepted("search --sequences 1 --invariant unknown"));
}

/// The command of a recorded line, with files of the corpus where they are.
fn highwater(words: &[&str]) -> Command {
    let mut highwater = Command::new(cargo_bin!("highwater"));
    for word in &words[1..] {
        let is_file = word.starts_with("corpus/");
        let root = if is_file { concat!(env!("CARGO_MANIFEST_DIR"), "/") } else { "" };
        highwater.arg(format!("{root}{word}"));
    }
    highwater
}

#[test]
fn commands_keep_exit_codes_and_json_fields() {
    // `ladder` takes longer than all others together.
    let records =
        JSON_FIELDS.split("$ ").filter(|it| is_full() || !it.starts_with("highwater ladder"));
    recorded::check(&records.collect::<Vec<_>>().join("$ "), highwater);
}

#[test]
#[should_panic(expected = "highwater list models --json: /[]/unknown string")]
fn a_missing_json_field_is_reported() {
    let list = "$ highwater list models --json\nexit 0\n/[]/name string\n/[]/unknown string\n";
    recorded::check(list, highwater);
}
