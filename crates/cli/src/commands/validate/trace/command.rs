//! The command `validate trace`.

use crate::commands::validate::exit_of;
use crate::commands::validate::trace::TraceReport;
use crate::lab::options::InvariantOptions;
use crate::lab::{Exit, Failed, Lab, Pages, parse, print, print_json, width};
use bytesize::ByteSize;
use clap::Args;
use highwater_base::own_files::FileKind;
use highwater_base::page::PAGE;
use highwater_engine::model::Checked;
use highwater_render::NoticePicture;
use highwater_trace::{Ending, Fit, Found, Line, Trace, TraceError, TraceFile, TraceModel};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::sync::Arc;

/// A scenario may be a finding that the user keeps, so none is replaced.
const SCENARIO: FileKind = FileKind { name: "a file", is_own: |_| false };

/// The traces to check, and the output options.
#[derive(Args, Debug)]
pub(in crate::commands::validate) struct TraceCommand {
    /// Traces of one cluster (format: docs/reference/traces.md), in one file or one per node, plain or gzip; `-` is standard
    /// input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    #[command(flatten)]
    invariants: InvariantOptions,

    /// Give up these invariants, or these parts of one: follower-hw, fresh-reads, catch-up
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = parse::name)]
    except: Vec<String>,

    /// Also check whether this model allows the trace, and keeps its own invariants, whatever --invariant and --except
    /// say; the trace's first line can set the model's parameters
    #[arg(long, value_name = "MODEL")]
    against: Option<String>,

    /// Stop --against after N states of the model
    #[arg(long, value_name = "N", requires = "against", default_value = "1000000")]
    max_states: usize,

    /// Stop --against without a result if it needs more memory, as in 512MiB or 2GiB [default: 3/4 of what is free]
    #[arg(long, value_name = "BYTES", requires = "against")]
    max_memory: Option<ByteSize>,

    /// Write the run of the model that matches the trace to this file, as a scenario for `replay` and `shrink`
    #[arg(long, value_name = "OUT", requires = "against")]
    scenario_out: Option<PathBuf>,

    /// Also print the run with a lane for each node
    #[arg(long)]
    lanes: bool,

    /// Write a page that shows the trace step by step to this file
    #[arg(long, value_name = "OUT")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl TraceCommand {
    pub(in crate::commands::validate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        Pages::require_place(self.html.as_deref())?;
        self.scenario_out.as_deref().map(|out| SCENARIO.require_place(out)).transpose()?;
        let traces =
            self.files.iter().map(|file| TraceFile::read(file)).collect::<Result<Vec<_>, _>>()?;
        let fit = self.fit(lab, &traces)?;
        let place = |line| traces[0].trace.place(line).1;
        let compared = match &self.against {
            Some(model) if traces[0].trace.is_in_order(model) => IN_ORDER,
            _ => SIDE_BY_SIDE,
        };
        let fit = fit.map(|fit| {
            let why = self.limit_of(&fit);
            (to_text(&fit, place, compared, why), to_json(&fit, place, compared, why), fit.ending)
        });
        let mut report = TraceReport::of_files(traces, |model| self.select(model))?;
        if let Some((.., ending)) = &fit {
            report.add_fit(ending);
        }
        if let Some(out) = &self.html {
            let mut picture = report.picture();
            picture.notices.extend(fit.iter().map(|(text, ..)| NoticePicture {
                heading: "AGAINST".into(),
                words: text.trim_end().into(),
                since: "the start".into(),
                step: 0,
            }));
            PAGE.write(out, &picture.html_of_command(None))?;
        }
        if self.json {
            let mut json = report.to_json();
            json["against"] = fit.as_ref().map_or(Value::Null, |(_, json, _)| json.clone());
            print_json(&json)?;
        } else {
            let lanes =
                if self.lanes { report.picture().coloured_text(width()) } else { String::new() };
            let fit = fit.as_ref().map_or("", |(text, ..)| text);
            print(&format!("{lanes}{}{fit}", report.to_text()))?;
        }
        Ok(exit_of(report.verdict()))
    }

    /// Applies `--invariant` and `--except`.
    fn select(&self, model: &mut TraceModel) -> Result<(), Failed> {
        let named = self.invariants.names();
        if !named.is_empty() {
            self.invariants.selection(model, model.usual())?;
            Arc::make_mut(&mut model.header).invariants = named.to_vec();
        }
        if let Some(both) = self.except.iter().find(|it| named.contains(it)) {
            return Err(Failed::from(format!("--invariant and --except both name {both}")));
        }
        let mut waivers = self.except.iter();
        waivers.try_for_each(|it| model.except(it).map_err(|why| format!("--except: {why}").into()))
    }

    /// Names the limit that ended a search without a result.
    const fn limit_of(&self, fit: &Fit) -> &'static str {
        if fit.states >= self.max_states {
            "--max-states is reached"
        } else {
            "the memory limit is reached (--max-memory)"
        }
    }

    fn fit(&self, lab: &Lab, traces: &[TraceFile]) -> Result<Option<Fit>, Failed> {
        let Some(model) = &self.against else { return Ok(None) };
        let [TraceFile { trace, .. }] = traces else {
            let why = "--against takes one FILE: it needs the order of all events";
            return Err(Failed::from(why));
        };
        require_beginning(trace)?;
        let fit = lab.fit_within(model, trace, self.max_states, self.max_memory)?;
        if let (Some(out), Ending::Fits(found)) = (&self.scenario_out, &fit.ending) {
            SCENARIO.write(out, &found.scenario)?;
        }
        Ok(Some(fit))
    }
}

