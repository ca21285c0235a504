//! Opens a GitHub issue for each new cause, with `gh`.

use crate::report::{NightlyFinding, NightlyResult, Symptoms};
use std::io::Write;
use std::process::{Command, Stdio};

/// The label of issues from nightly runs.
const LABEL: &str = "highwater-nightly";

/// The beginning of their titles.
const TITLE: &str = "Nightly: ";

/// Opens an issue for each finding whose cause has no open issue. Returns the signatures of new issues.
///
/// # Errors
/// If `gh` cannot be run, or fails: its arguments and its output.
pub fn open_issues(result: &NightlyResult) -> Result<Vec<String>, String> {
    if result.findings.is_empty() {
        return Ok(Vec::new());
    }
    let label = ["label", "create", LABEL, "--force", "--description", "Found by a nightly run"];
    gh(&label, "")?;
    let list = ["issue", "list", "--state", "open", "--label", LABEL, "--limit", "1000"];
    let open =
        gh(&[&list[..], &["--json", "title,body", "--jq", ".[] | .title, .body"]].concat(), "")?;
    let mut opened = Vec::new();
    for finding in result.findings.iter().filter(|finding| !is_known(finding, &open)) {
        let body = format!("{}\n{}", result.origin(), finding.markdown_with_scenario());
        let create = ["issue", "create", "--label", LABEL, "--title", &title(finding)];
        gh(&[&create[..], &["--body-file", "-"]].concat(), &body)?;
        opened.push(finding.signature.clone());
    }
    Ok(opened)
}

fn title(finding: &NightlyFinding) -> String {
    format!("{TITLE}{}", Symptoms::word(&finding.signature))
}

/// Whether one of the `open` issues, each a title and a body, is about the cause of `finding`.
fn is_known(finding: &NightlyFinding, open: &str) -> bool {
    let (own_model, symptoms) =
        (finding.scenario.as_ref().map(|it| it["model"].to_string()), finding.symptoms());
    format!("\n{open}").split(&format!("\n{TITLE}")).any(|issue| {
        let (signature, body) = issue.split_once('\n').unwrap_or((issue, ""));
        // Models share the names of invariants.
        let model =
            body.lines().find_map(|line| line.strip_prefix("  \"model\": ")?.strip_suffix(','));
        model.zip(own_model.as_ref()).is_none_or(|(model, own)| model == own)
            && Symptoms::read(signature, body).are_like(&symptoms)
    })
}

/// Runs `gh`, and returns its output.
fn gh(arguments: &[&str], input: &str) -> Result<String, String> {
    let asked = || format!("gh {}", arguments.join(" "));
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
    let said = String::from_utf8_lossy(&output.stderr);
    Err(format!("{} ends with {}: {}", asked(), output.status, said.trim()))
}
