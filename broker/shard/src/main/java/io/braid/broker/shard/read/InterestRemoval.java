package io.braid.broker.shard.read;

import io.braid.broker.shard.replica.FetchInterest;
import org.apache.kafka.common.Uuid;

/** Removes a fetcher's interest. */
@FunctionalInterface
public interface InterestRemoval {
    void remove(Uuid topicId, int partition, FetchInterest interest);
}
