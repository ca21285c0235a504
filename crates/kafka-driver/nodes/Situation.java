package org.apache.kafka.controller;

import java.util.List;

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
    FAILOVER("the controller fails over"),
    CANCELLATION("a reassignment is cancelled"),
    ELECTS_BELOW_MINIMUM("an election is asked for below the minimum"),
    ELECTS_IN_MOVE("an election is asked for during a reassignment"),
    ELECTS_OFFLINE("an election is asked for without a leader"),
    REASSIGNS_BELOW_MINIMUM("a reassignment begins below the minimum"),
    REASSIGNS_IN_MOVE("a reassignment begins during another"),
    REASSIGNS_OFFLINE("a reassignment begins without a leader"),
    CHANGES_MINIMUM_BELOW_IT("the minimum changes while the ISR is below it"),
    CHANGES_MINIMUM_IN_MOVE("the minimum changes during a reassignment"),
    LOWERS_MINIMUM("the minimum falls to the size of the ISR"),
    COMPLETION_BELOW_MINIMUM("a reassignment ends below the minimum"),
    MINIMUM_WITH_UNCOMMITTED("a leader with uncommitted records learns a new minimum"),
    REPLICAS_WITH_UNCOMMITTED("a leader with uncommitted records learns new replicas"),
    DELETION_OF_UNCOMMITTED("the deletion of uncommitted records is asked for"),
    WAITING_CONSUMER("a consumer that waits at a follower gets a record"),
    CHANGED_RESPONSE("the records of a response are replaced before it is sent"),
    EARLIER_DIVERGENCE("a follower diverges before the leader's end of an epoch"),
    LEADS_AGAIN("a leader learns that it leads again, after an epoch that it has missed"),
    STOPPING_FETCHES("a stopping broker outside the ISR has caught up"),
    STOPPING_PROPOSED("the controller refuses to add a stopping broker to the ISR"),
    FAILED_ISR_CHANGE("a leader asks for a change of the ISR again, after an error");

    /** Each kind of request in the states of {@link Operator#ask}. */
    static final List<Situation> ELECTS =
            List.of(ELECTS_BELOW_MINIMUM, ELECTS_IN_MOVE, ELECTS_OFFLINE);

    static final List<Situation> REASSIGNS =
            List.of(REASSIGNS_BELOW_MINIMUM, REASSIGNS_IN_MOVE, REASSIGNS_OFFLINE);

    /** Without a leader, it is a known trap. */
    static final List<Situation> CHANGES_MINIMUM =
            List.of(CHANGES_MINIMUM_BELOW_IT, CHANGES_MINIMUM_IN_MOVE);

    final String words;

    Situation(String words) {
        this.words = words;
    }
}
