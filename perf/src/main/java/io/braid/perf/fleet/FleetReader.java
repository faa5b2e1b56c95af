package io.braid.perf.fleet;

import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.RecordPattern;
import io.braid.perf.wire.Requests;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Compares the partitions on their leaders with the {@link Ledger}, and throws a {@link KafkaException} at the first
 * difference. Owned by one thread; blocks.
 */
final class FleetReader {
    private static final int PARTITIONS_PER_REQUEST = 2_000;
    private static final int SAMPLED_PARTITIONS = 10_000;
    private static final int MAX_BYTES = 16 << 20;

    private final Router router;
    private final LoadTopics topics;
    private final Ledger ledger;
    private final RecordPattern pattern;
    private final Cleanup cleanup;
    private long fromSecond;
    private long counted;

    FleetReader(Router router, Ledger ledger, RecordPattern pattern, Cleanup cleanup) {
        this.router = router;
        this.topics = router.topics;
        this.ledger = ledger;
        this.pattern = pattern;
        this.cleanup = cleanup;
    }

    /** Estimates the number of records after the log start offsets, from evenly spaced partitions. */
    long retainedRecords() throws InterruptedException {
        int[] sample = topics.sample(SAMPLED_PARTITIONS, 0);
        long records = Arrays.stream(sample).mapToLong(ledger::endOffset).sum()
                - Arrays.stream(listOffsets(sample, ListOffsetsRequest.EARLIEST_TIMESTAMP))
                        .sum();
        return records * topics.partitions() / sample.length;
    }

    /**
     * Checks the end offset of every partition, and reads and checks every retained record.
     *
     * @param second the first timestamp to count, in seconds since the epoch
     * @param progress is increased by each finished partition
     * @return the number of records from that time, excluding those that compaction may remove
     */
    long verify(long second, AtomicLong progress) throws InterruptedException {
        fromSecond = second;
        counted = 0;
        for (int from = 0; from < topics.partitions(); from += PARTITIONS_PER_REQUEST) {
            int[] partitions = topics.range(from, PARTITIONS_PER_REQUEST);
            long[] ends = listOffsets(partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
            for (int i = 0; i < partitions.length; i++) {
                if (ends[i] != ledger.endOffset(partitions[i])) {
                    throw mismatch(partitions[i], "ends at offset " + ends[i]);
                }
            }
            read(partitions);
            progress.addAndGet(partitions.length);
        }
        return counted;
    }

    /** Reads and checks consecutive partitions from offset 0, without requesting their offsets. */
    void verifyFromZero(int[] partitions) throws InterruptedException {
        Chunk chunk = new Chunk(partitions[0], new long[partitions.length]);
        router.exchange(Api.FETCH, partitions, chunk::request, chunk::onResponse);
    }

    /** Returns the number of correct records so far. */
    long counted() {
        return counted;
    }

    /** Fetches a partition from offset 0 until a response has records, and checks them. */
    void verifyFirst(int partition) throws InterruptedException {
        Chunk chunk = new Chunk(partition, new long[1]);
        router.exchange(Api.FETCH, new int[] {partition}, chunk::request, response -> {
            chunk.onResponse(response);
            if (chunk.next[0] > 0) {
                router.complete(partition);
            }
        });
    }

    private long[] listOffsets(int[] partitions, long timestamp) throws InterruptedException {
        long[] offsets = new long[partitions.length];
        Function<int[], ApiMessage> request = led -> Requests.listOffsets(topics.at(led), timestamp);
        router.exchange(Api.LIST_OFFSETS, partitions, request, response -> {
            for (var topic : response.topics()) {
                for (var result : topic.partitions()) {
                    int partition = topics.indexOf(topic.name(), result.partitionIndex());
                    if (router.succeeded(result.errorCode(), null)) {
                        offsets[Arrays.binarySearch(partitions, partition)] = result.offset();
                        router.complete(partition);
                    }
                }
            }
        });
        return offsets;
    }

    /** Reads consecutive partitions to their ends. Starts again if their log start offsets overtake the reader. */
    private void read(int[] partitions) throws InterruptedException {
        long countedBefore = counted;
        Chunk chunk;
        do {
            counted = countedBefore;
            chunk = new Chunk(partitions[0], listOffsets(partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP));
            int[] unread = Arrays.stream(partitions).filter(chunk::hasMore).toArray();
            router.exchange(Api.FETCH, unread, chunk::request, chunk::onResponse);
        } while (chunk.overtaken);
    }

    private KafkaException mismatch(int partition, String problem) {
        return new KafkaException(topics.at(partition) + " " + problem + ", after " + ledger.endOffset(partition)
                + " acknowledged records");
    }

    /** The read positions of consecutive partitions. */
    private final class Chunk {
        private final int first;
        private final long[] next;
        private boolean overtaken;

        Chunk(int first, long[] startOffsets) {
            this.first = first;
            this.next = startOffsets;
        }

        boolean hasMore(int partition) {
            return next[partition - first] < ledger.endOffset(partition);
        }

        FetchRequestData request(int[] partitions) {
            return Requests.fetch(topics.at(partitions), MAX_BYTES, i -> next[partitions[i] - first]);
        }

        void onResponse(FetchResponseData response) {
            router.succeeded(response.errorCode(), null);
            boolean advanced = false;
            for (var topic : response.responses()) {
                for (var result : topic.partitions()) {
                    advanced |= onPartition(topics.indexOf(topic.topic(), result.partitionIndex()), result);
                }
            }
            if (!advanced) {
                router.succeeded(Errors.OFFSET_NOT_AVAILABLE.code(), "no records at " + topics.at(first) + " or later");
            }
        }

        /** Returns whether the partition's position changed. */
        private boolean onPartition(int partition, FetchResponseData.PartitionData result) {
            long before = next[partition - first];
            if (result.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code() && (cleanup.expires() || cleanup.compacts())) {
                overtaken = true;
                next[partition - first] = ledger.endOffset(partition);
            } else if (router.succeeded(result.errorCode(), null)
                    && result.records() instanceof MemoryRecords records) {
                records.batches().forEach(batch -> check(partition, batch));
            }
            if (!hasMore(partition)) {
                router.complete(partition);
            }
            return next[partition - first] != before;
        }

        private void check(int partition, RecordBatch batch) {
            batch.ensureValid();
            long expected = next[partition - first];
            for (Record record : batch) {
                if (record.offset() < expected || (record.offset() > expected && !cleanup.compacts())) {
                    throw mismatch(partition, "returned offset " + record.offset() + " instead of " + expected);
                }
                if (!pattern.matches(record.value(), partition, record.offset())) {
                    throw mismatch(partition, "has a wrong value at offset " + record.offset());
                }
                boolean superseded = cleanup.compacts() && record.offset() < ledger.endOffset(partition) - 1;
                counted += !superseded && record.timestamp() / 1_000 >= fromSecond ? 1 : 0;
            }
            next[partition - first] = Math.max(expected, batch.nextOffset());
        }
    }
}
