package org.apache.kafka.controller;

import kafka.server.ReplicaFetcherManager;

import scala.Option;

/** The constructor of Kafka's class since 4.0. */
class FetcherManager extends ReplicaFetcherManager {
    FetcherManager(BrokerNode broker) {
        super(
                broker.directory.config,
                broker.replicas,
                BrokerNode.METRICS,
                broker.clock,
                Option.empty(),
                Release.quota(),
                BrokerNode.VERSION,
                broker.epochSupplier);
    }
}
