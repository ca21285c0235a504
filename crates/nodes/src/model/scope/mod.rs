//! What a clean result of nodes does not show. The gaps come from the tables of faults, claims and options.

mod claims;
mod faults;
mod limits;
mod options;

use crate::checks::{kinds_of_tests, left_out, routinely_skipped};
use crate::claims::stress::STRESS;
use crate::claims::{Part, Spec};
use crate::{Node, Nodes, any_network};
use highwater_base::sort;
use highwater_engine::result::{Cause, Gap};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_engine::vocabulary::Claim;

/// How likely a gap is to hide a grave bug.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Risk {
    High,
    Medium,
    Low,
}

/// A topic in the JSON field `not_applicable`, with its reason or its remedy. Programs depend on these topics.
type Topic = (String, String);

pub(super) fn of<N: Node>(model: &Nodes<N>, method: Method) -> TestScope {
    let (spec, is_search) = (model.spec(), method == Method::Search);
    let invariants = left_out(spec);
    if method == Method::Replay {
        return TestScope { gaps: invariants, ..TestScope::default() };
    }
    let mut ranked = faults::gaps(model, is_search);
    ranked.extend(options::gaps(model, is_search).map(|it| (Risk::Medium, it)));
    ranked.extend(claims::gaps(spec, is_search));
    ranked.extend(limits::of(model, method));
    sort::by_key(&mut ranked, |&(risk, _)| risk);
    // A part of an invariant is graver than any fault.
    let (excepted, parts): (Vec<_>, Vec<_>) =
        invariants.into_iter().partition(|it| it.cause == Cause::NotApplicable);
    let gaps = doubt(spec).into_iter().chain(parts);
    let gaps = gaps.chain(ranked.into_iter().map(|(_, gap)| gap)).chain(excepted);
    let is_excluded = |claim: &Claim| {
        is_search && model.fixed.contains(STRESS) && !spec.claims.stress().tests(*claim)
    };
    TestScope {
        faults: faults::possible(model),
        gaps: gaps.collect(),
        routinely_skipped: routinely_skipped(),
        can_be_proved: any_network::accepts(model),
        kinds_of_tests: if is_search { kinds_of_tests(spec) } else { Vec::new() },
        excluded_claims: Claim::ALL
            .into_iter()
            .filter(is_excluded)
            .map(|it| it.name().into())
            .collect(),
        unreachable: Vec::new(),
        left_to_search: left_to_search(model),
    }
}

/// A program may fail outside of any counted run.
fn doubt(spec: Spec<'_>) -> Option<Gap> {
    Some(Cause::Limit.gap(spec.declared.doubt?()?))
}

fn left_to_search<N: Node>(model: &Nodes<N>) -> Vec<String> {
    let spec = model.spec();
    let tests = [
        ("recovery", spec.has_writes),
        (
            "load",
            spec.claims.tests_load()
                || spec.claims.is_responsive && spec.claims.checks(Part::Loads),
        ),
        ("failover", spec.claims.fails_over || spec.claims.is_responsive),
    ];
    let tests: Vec<_> = tests.into_iter().filter_map(|(name, has)| has.then_some(name)).collect();
    let progress = (!tests.is_empty()).then(|| format!("progress ({})", tests.join(", ")));
    // An exploration has turned the clocks off.
    let clocks = model.at_defaults().simulator().drift().map(|_| "clocks".into());
    progress.into_iter().chain(clocks).collect()
}

/// A gap that a declaration in the model closes. Nobody can add one to a built-in model.
fn undeclared(spec: Spec<'_>, subject: &str, remedy: String) -> Gap {
    let gap = Cause::NotChecked.gap(subject);
    if spec.claims.is_built_in {
        gap.because("not claimed by this model")
    } else {
        gap.closed_by(remedy)
    }
}
