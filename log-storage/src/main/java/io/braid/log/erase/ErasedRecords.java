package io.braid.log.erase;

import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The individual records that some erasures remove. Thread-safe. */
public interface ErasedRecords {
    /** Returns empty if the partition has no erased records. May block. */
    Optional<InPartition> in(Uuid topicId, int storedAs);

    /** Decides whether a record is erased. */
    interface RecordTest {
        /** Receives a record that is positioned at its key, and may read any of its fields. */
        boolean isErased(RecordInput record) throws IOException;
    }

    /** The erased records of one partition, all of which are below {@code endOffset}. */
    record InPartition(long endOffset, RecordTest test) {}

    /** Returns the offset from which a partition has no erased records, or 0 if it has none. */
    default long endOffset(Uuid topicId, int storedAs) {
        return in(topicId, storedAs).map(InPartition::endOffset).orElse(0L);
    }
}
