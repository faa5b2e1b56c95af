package io.braid.broker.gateway;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * The idempotent batches that a gateway has returned to one client with a retriable error, and that the client has not
 * retried yet.
 *
 * <p>A leader that does not know a producer treats the retry of a batch as proof that no earlier batch is outstanding.
 * The gateway therefore must not retry a batch itself while the client still has to retry an earlier one.
 *
 * <p>Owned by the connection's event loop.
 */
final class ReturnedBatches {
    private static final int MAX_PARTITIONS = 10_000;
    private static final ProduceRouting ROUTING = new ProduceRouting();

    /**
     * The lowest sequence returned with an error for each partition, oldest entry first. Keys are hashes, so that
     * clients cannot make the gateway store long names.
     */
    private final Map<Integer, Integer> earliest = new LinkedHashMap<>();

    /** Records a client request, which may be the awaited retry. */
    void onRequest(ProduceRequestData request) {
        if (earliest.isEmpty()) {
            return;
        }
        for (RoutedItem<PartitionProduceData> row : ROUTING.requestItems(request)) {
            if (!followsReturned(row)) {
                earliest.remove(key(row));
            }
        }
    }

    /** Records a response that the client is about to receive. */
    void onResponse(ProduceRequestData request, ProduceResponseData response) {
        Map<Integer, PartitionProduceData> sent = null;
        for (RoutedItem<PartitionProduceResponse> row : ROUTING.responseItems(response)) {
            Errors error = ROUTING.error(row.data());
            if (error.exception() instanceof RetriableException) {
                sent = sent == null ? byKey(request) : sent;
                add(row.with(sent.get(key(row))));
            } else if (error == Errors.NONE && !earliest.isEmpty()) {
                earliest.remove(key(row)); // the leader knows the producer, and checks its sequences
            }
        }
    }

    /** Returns whether the client still has to retry a batch that precedes one in this part. */
    boolean precede(ProduceRequestData part) {
        return !earliest.isEmpty() && ROUTING.requestItems(part).stream().anyMatch(this::followsReturned);
    }

    private void add(RoutedItem<PartitionProduceData> row) {
        int sequence = row.data() == null ? -1 : ProduceRouting.sequence(row.data());
        if (sequence >= 0 && !followsReturned(row)) {
            earliest.put(key(row), sequence);
            if (earliest.size() > MAX_PARTITIONS) {
                earliest.remove(earliest.keySet().iterator().next());
            }
        }
    }

    private boolean followsReturned(RoutedItem<PartitionProduceData> row) {
        Integer returned = earliest.get(key(row));
        int sequence = ProduceRouting.sequence(row.data());
        // Sequences wrap from Integer.MAX_VALUE to 0.
        return returned != null
                && sequence >= 0
                && sequence != returned
                && ((sequence - returned) & Integer.MAX_VALUE) < 1 << 30;
    }

    private static Map<Integer, PartitionProduceData> byKey(ProduceRequestData request) {
        Map<Integer, PartitionProduceData> batches = new HashMap<>();
        ROUTING.requestItems(request).forEach(row -> batches.put(key(row), row.data()));
        return batches;
    }

    private static int key(RoutedItem<?> row) {
        // The multiplier keeps the partitions of topics with similar names apart.
        return (row.name().hashCode() ^ row.topicId().hashCode()) * 0x9E3779B1 + row.partition();
    }
}
