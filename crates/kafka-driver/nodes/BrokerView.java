package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.each;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import kafka.cluster.Partition;

import org.apache.kafka.metadata.Replicas;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Shows a broker to the invariants, the pictures and the search. */
final class BrokerView {
    private final BrokerNode broker;
    private ObjectNode shown;

    /** The state after the last step, without names, epochs and offsets. */
    private String state = "";

    BrokerView(BrokerNode broker) {
        this.broker = broker;
    }

    void show() throws IOException {
        ObjectNode view = Step.JSON.createObjectNode();
        String before = state;
        state = (broker.leads() ? showLeader(view) : showFollower(view)) + broker.link.pending();
        showEpochs(view);
        int error = broker.step.body.path("error").asInt();
        if (!state.equals(before) || error != 0) {
            broker.step.feature(
                    state + (before.contains("asking") ? " after asking " : " ") + error);
        }
        if (!view.equals(shown)) {
            shown = view;
            broker.step.answer.set("view", view);
        }
    }

    private void showEpochs(ObjectNode view) {
        var epochs = new Epochs();
        for (var it : broker.image.cluster().brokers().values()) {
            // A leader compares a fetch only with the epoch of a broker that is not fenced.
            if (!it.fenced()) {
                epochs.broker(it.id(), it.epoch());
            }
        }
        Partition partition = broker.partition();
        if (partition != null) {
            epochs.partition(partition.getPartitionEpoch());
            var told = broker.assignment();
            if (partition.isLeader()) {
                var isr = new TreeSet<Integer>(each(partition.partitionState().isr()));
                Epochs.name(view, partition.getLeaderEpoch(), broker.id(), isr);
            } else if (told.partitionEpoch == partition.getPartitionEpoch()) {
                Epochs.name(view, told.leaderEpoch, told.leader, Replicas.toList(told.isr));
            }
        }
        epochs.addTo(view);
    }

    private ObjectNode showLog(ObjectNode view) throws IOException {
        ArrayNode entries = broker.disk.entries.all;
        ObjectNode log = view.putObject("log").set("entries", entries);
        Partition partition = broker.partition();
        if (partition == null) {
            return log.put("epoch", 0)
                    .put(
                            "committed",
                            Math.min(broker.directory.checkpointedHw(), broker.disk.entries.end));
        }
        long hw = partition.localLogOrException().highWatermark();
        // With a minimum of 1, a leader commits before it serves anyone. That shows once it does.
        if (partition.isLeader() && !broker.leads()) {
            hw = Math.min(hw, shown.at("/log/committed").asLong());
        }
        return log.put("epoch", partition.getLeaderEpoch()).put("committed", hw);
    }

    private String showFollower(ObjectNode view) throws IOException {
        String phase =
                broker.link.epoch < 0 ? "not registered" : broker.link.serves ? "" : "starting";
        if (broker.disk.isRemoved) {
            summarize(view, phase, "no replica");
            return phase + " removed";
        }
        showLog(view);
        summarize(view, phase);
        return phase + (broker.producer.hasLostRecord() ? " truncated" : "");
    }

    private String showLeader(ObjectNode view) throws IOException {
        Partition partition = broker.partition();
        var isr = new TreeSet<Integer>(each(partition.partitionState().isr()));
        var joining = new TreeSet<Integer>(each(partition.partitionState().maximalIsr()));
        joining.removeAll(isr);
        var known = broker.assignment();
        int minimum = broker.minimum();
        isr.forEach(
                showLog(view).put("leads", true).put("min_insync", minimum).putArray("isr")::add);
        String pending =
                !joining.isEmpty()
                        ? "adding " + joining
                        : partition.partitionState().isInflight() ? "shrinking" : "";
        summarize(
                view,
                "ISR " + isr,
                pending,
                followerOffsets(),
                "minimum " + minimum,
                "partition epoch " + partition.getPartitionEpoch());
        boolean isFragile =
                partition.localLogOrException().highWatermark() > 0
                        && joining.stream().anyMatch(broker.settings::canLose);
        int ahead = Math.min(2, partition.getPartitionEpoch() - known.partitionEpoch);
        return "leads "
                + List.of(
                        Integer.signum(isr.size() - minimum),
                        joining.size(),
                        pending.isEmpty(),
                        ahead,
                        isFragile);
    }

    /** As in "followers at [2: 1, 3: ?]", where broker 3 has not fetched yet. */
    private String followerOffsets() {
        var all = new ArrayList<String>();
        broker.followerOffsets()
                .forEach((id, offset) -> all.add(id + ": " + (offset < 0 ? "?" : offset)));
        return all.isEmpty() ? "" : "followers at " + all;
    }

    private void summarize(ObjectNode view, String... facts) {
        var all = new ArrayList<>(List.of(facts));
        int start = broker.disk.entries.deleted.size();
        all.add(start > 0 ? "log start " + start : "");
        all.add(broker.settings.canLose(broker.id()) ? "no syncs" : "");
        all.removeIf(String::isEmpty);
        if (!all.isEmpty()) {
            view.put("summary", String.join(", ", all));
        }
    }
}
