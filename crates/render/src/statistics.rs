//! An HTML page for statistics of an engine, with bars and tables.

use crate::{document, escaped};
use highwater_base::page::{framed, prose};

/// A page that is filled section by section.
#[derive(Clone, Debug)]
pub struct Survey {
    title: String,
    lead: String,
    body: String,
}

/// A bar: a name and a number.
#[derive(Clone, Default, Debug)]
pub struct Bar {
    /// The counted item.
    pub name: String,
    /// The count.
    pub number: u64,
    /// Number of further cases without effect, such as refused operations.
    pub in_vain: u64,
    /// Whether this result is a problem.
    pub is_bad: bool,
    /// Further text.
    pub words: String,
}

/// The text of a table cell, and the page that it links to.
#[derive(Clone, Default, Debug)]
pub struct Cell {
    /// The words.
    pub words: String,
    /// The linked page, if there is one.
    pub page: Option<String>,
    /// Whether this result is a problem.
    pub is_bad: bool,
    /// Whether the words are ours, and have code between backticks.
    pub has_code: bool,
}

impl Survey {
    /// A page that has only a title and a sentence.
    pub fn new(title: &str, lead: &str) -> Self {
        Self { title: title.into(), lead: lead.into(), body: String::new() }
    }

    /// A bar chart. The length of a bar is logarithmic, so that small numbers stay visible.
    pub fn bars(&mut self, heading: &str, note: &str, bars: &[Bar]) {
        if bars.is_empty() {
            return;
        }
        self.begin(heading, note);
        self.body.push_str(
            "<table class=\"bars\"><thead><tr><td></td><th scope=\"col\" class=\"number\">count</th>\
             <td class=\"scale\" aria-hidden=\"true\">on a logarithmic scale</td><td></td></tr></thead>",
        );
        let most = bars.iter().map(|bar| bar.number + bar.in_vain).max().unwrap_or(0);
        for Bar { name, number, in_vain, is_bad, words } in bars {
            let all = number + in_vain;
            let length = if most == 0 { 0.0 } else { digits(all) / digits(most) * 100.0 };
            let share = if all == 0 { 0.0 } else { *number as f64 / all as f64 };
            let bad = if *is_bad { " class=\"bad\"" } else { "" };
            self.body.push_str(&format!(
                "<tr{bad}><th scope=\"row\">{}</th><td class=\"number\">{}</td>\
                 <td class=\"length\" aria-hidden=\"true\"><i style=\"width:{:.1}%\"></i><i class=\"vain\" \
                 style=\"width:{:.1}%\"></i></td><td>{}</td></tr>",
                escaped(name),
                grouped(*number),
                length * share,
                length * (1.0 - share),
                escaped(words),
            ));
        }
        self.body.push_str("</table>");
    }

    /// A table with its header and rows.
    pub fn table(&mut self, heading: &str, note: &str, head: &[String], rows: &[Vec<Cell>]) {
        if rows.is_empty() {
            return;
        }
        self.begin(heading, note);
        self.body.push_str(&table(head, rows));
    }

    fn begin(&mut self, heading: &str, note: &str) {
        self.body.push_str(&format!("<h2>{}</h2>", escaped(heading)));
        if !note.is_empty() {
            self.body.push_str(&format!("<p class=\"note\">{}</p>", escaped(note)));
        }
    }

    /// The HTML of the page.
    pub fn html(&self) -> String {
        document(&self.title, &format!("<p>{}</p>{}", escaped(&self.lead), self.body))
    }

    /// The page with the HTML `head` in place of its title and its sentence.
    pub fn html_after(&self, head: &str) -> String {
        let Self { title, lead, body } = self;
        let main =
            format!("<main class=\"result\">{head}<div class=\"sections\">{body}</div></main>");
        framed([title, lead], include_str!("page/result.css"), &main)
    }
}

/// The HTML of a table with its header and rows.
pub fn table(head: &[String], rows: &[Vec<Cell>]) -> String {
    let head: String =
        head.iter().map(|name| format!("<th scope=\"col\">{}</th>", escaped(name))).collect();
    let cell = |Cell { words, page, is_bad, has_code }: &Cell| {
        let bad = if *is_bad { " class=\"bad\"" } else { "" };
        let words = if *has_code { prose(words) } else { escaped(words) };
        match page {
            Some(page) => format!("<td{bad}><a href=\"{}\">{words}</a></td>", escaped(page)),
            None => format!("<td{bad}>{words}</td>"),
        }
    };
    let rows: String = rows
        .iter()
        .map(|row| format!("<tr>{}</tr>", row.iter().map(cell).collect::<String>()))
        .collect();
    format!("<div class=\"scroll\"><table class=\"matrix\"><tr>{head}</tr>{rows}</table></div>")
}

impl Cell {
    /// A sentence of ours, whose parts between backticks are code.
    pub fn prose(words: String) -> Self {
        Self { has_code: true, ..words.into() }
    }
}

impl Bar {
    /// A bar without further details.
    pub fn new(name: impl Into<String>, number: u64) -> Self {
        Self { name: name.into(), number, ..Self::default() }
    }
}

impl From<String> for Cell {
    fn from(words: String) -> Self {
        Self { words, ..Self::default() }
    }
}

/// The length of a bar: the number's logarithm, above 0 for every count.
fn digits(number: u64) -> f64 {
    (number as f64 + 1.0).log10()
}

/// Formats a number, such as `1 234 567`.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let first = digits.len() % 3;
    let (head, rest) = digits.split_at(first);
    let groups = rest.as_bytes().chunks(3).map(String::from_utf8_lossy);
    let head = (!head.is_empty()).then(|| head.into());
    head.into_iter().chain(groups).collect::<Vec<_>>().join("\u{202f}")
}
