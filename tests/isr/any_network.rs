//! `explore --any-network` on `isr:distributed`.

use crate::support::command::{Folder, Printed, run};
use highwater::isr_distributed::{Broker, model};
use highwater::nodes::{Node, Nodes};
use highwater_base::test_size::sized;
use highwater_engine::model::Model;

const EXPLORE: &str = "explore --any-network --model isr:distributed";
const FIRST_RUNG: &str = "--operations write=1,decision=1";

#[test]
fn the_first_rung_is_proved() {
    let text = run(&format!("{EXPLORE} {FIRST_RUNG} --show-coverage"), 0).words();
    let lines = [
        "No invariant is violated with 3 brokers, 1 write and 1 decision, however messages are delayed, lost, \
         duplicated or reordered (unlike the defaults: leases 0). Tested ",
        "reached with 3 brokers: a message with a stale controller epoch arrives; a message from an earlier epoch \
         arrives; two nodes lead at once",
        "a restarted node leads; a restarted node joins the ISR; a node truncates its log after two elections Note A decision",
        "LEFT OUT: progress (recovery, load, failover); clocks; any read; any process crash;",
        "NOT TESTED: linearizable-read-below-hw",
    ];
    assert!(
        text.starts_with("exhausted: clean") && lines.iter().all(|it| text.contains(it)),
        "{text}"
    );
}

/// The boxes must begin again after a false alarm.
#[test]
fn boxes_prove_two_elections_on_three_brokers() {
    let json = run(&format!("{EXPLORE} --operations write=1,decision=2,weak=0 --json"), 0).json();
    let rung = &json["rungs"][0];
    let [boxes, states] = ["boxes", "states"].map(|it| rung[it].as_u64().unwrap());
    assert!(boxes > 0 && states < 400_000, "{rung}");
    let truncation = "a node truncates its log after two elections".into();
    assert!(rung["reached"].as_array().unwrap().contains(&truncation), "{rung}");
}

#[test]
fn the_first_rung_fails_without_a_rule() {
    let folder = Folder::new();
    let text = folder
        .run(&format!("{EXPLORE} {FIRST_RUNG} --without match-answers --html pages"), 1)
        .text();
    assert!(text.contains("PREVENTED BY match-answers"), "{text}");
    assert!(folder.read("pages/explore.html").contains("3 brokers, 1 write and 1 decision"));
    assert!(folder.run("replay findings", 0).text().contains("VIOLATED"));
    folder.run("replay --regression findings", 0);
    let rung = sized(
        "--operations write=1,read=1 --without read-below-hw".into(),
        format!("{FIRST_RUNG} --without match-answers"),
    );
    let json = run(&format!("{EXPLORE} {rung} --json"), 1).json();
    assert_eq!([&json["left_out"], &json["not_tested"]], [&serde_json::json!([]); 2]);
}

