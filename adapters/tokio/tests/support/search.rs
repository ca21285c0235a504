//! A search without shrinking, which is slow for real code.

use highwater::model::Checked;
use highwater_engine::search::{Campaign, SequenceOptions, Sequences, Stop};

/// The names of the properties that the usual sequences violate.
pub fn violated<M: Checked>(model: &M, sequences: u64) -> Vec<&'static str> {
    let campaign = Campaign {
        source: &Sequences::usual(model).source(model, &SequenceOptions::default()),
        seed: 0,
        range: 0..sequences,
        selection: model.usual(),
        stop: Stop::AtEnd,
        check_determinism: false,
    };
    let tally = campaign.run::<M>(|| true, |_| ()).tally;
    assert_eq!((tally.sequences, tally.halted), (sequences, 0));
    assert!(tally.undecided.iter().all(|&count| count == 0));
    let properties = model.properties().into_iter();
    properties.filter(|it| tally.violated[it.index()] > 0).map(|it| it.name()).collect()
}
