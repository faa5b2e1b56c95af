package io.braid.log.retention;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionTableSnapshot;
import io.braid.log.table.TransactionSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;

/**
 * Applies {@link RetentionRule} to the partitions of a snapshot. A log start offset never passes the first offset of a
 * transaction that is open in the snapshot. Used by one thread.
 */
public final class PartitionRetention implements RetentionScan {
    private static final int GROUP_SIZE = 64;

    private final PartitionTableSnapshot partitions;
    private final TransactionSnapshot transactions;
    private final IndexSnapshot index;
    private final List<Segment> segments;
    private final OldestRecords oldest;
    private final int activeSegment;
    private final LongConsumer onSmallest;

    private long smallestMs = Long.MAX_VALUE;

    /**
     * Creates a scan.
     *
     * @param segments the segments at the time of the snapshot, oldest first
     * @param oldest the log's cache, kept between scans
     * @param activeSegment the ordinal of the active segment, or -1 if there is none
     * @param onSmallest receives the smallest {@code retention.ms} of the data in the active segment
     */
    public PartitionRetention(
            PartitionTableSnapshot partitions,
            TransactionSnapshot transactions,
            IndexSnapshot index,
            List<Segment> segments,
            OldestRecords oldest,
            int activeSegment,
            LongConsumer onSmallest) {
        this.partitions = partitions;
        this.transactions = transactions;
        this.index = index;
        this.segments = segments;
        this.oldest = oldest;
        this.activeSegment = activeSegment;
        this.onSmallest = onSmallest;
    }

    @Override
    public List<LogStartAdvance> run(RetentionPolicy policy, long nowMs) throws IOException {
        List<LogStartAdvance> advances = new ArrayList<>();
        RowGroup rows = new RowGroup(policy);
        long referenceMs = policy.referenceTimeMs(nowMs);
        try {
            partitions.forEach(row -> {
                rows.add(row);
                if (rows.count == GROUP_SIZE) {
                    advance(rows, referenceMs, advances);
                }
            });
            advance(rows, referenceMs, advances);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        onSmallest.accept(smallestMs);
        return advances;
    }

    /**
     * A group of rows whose topic settings are looked up together. With a million topics, each lookup is a cache miss.
     */
    private final class RowGroup {
        private final RetentionPolicy policy;
        private final int[] rows = new int[GROUP_SIZE];
        private final Uuid[] topics = new Uuid[GROUP_SIZE];
        private final Retention[] found = new Retention[GROUP_SIZE];
        private int count;

        RowGroup(RetentionPolicy policy) {
            this.policy = policy;
        }

        void add(int row) {
            rows[count] = row;
            topics[count++] = new Uuid(partitions.topicIdMsb(row), partitions.topicIdLsb(row));
        }
    }

    /** Applies retention to the group's partitions and clears the group. */
    private void advance(RowGroup some, long nowMs, List<LogStartAdvance> advances) {
        some.policy.of(some.topics, some.count, some.found);
        for (int i = 0; i < some.count; i++) {
            int row = some.rows[i];
            note(row, some.found[i]);
            long start;
            try {
                start = newLogStart(row, some.found[i], nowMs);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (start > partitions.logStartOffset(row)) {
                advances.add(new LogStartAdvance(
                        partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row), start));
            }
        }
        some.count = 0;
    }

    @Override
    public void capRoll(RetentionPolicy policy) {
        partitions.forEach(row -> {
            if (isActive(row)) {
                note(row, policy.of(new Uuid(partitions.topicIdMsb(row), partitions.topicIdLsb(row))));
            }
        });
        onSmallest.accept(smallestMs);
    }

    private boolean isActive(int row) {
        return activeSegment >= 0 && partitions.newestSegment(row) == activeSegment;
    }

    private void note(int row, Retention retention) {
        if (retention.endsByTime() && isActive(row)) {
            smallestMs = Math.min(smallestMs, retention.ms());
        }
    }

    /**
     * Returns the log start offset that retention requires, or the current one if segments change during the lookup.
     */
    private long newLogStart(int row, Retention retention, long nowMs) throws IOException {
        long start = partitions.logStartOffset(row);
        // The transaction may commit before the result is applied, and this scan has not seen its marker.
        long limit = transactions.firstOpen(row, partitions.nextOffset(row));
        if (start >= limit) {
            return start;
        }
        try {
            if (retention.endsBySize()) {
                start = rule(row, retention).bySize(start);
            }
            if (retention.endsByTime() && start < limit) {
                start = afterExpired(row, start, retention, nowMs - retention.ms());
            }
            return Math.min(start, limit);
        } catch (SegmentDeletedException | ClosedChannelException e) {
            return partitions.logStartOffset(row);
        }
    }

    /** Applies retention.ms, without an index lookup if the cached timestamp has not expired. */
    private long afterExpired(int row, long start, Retention retention, long cutoffMs) throws IOException {
        oldest.survey(partitions, segments);
        if (oldest.timestampMs(partitions, row, start, retention) >= Math.max(1, cutoffMs)) {
            return start;
        }
        RetentionRule.Expiry expiry = rule(row, retention).byTime(start, cutoffMs);
        oldest.found(partitions, row, retention, expiry);
        return expiry.logStartOffset();
    }

    private RetentionRule rule(int row, Retention retention) {
        return new RetentionRule(
                index.of(partitions, row), partitions.nextOffset(row), partitions.sizeBytes(row), retention);
    }
}
