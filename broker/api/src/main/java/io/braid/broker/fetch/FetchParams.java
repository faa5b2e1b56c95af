package io.braid.broker.fetch;

import io.braid.broker.shard.read.ReaderTrails;
import io.braid.image.TopicImage;
import java.util.function.Predicate;

/**
 * The parameters of a fetch other than its partitions.
 *
 * @param keepsInterests whether the session outlives the request, so that its partitions stay registered with their
 *     shards
 * @param fullResponse whether the response lists every partition, as for a full or sessionless fetch
 * @param committed whether the client uses {@code read_committed}
 * @param minBytes the bytes to wait for, for at most {@code maxWaitMs}
 * @param maxBytes the maximum size of the records in the response
 * @param mayRead tests whether the client may read a topic
 * @param mayReadCovered tests whether the client may read the topics that a view covers; true for other topics
 * @param rack the client's rack, or an empty string
 * @param listener the listener that the client connected to
 * @param verifies whether the client compares the replicas of partitions, as kafka-replica-verification does
 * @param consumer the identity under which the records that the connection misses are reported
 * @param budget the connection's view of the budget for unsent records
 */
record FetchParams(
        boolean keepsInterests,
        boolean fullResponse,
        boolean committed,
        int minBytes,
        int maxBytes,
        int maxWaitMs,
        Predicate<String> mayRead,
        Predicate<TopicImage> mayReadCovered,
        String rack,
        String listener,
        boolean verifies,
        ReaderTrails.Reader consumer,
        FetchBudget budget) {

    /** Returns whether a follower may serve the fetch. */
    boolean readsFromFollower() {
        return verifies || !rack.isEmpty();
    }
}
