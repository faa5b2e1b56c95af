package io.braid.log.merge;

import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.DirtyPart;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.index.MergedKeys;
import io.braid.log.merge.PartitionSource.TimedBatch;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.segment.SegmentSlice;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Decides which partitions one compaction pass writes, from the indexes alone. It visits the partitions of the pending
 * segments twice, so that it needs no list of them: {@link #survey} adds up their sizes, and the pass then asks for the
 * {@link #job} of each.
 *
 * <p>A partition below its dirty ratio is a <em>straggler</em>: its few dirty batches keep a segment alive that is
 * otherwise dead. The pass compacts the stragglers too if they reach their ratios together, counting all the space
 * that dirty batches occupy. The bytes copied per byte appended therefore stay within the bound that the ratio sets.
 * Used once, by one thread; blocks.
 */
final class CompactionCandidateScan {
    /** Bounds the memory of a pass. Further segments wait for the next one. */
    private static final int MAX_SEGMENTS = 64;

    /** The approximate space of a batch's entry header and index rows. */
    private static final int BATCH_OVERHEAD_BYTES = 96;

    private final SegmentList segments;
    private final PartitionSource source;
    private final PendingSegments pending;
    private final CompactionPolicy policy;
    private final long nowMs;
    private final List<Segment> examined = new ArrayList<>();
    private long examinedBytes;
    private boolean incomplete;
    private boolean takesStragglers;
    private double maxDirtyRatio;
    private PartitionKey settingsOf;
    private TopicCompaction settings;

    CompactionCandidateScan(
            SegmentList segments,
            PartitionSource source,
            PendingSegments pending,
            CompactionPolicy policy,
            long nowMs) {
        this.segments = segments;
        this.source = source;
        this.pending = pending;
        this.policy = policy;
        this.nowMs = nowMs;
    }

    /** Examines the pending segments, and returns the size of the partitions to compact. */
    PassSize survey() throws IOException {
        PassSize due = new PassSize();
        PassSize stragglers = new PassSize();
        double surplusBytes = 0;
        MergedKeys keys = takePending();
        for (PartitionKey key = keys.next(); key != null; key = keys.next()) {
            PartitionJob job = source.moveTo(key) ? eligible() : null;
            if (job == null) {
                continue;
            }
            maxDirtyRatio = Math.max(maxDirtyRatio, job.part().dirtyRatio());
            if (isDue(job)) {
                due.add(job.part(), source.clean());
                surplusBytes += job.part().dirtyBytes() + overheadBytes(job);
            } else if (isStraggler(job)) {
                stragglers.add(job.part(), source.clean());
                surplusBytes += overheadBytes(job) - job.missingBytes();
            }
        }
        takesStragglers = surplusBytes > 0;
        if (takesStragglers) {
            due.add(stragglers);
        }
        return due;
    }

    private MergedKeys takePending() throws IOException {
        MergedKeys keys = new MergedKeys();
        for (Segment segment : pending.due(segments, nowMs)) {
            if (examined.size() == MAX_SEGMENTS) {
                incomplete = true;
                break;
            }
            if (keys.add(DirectoryKeys.ofCompactedTopics(segments, segment, policy))) {
                examined.add(segment);
                examinedBytes += segment.endPosition();
            }
            pending.remove(segment);
        }
        return keys;
    }

    private long overheadBytes(PartitionJob job) {
        long batches = 0;
        for (SegmentSlice slice : source.dirty()) {
            batches += slice.endOffset() <= job.limitOffset() ? slice.entry().batches() : 0;
        }
        return Math.min(batches * BATCH_OVERHEAD_BYTES, 2 * job.part().dirtyBytes());
    }

    private boolean isDue(PartitionJob job) {
        return MergePlanner.isDue(job.part(), job.topic(), nowMs);
    }

    /** Excludes a partition that is too large to be worth copying, so that it does not hold back the others. */
    private boolean isStraggler(PartitionJob job) {
        return job.missingBytes() <= 2.0 * examinedBytes;
    }

    /** Adds the keys that {@link #survey} visited. */
    void addKeysTo(MergedKeys keys) throws IOException {
        for (Segment segment : examined) {
            keys.add(DirectoryKeys.ofCompactedTopics(segments, segment, policy));
        }
    }

    /** Returns the job for the source's current partition, or null if the pass does not compact it. */
    PartitionJob job() throws IOException {
        PartitionJob job = eligible();
        return job != null && (isDue(job) || (takesStragglers && isStraggler(job))) ? job : null;
    }

    /**
     * Returns the batches of the source's current partition that are sealed, before any open transaction, and older
     * than the minimum lag, or null if there are none. Schedules the partition for the time at which a lag expires.
     */
    private PartitionJob eligible() throws IOException {
        List<SegmentSlice> dirty = source.dirty();
        TopicCompaction topic = dirty.isEmpty() ? null : settings(source.key());
        if (topic == null) {
            return null;
        }
        long limit =
                Math.min(dirty.get(dirty.size() - 1).endOffset(), source.state().firstOpenOffset());
        if (topic.minLagMs() > 0) {
            TimedBatch young = source.firstDirtyAfter(nowMs - topic.minLagMs()).orElse(null);
            if (young != null && young.baseOffset() < limit) {
                limit = young.baseOffset();
                pending.addAfterLag(dirty, young, topic.minLagMs());
            }
        }
        long dirtyBytes = limit > source.dirtyOffset() ? source.bytesBelow(dirty, limit) : 0;
        if (dirtyBytes == 0) {
            return null;
        }
        boolean expires = topic.maxLagMs() < Long.MAX_VALUE;
        TimedBatch oldest = expires ? source.firstDirtyAfter(Long.MIN_VALUE).orElseThrow() : new TimedBatch(0, 0);
        DirtyPart part = new DirtyPart(source.bytesBelow(source.clean(), limit), dirtyBytes, oldest.newestMs());
        PartitionJob job = new PartitionJob(topic, part, limit);
        if (expires && !isDue(job)) {
            pending.addAfterLag(dirty, oldest, topic.maxLagMs());
        }
        return job;
    }

    private TopicCompaction settings(PartitionKey key) {
        if (settingsOf == null || settingsOf.idMsb() != key.idMsb() || settingsOf.idLsb() != key.idLsb()) {
            settingsOf = key;
            settings = policy.of(new Uuid(key.idMsb(), key.idLsb())).orElse(null);
        }
        return settings;
    }

    /** Makes the next scan examine the same segments, because the pass has left work in them. */
    void repeat() {
        examined.forEach(pending::add);
        incomplete = true;
    }

    /** Returns whether segments are still due. */
    boolean isIncomplete() {
        return incomplete;
    }

    double maxDirtyRatio() {
        return maxDirtyRatio;
    }
}
