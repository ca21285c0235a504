//! Pages about coverage, made from the JSON output of commands.

use crate::report::coverage::{Coverage, Named, OperationCounts};
use crate::report::{FindingRow, SearchResult};
use highwater_base::sort;
use highwater_base::text::counted;
use highwater_render::{Bar, Cell, Survey};
use serde_json::Value;

/// The coverage of a search: operations and their outcomes, properties, branches of the protocol, and findings.
pub(crate) fn of_search(result: &SearchResult, findings: &[FindingRow]) -> String {
    let mut survey = Survey::new("Search coverage", "search");
    add_coverage(&mut survey, &Coverage::read(&result.coverage));
    result.summary().page(findings, survey)
}

/// Adds the counts of searches. Operations that the model lacks are left out.
pub(super) fn add_coverage(survey: &mut Survey, coverage: &Coverage) {
    let operations = coverage.operations.iter().filter(|(_, counts)| !counts.absent);
    let operations = operations.map(|(name, counts)| {
        let &OperationCounts { applied, refused, .. } = counts;
        let mut reasons: Vec<_> = counts.refusals.iter().map(|(why, count)| (count, why)).collect();
        sort::by(&mut reasons, |one, other| other.cmp(one));
        let reasons: Vec<_> =
            reasons.iter().map(|(count, why)| format!("{count}× {why}")).collect();
        let words = if applied + refused == 0 {
            "never applied".into()
        } else if refused == 0 {
            String::new()
        } else {
            format!("{refused} refused: {}", reasons.join(", "))
        };
        Bar { name: name.into(), number: applied, in_vain: refused, is_bad: applied == 0, words }
    });
    survey.bars(
        "Operations",
        "How often each was applied; the pale part of a bar was refused.",
        &operations.collect::<Vec<_>>(),
    );
    let properties = coverage.invariants.iter().map(|(name, counts)| {
        let tested = counts.tested;
        let mut notes = Vec::new();
        if tested == 0 {
            notes.push("not tested".to_owned());
        }
        if counts.violated_sequences > 0 {
            notes.push(format!("violated in {}", counted(counts.violated_sequences, "sequence")));
        }
        if let Some(undecided @ 1..) = counts.undecided_sequences {
            notes.push(format!("undecided in {}", counted(undecided, "sequence")));
        }
        Bar { is_bad: !notes.is_empty(), words: notes.join(", "), ..Bar::new(name, tested) }
    });
    survey.bars(
        "Invariants",
        "How often the premise of each invariant held.",
        &properties.collect::<Vec<_>>(),
    );
    let reached = |counts: &Named<u64>| {
        let bars = counts.iter().map(|(name, &count)| {
            let words = if count == 0 { "never reached".into() } else { String::new() };
            Bar { is_bad: count == 0, words, ..Bar::new(name, count) }
        });
        bars.collect::<Vec<_>>()
    };
    survey.bars(
        "Branches of the protocol",
        "Number of sequences that reached each branch.",
        &reached(&coverage.branches),
    );
    survey.bars(
        "Coverage goals",
        "Number of sequences that reached each.",
        &reached(&coverage.situations()),
    );
}

pub(super) fn counts_of_exploration(result: &Value, findings: &[FindingRow]) -> Survey {
    let mut survey = Survey::new("Exploration coverage", "exploration");
    let levels = result["levels"].as_array().into_iter().flatten().enumerate();
    let levels = levels.map(|(depth, states)| {
        Bar::new(counted(depth as u64, "operation"), states.as_u64().unwrap_or(0))
    });
    survey.bars(
        "States by distance",
        "Number of states by the length of the shortest path to them.",
        &levels.collect::<Vec<_>>(),
    );
    let tested = fields(&result["tested"]).map(|(name, tested)| {
        let tested = tested.as_u64().unwrap_or(0);
        let is_violated = findings.iter().any(|it| it.invariant == *name);
        let words = match tested {
            0 => "not tested",
            _ if is_violated => "violated",
            _ => "",
        };
        Bar { is_bad: !words.is_empty(), words: words.into(), ..Bar::new(name, tested) }
    });
    survey.bars(
        "Invariants",
        "How often the premise of each invariant held.",
        &tested.collect::<Vec<_>>(),
    );
    survey
}

/// The property that detects the absence of each rule. `pages` has the page of each rule's shortest scenario.
pub(crate) fn of_ablation(title: &str, result: &Value, pages: &[(&str, FindingRow)]) -> String {
    let rules: Vec<_> = result["guards"].as_array().into_iter().flatten().collect();
    let caught = rules.iter().filter(|rule| rule["caught_by"].is_string()).count();
    let lead = format!("{title}: the absence of {caught} of {} rules is caught", rules.len());
    let mut survey = Survey::new("What each rule is for", &lead);
    let mut columns: Vec<String> = Vec::new();
    for (property, _) in rules.iter().flat_map(|rule| fields(&rule["violates"])) {
        if !columns.contains(property) {
            columns.push(property.clone());
        }
    }
    sort::ascending(&mut columns);
    let rows = rules.iter().map(|rule| {
        let name = words(&rule["name"]);
        let page = pages.iter().find(|it| it.0 == name).and_then(|it| it.1.page.clone());
        let is_missed = !rule["caught_by"].is_string();
        let cells = columns.iter().map(|property| {
            let operations = &rule["violates"][property];
            let is_shortest = rule["caught_by"] == **property;
            Cell {
                words: if operations.is_null() { "·".into() } else { operations.to_string() },
                page: page.clone().filter(|_| is_shortest),
                ..Cell::default()
            }
        });
        let first = Cell { words: name, page: page.clone(), is_bad: is_missed, has_code: false };
        let says = Cell::prose(words(&rule["statement"]));
        std::iter::once(first).chain(cells).chain([says]).collect()
    });
    let head =
        ["without".to_owned()].into_iter().chain(columns.clone()).chain(["description".into()]);
    survey.table(
        "Rules and invariants",
        "Length of the shortest scenario found that violates the invariant; the link leads to it.",
        &head.collect::<Vec<_>>(),
        &rows.collect::<Vec<_>>(),
    );
    survey.html()
}

fn words(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}
