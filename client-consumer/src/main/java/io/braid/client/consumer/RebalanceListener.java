package io.braid.client.consumer;

/**
 * A callback for changes to the partitions that a group assigns to this consumer. For a polling consumer, it runs on
 * the polling thread within {@code poll} or {@code close}, and its exceptions propagate from {@code poll}. With a
 * handler, it runs on a handler thread, and its exceptions are logged. It may call any consumer method except
 * {@code poll}.
 */
public interface RebalanceListener {
    /**
     * Called when partitions have been assigned. Their records are delivered only after this method returns, so you can
     * set their positions with {@link Consumer#seek}.
     */
    default void onAssigned(PartitionSet added) {}

    /**
     * Called before partitions are handed over to other members. This is the last chance to commit their offsets, and
     * no more of their records are delivered. For a polling consumer, records that were already returned count as
     * processed, and an automatic commit precedes this call.
     */
    default void onRevoked(PartitionSet revoked) {}

    /**
     * Called when partitions have been lost. Other members may already be reading them, so committing their offsets
     * would fail.
     */
    default void onLost(PartitionSet lost) {}
}
