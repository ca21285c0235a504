//! What `highwater search` finds in the protocol. `.ci/mutants distributed` judges mutants by this test alone.

use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Stop};
use highwater_isr_distributed::{Broker, registration};
use highwater_nodes::Nodes;

#[test]
fn a_search_finds_no_mistake() {
    let model = registration().model;
    let source = &Sequences::usual(&model)
        .source(&model, &SequenceOptions { operations: 20..=300, ..Default::default() });
    let range = 0..16_000;
    let selection = model.usual();
    let stop = Stop::AtFirstViolation;
    let campaign = Campaign { source, seed: 0, range, selection, stop, check_determinism: false };
    let results = campaign.run::<Nodes<Broker>>(|| true, |_| ());
    assert!(results.groups.is_empty(), "{:?}", results.groups);
    assert_eq!(results.tally.halted, 0);
}
