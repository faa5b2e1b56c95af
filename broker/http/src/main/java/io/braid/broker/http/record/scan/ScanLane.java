package io.braid.broker.http.record.scan;

import io.braid.broker.http.record.read.ScanWarning;
import io.braid.broker.reader.Fetched;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One ordered input of a scan, with the batches that have arrived but are unread. Used by one thread at a time. */
abstract class ScanLane {
    /** The heap size of the objects that describe a batch. */
    private static final int BATCH_OVERHEAD_BYTES = 160;

    /**
     * One batch.
     *
     * @param data empty if the batch is aborted
     * @param from the first unread offset
     * @param end the offset after the batch
     */
    record Batch(Fetched data, long from, long end, int leaderEpoch, long timestampMs) {
        static Batch of(int partition, ByteBuffer bytes, long from, boolean visible) {
            return new Batch(
                    Fetched.ofBatch(partition, visible ? bytes : bytes.slice(0, 0)),
                    from,
                    BatchHeader.lastOffset(bytes, 0) + 1,
                    BatchHeader.leaderEpoch(bytes, 0),
                    BatchHeader.maxTimestamp(bytes, 0));
        }

        int partition() {
            return data.partition();
        }

        Batch startingAt(long offset) {
            return new Batch(data, Math.max(from, offset), end, leaderEpoch, timestampMs);
        }
    }

    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private long responseBytes;
    private Optional<ScanWarning> obstacle = Optional.empty();

    /** Returns whether the lane has been read to the end that its first response reported. */
    abstract boolean atEnd();

    /** Moves the position to an offset in a batch, or to its end. */
    abstract void onRead(Batch batch, long next);

    /** Buffers the batches of a response, which stays on the heap until the last of them is read. */
    final void buffer(List<Batch> received, long bytes) {
        batches.addAll(received);
        responseBytes = bytes;
    }

    /** Marks the first batch as read up to an offset, exclusive. */
    final void advance(long next) {
        Batch batch = batches.remove();
        if (next < batch.end()) {
            batches.addFirst(batch.startingAt(next));
        }
        onRead(batch, next);
    }

    final boolean isEmpty() {
        return batches.isEmpty();
    }

    final Batch first() {
        return batches.element();
    }

    final Stream<Fetched> buffered() {
        return batches.stream().map(Batch::data);
    }

    final long heldBytes() {
        return isEmpty() ? 0 : responseBytes + (long) BATCH_OVERHEAD_BYTES * batches.size();
    }

    /** Returns the reason why the last request could not read beyond the buffered batches. */
    final Optional<ScanWarning> obstacle() {
        return obstacle;
    }

    final void setObstacle(Optional<ScanWarning> reason) {
        obstacle = reason;
    }
}