/// Refuses an offset that no run can reach with the lines of this trace. The search for one would never end.
fn require_beginning(trace: &Trace) -> Result<(), TraceError> {
    /// A model's logs may have records in its initial state.
    const INITIAL_RECORDS_MAX: usize = 1000;
    for (place, (_, line)) in trace.lines.iter().enumerate() {
        if let Line::Append { offset, .. } = line
            && *offset as usize > place + INITIAL_RECORDS_MAX
        {
            let (file, line) = trace.place(place);
            let reason = format!(
                "`offset` is {offset}, but the records before it are not in the trace: --against needs every \
                 append, from offset 0 on"
            );
            return Err(TraceError { file: file.to_owned(), line, reason });
        }
    }
    Ok(())
}

/// Describes how lines are compared if the trace marks its steps.
const IN_ORDER: &str = "all lines, in their order";
/// Describes how lines are compared if the trace does not mark its steps.
const SIDE_BY_SIDE: &str = "the lines of each node in their order, and elections and crashes in the order of the whole \
                            trace; log changes of different nodes were allowed in any order";

/// Describes the result of a model; `place` returns the number of a line in its file.
fn to_text(
    Fit { model, states, ending }: &Fit,
    place: impl Fn(usize) -> usize,
    compared: &str,
    limit: &str,
) -> String {
    match ending {
        Ending::Fits(Found { verdict, violations, .. }) => {
            let violations = violations.iter();
            let violations = violations.map(|(name, words)| format!("VIOLATED {name}: {words}\n"));
            let violations: String = violations.collect();
            format!(
                "{model} allows this trace ({states} states searched). Compared: {compared}.\n\
                 The run that it found, checked against its invariants:\n{violations}{verdict}\n"
            )
        }
        Ending::TooMany => {
            format!(
                "undecided: {limit} after {states} states, and no run of {model} found that produces this trace; allow more, \
                 or log the model's operations too (docs/reference/traces.md)\n"
            )
        }
        Ending::Stops { line, state, allowed } => {
            let state: String = state.lines().map(|line| format!("  {line}\n")).collect();
            let allowed: String = allowed.iter().map(|step| format!("  {step}\n")).collect();
            let line = place(*line);
            format!(
                "{model} does not allow line {line} after the lines before it ({states} states searched). \
                 The last state that fits:\n{state}Steps that it allows there:\n{allowed}"
            )
        }
    }
}

/// The result of a model as JSON; `place` returns the number of a line in its file.
fn to_json(
    Fit { model, states, ending }: &Fit,
    place: impl Fn(usize) -> usize,
    compared: &str,
    limit: &str,
) -> Value {
    let mut json = json!({"model": model, "states": states});
    match ending {
        Ending::Fits(Found { verdict, violations, .. }) => {
            json["fits"] = true.into();
            json["compared"] = compared.into();
            json["verdict"] = (*verdict).into();
            let violations = violations.iter();
            let violations =
                violations.map(|(name, words)| json!({"property": name, "reason": words}));
            json["violations"] = violations.collect();
        }
        Ending::TooMany => {
            json["fits"] = Value::Null;
            json["reason"] = limit.into();
        }
        Ending::Stops { line, state, allowed } => {
            json["fits"] = false.into();
            json["line"] = place(*line).into();
            json["state"] = state.as_str().into();
            json["allowed"] = json!(allowed);
        }
    }
    json
}
