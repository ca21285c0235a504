//! The search reaches the other clusters and the late messages of `isr:distributed`.

use crate::support::command::{Folder, Printed, run};
use crate::support::files::project;
use highwater::model::Model;
use highwater_engine::search::{SequenceOptions, Sequences};

#[test]
fn only_parameters_that_are_not_given_vary() {
    // With a minimum of 1, the rule has nothing to refuse.
    let search = "search --model isr:distributed --without refuse-below-min-insync --sequences 200";
    let text = run(&format!("{search} --min-insync 1"), 0).text();
    assert!(text.contains("; some runs vary nodes, retention, leases\n"), "{text}");
    let text =
        run(&format!("{search} --min-insync 1 --nodes 1 --leases 0 --retention 5"), 0).text();
    assert!(!text.contains("runs vary"), "{text}");
}

#[test]
fn the_runs_have_other_clusters_but_keep_what_is_given() {
    let counted = |given: &str| {
        let search = format!("search --model isr:distributed --sequences 400 {given}");
        run(&format!("{search} --show-coverage"), 0).words().contains("too few nodes would be left")
    };
    // Only two brokers with a minimum of 2 cannot do without their leader.
    assert!(counted("--min-insync 2"));
    assert!(!counted("--min-insync 2 --nodes 3"));
}

#[test]
fn stragglers_find_a_message_of_an_earlier_epoch_or_process() {
    for rule in ["fence-old-fetches", "fence-old-heartbeats"] {
        let search = "search --model isr:distributed --profile stragglers --sequences 20000";
        run(&format!("{search} --without {rule} --shrink-for 1ms --json"), 1);
    }
}

#[test]
fn recovery_waits_for_followers_whose_other_entries_a_snapshot_hides() {
    let file = project("tests/isr/snapshot-hides-divergence.json");
    Folder::new().command("replay").arg(file).assert().code(0);
}

#[test]
fn a_generated_corpus_has_runs_as_long_as_those_of_a_search() {
    let folder = Folder::new();
    folder.command("corpus generate seeds --model isr:distributed --sequences 40").assert().code(0);
    let seeds = std::fs::read_dir(folder.path("seeds")).unwrap();
    let longest = seeds.map(|it| it.unwrap().metadata().unwrap().len()).max().unwrap();
    // A step has four bytes.
    assert!(longest / 4 > 200, "{longest} bytes");
}

#[test]
fn some_runs_end_with_a_write_whose_joiner_has_died() {
    let model = highwater::isr_distributed::model();
    let options = SequenceOptions { operations: 1..=1, ..SequenceOptions::default() };
    let source = Sequences::usual(&model).source(&model, &options);
    let stress = model.parameters().into_iter().find(|it| it.name() == "stress").unwrap();
    let has_case = |&sequence: &u64| {
        let case = stress.get(&source.draw(0, sequence, Vec::new()).model).to_string();
        case.contains(",heal,writes-") && case.contains(",write,no-clients")
    };
    assert!((0..1000).filter(has_case).count() >= 10);
}
