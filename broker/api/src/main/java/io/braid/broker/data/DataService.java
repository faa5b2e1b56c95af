package io.braid.broker.data;

import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Loads, follows and appends records for a client of this node. The leader checks permissions, quotas and budgets, and validates the
 * records, with the same code as for Kafka's requests. Call each method on the sender's loop, on which its future also
 * completes. A future fails only if the leader's result is lost.
 */
public interface DataService {
    short FETCH_VERSION = 13;

    /** Reads keys from the shards that one broker leads. The future is already complete if the read needed no wait. */
    CompletableFuture<ReadKeysResponse> load(Sender from, ReadKeysRequest request);

    /**
     * Fetches partitions by topic id and offset, without a session. The caller must release the records. A partition without a
     * leader is omitted, or has no offsets.
     */
    CompletableFuture<FetchResponseData> fetch(Sender from, FetchRequestData request);

    /**
     * Appends batches, waits for all in-sync replicas, and returns their results in order.
     *
     * @param writes at most one for each partition
     */
    CompletableFuture<List<WriteResult>> append(Sender from, List<Write> writes);
}
