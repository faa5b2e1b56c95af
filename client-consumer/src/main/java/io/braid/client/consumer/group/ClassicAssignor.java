package io.braid.client.consumer.group;

/** The assignors for the classic group protocol. Their names and behavior match Apache Kafka's. */
public enum ClassicAssignor {
    /**
     * Assigns consecutive ranges of each topic, so that partitions with the same number in different topics go to the
     * same member. Uses eager rebalancing.
     */
    RANGE("range"),
    /** Keeps as many partitions in place as balance allows. Uses eager rebalancing, which revokes all partitions. */
    STICKY("sticky"),
    /**
     * Keeps partitions in place like {@link #STICKY}. Uses cooperative rebalancing, which revokes only the partitions
     * that move.
     */
    COOPERATIVE_STICKY("cooperative-sticky");

    private final String protocolName;

    ClassicAssignor(String protocolName) {
        this.protocolName = protocolName;
    }

    /** Returns the name used in JoinGroup requests. */
    public String protocolName() {
        return protocolName;
    }
}
