package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Settings.PARTITION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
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
record Apis(BrokerNode broker) {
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
            || asked.fetchOffset() != broker.partition().logStartOffset()) {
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
        var wanted = new Tuple2<>(PARTITION, request.fetchData(Map.of(PARTITION.topicId(), PARTITION.topic()))
            .get(PARTITION));
        broker.replicas.fetchMessages(Release.fetchParams(request, client),
                CollectionConverters.asScala(List.of(wanted)), Release.quota(), all -> {
            var it = all.head()._2();
            var buffer = ByteBuffer.allocate(it.records.sizeInBytes());
            it.records.batches().forEach(batch -> batch.writeTo(buffer));
            var records = new ByteBufferAccessor(buffer.flip()).readRecords(buffer.limit());
            var data = new FetchResponseData.PartitionData().setErrorCode(it.error.code()).setRecords(records)
                .setHighWatermark(it.highWatermark).setLogStartOffset(it.logStartOffset);
            it.divergingEpoch.ifPresent(data::setDivergingEpoch);
            respond.accept(data, Segments.batches(buffer.array()));
            return BoxedUnit.UNIT;
        });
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
