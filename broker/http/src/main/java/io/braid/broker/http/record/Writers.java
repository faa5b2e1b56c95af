package io.braid.broker.http.record;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/**
 * Identities of idempotent producers. With one a batch may be sent again when its leader is gone, since the next leader knows whether it has it. As many are
 * kept as there are requests at a time, so that partitions do not have to remember many. Thread-safe.
 */
final class Writers {
    private static final int VERSION = 4;
    /** Of partitions that one identity has written to; then it is replaced. */
    private static final int MAX_SEQUENCES = 1000;

    private record Place(Uuid topicId, int partition) {}

    /** One identity. Used by one request at a time. */
    static final class Writer {
        final long id;
        final short epoch;
        private final Map<Place, Integer> next = new HashMap<>();

        Writer(long id, short epoch) {
            this.id = id;
            this.epoch = epoch;
        }

        /** The sequence that the next record in a partition has. */
        int next(Uuid topicId, int partition) {
            return next.getOrDefault(new Place(topicId, partition), 0);
        }

        /** So many records were written. */
        void advance(Uuid topicId, int partition, int records) {
            next.merge(new Place(topicId, partition), records, (before, more) -> (before + more) & Integer.MAX_VALUE);
        }
    }

    private final Queue<Writer> free = new ConcurrentLinkedQueue<>();

    CompletableFuture<Writer> take(Client client) {
        Writer known = free.poll();
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
        return client.ask(request, VERSION, InitProducerIdResponseData.class).thenApply(answer -> {
            Refusal.check(answer.errorCode(), "");
            return new Writer(answer.producerId(), answer.producerEpoch());
        });
    }

    /** Only after answers that say what was written: sequences must have no gaps. */
    void giveBack(Writer writer) {
        if (writer.next.size() < MAX_SEQUENCES) {
            free.add(writer);
        }
    }
}
