package io.braid.protocol.message;

/** Braid's additions to Kafka's share group protocol. */
public final class ShareExtensions {
    /**
     * The session epoch of a ShareFetch or ShareAcknowledge without a session. The request names all its partitions, and
     * the member's locks outlive the connection.
     */
    public static final int SESSIONLESS_EPOCH = Integer.MIN_VALUE;

    /** The acknowledge type for records that never reached a worker. Their delivery does not count. */
    public static final byte RETURN = Byte.MAX_VALUE;

    /** The header with the earliest delivery time, as text: epoch milliseconds or an ISO 8601 time with an offset. */
    public static final String DELIVER_AT = "braid.deliver.at";

    /** The header with the delay after the record's timestamp, as text: milliseconds or an ISO 8601 duration. */
    public static final String DELIVER_AFTER = "braid.deliver.after";

    /** The empty tagged field with which a ShareGroupHeartbeat requests Braid's defaults for its group. */
    public static final int BRAID_WORKER_TAG = 10_076;

    private ShareExtensions() {}
}
