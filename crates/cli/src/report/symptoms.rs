//! Guesses which findings are of one bug. The guess arranges reports and issues; it never drops a scenario.

use highwater_engine::run::{NO_PANIC, Phase};
use highwater_engine::watch::PanicWords;
use highwater_render::{Picture, ViolationPicture};
use highwater_types::PropertyId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A record is lost, or replicas differ. Other violations are often only steps towards these.
pub(crate) const GRAVE: [PropertyId; 2] =
    [PropertyId::AckedDurability, PropertyId::CommittedPrefixAgreement];

/// The beginning of the signature of a bug that rules prevent.
const PREVENTED_BY: &str = "prevented-by-";
/// Joins a later violation to the first one. Summaries and issues store signatures, so neither text ever changes.
const AFTER: &str = "-after-";

/// The place of an invariant in reports, from 0 for the gravest.
pub(crate) fn rank(invariant: &str) -> usize {
    GRAVE.iter().position(|it| it.name() == invariant).unwrap_or(GRAVE.len())
}

/// The signs by which a bug is known.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Symptoms {
    /// The earliest violations of its runs; for a panic, its place; for a bug with a remedy, its rules.
    pub(crate) first: BTreeSet<String>,
    /// Their other violations. Two bugs can share these, as when both lose a record in the end.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) later: BTreeSet<String>,
    /// The files and messages of its panics, which outlast a moved line.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) panics: BTreeSet<String>,
    /// The signatures that its runs would have if they were not shrunk.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) kinds: BTreeSet<String>,
}

impl Symptoms {
    /// The signature and the symptoms of a run's first listed violation; `None` if it has none.
    pub(crate) fn of(run: &Picture) -> Option<(String, Self)> {
        let shown = run.violations.first()?;
        let step = run.violations.iter().map(|it| it.step).min();
        let (first, later): (Vec<_>, Vec<_>) =
            run.violations.iter().partition(|it| Some(it.step) == step);
        if let Some(panic) = panic_of(first[0]) {
            return Some((kind_of(first[0]), Self::of_panic(panic)));
        }
        if let Some(remedy) = run.remedies.first() {
            let rules: Vec<_> = remedy.rules.iter().map(|(name, _)| Self::word(name)).collect();
            let signature = format!("{PREVENTED_BY}{}", rules.join("+"));
            return Some((signature.clone(), Self::named(&signature)));
        }
        let signature = if Some(shown.step) == step {
            kind_of(shown)
        } else {
            format!("{}{AFTER}{}", kind_of(shown), kind_of(first[0]))
        };
        // Almost any damage makes the recovery fail.
        let later = later.into_iter().filter(|it| it.phase != Phase::Recovery.name());
        let [first, later] = [first, later.collect()].map(|all| all.into_iter().map(kind_of));
        Some((
            signature,
            Self { first: first.collect(), later: later.collect(), ..Self::default() },
        ))
    }

    pub(crate) fn of_panic(panic: PanicWords<'_>) -> Self {
        Self {
            panics: [panic.gist()].into(),
            ..Self::named(&Self::kind(NO_PANIC.name(), &panic.site()))
        }
    }

    pub(crate) fn named(signature: &str) -> Self {
        Self { first: [Self::word(signature)].into(), ..Self::default() }
    }

    /// The signature of a kind of violation.
    pub(crate) fn kind(invariant: &str, kind: &str) -> String {
        Self::word(&format!("{invariant} {kind}"))
    }

    /// Whether a signature names the rules that prevent its bug.
    pub(crate) fn names_rules(signature: &str) -> bool {
        signature.starts_with(PREVENTED_BY)
    }

    /// A signature for readers: the rules in it, or else itself without the name of `invariant`.
    pub(crate) fn in_words(signature: &str, invariant: &str) -> String {
        match signature.strip_prefix(PREVENTED_BY) {
            Some(rules) => Self::rules_in_words(rules.split('+')),
            None => {
                signature.trim_start_matches(&format!("{invariant}-")).replace(AFTER, ", after ")
            }
        }
    }

    /// The rules that together prevent a bug, for readers.
    pub(crate) fn rules_in_words<'a>(rules: impl Iterator<Item = &'a str>) -> String {
        format!("prevented by {}", rules.collect::<Vec<_>>().join(" and "))
    }

    /// A text without the characters that separate signatures.
    pub(crate) fn word(text: &str) -> String {
        let parts = text.split(|it: char| it == ',' || it.is_whitespace() || it.is_control());
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-")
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
        self.panics.extend(other.panics);
        self.kinds.extend(other.kinds);
    }
}

/// The indices of `all`, grouped by probable cause. Groups and their members keep the given order.
pub(crate) fn by_cause(all: &[&Symptoms]) -> Vec<Vec<usize>> {
    let mut causes: Vec<Vec<usize>> = Vec::new();
    for (index, new) in all.iter().enumerate() {
        let is_like = |cause: &Vec<usize>| cause.iter().any(|&it| all[it].are_like(new));
        let Some(oldest) = causes.iter().position(is_like) else {
            causes.push(vec![index]);
            continue;
        };
        let others: Vec<_> = causes.extract_if(oldest + 1.., |it| is_like(it)).flatten().collect();
        causes[oldest].extend(others.into_iter().chain([index]));
        highwater_base::sort::ascending(&mut causes[oldest]);
    }
    causes
}

fn panic_of(violation: &ViolationPicture) -> Option<PanicWords<'_>> {
    PanicWords::of(&violation.evidence).filter(|_| violation.invariant == NO_PANIC.name())
}

/// The invariant and the kind of a violation; for a panic, its place in the code.
fn kind_of(violation: &ViolationPicture) -> String {
    let site = panic_of(violation).map(PanicWords::site);
    Symptoms::kind(&violation.invariant, site.as_ref().unwrap_or(&violation.kind))
}
