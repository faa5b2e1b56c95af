package io.braid.broker.queue.read;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.core.Scan;
import io.braid.broker.queue.core.ScanResult;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.DelayHeader;
import io.braid.broker.share.DelaySyntax;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Runs one {@link Scan}. It decompresses a batch only for keys, delay headers or the gaps of compaction. Used by one thread. */
public final class LogScanner {
    /** The log bytes that a scan may read for each item that it may return. */
    private static final int BYTES_PER_ITEM = 256;

    private static final int MAX_READ_BYTES = 1 << 20;

    /** Rounding can put the clock of the shard threads this far ahead of the wall clock. Stored due times include it. */
    private static final long CLOCK_LEAD_MS = 1;

    private final QueueLog log;
    private final Scan scan;
    private final Scan.Mode mode;
    private final ToLongFunction<Uuid> retentionMs;
    private final ScanResult result;
    private final LaneHash hash = new LaneHash();
    private final BufferSupplier buffers = BufferSupplier.create();
    private final long endOffset;
    /** The offset before which the scan stopped, or -1. */
    private long stoppedAt = -1;

    private boolean held;

    // The retention of the last topic that had a delay header.
    private Uuid retainedTopic;
    private long retainedMs;

    /** @param retentionMs returns the time for which a topic keeps records, or -1 if there is no limit */
    public LogScanner(QueueLog log, Scan scan, ToLongFunction<Uuid> retentionMs) {
        this.log = log;
        this.scan = scan;
        this.mode = scan.mode();
        this.retentionMs = retentionMs;
        result = new ScanResult(scan);
        endOffset = Math.min(scan.endOffset(), log.snapshot.highWatermark());
    }

    /** Returns whether a scan needs more than the headers of batches. */
    public static boolean readsRecords(Scan.Mode mode) {
        return mode.delays() != DelaySyntax.NONE || mode.ordering() == QueueOrdering.KEY;
    }

    /** See {@code QueueIo.findDueTimes}.  */
    public static NavigableMap<Long, Long> dueTimes(QueueLog log, List<AcquiredRange> ranges) throws IOException {
        NavigableMap<Long, Long> dueTimes = new TreeMap<>();
        ranges.forEach(range -> dueTimes.put(range.firstOffset(), ScanResult.NONE));
        log.forEachRecord(new Selection(ranges), (offset, batch, record) -> {
            record.skipField();
            DelayHeader header = DelayHeader.read(record, DelaySyntax.EXTENDED);
            if (header != null) {
                long dueMs = header.dueMs(record.timestamp());
                dueTimes.merge(
                        dueTimes.floorKey(offset),
                        dueMs == ScanResult.MALFORMED ? dueMs : dueMs + CLOCK_LEAD_MS,
                        (known, next) -> known == ScanResult.NONE ? next : Math.max(known, next));
            }
        });
        return dueTimes;
    }

    public ScanResult run() throws IOException {
        if (scan.kind() != Scan.Kind.FORWARD && endOffset < scan.endOffset()) {
            throw new SegmentDeletedException("the high watermark is below the cursor");
        }
        int maxBytes = (int) Math.min(MAX_READ_BYTES, (long) scan.maxItems() * BYTES_PER_ITEM);
        long next = scan.fromOffset();
        boolean reads = true;
        while (reads && next < endOffset) {
            long reached = log.forEach(next, endOffset, maxBytes, this::visit);
            next = stoppedAt >= 0 ? stoppedAt : reached;
            reads = stoppedAt < 0 && scan.kind() == Scan.Kind.DELAYED;
        }
        if (scan.kind() == Scan.Kind.FORWARD) {
            result.expiryStamp(log.expiryStamp(scan.fromOffset()));
        }
        return result.finish(next, log.snapshot.logStartOffset(), next < endOffset && !held);
    }

