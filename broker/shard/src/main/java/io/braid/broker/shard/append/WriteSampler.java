package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.controller.balance.LoadReport;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Counts a shard's writes, and finds its hottest partitions with a Space-Saving sketch of fixed size. Small batches are
 * sampled in proportion to their weight. Counting allocates nothing. Owned by the shard thread.
 */
public final class WriteSampler {
    private static final int SLOTS = 32;
    /** The weight from which every batch is counted.  */
    private static final int STRIDE = 8192;

    /**
     * The load of one partition.
     *
     * @param weight a lower bound for the partition's bytes plus the cost of its records, apart from sampling error
     */
    public record Count(Uuid topicId, int storedAs, long weight) {}

    /**
     * The writes of a shard.
     *
     * @param hottest in descending order
     */
    public record Sample(long bytes, long records, List<Count> hottest) {}

    private final Uuid[] topics = new Uuid[SLOTS];
    private final int[] partitions = new int[SLOTS];
    private final long[] weights = new long[SLOTS];
    /** The part of each weight that belongs to the slot's earlier partitions. */
    private final long[] inherited = new long[SLOTS];

    private final SplittableRandom random = new SplittableRandom(0);
    private long bytes;
    private long records;

    /** Counts the accepted batches, except for the temporary traffic of moves. */
    void onAppended(List<PartitionAppend> appends) {
        for (int i = 0; i < appends.size(); i++) {
            PartitionAppend append = appends.get(i);
            ByteBuffer batch = append.batch();
            if (append.error() == Errors.NONE
                    && !append.awaitsKey()
                    && !append.isMoved()
                    && batch.remaining() >= BatchHeader.SIZE) {
                add(
                        append.topicId(),
                        append.partition(),
                        batch.remaining(),
                        BatchHeader.count(batch, batch.position()));
            }
        }
    }

    void add(Uuid topicId, int storedAs, int batchBytes, int batchRecords) {
        bytes += batchBytes;
        records += batchRecords;
        long weight = batchBytes + (long) LoadReport.RECORD_BYTES * batchRecords;
        if (weight > random.nextInt(STRIDE)) {
            weights[slot(topicId, storedAs)] += Math.max(weight, STRIDE);
        }
    }

    /** Returns the partition's slot. A new partition takes over the lightest one. */
    private int slot(Uuid topicId, int storedAs) {
        int lightest = 0;
        for (int i = 0; i < SLOTS; i++) {
            if (partitions[i] == storedAs && topicId.equals(topics[i])) {
                return i;
            }
            lightest = weights[i] < weights[lightest] ? i : lightest;
        }
        topics[lightest] = topicId;
        partitions[lightest] = storedAs;
        inherited[lightest] = weights[lightest];
        return lightest;
    }

    /** Returns the writes since the previous call. */
    public Sample drain() {
        Sample sample = new Sample(
                bytes,
                records,
                IntStream.range(0, SLOTS)
                        .filter(i -> topics[i] != null)
                        .mapToObj(i -> new Count(topics[i], partitions[i], weights[i] - inherited[i]))
                        .sorted(Comparator.comparingLong(count -> -count.weight()))
                        .toList());
        bytes = 0;
        records = 0;
        Arrays.fill(topics, null);
        Arrays.fill(weights, 0);
        return sample;
    }
}
