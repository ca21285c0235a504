package org.apache.kafka.controller;

import kafka.server.ReplicaFetcherManager;

/** The constructor of Kafka's class since 4.2. */
class FetcherManager extends ReplicaFetcherManager {
    FetcherManager(BrokerNode broker) {
        super(
                broker.directory.config,
                broker.replicas,
                BrokerNode.METRICS,
                broker.clock,
                Release.quota(),
                BrokerNode.VERSION,
                broker.epochSupplier);
    }
}
