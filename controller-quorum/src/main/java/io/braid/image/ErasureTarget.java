package io.braid.image;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A topic from which an erasure removes records.
 *
 * @param ends for each partition, the offset from which records are unaffected; sorted, and without empty partitions
 */
public record ErasureTarget(Kind kind, String name, Uuid topicId, List<End> ends) {
    private static final Comparator<End> BY_PARTITION = Comparator.comparingInt(End::partition);

    /** The order is persisted. */
    public enum Kind {
        /** The records with the erased keys. */
        KEYS,
        /** The dead letters of the erased records. */
        DEAD_LETTERS,
        /** A standby's copy of an erased topic, which is deleted when the erasure starts. */
        COPY
    }

    public record End(int partition, long offset) {}

    public ErasureTarget {
        ends = ends.stream()
                .filter(end -> end.offset() > 0)
                .sorted(BY_PARTITION)
                .toList();
    }

    /** Returns 0 for an unaffected partition. */
    public long endOffset(int partition) {
        int at = Collections.binarySearch(ends, new End(partition, 0), BY_PARTITION);
        return at < 0 ? 0 : ends.get(at).offset();
    }
}
