//! Parses the values of options.

use std::convert::Infallible;
use std::ffi::{OsStr, OsString};
use std::hash::{BuildHasher, RandomState};
use std::ops::RangeInclusive;
use std::path::Path;
use std::time::Duration;

/// Parses a seed: a number, or `random`. A random seed comes from the keys of the standard library's hashers.
pub(crate) fn seed(text: &str) -> Result<u64, String> {
    if text == "random" {
        return Ok(RandomState::new().hash_one(0));
    }
    text.parse().map_err(|_| format!("expected a number from 0 to {}, or `random`", u64::MAX))
}

/// Parses `90s`, `10m` or `1h 30m`. The letter for months is refused, because `10M` is usually meant as minutes.
///
/// # Errors
/// If the text is not a duration. The error describes the expected form.
pub fn duration(text: &str) -> Result<Duration, String> {
    let duration = humantime::parse_duration(text);
    let duration = duration.map_err(|_| "expected a time with its unit, as in 90s, 10m or 2h")?;
    if text.split(|letter: char| !letter.is_ascii_alphabetic()).any(|unit| unit == "M") {
        return Err(format!("M stands for months; type {} for minutes", text.replace('M', "m")));
    }
    Ok(duration)
}

/// Parses a name from a list, which may have blanks after its commas.
#[expect(clippy::unnecessary_wraps, reason = "parsers of options give a result")]
pub(crate) fn name(text: &str) -> Result<String, Infallible> {
    Ok(text.trim().to_owned())
}

/// Joins lists that the shell has split at blanks, such as `--nodes a, b`.
pub(crate) fn with_whole_lists(typed: Vec<OsString>) -> Vec<OsString> {
    let mut whole: Vec<OsString> = Vec::with_capacity(typed.len());
    for word in typed {
        let is_of_option = whole.iter().rev().take(2).any(|word| is_option(word));
        match whole.last_mut() {
            Some(list) if is_of_option && !is_option(&word) && goes_on(list) => list.push(word),
            _ => whole.push(word),
        }
    }
    whole
}

fn is_option(word: &OsStr) -> bool {
    word.as_encoded_bytes().starts_with(b"--")
}

/// Whether a word is a list that continues in the next word, and not a file.
fn goes_on(word: &OsStr) -> bool {
    word.as_encoded_bytes().ends_with(b",") && !Path::new(word).exists()
}

/// `MIN..MAX`, both ends included.
pub(crate) fn range(text: &str) -> Result<RangeInclusive<u32>, String> {
    let ends = text.split_once("..").and_then(|(min, max)| {
        Some(min.trim().parse().ok()?..=max.trim_start_matches('=').trim().parse().ok()?)
    });
    let range = ends.ok_or("expected MIN..MAX, as in 5..40")?;
    if *range.start() == 0 || range.is_empty() || *range.end() > 10_000 {
        return Err("expected 1 to 10000 operations, MIN at most MAX, as in 5..40".into());
    }
    Ok(range)
}

/// `I/N`, I from 1 to N.
pub(crate) fn shard(text: &str) -> Result<(u64, u64), String> {
    let usage = || "expected I/N with I from 1 to N, as in 2/8".to_owned();
    let (shard, shards) = text.split_once('/').ok_or_else(usage)?;
    let (shard, shards): (u64, u64) =
        (shard.parse().map_err(|_| usage())?, shards.parse().map_err(|_| usage())?);
    if shard == 0 || shard > shards { Err(usage()) } else { Ok((shard, shards)) }
}

/// The coverage target of `--until-covered`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Covered {
    /// The option as the user typed it.
    pub(crate) typed: String,
    /// Maximum number of sequences with new behaviour, per billion further sequences.
    pub(crate) unseen_of_billion: u32,
}

/// Parses a share such as `99%`.
pub(crate) fn covered(text: &str) -> Result<Covered, String> {
    let percent = text.strip_suffix('%').and_then(|digits| digits.trim().parse::<f64>().ok());
    let unseen = percent.map(|percent| ((100.0 - percent) * 1e7).round());
    let unseen = unseen.filter(|unseen| (1.0..1e9).contains(unseen));
    let unseen = unseen.ok_or("expected more than 0% and at most 99.9999999%, as in 99%")?;
    Ok(Covered { typed: text.into(), unseen_of_billion: unseen as u32 })
}

/// `OPERATION=N`: the name of an operation's kind, and its weight.
pub(crate) fn weight(text: &str) -> Result<(String, u32), String> {
    let (name, weight) = text.split_once('=').ok_or("expected OPERATION=N, as in write=9")?;
    let weight = weight.trim().parse().ok().filter(|&weight: &u32| weight <= 1_000_000);
    let weight = weight.ok_or("a weight is a whole number from 0 to 1000000, as in write=9")?;
    Ok((name.trim().to_owned(), weight))
}

#[cfg(test)]
mod tests {
    use super::{covered, duration, with_whole_lists};
    use std::time::Duration;

    #[test]
    fn a_list_of_an_option_may_have_blanks_after_its_commas() {
        let whole = |typed: &str| {
            let words = with_whole_lists(typed.split(' ').map(Into::into).collect());
            words.iter().map(|word| word.to_str().unwrap().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(
            whole("explore --nodes a, b, c --json"),
            ["explore", "--nodes", "a,b,c", "--json"]
        );
        assert_eq!(whole("search --invariant=a, b"), ["search", "--invariant=a,b"]);
        assert_eq!(whole("replay a, b"), ["replay", "a,", "b"], "files are no list");
    }

    #[test]
    fn a_share_has_its_sign_and_leaves_something_to_be_unseen() {
        let unseen = |typed: &str| covered(typed).map(|covered| covered.unseen_of_billion);
        assert_eq!(unseen("99%"), Ok(10_000_000));
        assert_eq!(unseen("99.9999999%"), Ok(1));
        for refused in ["0.99", "99", "100%", "0%", "-1%", "%", "NaN%", "101%"] {
            assert!(unseen(refused).is_err(), "{refused}");
        }
    }

    #[test]
    fn minutes_are_not_taken_for_months() {
        assert_eq!(duration("1h 10m"), Ok(Duration::from_mins(70)));
        let why = "M stands for months; type 10m for minutes";
        assert_eq!(duration("10M"), Err(why.to_owned()));
        assert!(duration("ten").is_err());
    }
}