    private boolean visit(QueueBatch batch) throws IOException {
        long first = Math.max(batch.firstOffset(), scan.fromOffset());
        long last = Math.min(batch.lastOffset(), endOffset - 1);
        if (first > last
                || batch.count() == 0
                || (batch.topic().equals(mode.deadLetterTopic()) && log.covers(batch.topic()))) {
            return true;
        }
        held = batch.open() && scan.kind() == Scan.Kind.FORWARD;
        if (held || result.isFull()) {
            return stopAt(first);
        }
        long tenant = log.tenantOf(batch, hash);
        long partitionLane = mode.ordering() == QueueOrdering.NONE
                ? ScanResult.NONE
                : hash.ofPartition(batch.topicId(), batch.partition());
        int recordBytes = batch.sizeInBytes() / batch.count();
        if (readsRecords(mode) || !batch.isDense()) {
            return visitRecords(batch, first, last, partitionLane, tenant);
        }
        if (partitionLane == ScanResult.NONE) {
            result.add(first, (int) (last - first + 1), recordBytes, ScanResult.NONE, tenant, ScanResult.NONE);
            return true;
        }
        for (long offset = first; offset <= last; offset++) {
            if (result.isFull()) {
                return stopAt(offset);
            }
            result.add(offset, 1, recordBytes, partitionLane, tenant, ScanResult.NONE);
        }
        return true;
    }

    private boolean visitRecords(QueueBatch batch, long first, long last, long partitionLane, long tenant)
            throws IOException {
        int recordBytes = batch.sizeInBytes() / batch.count();
        long runEnd = -1;
        try (RecordInput record = RecordInput.ofStored(batch.bytes(), batch.at(), buffers)) {
            while (record.next() && batch.offset() + record.offsetDelta() <= last) {
                long offset = batch.offset() + record.offsetDelta();
                if (offset < first) {
                    continue;
                }
                long lane = readLane(record, partitionLane);
                long dueMs = mode.delays() != DelaySyntax.NONE ? readDueMs(batch, record) : ScanResult.NONE;
                boolean plain = lane == ScanResult.NONE && dueMs == ScanResult.NONE;
                if (scan.kind() == Scan.Kind.DELAYED && dueMs == ScanResult.NONE) {
                    continue;
                }
                if (plain && offset == runEnd) {
                    result.extendLast();
                } else if (result.isFull()) {
                    return stopAt(offset);
                } else {
                    result.add(offset, 1, recordBytes, lane, tenant, dueMs);
                }
                runEnd = plain ? offset + 1 : -1;
            }
        }
        return true;
    }

    private long readLane(RecordInput record, long partitionLane) throws IOException {
        if (mode.ordering() == QueueOrdering.KEY) {
            return hash.ofKey(partitionLane, record);
        }
        record.skipField();
        return partitionLane;
    }

    private long readDueMs(QueueBatch batch, RecordInput record) throws IOException {
        DelayHeader header = DelayHeader.read(record, mode.delays());
        if (header == null) {
            return ScanResult.NONE;
        }
        if (!batch.topicId().equals(retainedTopic)) {
            retainedTopic = batch.topicId();
            retainedMs = retentionMs.applyAsLong(retainedTopic);
        }
        long timestampMs = record.timestamp();
        long dueMs = header.dueMs(timestampMs);
        if (dueMs != ScanResult.MALFORMED) {
            boolean expires = retainedMs >= 0 && timestampMs >= 0 && dueMs - timestampMs > retainedMs;
            dueMs = (expires ? -1 : 1) * (dueMs + CLOCK_LEAD_MS);
        }
        if (dueMs < 0 && result.problem().isEmpty()) {
            result.report("Offset " + record.offset() + " of " + batch.topic() + "-" + batch.partition()
                    + " has an invalid delay. " + header.problem(timestampMs));
        }
        return dueMs;
    }

    private boolean stopAt(long offset) {
        stoppedAt = offset;
        return false;
    }
}
