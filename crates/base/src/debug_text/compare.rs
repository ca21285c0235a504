//! Finds the fields in which two texts differ.

use super::shorten::shortened;
use super::syntax::{Group, field, member, parts};
use super::{DEPTH_MAX, TWO_LINES};
use crate::text::cut;

/// Number of changed fields that one step shows.
const CHANGES_MAX: usize = 8;

/// The fields of `after` that differ from those of `before`, as in `saved.term: 2`. `None` unless both are lists of the
/// same named fields.
pub fn changes(before: &str, after: &str) -> Option<Vec<String>> {
    changes_within(before, after, 0)
}

fn changes_within(before: &str, after: &str, depth: usize) -> Option<Vec<String>> {
    let (before, after) = (parts(before), parts(after));
    let mut all = Vec::new();
    if before.len() != after.len() || depth > DEPTH_MAX {
        return None;
    }
    for (before, after) in before.into_iter().zip(after) {
        let ((old_name, old), (name, new)) = (field(before)?, field(after)?);
        if old_name != name {
            return None;
        }
        let inner = Group::of(old).zip(Group::of(new)).and_then(|(old, new)| {
            let is_alike = old.head == new.head && !new.head.is_empty() && new.open == '{';
            changes_within(old.inside, new.inside, depth + 1).filter(|_| is_alike)
        });
        match inner {
            _ if old == new => {}
            Some(inner) => all.extend(inner.iter().map(|change| format!("{name}.{change}"))),
            None => all.push(format!("{name}: {}", shortened(new, true, 0))),
        }
    }
    Some(all)
}

/// The innermost fields in which two texts of a struct differ: the path, as in `saved.term`, and both values in short.
pub fn differences(one: &str, other: &str) -> Vec<[String; 3]> {
    let in_short = |(path, texts): (String, [&str; 2])| {
        let mut values = texts.map(|it| cut(&shortened(it, false, 0), TWO_LINES));
        if values[0] == values[1] {
            values = texts.map(|it| cut(it, TWO_LINES));
        }
        let [one, other] = values;
        [path, one, other]
    };
    exact_differences(one, other).into_iter().map(in_short).collect()
}

/// As [`differences`], with the whole text of both values.
#[doc(hidden)]
pub fn exact_differences<'t>(one: &'t str, other: &'t str) -> Vec<(String, [&'t str; 2])> {
    let mut all = Vec::new();
    add_differences("", [one, other], 0, &mut all);
    all
}

/// The changes inside one field of a struct, as in `term: 1 → 2, vote: None → node-1`; `None` if there are none.
#[doc(hidden)]
pub fn changes_of(name: &str, before: &str, after: &str) -> Option<String> {
    let mut all = differences(member(before, name)?, member(after, name)?);
    all.retain(|[path, ..]| !path.is_empty());
    let mut parent = "";
    let each = all.iter().take(CHANGES_MAX).map(|[path, old, new]| {
        // Fields of one struct name it once.
        let (own, last) = path.split_at(last_dot(path).unwrap_or(0));
        let path = if std::mem::replace(&mut parent, own) == own { last } else { path };
        format!("{path}: {old} → {new}")
    });
    let each: Vec<_> = each.chain((all.len() > CHANGES_MAX).then(|| "…".into())).collect();
    (!each.is_empty()).then(|| each.join(", "))
}

/// The position of the last dot of a path that is not in a key.
fn last_dot(path: &str) -> Option<usize> {
    let is_in_key = |rest: &str| rest.matches(']').count() > rest.matches('[').count();
    path.rmatch_indices('.').map(|(at, _)| at).find(|&at| !is_in_key(&path[at..]))
}

