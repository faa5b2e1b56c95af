package io.braid.broker.group;

/** The state of a classic group. */
public enum ClassicState {
    EMPTY("Empty"),
    /** The group waits for its members to join. */
    PREPARING("PreparingRebalance"),
    /** The group has a new generation and waits for the leader's assignment. */
    COMPLETING("CompletingRebalance"),
    STABLE("Stable");

    private final String protocolName;

    ClassicState(String protocolName) {
        this.protocolName = protocolName;
    }

    /** Returns the name used in ListGroups and DescribeGroups. */
    public String protocolName() {
        return protocolName;
    }
}
