package io.braid.simulation;

import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The results of compaction on one replica's disk. The log keeps the original entries for replication, and consumers read through this overlay. */
final class CompactedBatches {
    /** The compacted payload of each changed batch; empty if the batch was removed. */
    private final IdentityHashMap<LogEntry, Optional<ByteBuffer>> replaced = new IdentityHashMap<>();

    private final Map<Partition, Long> ends = new LinkedHashMap<>();

    /** Returns a batch as compaction left it. */
    Optional<LogEntry> current(LogEntry batch) {
        return replaced.containsKey(batch) ? replaced.get(batch).map(batch::withPayload) : Optional.of(batch);
    }

    void replace(LogEntry batch, Optional<ByteBuffer> payload) {
        replaced.put(batch, payload);
    }

    /** Returns the offset up to which each partition is compacted. The caller may modify the map. */
    Map<Partition, Long> ends() {
        return ends;
    }
}
