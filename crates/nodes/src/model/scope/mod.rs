//! What a clean result of nodes does not show. The gaps come from the tables of faults, claims and options.

mod claims;
mod faults;
mod limits;
mod options;

use crate::checks::routinely_skipped;
use crate::{Node, Nodes, any_network};
use highwater_base::sort;
use highwater_engine::test_scope::{Gap, TestScope};

/// How likely a gap is to hide a grave bug.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Risk {
    High,
    Medium,
    Low,
}

/// A topic in the JSON field `not_applicable`, with its reason or its remedy. Programs depend on these topics.
type Topic = (String, String);

/// The scope of a search, or else of an exploration.
pub(super) fn of<N: Node>(model: &Nodes<N>, is_search: bool) -> TestScope {
    let simulator = model.simulator();
    let mut gaps = faults::gaps(model);
    gaps.extend(options::gap(model, is_search).map(|it| (Risk::Medium, it)));
    gaps.extend(claims::gaps(simulator, is_search));
    let limits = limits::of(model, is_search).into_iter();
    gaps.extend(limits.map(|(risk, (topic, reason))| (risk, Gap::new(topic).because(reason))));
    sort::by_key(&mut gaps, |&(risk, _)| risk);
    TestScope {
        faults: faults::tried(model),
        gaps: gaps.into_iter().map(|(_, gap)| gap).collect(),
        routinely_skipped: routinely_skipped(),
        can_be_proved: any_network::accepts(model),
    }
}

/// The gaps that the field `not_applicable` has.
pub(super) fn by_topic<N: Node>(model: &Nodes<N>, is_search: bool) -> Vec<Topic> {
    let mut topics: Vec<_> = limits::of(model, is_search).into_iter().map(|it| it.1).collect();
    if is_search {
        topics.extend(claims::topics(model.simulator()));
    }
    topics.extend(options::topic(model, is_search));
    topics.extend(faults::topic(model).filter(|_| is_search));
    topics
}
