//! `play` finds a record that a replicated log of real processes loses. Tests start in the order of their names: this
//! one is early, because it takes longest and mostly waits.

use crate::support::command::limited;
use crate::support::play::{json, ops, play_log};
use highwater_base::test_size::sized;
use tempfile::TempDir;

#[test]
fn a_lost_record_is_found_shrunk_and_reproduced() {
    let folder = TempDir::new().unwrap();
    // The first run of seed 1 loses a record.
    let options = format!("--nodes 2 --runs 60 --seed {}", sized(1, 0));
    let (found, exit) = play_log(&folder, &options, &[]);
    let played = &found["violation"];
    assert_eq!((exit, &found["verdict"]), (1, &"violated".into()), "{found:#}");
    assert!(played["reason"].as_str().unwrap().ends_with(" and 2, and is gone"), "{found:#}");
    // One node has the record, and the other leads without it.
    assert_eq!(ops(played), ["write", "kill", "lose-power"], "{found:#}");
    let again = folder.path().join("findings/play-1/again.sh");
    let mut sh = limited("sh");
    sh.arg(again);
    let (again, exit) = json(sh, &folder, &["--json"]);
    assert_eq!((exit, &again["verdict"]), (1, &"violated".into()), "{again:#}");
}
