//! HTML pages for reports. Each is a single file that needs no network.

use crate::own_files::FileKind;

/// The styles that pages of text, tables and bars add to [`STYLE`].
pub const DOCUMENT_STYLE: &str = include_str!("document.css");

/// A page of Highwater. It is known by the first words of [`STYLE`], which the pages of earlier releases have too.
pub const PAGE: FileKind = FileKind {
    name: "a page",
    is_own: |it| it.contains("<style>/* For all pages; some add their own styles."),
};

/// The style sheet of all pages.
pub const STYLE: &str = include_str!("page.css");

/// A page with this title. `body` is HTML.
pub fn document(title: &str, body: &str) -> String {
    const HEAD: &str = "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
        <meta name=\"viewport\" content=\"width=device-width\"><title>";
    let title = escaped(title);
    format!(
        "{HEAD}{title} · Highwater</title><style>{STYLE}{DOCUMENT_STYLE}</style></head><body><main><h1>{title}</h1>{body}</main>\
         </body></html>\n"
    )
}

/// Escapes text for HTML.
pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
