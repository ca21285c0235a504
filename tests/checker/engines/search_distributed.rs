//! A search by several processes has the result of a single one, and keeps its findings if one of them dies.

use super::processes::Processes;
use crate::support::command::{Folder, Printed, command, executable, until};
use crate::support::files::files;
use serde_json::Value;
use std::path::{Path, PathBuf};

fn findings(folder: &Path) -> Vec<PathBuf> {
    let folder = folder.join("findings");
    let mut all = if folder.is_dir() { files(folder) } else { Vec::new() };
    all.retain(|file| file.extension().is_some_and(|it| it == "json"));
    all
}

fn names(folder: &Path) -> Vec<String> {
    findings(folder).iter().map(|it| it.file_name().unwrap().display().to_string()).collect()
}

#[test]
fn processes_find_and_save_what_a_single_search_does() {
    for options in ["--sequences 4000", "--sequences 4000 --max-findings 3"] {
        let (search, folder) = (format!("search --threads 1 {options}"), Folder::new());
        let mut alone = folder.run(&format!("{search} --json"), 1).json();
        let mut processes = Processes::start(&executable(), 2, &|_| search.clone());
        let outputs = processes.end();
        assert!(outputs.iter().all(|it| it.status.code() == Some(1)), "{outputs:?}");
        let mut together: Value = serde_json::from_slice(&outputs[0].stdout).unwrap();
        for result in [&mut alone, &mut together] {
            result["timing"].take();
        }
        assert_eq!(together, alone);
        assert_eq!(names(&processes.folder(0)), names(&folder.path(".")));
        assert_eq!(names(&processes.folder(1)), [""; 0]);
    }
}

#[test]
fn the_death_of_either_process_loses_no_finding() {
    for (victim, survivor) in [(0, 1), (1, 0)] {
        let search = |_| "search --keep-going --for 9h --threads 1 --shrink-for 1s".into();
        let mut processes = Processes::start(&executable(), 2, &search);
        let folders = [victim, survivor].map(|process| processes.folder(process));
        until("both have saved a run", || folders.iter().all(|it| !findings(it).is_empty()));
        processes.children[victim].kill().unwrap();
        let output = processes.end().remove(survivor);
        assert_eq!(output.status.code(), Some(1), "{output:?}");
        let result: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert!(folders[1].join(result["findings"][0]["file"].as_str().unwrap()).is_file());
        for folder in &folders {
            command().arg("replay").args(findings(folder)).assert().code(0);
        }
    }
}
