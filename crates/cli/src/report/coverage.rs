//! Coverage of a search: generated and refused operations, tested premises, and reached branches of the protocol.

use highwater_base::account::UNCHECKED;
use highwater_base::text::counted;
use highwater_engine::model::{Checked, Facts, Kind};
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::{Answered, Tally};
use highwater_engine::vocabulary::Claim;
use highwater_types::{PropertyId, Selection};
use serde_json::{Map, Value, json};

/// Counts operations, reached branches, and how often each default or selected property was tested. All counts can be
/// summed over shards.
pub fn coverage_json<M: Checked>(model: &M, tally: &Tally, selection: Selection) -> Value {
    coverage_with(model, tally, selection, not_applicable_json(model, true))
}

/// The same with the given [reasons](not_applicable_json). Only finding those can take a step of the model.
pub(crate) fn coverage_with<M: Checked>(
    model: &M,
    tally: &Tally,
    selection: Selection,
    reasons: Option<Value>,
) -> Value {
    let mut selected: Vec<_> = model.usual().or(selection).among(&model.properties()).collect();
    selected.extend(model.usual().contains(NO_PANIC).then_some(NO_PANIC));
    let counted = model.run_facts().counted;
    let mut coverage = counts_json(&model.facts(), tally, &selected, reasons, counted);
    for kind in model.absent_kinds() {
        coverage["operations"][kind][ABSENT] = true.into();
    }
    coverage
}

fn counts_json(
    facts: &Facts,
    tally: &Tally,
    selected: &[PropertyId],
    not_applicable: Option<Value>,
    counted: &[&str],
) -> Value {
    let operations = facts.kinds.iter().enumerate().map(|(kind, name)| {
        let answers = tally.answers.of(Kind(kind));
        let sum = |is_refused| {
            let counts = answers.iter().filter(|(answer, _)| answer.is_refused() == is_refused);
            counts.map(|(_, count)| count).sum::<u64>()
        };
        let sorted = |answers: &mut dyn Iterator<Item = (String, u64)>| {
            let mut counts: Map<_, _> =
                answers.map(|(words, count)| (words, json!(count))).collect();
            counts.sort_keys();
            counts
        };
        let mut all = answers.iter().map(|(answer, count)| (answer.to_string(), *count));
        let mut refusals = answers.iter().filter_map(|(answer, count)| match answer {
            Answered::Refused(why) => Some(((*why).to_owned(), *count)),
            Answered::Applied(_) => None,
        });
        let counts = json!({
            "generated": sum(true) + sum(false),
            "applied": sum(false),
            "refused": sum(true),
            "answers": sorted(&mut all),
            "refusals": sorted(&mut refusals),
        });
        ((*name).to_owned(), counts)
    });
    let properties = selected.iter().map(|property| {
        let index = property.index();
        let counts = json!({
            "tested": if *property == NO_PANIC { tally.sequences } else { tally.tested[index] },
            "violated_sequences": tally.violated[index],
            "undecided_sequences": tally.undecided[index],
        });
        (property.name().to_owned(), counts)
    });
    let branches = facts.branches.iter().zip(tally.branches);
    let branches = branches.map(|(name, count)| ((*name).to_owned(), json!(count)));
    let mut coverage = json!({
        "operations": operations.collect::<Map<_, _>>(),
        "invariants": properties.collect::<Map<_, _>>(),
        "branches": branches.collect::<Map<_, _>>(),
        "halted_sequences": tally.halted,
    });
    if let Some(reasons) = not_applicable {
        coverage[NOT_APPLICABLE] = reasons;
    }
    for (number, path) in counted.iter().enumerate() {
        let count = tally.counted.get(number).copied().unwrap_or_default();
        let field = path.split('.').fold(&mut coverage, |field, name| &mut field[name]);
        *field = count.into();
    }
    coverage
}

/// The field that marks a kind of operations which the model does not have.
pub(super) const ABSENT: &str = "absent";

