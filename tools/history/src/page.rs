//! An HTML page that shows an impossible operation, and the operations around it.

use crate::operation::Operation;
use crate::report::{KeyReport, Report, shortened};
use crate::values::shown;
use crate::verdict::Verdict;
use highwater_base::page::{document, escaped};
use highwater_base::sort;
use serde_json::Value;

/// Width of the chart in pixels for few events, height of a row, and the left margin.
const EVENTS: usize = 1000;
const ROW: usize = 30;
const NAMES: usize = 90;

const STYLE: &str = "<style>svg a rect{fill:#cfe0f5;stroke:#5b7fa8}svg a.open rect{fill:#eee;stroke-dasharray:4}\
    svg a.bad rect{fill:#f4b6b0;stroke:#a03020}svg text{font:12px sans-serif}tr:target{background:#fff2b3}\
    .wide{overflow-x:auto}</style>";

impl Report {
    /// A page with all objects that are not linearizable.
    pub fn to_html(&self) -> String {
        let mut body = format!("{STYLE}<p><strong>{}</strong></p>", escaped(self.verdict()));
        for (number, KeyReport { key, verdict, around, .. }) in self.keys.iter().enumerate() {
            let Verdict::Violated { operation, could_be, order } = verdict else { continue };
            if !key.is_null() {
                body.push_str(&format!("<h2>key {}</h2>", escaped(&key.to_string())));
            }
            body.push_str(&format!(
                "<p>{} fits into no order. The operations that returned before it fit into one, which the numbers show; \
                 the state is then: {}.</p>",
                escaped(&operation.in_words()),
                escaped(&shortened(&could_be.join(" or "))),
            ));
            let around = around.iter().map(|one| Shown {
                operation: one,
                is_bad: one.lines == operation.lines,
                place: order.iter().position(|lines| *lines == one.lines).map(|place| place + 1),
            });
            let around: Vec<_> = around.collect();
            body.push_str(&lanes(number, &around));
            body.push_str(&table(number, &around));
        }
        document("Client history", &body)
    }
}

/// An operation on the page.
struct Shown<'r> {
    operation: &'r Operation,
    /// Whether it is the operation that cannot be placed.
    is_bad: bool,
    /// Its position in the possible order, from 1; `None` if it is not in it.
    place: Option<usize>,
}

impl Shown<'_> {
    /// Formats an operation with its process, such as `3: write(1)`.
    fn in_short(&self) -> String {
        let place = self.place.map_or(String::new(), |place| format!("{place}: "));
        escaped(&(place + &self.operation.in_short()))
    }
}

/// A chart with a row for each process. Each operation spans its call and return, and links to its row in the table.
fn lanes(number: usize, around: &[Shown<'_>]) -> String {
    let operations = || around.iter().map(|one| one.operation);
    let mut processes: Vec<_> = operations().map(|one| one.process.as_str()).collect();
    sort::ascending(&mut processes);
    processes.dedup();
    let first = operations().map(|one| one.called).min().unwrap_or(0);
    let ends = operations().map(|one| one.returned.unwrap_or(one.called) + 1);
    let last = ends.max().unwrap_or(first) + 1;
    let event_width = (EVENTS / (last - first)).clamp(26, 90);
    let place = |event: usize| NAMES + (event.max(first) - first) * event_width;
    let (width, height) = (place(last), processes.len() * ROW);
    let mut svg = format!("<div class=\"wide\"><svg width=\"{width}\" height=\"{height}\">");
    for (row, process) in processes.iter().enumerate() {
        let (y, name) = (row * ROW, escaped(process));
        svg.push_str(&format!("<text x=\"0\" y=\"{}\">process {name}</text>", y + 19));
        let own = around.iter().enumerate().filter(|(_, one)| one.operation.process == *process);
        for (line, one) in own {
            let Operation { called, returned, .. } = *one.operation;
            let (from, to) = (place(called), place(returned.unwrap_or(last)));
            let class = match () {
                () if one.is_bad => "bad",
                () if returned.is_none() => "open",
                () => "",
            };
            let (words, short) = (escaped(&one.operation.in_words()), one.in_short());
            let (y, width) = (y + 4, to.saturating_sub(from).max(8));
            // Long text is clipped at its box; the table has the full text.
            svg.push_str(&format!(
                "<a class=\"{class}\" href=\"#o{number}-{line}\"><title>{words}</title>\
                 <svg x=\"{from}\" y=\"{y}\" width=\"{width}\" height=\"22\">\
                 <rect width=\"{width}\" height=\"22\" rx=\"4\"/><text x=\"4\" y=\"15\">{short}</text></svg></a>",
            ));
        }
    }
    svg + "</svg></div>"
}

fn table(number: usize, around: &[Shown<'_>]) -> String {
    let rows = around.iter().enumerate().map(|(line, one)| {
        let Operation { process, lines: (called, returned), returned: end, .. } = one.operation;
        let (process, words) = (escaped(process), escaped(&one.operation.in_short()));
        let words = if one.is_bad { format!("<strong>{words}</strong>") } else { words };
        let returned = if end.is_some() { returned.to_string() } else { "never".into() };
        let place = match one.place {
            Some(place) => place.to_string(),
            None if one.is_bad => "nowhere".into(),
            None => "anywhere, or later".into(),
        };
        format!(
            "<tr id=\"o{number}-{line}\"><td>{place}</td><td>{called}</td><td>{returned}</td><td>{process}</td>\
             <td>{words}</td></tr>"
        )
    });
    let heads = "<tr><th>position</th><th>called in line</th><th>returned in \
     line</th><th>process</th><th>operation</th></tr>";
    format!("<table>{heads}{}</table>", rows.collect::<String>())
}

impl Operation {
    /// Formats an operation, such as `write(3)` or `read() = 3`.
    fn in_short(&self) -> String {
        let short = |value: &Value| shortened(&shown(value));
        let input = if self.input.is_null() { String::new() } else { short(&self.input) };
        match (&self.output, self.is_refused) {
            (_, true) => format!("{}({input}) failed", self.f),
            (Some(output), _) if *output != self.input && !output.is_null() => {
                format!("{}({input}) = {}", self.f, short(output))
            }
            _ => format!("{}({input})", self.f),
        }
    }
}
