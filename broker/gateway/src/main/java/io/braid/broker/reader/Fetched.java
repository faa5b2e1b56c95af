package io.braid.broker.reader;

import io.braid.log.table.FillerBatch;
import io.braid.protocol.fetch.CorruptionTag;
import io.braid.protocol.fetch.GivenUpTag;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * The fetch response for one partition.
 *
 * @param corruption names the corrupt offsets that caused the error
 * @param batches complete batches in a heap buffer
 * @param large a batch that is too large to decode; if present, {@code batches} is empty
 * @param logStart the log start offset, or -1 if it is unknown
 * @param end the last stable offset, or -1 if it is unknown
 * @param highWatermark exceeds {@code end} if an open transaction hides records, and is -1 if it is unknown
 * @param givenUp see {@link GivenUpTag}
 */
public record Fetched(
        int partition,
        Errors error,
        Optional<String> corruption,
        ByteBuffer batches,
        Optional<Large> large,
        List<AbortedTransaction> aborted,
        long logStart,
        long end,
        long highWatermark,
        long givenUp) {
    /** The size limit for a batch and for a record. */
    public static final int MAX_BYTES = 8 << 20;

    /** The size of the records that an event loop may decode. */
    private static final int CHEAP_BYTES = 64 << 10;

    private static final int UNKNOWN = -1;

    /** The header fields of an oversized batch. */
    public record Large(long baseOffset, long lastOffset, long timestampMs, long producerId, int sizeBytes, int epoch) {
        static Large of(ByteBuffer header) {
            return new Large(
                    BatchHeader.baseOffset(header, 0),
                    BatchHeader.lastOffset(header, 0),
                    BatchHeader.maxTimestamp(header, 0),
                    BatchHeader.isTransactional(header, 0) ? BatchHeader.producerId(header, 0) : UNKNOWN,
                    BatchHeader.sizeInBytes(header, 0),
                    BatchHeader.leaderEpoch(header, 0));
        }
    }

    /** Copies the records of a response and releases the originals. May read from a file. */
    public static Fetched of(PartitionData response) {
        boolean isLarge = response.records() != null && response.records().sizeInBytes() > MAX_BYTES;
        ByteBuffer copy = response.records() instanceof FetchedRecords records
                ? copy(records, isLarge ? BatchHeader.SIZE : records.sizeInBytes())
                : ByteBuffer.allocate(0);
        if (!isLarge) {
            verify(response.partitionIndex(), copy);
        }
        return new Fetched(
                response.partitionIndex(),
                Errors.forCode(response.errorCode()),
                CorruptionTag.in(response),
                isLarge ? ByteBuffer.allocate(0) : copy,
                isLarge ? Optional.of(Large.of(copy)) : Optional.empty(),
                response.abortedTransactions() == null ? List.of() : response.abortedTransactions(),
                response.logStartOffset(),
                response.errorCode() == Errors.NONE.code() ? response.lastStableOffset() : UNKNOWN,
                response.errorCode() == Errors.NONE.code() ? response.highWatermark() : UNKNOWN,
                GivenUpTag.in(response));
    }

    /** A leader sends batches that were just written without verifying them, and readers of decoded records cannot. */
    private static void verify(int partition, ByteBuffer batches) {
        for (int at = batches.position();
                at + BatchHeader.SIZE <= batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            int size = BatchHeader.sizeInBytes(batches, at);
            if (size < BatchHeader.SIZE || size > batches.limit() - at || !BatchHeader.verifyCrc(batches, at, size)) {
                throw new KafkaStorageException("the batch at offset " + BatchHeader.baseOffset(batches, at)
                        + " of partition " + partition + " is corrupt on disk");
            }
        }
    }

    /** Returns whether an event loop may decode a response, because its records are few, in memory and not compressed. */
    public static boolean isCheap(FetchResponseData response) {
        List<BaseRecords> all = new ArrayList<>();
        response.responses().forEach(topic -> topic.partitions().forEach(partition -> all.add(partition.records())));
        return isCheap(all);
    }

    /** Like the other overload, for the records of each partition, which may be null. */
    public static boolean isCheap(List<BaseRecords> all) {
        long bytes = 0;
        for (BaseRecords one : all) {
            bytes += one == null ? 0 : one.sizeInBytes();
            if (bytes > CHEAP_BYTES || (one instanceof FetchedRecords records && !isPlain(records))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(FetchedRecords records) {
        int at = 0;
        for (FetchedRecords.Part part : records.parts()) {
            if (part instanceof FetchedRecords.Bytes bytes) {
                ByteBuffer batches = bytes.buffer().nioBuffer().slice();
                while (at + BatchHeader.SIZE <= part.size() && BatchHeader.compression(batches, at) == 0) {
                    at += Math.max(BatchHeader.SIZE, BatchHeader.sizeInBytes(batches, at));
                }
            }
            if (at < part.size() || part instanceof FetchedRecords.FileRange) {
                return false;
            }
            at -= part.size();
        }
        return true;
    }

    static int sizeOf(PartitionData partition) {
        return partition.records() == null ? 0 : partition.records().sizeInBytes();
    }

    /** Releases the records of a response that have not been copied. */
    public static void release(FetchResponseData response) {
        response.responses()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    if (partition.records() instanceof FetchedRecords records) {
                        records.release();
                    }
                }));
    }

    /** Wraps a buffer that holds one committed batch, or nothing. */
    public static Fetched ofBatch(int partition, ByteBuffer batch) {
        return batch.remaining() > MAX_BYTES
                ? new Fetched(
                        partition,
                        Errors.NONE,
                        Optional.empty(),
                        ByteBuffer.allocate(0),
                        Optional.of(Large.of(batch)),
                        List.of(),
                        UNKNOWN,
                        UNKNOWN,
                        UNKNOWN,
                        UNKNOWN)
                : new Fetched(
                        partition,
                        Errors.NONE,
                        Optional.empty(),
                        batch,
                        Optional.empty(),
                        List.of(),
                        UNKNOWN,
                        UNKNOWN,
                        UNKNOWN,
                        UNKNOWN);
    }

    /** Returns the leader epoch of the last batch that starts below an offset, or -1. */
    public int epochBelow(long offset) {
        int epoch = large.map(Large::epoch).orElse(UNKNOWN);
        for (int at = batches.position();
                at + BatchHeader.SIZE <= batches.limit() && BatchHeader.baseOffset(batches, at) < offset;
                at += BatchHeader.sizeInBytes(batches, at)) {
            epoch = BatchHeader.leaderEpoch(batches, at);
        }
        return epoch;
    }

    /** The offsets from the first that a forced election may have given up, to the end of the last. */
    public record Loss(long first, long end) {}

    /** Returns the fillers and gaps that a reader passes between two offsets, unless nothing was given up there. */
    public Optional<Loss> lossIn(long from, long next) {
        long first = Long.MAX_VALUE;
        long last = -1;
        long expected = from;
        for (int at = batches.position();
                at + BatchHeader.SIZE <= batches.limit() && expected < next;
                at += BatchHeader.sizeInBytes(batches, at)) {
            long after = BatchHeader.lastOffset(batches, at) + 1;
            boolean filler = FillerBatch.isMarker(batches, at);
            long gapEnd = filler || BatchHeader.count(batches, at) == 0 ? after : BatchHeader.baseOffset(batches, at);
            if (gapEnd > expected && (filler || expected <= givenUp)) {
                first = Math.min(first, expected);
                last = gapEnd;
            }
            expected = Math.max(expected, after);
        }
        return last < 0 ? Optional.empty() : Optional.of(new Loss(first, last));
    }

    public int sizeBytes() {
        return large.map(Large::sizeBytes).orElse(batches.remaining());
    }

    private static ByteBuffer copy(FetchedRecords records, int size) {
        ByteBuffer copy = ByteBuffer.allocate(size);
        try {
            for (FetchedRecords.Part part : records.parts()) {
                int length = Math.min(part.size(), copy.remaining());
                if (part instanceof FetchedRecords.Bytes bytes) {
                    bytes.buffer().getBytes(bytes.buffer().readerIndex(), copy.array(), copy.position(), length);
                    copy.position(copy.position() + length);
                } else if (part instanceof FetchedRecords.FileRange range) {
                    read(range, length, copy);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            records.release();
        }
        return copy.flip();
    }

    private static void read(FetchedRecords.FileRange range, int length, ByteBuffer to) throws IOException {
        ByteBuffer room = to.slice(to.position(), length);
        while (room.hasRemaining()) {
            if (range.source().channel().read(room, range.position() + room.position()) < 0) {
                throw new EOFException("the segment ends in the middle of a batch");
            }
        }
        to.position(to.position() + length);
    }
}
