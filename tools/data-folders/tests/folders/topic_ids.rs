//! Topics that were deleted and created again while a broker was down. This broker still has the old topic.

use crate::cluster::{CONTROLLER_LOG, Cluster, log};
use crate::metadata::{self, Partition, TOPIC};
use crate::records::batch;
use highwater_data_folders::Kind;

fn tell_id(cluster: &Cluster, broker: u32, id: &str) {
    let text = format!("version: 0\ntopic_id: {id}");
    cluster.write(broker, "orders-0/partition.metadata", text);
}

#[test]
fn the_old_topic_is_a_note_and_the_new_one_is_compared() {
    let cluster = Cluster::new(3);
    tell_id(&cluster, 1, "old");
    cluster.write_log(1, "orders-0", &[batch(0, 0, 9, b"another")]);
    tell_id(&cluster, 2, "new");
    tell_id(&cluster, 3, "new");
    assert_eq!(cluster.result(), ("clean", vec![Kind::TopicId]));
    assert_eq!(cluster.report().partitions.values().next().unwrap().agreed, 4);
    cluster.write_log(3, "orders-0", &[batch(0, 0, 6, b"x")]);
    assert_eq!(cluster.found(), [Kind::CommittedBatches, Kind::TopicId]);
}

#[test]
fn deleted_topics_are_ignored() {
    let cluster = Cluster::new(3);
    // Files contain the ids of the controller's log in base 64.
    let old = "CQkJCQkJCQkJCQkJCQkJCQ";
    tell_id(&cluster, 1, old);
    tell_id(&cluster, 2, old);
    tell_id(&cluster, 3, "BwcHBwcHBwcHBwcHBwcHBw");
    cluster.write_log(1, "orders-0", &log()[..2]);
    cluster.commit(1, 3);
    cluster.commit(2, 2);
    cluster.write_log(2, "orders-0", &[batch(0, 9, 2, b"xy")]);
    cluster.write(2, "orders-0/leader-epoch-checkpoint", "");
    let first = Partition { topic: [9; 16], leader_epoch: 9, ..Partition::new(1, &[1, 2, 3]) };
    let second = Partition { leader_epoch: 2, ..Partition::new(1, &[1, 2, 3]) };
    let values = [
        metadata::topic([9; 16]),
        first.value(),
        metadata::topic_removed([9; 16]),
        metadata::topic(TOPIC),
        second.value(),
    ];
    cluster.write_log(3, CONTROLLER_LOG, &metadata::log(&values));
    let report = cluster.report();
    assert_eq!(cluster.found(), [Kind::TopicId], "{}", report.to_text(false));
    let text = report.to_text(false);
    assert!(text.contains("CQkJCQkJCQkJCQkJCQkJCQ, which was deleted"), "{text}");
}
