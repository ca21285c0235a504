//! Recognizes a bug in another run, night or shard.

use highwater_engine::run::{NO_PANIC, Phase};
use highwater_render::{Picture, ViolationPicture};
use std::collections::BTreeSet;
use std::fmt;

/// The beginnings of the lines that store symptoms in a finding's explanation, and so in its issue.
const LINES: [&str; 2] = ["This bug first shows as: ", "This bug also leads to: "];

/// The beginning of the signature of a bug that rules prevent.
const PREVENTED_BY: &str = "prevented-by-";

/// The signatures by which a bug is known.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Symptoms {
    /// The earliest violations of its runs.
    first: BTreeSet<String>,
    /// Their other violations. Two bugs can share these, as when both lose a record in the end.
    later: BTreeSet<String>,
}

impl Symptoms {
    /// A panic is known by its place, a bug with a remedy by its rules, and any other by its violations.
    pub(crate) fn of(run: &Picture) -> Self {
        if let Some(signature) = Self::exact_signature(run) {
            return Self::named(&signature);
        }
        let step = run.violations.iter().map(|it| it.step).min();
        let (first, later): (Vec<_>, Vec<_>) =
            run.violations.iter().partition(|it| Some(it.step) == step);
        // Almost any damage makes the recovery fail.
        let later = later.into_iter().filter(|it| it.phase != Phase::Recovery.name());
        Self {
            first: first.into_iter().map(kind_of).collect(),
            later: later.map(kind_of).collect(),
        }
    }

    /// The signature that all runs of this bug have, if there is one.
    pub(crate) fn exact_signature(run: &Picture) -> Option<String> {
        let first = run.violations.iter().min_by_key(|it| it.step)?;
        if first.invariant == NO_PANIC.name() {
            return Some(kind_of(first));
        }
        let rules: Vec<_> =
            run.remedies.first()?.rules.iter().map(|(name, _)| Self::word(name)).collect();
        Some(format!("{PREVENTED_BY}{}", rules.join("+")))
    }

    /// The rules in a signature, in words.
    pub(crate) fn rules_in(signature: &str) -> Option<String> {
        Some(signature.strip_prefix(PREVENTED_BY)?.replace('+', " and "))
    }

    pub(crate) fn named(signature: &str) -> Self {
        Self { first: [Self::word(signature)].into(), later: BTreeSet::new() }
    }

    /// A text without the characters that separate signatures.
    pub(crate) fn word(text: &str) -> String {
        let parts = text.split(|it: char| it == ',' || it.is_whitespace() || it.is_control());
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-")
    }

    /// Reads the lines that `Display` has written into `text`. Without them, the signature is the only symptom.
    pub(crate) fn read(signature: &str, text: &str) -> Self {
        let [first, later] = LINES.map(|start| {
            let lists = text.lines().filter_map(|line| line.strip_prefix(start));
            lists.flat_map(|list| list.split(',')).map(Self::word).collect::<BTreeSet<_>>()
        });
        if first.is_empty() { Self::named(signature) } else { Self { first, later } }
    }

    /// The text from which [`Symptoms::read`] gets these symptoms, in place of those that it had.
    pub(crate) fn written_into(&self, signature: &str, text: &str) -> String {
        let own = text.lines().filter(|line| !LINES.iter().any(|start| line.starts_with(start)));
        let own = own.collect::<Vec<_>>().join("\n");
        if *self == Self::named(signature) { own } else { format!("{}\n{self}", own.trim_end()) }
    }

    /// Whether one bug shows how the other begins.
    pub(crate) fn are_like(&self, other: &Self) -> bool {
        !(self.first.is_disjoint(&other.first)
            && self.first.is_disjoint(&other.later)
            && self.later.is_disjoint(&other.first))
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.first.extend(other.first);
        self.later.extend(other.later);
        self.later.retain(|it| !self.first.contains(it));
    }
}

impl fmt::Display for Symptoms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines = LINES.into_iter().zip([&self.first, &self.later]);
        lines.filter(|(_, all)| !all.is_empty()).try_for_each(|(start, all)| {
            write!(f, "\n{start}{}", all.iter().map(String::as_str).collect::<Vec<_>>().join(", "))
        })
    }
}

/// The invariant and the kind of a violation; for a panic, its place in the code.
fn kind_of(violation: &ViolationPicture) -> String {
    let ViolationPicture { invariant, kind, evidence, .. } = violation;
    let panic = evidence.split(". The state was ").next().filter(|_| invariant == NO_PANIC.name());
    let kind = panic.and_then(|it| it.rsplit(" at ").next()).unwrap_or(kind);
    Symptoms::word(&format!("{invariant} {kind}"))
}
