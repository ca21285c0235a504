//! Reads and writes trace files.

use crate::fields::UnknownFields;
use crate::line::{Header, Line};
use crate::mirror::Mirror;
use crate::model::TraceModel;
use crate::names::TraceNames;
use crate::terms::Terms;
use crate::text::{self, Fields, Objects, Origin};
use crate::write_ids;
use highwater_base::input;
use highwater_engine::run::Scenario;
use highwater_ticks::read_level_named;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A line: the index of its file, and its line number, from 1.
pub type FileLine = (usize, usize);

/// An error in a file.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{}:{line}: {reason}", file.display())]
pub struct TraceError {
    /// The file.
    pub file: PathBuf,
    /// The line, from 1.
    pub line: usize,
    /// The reason.
    pub reason: String,
}

/// A trace, and the origin of each line.
#[derive(Clone, Debug)]
pub struct Trace {
    /// The content of the first line.
    pub header: Header,
    /// All other lines, each with the index of its file and its line number, from 1.
    pub lines: Vec<((usize, usize), Line)>,
    /// The files.
    pub files: Vec<PathBuf>,
}

/// A file as a process has left it: its trace, and what a [`Trace`] cannot express.
#[derive(Clone, Debug)]
pub struct TraceFile {
    /// The whole lines. Ids of writes that are texts have numbers here, which hold only within this file.
    pub trace: Trace,
    /// The numbers of the lines that are cut off.
    pub(super) torn: Vec<usize>,
    /// The numbers of the lines with `"value": null`, if the text is known.
    pub(super) nulls: Option<BTreeSet<usize>>,
    pub(super) extras: Extras,
}

/// The fields for which a [`Line`] has no room.
#[derive(Clone, Debug, Default)]
pub(super) struct Extras {
    /// The logger's own fields, each with the number of its first line.
    pub ignored: BTreeMap<String, usize>,
    /// The ids of writes that are texts, by the index of their line.
    pub write_ids: BTreeMap<usize, String>,
    /// One for each `isr` line.
    pub isr_origins: Vec<Origin>,
}

impl TraceFile {
    /// Like [`Trace::read`], but drops a line that is cut off at the end of the file, or before a restart. It also
    /// reads ids of writes that are texts, and keeps the `node` and `epoch` of `isr` lines.
    ///
    /// # Errors
    /// If the file is not a trace. The error has the line and the reason.
    pub fn read(file: &Path) -> Result<Self, TraceError> {
        let name = input::name(file);
        let error = |(line, reason)| TraceError { file: name.to_owned(), line, reason };
        let text = input::bytes(file).map(text::whole_letters).and_then(input::text);
        let text = text.map_err(|why| error((1, why.to_string())))?;
        let mut objects = Objects::of(&text);
        let first = objects.next().ok_or_else(|| {
            error((
                1,
                if objects.torn.is_empty() { "it is empty" } else { "the first line is truncated" }
                    .into(),
            ))
        })?;
        let (number, first) = first.map_err(error)?;
        let mut unknown = UnknownFields::default();
        let mut first = unknown.unnest(first, number);
        if first.contains_key("format") {
            unknown.strip_header(&mut first, number);
        }
        // A misspelling explains a missing field.
        let in_line = |unknown: &UnknownFields, number, reason| {
            error(unknown.misspelling(number).unwrap_or((number, reason)))
        };
        let header =
            text::header(first.clone()).map_err(|reason| in_line(&unknown, number, reason))?;
        let called = TraceNames::new(&header).map_err(|reason| error((number, reason)))?;
        let mut file =
            Self::from(Trace { header, lines: Vec::new(), files: vec![name.to_owned()] });
        for object in &mut objects {
            let (number, fields) = object.map_err(error)?;
            let mut fields = unknown.unnest(fields, number);
            // A new process, or a new part of a rotated file, repeats the first line.
            if text::is_header(&fields) {
                unknown.strip_header(&mut fields, number);
                if fields != first {
                    let reason =
                        "this first line differs from the one before; a file may only repeat it";
                    return Err(error((number, reason.into())));
                }
            } else {
                unknown.strip_event(&mut fields, number);
                file.push(fields, number, &called)
                    .map_err(|reason| in_line(&unknown, number, reason))?;
            }
        }
        if let Some(misspelling) = unknown.misspelling(0) {
            return Err(error(misspelling));
        }
        if let Some(number) =
            file.unknown_read_level().filter(|_| unknown.ignored.contains_key("level"))
        {
            let reason = "`level`: expected LOCAL, LEADER or LINEARIZABLE; if the logger overwrites it, log `read_level`";
            return Err(error((number, reason.into())));
        }
        (file.torn, file.extras.ignored) = (objects.torn, unknown.ignored);
        write_ids::assign(std::slice::from_mut(&mut file));
        Ok(file)
    }

