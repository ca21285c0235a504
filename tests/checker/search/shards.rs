//! Merged shards have the same result as one search, on any number of threads.

use crate::support::command::command as highwater;
use highwater_base::test_size::sized;
use predicates::str::contains;
use serde_json::Value;
use std::path::Path;

/// A complete search, as JSON without its timing.
fn keep_going(folder: &Path, arguments: &[&str]) -> Value {
    let output = highwater()
        .current_dir(folder)
        .args(["search", "--keep-going", "--sequences", sized("2000", "20000"), "--json"])
        .args(arguments)
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

fn without_timing(mut json: Value) -> String {
    json.as_object_mut().unwrap().remove("timing").unwrap();
    json.to_string()
}

#[test]
fn merged_shards_equal_one_search() {
    let folder = tempfile::tempdir().unwrap();
    let whole = without_timing(keep_going(folder.path(), &["--threads", "1"]));
    assert_eq!(whole, without_timing(keep_going(folder.path(), &["--threads", "2"])));

    let files = ["1/3", "2/3", "3/3"].map(|shard| {
        let file = folder.path().join(shard.replace('/', "-") + ".json");
        std::fs::write(&file, keep_going(folder.path(), &["--shard", shard]).to_string()).unwrap();
        file
    });
    let mut merge = highwater();
    merge.args(["report", "merge", "--json"]).args(files.iter().rev());
    let output = merge.assert().code(1).get_output().stdout.clone();
    let merged: Value = serde_json::from_slice(&output).unwrap();
    assert_eq!(whole, without_timing(merged));

    let twice = highwater().args(["report", "merge"]).args([&files[0], &files[0]]).assert().code(2);
    let name = |file: &Path| file.display().to_string();
    let first = name(&files[0]);
    twice.stderr(contains(format!(
        "{first}: sequences 0 to {} are in {first} too",
        sized(666, 6666)
    )));
    let other = folder.path().join("other.json");
    std::fs::write(&other, keep_going(folder.path(), &["--seed", "9"]).to_string()).unwrap();
    let mixed = highwater().args(["report", "merge"]).args([&files[0], &other]).assert().code(2);
    mixed.stderr(contains(format!(
        "{}: not a shard of the same search as {first}: its seed is 9, not 0",
        name(&other)
    )));
}

#[test]
fn shards_stop_where_a_single_search_would() {
    let folder = tempfile::tempdir().unwrap();
    let search = |arguments: &[&str]| {
        let fixed =
            ["search", "--invariant", "client-linearizability", "--sequences", "30000", "--json"];
        let output = highwater().current_dir(&folder).args(fixed).args(arguments).output().unwrap();
        serde_json::from_slice::<Value>(&output.stdout).unwrap()
    };
    let whole = search(&[]);
    assert_eq!(whole["stopped"], true);
    let files = ["1/4", "2/4", "3/4", "4/4"].map(|shard| {
        let file = folder.path().join(shard.replace('/', "-") + ".json");
        std::fs::write(&file, search(&["--shard", shard]).to_string()).unwrap();
        file
    });
    let mut merge = highwater();
    merge.args(["report", "merge", "--json"]).args(&files);
    let output = merge.assert().code(1).get_output().stdout.clone();
    let merged = serde_json::from_slice::<Value>(&output).unwrap();
    assert_eq!(without_timing(whole), without_timing(merged));
}

#[test]
fn incomplete_or_damaged_shards_are_not_merged() {
    let folder = tempfile::tempdir().unwrap();
    let shard = |number: u32| {
        let file = folder.path().join(format!("{number}.json"));
        let json = keep_going(folder.path(), &["--shard", &format!("{number}/3")]);
        std::fs::write(&file, json.to_string()).unwrap();
        file
    };
    let (one, three) = (shard(1), shard(3));
    let gap = highwater().args(["report", "merge"]).args([&one, &three]).assert().code(2);
    gap.stderr(contains(format!(
        "{}: sequences {}, between those of {} and of this file, are in no shard",
        three.display(),
        sized("666 to 1333", "6666 to 13333"),
        one.display()
    )));
    highwater().args(["report", "merge"]).arg(&one).assert().code(1).stderr(contains("incomplete"));
    let sound: Value = serde_json::from_slice(&std::fs::read(&one).unwrap()).unwrap();
    let of_releases = [(&one, "80 ticks"), (&shard(2), "96 ticks")].map(|(file, bound)| {
        let mut json: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
        json["coverage"]["not_applicable"] = serde_json::json!({"tighter bounds": bound});
        let file = file.with_extension("edited");
        std::fs::write(&file, json.to_string()).unwrap();
        file
    });
    let mixed = highwater().args(["report", "merge"]).args(of_releases).assert().code(2);
    mixed.stderr(contains("probably of different releases; run all shards with the same"));
    let refused = |damage: &dyn Fn(&mut Value), place: &str| {
        let mut damaged = sound.clone();
        damage(&mut damaged);
        let file = folder.path().join("damaged.json");
        std::fs::write(&file, damaged.to_string()).unwrap();
        let merge = highwater().args(["report", "merge"]).arg(&file).assert().code(2).stdout("");
        merge.stderr(contains(format!("{}: at {place}: ", file.display())));
    };
    refused(&|json| json["sequences"] = u64::MAX.into(), "sequences");
    refused(&|json| json["ranges"][0][0] = 6667.into(), "ranges[0]");
    // Damage in a field that a verdict or a file depends on is never ignored.
    refused(
        &|json| json["groups"][0]["candidates"][0]["scenario"]["operations"] = "none".into(),
        "groups[0].candidates[0].scenario",
    );
    refused(&|json| json["groups"][1]["invariant"] = "no-such".into(), "groups[1].invariant");
    refused(&|json| json["groups"][1]["phase"] = "no-such".into(), "groups[1].phase");
    let tested = "coverage.invariants.acked-durability.tested";
    refused(
        &|json| json["coverage"]["invariants"]["acked-durability"]["tested"] = "9".into(),
        tested,
    );
    refused(&|json| json["coverage"]["invariants"] = Value::Null, "coverage.invariants");
    refused(
        &|json| {
            json["coverage"]["operations"]["write"].as_object_mut().unwrap().remove("applied");
        },
        "coverage.operations.write.applied",
    );
}