fn add_differences<'t>(
    path: &str,
    texts: [&'t str; 2],
    depth: usize,
    all: &mut Vec<(String, [&'t str; 2])>,
) {
    if texts[0] == texts[1] {
        return;
    }
    if let [Some(one), Some(other)] = texts.map(Group::of)
        && (one.head, one.open, one.tail) == (other.head, other.open, other.tail)
        && let [Some(ones), Some(others)] = [one, other].map(Group::members)
        && let Some(pairs) = paired(&ones, &others)
        && depth <= 2 * DEPTH_MAX
    {
        for (name, [one, other]) in pairs {
            let path = if name.contains('.') {
                format!("{path}[{name}]")
            } else {
                format!("{path}.{name}")
            };
            add_differences(path.trim_matches('.'), [one, other], depth + 1, all);
        }
        return;
    }
    // A list that keeps its length is usually a table, as of peers.
    if let [Some(one), Some(other)] = texts.map(Group::of)
        && [&one, &other].iter().all(|it| (it.head, it.open, it.tail) == ("", '[', ""))
        && let [ones, others] = [one.inside, other.inside].map(parts)
        && (ones.len() > 1 && ones.len() == others.len() && depth <= 2 * DEPTH_MAX)
        && let [index] =
            (0..ones.len()).filter(|&it| ones[it] != others[it]).collect::<Vec<_>>()[..]
    {
        return add_differences(
            &format!("{path}[{index}]"),
            [ones[index], others[index]],
            depth + 1,
            all,
        );
    }
    all.push((path.to_owned(), texts));
}

/// The values of each name. One side may have further names, as a map or a Python object that has grown.
fn paired<'t>(
    ones: &[(&'t str, &'t str)],
    others: &[(&'t str, &'t str)],
) -> Option<Vec<(&'t str, [&'t str; 2])>> {
    let longer = if ones.len() < others.len() { others } else { ones };
    let mut sides = [ones, others].map(|it| it.iter().peekable());
    let pairs = longer.iter().map(|&(name, _)| {
        (
            name,
            sides
                .each_mut()
                .map(|side| side.next_if(|it| it.0 == name).map_or("absent", |it| it.1)),
        )
    });
    let pairs = pairs.collect();
    (!ones.is_empty() && !others.is_empty() && sides.iter_mut().all(|it| it.peek().is_none()))
        .then_some(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changed_fields_are_listed() {
        let node = |term, role| format!("saved: Saved {{ term: {term}, log: [] }}, role: {role}");
        let changed = changes(&node(1, "Follower"), &node(2, "Leader { next: 1 }")).unwrap();
        assert_eq!(changed, ["saved.term: 2", "role: Leader {next: 1}"]);
        assert_eq!(changes("idle", "busy"), None);
        assert_eq!(changes("a: 1", "b: 1"), None);
    }

    #[test]
    fn differences_name_the_innermost_fields() {
        let node = |end, vote| {
            format!(
                "N {{ role: Leader(L {{ peers: {{node-2: P {{ end: {end} }}}} }}), vote: {vote} }}"
            )
        };
        let all = differences(&node(1, "Some(V { to: {1, 2} })"), &node(2, "None"));
        assert_eq!(all, [["role.peers.node-2.end", "1", "2"], ["vote", "{to: {1, 2}}", "None"]]);
    }

    #[test]
    fn exact_differences_keep_the_names_of_variants() {
        let all = exact_differences("N { role: Follower }", "N { role: Leader { term: 1 } }");
        assert_eq!(all, [("role".into(), ["Follower", "Leader { term: 1 }"])]);
    }

    #[test]
    fn a_key_with_dots_or_colons_stays_one_key() {
        let changed = |key: &str| {
            let [one, other] = [0, 1]
                .map(|it| format!("N {{ m: M {{ seen: {{ {key}1: {it}, {key}2: {it} }} }} }}"));
            changes_of("m", &one, &other).unwrap()
        };
        assert_eq!(changed("10.0.0.1:9"), "seen[10.0.0.1:91]: 0 → 1, seen[10.0.0.1:92]: 0 → 1");
        assert_eq!(changed("host:9"), "seen.host:91: 0 → 1, .host:92: 0 → 1");
        assert_eq!(changed("[::1]:9"), "seen.[::1]:91: 0 → 1, .[::1]:92: 0 → 1");
    }

    #[test]
    fn a_quoted_character_is_no_syntax() {
        for letter in ['"', '(', '}', ',', '\'', '\\'] {
            let [one, other] = [1, 2].map(|it| format!("N {{ mark: {letter:?}, term: {it} }}"));
            assert_eq!(differences(&one, &other), [["term", "1", "2"]], "{letter}");
        }
    }
}
