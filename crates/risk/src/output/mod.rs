//! Writes a report: as text, as a page, as JSON, and its losses as scenario files.

mod html;
mod json;
mod scenarios;
mod text;
mod words;

pub(crate) use html::html;
pub(crate) use json::json;
pub(crate) use scenarios::Scenarios;
pub(crate) use text::text;
