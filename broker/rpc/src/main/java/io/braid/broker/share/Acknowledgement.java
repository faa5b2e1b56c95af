package io.braid.broker.share;

/**
 * The outcome of a range of records that a member holds.
 *
 * @param lastOffset inclusive
 */
public record Acknowledgement(long firstOffset, long lastOffset, Type type) {
    /** The ordinals up to {@link #RENEW} are Kafka's acknowledge types. */
    public enum Type {
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW,
        /** Releases records that never reached a worker, without counting the delivery and without a backoff. */
        RETURN
    }
}
