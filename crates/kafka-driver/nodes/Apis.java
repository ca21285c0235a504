package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import scala.Option;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/** Stands for KafkaApis: hands requests to the ReplicaManager. Its callbacks may run in a later step. */
final class Apis {
    /** A fetch that has no response yet. */
    private record Waiting(long offset, boolean isFromFollower) {}

    /** The records of a response as they were last read, and a way to read and to send them. */
    private record Response(int leaderEpoch, byte[] bytes, Supplier<byte[]> file, Consumer<byte[]> send) {}

    private final BrokerNode broker;
    private final List<Waiting> waiting = new ArrayList<>();
    /** For each follower, the response to its last fetch, which may not have left yet. */
    private final Map<Integer, Response> unsent = new TreeMap<>();

    Apis(BrokerNode broker) { this.broker = broker; }

    void serveFollower(Step request) throws IOException {
        var asked = Step.read(new FetchRequestData(), request.body);
        BiConsumer<FetchResponseData.PartitionData, List<Segments.Batch>> respond = (it, batches) -> {
            String summary = it.errorCode() != 0 ? Errors.forCode(it.errorCode()).name()
                : FetchResponse.isDivergingEpoch(it) ? "epoch " + it.divergingEpoch().epoch() + " ends at "
                    + it.divergingEpoch().endOffset()
                : batches.stream().map(batch -> "v" + batch.value()).toList() + ", HW " + it.highWatermark();
            var topic = new FetchResponseData.FetchableTopicResponse().setTopicId(PARTITION.topicId())
                .setPartitions(List.of(it));
            broker.step.respond(request, summary, new FetchResponseData().setResponses(List.of(topic)))
                .put("error", it.errorCode()).set("deleted", before(it.logStartOffset()));
            if (!broker.leads() && !batches.isEmpty()) broker.step.showAs(summary + ", read after a truncation");
            broker.step.sentIn(asked.topics().get(0).partitions().get(0).currentLeaderEpoch());
        };
        var diverging = hiddenDivergence(asked.topics().get(0).partitions().get(0));
        if (diverging == null) fetch(new FetchRequest(asked, request.version()), respond);
        else respond.accept(new FetchResponseData.PartitionData().setDivergingEpoch(diverging), List.of());
    }

    /** Where a follower at the log's start diverges by the deleted records, whose epochs Kafka forgets; or null. */
    private FetchResponseData.EpochEndOffset hiddenDivergence(FetchRequestData.FetchPartition asked) {
        if (!broker.settings.has("keep-deleted-epochs") || !broker.leads() || asked.lastFetchedEpoch() < 0
            || asked.currentLeaderEpoch() != broker.partition().getLeaderEpoch()
            || asked.fetchOffset() < broker.partition().logStartOffset()
            || asked.fetchOffset() > broker.disk.entries.deleted.size()) {
            return null;
        }
        int epoch = asked.lastFetchedEpoch(), end = 0;
        for (JsonNode entry : before(asked.fetchOffset())) {
            if (entry.get(0).asInt() > asked.lastFetchedEpoch()) break;
            epoch = entry.get(0).asInt();
            end++;
        }
        if (end == asked.fetchOffset() && epoch == asked.lastFetchedEpoch()) return null;
        return new FetchResponseData.EpochEndOffset().setEpoch(epoch).setEndOffset(end);
    }

    void fetch(FetchRequest request, BiConsumer<FetchResponseData.PartitionData, List<Segments.Batch>> respond) {
        var client = Optional.<ClientMetadata>ofNullable(request.isFromFollower() ? null
            : make(ClientMetadata.DefaultClientMetadata.class, ""));
        // A follower whose log has failed no longer knows the topic's id, and asks by its name.
        var only = request.fetchData(Map.of(PARTITION.topicId(), PARTITION.topic())).entrySet().iterator().next();
        var wanted = new Tuple2<>(only.getKey(), only.getValue());
        var open = new Waiting(wanted._2().fetchOffset, request.isFromFollower());
        waiting.add(open);
        unsent.remove(request.replicaId());
        broker.replicas.fetchMessages(Release.fetchParams(request, client),
                CollectionConverters.asScala(List.of(wanted)), Release.quota(), all -> {
            waiting.remove(open);
            var it = all.head()._2();
            Supplier<byte[]> file = () -> {
                var buffer = ByteBuffer.allocate(it.records.sizeInBytes());
                it.records.batches().forEach(batch -> batch.writeTo(buffer));
                return buffer.array();
            };
            var response = new Response(wanted._2().currentLeaderEpoch.orElse(-1), file.get(), file, bytes -> {
                var records = new ByteBufferAccessor(ByteBuffer.wrap(bytes)).readRecords(bytes.length);
                var data = new FetchResponseData.PartitionData().setErrorCode(it.error.code()).setRecords(records)
                    .setHighWatermark(it.highWatermark).setLogStartOffset(it.logStartOffset);
                it.divergingEpoch.ifPresent(data::setDivergingEpoch);
                respond.accept(data, Segments.batches(bytes));
            });
            if (request.isFromFollower() && response.bytes.length > 0) unsent.put(request.replicaId(), response);
            response.send.accept(response.bytes);
            return BoxedUnit.UNIT;
        });
    }

