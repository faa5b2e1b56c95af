package io.braid.perf.fleet;

import io.braid.perf.measure.LoadTopics;
import io.braid.perf.wire.RecordPattern;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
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
    /** The last Fetch version that uses topic names. */
    private static final short FETCH_VERSION = 12;

    private static final short LIST_VERSION = 6;
    private static final int PARTITIONS_PER_REQUEST = 2_000;
    private static final int SAMPLED_PARTITIONS = 10_000;
    private static final int MAX_BYTES = 16 << 20;
    private static final int NO_SESSION_EPOCH = -1;

    // The defaults of Kafka's consumer.
    private static final int PARTITION_MAX_BYTES = 1 << 20;
    private static final int MAX_WAIT_MS = 500;

    private final Router router;
    private final LoadTopics topics;
    private final Ledger ledger;
    private final RecordPattern pattern;
    private final Cleanup cleanup;
    private long fromSecond;
    private long counted;

    FleetReader(Router router, Ledger ledger, RecordPattern pattern, Cleanup cleanup) {
        this.router = router;
        this.topics = router.topics();
        this.ledger = ledger;
        this.pattern = pattern;
        this.cleanup = cleanup;
    }

    /** Estimates the number of records after the log start offsets, from evenly spaced partitions. */
    long retainedRecords() throws InterruptedException {
        int step = Math.max(1, topics.partitions() / SAMPLED_PARTITIONS);
        int[] sample = IntStream.iterate(0, partition -> partition < topics.partitions(), partition -> partition + step)
                .toArray();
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
            int[] partitions = IntStream.range(from, Math.min(topics.partitions(), from + PARTITIONS_PER_REQUEST))
                    .toArray();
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

    /** Fetches a partition from offset 0 until a response has records, and checks them. */
    void verifyFirst(int partition) throws InterruptedException {
        Chunk chunk = new Chunk(partition, new long[1]);
        router.exchange(ApiKeys.FETCH, FETCH_VERSION, new int[] {partition}, chunk::request, body -> {
            chunk.onResponse(body);
            if (chunk.next[0] > 0) {
                router.complete(partition);
            }
        });
    }

    private long[] listOffsets(int[] partitions, long timestamp) throws InterruptedException {
        long[] offsets = new long[partitions.length];
        router.exchange(
                ApiKeys.LIST_OFFSETS,
                LIST_VERSION,
                partitions,
                led -> new ListOffsetsRequestData()
                        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                        .setTopics(ByTopic.group(
                                topics,
                                led,
                                partition -> new ListOffsetsPartition()
                                        .setPartitionIndex(topics.partitionOf(partition))
                                        .setTimestamp(timestamp),
                                (name, entries) ->
                                        new ListOffsetsTopic().setName(name).setPartitions(entries))),
                body -> {
                    for (var topic : new ListOffsetsResponseData(body, LIST_VERSION).topics()) {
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
            router.exchange(ApiKeys.FETCH, FETCH_VERSION, unread, chunk::request, chunk::onResponse);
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
            return new FetchRequestData()
                    .setMinBytes(1)
                    .setMaxWaitMs(MAX_WAIT_MS)
                    .setMaxBytes(MAX_BYTES)
                    .setSessionEpoch(NO_SESSION_EPOCH)
                    .setTopics(ByTopic.group(
                            topics,
                            partitions,
                            partition -> new FetchPartition()
                                    .setPartition(topics.partitionOf(partition))
                                    .setFetchOffset(next[partition - first])
                                    .setPartitionMaxBytes(PARTITION_MAX_BYTES),
                            (name, entries) -> new FetchTopic().setTopic(name).setPartitions(entries)));
        }

        void onResponse(ByteBufferAccessor body) {
            FetchResponseData response = new FetchResponseData(body, FETCH_VERSION);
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
