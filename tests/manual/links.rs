//! No link of a page is dead, and neither is a page of the manual that the code names.

use crate::support::files::project;
use std::fs;
use std::path::{Path, PathBuf};

/// All files of the project, without build output.
fn files(folder: &Path) -> Vec<PathBuf> {
    let mut all = Vec::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        if entry.file_type().unwrap().is_file() {
            all.push(entry.path());
        } else if entry.file_type().unwrap().is_dir()
            && (name == ".ci" || !name.starts_with('.'))
            && !["target", "node_modules"].contains(&&*name)
        {
            all.extend(files(&entry.path()));
        }
    }
    all
}

/// The text of a page outside its blocks of code.
fn prose(page: &str) -> String {
    page.split("\n```").step_by(2).collect::<Vec<_>>().join("\n")
}

/// Whether a file exists, and has the heading that the link names after `#`.
fn leads_somewhere(from: &Path, link: &str) -> bool {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let file = if file.is_empty() { from.to_owned() } else { from.with_file_name(file) };
    let anchor_of = |heading: &str| {
        let is_kept = |letter: &char| letter.is_alphanumeric() || " -_".contains(*letter);
        let kept: String = heading.chars().filter(is_kept).collect();
        kept.trim().to_lowercase().replace(' ', "-")
    };
    let has_anchor = |page: String| {
        prose(&page).lines().any(|line| line.starts_with('#') && anchor_of(line) == anchor)
    };
    file.exists() && (anchor.is_empty() || fs::read_to_string(file).is_ok_and(has_anchor))
}

#[test]
fn no_link_is_dead() {
    let (readme, mut links) = (project("README.md"), Vec::new());
    for file in files(&project("")) {
        let Ok(text) = fs::read_to_string(&file) else { continue };
        if file.extension().is_some_and(|it| it == "md") {
            let text = prose(&text);
            let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
            let local = targets.filter(|target| !target.contains("://"));
            links.extend(local.map(|target| (file.clone(), target.to_owned())));
        } else {
            let words = text.split(|it: char| !it.is_alphanumeric() && !"/#.-".contains(it));
            let pages = words.filter(|word| word.starts_with("docs/") && word.contains(".md"));
            links.extend(pages.map(|page| (readme.clone(), page.trim_end_matches('.').to_owned())));
        }
    }
    assert!(links.len() > 300, "only {} links were found", links.len());
    assert!(!leads_somewhere(&readme, "#no-such-heading"));
    links.retain(|(file, link)| !leads_somewhere(file, link));
    assert!(links.is_empty(), "{links:#?}");
}
