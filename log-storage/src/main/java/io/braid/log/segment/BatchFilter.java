package io.braid.log.segment;

import io.braid.log.table.PartitionKey;
import java.nio.ByteBuffer;

/** Removes erased records from the batches of a segment that is being rewritten. Thread-safe. */
public interface BatchFilter {
    BatchFilter NONE = (partition, batch) -> batch;

    /** Returns a batch with the same offsets, possibly the same buffer. Both are between position and limit. */
    ByteBuffer apply(PartitionKey partition, ByteBuffer batch);
}
