package org.apache.kafka.controller;

import kafka.server.FailedPartitions;
import kafka.server.LeaderEndPoint;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;

/** The constructor of Kafka's class since 4.0. */
class FetcherThread extends ReplicaFetcherThread {
    FetcherThread(ReplicaManager replicas, Object leader, FailedPartitions failed) {
        super(
                "fetcher",
                (LeaderEndPoint) leader,
                replicas.config(),
                failed,
                replicas,
                Release.quota(),
                "",
                BrokerNode.VERSION);
    }
}
