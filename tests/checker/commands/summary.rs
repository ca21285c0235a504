//! A clean result fits a screen, and names each fault that it has not tried.

use crate::support::command::{Folder, Printed, night_of, run};
use serde_json::{Value, json};

/// A search, a proof, a plain exploration and a night.
fn commands() -> [String; 4] {
    [
        "search --sequences 300".into(),
        "explore --any-network --nodes 2 --operations write=1".into(),
        "explore --operations write=1,deliver=2".into(),
        format!("nightly --out out --seed 0 --shard 2/2 {}", night_of(1000)),
    ]
}

fn texts(list: &Value) -> Vec<&str> {
    list.as_array().unwrap().iter().map(|it| it.as_str().unwrap()).collect()
}

/// The scope of a short search.
fn scope_of(options: &str) -> Value {
    let search = format!("search --sequences 1 --ops 1..1 --json {options}");
    Folder::new().command(&search).assert().json()["coverage"]["test_scope"].take()
}

#[test]
fn no_clean_result_exceeds_a_screen() {
    let mut lines = Vec::new();
    for model in ["isr:fetch", "isr:distributed"] {
        lines.extend(commands().map(|command| format!("{command} --model {model}")));
    }
    let [search, _, _, night] = commands();
    lines.push(format!("{search} --model isr:distributed --faults crash --stress none"));
    lines.push(format!("{search} --variant hardened --ops 1..3"));
    lines.push("explore --variant hardened --operations write=1,tick".into());
    lines.push(night);
    for line in lines {
        let text = run(&line, 0).text();
        assert!(text.lines().count() <= 22 && text.contains("\nNext "), "{line}: {text}");
        // The verdict is never wrapped, and neither is an option or a command.
        let is_wrapped = |row: &&str| {
            !["--faults", "highwater "].iter().any(|it| row.trim_start().starts_with(it))
        };
        let mut rows = text.lines().skip(1).filter(is_wrapped);
        assert!(rows.all(|row| row.chars().count() <= 80), "{line}: {text}");
    }
}

#[test]
fn every_form_says_that_a_reliable_controller_never_failed() {
    for command in commands() {
        let folder = Folder::new();
        let is_night = command.starts_with("nightly");
        let html = if is_night { "" } else { "--html out" };
        let mut forms = vec![
            folder
                .run(&format!("{command} --model isr:fetch --faults -controller {html}"), 0)
                .text(),
        ];
        forms.push(folder.read(match command.split(' ').next().unwrap() {
            "search" => "out/search.html",
            "explore" => "out/explore.html",
            _ => "out/index.html",
        }));
        if is_night {
            forms.push(folder.read("out/summary.md"));
            forms.push(folder.run("report nightly out/summary.json", 3).text());
        }
        for form in forms {
            let (_, rest) = form.split_once("failures of the controller").expect(&command);
            assert!(rest.lines().next().unwrap().contains("--faults +controller"), "{form}");
        }
    }
}

#[test]
fn each_fault_is_tried_or_named() {
    let help = run("search --model isr:distributed --help", 0).words();
    let names = help.split("Faults to survive: ").nth(1).unwrap().split(", or none").next();
    let all = names.unwrap().split(", ").count();
    // This model has a controller, clocks and limits of losses, so every fault could hit it.
    for faults in ["", "--faults power_loss", "--faults drop,pause,lose_disk,io_error"] {
        let scope = scope_of(&format!("--model isr:distributed {faults}"));
        let is_fault = |gap: &&Value| {
            let is_undescribed =
                ["torn writes", "corrupted disks"].iter().any(|it| gap["subject"] == *it);
            is_undescribed || gap["remedy"].as_str().is_some_and(|it| it.starts_with("--faults"))
        };
        let gaps = scope["gaps"].as_array().unwrap().iter().filter(is_fault);
        let mut named: Vec<_> =
            gaps.flat_map(|it| it["subject"].as_str().unwrap().split(", ")).collect();
        named.extend(texts(&scope["faults"]));
        named.sort_unstable();
        assert!(named.windows(2).all(|pair| pair[0] != pair[1]), "{faults}: {named:?}");
        assert_eq!(named.len(), all, "{faults}: {named:?}");
    }
}

#[test]
fn a_pasted_remedy_adds_its_faults_and_keeps_the_others() {
    let mut pasted = 0;
    for (model, faults) in
        [("isr:fetch", ""), ("isr:fetch", "--faults none"), ("isr:distributed", "--faults drop")]
    {
        let before = scope_of(&format!("--model {model} {faults}"));
        for gap in before["gaps"].as_array().unwrap() {
            let Some(remedy) = gap["remedy"].as_str().filter(|it| it.starts_with("--faults"))
            else {
                continue;
            };
            let after = scope_of(&format!("--model {model} {faults} {remedy}"));
            let mut wanted = texts(&before["faults"]);
            wanted.extend(gap["subject"].as_str().unwrap().split(", "));
            assert!(
                wanted.iter().all(|it| texts(&after["faults"]).contains(it)),
                "{remedy}: {after}"
            );
            pasted += 1;
        }
    }
    assert!(pasted >= 10, "{pasted}");
}