/// The field for invariants that cannot apply to a model. It is left out if there are none.
pub(super) const NOT_APPLICABLE: &str = "not_applicable";

/// The invariants that cannot apply and whatever else is left open, each with its reason.
pub(crate) fn not_applicable_json<M: Checked>(model: &M, is_search: bool) -> Option<Value> {
    let reasons =
        model.not_applicable().into_iter().map(|(name, why)| (name.to_owned(), why.into()));
    let open = model.left_open(is_search).into_iter();
    let reasons = reasons.chain(open.map(|(name, how)| (name, format!("{UNCHECKED}{how}").into())));
    Some(reasons.collect::<Map<_, _>>()).filter(|reasons| !reasons.is_empty()).map(Value::Object)
}

/// A line for each invariant that cannot apply.
pub(super) fn not_applicable_text(reasons: &Value) -> String {
    let line = |(name, why): (_, &Value)| {
        let why = why.as_str().unwrap_or_default();
        match why.strip_prefix(UNCHECKED) {
            Some(how) => format!("NOT CHECKED: {name} ({how})\n"),
            None => format!("NOT APPLICABLE: {name} ({why})\n"),
        }
    };
    fields(reasons).map(line).collect()
}

/// Fields that any coverage can have. All others are counters of the model.
const COMMON: [&str; 10] = [
    "operations",
    "invariants",
    "branches",
    "halted_sequences",
    NOT_APPLICABLE,
    SITUATIONS,
    NOT_JUDGED,
    CLAIMED_FAULTS,
    CLAIMS,
    SYMPTOMS,
];

/// The field in which a nightly run has the symptoms of its findings, by signature. Programs build findings by a literal,
/// so these cannot get a field.
pub(super) const SYMPTOMS: &str = "symptoms";

/// The field in which nodes count the sequences for which a check was waived.
pub(super) const NOT_JUDGED: &str = "not_judged";

/// The field in which nodes count the sequences with each fault that is not a default.
const CLAIMED_FAULTS: &str = "claimed_faults";

/// The field in which nodes count the sequences that have tested load and failover.
pub(super) const CLAIMS: &str = "claims";

/// The faults that a model claims to survive, and that have never happened; and its wanted claims that no run has tried.
pub(crate) fn unmet_claims(
    coverage: &Value,
    is_wanted: impl Fn(Claim) -> bool,
) -> impl Iterator<Item = String> {
    let count = move |path: &str| path.split('.').fold(coverage, |it, name| &it[name]).as_u64();
    // Claims are parts of `recovery`. With too few nodes, no longer search could test a failover.
    let recovery = &coverage["invariants"][PropertyId::Recovery.name()];
    let is_due = move |claim| {
        recovery["tested"].as_u64() > Some(0)
            // A violation counts for no claim.
            && recovery["violated_sequences"] == 0
            && !(claim == Claim::Failover && count(Claim::NO_FAILOVER) > Some(0))
    };
    let faults = fields(&coverage[CLAIMED_FAULTS]).filter(|(_, count)| **count == 0);
    let claims = Claim::ALL
        .into_iter()
        .filter(move |&it| count(it.counter()) == Some(0) && is_due(it) && is_wanted(it));
    faults.map(|(name, _)| format!("the fault {name}")).chain(claims.map(|it| it.name().into()))
}

/// The field in which nodes count the sequences that have reached each situation.
pub(crate) const SITUATIONS: &str = "situations";

pub(super) fn has_situations(coverage: &Value) -> bool {
    coverage[SITUATIONS].is_object()
}

fn situations_text(situations: &Value) -> String {
    let width = longest_name(situations, 0);
    let rows = fields(situations).map(|(name, count)| {
        let count = if *count == 0 { "never".into() } else { count.to_string() };
        format!("  {name:<width$} {count:>10}\n")
    });
    format!("\n{:<2$} {:>10}\n", SITUATIONS, "sequences", width + 2) + &rows.collect::<String>()
}

