//! A command writes all its pages or none, and overwrites only pages and empty files.

use crate::support::command::{Folder, Printed, SHRINK_ALL, command, night_of};
use crate::support::files::{files, project, regression};
use highwater_base::test_size::sized;
use predicates::str::contains;
use std::path::PathBuf;

fn regressions() -> [PathBuf; 3] {
    ["kip-101-weak-isr.json", "kip-101-strong-isr.json", "kip-279-weak-isr.json"].map(regression)
}

/// The names in a folder, hidden ones too.
fn names(folder: &Folder) -> Vec<String> {
    let name = |file: &PathBuf| file.file_name().unwrap().to_str().unwrap().to_owned();
    files(folder.path(".")).iter().map(name).collect()
}

#[test]
fn a_report_writes_all_pages_or_none() {
    let report = |folder: &Folder| folder.command("report --out .").args(regressions()).assert();
    // A file that is in the way of the last page written, of one in the middle, and of the first.
    for in_the_way in ["index.html", "kip-101-strong-isr.html", "kip-101-weak-isr.html"] {
        let folder = Folder::new();
        folder.write(in_the_way, "precious");
        report(&folder).code(2).stdout("").stderr(contains(format!("{in_the_way}: exists")));
        assert_eq!(names(&folder), [in_the_way]);
        assert_eq!(folder.read(in_the_way), "precious");
    }
    let folder = Folder::new();
    report(&folder).code(0);
    let pages = ["index", "kip-101-strong-isr", "kip-101-weak-isr", "kip-279-weak-isr"];
    assert_eq!(names(&folder), pages.map(|page| format!("{page}.html")));
}

#[test]
fn replay_checks_all_output_paths_first() {
    let folder = Folder::new();
    folder.write("kip-279-weak-isr.html", "precious");
    let replay = folder.command("replay").args(regressions()).args(["--html", "."]).assert();
    replay.code(2).stdout("").stderr(contains("kip-279-weak-isr.html: exists"));
    assert_eq!(names(&folder), ["kip-279-weak-isr.html"]);
}

#[test]
fn an_empty_file_is_no_obstacle_to_a_page() {
    let [scenario, ..] = regressions();
    let page = tempfile::NamedTempFile::new().unwrap();
    let replay = || command().arg("replay").arg(&scenario).arg("--html").arg(page.path()).assert();
    replay().code(0).stdout(contains(format!("page: {}", page.path().display())));
    assert!(std::fs::read_to_string(page.path()).unwrap().starts_with("<!doctype html>"));
    std::fs::write(page.path(), " ").unwrap();
    replay().code(2).stderr(contains("exists and is not a page"));
    assert_eq!(std::fs::read(page.path()).unwrap(), b" ");
}

#[test]
fn a_name_without_an_extension_is_a_folder() {
    let folder = Folder::new();
    let file = project("tests/isr/excess-losses.json");
    let text = folder.command("replay --html stall").arg(file).assert().code(0).text();
    assert!(folder.read("stall/excess-losses.html").starts_with("<!doctype html>"));
    assert!(!text.contains("--html"), "{text}");
}

#[test]
fn a_night_names_all_its_saved_runs() {
    let folder = Folder::new();
    let line = format!(
        "nightly --without match-before-join --seed 0 --out out {SHRINK_ALL} {}",
        night_of(20_000)
    );
    let text = folder.run(&line, 1).text();
    let mut saved = files(folder.path("out/findings"));
    saved.retain(|it| it.extension().is_some_and(|it| it == "json"));
    assert!(saved.len() > 1 && text.contains("with this cause"), "{text}");
    for file in saved {
        let stem = file.file_stem().unwrap().to_str().unwrap();
        for summary in ["summary.md", "summary.json", "index.html"] {
            assert!(folder.read(&format!("out/{summary}")).contains(stem), "{summary}: {stem}");
        }
    }
}

/// The coverage has a page of its own, which links to all findings.
#[test]
fn coverage_pages_link_to_findings() {
    let commands: [(&str, &str, &[&str]); 3] = [
        (
            "search",
            sized("--keep-going --sequences 4", "--keep-going --sequences 300"),
            &["hw-monotonicity", "controller_elect", "follower joins the ISR", "never reached"],
        ),
        (
            "explore",
            "--model kip:101 --replicas 2 --max-leader-epoch 2",
            &["weak-isr", "10 operations", "follower_truncate"],
        ),
        (
            "ablate",
            "--rule epoch-check,lease-owner",
            &["a packet of another leader epoch is rejected", "linearizable-read-below-hw"],
        ),
    ];
    for (name, arguments, words) in commands {
        let folder = Folder::new();
        let ran = folder.command(&format!("{name} {arguments} --html pages")).assert();
        ran.stdout(contains(format!("page: pages/{name}.html")));
        let page = folder.read(&format!("pages/{name}.html"));
        for words in words {
            assert!(page.contains(words), "{name}: {words}");
        }
        assert!(page.contains(&format!(" {name} {arguments} --html pages</code>")), "{name}");
        let links: Vec<_> = page.split("<a href=\"").skip(1).collect();
        assert!(!links.is_empty(), "{name}");
        for link in links {
            let target = link.split('"').next().unwrap();
            let finding = folder.read(&format!("pages/{target}"));
            assert!(
                finding.contains(&format!("id=\"back\" href=\"{name}.html\"")),
                "{name}: {target}"
            );
        }
    }
}

#[test]
fn steps_need_a_terminal() {
    let replay = command().arg("replay").arg(&regressions()[0]).arg("--step").assert();
    replay.code(2).stdout("").stderr(contains("needs a terminal"));
}
