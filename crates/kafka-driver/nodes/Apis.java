package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.make;
import static org.apache.kafka.controller.Settings.PARTITION;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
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
    void produce(Step request) {
        int value = request.line.get("value").asInt();
        Release.append(broker.replicas, ByteBuffer.allocate(4).putInt(value).array(), error -> {
            // After any other error, the record may be in the log.
            boolean isRefused = broker.step == request
                && (error == Errors.NOT_ENOUGH_REPLICAS || error == Errors.NOT_LEADER_OR_FOLLOWER);
            if (isRefused || error == Errors.NONE) broker.step.effects.addObject().put(isRefused ? "refuse_write"
                : "acknowledge", value);
        });
    }

    /** A consumer reads all that it can, also at a follower. */
    void consume(Step request) {
        int read = request.line.get("read").asInt();
        var all = new FetchRequest.PartitionData(PARTITION.topicId(), 0, -1, 1 << 20, Optional.empty());
        fetch(FetchRequest.Builder.forConsumer((short) 13, 0, 0, Map.of(PARTITION.topicPartition(), all)).build(),
                (data, values) -> {
            if (data.errorCode() != 0) broker.step.effects.addObject().put("refuse_read", read);
            else values.forEach(broker.step.effect("answer_log").put("read", read).putArray("values")::add);
        });
    }

    void serveFollower(Step request) throws IOException {
        var asked = Step.read(new FetchRequestData(), request.body);
        fetch(new FetchRequest(asked, request.version()), (it, values) -> {
            String summary = it.errorCode() != 0 ? Errors.forCode(it.errorCode()).name()
                : FetchResponse.isDivergingEpoch(it) ? "epoch " + it.divergingEpoch().epoch() + " ends at "
                    + it.divergingEpoch().endOffset()
                : values.stream().map(value -> "v" + value).toList() + ", HW " + it.highWatermark();
            var topic = new FetchResponseData.FetchableTopicResponse().setTopicId(PARTITION.topicId())
                .setPartitions(List.of(it));
            broker.step.respond(request, summary, new FetchResponseData().setResponses(List.of(topic)))
                .put("failed", it.errorCode() != 0);
            broker.step.sentIn(asked.topics().get(0).partitions().get(0).currentLeaderEpoch());
        });
    }

    private void fetch(FetchRequest request, BiConsumer<FetchResponseData.PartitionData, List<Integer>> respond) {
        var client = Optional.<ClientMetadata>ofNullable(request.isFromFollower() ? null
            : make(ClientMetadata.DefaultClientMetadata.class, ""));
        var wanted = new Tuple2<>(PARTITION, request.fetchData(Map.of(PARTITION.topicId(), PARTITION.topic()))
            .get(PARTITION));
        broker.replicas.fetchMessages(Release.fetchParams(request, client),
                CollectionConverters.asScala(List.of(wanted)), Release.QUOTA, all -> {
            var it = all.head()._2();
            var buffer = ByteBuffer.allocate(it.records.sizeInBytes());
            it.records.batches().forEach(batch -> batch.writeTo(buffer));
            var records = Release.records(buffer.flip());
            var data = new FetchResponseData.PartitionData().setErrorCode(it.error.code()).setRecords(records)
                .setHighWatermark(it.highWatermark).setLogStartOffset(it.logStartOffset);
            it.divergingEpoch.ifPresent(data::setDivergingEpoch);
            var values = new ArrayList<Integer>();
            records.records().forEach(record -> values.add(record.value().getInt()));
            respond.accept(data, values);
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
            .put("failed", it.errorCode() != 0);
    }
}
