use super::*;
use crate::testing::{Partition, Run, entry, node};
use crate::{NodeSet, Offset};

const PACKET: Packet = packet(0, 0, 1);

/// A packet to the third node.
const fn packet(source: usize, source_leader: usize, epoch: u32) -> Packet {
    Packet {
        source: NodeId::new(source),
        receiver: NodeId::new(2),
        source_leader: NodeId::new(source_leader),
        leader_epoch: LeaderEpoch(epoch),
    }
}

/// A run in which the second node is the leader, in epoch 2.
fn in_epoch_two() -> Run {
    let mut partition = Partition::with_log(&[entry(1, 0, 0), entry(1, 0, 1)], 1);
    partition.elect(1);
    Run::new(InvariantId::StaleEpochRejection, partition)
}

fn handled(packet: Packet, change: impl FnOnce(&mut Partition)) -> Run {
    let mut run = in_epoch_two();
    run.tell(Event::PacketArrived(packet));
    change(&mut run.partition);
    run.tell(Event::PacketHandled(packet));
    run
}

#[test]
fn a_packet_of_another_epoch_must_change_nothing() {
    let words =
        "node-3 let a packet of leader epoch 1 from node-1 change it, though the leader epoch is 2";
    let changes: [fn(&mut Partition); 6] = [
        |partition| partition.append(2, entry(1, 0, 2)),
        |partition| partition.modify(|partition| partition.replicas[2].log[1] = entry(2, 0, 1)),
        |partition| partition.modify(|partition| partition.replicas[2].applied = Offset(2)),
        |partition| partition.fsync(2),
        |partition| partition.modify(|partition| partition.replicas[2].data.clear()),
        |partition| partition.modify(|partition| partition.replicas[2].committed_data.clear()),
    ];
    for change in changes {
        handled(PACKET, change).assert_violated("stale-epoch-obeyed", words);
    }
    handled(packet(1, 1, 3), changes[0]).assert_violated(
        "stale-epoch-obeyed",
        "node-3 let a packet of leader epoch 3 from node-2 change it, though the leader epoch is 2",
    );
}

#[test]
fn a_packet_from_another_leader_must_change_nothing() {
    let change = |partition: &mut Partition| partition.append(2, entry(2, 0, 2));
    handled(packet(0, 1, 2), change).assert_violated(
        "foreign-leader-obeyed",
        "node-3 let a packet from node-1 in the name of node-2 change it, though both had to be the leader of epoch 2",
    );
    handled(packet(1, 0, 2), change).assert_violated(
        "foreign-leader-obeyed",
        "node-3 let a packet from node-2 in the name of node-1 change it, though both had to be the leader of epoch 2",
    );
}

#[test]
fn a_rejected_packet_counts_as_a_test() {
    let run = handled(PACKET, |partition| partition.append(1, entry(2, 0, 2)));
    run.assert_holds();
    assert_eq!(run.tested(), 1);
}

#[test]
fn authorized_packets_are_not_tested() {
    handled(packet(1, 1, 2), |partition| partition.append(2, entry(2, 0, 2))).assert_untested();
}

#[test]
fn each_packet_is_judged_by_its_own_effect() {
    let mut run = in_epoch_two();
    let good = packet(1, 1, 2);
    run.tell(Event::PacketArrived(PACKET));
    run.tell(Event::PacketArrived(good));
    run.partition.append(2, entry(2, 0, 2));
    run.tell(Event::PacketHandled(good));
    run.assert_untested();
    run.tell(Event::PacketArrived(PACKET));
    run.tell(Event::PacketHandled(good));
    run.assert_untested();
}

#[test]
fn without_a_leader_every_packet_is_foreign() {
    let mut run = in_epoch_two();
    run.partition.modify(|partition| partition.leader = None);
    run.tell(Event::PacketArrived(packet(1, 1, 2)));
    run.partition.append(node(2).index(), entry(2, 0, 2));
    run.tell(Event::PacketHandled(packet(1, 1, 2)));
    run.assert_violated(
        "foreign-leader-obeyed",
        "node-3 let a packet from node-2 in the name of node-2 change it, though both had to be the leader of epoch 2",
    );
}

#[test]
fn only_an_earlier_epoch_is_stale() {
    assert_eq!(
        [1, 2, 3].map(|it| is_stale(packet(0, 0, it), LeaderEpoch(2))),
        [true, false, false]
    );
}

#[test]
fn sender_and_named_leader_must_both_be_the_leader() {
    let packets = [PACKET, packet(1, 0, 1), packet(0, 1, 1), packet(1, 1, 1)];
    assert_eq!(packets.map(|it| is_from(it, Some(node(0)))), [true, false, false, false]);
    assert!(!is_from(PACKET, None));
}

#[test]
fn each_change_of_a_receiver_is_an_effect() {
    let before = Receiver::default();
    assert!(!has_effect(before, before));
    for after in [
        Receiver { epoch: LeaderEpoch(1), ..before },
        Receiver { leader: Some(node(0)), ..before },
        Receiver { isr: NodeSet::first(1), ..before },
        Receiver { high_watermark: Offset(1), ..before },
        Receiver { log: 1, ..before },
    ] {
        assert!(has_effect(before, after), "{after:?}");
    }
}
