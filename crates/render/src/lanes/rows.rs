//! Lays out the lines of a diagram.

use super::{GUTTER, Lanes};
use crate::wrap::{columns, wrap};
use highwater_base::text::harmless;
use std::borrow::Cow;

/// Width of a lane's text in which wrapped words are still easy to read.
const ROOMY: usize = 20;

impl Lanes<'_> {
    /// Adds a row: the label at the left, and a cell for each lane.
    pub(super) fn row<'m>(
        &mut self,
        left: &str,
        cells: &[(&str, String)],
        mark: impl Fn(usize) -> &'m str,
    ) {
        let texts: Vec<_> = cells.iter().map(|(_, words)| harmless(words)).collect();
        let (mut inner, mut shown) = (self.lane - 3, cells.len());
        // A text that is alone in its row, and would take many lines, covers the lanes at its right.
        let mut filled = texts.iter().enumerate().filter(|(_, words)| !words.is_empty());
        if let (Some((index, words)), None) = (filled.next(), filled.next())
            && words.len() > inner
            && (self.has_nodes || inner < ROOMY || wrap(words, inner).len() > 2)
        {
            let needed = (columns(words) + 3).div_ceil(self.lane).min(cells.len() - index);
            (inner, shown) = (needed * self.lane - 3, index + 1);
            if self.has_nodes && index > 0 && columns(words) > inner {
                return self.wide_row(left, (index, cells[index].0, words), mark);
            }
        }
        // Most cells are empty, so they skip `wrap`.
        let lines = texts[..shown]
            .iter()
            .map(|it| if it.is_empty() { Vec::new() } else { wrap(it, inner) });
        let wrapped: Vec<_> = lines.collect();
        let height = wrapped.iter().map(Vec::len).max().unwrap_or(1).max(1);
        for line in 0..height {
            let start = self.begin(if line == 0 { left } else { "" });
            // Gaps are written only before further text, so that lines have no trailing spaces.
            let mut gap = 0;
            for (node, lines) in wrapped.iter().enumerate() {
                let words = lines.get(line).map_or("", Cow::as_ref);
                self.space(gap);
                self.text.push_str(mark(node));
                self.text.push(' ');
                self.paint(cells[node].0, words);
                gap = (self.lane - 3).saturating_sub(columns(words)) + 1;
            }
            self.end(start);
        }
    }

    /// Adds a text that needs the lanes at its left too, and so begins with its actor's name.
    fn wide_row<'m>(
        &mut self,
        left: &str,
        (index, style, words): (usize, &str, &str),
        mark: impl Fn(usize) -> &'m str,
    ) {
        let words = format!("{}: {words}", harmless(&self.picture.actors[index]));
        let lines = wrap(&words, self.width - GUTTER - 2);
        // Wrapping drops blanks at the end, so even a text that is too long may become one line.
        let indent = (self.width - GUTTER).saturating_sub(columns(&words)).max(2);
        for (line, words) in lines.iter().enumerate() {
            let start = self.begin(if line == 0 { left } else { "" });
            let kept = (indent - 2) / self.lane;
            for actor in 0..=kept {
                self.text.push_str(mark(actor));
                self.space(if actor < kept { self.lane } else { indent - kept * self.lane } - 1);
            }
            self.paint(style, words);
            self.end(start);
        }
    }

    /// Adds text across all lanes.
    pub(super) fn across(&mut self, left: &str, style: &str, words: &str) {
        // A long label takes room from the text.
        let room = self.width.saturating_sub(GUTTER.max(left.chars().count() + 1)).max(1);
        for (line, words) in wrap(&harmless(words), room).iter().enumerate() {
            let start = self.begin(if line == 0 { left } else { "" });
            self.paint(style, words);
            self.end(start);
        }
    }

    /// Begins a line with its label, and returns its start.
    pub(super) fn begin(&mut self, left: &str) -> usize {
        let start = self.text.len();
        self.space((GUTTER - 1).saturating_sub(left.chars().count()));
        self.text.push_str(left);
        self.text.push(' ');
        start
    }

    /// Ends a line, without trailing spaces.
    pub(super) fn end(&mut self, start: usize) {
        let end = start + self.text[start..].trim_end().len();
        self.text.truncate(end);
        self.text.push('\n');
    }

    pub(super) fn space(&mut self, columns: usize) {
        const SPACES: &str = "                                                                ";
        let mut left = columns;
        while left > 0 {
            let part = left.min(SPACES.len());
            self.text.push_str(&SPACES[..part]);
            left -= part;
        }
    }

    fn paint(&mut self, style: &str, words: &str) {
        if style.is_empty() || words.is_empty() {
            self.text.push_str(words);
        } else {
            for part in ["\u{1b}[", style, "m", words, "\u{1b}[0m"] {
                self.text.push_str(part);
            }
        }
    }
}
