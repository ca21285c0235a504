//! Wraps text for the terminal. Long runs have a million lines, so the plain text of lanes is wrapped without measuring
//! each character.

use std::borrow::Cow;
use textwrap::{Options, WordSplitter};

/// A blank at which no line ends.
const JOINER: &str = "\u{a0}";

fn options<'o>(width: usize) -> Options<'o> {
    Options::new(width).word_splitter(WordSplitter::NoHyphenation)
}

/// Lines that begin with `start`, and go on at `indent`. A blank separates the `parts`. None of them is split, so that
/// names and options can be pasted.
pub fn paragraph<'p>(
    start: &str,
    parts: impl IntoIterator<Item = &'p str>,
    indent: usize,
    width: usize,
) -> String {
    let parts: Vec<_> = parts.into_iter().map(|it| it.replace(' ', JOINER)).collect();
    let indent = " ".repeat(indent);
    let options =
        options(width).initial_indent(start).subsequent_indent(&indent).break_words(false);
    textwrap::fill(&parts.join(" "), options).replace(JOINER, " ") + "\n"
}

/// Whether every character is one column wide: ASCII, and the symbol for the omitted start of a long log.
fn is_plain(words: &str) -> bool {
    words.bytes().all(|byte| matches!(byte, b' '..=b'~'))
        || words.chars().all(|letter| matches!(letter, ' '..='~' | '…'))
}

/// The byte position after this many plain characters; `None` if the text ends there.
fn place_after(words: &str, letters: usize) -> Option<usize> {
    let first = words.as_bytes().get(..=letters)?;
    if first.is_ascii() {
        return Some(letters);
    }
    words.char_indices().nth(letters).map(|(place, _)| place)
}

/// The width of `words` in columns.
pub(super) fn columns(words: &str) -> usize {
    if is_plain(words) { words.chars().count() } else { textwrap::core::display_width(words) }
}

/// Wraps text at `width` into at least one line; a word without spaces is split.
pub(super) fn wrap(words: &str, width: usize) -> Vec<Cow<'_, str>> {
    let width = width.max(1);
    if !is_plain(words) {
        return textwrap::wrap(words, options(width));
    }
    let (mut lines, mut rest) = (Vec::new(), words);
    while let Some(end) = place_after(rest, width) {
        // A space directly after the last column can end the line, too. Spaces at a line break are omitted.
        let gap = rest.as_bytes()[..=end].iter().rposition(|byte| *byte == b' ');
        let (line, next) = rest.split_at(gap.unwrap_or(end));
        lines.push(line.trim_end_matches(' ').into());
        rest = if gap.is_some() { next.trim_start_matches(' ') } else { next };
    }
    if !rest.is_empty() || lines.is_empty() {
        lines.push(rest.trim_end_matches(' ').into());
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    #[test]
    fn plain_words_are_wrapped_like_all_others() {
        let mut dice = Dice::new(1, 0);
        let mut cut = 0;
        for _ in 0..20_000 {
            let length = dice.below(30);
            let letters = [' ', 'a', 'b', 'c', if dice.chance(1, 2) { '…' } else { 'd' }];
            let words: String = (0..length).map(|_| dice.pick(&letters)).collect();
            let width = 1 + dice.below(12) as usize;
            let expected = textwrap::wrap(&words, options(width));
            assert_eq!(wrap(&words, width), expected, "{words:?} in {width}");
            assert_eq!(columns(&words), textwrap::core::display_width(&words));
            cut += usize::from(expected.len() > 1);
        }
        assert!(cut > 5_000, "{cut}");
        assert_eq!(wrap("né né", 3), ["né", "né"]);
        assert_eq!((columns("né"), columns("日")), (2, 2));
    }
}
