package org.apache.kafka.controller;

/** What a search should reach. A clean result names those that it has not. */
enum Situation {
    LOSS("a power loss takes records"),
    TORN_BATCH("a broker starts with a torn batch"),
    ROLL("a segment rolls"),
    DELETION("the start of a log advances"),
    NEW_BEGINNING("a follower falls behind the log's start, and begins anew"),
    DUPLICATE("a producer retries a record that the leader has"),
    RETRY_AFTER_TRUNCATION("a producer retries a record that the leader has truncated"),
    REFUSED_ISR("the controller refuses a change of the ISR"),
    ELIGIBLE_LEADER("an eligible replica outside the ISR is elected"),
    REMOVAL("a reassignment removes a replica"),
    ADDITION("a reassignment adds a replica"),
    FAILOVER("the controller fails over");

    final String words;

    Situation(String words) {
        this.words = words;
    }
}
