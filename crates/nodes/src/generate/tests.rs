//! The parts of the search that need no cluster.

use super::corpus::Corpus;
use super::features::{Family, Hit, Hits};
use super::generations::{Generations, end};
use super::rng::weighted;
use super::script::Script;
use highwater_base::dice::Dice;
use highwater_engine::search::lineage_of;

fn hit(family: Family, feature: u64, steps: u32) -> Hit {
    let mut hits = Hits { steps, ..Hits::default() };
    hits.add(family, &[feature]);
    hits.all[0]
}

/// The sequences that 1,000 runs continue.
fn continued(corpus: &mut Corpus) -> Vec<u64> {
    let mut rng = Dice::new(0, 0);
    (0..1000).filter_map(|_| corpus.choose(&mut rng)).map(|it| it.sequence).collect()
}

fn count(all: &[u64], sequence: u64) -> usize {
    all.iter().filter(|&&it| it == sequence).count()
}

#[test]
fn a_draw_follows_the_weights() {
    let mut rng = Dice::new(0, 0);
    let mut counts = [0; 3];
    (0..4000).for_each(|_| counts[weighted(&mut rng, &[1, 0, 3]).unwrap()] += 1);
    assert!((850..1150).contains(&counts[0]) && counts[1] == 0, "{counts:?}");
    assert_eq!(weighted(&mut rng, &[0, 0]), None);
}

#[test]
fn the_corpus_keeps_the_shortest_run_to_a_feature() {
    let mut corpus = Corpus::default();
    assert_eq!(continued(&mut corpus), Vec::<u64>::new());
    for (sequence, steps) in [(1, 30), (2, 10), (3, 20), (4, 10)] {
        corpus.add(sequence, hit(Family::Message, 7, steps));
    }
    let all = continued(&mut corpus);
    // The others start from scratch.
    assert!((900..1000).contains(&all.len()), "{}", all.len());
    assert_eq!(count(&all, 2), all.len());
}

#[test]
fn a_rare_feature_goes_first_but_not_forever() {
    let mut corpus = Corpus::default();
    corpus.add(0, hit(Family::Message, 0, 10));
    (1..=1000).for_each(|sequence| corpus.add(sequence, hit(Family::Message, 1, 10)));
    let all = continued(&mut corpus);
    assert_eq!(count(&all[..200], 0), 200);
    assert!(count(&all, 1) > 200);
}

#[test]
fn a_large_family_does_not_crowd_out_a_small_one() {
    let mut corpus = Corpus::default();
    (0..10_000).for_each(|feature| corpus.add(1, hit(Family::Message, feature, 10)));
    corpus.add(2, hit(Family::Lease, 0, 10));
    assert!(count(&continued(&mut corpus), 2) > 300);
}

#[test]
fn no_generation_spans_two_lineages() {
    let mut first = 0;
    while first < 3_000_000 {
        let next = end(first);
        assert_eq!(lineage_of(next - 1), lineage_of(first));
        first = next;
    }
    assert_eq!(end(u64::MAX), u64::MAX);
}

/// A shard knows only its own runs, and a thread may lag.
#[test]
fn scripts_do_not_depend_on_which_runs_have_reported() {
    let hits_of = |script: Script| {
        let start = script.prefix.last().map_or(0, |it| it.until);
        vec![hit(Family::Message, script.sequence % 97 + u64::from(start), start + 5)]
    };
    let scripts = |reports_one_in: u64| -> Vec<Vec<(u64, u32)>> {
        let generations = Generations::default();
        let run = |index: u64| {
            let script = generations.script((1, index), &|_| true, &hits_of);
            let prefix = script.prefix.iter().map(|it| (it.sequence, it.until)).collect();
            if index.is_multiple_of(reports_one_in) {
                generations.report((1, index), hits_of(script));
            }
            prefix
        };
        (0..600).map(run).collect()
    };
    let all = scripts(1);
    assert!(all.iter().any(|prefix| prefix.len() > 2));
    assert_eq!(all, scripts(3));
}
