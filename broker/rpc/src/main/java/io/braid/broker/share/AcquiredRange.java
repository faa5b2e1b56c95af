package io.braid.broker.share;

/**
 * Consecutive records that a member has locked.
 *
 * @param lastOffset inclusive
 * @param deliveryCount includes this delivery
 */
public record AcquiredRange(long firstOffset, long lastOffset, int deliveryCount) {
    public int count() {
        return (int) (lastOffset - firstOffset + 1);
    }
}
