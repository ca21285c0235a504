//! A run as text, a page, Mermaid, ITF or a Rust test.

pub use highwater_render::Picture;
