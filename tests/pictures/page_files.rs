//! A command writes all its pages or none, and overwrites only pages and empty files.

use crate::support::command::command as highwater;
use highwater_base::test_size::sized;
use predicates::str::contains;
use std::path::{Path, PathBuf};

fn regressions() -> [PathBuf; 3] {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus/regressions");
    ["kip-101-weak-isr.json", "kip-101-strong-isr.json", "kip-279-weak-isr.json"]
        .map(|name| folder.join(name))
}

/// The names in a folder, hidden ones too.
fn names(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).unwrap();
    let mut names: Vec<_> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn a_report_writes_all_pages_or_none() {
    // A file that is in the way of the last page written, of one in the middle, and of the first.
    for in_the_way in ["index.html", "kip-101-strong-isr.html", "kip-101-weak-isr.html"] {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join(in_the_way), "precious").unwrap();
        let mut report = highwater();
        report.arg("report").args(regressions()).arg("--out").arg(folder.path());
        report.assert().code(2).stdout("").stderr(contains(format!("{in_the_way}: exists")));
        assert_eq!(names(folder.path()), [in_the_way]);
        let content = std::fs::read_to_string(folder.path().join(in_the_way)).unwrap();
        assert_eq!(content, "precious");
    }
    let folder = tempfile::tempdir().unwrap();
    let mut report = highwater();
    report.arg("report").args(regressions()).arg("--out").arg(folder.path());
    report.assert().code(0);
    let pages = ["index", "kip-101-strong-isr", "kip-101-weak-isr", "kip-279-weak-isr"];
    assert_eq!(names(folder.path()), pages.map(|page| format!("{page}.html")));
}

#[test]
fn replay_checks_all_output_paths_first() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("kip-279-weak-isr.html"), "precious").unwrap();
    let mut replay = highwater();
    replay.arg("replay").args(regressions()).arg("--html").arg(folder.path());
    replay.assert().code(2).stdout("").stderr(contains("kip-279-weak-isr.html: exists"));
    assert_eq!(names(folder.path()), ["kip-279-weak-isr.html"]);
}

#[test]
fn an_empty_file_is_no_obstacle_to_a_page() {
    let [scenario, ..] = regressions();
    let page = tempfile::NamedTempFile::new().unwrap();
    let replay = || {
        let mut replay = highwater();
        replay.arg("replay").arg(&scenario).arg("--html").arg(page.path());
        replay.assert()
    };
    replay().code(0).stdout(contains(format!("page: {}", page.path().display())));
    assert!(std::fs::read_to_string(page.path()).unwrap().starts_with("<!doctype html>"));
    std::fs::write(page.path(), " ").unwrap();
    replay().code(2).stderr(contains("exists and is not a page"));
    assert_eq!(std::fs::read(page.path()).unwrap(), b" ");
}

/// The coverage has a page of its own, which links to all findings.
#[test]
fn coverage_pages_link_to_findings() {
    let commands: [(&str, &[&str], &[&str]); 3] = [
        (
            "search",
            &["search", "--keep-going", "--sequences", sized("40", "300")],
            &["hw-monotonicity", "controller_elect", "follower joins the ISR", "never reached"],
        ),
        (
            "explore",
            &["explore", "--model", "kip:101", "--replicas", "2", "--max-leader-epoch", "2"],
            &["weak-isr", "10 operations", "follower_truncate"],
        ),
        (
            "ablate",
            &["ablate", "--rule", "epoch-check,lease-owner"],
            &["a packet of another leader epoch is rejected", "linearizable-read-below-hw"],
        ),
    ];
    for (name, arguments, words) in commands {
        let folder = tempfile::tempdir().unwrap();
        let mut command = highwater();
        command.current_dir(&folder).args(arguments).args(["--html", "pages"]);
        command.assert().stdout(contains(format!("page: pages/{name}.html")));
        let pages = folder.path().join("pages");
        let page = std::fs::read_to_string(pages.join(name).with_extension("html")).unwrap();
        for words in words {
            assert!(page.contains(words), "{name}: {words}");
        }
        let links: Vec<_> = page.split("<a href=\"").skip(1).collect();
        assert!(!links.is_empty(), "{name}");
        for link in links {
            let target = link.split('"').next().unwrap();
            assert!(pages.join(target).is_file(), "{name}: {target}");
        }
    }
}

#[test]
fn steps_need_a_terminal() {
    let mut replay = highwater();
    replay.arg("replay").arg(&regressions()[0]).arg("--step");
    replay.assert().code(2).stdout("").stderr(contains("needs a terminal"));
}