/// The leader of a proof chooses its proposals.
#[test]
fn a_counterexample_is_a_run_of_the_given_model() {
    let folder = Folder::new();
    let line = format!("{EXPLORE} {FIRST_RUNG} --without refuse-below-min-insync --json");
    let json = folder.run(&line, 1).json();
    let scenario = json["counterexample"]["scenario"].to_string();
    assert!(scenario.contains(r#""lag""#), "{scenario}");
    assert!(!json.to_string().replace('-', "_").contains("any_pace"), "{json}");
}

/// A leader that took any joiner for keeping pace would violate an invariant within these bounds. A real one does not.
#[test]
fn a_proof_keeps_the_targets_where_safety_rests_on_them() {
    let chooses_in_proofs = |model: Nodes<Broker>| {
        let mut config = model.config().clone();
        Broker::for_proofs(&mut config);
        Broker::chooses_in(&config)
    };
    assert!(chooses_in_proofs(model()));
    let rule = model().rules().into_iter().find(|it| it.name() == "join-with-inherited").unwrap();
    assert!(!chooses_in_proofs(rule.taken_from(&model())));
    let options = format!(
        "--without join-with-inherited --operations write=1,decision={},weak=0",
        sized(1, 3)
    );
    let text = run(&format!("{EXPLORE} {options}"), 0).words();
    assert!(
        text.contains("(unlike the defaults: leases 0, without join-with-inherited)"),
        "{text}"
    );
}

#[test]
fn a_ladder_is_the_same_on_any_number_of_threads() {
    let [one, many] = [1, 5].map(|threads| {
        let line = format!("{EXPLORE} --without keep-proposal --for 9h --max-states 50000 --json --threads {threads}");
        let mut json = run(&line, 1).json();
        json["timing"].take();
        json
    });
    assert_eq!(one, many);
    assert_eq!(one["rungs"][0]["options"], format!("{FIRST_RUNG},weak=0"));
    assert_eq!(one["counterexample"]["scenario"]["parameters"]["nodes"], 2);
}

#[test]
fn all_rungs_keep_the_given_parameters() {
    for (options, expected) in
        [("--nodes 3", 1), ("--min-insync 3", 1), ("--min-insync 2", 2), ("", 3)]
    {
        let json = run(&format!("{EXPLORE} {options} --max-states 10 --json"), 3).json();
        assert_eq!(json["rungs"].as_array().unwrap().len(), expected, "{options}");
    }
}

#[test]
fn a_rung_that_is_cut_short_proves_nothing() {
    for (limit, reason) in
        [("--max-states 100", "too many states"), ("--memory 1KiB", "out of memory")]
    {
        let text = run(&format!("{EXPLORE} {FIRST_RUNG} {limit}"), 3).text();
        let line = format!("NOT PROVED: 3 brokers, 1 write and 1 decision (cut short: {reason})");
        assert!(text.contains(&line) && !text.contains("No invariant"), "{text}");
    }
}

#[test]
fn an_endless_rung_is_named_and_the_ladder_goes_on() {
    let [one, many] = [1, 3].map(|threads| {
        let options = "--nodes 2 --without match-answers --max-states 10000 --json";
        let mut json = run(&format!("{EXPLORE} {options} --threads {threads}"), 1).json();
        json["timing"].take();
        json
    });
    assert_eq!(one, many);
    let growth = one["rungs"][0]["growth"].as_str().unwrap();
    assert!(growth.contains("keeps changing `replica.log.records`"), "{growth}");
    assert_eq!(one["proved"], serde_json::json!([]));
}

#[test]
fn the_sentence_claims_only_the_checked_invariants() {
    let line = |names| format!("{EXPLORE} {FIRST_RUNG} --nodes 2 --invariant {names}");
    assert!(
        run(&line("hw-monotonicity"), 0).text().contains("\nhw-monotonicity holds with 2 brokers")
    );
    assert!(run(&line("none"), 3).text().starts_with("undecided: no invariant was checked"));
}

#[test]
fn the_sentence_names_each_unusual_setting() {
    let line = format!(
        "{EXPLORE} {FIRST_RUNG},weak=0 --nodes 2 --min-insync 1 --retention 0 --without allow-for-drift --json"
    );
    let json = run(&line, 0).json();
    let sentence = "No invariant is violated with 2 brokers, 1 write, 1 decision and 0 weak requests, however messages \
        are delayed, lost, duplicated or reordered (unlike the defaults: min-insync 1, retention 0, leases 0, without \
        allow-for-drift).";
    assert_eq!(json["proved"][0], sentence);
    let has =
        |list: &serde_json::Value, item: &str| list.as_array().unwrap().contains(&item.into());
    assert!(has(&json["rungs"][0]["reached"], "a node catches up by a snapshot"));
    assert!(has(&json["never_reached"], "a restarted node leads"));
    assert!(
        has(&json["left_out"], "any weak request") && has(&json["not_tested"], "leader-writes")
    );
}

#[test]
fn weak_requests_have_a_bound_of_their_own() {
    let [none, one, both, free] = [",weak=0", ",weak=1", ",weak=2", ""].map(|weak| {
        let json = run(&format!("{EXPLORE} --nodes 2 --operations write=2{weak} --json"), 0).json();
        assert_eq!(json["rungs"][0]["boxes"], 0, "the exact search proves such a small rung");
        json["rungs"][0]["states"].as_u64().unwrap()
    });
    assert!(none < one && one < both && one < free, "{none} {one} {both} {free}");
}

#[test]
fn a_write_that_all_brokers_lose_is_found_or_named() {
    let (folder, lossy) =
        (Folder::new(), "--nodes 2 --excess-losses 1 --operations write=1,lose_disk=2");
    let text = folder.run(&format!("{EXPLORE} {lossy},decision=2"), 1).text();
    assert!(text.contains("\nviolated: acked-durability"), "{text}");
    assert!(folder.run("replay findings", 0).text().contains("VIOLATED acked-durability"));
    let plain = format!("explore --model isr:distributed {lossy},deliver=3");
    folder.run(&plain, 1);
    let text = folder.run(&format!("{plain} --no-second-phase"), 0).words();
    let gap = text.split("LEFT OUT: ").find(|it| it.starts_with("recovery")).expect(&text);
    assert!(gap.contains("acked-on-no-node") && gap.contains("omit `--no-second-phase`"), "{text}");
}

#[test]
fn what_cannot_apply_is_refused_with_its_reason() {
    for (options, reason) in [
        ("--faults drop,crash", "does not claim to survive duplicate,reorder"),
        ("--leases 1", "nodes with clocks"),
        ("--copies 3", "any number of copies"),
        ("--stress load", "it acts after recovery"),
        ("--invariant recovery", "does not check recovery"),
        ("--symmetry", "cannot be used with"),
        ("--operations deliver=8", "deliver has no bound"),
        ("--operations write=1,drop=0", "drop has no bound"),
        ("--operations write", "give a number"),
        ("--operations corruption=1", "not among the faults"),
        ("--min-insync 1 --operations lose_disk=1", "no node of this cluster may lose data"),
        ("--operations decisions=1", "unknown operation"),
        ("--operations=", "nothing is offered"),
    ] {
        let errors = run(&format!("{EXPLORE} {options}"), 2).errors();
        assert!(errors.contains(reason), "{options}: {errors}");
    }
    assert!(run("explore --any-network", 2).errors().contains("isr is one state machine"));
}
