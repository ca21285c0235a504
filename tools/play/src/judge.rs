//! Judges a system by the answers to clients and the data on disk. The plan only says what was not tested.

use crate::logs::Logs;
use crate::report::{Course, Played, Verdict};
use highwater_base::text::counted;
use highwater_base::verdict::Evidence;
use highwater_data_folders::{Filter, Folder, Kind, validate};
use highwater_history::{Account, ask_logs};
use highwater_registry::plan::{Action, Plan};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Sets the verdict and its reason. `violated` is the property that the model violates.
pub(super) fn judge(played: &mut Played, logs: &Logs, history: &Path, violated: Option<&str>) {
    let account = logs.account();
    let promised = account.acknowledged();
    if promised > 0 {
        played.notes.push(account.to_text());
    }
    let told = match ask_logs(history) {
        Ok(Some(logs)) => logs,
        Ok(None) => return undecided(played, "not enough memory to check the history".into()),
        // The history is empty if no client has sent a request, and reading it then fails.
        Err(_) if logs.first().accepted().is_empty() => {
            return undecided(played, why_undecided(played, &account));
        }
        Err(error) => return undecided(played, error.to_string()),
    };
    let on_disk = on_disk(&played.folders);
    played.findings =
        told.wrong.iter().map(|it| format!("{}: {}", it.what.name(), it.words)).collect();
    played.findings.extend(on_disk);
    // A history alone does not say that its last read is complete. A driver does.
    if played.findings.is_empty() {
        played.findings.extend(logs.lost());
    }
    if let Course::Wrong(why) = &played.way {
        played.findings.push(why.clone());
    }
    if let Some(first) = played.findings.first() {
        played.verdict = Verdict::Violated;
        played.reason = logs.lost().unwrap_or_else(|| first.clone());
        return;
    }
    match logs.first().lost_by_leader() {
        0 => {}
        lost => played.notes.push(format!(
            "also gone, which is allowed: {} that only the leader had acknowledged",
            counted(lost as u64, "record")
        )),
    }
    let mut actions = played.stages.iter().flat_map(|stage| &stage.actions);
    let writes = actions.any(|action| matches!(action, Action::Write { .. }));
    // A scenario that ends before its first write is judged by the closing write, if the system differed from the model.
    let closing = usize::from(!writes && played.way.why().is_some());
    let evidence = Evidence {
        is_violated: false,
        is_incomplete: !played.is_served,
        seen: account.seen + closing,
    };
    let was_compared = played.stages.iter().any(|stage| stage.compared > 0);
    match (&played.way, violated) {
        _ if !evidence.is_clean() => undecided(played, why_undecided(played, &account)),
        (Course::NotForced(_), _) => undecided(played, why_undecided(played, &account)),
        (Course::Refused(why) | Course::Differs(why), _) => {
            let step = played.stages.len() - 1;
            played.reason =
                format!("nothing is lost; the system differs from the model at step {step}: {why}");
            played.verdict = Verdict::Protected;
        }
        (Course::AsModel, Some(violated)) if was_compared => undecided(
            played,
            format!(
                "the system followed the model to the end, and no client saw anything wrong: a violation of {violated} \
                 is not visible to clients"
            ),
        ),
        (Course::AsModel | Course::Wrong(_), _) => {
            played.reason = "every step was done, and nothing is lost".into();
            played.verdict = Verdict::Protected;
        }
    }
}

/// Limits a clean verdict to the steps that were played. A run that stopped before its first fault has none.
pub(super) fn limit_to_played(played: &mut Played, plan: &Plan) {
    let (done, left) = plan.stages.split_at(played.stages.len());
    let Some(why) = played.way.why() else { return };
    if played.verdict != Verdict::Protected || left.is_empty() {
        return;
    }
    let is_fault = |action: &Action| !is_harmless(&action.name());
    let first_fault = plan.stages.iter().position(|stage| stage.actions.iter().any(is_fault));
    if first_fault.is_some_and(|first| first >= done.len()) {
        let why = format!("the system differs from the model before the first fault: {why}");
        undecided(played, why);
    }
    let left = counted(left.len() as u64, "later step");
    played.notes.push(format!("not played: {left}; --all-steps continues after a difference"));
}

/// Whether a step is not a fault.
pub(super) fn is_harmless(step: &str) -> bool {
    ["write", "read", "start", "heal", "release", "resume", "write-out"].contains(&step)
}

fn undecided(played: &mut Played, why: String) {
    (played.verdict, played.reason) = (Verdict::Undecided, why);
}

/// The reason for an undecided verdict.
fn why_undecided(played: &Played, account: &Account) -> String {
    let before = played.way.why().map_or(String::new(), |why| format!(" (before that: {why})"));
    match &played.way {
        Course::NotForced(why) => format!("the scenario could not be forced: {why}"),
        _ if account.not_checked() > 0 => format!(
            "the system no longer answers reads, so data loss cannot be checked; a longer --limit may help{before}"
        ),
        _ if account.seen == 0 => "no write was acknowledged, so nothing could be lost".into(),
        _ => format!(
            "the system no longer accepts writes, but it has all acknowledged records{before}"
        ),
    }
}

/// Returns lost and replaced records, as proven by the folders of Kafka's brokers. Folders of other systems are not
/// read.
///
/// First compares the latest copies of all nodes' folders. Then repeats the comparison with each earlier copy in place
/// of its node's latest one: committed data that a broker had when it was killed must exist somewhere at the end.
fn on_disk(folders: &[PathBuf]) -> Vec<String> {
    let mut copies: BTreeMap<Option<i32>, Vec<Folder>> = BTreeMap::new();
    for folder in folders.iter().filter_map(|path| Folder::read(path).ok()) {
        copies.entry(folder.node).or_default().push(folder);
    }
    let last: BTreeMap<_, _> =
        copies.iter().filter_map(|(node, all)| Some((*node, all.last()?.clone()))).collect();
    let earlier = copies.iter().flat_map(|(node, all)| {
        all[..all.len() - 1].iter().map(|copy| {
            let mut with = last.clone();
            with.insert(*node, copy.clone());
            with
        })
    });
    let is_loss =
        |kind| matches!(kind, Kind::CommittedBatches | Kind::CommittedKept | Kind::OneOrigin);
    let mut found = Vec::new();
    for folders in std::iter::once(last.clone()).chain(earlier) {
        let folders: Vec<_> = folders.into_values().collect();
        if Folder::clash(&folders).is_some() {
            continue;
        }
        let report = validate(&folders, &Filter::default(), &|_| {});
        for (_, finding) in report.findings().filter(|(_, finding)| is_loss(finding.kind)) {
            let words = format!("{}: {}", finding.kind.name(), finding.words);
            if !found.contains(&words) {
                found.push(words);
            }
        }
    }
    found
}
