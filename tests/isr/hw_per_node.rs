//! A partition in which nodes learn the high watermark from packets (`--hw known-per-node`): may a new leader answer a
//! linearizable read before an entry of its own epoch is committed?

use crate::support::command::highwater;
use highwater::isr::{Guard, Hw, IsrModel, Reads, Rules, Settings, Variant};
use highwater::model::{Model, Rule};
use highwater_engine::explore::{Bounds, Exploration, Extent};
use highwater_engine::model::rules_on;
use predicates::str::contains;

fn partition(hw: Hw, reads: Reads) -> IsrModel {
    let rules = Rules { hw, reads, ..Rules::of(Variant::Hardened) };
    IsrModel::of(Settings { rules, ..Settings::SMALL }).for_exploration()
}

/// How many states there are, and how many operations the shortest violation takes.
fn explored(model: &IsrModel, bounds: &str) -> (u64, Option<usize>) {
    let bounds = Bounds::parse(&IsrModel::default(), bounds).unwrap();
    let explored = Exploration { bounds, ..Exploration::of(model) }.run(|| true, |_| ());
    let first = explored.counterexamples.first().map(|one| one.scenario.operations.len());
    let extent = if first.is_none() { Extent::Exhausted } else { Extent::AtViolation };
    assert_eq!(explored.extent, extent);
    (explored.distinct(), first)
}

const READS: &str = "write=2,controller_elect=2,read,lease_read,tick";

/// A new leader may answer as soon as its log ends at the high watermark that it knows. It does not need a committed
/// entry of its own epoch.
#[test]
fn a_new_leader_may_answer_if_all_entries_are_committed() {
    let ask = |hw, reads| explored(&partition(hw, reads), READS);
    assert_eq!(ask(Hw::KnownPerNode, Reads::Settled), (1_926, None));
    assert_eq!(ask(Hw::KnownPerNode, Reads::OwnEpoch), (1_926, None));
    // A write is acknowledged, another node is elected, and its answer to a read lacks the write.
    assert_eq!(ask(Hw::KnownPerNode, Reads::BelowHw).1, Some(3));
    // If all nodes share the high watermark, a leader may always answer.
    assert_eq!(ask(Hw::Shared, Reads::BelowHw), (1_614, None));
}

#[test]
fn known_per_node_is_as_clean_as_the_original() {
    let model = partition(Hw::KnownPerNode, Reads::Settled);
    let (states, violated) =
        explored(&model, "submit=2,controller_elect=1,crash_losing=1,restart,tick");
    assert!(states > 10_000 && violated.is_none());
    // A node learns the high watermark only from packets that match its log, so the rule `apply-matching` is not
    // needed.
    let names = |model: &IsrModel| rules_on(model).iter().map(Rule::name).collect::<Vec<_>>();
    let mut of_shared = names(&partition(Hw::Shared, Reads::Settled));
    of_shared.retain(|&name| name != Guard::ApplyMatching.name());
    assert_eq!(names(&model), of_shared);
}

#[test]
fn known_per_node_is_a_variant_of_hardened() {
    let search = ["search", "--hw", "known-per-node", "--sequences", "20000"];
    highwater(&search, 2)
        .stderr(contains("--hw: known-per-node is a variation of hardened; add --variant"));
    let hardened = [&search[..], &["--variant", "hardened"]].concat();
    highwater(&hardened, 0).stdout(contains("hw known-per-node"));
    highwater(&[&hardened[..], &["--reads", "below-hw"]].concat(), 1)
        .stdout(contains("found linearizable-read-below-hw"));
}
