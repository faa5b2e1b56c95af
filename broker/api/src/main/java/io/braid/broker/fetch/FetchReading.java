package io.braid.broker.fetch;

import io.braid.log.disk.SegmentGoneException;
import io.braid.log.read.ReadableRecords;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the batches of a round, partition by partition in their order, within the byte limits of the request.
 *
 * <p>As in Kafka, the first batch of the answer goes out even when it is larger than every limit, so that a client always
 * gets on. Runs on an event loop when everything asked for is hot, else on a reader thread.
 */
final class FetchReading {
    private static final Logger LOG = LoggerFactory.getLogger(FetchReading.class);

    private FetchReading() {}

    /**
     * What was read.
     *
     * @param bytes of records
     * @param full whether there is more than found room; asked only where the bytes are fewer than the client waits for
     * @param throttled whether nothing was read because the client is over its quota or the memory budget is exhausted
     */
    record Found(long bytes, boolean full, boolean throttled) {}

    /** Whether all that may be read is in memory, so that no disk is waited for. */
    static boolean allHot(List<FetchPartition> partitions) {
        for (FetchPartition p : partitions) {
            if (!p.comparesEpochsAtOnce()
                    || (p.hasDataToRead() && !p.snapshot().view().orElseThrow().hot(p.fetchOffset()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads for a client that waits for {@code minBytes}, until {@code maxBytes}, or what the budget grants of them, are used
     * up. Partitions keep their records; the budget gets back what they hold when they were sent or dropped.
     */
    static Found read(
            List<FetchPartition> partitions,
            int minBytes,
            int maxBytes,
            ByteBufAllocator allocator,
            FetchBudget budget) {
        partitions.forEach(FetchReading::prepare);
        long bytes = read(partitions, maxBytes, allocator, budget);
        boolean full = bytes == 0
                ? partitions.stream().anyMatch(FetchPartition::hasUnscannedEntries)
                : bytes < minBytes && partitions.stream().anyMatch(FetchReading::hasMore);
        return new Found(bytes, full, false);
    }

    /** Finds the ends and errors of the partitions for a client that has exceeded its quota. */
    static Found readNothing(List<FetchPartition> partitions) {
        partitions.forEach(FetchReading::prepare);
        return new Found(0, partitions.stream().anyMatch(FetchPartition::hasDataToRead), true);
    }

    private static void prepare(FetchPartition p) {
        try {
            p.compareEpochs();
            p.resolveEndOffset();
        } catch (SegmentGoneException e) {
            p.fail(Errors.OFFSET_NOT_AVAILABLE); // retention was faster; the client asks again
        } catch (IOException e) {
            fail(p, e);
        }
    }

    /** Whether a partition has more than it gave, as its limit, that of the request or the end of a segment was reached. */
    private static boolean hasMore(FetchPartition p) {
        try {
            return p.hasDataToRead()
                    && p.snapshot()
                            .view()
                            .orElseThrow()
                            .hasMoreThan(p.records().sizeInBytes(), p.fetchOffset(), p.endOffset());
        } catch (IOException e) {
            return false; // the next look at it will tell why
        }
    }

    private static long read(
            List<FetchPartition> partitions, int maxBytes, ByteBufAllocator allocator, FetchBudget budget) {
        int granted = budget.take((int) Math.min(maxBytes, wanted(partitions)));
        long total = read(partitions, granted, allocator);
        long inMemory = 0;
        FetchPartition last = null;
        for (FetchPartition p : partitions) {
            if (p.records().sizeInBytes() > 0) {
                inMemory += bytesInMemory(p.records());
                last = p;
            }
        }
        budget.add(inMemory - granted);
        if (inMemory > 0) {
            long held = inMemory;
            last.records(last.takeRecords().andThen(() -> budget.give(held)));
        }
        return total;
    }

    private static long wanted(List<FetchPartition> partitions) {
        long bytes = 0;
        for (FetchPartition p : partitions) {
            if (p.hasDataToRead()) {
                bytes += p.maxBytes();
            }
        }
        return bytes;
    }

    private static long bytesInMemory(FetchedRecords records) {
        long bytes = 0;
        for (FetchedRecords.Part part : records.parts()) {
            bytes += part instanceof FetchedRecords.Bytes ? part.size() : 0;
        }
        return bytes;
    }

    private static long read(List<FetchPartition> partitions, int maxBytes, ByteBufAllocator allocator) {
        long left = maxBytes;
        long total = 0;
        for (FetchPartition p : partitions) {
            if (!p.hasDataToRead() || (left <= 0 && total > 0)) {
                continue;
            }
            FetchedRecords records = readOne(p, (int) Math.min(Math.max(left, 0), p.maxBytes()), total == 0, allocator);
            p.records(records);
            total += records.sizeInBytes();
            left -= records.sizeInBytes();
        }
        return total;
    }

    private static FetchedRecords readOne(
            FetchPartition p, int maxBytes, boolean atLeastOneBatch, ByteBufAllocator allocator) {
        ReadableRecords view = p.snapshot().view().orElseThrow();
        try {
            FetchedRecords records = view.read(p.fetchOffset(), maxBytes, atLeastOneBatch, p.endOffset(), allocator);
            if (p.mayHaveAborted() && records.sizeInBytes() > 0) {
                p.recordsEndAt(endOf(records, view, p));
            }
            return records;
        } catch (SegmentGoneException e) {
            // Retention removed the segment after the look; the client asks again and is told where the log starts.
            return FetchedRecords.EMPTY;
        } catch (IOException | RuntimeException | StackOverflowError | OutOfMemoryError e) {
            // When memory for buffers is short, others give some back: the client asks again.
            fail(p, e);
            return FetchedRecords.EMPTY;
        }
    }

    /** Where the records end, or a later offset. */
    private static long endOf(FetchedRecords records, ReadableRecords view, FetchPartition p) throws IOException {
        try {
            return view.endOffsetOf(records.sizeInBytes(), p.fetchOffset());
        } catch (SegmentGoneException e) {
            return p.endOffset();
        } catch (IOException e) {
            records.release();
            throw e;
        }
    }

    private static void fail(FetchPartition p, Throwable e) {
        LOG.error(
                "event=fetch_failed topic={} partition={}", p.topicId(), p.key().partition(), e);
        p.fail(Errors.KAFKA_STORAGE_ERROR);
    }
}
