//! Hooks that Highwater's crates share. **Unstable:** any release may change or remove them.

/// The styles that pages of text, tables and bars add to [`STYLE`](crate::page::STYLE).
pub const DOCUMENT_STYLE: &str = include_str!("document.css");
