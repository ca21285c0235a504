//! Reads and writes the issues of nightly runs, with `gh`.

use highwater_base::text::cut;
use std::io::Write;
use std::process::{Command, Stdio};

const LABEL: &str = "highwater-nightly";

/// The beginning of their titles.
pub(super) const TITLE: &str = "Nightly: ";

/// GitHub's limits, in characters.
const TITLE_MAX: usize = 256;
pub(super) const BODY_MAX: usize = 65_536;

/// Prints each issue that is not fixed: its title, its number, its text, and our own comments.
const QUERY: &str = r##".[] | select(.state != "CLOSED" or .stateReason == "NOT_PLANNED" or .stateReason == "DUPLICATE")
  | "Nightly: " + (.title | ltrimstr("Nightly: ")), "#\(.number)", .body,
    (.comments[]? | select(.viewerDidAuthor != false) | .body)"##;

/// An issue that is open, or was closed without a fix.
pub(super) struct Issue {
    /// Names it to `gh`.
    pub(super) id: String,
    /// Its title, without the beginning that all have.
    pub(super) signature: String,
    /// Its body and comments.
    pub(super) text: String,
}

pub(super) fn create_label() -> Result<(), String> {
    gh(&["label", "create", LABEL, "--force", "--description", "Found by a nightly run"], "")
        .map(drop)
}

/// The newest thousand issues.
pub(super) fn issues() -> Result<Vec<Issue>, String> {
    let list = ["issue", "list", "--state", "all", "--label", LABEL, "--limit", "1000", "--json"];
    let fields = "number,state,stateReason,title,body,comments";
    // Texts that were edited in a browser have these line ends.
    let all = gh(&[&list[..], &[fields, "--jq", QUERY]].concat(), "")?.replace("\r\n", "\n");
    let issue = |issue: &str| {
        let (signature, text) = issue.split_once('\n').unwrap_or((issue, ""));
        let number = text.lines().next().and_then(|it| it.strip_prefix('#'));
        let id = number.map_or_else(|| format!("{TITLE}{signature}"), str::to_owned);
        Issue { id, signature: signature.into(), text: text.into() }
    };
    Ok(format!("\n{all}").split(&format!("\n{TITLE}")).skip(1).map(issue).collect())
}

/// Opens an issue, and returns its address.
pub(super) fn open(title: &str, body: &str) -> Result<String, String> {
    let title = cut(title, TITLE_MAX);
    let printed =
        gh(&["issue", "create", "--label", LABEL, "--title", &title, "--body-file", "-"], body)?;
    Ok(printed.lines().next_back().unwrap_or(&title).to_owned())
}

pub(super) fn comment(issue: &str, body: &str) -> Result<(), String> {
    gh(&["issue", "comment", issue, "--body-file", "-"], body).map(drop)
}

/// Runs `gh`, and returns its output.
fn gh(arguments: &[&str], input: &str) -> Result<String, String> {
    let asked = || cut(&format!("gh {}", arguments.join(" ")), 120);
    let failed = |error: std::io::Error| format!("{}: {error}", asked());
    let mut child = Command::new("gh")
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    if let Some(mut stdin) = child.stdin.take()
        && let Err(error) = stdin.write_all(input.as_bytes())
        // A command that reads no input may have exited already.
        && error.kind() != std::io::ErrorKind::BrokenPipe
    {
        return Err(failed(error));
    }
    let output = child.wait_with_output().map_err(failed)?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(format!("{} ends with {}: {}", asked(), output.status, stderr.trim()))
}