    fn push(
        &mut self,
        mut fields: Fields,
        number: usize,
        called: &TraceNames,
    ) -> Result<(), String> {
        let Self { trace, nulls, extras, .. } = self;
        nulls
            .get_or_insert_default()
            .extend(fields.get("value").is_some_and(Value::is_null).then_some(number));
        extras.write_ids.extend(text::take_write_id(&mut fields).map(|it| (trace.lines.len(), it)));
        if fields.get("event").is_some_and(|it| it == "isr") {
            let origin = text::take_origin(&mut fields)?;
            if let Some(node) = &origin.node {
                called.node_of(node).map_err(|why| format!("`node`: {why}"))?;
            }
            extras.isr_origins.push(origin);
        }
        let line = text::line(fields)?;
        called.check(&line)?;
        trace.lines.push(((0, number), line));
        Ok(())
    }

    /// The number of the first `read` line with an unknown level.
    pub(super) fn unknown_read_level(&self) -> Option<usize> {
        let is_unknown = |line: &Line| matches!(line, Line::Read { level, .. } if read_level_named(level).is_none());
        self.trace.lines.iter().find(|it| is_unknown(&it.1)).map(|it| it.0.1)
    }
}

impl From<Trace> for TraceFile {
    fn from(trace: Trace) -> Self {
        Self { trace, torn: Vec::new(), nulls: None, extras: Extras::default() }
    }
}

pub(super) fn lines_of(files: &[TraceFile]) -> impl Iterator<Item = &Line> {
    files.iter().flat_map(|it| &it.trace.lines).map(|(_, line)| line)
}

impl Trace {
    /// Reads a file, or standard input if `file` is `-`: one object a line, or an array of them, plain or gzip.
    ///
    /// # Errors
    /// If the file is not a trace. The error has the line and the reason.
    pub fn read(file: &Path) -> Result<Self, TraceError> {
        let TraceFile { trace, torn, extras, .. } = TraceFile::read(file)?;
        let (line, reason) = match (torn.first(), extras.write_ids.keys().next()) {
            (Some(&line), _) => (
                line,
                "the line is truncated: use `TraceFile::read` if its writer was stopped mid-line",
            ),
            (_, Some(&index)) => (
                trace.place(index).1,
                "`write` is not a 32-bit number: use `TraceFile::read` for such ids",
            ),
            (None, None) => return Ok(trace),
        };
        Err(TraceError { file: input::name(file).to_owned(), line, reason: reason.into() })
    }

    /// The origin of the line at index `place`: the file, and the line number in it.
    pub fn place(&self, place: usize) -> (&Path, usize) {
        let ((file, number), _) = self.lines[place];
        (&self.files[file], number)
    }

    /// Whether the named model must match all lines in order. Otherwise lines of different nodes can match in any
    /// order, but elections, crashes and lines without a node match only after all lines before them.
    pub fn is_in_order(&self, model: &str) -> bool {
        let is_own = self.header.model.as_deref() == Some(model);
        let names_step = |line: &Line| matches!(line, Line::Step { operation: Some(_) });
        self.header.tells_steps || is_own && self.lines.iter().any(|(_, line)| names_step(line))
    }

    /// The trace as a scenario that can be run and drawn.
    ///
    /// # Errors
    /// If the first line names unknown nodes, or there are too many names.
    pub fn scenario(&self) -> Result<Scenario<TraceModel>, TraceError> {
        self.clone().into_scenario()
    }

    /// Like [`scenario`](Self::scenario), but takes the lines instead of copying them.
    ///
    /// # Errors
    /// If the first line names unknown nodes, or there are too many names.
    pub fn into_scenario(self) -> Result<Scenario<TraceModel>, TraceError> {
        let model = TraceModel::of(std::slice::from_ref(&self))?;
        Ok(Scenario::new(model, self.lines.into_iter().map(|(_, line)| line).collect()))
    }
}

impl TraceModel {
    /// The model of the files of one cluster, with the first line of the first.
    pub(super) fn of(traces: &[Trace]) -> Result<Self, TraceError> {
        let header = &traces[0].header;
        let lines = traces.iter().flat_map(|trace| trace.lines.iter().map(move |it| (trace, it)));
        let error = |index: Option<usize>, reason| {
            let line = index.and_then(|index| lines.clone().nth(index));
            let (trace, (file, line)) =
                line.map_or((&traces[0], (0, 1)), |(it, line)| (it, line.0));
            TraceError { file: trace.files[file].clone(), line, reason }
        };
        let called = TraceNames::all(header, &lines.clone().map(|(_, (_, line))| line))
            .map_err(|(index, reason)| error(index, reason))?;
        let terms = Terms::of(header, &lines.clone().map(|(_, (_, line))| line));
        Mirror::new(header, &called, &terms).map_err(|reason| error(None, reason))?;
        let title = format!("trace of {}", header.nodes.join(", "));
        Ok(Self {
            title,
            header: Arc::new(header.clone()),
            called: Arc::new(called),
            terms: Arc::new(terms),
        })
    }
}

/// The text of a trace file.
///
/// # Panics
/// Never: every line is valid JSON.
pub fn written(header: &Header, lines: &[Line]) -> String {
    let all = std::iter::once(serde_json::to_string(header))
        .chain(lines.iter().map(serde_json::to_string));
    all.map(|line| line.expect("a line is JSON") + "\n").collect()
}
