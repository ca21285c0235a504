package org.apache.kafka.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;

import org.apache.kafka.common.message.AlterPartitionRequestData;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The partition epoch and the broker epochs that a message carries, or that a node knows. */
final class Epochs {
    private Integer partition;
    private final Map<Integer, Long> brokers = new TreeMap<>();

    static Epochs of(AlterPartitionRequestData request) {
        var it = request.topics().get(0).partitions().get(0);
        var epochs = new Epochs().partition(it.partitionEpoch());
        it.newIsrWithEpochs().forEach(one -> epochs.broker(one.brokerId(), one.brokerEpoch()));
        return epochs.broker(request.brokerId(), request.brokerEpoch());
    }

    /** Shows the leader and the ISR that the partition epoch names. */
    static void name(ObjectNode view, int leaderEpoch, int leader, Collection<Integer> isr) {
        var assignment = view.putObject("assignment").put("epoch", leaderEpoch);
        assignment.put("leader", leader < 0 ? null : Integer.valueOf(leader));
        isr.forEach(assignment.putArray("isr")::add);
    }

    Epochs partition(int epoch) {
        partition = epoch;
        return this;
    }

    /** Kafka writes -1 for an unknown epoch. Of two epochs for a broker, the earlier one counts. */
    Epochs broker(int id, long epoch) {
        if (epoch >= 0) {
            brokers.merge(id, epoch, Math::min);
        }
        return this;
    }

    /** Adds them to a view or to a message. */
    void addTo(ObjectNode target) {
        var list = target.putObject("epochs").put("controller", partition).putArray("brokers");
        brokers.forEach((id, epoch) -> list.addArray().add(id).add(epoch));
    }
}