/// The counters of a model in words; may be empty.
fn counted_text(coverage: &Value) -> String {
    let mut text = String::new();
    for (what, rows) in fields(coverage).filter(|(what, _)| !COMMON.contains(&what.as_str())) {
        let rows = fields(rows).filter(|(_, counts)| fields(counts).any(|(_, count)| *count != 0));
        let rows = rows.map(|(name, counts)| {
            let counts =
                fields(counts).map(|(name, count)| format!("{} {count}", name.replace('_', " ")));
            format!("  {name:<10} {}\n", counts.collect::<Vec<_>>().join(", "))
        });
        let rows: String = rows.collect();
        if !rows.is_empty() {
            text.push_str(&format!(
                "\n{what} at the end of sequences (an observation, not a violation)\n{rows}"
            ));
        }
    }
    text
}

/// Coverage on one or two lines, including requested properties that were not tested.
pub fn coverage_in_short(coverage: &Value, asked_for: &Value) -> String {
    let reached = fields(&coverage["branches"]).filter(|(_, count)| count.as_u64() != Some(0));
    let (reached, all) = (reached.count(), fields(&coverage["branches"]).count());
    let open = not_covered(coverage);
    let tested = fields(&coverage["invariants"]).count() - open.len();
    let open = not_covered_of(coverage, asked_for);
    let mut text = format!("\n{} tested", counted(tested as u64, "invariant"));
    if all > 0 {
        text.push_str(&format!(", {reached} of {all} branches of the protocol reached"));
    }
    text.push('\n');
    if !open.is_empty() {
        text.push_str(&format!("NOT TESTED: {}\n", open.join(", ")));
    }
    text + &not_applicable_text(&coverage[NOT_APPLICABLE])
}

/// The width of a column with these names, at least `least`.
fn longest_name(named: &Value, least: usize) -> usize {
    fields(named).map(|(name, _)| name.len()).fold(least, usize::max)
}

/// Coverage as text, including properties that were not tested; a missing count is 0.
pub fn coverage_text(coverage: &Value) -> String {
    let width = longest_name(&coverage["operations"], 20);
    let mut text = format!(
        "\n{:<2$} {:>10}    applied    refused   why\n",
        "operations",
        "generated",
        width + 2
    );
    // Most models of nodes use only some of their many kinds.
    let (unused, used): (Vec<_>, Vec<_>) = fields(&coverage["operations"])
        .partition(|(_, counts)| has_situations(coverage) && counts["generated"] == 0);
    for (name, counts) in used {
        let count = |field: &str| counts[field].as_u64().unwrap_or(0);
        let (generated, applied, refused) =
            (count("generated"), count("applied"), count("refused"));
        text.push_str(&format!("  {name:<width$} {generated:>10} {applied:>10} {refused:>10}"));
        let why = fields(&counts["refusals"]).map(|(why, count)| format!("{why} {count}"));
        let why: Vec<_> = why.collect();
        let why = if why.is_empty() { String::new() } else { format!("   {}", why.join(", ")) };
        text.push_str(&format!("{why}\n"));
    }
    if !unused.is_empty() {
        let names: Vec<_> = unused.iter().map(|(name, _)| name.as_str()).collect();
        text.push_str(&format!("  never: {}\n", names.join(", ")));
    }
    let width = longest_name(&coverage["invariants"], 28);
    text.push_str(&format!(
        "\n{:<2$} {:>10}   violated in sequences\n",
        "invariants",
        "tested",
        width + 2
    ));
    for (name, counts) in fields(&coverage["invariants"]) {
        let count = |field: &str| counts[field].as_u64().unwrap_or(0);
        let (tested, violated, undecided) =
            (count("tested"), count("violated_sequences"), count("undecided_sequences"));
        let tested = if tested == 0 { "NOT TESTED".to_owned() } else { tested.to_string() };
        text.push_str(&format!("  {name:<width$} {tested:>10} {violated:>10}"));
        if undecided > 0 {
            text.push_str(&format!("   UNDECIDED in {undecided} (a limit of the checker)"));
        }
        text.push('\n');
    }
    text.push_str(&not_applicable_text(&coverage[NOT_APPLICABLE]));
    if let Some(halted @ 1..) = coverage["halted_sequences"].as_u64() {
        text.push_str(&format!(
            "\n{} ended early by a limit of the model\n",
            counted(halted, "sequence")
        ));
    }
    let (reached, missed): (Vec<_>, Vec<_>) =
        fields(&coverage["branches"]).partition(|(_, count)| count.as_u64() != Some(0));
    let all = reached.len() + missed.len();
    if all > 0 {
        text.push_str(&format!("\nbranches of the protocol reached: {} of {all}\n", reached.len()));
    }
    for (name, _) in missed {
        text.push_str(&format!("  never reached: {name}\n"));
    }
    if has_situations(coverage) {
        text.push_str(&situations_text(&coverage[SITUATIONS]));
    }
    text.push_str(&counted_text(coverage));
    text
}

