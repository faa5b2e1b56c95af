package io.braid.broker.erase;

/**
 * The state of an erasure in one location.
 *
 * @param archive whether the location is the shard's prefix in the store, instead of this broker's files and current catalog
 * @param completedMs the wall-clock time of completion, or -1
 * @param obstacle empty if the erasure is complete, or not due yet
 * @param bytesLeft an estimate of the bytes that remain to be searched and rewritten, once the erasure has started
 */
public record ShardErasure(int shard, boolean archive, long completedMs, String obstacle, long bytesLeft) {
    public boolean isComplete() {
        return completedMs >= 0;
    }
}
