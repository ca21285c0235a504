package org.apache.kafka.controller;

import kafka.server.FailedPartitions;
import kafka.server.RemoteLeaderEndPoint;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;

/** The constructor of Kafka's class since 4.1. */
class FetcherThread extends ReplicaFetcherThread {
    FetcherThread(ReplicaManager replicas, RemoteLeaderEndPoint leader, FailedPartitions failed) {
        super("fetcher", leader, replicas.config(), failed, replicas, Release.quota(), "");
    }
}
