//! The value of `--program` may contain a password. Only the terminal shows it.

use super::raw;
use crate::support::command::{Folder, Printed, executable, limited, night_of};
use crate::support::files::files;
use crate::support::github;
use std::path::Path;

const SECRET: &str = "hunter2";

fn program() -> String {
    format!("PASSWORD='{SECRET}' {}", raw("states stale"))
}

fn assert_no_secret_below(folder: &Path) {
    for path in files(folder) {
        if path.is_dir() {
            assert_no_secret_below(&path);
        } else {
            assert!(
                !std::fs::read_to_string(&path).unwrap().contains(SECRET),
                "{}",
                path.display()
            );
        }
    }
}

#[test]
fn no_file_and_no_issue_has_the_command() {
    let folder = Folder::new();
    let run = |line: &str, code| {
        folder.command(line).args(["--program", &program()]).assert().code(code).text()
    };
    assert!(run("search --threads 1 --shrink-for 1s --html pages", 1).contains(SECRET));
    run("replay findings --html replayed", 0);
    let night = format!("nightly {} --seed 0 --shrink-for 1s --similar 1", night_of(20));
    assert!(run(&format!("{night} --regression findings --out out"), 1).contains(SECRET));
    assert!(!github::report(&folder, "out/summary.json").assert().code(1).text().contains(SECRET));
    assert!(github::issues(&folder).concat().contains("highwater --program \"$PROGRAM\" replay "));
    assert_no_secret_below(&folder.path("."));

    // A published command works once its variable is set, and the terminal then shows no secret either.
    let summary: serde_json::Value = folder.read("out/summary.json").parse().unwrap();
    let command = summary["findings"][0]["command"].as_str().unwrap();
    let mut shell = limited("sh");
    shell.args(["-c", &command.replacen("highwater", "\"$0\"", 1)]).arg(executable());
    let text =
        shell.env("PROGRAM", program()).current_dir(folder.path(".")).assert().code(0).text();
    assert!(text.contains("--program \"$PROGRAM\" replay") && !text.contains(SECRET), "{text}");
}
