//! Damage in committed, flushed data is never clean.

use crate::cluster::{CONTROLLER_LOG, Cluster, log};
use crate::metadata::{self, Partition, TOPIC};
use crate::records::{Header, batch, record};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_data_folders::Kind;

/// A segment: its first offset and its batches.
type Segment = (i64, Vec<Vec<u8>>);

/// A random log whose keys repeat, as if it could be compacted; its epoch file; and its end.
fn healthy(dice: &mut Dice) -> (Vec<Segment>, String, i64) {
    let (mut segments, mut epochs, mut end) = (Vec::new(), vec!["0 0\n".to_owned()], 0);
    for _ in 0..dice.within(&(2..=4)) {
        let (base, mut batches) = (end, Vec::new());
        for _ in 0..dice.within(&(1..=3)) {
            if end > 0 && dice.chance(1, 4) {
                epochs.push(format!("{} {end}\n", epochs.len()));
            }
            let number = i64::from(dice.within(&(1..=3)));
            let records =
                (0..number).map(|at| record(at, Some(dice.pick(&[b"a", b"b"])), Some(b"v")));
            let records = records.collect::<Vec<_>>().concat();
            batches.push(Header::new(end, epochs.len() as i32 - 1, number as i32).with(&records));
            end += number;
        }
        segments.push((base, batches));
    }
    (segments, format!("0\n{}\n{}", epochs.len(), epochs.concat()), end)
}

/// Damages a log, and says how.
fn damage(segments: &mut Vec<Segment>, dice: &mut Dice) -> String {
    let at = dice.below(segments.len() as u32) as usize;
    let batches = &mut segments[at].1;
    let place = dice.below(batches.len() as u32) as usize;
    let byte = dice.below(batches[place].len() as u32) as usize;
    let how = match dice.below(6) {
        // Without its first segment, a log looks as after retention.
        0 if at > 0 => {
            segments.remove(at);
            "segment removed"
        }
        1 => {
            batches.remove(place);
            "batch removed"
        }
        2 => {
            batches.truncate(place + 1);
            batches[place].truncate(byte);
            "file cut"
        }
        _ => {
            batches[place][byte] ^= 1 << dice.below(8);
            "bit flipped"
        }
    };
    format!("{how}: segment {at}, batch {place}, byte {byte}")
}

#[test]
fn random_damage_after_a_clean_shutdown_is_never_clean() {
    for seed in seeds(sized(150, 600)) {
        let mut dice = Dice::new(seed, 0);
        let (whole, epochs, end) = healthy(&mut dice);
        let brokers = dice.within(&(2..=3));
        let write = |log_of: &dyn Fn(u32) -> Vec<Segment>| {
            let cluster = Cluster::without_topics(brokers);
            for broker in 1..=brokers {
                for (base, batches) in log_of(broker) {
                    cluster.write_log_from(base, broker, "orders-0", &batches);
                }
                cluster.write(broker, "orders-0/leader-epoch-checkpoint", &epochs);
                cluster.write(broker, ".kafka_cleanshutdown", "");
                cluster.commit(broker, end);
            }
            cluster
        };
        if seed % 10 == 0 {
            assert_eq!(write(&|_| whole.clone()).result(), ("clean", vec![]), "seed {seed}");
        }
        let mut damaged = whole.clone();
        let how = damage(&mut damaged, &mut dice);
        // Broker 0 stands for all: followers copy what a leader has.
        let victim = dice.below(brokers + 1);
        let log_of = |broker| if [0, broker].contains(&victim) { &damaged } else { &whole };
        let report = write(&|broker| log_of(broker).clone()).report();
        let (verdict, text) = (report.verdict(), report.to_text(true));
        assert!(matches!(verdict, "violated" | "undecided"), "seed {seed}, {how}:\n{text}");
    }
}

#[test]
fn a_damaged_end_is_repaired_only_above_the_recovery_point() {
    let cluster = Cluster::new(2);
    let mut bytes = log().concat();
    bytes.pop();
    cluster.write_log(1, "orders-0", &[bytes]);
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 4\n");
    assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark, Kind::DamagedEnd]));
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 6\n");
    assert_eq!(cluster.result(), ("violated", vec![Kind::Checksum]));
}

#[test]
fn offsets_that_all_replicas_skip_are_lost_unless_one_was_compacted() {
    let cluster = Cluster::new(2);
    for broker in 1..=2 {
        cluster.write_log(broker, "orders-0", &log()[..2]);
        cluster.write_log_from(6, broker, "orders-0", &[]);
    }
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedKept]));
    assert!(cluster.report().to_text(false).contains("node 1 skips offsets 3 to 5"));
    cluster.write(2, "cleaner-offset-checkpoint", "0\n1\norders 0 6\n");
    assert_eq!(cluster.result(), ("clean", vec![]));
}

#[test]
fn zeroed_checkpoints_are_named_and_the_logs_are_compared() {
    for file in ["replication-offset-checkpoint", "orders-0/leader-epoch-checkpoint"] {
        let cluster = Cluster::new(2);
        cluster.write(2, file, [0; 15]);
        assert_eq!(cluster.result(), ("clean", vec![Kind::DamagedEnd]));
        assert!(cluster.report().to_text(false).contains(file));
        cluster.write_log(2, "orders-0", &[batch(0, 0, 2, b"other")]);
        assert_eq!(cluster.result().0, "violated");
    }
}

#[test]
fn damaged_metadata_may_hide_an_election() {
    let cluster = Cluster::new(2);
    let partition = Partition { leader_epoch: 2, ..Partition::new(1, &[1, 2]) };
    let mut log = metadata::log(&[metadata::topic(TOPIC), partition.value(), partition.value()]);
    log[1][70] ^= 1;
    cluster.write_log(1, CONTROLLER_LOG, &log);
    assert_eq!(cluster.result().0, "undecided");
}

#[test]
fn a_time_after_the_year_9999_is_shown_as_a_number() {
    let cluster = Cluster::new(2);
    let partition = Partition { leader_epoch: 2, ..Partition::new(1, &[1, 2]) };
    let late = Header { time_ms: i64::MAX, ..Header::new(1, 1, 1) };
    let mut log = metadata::log(&[metadata::topic(TOPIC)]);
    log.push(late.with(&record(0, None, Some(&partition.value()))));
    cluster.write_log(1, CONTROLLER_LOG, &log);
    assert!(cluster.report().to_text(true).contains(&i64::MAX.to_string()));
}

#[test]
fn a_tail_that_was_lost_before_a_clean_shutdown_is_a_note() {
    let cluster = Cluster::new(2);
    cluster.write_log(1, "orders-0", &log()[..3]);
    cluster.write(1, ".kafka_cleanshutdown", "");
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 4\n");
    assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark]));
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 6\n");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}
