//! The sentences about known losses.

use crate::analysis::{Exposure, Failures, KNOWN_LOSSES};
use crate::report::{Exposed, Group};
use crate::requirement::{Answers, are_met};
use std::collections::BTreeSet;

type Names = BTreeSet<&'static str>;

/// The known losses that can hit any of these partitions.
pub(super) fn names<'e>(exposed: impl IntoIterator<Item = &'e Exposed<'e>>) -> Names {
    exposed.into_iter().flat_map(|it| it.losses.iter().copied()).collect()
}

/// As in `the known loss leader-again`.
pub(super) fn in_words(names: Names) -> String {
    let noun = if names.len() > 1 { "losses" } else { "loss" };
    format!("the known {noun} {}", Vec::from_iter(names).join(", "))
}

/// The causes of the known losses that leave answers undecided, and what to do next.
pub(super) fn advice(answers: &Answers<'_>) -> Vec<String> {
    let stop = answers.stop.iter().filter(|it| are_met(*it).is_none()).flatten();
    let requirements = answers.requirements.iter().filter(|it| are_met([*it]).is_none());
    let names = names(stop.clone().chain(requirements).flat_map(|it| &it.exposed));
    if names.is_empty() {
        return Vec::new();
    }
    let named = KNOWN_LOSSES.iter().filter(|it| names.contains(it.name));
    let mut lines: Vec<_> = named.map(|it| format!("{}: {}.", it.name, it.cause)).collect();
    if stop.clone().any(|it| !it.exposed.is_empty()) {
        lines.push("Wait until all replicas are in sync, and stop one broker at a time.".into());
    }
    let names = Vec::from_iter(names).join(",");
    lines.push(format!("To accept that risk, add --accept-loss {names}"));
    lines.push("For ways to avoid it, see docs/reference/risk.md#known-losses.".into());
    lines
}

/// The known losses of a group, each with its failures; `None` if there are none.
pub(super) fn of_group(group: &Group<'_>) -> Option<String> {
    let failures = |it: &Exposure| match it.failures {
        Failures::NONE => "no further failure".into(),
        some => some.to_string(),
    };
    let of_loss = |all: &[Exposure]| {
        format!("{} ({})", all.iter().map(failures).collect::<Vec<_>>().join(" or "), all[0].name)
    };
    let losses = group.analysis.exposures.chunk_by(|one, two| one.name == two.name);
    let all: Vec<_> = losses.map(of_loss).collect();
    (!all.is_empty()).then(|| all.join(", "))
}

/// The mark of a remedy that does not prevent these known losses.
pub(super) fn left(names: Names) -> String {
    if names.is_empty() {
        return String::new();
    }
    format!(" (leaves {})", Vec::from_iter(names).join(", "))
}
