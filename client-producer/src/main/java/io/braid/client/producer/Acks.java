package io.braid.client.producer;

/** The replicas that must have a record before it is acknowledged. */
public enum Acks {
    /**
     * The producer does not wait for the broker. A record completes, without an offset, as soon as it is written to the
     * connection. Records that the broker rejects or never receives are silently lost.
     */
    NONE(0),
    /** The producer waits for the leader only. Records that have not been replicated when the leader fails are lost. */
    LEADER(1),
    /** The producer waits for all in-sync replicas. Idempotence requires this setting. */
    ALL(-1);

    private final short code;

    Acks(int code) {
        this.code = (short) code;
    }

    /** Returns the value used in Produce requests. */
    short code() {
        return code;
    }
}
