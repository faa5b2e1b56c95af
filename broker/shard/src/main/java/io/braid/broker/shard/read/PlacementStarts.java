package io.braid.broker.shard.read;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Remembers where the log ended when a read first used a key placement. From then on, the leader accepts no batch that was
 * validated under an earlier placement. Forgetting an entry only delays one read by a commit. Owned by the shard thread.
 */
final class PlacementStarts {
    private static final int MAX_ENTRIES = 256;

    private record Placement(Uuid topicId, long fingerprint) {}

    private final Map<Placement, Long> startLsns = new LinkedHashMap<>(0, 0.75f, true);

    /** Returns whether all entries from before the placement are committed. */
    boolean isCommitted(Uuid topicId, long fingerprint, long commitLsn, long nextLsn) {
        // The minimum also follows a truncation.
        long startLsn = startLsns.merge(new Placement(topicId, fingerprint), nextLsn, Math::min);
        if (startLsns.size() > MAX_ENTRIES) {
            startLsns.remove(startLsns.keySet().iterator().next());
        }
        return commitLsn >= startLsn;
    }
}
