//! Writes a run as the files that its processes would leave.

use super::protocol::{NODES, Run};
use crate::support::command::Folder;
use highwater_cli::validate::trace::TraceReport;
use highwater_trace::{TraceError, TraceFile};
use serde_json::{Value as Json, json};
use std::collections::BTreeSet;
use std::fmt;

/// The other writers, and their events.
pub(super) const CLIENT: (&str, &[&str]) = ("client", &["write", "refuse", "ack", "read"]);
pub(super) const CONTROLLER: (&str, &[&str]) = ("controller", &["elect", "isr"]);
pub(super) const HARNESS: (&str, &[&str]) = ("harness", &["crash", "restart"]);

#[derive(Clone)]
pub(super) struct Logs {
    pub header: Json,
    pub files: Vec<File>,
}

#[derive(Clone)]
pub(super) struct File {
    pub name: String,
    pub lines: Vec<Json>,
    /// The beginning of a further line.
    pub torn: String,
}

impl File {
    pub(super) fn new(name: impl fmt::Display, lines: impl IntoIterator<Item = Json>) -> Self {
        Self { name: name.to_string(), lines: lines.into_iter().collect(), torn: String::new() }
    }
}

pub(super) fn is(line: &Json, events: &[&str]) -> bool {
    events.iter().any(|it| line["event"] == *it)
}

impl Logs {
    pub(super) fn in_one_file(run: &Run, tells_steps: bool) -> Self {
        Self::of(run, [None], tells_steps)
    }

    pub(super) fn by_node(run: &Run, tells_steps: bool) -> Self {
        Self::of(run, (1..=NODES).map(Some), tells_steps)
    }

    fn of(run: &Run, nodes: impl IntoIterator<Item = Option<usize>>, tells_steps: bool) -> Self {
        let header = json!({
            "format": "highwater-trace/1", "nodes": [1, 2, 3], "min_insync_replicas": run.minimum,
            "leader": run.name(0), "epoch": run.changes.first_epoch, "tells_steps": tells_steps,
        });
        let end = tells_steps.then(|| json!({"event": "step"}));
        let file = |node: Option<usize>| {
            let steps = run
                .steps
                .iter()
                .filter(|it| node.is_none_or(|node| it.node == node) && !it.lines.is_empty());
            File::new(
                node.unwrap_or_default(),
                steps.flat_map(|it| it.lines.iter().chain(&end)).cloned(),
            )
        };
        Self { header, files: nodes.into_iter().map(file).collect() }
    }

    /// Adds the file of another writer, who has seen all its events.
    pub(super) fn add(&mut self, run: &Run, (name, events): (&str, &[&str])) {
        let lines = run.steps.iter().flat_map(|it| &it.lines);
        self.files.push(File::new(name, lines.filter(|it| is(it, events)).cloned()));
    }

    pub(super) fn omit(&mut self, events: &[&str]) {
        for file in &mut self.files {
            file.lines.retain(|it| !is(it, events));
        }
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = &Json> {
        self.files.iter().flat_map(|it| &it.lines)
    }

    fn text(&self, file: &File) -> String {
        let lines = [&self.header].into_iter().chain(&file.lines);
        lines.map(|it| format!("{it}\n")).chain([file.torn.clone()]).collect()
    }

    pub(super) fn report(&self) -> TraceReport {
        let folder = Folder::new();
        let files = self
            .files
            .iter()
            .map(|it| TraceFile::read(&folder.write(&it.name, self.text(it))).unwrap());
        TraceReport::of_files(files.collect(), |_| Ok::<_, TraceError>(())).unwrap()
    }

    /// The verdict, and the violated invariants.
    pub(super) fn result(&self) -> (&'static str, BTreeSet<&'static str>) {
        let report = self.report();
        (report.verdict(), report.violations.iter().filter_map(|it| it.property).collect())
    }
}

/// The report, and all files.
impl fmt::Display for Logs {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.report().to_text())?;
        self.files.iter().try_for_each(|it| writeln!(out, "== {}\n{}", it.name, self.text(it)))
    }
}