#[test]
fn the_remedy_finds_the_bug_that_the_gap_hides() {
    run("search --model isr:fetch --sequences 20000 --faults +lose_disk=1 --shrink-for 1ms", 1);
}

#[test]
fn what_was_never_tested_comes_before_other_gaps() {
    let text = run("search --model isr:fetch --sequences 2 --ops 1..1", 0).text();
    let first = text.lines().find(|row| row.starts_with("NOT ")).unwrap();
    assert!(first.starts_with("NOT TESTED: "), "{text}");
}

#[test]
fn a_result_of_an_earlier_release_keeps_its_gaps() {
    let folder = Folder::new();
    let mut json = folder.run("search --model isr:fetch --sequences 100 --json", 0).json();
    json["coverage"].as_object_mut().unwrap().remove("test_scope").unwrap();
    folder.write("old.json", json.to_string());
    let text = folder.run("report merge old.json", 0).words();
    assert!(text.contains("NOT CHECKED: disk faults (not claimed: lose_disk"), "{text}");
}

#[test]
fn help_says_that_a_search_draws_the_stress() {
    let default = |command: &str| {
        let help = run(&format!("{command} --model isr:distributed --help"), 0).words();
        let (_, rest) = help.split_once("--stress <NAME> ").unwrap();
        rest.split("[default: ").nth(1).unwrap().split(']').next().unwrap().to_owned()
    };
    assert_eq!(["search", "nightly", "explore"].map(default), ["drawn", "drawn", "none"]);
}

#[test]
fn limits_of_crashes_and_pauses_are_named() {
    let [search, _, explore, _] = commands();
    for command in [search, explore] {
        let line = format!("{command} --model isr:fetch --faults +crash=1,pause=2 --show-coverage");
        let text = run(&line, 0).words();
        assert!(text.contains("more faulty nodes (the limits are pause=2, crash=1)"), "{text}");
    }
}

#[test]
fn explorations_name_the_undeclared_epochs() {
    for command in &commands()[1..3] {
        let text = run(&format!("{command} --model isr:fetch"), 0).words();
        assert!(text.contains("controller and broker epochs"), "{text}");
    }
}

#[test]
fn a_gray_failure_without_a_victim_is_no_test() {
    let search = "search --model isr:distributed --without hand-over --nodes 3 --min-insync 3 --sequences 10 \
        --ops 1..1 --stress recover,leader-reaches-only-controller,lone-write";
    assert!(run(search, 0).words().contains("NOT JUDGED: a gray failure"));
    let text = run(&format!("{search} --show-coverage"), 0).words();
    assert!(text.contains("NOT JUDGED in 10 sequences: a gray failure"), "{text}");
    assert!(!text.contains("responsive in"), "{text}");
}

#[test]
fn a_routinely_skipped_check_is_in_the_summary_once_it_is_skipped_often() {
    let folder = Folder::new();
    let mut json = folder.run("search --model isr:distributed --sequences 200 --json", 0).json();
    json["coverage"]["invariants"]["recovery"]["tested"] = 100.into();
    json["coverage"]["claims"]["failover"] = 10.into();
    json["coverage"]["claims"]["responsive"] = 30.into();
    for (check, most_omitted) in [
        ("recovery, which most guided runs leave out to save time", 50),
        ("failover, because too few nodes would be left, or none may crash", 10),
        ("a damaged node, because some node was absent", 30),
    ] {
        for skipped in [most_omitted, most_omitted + 1] {
            json["coverage"]["not_judged"] = json!({check: skipped});
            folder.write("search.json", json.to_string());
            let text = folder.run("report merge search.json", 0).words();
            assert_eq!(text.contains("NOT JUDGED"), skipped > most_omitted, "{skipped}: {text}");
        }
    }
}

#[test]
fn merged_nights_have_all_counts_and_all_gaps() {
    let folder = Folder::new();
    let mut tested = 0;
    for (shard, faults) in [(1, "+lose_disk=1"), (2, "crash")] {
        let options = format!("--shard {shard}/2 --faults {faults} {}", night_of(200));
        let night = format!("nightly --model isr:distributed --seed 0 --out {shard} {options}");
        folder.run(&night, 0);
        let json: Value =
            serde_json::from_str(&folder.read(&format!("{shard}/summary.json"))).unwrap();
        tested += json["coverage"][0]["claims"]["responsive"].as_u64().unwrap();
    }
    let text = folder.run("report nightly 1/summary.json 2/summary.json", 0).words();
    let head = text.split("<details>").next().unwrap();
    assert!(head.contains(&format!("responsive in {tested}")), "{head}");
    assert!(head.contains("--faults +drop,") && !head.contains("crashes, power losses"), "{head}");
}
