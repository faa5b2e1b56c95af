package io.braid.cli.mirror.verify;

import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads one side of a partition. Confined to one thread. Methods block, and throw a KafkaException if a read fails. */
interface PartitionReader {

    /**
     * The offsets of a partition at one time.
     *
     * @param stable the last stable offset
     * @param end the high watermark
     */
    record Bounds(long start, long stable, long end) {
        static final Bounds EMPTY = new Bounds(0, 0, 0);
    }

    /** The outcome of a batch's transaction. A batch outside any transaction is committed. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        /** The batch is transactional, and at or after the last stable offset. */
        UNDECIDED
    }

    /** A batch with the outcome of its transaction. */
    record Batch(RecordBatch content, Outcome outcome) {}

    /** Returns the bounds that were last requested. */
    Bounds bounds();

    /** Requests the current bounds. */
    Bounds refresh();

    /** Returns the next batches from the one that contains or follows an offset, or none if only a gap remains. */
    List<Batch> read(long offset);

    boolean isCompacted();
}
