//! A stand-in for `gh`, which keeps each issue with its comments in a file.

use crate::command::Folder;
use crate::files::files;
use assert_cmd::Command;
use std::os::unix::fs::PermissionsExt;

/// It prints its issues as the query of `report nightly` does. Call number `GH_FAILS_AT` is refused.
const GH: &str = r#"#!/bin/sh
echo "$1 $2" >>gh-calls
[ "$(grep -c . gh-calls)" != "${GH_FAILS_AT:-}" ] || { echo 'HTTP 502' >&2; exit 1; }
case "$1 $2" in
  "issue list") for file in issues/*; do [ ! -f "$file" ] || cat "$file"; done;;
  "issue create") number=$(($(ls issues | wc -l) + 101)); { printf '%s\n#%s\n' "$6" $number; cat; } >issues/$number; echo $number;;
  "issue comment") test -f "issues/$3" && cat >>"issues/$3";;
esac
"#;

/// `report nightly SUMMARIES --open-issues`, as a job on GitHub.
pub fn report(folder: &Folder, summaries: &str) -> Command {
    std::fs::create_dir_all(folder.path("issues")).unwrap();
    if !folder.path("gh").exists() {
        std::fs::set_permissions(folder.write("gh", GH), PermissionsExt::from_mode(0o755)).unwrap();
    }
    let mut report = folder.command(&format!("report nightly {summaries} --open-issues"));
    report.env("PATH", format!("{}:/usr/bin:/bin", folder.path(".").display()));
    report.env("GITHUB_SERVER_URL", "https://example.com").env("GITHUB_REPOSITORY", "a/b");
    report.env("GITHUB_RUN_ID", "7");
    report
}

/// The issues so far, the oldest first: each with its title, its text and its comments.
pub fn issues(folder: &Folder) -> Vec<String> {
    files(folder.path("issues")).iter().map(|it| std::fs::read_to_string(it).unwrap()).collect()
}
