package io.braid.broker.http.record;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/**
 * A pool of idempotent producer ids. Idempotence makes it safe to resend a batch after a leader failure, because the
 * new leader detects duplicates. The pool grows only to the number of concurrent requests, which limits the producer
 * state in partitions. Thread-safe.
 */
final class ProducerIdPool {
    private static final int VERSION = 4;
    /** A producer id is retired once it has written to this many partitions. */
    private static final int MAX_SEQUENCES = 1000;

    private record PartitionKey(Uuid topicId, int partition) {}

    /** A producer id and its sequence numbers. Used by one request at a time. */
    static final class Writer {
        final long id;
        final short epoch;
        private final Map<PartitionKey, Integer> next = new HashMap<>();

        Writer(long id, short epoch) {
            this.id = id;
            this.epoch = epoch;
        }

        /** Returns the sequence number of the next record in a partition. */
        int next(Uuid topicId, int partition) {
            return next.getOrDefault(new PartitionKey(topicId, partition), 0);
        }

        /** Advances the sequence number after records were written. */
        void advance(Uuid topicId, int partition, int records) {
            next.merge(
                    new PartitionKey(topicId, partition),
                    records,
                    (before, more) -> (before + more) & Integer.MAX_VALUE);
        }
    }

    private final Queue<Writer> free = new ConcurrentLinkedQueue<>();

    CompletableFuture<Writer> acquire(Client client) {
        Writer known = free.poll();
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
        return client.request(request, VERSION, InitProducerIdResponseData.class)
                .thenApply(response -> {
                    HttpError.check(response.errorCode(), "");
                    return new Writer(response.producerId(), response.producerEpoch());
                });
    }

    /** Returns a producer id to the pool. All its writes need a known outcome, or sequence numbers could have gaps. */
    void release(Writer writer) {
        if (writer.next.size() < MAX_SEQUENCES) {
            free.add(writer);
        }
    }
}