/// The invariants that the checker gave up on in some sequence.
pub(super) fn undecided_in(coverage: &Value) -> Vec<&str> {
    let gave_up = |counts: &Value| counts["undecided_sequences"].as_u64() != Some(0);
    let invariants = fields(&coverage["invariants"]).filter(|(_, counts)| gave_up(counts));
    invariants.map(|(name, _)| name.as_str()).collect()
}

/// Returns the place and description of a value that no run can produce, if there is one. Fields that decide the
/// verdict are required.
pub(super) fn coverage_nonsense(coverage: &Value) -> Option<(String, String)> {
    let counts_of = |part: &str, fields: &[&str]| {
        let Some(rows) = coverage[part].as_object() else {
            return Some((format!(".{part}"), "is missing, or not an object".to_owned()));
        };
        let missing = rows.iter().find_map(|(name, counts)| {
            let missing = fields.iter().find(|&&field| counts[field].as_u64().is_none())?;
            Some((format!(".{part}.{name}.{missing}"), "is missing, or not a count".to_owned()))
        });
        let is_empty = rows.is_empty().then(|| (format!(".{part}"), "is empty".to_owned()));
        missing.or(is_empty)
    };
    counts_of("operations", &["generated", "applied", "refused"]).or_else(|| {
        counts_of("invariants", &["tested", "violated_sequences", "undecided_sequences"])
    })
}

/// Names of invariants whose premise never occurred, or whose checker reached its limit.
pub fn not_covered(coverage: &Value) -> Vec<String> {
    // A missing count means that the invariant is not covered.
    let is_open = |counts: &Value| {
        matches!(counts["tested"].as_u64(), None | Some(0))
            || counts["undecided_sequences"].as_u64() != Some(0)
    };
    let invariants = fields(&coverage["invariants"]);
    invariants.filter(|(_, counts)| is_open(counts)).map(|(name, _)| name.clone()).collect()
}

/// As [`not_covered`], but only requested invariants. `asked_for` lists their names; an empty list means all.
pub(super) fn not_covered_of(coverage: &Value, asked_for: &Value) -> Vec<String> {
    let asked_for = asked_for.as_array().filter(|names| !names.is_empty());
    let is_asked_for = |name: &String| {
        asked_for.is_none_or(|names| names.iter().any(|other| other == name.as_str()))
    };
    not_covered(coverage).into_iter().filter(is_asked_for).collect()
}

/// Whether only a panic could have failed a sequence.
pub(super) fn has_no_invariants(coverage: &Value) -> bool {
    fields(&coverage["invariants"]).next().is_none()
}

/// Whether some operation was applied, and not refused.
pub(crate) fn has_applied(coverage: &Value) -> bool {
    fields(&coverage["operations"]).any(|(_, counts)| counts["applied"] != 0)
}

pub(super) fn fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}
