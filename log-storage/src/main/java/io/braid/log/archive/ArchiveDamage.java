package io.braid.log.archive;

import io.braid.log.table.PartitionKey;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The results of a replica's last check of the store.
 *
 * @param objects the number of missing or corrupt objects, including the catalog
 * @param strandedObjects the number of segments with entries that the log has lost; known only to the leader
 * @param unreadable the live records that this replica can read neither locally nor from the store; at most {@link #MAX_RANGES}
 */
public record ArchiveDamage(int objects, int strandedObjects, List<Range> unreadable) {
    public static final int MAX_RANGES = 1000;
    static final ArchiveDamage NONE = new ArchiveDamage(0, 0, List.of());

    /** Both offsets are inclusive. */
    public record Range(PartitionKey partition, long firstOffset, long lastOffset) {
        public Uuid topicId() {
            return partition.topicId();
        }

        /** Returns the partition's number in this log, which differs from its own after a move. */
        public int storedAs() {
            return partition.partition();
        }
    }
}
