//! HTML pages for reports. Each is a single file that needs no network.

use crate::own_files::FileKind;
use crate::text::{harmless, with_code};
use std::sync::OnceLock;

/// The styles that pages of text, tables and bars add to [`STYLE`].
const DOCUMENT_STYLE: &str = include_str!("document.css");

/// A page of Highwater. It is known by the first words of [`STYLE`], which the pages of earlier releases have too.
pub const PAGE: FileKind = FileKind {
    name: "a page",
    is_own: |it| it.contains("<style>/* For all pages; some add their own styles."),
};

/// The style sheet of all pages.
pub const STYLE: &str = include_str!("page.css");

/// The script that defines `startTheme`.
pub const THEME: &str = include_str!("theme.js");

static COMMAND: OnceLock<String> = OnceLock::new();

/// Sets the command line that pages show. It must have no secret.
pub fn set_command(line: String) {
    // Only the first call counts.
    let _ = COMMAND.set(line);
}

/// A paragraph of HTML with the command that makes the page; empty if this program has none.
pub fn made_by() -> String {
    let code = |line: &String| escaped(&harmless(line));
    COMMAND
        .get()
        .map_or_default(|it| format!("<p class=\"made-by\">Made by <code>{}</code></p>", code(it)))
}

/// A page with this title. `body` is HTML.
pub fn document(title: &str, body: &str) -> String {
    let main = format!("<main><h1>{}</h1>{body}{}</main>", escaped(title), made_by());
    framed([title, ""], "", &main)
}

/// A page with a title and a kind, such as `search`, further styles, and its element `main`.
pub fn framed(names: [&str; 2], style: &str, main: &str) -> String {
    let [title, kind] = names.map(escaped);
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <link rel=\"icon\" href=\"data:,\"><title>{title} · Highwater</title>\
         <style>{STYLE}{DOCUMENT_STYLE}{style}</style></head><body>\
         <header class=\"site\"><p><b>Highwater</b> {kind}</p><button type=\"button\" id=\"theme\" hidden></button></header>\
         <script>{THEME}startTheme(document.getElementById('theme'));</script>{main}</body></html>\n"
    )
}

/// Escapes a sentence of ours for HTML, and marks its parts between backticks as code.
pub fn prose(sentence: &str) -> String {
    with_code(sentence, |it| format!("<code>{}</code>", escaped(it)), escaped)
}

/// Escapes text for HTML.
pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
