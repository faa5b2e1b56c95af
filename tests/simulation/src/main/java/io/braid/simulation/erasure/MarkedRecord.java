package io.braid.simulation.erasure;

import io.braid.simulation.ledger.Write;

/** A record whose key and value are {@link Markers}, and the promises about it. */
final class MarkedRecord {
    final String topic;
    final String key;
    final String value;

    /** The acknowledged offset, or -1. */
    long offset = -1;

    Write.Decision decision = Write.Decision.UNKNOWN;

    /** Whether an erasure or compaction may remove the record. */
    boolean removable;

    /** Whether the record was acknowledged before the request of an erasure that covers it. */
    boolean erased;

    MarkedRecord(String topic, String key, String value) {
        this.topic = topic;
        this.key = key;
        this.value = value;
    }

    boolean mustSurvive() {
        return offset >= 0 && !removable && decision == Write.Decision.COMMITTED;
    }

    @Override
    public String toString() {
        return topic + "@" + offset + " " + key + "=" + value + " (" + decision + ")";
    }
}
