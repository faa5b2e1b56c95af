package io.braid.broker.fetch;

import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.view.OvertakenException;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.ReadableRecords;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.log.table.AbortedRanges;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the batches of a round, partition by partition, within the byte limits of the request.
 *
 * <p>As in Kafka, the first batch of a response is returned even if it exceeds every limit, so that the client always
 * makes progress. Runs on an event loop if all requested data is in memory, and on a reader thread otherwise.
 */
final class FetchReader {
    private static final Logger LOG = LoggerFactory.getLogger(FetchReader.class);

    /** The number of partitions with data that get their share of the response strictly in the order of the request. */
    private static final int IN_REQUEST_ORDER = 128;

    private FetchReader() {}

    /**
     * The result of a read.
     *
     * @param bytes the size of the records
     * @param full whether more data is available than fit; evaluated only if {@code bytes} is below the request's
     *     minimum
     * @param throttled whether nothing was read because the client is over its quota or the memory budget is
     *     exhausted
     */
    record ReadResult(long bytes, boolean full, boolean throttled) {}

    /** Returns whether all data to be read is in memory, so that reading cannot block on disk. */
    static boolean allHot(List<FetchPartition> partitions) {
        for (FetchPartition p : partitions) {
            if (!p.comparesEpochsInMemory()
                    || (p.hasDataToRead() && !p.snapshot().view().orElseThrow().hot(p.fetchOffset()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads up to {@code maxBytes}, or as much as the budget grants, for a client that waits for {@code minBytes}. The
     * partitions hold their records, whose bytes return to the budget when they are sent or released.
     */
    static ReadResult read(
            List<FetchPartition> partitions,
            int minBytes,
            int maxBytes,
            ByteBufAllocator allocator,
            FetchBudget budget) {
        partitions.forEach(FetchReader::prepare);
        long bytes = read(partitions, maxBytes, allocator, budget);
        boolean full = bytes == 0
                ? partitions.stream().anyMatch(FetchPartition::hasUnscannedEntries)
                : bytes < minBytes && partitions.stream().anyMatch(FetchReader::hasMore);
        return new ReadResult(bytes, full, false);
    }

    /** Resolves only the end offsets and errors of the partitions, for a client that has exceeded its quota. */
    static ReadResult readNothing(List<FetchPartition> partitions) {
        partitions.forEach(FetchReader::prepare);
        return new ReadResult(0, partitions.stream().anyMatch(FetchPartition::hasDataToRead), true);
    }

    private static void prepare(FetchPartition p) {
        try {
            p.compareEpochs();
            p.resolveEndOffset();
        } catch (SegmentDeletedException e) {
            p.fail(Errors.OFFSET_NOT_AVAILABLE); // retention deleted the segment; the client retries
        } catch (IOException e) {
            fail(p, e);
        }
    }

    /**
     * Returns whether the read stopped early, at the partition's limit, the request's limit or the limit of one read.
     */
    private static boolean hasMore(FetchPartition p) {
        try {
            return p.hasDataToRead()
                    && p.snapshot()
                            .view()
                            .orElseThrow()
                            .hasMoreThan(p.records().sizeInBytes(), p.fetchOffset(), p.endOffset());
        } catch (IOException e) {
            return false; // the next read reports the error
        }
    }

    private static long read(
            List<FetchPartition> partitions, int maxBytes, ByteBufAllocator allocator, FetchBudget budget) {
        int granted = budget.reserve((int) Math.min(maxBytes, wanted(partitions)));
        long total = read(partitions, granted, allocator);
        long inMemory = 0;
        FetchPartition last = null;
        for (FetchPartition p : partitions) {
            if (p.records().sizeInBytes() > 0) {
                inMemory += p.records().bytesInMemory();
                last = p;
            }
        }
        budget.add(inMemory - granted);
        if (inMemory > 0) {
            long held = inMemory;
            last.records(last.takeRecords().andThen(() -> budget.release(held)));
        }
        return total;
    }

    private static long wanted(List<FetchPartition> partitions) {
        long bytes = 0;
        for (FetchPartition p : partitions) {
            if (p.hasDataToRead()) {
                bytes += Math.max(0, p.maxBytes());
            }
        }
        return bytes;
    }

    /**
     * Reads the first partitions in the order of the request. Their sizes show how many more are likely to fit, and
     * those are read in key order, so that consecutive lookups share index pages.
     */
    private static long read(List<FetchPartition> partitions, int maxBytes, ByteBufAllocator allocator) {
        if (partitions.size() <= IN_REQUEST_ORDER) {
            return readEach(partitions, 0, maxBytes, allocator);
        }
        List<FetchPartition> withData = new ArrayList<>(partitions);
        withData.removeIf(p -> !p.hasDataToRead());
        int done = Math.min(IN_REQUEST_ORDER, withData.size());
        long total = readEach(withData.subList(0, done), 0, maxBytes, allocator);
        while (done < withData.size()) {
            long likelyToFit = total == 0 ? done : (maxBytes - total) * done / total;
            if (likelyToFit <= 0) {
                break; // the other partitions come first in the next round
            }
            List<FetchPartition> next = withData.subList(done, (int) Math.min(withData.size(), done + likelyToFit));
            next.sort(ResolvedPartition::compareByKey);
            total = readEach(next, total, maxBytes, allocator);
            done += next.size();
        }
        return total;
    }

    /** Returns the size of the response's records, of which {@code before} bytes were read earlier. */
    private static long readEach(
            List<FetchPartition> partitions, long before, int maxBytes, ByteBufAllocator allocator) {
        long total = before;
        for (FetchPartition p : partitions) {
            long left = maxBytes - total;
            if (p.hasDataToRead() && (left > 0 || total == 0)) {
                p.records(readOne(p, (int) Math.min(Math.max(left, 0), p.maxBytes()), total == 0, allocator));
                total += p.records().sizeInBytes();
            }
        }
        return total;
    }

    private static FetchedRecords readOne(
            FetchPartition p, int maxBytes, boolean atLeastOneBatch, ByteBufAllocator allocator) {
        ReadableRecords view = p.snapshot().view().orElseThrow();
        try {
            FetchedRecords records = view.read(p.fetchOffset(), maxBytes, atLeastOneBatch, p.endOffset(), allocator);
            AbortedRanges aborted = p.snapshot().aborted();
            if (!aborted.isEmpty() && records.sizeInBytes() > 0) {
                long end = endOf(records, view, p);
                if (!p.readsCommitted()) {
                    return AbortedCommands.hideIn(records, aborted, p.fetchOffset(), end);
                }
                p.recordsEndAt(end);
            }
            return records;
        } catch (SegmentDeletedException e) {
            // Retention deleted the segment after the snapshot. The client retries and learns the new log start
            // offset.
            return FetchedRecords.EMPTY;
        } catch (NotCachedException e) {
            p.onDownloading(e.loaded());
            return FetchedRecords.EMPTY;
        } catch (IOException | RuntimeException | StackOverflowError | OutOfMemoryError e) {
            // A shortage of buffer memory is temporary, so the client can retry.
            fail(p, e);
            return FetchedRecords.EMPTY;
        }
    }

    /** Returns the end offset of the records, or a later offset. */
    private static long endOf(FetchedRecords records, ReadableRecords view, FetchPartition p) throws IOException {
        try {
            return view.endOffsetOf(records.sizeInBytes(), p.fetchOffset());
        } catch (SegmentDeletedException e) {
            return p.endOffset();
        } catch (IOException e) {
            records.release();
            throw e;
        }
    }

    private static void fail(FetchPartition p, Throwable e) {
        if (e instanceof StoreException || e instanceof NotCachedException) {
            p.onStoreFailed(); // the cache logs the cause
            return;
        }
        if (e instanceof OvertakenException) {
            // OFFSET_OUT_OF_RANGE would make the client reset its position, and skip or repeat other topics' records.
            p.fail(Errors.POSITION_OUT_OF_RANGE);
            return;
        }
        if (e instanceof CorruptBatchException) {
            p.onCorrupt(e.getMessage()); // the log reports the cause once
            return;
        }
        LOG.error(
                "event=fetch_failed topic={} partition={}", p.topicId(), p.key().partition(), e);
        p.fail(Errors.KAFKA_STORAGE_ERROR);
    }
}
