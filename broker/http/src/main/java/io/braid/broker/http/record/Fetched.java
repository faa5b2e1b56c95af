package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The fetch response for one partition.
 *
 * @param batches complete batches in a heap buffer
 * @param large a batch that is too large to decode; if present, {@code batches} is empty
 * @param end the last stable offset, or -1 if it is unknown
 */
record Fetched(
        int partition,
        Errors error,
        ByteBuffer batches,
        Optional<Large> large,
        List<AbortedTransaction> aborted,
        long end) {
    /** The size limit for a batch and for a record. */
    static final int MAX_BYTES = HttpLimits.MAX_RECORD_BYTES;

    private static final int UNKNOWN = -1;

    /** The header fields of an oversized batch. */
    record Large(long baseOffset, long lastOffset, long timestampMs, long producerId, int sizeBytes) {
        static Large of(ByteBuffer header) {
            return new Large(
                    BatchHeader.baseOffset(header, 0),
                    BatchHeader.lastOffset(header, 0),
                    BatchHeader.maxTimestamp(header, 0),
                    BatchHeader.isTransactional(header, 0) ? BatchHeader.producerId(header, 0) : UNKNOWN,
                    BatchHeader.sizeInBytes(header, 0));
        }
    }

    /** Copies the records of a response and releases the originals. May read from a file. */
    static Fetched of(PartitionData response) {
        boolean isLarge = response.records() != null && response.records().sizeInBytes() > MAX_BYTES;
        ByteBuffer copy = response.records() instanceof FetchedRecords records
                ? copy(records, isLarge ? BatchHeader.SIZE : records.sizeInBytes())
                : ByteBuffer.allocate(0);
        return new Fetched(
                response.partitionIndex(),
                Errors.forCode(response.errorCode()),
                isLarge ? ByteBuffer.allocate(0) : copy,
                isLarge ? Optional.of(Large.of(copy)) : Optional.empty(),
                response.abortedTransactions() == null ? List.of() : response.abortedTransactions(),
                response.errorCode() == Errors.NONE.code() ? response.lastStableOffset() : UNKNOWN);
    }

    /** Wraps a buffer that holds one committed batch, or nothing. */
    static Fetched ofBatch(int partition, ByteBuffer batch) {
        return batch.remaining() > MAX_BYTES
                ? new Fetched(
                        partition,
                        Errors.NONE,
                        ByteBuffer.allocate(0),
                        Optional.of(Large.of(batch)),
                        List.of(),
                        UNKNOWN)
                : new Fetched(partition, Errors.NONE, batch, Optional.empty(), List.of(), UNKNOWN);
    }

    int sizeBytes() {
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
