//! A long report ends with the few steps that matter, and every form of it tells the same ones.

use crate::support::command::{Folder, Printed, SHRINK_ALL, night_of};
use crate::support::files::{files, project, regression, regressions};
use highwater_base::test_size::sized;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn steps_of_story(picture: &Value) -> Vec<u64> {
    list(&picture["story"]["lines"]).iter().map(|it| it["step"].as_u64().unwrap()).collect()
}

/// The numbers at the left of a printed story.
fn printed_steps(text: &str) -> Vec<u64> {
    let (_, story) = text.split_once("How it happened:\n").unwrap_or_else(|| panic!("{text}"));
    let rows = story.lines().take_while(|it| !it.is_empty());
    rows.filter_map(|row| row.trim_start().split_once("  ")?.0.parse().ok()).collect()
}

/// For each message that has outlived its sender: the steps of its sending, of the crash, and of its arrival. This reads
/// only events, and none of the remarks on them.
fn outliving(picture: &Value, last: u64) -> BTreeSet<u64> {
    let mut events = Vec::new();
    for (index, step) in (0..=last).zip(list(&picture["steps"])) {
        if !step["number"].is_null() {
            events.extend(list(&step["events"]).iter().map(|event| (index, event)));
        }
    }
    let kind = |event: &Value| &picture["kinds"][event["kind"].as_u64().unwrap() as usize];
    let is_crash =
        |event: &Value| list(&kind(event)["turns"]).contains(&serde_json::json!(["down", true]));
    let mut steps = BTreeSet::new();
    for &(arrives, arrival) in events.iter().filter(|it| kind(it.1)["name"] == "message_delivered")
    {
        let &(sent, sending) =
            events.iter().find(|it| it.1["message"] == arrival["message"]).unwrap();
        let crash = events.iter().rfind(|(at, event)| {
            (sent + 1..arrives).contains(at)
                && is_crash(event)
                && event["actor"] == sending["actor"]
        });
        if let Some(&(crash, _)) = crash {
            steps.extend([sent, crash, arrives].into_iter().filter(|&it| it > 0));
        }
    }
    steps
}

fn replayed(file: &Path) -> Value {
    Folder::new().command("replay --json").arg(file).assert().json()
}

#[test]
fn a_story_has_the_violation_the_harm_and_late_messages() {
    let mut all: Vec<_> = regressions().into_iter().step_by(sized(4, 1)).collect();
    all.extend(files(project("models/isr-distributed/scenarios")));
    let mut late = 0;
    for file in all {
        let picture = replayed(&file);
        let steps = steps_of_story(&picture);
        let last = picture["violations"][0]["step"].as_u64();
        assert_eq!(steps.last().copied(), last, "{}", file.display());
        let Some(last) = last else { continue };
        assert!(steps.is_sorted() && steps.len() <= 14, "{}: {steps:?}", file.display());
        let harms = list(&picture["remedies"]).iter().filter_map(|it| it["step"].as_u64());
        let mut required: BTreeSet<_> = harms.filter(|it| (1..=last).contains(it)).collect();
        if picture["captions"].is_object() {
            let of_messages = outliving(&picture, last);
            late += of_messages.len();
            required.extend(of_messages);
        }
        assert!(required.iter().all(|it| steps.contains(it)), "{}: {steps:?}", file.display());
    }
    assert!(late >= 6, "{late}");
}

#[test]
fn the_terminal_the_page_and_the_night_tell_the_same_steps() {
    let folder = Folder::new();
    let model = "--model isr:distributed --without fence-old-processes";
    let night =
        format!("nightly --out out --seed 0 --shard 2/2 {SHRINK_ALL} {} {model}", night_of(300));
    let printed = folder.run(&night, 1).text();
    let summary: Value = folder.read("out/summary.json").parse().unwrap();
    let finding = &summary["findings"][0];
    let file = folder.path(finding["file"].as_str().unwrap());
    let steps = steps_of_story(&replayed(&file));
    assert_eq!(printed_steps(&printed), steps);
    assert_eq!(printed_steps(&folder.read("out/summary.md")), steps);
    assert_eq!(printed_steps(&folder.command("replay").arg(&file).assert().text()), steps);
    let page = folder.read(&format!("out/{}", finding["page"].as_str().unwrap()));
    let data = page.split("id=\"picture\">").nth(1).unwrap().split("</script>").next().unwrap();
    assert_eq!(steps_of_story(&data.parse().unwrap()), steps);
}

#[test]
fn a_search_ends_with_the_story_and_the_next_step() {
    let text = Folder::new().run("search --model isr:fetch --without wait-for-joiner", 1).text();
    let screen: Vec<_> = text.lines().rev().take(24).collect();
    assert!(screen.contains(&"How it happened:") && screen[0].contains("--regression"), "{text}");
}

#[test]
fn a_late_packet_of_a_model_with_a_clock_is_named() {
    let picture = replayed(&regression("hardened-without-epoch-check.json"));
    let last = list(&picture["story"]["lines"]).last().unwrap().to_string();
    // Five other late packets arrive in this tick, and are rejected.
    let is_named = last.contains("node-1 receives a snapshot");
    assert!(is_named && last.contains("from node-2 (late: sent in step 2"), "{last}");
}

#[test]
fn a_repeated_message_is_a_copy_and_its_harm_is_whole() {
    let picture = replayed(&regression("isr-distributed-without-keep-proposal.json"));
    let lines = list(&picture["story"]["lines"]);
    let harm = lines.iter().find(|it| it["is_harm"] == true).unwrap();
    let event = harm["event"].as_str().unwrap();
    let (_, first) = event.split_once("; the same arrived in step ").expect(event);
    let first: u64 = first.trim_end_matches(')').parse().unwrap();
    let original = lines.iter().find(|it| it["step"] == first).unwrap()["event"].as_str().unwrap();
    assert!(event.contains("receives Metadata #") && event.contains("(a copy: "), "{event}");
    assert_eq!(event.split(" (").next(), original.split(" (").next());
    let point = list(&harm["effects"]).last().unwrap().as_str().unwrap();
    assert!(
        point.contains("role.proposal: … → None") && point.ends_with("should not change"),
        "{point}"
    );
}
