//! Every committed record is in two replicas, lost, or not checked for a reason.

use crate::cluster::{Cluster, log};
use crate::records::batch;

#[track_caller]
fn expect(cluster: &Cluster, numbers: &str) {
    let text = cluster.report().to_text(false);
    assert!(text.contains(&format!("\ncommitted records: {numbers}\n")), "{text}");
}

#[test]
fn records_that_one_replica_has_are_not_checked() {
    expect(&Cluster::new(3), "6 seen again, 0 lost, 0 not checked");
    expect(
        &Cluster::new(1),
        "0 seen again, 0 lost, 6 not checked (only one replica here has them)",
    );
    let cluster = Cluster::new(2);
    cluster.write_log(2, "orders-0", &log()[..3]);
    expect(&cluster, "4 seen again, 0 lost, 2 not checked (only one replica here has them)");
}

#[test]
fn an_end_that_all_replicas_lack_is_lost() {
    let (two, one) = (Cluster::new(2), Cluster::new(1));
    for (cluster, broker) in [(&two, 1), (&two, 2), (&one, 1)] {
        cluster.write_log(broker, "orders-0", &log()[..2]);
    }
    expect(&two, "3 seen again, 3 lost, 0 not checked");
    let why = "3: they are in none of these folders; 3: only one replica here has them";
    expect(&one, &format!("0 seen again, 0 lost, 6 not checked ({why})"));
    assert_eq!(two.report().to_json()["records"]["lost"], 3);
}

#[test]
fn a_segment_that_all_replicas_lack_is_lost() {
    let cluster = Cluster::new(2);
    for broker in 1..=2 {
        cluster.write_log(broker, "orders-0", &log()[..1]);
        cluster.write_log_from(4, broker, "orders-0", &log()[3..]);
    }
    expect(&cluster, "4 seen again, 2 lost, 0 not checked");
}

#[test]
fn records_that_a_later_leader_replaced_are_lost() {
    let cluster = Cluster::new(2);
    cluster.write(2, "orders-0/leader-epoch-checkpoint", "0\n2\n0 0\n3 3\n");
    cluster.write_log(2, "orders-0", &[&log()[..2], &[batch(3, 3, 1, b"x")]].concat());
    cluster.commit(2, 4);
    expect(&cluster, "3 seen again, 3 lost, 0 not checked");
}

#[test]
fn names_of_topics_stay_text() {
    let cluster = Cluster::without_topics(2);
    let partition = "a\u{1b}[2J\nclean-0";
    cluster.write_log(1, partition, &[batch(0, 0, 1, b"a")]);
    cluster.write_log(2, partition, &[batch(0, 0, 1, b"b")]);
    let text = cluster.report().to_text(true);
    assert!(text.contains("VIOLATED") && text.contains(r"a\u{1b}[2J\nclean-0"), "{text}");
    assert!(!text.contains('\u{1b}') && !text.contains("\nclean"), "{text}");
}
