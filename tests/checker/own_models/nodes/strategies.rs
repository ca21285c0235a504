//! The strategies of a search: they obey options, give one result however the work is divided, and say what they tried.

use super::raft::{self, Replica};
use highwater::model::{Checked, Kind, Operation};
use highwater::{nodes::*, prelude::*};
use highwater_engine::model::without;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{
    Campaign, Results, Seen, SequenceOptions, Sequences, Source, Stop, lineage_of, next_stop,
};
use own_models::courier;
use own_models::examples::viewstamped;
use std::collections::BTreeMap;
use std::ops::Range;

type AnySource<N> = Box<dyn Source<Nodes<N>> + Send>;

fn source<N: Node>(model: &Nodes<N>, profile: &str, options: SequenceOptions) -> AnySource<N> {
    let sequences = Sequences::usual(model);
    let profile = sequences.profiles.iter().find(|it| it.name == profile).copied();
    sequences.source(model, &SequenceOptions { profile, ..options })
}

fn usual<N: Node>(model: &Nodes<N>, profile: &str) -> AnySource<N> {
    source(model, profile, SequenceOptions { operations: N::LENGTHS, ..Default::default() })
}

fn search<N: Node>(
    model: &Nodes<N>,
    source: &AnySource<N>,
    range: Range<u64>,
    stop: Stop,
) -> Results {
    let selection = model.usual();
    Campaign { source, seed: 0, range, selection, stop, check_determinism: false }
        .run(|| true, |_| ())
}

#[test]
fn threads_and_shards_do_not_change_a_search() {
    let model = without(&raft::model(), "match-previous").unwrap();
    let on = |threads, range| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        pool.install(|| search(&model, &usual(&model, ""), range, Stop::AtEnd))
    };
    let whole = on(1, 0..2000);
    assert!(!whole.groups.is_empty());
    assert_eq!(on(3, 0..2000), whole);
    // The second shard has to repeat the guided runs of all earlier generations.
    let (mut first, second) = (on(2, 0..1601), on(3, 1601..2000));
    first.tally.add(&second.tally);
    first.groups.add(&second.groups);
    assert_eq!((first.tally, first.groups), (whole.tally, whole.groups));
}

#[test]
fn a_lineage_begins_where_a_round_does() {
    for sequence in [0, 511, 261_631, 261_632, 1 << 40, u64::MAX / 3] {
        let first = lineage_of(sequence);
        assert!(first <= sequence && sequence - first < 1 << 18);
        assert_eq!((next_stop(first), lineage_of(first)), (first, first));
    }
}

#[test]
fn guided_runs_continue_earlier_ones_and_reach_more() {
    let model = raft::model();
    let guided = usual(&model, "guided");
    let first: Vec<_> =
        (0..512).map(|index| guided.draw(0, index, Vec::new()).operations).collect();
    let continues = |index: &u64| {
        let later = guided.draw(0, *index, Vec::new()).operations;
        first.iter().any(|earlier| earlier[..12] == later[..12])
    };
    // Some begin anew, and some have a shorter prefix.
    assert!((512..612).filter(continues).count() > 5);
    // Guided runs are shorter, so these have about as many checked steps.
    let states = |profile, runs| {
        let options = SequenceOptions { operations: 20..=60, ..Default::default() };
        let results = search(&model, &source(&model, profile, options), 0..runs, Stop::AtEnd);
        results.tally.seen.behaviours().unwrap()
    };
    let (guided, unguided) = (states("guided", 8000), states("scenes", 5000));
    assert!(guided > unguided, "{guided} against {unguided}");
}

