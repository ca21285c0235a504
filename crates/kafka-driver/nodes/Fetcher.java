package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.call;
import static org.apache.kafka.controller.Reflection.inside;
import static org.apache.kafka.controller.Reflection.make;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kafka.server.BlockingSend;
import kafka.server.FailedPartitions;
import kafka.server.RemoteLeaderEndPoint;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.server.network.BrokerEndPoint;

/** Runs the loop of Kafka's ReplicaFetcherThread in two halves: up to the request, and from the response on. */
final class Fetcher implements BlockingSend {
    /** Number of ticks after which a request times out. */
    private static final int PATIENCE = 2;

    final ReplicaFetcherThread thread;
    boolean backsOff;
    private final BrokerNode broker;
    private final BrokerEndPoint leader;
    /** The responses for this fetch so far. Handling one may need a further request; then it is handled anew. */
    private final List<ClientResponse> responses = new ArrayList<>();
    private Object fetch;
    private String awaited;
    private int age, taken;
    private boolean hasTimedOut;

    Fetcher(BrokerNode broker, BrokerEndPoint leader, FailedPartitions failed) {
        this.broker = broker;
        this.leader = leader;
        var endPoint = make(RemoteLeaderEndPoint.class, BrokerNode.VERSION_BY_NAME, "", this, broker.directory.config,
            new FetchSessionHandler(Release.logContext(), leader.id()), broker.replicas, Release.<Object>quota(),
                broker.epochSupplier);
        thread = new FetcherThread(broker.replicas, withoutWaiting(endPoint), failed) {
            @Override public void start() {}
        };
        broker.fetchers.add(this);
    }

    /** In {@link #begin}, a fetch is sent, and returns nothing. So Kafka's loop ends its turn by itself. */
    private Object withoutWaiting(RemoteLeaderEndPoint real) {
        Class<?>[] type = {Reflection.type("LeaderEndPoint", "org.apache.kafka.server", "kafka.server")};
        return Proxy.newProxyInstance(getClass().getClassLoader(), type, (self, method, arguments) -> {
            if (method.getName().equals("fetch") && responses.isEmpty()) {
                ask(((FetchRequest.Builder) arguments[0]).build());
                return Release.map(Map.of());
            }
            try {
                Object result = method.invoke(real, arguments);
                if (method.getName().equals("buildFetch")) fetch = inside(call(result, "result"));
                return result;
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        });
    }

    static FetcherManager manager(BrokerNode broker) {
        return new FetcherManager(broker) {
            @Override public ReplicaFetcherThread createFetcherThread(int number, BrokerEndPoint leader) {
                return new Fetcher(broker, leader, failedPartitions()).thread;
            }

            /** A real fetcher usually has other partitions, and lives on. */
            @Override public void shutdownIdleFetcherThreads() {
                if (broker.settings.isPlain()) super.shutdownIdleFetcherThreads();
            }
        };
    }

    @Override public BrokerEndPoint brokerEndPoint() { return leader; }
    @Override public void initiateClose() {}
    @Override public void close() { broker.fetchers.remove(this); }

    @Override public ClientResponse sendRequest(AbstractRequest.Builder<? extends AbstractRequest> builder) {
        if (taken < responses.size()) return responses.get(taken++);
        ask(builder.build());
        var ours = new NotLeaderOrFollowerException("there is no response yet");
        ours.setStackTrace(new Throwable().getStackTrace());
        throw ours;
    }

    private void ask(AbstractRequest request) {
        awaited = broker.nextCorrelation();
        age = 0;
        if (request.data() instanceof FetchRequestData data) {
            var it = data.topics().get(0).partitions().get(0);
            // As with records that are as large as replica.fetch.max.bytes.
            if (broker.settings.hasSmallFetches()) it.setPartitionMaxBytes(1);
            String summary = "offset " + it.fetchOffset() + ", leader epoch " + it.currentLeaderEpoch();
            broker.step.send(leader.id(), "Fetch", summary, awaited, data, request.version());
            broker.step.showAs(summary + ", last fetched epoch " + it.lastFetchedEpoch() + ", broker epoch "
                + data.replicaState().replicaEpoch() + (hasTimedOut ? ", after a timeout" : ""));
            hasTimedOut = false;
            broker.step.sentIn(it.currentLeaderEpoch());
            broker.step.sentWith(new Epochs().broker(broker.id(), data.replicaState().replicaEpoch()));
        } else if (request.data() instanceof ListOffsetsRequestData data) {
            boolean isLatest = data.topics().get(0).partitions().get(0)
                .timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP;
            broker.step.send(leader.id(), "ListOffsets", isLatest ? "latest" : "earliest", awaited, data,
                request.version());
        } else {
            broker.step.answer.put("error", "a fetcher's " + request.apiKey() + " is not simulated");
        }
    }

    void tick() {
        backsOff = false;
        hasTimedOut = ++age > PATIENCE && awaited != null;
        if (hasTimedOut) awaited = null;
    }

    void begin() {
        if (awaited != null || backsOff || thread.partitionCount() == 0) return;
        responses.clear();
        thread.doWork();
    }

    /** The case of KIP-279: the leader's end of an epoch is not where the logs begin to differ. */
    private void noteDivergence(Step step) {
        var response = (FetchResponseData) responses.get(0).responseBody().data();
        var diverging = response.responses().get(0).partitions().get(0).divergingEpoch();
        Entries entries = broker.disk.entries;
        long end = Math.min(diverging.endOffset(), entries.end);
        step.reach(Situation.EARLIER_DIVERGENCE, end > 0 && entries.epochAt(end - 1) > diverging.epoch());
    }

    void resume(Step step) throws IOException {
        if (!step.correlation().equals(awaited)) return;
        responses.add(step.asResponse(step.name.equals("FetchResponse")
            ? make(FetchResponse.class, Step.read(new FetchResponseData(), step.body))
            : new ListOffsetsResponse(Step.read(new ListOffsetsResponseData(), step.body))));
        if (responses.size() == 1) noteDivergence(step);
        awaited = null;
        taken = 0;
        backsOff = step.body.get("error").asInt() != 0;
        call(thread, "processFetchRequest", call(fetch, "partitionData"), call(fetch, "fetchRequest"));
    }
}
