//! Finds the pairs of lines that contradict each other in any order, in one file or in several.

use crate::across::Contradiction;
use crate::file::{FileLine, TraceFile};
use crate::line::Line;
use highwater_invariants::PropertyId;
use highwater_ticks::Bytes;
use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};

const DIGESTS: &str = "the record differs from its write, and is taken for a digest. To have them compared, log both \
    in the same form";

fn numbered(files: &[TraceFile]) -> impl Iterator<Item = (FileLine, &Line)> {
    let files = files.iter().enumerate();
    files.flat_map(|(file, it)| {
        it.trace.lines.iter().map(move |((_, number), line)| ((file, *number), line))
    })
}

/// The first election in an epoch that another node has won.
pub(super) fn second_winner(files: &[TraceFile]) -> Option<Contradiction> {
    let header = &files.first()?.trace.header;
    let mut winners: HashMap<_, _> =
        header.leader.iter().map(|it| (header.epoch, (it, (0, 1)))).collect();
    numbered(files).find_map(|(place, line)| {
        let Line::Elect { node, epoch } = line else { return None };
        let (first, other) = *winners.entry(*epoch).or_insert((node, place));
        (first != node).then(|| {
            let words = format!("{node} is elected in epoch {epoch}, whose leader is {first}");
            Contradiction { property: PropertyId::EpochOrder, place, other, words }
        })
    })
}

/// A part of a record.
#[derive(Clone, Copy)]
enum Part {
    Key,
    Value,
}

/// That part in a `write` or an `append` line.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Text<'t> {
    write: u32,
    text: &'t str,
    is_stored: bool,
    place: FileLine,
}

/// A record with another key or value than its write. Notes the first one that may be a digest instead.
pub(super) fn altered_record(
    files: &[TraceFile],
    notes: &mut Vec<(FileLine, &'static str)>,
) -> Option<Contradiction> {
    let mut first_digest = None;
    for (part, name) in [(Part::Value, "value"), (Part::Key, "key")] {
        let texts = sorted_texts(files, part);
        let form = LazyCell::new(|| Form::of(&texts));
        for (write, record) in mismatches(&texts) {
            let (requested, stored) = (write.text, record.text);
            if form.may_be_digest(requested, stored) {
                first_digest.get_or_insert(record.place);
                continue;
            }
            let [requested, stored] = [requested, stored].map(|it| Bytes::to_text(it.as_bytes()));
            let words =
                format!("the record has the {name} {stored}, but its write has {requested}");
            return Some(Contradiction {
                property: PropertyId::AckedDurability,
                place: record.place,
                other: write.place,
                words,
            });
        }
    }
    notes.extend(first_digest.map(|it| (it, DIGESTS)));
    None
}

fn sorted_texts(files: &[TraceFile], part: Part) -> Vec<Text<'_>> {
    let mut texts = Vec::new();
    for (place, line) in numbered(files) {
        let (Line::Write { write, key, value, .. }
        | Line::Append { write: Some(write), key, value, .. }) = line
        else {
            continue;
        };
        let text = match part {
            Part::Key if key.is_empty() => continue,
            Part::Key => key,
            Part::Value => value,
        };
        texts.push(Text {
            write: *write,
            text,
            is_stored: matches!(line, Line::Append { .. }),
            place,
        });
    }
    texts.sort_unstable();
    texts
}

/// The texts that a write shares with its record.
fn verbatim<'t>(sorted: &[Text<'t>]) -> impl Iterator<Item = &'t str> {
    let same = sorted.chunk_by(|one, next| (one.write, one.text) == (next.write, next.text));
    same.filter(|it| it[0].is_stored != it[it.len() - 1].is_stored).map(|it| it[0].text)
}

/// Each write that shares no text with its record, and that record.
fn mismatches<'s, 't>(
    sorted: &'s [Text<'t>],
) -> impl Iterator<Item = (&'s Text<'t>, &'s Text<'t>)> {
    // A write has several texts if it is a batch, or if its number is used again.
    let writes = sorted.chunk_by(|one, next| one.write == next.write);
    writes.filter(|it| verbatim(it).next().is_none()).filter_map(|write| {
        let first = |is_stored| write.iter().find(|it| it.is_stored == is_stored);
        first(false).zip(first(true))
    })
}

/// The evidence that records are logged in the same form as writes.
struct Form<'t> {
    requested: HashSet<&'t str>,
    /// The length of the longest text that a write shares with its record.
    longest_verbatim: Option<usize>,
}

impl<'t> Form<'t> {
    fn of(texts: &[Text<'t>]) -> Self {
        // Many hash functions map these to themselves.
        let mut same: HashSet<_> = verbatim(texts).filter(|it| !matches!(*it, "" | "0")).collect();
        // A short digest maps a few other numbers to themselves by chance, but then always.
        let altered: HashSet<_> = mismatches(texts).map(|(write, _)| write.text).collect();
        if same.len() < altered.len() && same.is_disjoint(&altered) {
            same.retain(|it| it.parse::<i64>().is_err());
        }
        Self {
            requested: texts.iter().filter(|it| !it.is_stored).map(|it| it.text).collect(),
            longest_verbatim: same.into_iter().map(str::len).max(),
        }
    }

    fn may_be_digest(&self, requested: &str, stored: &str) -> bool {
        /// The hexadecimal digits of a 32-bit hash.
        const DIGITS: usize = 8;
        let has_hash = |text: &str| {
            text.split(|it: char| !it.is_ascii_hexdigit()).any(|it| it.len() >= DIGITS)
        };
        // A small number can be both a digest and another write's value.
        if self.requested.contains(stored)
            && (self.longest_verbatim.is_some() || stored.parse::<i64>().is_err())
        {
            return false;
        }
        // Some programs abbreviate only some values, with or without dots.
        let is_abbreviation = |short: &str, long: &str| {
            ["...", "…"].iter().any(|dots| {
                short
                    .split_once(dots)
                    .is_some_and(|it| long.starts_with(it.0) && !long.contains(dots))
            })
        };
        self.longest_verbatim.is_none_or(|longest| {
            is_abbreviation(stored, requested)
                || is_abbreviation(requested, stored)
                || requested.len() > longest.max(2 * DIGITS) && requested.len() != stored.len()
                || has_hash(requested) != has_hash(stored)
        })
    }
}
