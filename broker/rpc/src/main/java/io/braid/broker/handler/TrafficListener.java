package io.braid.broker.handler;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Observes the batches that clients produce and fetch, and their errors. Called from any thread for every batch, so it
 * must be fast.
 */
public interface TrafficListener {
    /** Called when a client's records were appended to a partition. */
    void produced(Uuid topicId, int partition, int shardId, long bytes);

    /** Called when records of a partition are sent to a client. */
    void fetched(Uuid topicId, int partition, int shardId, long bytes);

    /** Called when a partition of a request fails. */
    void rejected(ApiKeys api, Errors error);
}
