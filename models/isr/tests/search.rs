//! What `highwater search` finds in the protocol. `.ci/mutants protocol` judges mutants by this test alone, so it needs
//! no other model.

use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Stop};
use highwater_invariants::{INVARIANTS, ISR_PROTOCOL};
use highwater_isr::{Generator, Hw, IsrModel, Reads, Rules, Variant};

#[test]
fn a_search_finds_no_broken_rule() {
    let hardened = Rules::of(Variant::Hardened);
    let all = IsrModel::default().usual();
    let per_node = Rules { hw: Hw::KnownPerNode, ..hardened };
    for (rules, selection, sequences) in [
        (hardened, all, 20_000),
        (per_node, all, 2000),
        (Rules { reads: Reads::OwnEpoch, ..per_node }, all, 2000),
        // It loses data, but follows the chapter.
        (Rules::of(Variant::Published), ISR_PROTOCOL, 2000),
    ] {
        let source = &Generator { rules, ..Generator::default() };
        let range = 0..sequences;
        let stop = Stop::AtFirstViolation;
        let campaign =
            Campaign { source, seed: 0, range, selection, stop, check_determinism: false };
        let results = campaign.run::<IsrModel>(|| true, |_| ());
        assert!(results.groups.is_empty(), "{rules} violates {:?}", results.groups);
        for invariant in selection.among(&INVARIANTS) {
            assert!(results.tally.tested[invariant.index()] > 0, "{invariant:?} is not tested");
        }
    }
}
