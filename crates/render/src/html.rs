//! HTML pages. Each is a single file without network access, framework or build step.

use crate::Picture;
use crate::vocabulary::with_vocabulary;
use highwater_base::page::{STYLE, THEME, escaped, made_by};
use serde::Serialize;
use std::borrow::Cow;

const REPLAY: &str = include_str!("page/replay.html");
const INDEX: &str = include_str!("page/index.html");

/// The scripts of a page with one run. Each uses the scripts before it.
pub(super) const RUN_SCRIPTS: [&str; 14] = [
    THEME,
    include_str!("page/dom.js"),
    include_str!("page/states.js"),
    include_str!("page/model.js"),
    include_str!("page/spans.js"),
    include_str!("page/rows.js"),
    include_str!("page/marks.js"),
    include_str!("page/diagram.js"),
    include_str!("page/view.js"),
    include_str!("page/legends.js"),
    include_str!("page/logs.js"),
    include_str!("page/plot.js"),
    include_str!("page/head.js"),
    include_str!("page/replay.js"),
];

/// The script that shows the run embedded in the page.
const SINGLE: &str = include_str!("page/single.js");
/// The scripts that request runs and possible next operations from the server.
pub(super) const INTERACTIVE: [&str; 3] = [
    include_str!("page/requests.js"),
    include_str!("page/runs.js"),
    include_str!("page/interactive.js"),
];

/// The scripts of an index page.
const INDEX_SCRIPTS: [&str; 3] =
    [THEME, include_str!("page/dom.js"), include_str!("page/index.js")];

/// An index page: a list of scenarios with links.
#[derive(Clone, Debug, Serialize)]
pub struct Index {
    format: &'static str,
    title: String,
    scenarios: Vec<IndexEntry>,
}

/// One scenario of an [`Index`].
#[derive(Clone, Debug, Serialize)]
pub struct IndexEntry {
    name: String,
    file: String,
    page: Option<String>,
    model: String,
    title: String,
    actors: usize,
    operations: usize,
    verdict: String,
    expectation_met: Option<bool>,
    invariant: Option<String>,
    statement: Option<String>,
    kind: Option<String>,
    evidence: Option<String>,
    words: Vec<String>,
}

impl Picture {
    /// The page that shows the run step by step.
    pub fn html(&self) -> String {
        self.page(Page::default())
    }

    /// The same page with the command of this process, and with a link to the page that lists it.
    #[doc(hidden)]
    pub fn html_of_command(&self, list: Option<&str>) -> String {
        let back = list.map_or_default(|it| {
            format!("<a id=\"back\" href=\"{}\">← All results</a>", escaped(it))
        });
        self.page(Page { back, made_by: made_by(), ..Page::default() })
    }

    fn page(&self, origin: Page<'_>) -> String {
        let title = match self.violations.first() {
            Some(violation) => format!("{} · {} · Highwater", violation.invariant, self.title()),
            None => format!("{} · {} · Highwater", self.verdict, self.title()),
        };
        let data = serde_json::to_string(self).unwrap_or_default();
        let scripts = [&RUN_SCRIPTS[..], &[SINGLE]].concat();
        Page { template: REPLAY, title: &title, data: &data, scripts, ..origin }.html()
    }

    /// The title of the page.
    fn title(&self) -> &str {
        [&self.name, &self.file, &self.title]
            .into_iter()
            .find(|it| !it.is_empty())
            .map_or("", |it| it)
    }
}

impl Index {
    /// An index of these runs.
    pub fn of(title: &str, scenarios: impl IntoIterator<Item = IndexEntry>) -> Self {
        Self {
            format: "highwater-index/2",
            title: title.to_owned(),
            scenarios: scenarios.into_iter().collect(),
        }
    }

    /// The page.
    pub fn html(&self) -> String {
        let data = serde_json::to_string(self).unwrap_or_default();
        let title = format!("{} · Highwater", self.title);
        let scripts = INDEX_SCRIPTS.to_vec();
        let made_by = made_by();
        Page { template: INDEX, title: &title, data: &data, scripts, made_by, ..Page::default() }
            .html()
    }
}

impl IndexEntry {
    /// The index entry of a run, with the path of its page.
    pub fn of(picture: &Picture, page: Option<String>) -> Self {
        let violation = picture.violations.first();
        let of_operations =
            picture.steps.iter().filter(|step| step.number.is_some_and(|it| it > 0));
        Self {
            name: picture.name.clone(),
            file: picture.file.clone(),
            page,
            model: picture.model.clone(),
            title: picture.title.clone(),
            actors: picture.actors.len(),
            operations: of_operations.clone().count(),
            verdict: picture.verdict.clone(),
            expectation_met: picture.expectation_met,
            invariant: violation.map(|it| it.invariant.clone()),
            statement: violation.map(|it| it.statement.clone()),
            kind: violation.map(|it| it.kind.clone()),
            evidence: violation.map(|it| it.evidence.clone()),
            words: of_operations.map(|step| step.words.clone()).collect(),
        }
    }
}

/// The page for building a run step by step. It sends requests to its own server, with relative addresses.
pub fn walking_page() -> String {
    Page {
        template: REPLAY,
        title: "Highwater",
        data: "null",
        scripts: [&RUN_SCRIPTS[..], &INTERACTIVE[..]].concat(),
        style: include_str!("page/interactive.css"),
        policy: "; connect-src 'self'",
        ..Page::default()
    }
    .html()
}

/// A template and its content.
#[derive(Default)]
struct Page<'p> {
    template: &'p str,
    title: &'p str,
    /// The data, as JSON.
    data: &'p str,
    scripts: Vec<&'p str>,
    /// Additional styles.
    style: &'p str,
    /// Additional permissions in the content security policy.
    policy: &'p str,
    /// The HTML of the link back, and of the command that has made it.
    back: String,
    made_by: String,
}

impl Page<'_> {
    /// Inserts all parts into the template. Inserted text is not searched for placeholders.
    fn html(&self) -> String {
        // Escaped, because `</script>` in the data would end the enclosing element.
        let data = self.data.replace('<', "\\u003c");
        let script: String = self.scripts.iter().map(|script| without_comments(script)).collect();
        let script = with_vocabulary(&script);
        let capacity = self.template.len() + STYLE.len() + data.len() + script.len();
        let mut page = String::with_capacity(capacity);
        let mut rest = self.template;
        while let Some((before, after)) = rest.split_once("{{") {
            page.push_str(before);
            let (name, after) = after.split_once("}}").unwrap_or((after, ""));
            page.push_str(&match name {
                "title" => Cow::Owned(escaped(self.title)),
                "style" => Cow::Owned([STYLE, self.style].concat()),
                "data" => Cow::Borrowed(data.as_str()),
                "policy" => Cow::Borrowed(self.policy),
                "back" => Cow::Borrowed(self.back.as_str()),
                "made_by" => Cow::Borrowed(self.made_by.as_str()),
                "script" => Cow::Borrowed(script.as_str()),
                other => unreachable!("unknown placeholder in the template: {other}"),
            });
            rest = after;
        }
        page.push_str(rest);
        page
    }
}

/// Removes indentation and comment lines from a script. This is safe because no script has multi-line strings.
fn without_comments(script: &str) -> String {
    let mut short = String::with_capacity(script.len());
    for line in script.lines().map(str::trim) {
        let is_comment = line.starts_with("//") || line.starts_with("/*") || line.starts_with('*');
        if !is_comment && !line.is_empty() {
            short.push_str(line);
            short.push('\n');
        }
    }
    short
}
