package io.braid.image.placement;

/**
 * The place of one copy of a partition's records.
 *
 * @param storedAs the partition number in the shard's log. It is the partition's own number until the first move. Each
 *     copy gets a number that its topic has never used, so it cannot be confused with an earlier copy in the same shard
 */
public record Location(int shardId, int storedAs) {
    @Override
    public String toString() {
        return shardId + "/" + storedAs;
    }
}
