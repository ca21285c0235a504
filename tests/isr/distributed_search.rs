//! The search and the mutator reach the other clusters and the late messages of `isr:distributed`.

use crate::support::command::{Printed, run};
use highwater::isr_distributed::{Broker, model};
use highwater::model::{Checked, without};
use highwater::nodes::Nodes;

#[test]
fn only_parameters_that_are_not_given_vary() {
    // With a minimum of 1, the rule has nothing to refuse.
    let search = "search --model isr:distributed --without refuse-below-min-insync --sequences 200";
    let text = run(&format!("{search} --min-insync 1"), 0).text();
    assert!(text.contains("; some runs vary nodes, retention, leases\n"), "{text}");
    let text =
        run(&format!("{search} --min-insync 1 --nodes 1 --leases 0 --retention 5"), 0).text();
    assert!(!text.contains("vary"), "{text}");
    // Within two steps, only a retention of 0 can compact a record.
    let search =
        "search --model isr:distributed --without compact-committed --ops 2..2 --sequences 2000";
    assert!(run(search, 1).text().contains("retention 0"));
    run(&format!("{search} --retention 2"), 0);
}

#[test]
fn stragglers_find_a_message_of_an_earlier_epoch_or_process() {
    for rule in ["fence-old-fetches", "fence-old-heartbeats"] {
        let search = "search --model isr:distributed --profile stragglers --sequences 20000";
        run(&format!("{search} --without {rule} --shrink-for 1ms --json"), 1);
    }
}

#[test]
fn the_mutator_finds_a_race_without_any_feedback() {
    let (model, codec) =
        (without(&model(), "keep-proposal").unwrap(), Nodes::<Broker>::usual_codec());
    let (mut data, mut size) = ([0; 4096], 0);
    assert!((0..5000).any(|seed| {
        size = model.mutate(&mut data, size, 1001, seed);
        assert!(size <= 1001);
        !codec.decode(&model, &data[..size]).unwrap().verdict().is_clean()
    }));
}