#[test]
fn scenes_obey_lengths_weights_and_faults() {
    let all = raft::model().surviving(Fault::LoseDisk, Limit::Minority);
    let few = raft::model().without_faults([Fault::Duplicate, Fault::Reorder, Fault::PowerLoss]);
    let kind = |name| Kind(Step::NAMES.iter().position(|it| *it == name).unwrap());
    for profile in ["scenes", "guided", "stragglers", "comebacks"] {
        let kinds = |model: &Nodes<Replica>, weights: &[(&'static str, u32)]| {
            let weights = weights.iter().map(|&(name, weight)| (kind(name), weight)).collect();
            let options = SequenceOptions { operations: 30..=35, profile: None, weights };
            let (source, mut kinds) = (source(model, profile, options), Vec::new());
            // Comebacks seldom stop a node.
            for index in 400..1000 {
                let (steps, mut cluster) =
                    (source.draw(1, index, Vec::new()).operations, model.start(0).unwrap());
                assert!((30..=35).contains(&steps.len()), "{profile} {index}: {steps:?}");
                assert!(
                    steps.iter().all(|step| !model.apply(&mut cluster, step).is_refused()),
                    "{steps:?}"
                );
                kinds.extend(steps.iter().map(|step| Step::NAMES[step.kind().0]));
            }
            kinds
        };
        let usual = kinds(&all, &[]);
        for name in ["write", "read", "duplicate", "crash", "power_loss", "lose_disk"] {
            assert!(usual.contains(&name) && !kinds(&all, &[(name, 0)]).contains(&name), "{name}");
        }
        assert!(!usual.contains(&"cut") && kinds(&all, &[("cut", 9)]).contains(&"cut"));
        assert!(!kinds(&all, &[("drop", 0)]).contains(&"drop"));
        assert!(!kinds(&few, &[]).iter().any(|it| ["duplicate", "power_loss"].contains(it)));
    }
}

/// The epoch in which a node leads. A view shows its fields only as text.
fn led_epoch<N: LogNode>(node: &N) -> Option<u32> {
    let log = format!("{:?}", node.log());
    let (_, rest) = log.split_once(" epoch: ").unwrap();
    let mut numbers = rest.split(|it: char| !it.is_ascii_digit()).filter_map(|it| it.parse().ok());
    numbers.next().filter(|_| log.contains("leads: true"))
}

/// Number of runs, among 100, in which some node leads, then another does, and then the first does again.
fn comebacks<N: LogNode>(model: &Nodes<N>, profile: &str) -> usize {
    let source = usual(model, profile);
    let has_comeback = |&index: &u64| {
        let run = source.draw(0, index, Vec::new());
        let mut cluster = run.model.start(run.start).unwrap();
        let mut leader_of_epoch = BTreeMap::new();
        for step in &run.operations {
            run.model.apply(&mut cluster, step);
            for id in Id::all(3) {
                if let Some(epoch) = cluster.inspect(id, led_epoch).flatten() {
                    leader_of_epoch.insert(epoch, id);
                }
            }
        }
        let mut leaders: Vec<_> = leader_of_epoch.into_values().collect();
        leaders.dedup();
        (1..leaders.len()).any(|turn| leaders[..turn].contains(&leaders[turn]))
    };
    (0..100).filter(has_comeback).count()
}

#[test]
fn in_most_comebacks_a_node_leads_again() {
    let counts = |profile| {
        [
            comebacks(&raft::model(), profile),
            comebacks(&highwater::isr_fetch::model(), profile),
            comebacks(&highwater::isr_distributed::model(), profile),
        ]
    };
    let planned = counts("comebacks");
    assert!(planned.iter().all(|&it| it > 50), "{planned:?}, but {:?} by chance", counts("scenes"));
}

#[test]
fn bounds_count_only_independent_runs() {
    let model = raft::model();
    // The first runs of a search are all independent.
    let seen = |profile| search(&model, &usual(&model, profile), 300..400, Stop::AtEnd).tally.seen;
    let mixed = seen("");
    assert_eq!([&seen("scenes"), &mixed].map(|it| it.independent(100)), [100, 60]);
    assert_eq!(seen("guided").unseen(100), None);
    assert_eq!(Seen::try_from(String::from(mixed.clone())), Ok(mixed));
}

/// The situations that some run has reached, and those that none has.
fn situations<N: Node>(model: &Nodes<N>, profile: &str) -> [Vec<&'static str>; 2] {
    let counts = search(model, &usual(model, profile), 0..500, Stop::AtEnd).tally.counted;
    let all = model.run_facts().counted.iter().map_while(|path| path.strip_prefix("situations."));
    [true, false].map(|is_reached| {
        all.clone()
            .zip(&counts)
            .filter(|(_, count)| (**count > 0) == is_reached)
            .map(|it| it.0)
            .collect()
    })
}

#[test]
fn only_possible_situations_are_reached() {
    assert_eq!(situations(&raft::model(), "")[1], [""; 0]);
    let of_crashes = ["restart", "crashes", "down"];
    let [reached, never] = situations(&raft::model(), "calm");
    let needs_a_crash = |name: &&str| of_crashes.iter().any(|word| name.contains(word));
    assert!(never.iter().all(needs_a_crash) && !reached.iter().any(needs_a_crash), "{never:?}");
    // It has one leader and one epoch, and logs only grow.
    let [reached, _] = situations(&courier::model(courier::SOUND), "");
    assert!(reached.len() == 4 && reached.iter().all(needs_a_crash), "{reached:?}");
}

#[test]
fn other_schedules_give_shorter_findings() {
    let model = without(&viewstamped::model(), "keep-log").unwrap();
    let source = usual(&model, "chaos");
    let failing =
        (0..20_000).map(|index| source.draw(0, index, Vec::new())).filter_map(|scenario| {
            let failures = scenario.verdict().failures;
            let lost =
                failures.iter().find(|it| it.property().name() == "committed-prefix-agreement")?;
            Shrinker::new(Target::of(lost), || true).shrink(&scenario)
        });
    let lengths: Vec<_> = failing.take(5).map(|case| case.scenario.operations.len()).collect();
    // Removing steps alone leaves over 20 of some. Shrinking is a local search, so the claim is about the mean.
    assert!(lengths.len() == 5 && lengths.iter().sum::<usize>() <= 5 * 13, "{lengths:?}");
}
