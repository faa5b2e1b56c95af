package io.braid.perf.fleet;

import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.RecordPattern;
import io.braid.perf.wire.Requests;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Writes single-record batches as a set of idempotent producers with {@code acks=all}, and checks the offset of every
 * acknowledgment. The producers write to each partition in turn, so its end offset determines both the next producer
 * and the sequence number, and memory does not grow with their number. Owned by one thread; blocks.
 */
final class FleetWriter {
    private static final int TIMEOUT_MS = 60_000;
    private static final int MAX_BATCHES = 2_000;
    private static final int MAX_REQUEST_BYTES = 2 << 20;

    private final Router router;
    private final LoadTopics topics;
    private final Ledger ledger;
    private final RecordPattern pattern;
    private final AtomicLong progress;
    private final SplittableRandom random = new SplittableRandom(1);
    private final BitSet chosen = new BitSet();
    private long[] producerIds;
    private ByteBuffer batches = ByteBuffer.allocate(0);

    /** @param progress is increased by each acknowledged record */
    FleetWriter(Router router, Ledger ledger, RecordPattern pattern, AtomicLong progress) {
        this.router = router;
        this.topics = router.topics;
        this.ledger = ledger;
        this.pattern = pattern;
        this.progress = progress;
        chosen.set(topics.partitions()); // Without a last bit that stays set, clearing a bit can scan the entire set.
    }

    /** Obtains the producer ids. Must precede the first write. */
    void initProducers(int producers) throws InterruptedException {
        producerIds = new long[producers];
        var request = new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MS);
        for (int i = 0; i < producers; i++) {
            var response = router.retries.until(
                    () -> router.call(null, Api.INIT_PRODUCER_ID, request),
                    result -> router.retries.succeeded(result.errorCode(), null));
            producerIds[i] = response.producerId();
        }
    }

    /** Returns the preferred maximum number of records in one write. */
    int maxRecords() {
        return Math.min(topics.partitions(), Math.min(MAX_BATCHES, MAX_REQUEST_BYTES / pattern.batchBytes()));
    }

    /**
     * Writes one record to each of the first partitions, in order.
     *
     * @param create whether the write also creates the topics
     */
    void writeInOrder(int count, boolean create) throws InterruptedException {
        for (int from = 0; from < count; from += maxRecords()) {
            int[] partitions = topics.range(from, Math.min(count - from, maxRecords()));
            if (create) {
                router.createOnFirstWrite(partitions);
            }
            write(partitions);
        }
    }

    /** Writes one record to each of {@code count} distinct random partitions. */
    void writeAtRandom(int count) throws InterruptedException {
        int[] partitions = new int[count];
        for (int i = 0; i < count; i++) {
            do {
                partitions[i] = random.nextInt(topics.partitions());
            } while (chosen.get(partitions[i]));
            chosen.set(partitions[i]);
        }
        Arrays.sort(partitions);
        for (int partition : partitions) {
            chosen.clear(partition);
        }
        write(partitions);
    }

    private void write(int[] partitions) throws InterruptedException {
        long timestampMs = System.currentTimeMillis();
        pattern.timestamp(timestampMs);
        if (batches.capacity() < partitions.length * pattern.batchBytes()) {
            batches = ByteBuffer.allocate(partitions.length * pattern.batchBytes());
        }
        write(partitions, timestampMs, this::batch);
    }

    /** Writes one single-record batch to each partition. A retry calls {@code batch} again. */
    void write(int[] partitions, long timestampMs, IntFunction<MemoryRecords> batch) throws InterruptedException {
        router.exchange(Api.PRODUCE, partitions, led -> request(led, batch), this::onResponse);
        ledger.add(partitions, timestampMs);
        progress.addAndGet(partitions.length);
    }

    private ProduceRequestData request(int[] partitions, IntFunction<MemoryRecords> batch) {
        batches.clear();
        return Requests.produce(topics.at(partitions), i -> batch.apply(partitions[i]));
    }

    private MemoryRecords batch(int partition) {
        int offset = ledger.endOffset(partition);
        long producerId = producerIds[offset % producerIds.length];
        return pattern.put(batches, partition, offset, producerId, offset / producerIds.length);
    }

    private void onResponse(ProduceResponseData response) {
        for (var topic : response.responses()) {
            int first = topics.indexOf(topic.name(), 0);
            for (var result : topic.partitionResponses()) {
                int partition = first + result.index();
                if (result.errorCode() == Errors.DUPLICATE_SEQUENCE_NUMBER.code()
                        || router.succeeded(result.errorCode(), result.errorMessage())) {
                    // The acknowledgment of a duplicate may have no offset.
                    if (result.baseOffset() >= 0 && result.baseOffset() != ledger.endOffset(partition)) {
                        throw new KafkaException(
                                "records were lost or duplicated: " + topics.at(partition) + " assigned offset "
                                        + result.baseOffset() + " instead of " + ledger.endOffset(partition));
                    }
                    router.complete(partition);
                }
            }
        }
    }
}
