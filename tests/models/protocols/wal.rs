//! Log shipping: the published variant behaves as the reference simulator does.

use crate::support::golden::{assert_all_pass, conformance, reference};
use highwater::cluster::{Cluster, Served};
use highwater::invariants::{AckLevel, KeyId, NodeId, Offset, ReadLevel};
use highwater::model::{Model, Outcome};
use highwater::wal::{WalCluster, WalConfiguration, WalModel};
use highwater_others::wal::{GoldenWal, WalAck, WalAnswer, WalOperation, WalSyncMode, WalWritten};
use highwater_ticks::golden::GoldenFile;
use std::io::Write;

#[test]
fn all_150_golden_runs_pass() {
    assert_all_pass::<GoldenWal>("wal", 150);
}

#[test]
fn a_run_that_differs_fails() {
    let golden = GoldenFile::read(&reference("wal")).unwrap();
    let (_, line) = golden.lines().next().unwrap();
    for (from, to, field) in [
        ("\"durable_lsn\":0", "\"durable_lsn\":1", "durable_lsn"),
        ("\"flush_acks\":[]", "\"flush_acks\":[\"node-2\"]", "details.flush_acks[0] (missing)"),
        ("all synchronous", "most synchronous", "outcome.message"),
    ] {
        assert!(line.contains(from), "{from}");
        let mut file = tempfile::NamedTempFile::new().unwrap();
        writeln!(file, "{}", line.replacen(from, to, 1)).unwrap();
        let difference = conformance::<GoldenWal>(file.path()).first_difference.unwrap().difference;
        assert!(difference.field.ends_with(field), "{difference}");
    }
}

fn cluster(standbys: &[&str], synchronous: &[&str], retention: u64, delay: u64) -> WalCluster {
    let names = |names: &[&str]| names.iter().map(|&name| name.to_owned()).collect();
    let configuration = WalConfiguration {
        standbys: names(standbys),
        synchronous_standbys: names(synchronous),
        wal_retention_records: retention,
        replication_delay_ticks: delay,
        ..WalConfiguration::default()
    };
    WalCluster::new(&configuration).unwrap()
}

fn read(cluster: &mut WalCluster, key: &str, level: ReadLevel, node: Option<&str>) -> String {
    match cluster.read(key.as_bytes(), level, node) {
        Ok(Served { value: Some(value), .. }) => String::from_utf8(value).unwrap(),
        Ok(Served { value: None, .. }) => "nothing".into(),
        Err(fault) => format!("{:?}", fault.kind),
    }
}

/// The reference simulator's experiments for log shipping, with their results.
#[test]
fn an_isolated_standby_does_not_block_writes() {
    let mut it = cluster(&["slow", "fast"], &[], 8, 1);
    it.isolate("slow").unwrap();
    assert!(it.write(b"k", b"v", AckLevel::Leader).unwrap().accepted);
    it.settle().unwrap();
    assert_eq!(read(&mut it, "k", ReadLevel::Local, Some("slow")), "nothing");
    assert_eq!(read(&mut it, "k", ReadLevel::Local, Some("fast")), "v");
}

#[test]
fn a_standby_catches_up_within_the_window() {
    for (retention, writes, mode) in [(3, 2, WalSyncMode::Incremental), (2, 3, WalSyncMode::Full)] {
        let mut it = cluster(&["r"], &[], retention, 1);
        it.crash("r", false).unwrap();
        for write in 0..writes {
            let (key, value) = (format!("k{write}"), write.to_string());
            it.write(key.as_bytes(), value.as_bytes(), AckLevel::Leader).unwrap();
        }
        it.restart("r").unwrap();
        it.settle().unwrap();
        assert_eq!(it.group().node(NodeId::new(1)).sync_mode(), mode);
        assert_eq!(read(&mut it, "k1", ReadLevel::Local, Some("r")), "1");
    }
}

#[test]
fn standbys_have_stale_reads() {
    let mut it = cluster(&["s1", "s2"], &[], 8, 2);
    it.write(b"k", b"v", AckLevel::Leader).unwrap();
    let levels = [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable];
    let told = levels.map(|level| read(&mut it, "k", level, Some("s1")));
    assert_eq!(told, ["nothing", "v", "Unsupported"]);
}

#[test]
fn an_isolated_primary_has_stale_reads() {
    let mut it = cluster(&["s1", "s2"], &[], 8, 1);
    it.write(b"state", b"before", AckLevel::Leader).unwrap();
    it.settle().unwrap();
    it.isolate("primary").unwrap();
    assert_eq!(it.fail_over("s1").unwrap(), "s1");
    it.write(b"state", b"after", AckLevel::Leader).unwrap();
    it.settle().unwrap();
    assert_eq!(read(&mut it, "state", ReadLevel::Local, Some("primary")), "before");
    assert_eq!(read(&mut it, "state", ReadLevel::Leader, None), "after");
}

/// No golden run has an acknowledgement that arrives after its record was removed.
#[test]
fn a_flush_acknowledgement_counts_only_in_its_own_timeline() {
    let ([first, second, third], key) = ([0, 1, 2].map(NodeId::new), KeyId(0));
    let model = WalModel::default();
    let mut state = model.start(0).unwrap();
    let mut apply = |operation| match model.apply(&mut state, &operation) {
        Outcome::Applied(answer) => answer,
        other => panic!("{operation:?}: {other:?}"),
    };
    apply(WalOperation::Write { key, ack: WalAck::Leader });
    apply(WalOperation::DropMessage { nth: 1 });
    apply(WalOperation::Tick);
    // The synchronous standby's acknowledgement of LSN 1 will be late.
    apply(WalOperation::DelayMessage { nth: 0, ticks: 3 });
    apply(WalOperation::Promote { node: third });
    apply(WalOperation::Tick);
    apply(WalOperation::Promote { node: first });
    apply(WalOperation::CutLink { node: first, peer: second });
    let answer = apply(WalOperation::Write { key, ack: WalAck::Quorum });
    assert_eq!(answer, WalAnswer::Written(WalWritten { lsn: Offset(1), accepted: false }));
}
