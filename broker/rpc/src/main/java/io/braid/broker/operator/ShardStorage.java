package io.braid.broker.operator;

import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * One replica's view of its shard's archive. Only the leader knows the upload lag, dead bytes and garbage.
 *
 * @param dataBytes the size of the objects' data before compression
 * @param localBytes the size of the objects' indexes and blocks on the replica's disk
 * @param garbageObjects the number of replaced objects that are still in the store
 * @param rewriteByMs the time at which the last rewrite for the deletions so far is due, or -1 if none is needed
 * @param overdueMs the time for which the oldest rewrite has been due, or 0
 * @param failure the reason why work on the archive fails, or an empty string
 */
public record ShardStorage(
        int shard,
        int broker,
        int objects,
        long storedBytes,
        long dataBytes,
        long localBytes,
        long pendingBytes,
        long uploadLagMs,
        long deadBytes,
        int garbageObjects,
        long endLsn,
        long archivedLsn,
        long rewriteByMs,
        long overdueMs,
        String failure) {
    /** Returns the totals of some leaders, by their field names in the command line and the HTTP API. */
    public static Fields totals(List<ShardStorage> leaders) {
        return Fields.of("objects", sum(leaders, ShardStorage::objects))
                .with("storedBytes", sum(leaders, ShardStorage::storedBytes))
                .with("dataBytes", sum(leaders, ShardStorage::dataBytes))
                .with("pendingBytes", sum(leaders, ShardStorage::pendingBytes))
                .with("uploadLagMs", max(leaders, ShardStorage::uploadLagMs))
                .with("deadBytes", sum(leaders, ShardStorage::deadBytes))
                .with("garbageObjects", sum(leaders, ShardStorage::garbageObjects));
    }

    public static long sum(List<ShardStorage> shards, ToLongFunction<ShardStorage> value) {
        return shards.stream().mapToLong(value).sum();
    }

    /** Returns the greatest value, or 0 if there are no shards. */
    public static long max(List<ShardStorage> shards, ToLongFunction<ShardStorage> value) {
        return shards.stream().mapToLong(value).max().orElse(0);
    }

    /** Returns the fields that the command line and the HTTP API show. */
    public Fields fields() {
        return Fields.of("shard", shard).with("leader", broker).withAll(totals(List.of(this)));
    }
}