    void afterStep() {
        if (broker.step.name.equals("FetchResponse")) unsent.replaceAll((follower, it) -> sendIfChanged(follower, it));
        if (broker.partition() == null) return;
        var log = broker.partition().localLogOrException();
        for (Waiting it : waiting) {
            boolean isReady = it.isFromFollower ? broker.leads() && it.offset < log.logEndOffset()
                : log.logStartOffset() <= it.offset && it.offset < log.highWatermark();
            broker.step.check("prompt-answers", !isReady, () -> (it.isFromFollower ? "a follower" : "a consumer")
                + " still waits at node-" + broker.id() + " for offset " + it.offset + ", which it could read");
        }
    }

    /**
     * Kafka reads the records from their file only when it sends them, which can be after it has replaced them. So each
     * version of a response is in flight. The follower takes at most one, and that decides when it was sent.
     */
    private Response sendIfChanged(int follower, Response it) {
        byte[] bytes;
        try {
            bytes = it.file.get();
        } catch (KafkaException truncatedOrClosed) {
            return it;
        }
        if (Arrays.equals(bytes, it.bytes)) return it;
        int first = Arrays.mismatch(bytes, it.bytes);
        boolean isEarlier = Segments.batches(bytes).stream().anyMatch(batch -> batch.end() > first
            && batch.epoch() <= it.leaderEpoch);
        if (isEarlier && broker.settings.has("drop-replaced-records")) return it;
        broker.step.reach(Situation.CHANGED_RESPONSE, follower != broker.step.from());
        it.send.accept(bytes);
        return new Response(it.leaderEpoch, bytes, it.file, it.send);
    }

    /** The offset -1 stands for the HW. */
    void deleteRecords(long offset) {
        var log = broker.partition().localLogOrException();
        long start = log.logStartOffset(), hw = log.highWatermark();
        long expected = offset > hw ? start : Math.max(start, offset < 0 ? hw : offset);
        broker.step.reach(Situation.DELETION_OF_UNCOMMITTED, hw < offset && offset <= log.logEndOffset());
        try {
            broker.partition().deleteRecordsOnLeader(offset);
        } catch (OffsetOutOfRangeException refused) {
            // The check below tells whether that is right.
        }
        broker.step.check("operator-requests", log.logStartOffset() == expected, () -> "after DeleteRecords up to "
            + offset + " with the HW " + hw + ", the log starts at " + log.logStartOffset() + ", not at " + expected);
    }

    void listOffsets(Step request) throws IOException {
        var asked = Step.read(new ListOffsetsRequestData(), request.body).topics().get(0).partitions().get(0);
        var it = new ListOffsetsResponseData.ListOffsetsPartitionResponse();
        try {
            var found = broker.replicas.fetchOffsetForTimestamp(PARTITION.topicPartition(), asked.timestamp(),
                Option.empty(),
                Optional.of(asked.currentLeaderEpoch()), true).timestampAndOffsetOpt().get();
            it.setOffset(found.offset).setLeaderEpoch(found.leaderEpoch.orElse(-1));
        } catch (ApiException refused) {
            it.setErrorCode(Errors.forException(refused).code());
        }
        var topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(PARTITION.topic())
            .setPartitions(List.of(it));
        String summary = it.errorCode() == 0 ? "offset " + it.offset() : Errors.forCode(it.errorCode()).name();
        request.respond(request, summary, new ListOffsetsResponseData().setTopics(List.of(topic)))
            .put("error", it.errorCode()).set("deleted", broker.disk.entries.deleted);
    }

    private ArrayNode before(long offset) {
        ArrayNode entries = Step.JSON.createArrayNode();
        for (int i = 0; i < offset; i++) entries.add(broker.disk.entries.all.get(i));
        return entries;
    }
}
