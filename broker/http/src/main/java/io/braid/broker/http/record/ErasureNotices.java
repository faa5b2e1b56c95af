package io.braid.broker.http.record;

import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the erasures of keys that an event stream must report, because no tombstone does. Used by one thread at a time. */
final class ErasureNotices {
    private final TopicImage topic;
    private final Optional<byte[]> key;
    private Erasures seen;

    /** @param key the stored bytes of the only key that the stream follows */
    ErasureNotices(TopicImage topic, Optional<byte[]> key, Erasures now) {
        this.topic = topic;
        this.key = key;
        this.seen = now;
    }

    /**
     * Returns the warnings for the unfinished erasures that a reconnecting client may have missed. An erasure leaves no
     * record, so it is reported again until the client has passed a later one.
     */
    Set<ScanWarning> missedAt(Map<Integer, Long> offsets) {
        Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
        if (seen.names(topic.name()) && offsets.values().stream().anyMatch(offset -> offset > 0)) {
            for (Erasure erasure : seen.active()) {
                if (erasure.target(topic.id())
                        .filter(target -> isNotBeyond(offsets, target))
                        .isPresent()) {
                    add(erasure, warnings);
                }
            }
        }
        return warnings;
    }

    private static boolean isNotBeyond(Map<Integer, Long> offsets, ErasureTarget target) {
        return target.ends().stream().allMatch(end -> offsets.getOrDefault(end.partition(), 0L) <= end.offset());
    }

    /** Returns the warnings for the erasures that have started since the previous call. */
    Set<ScanWarning> poll(Erasures now) {
        Erasures earlier = seen;
        seen = now;
        if (now.lastVersion() == earlier.lastVersion()) {
            return Set.of();
        }
        Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
        now.forEachStart(earlier, erasure -> add(erasure, warnings));
        return warnings;
    }

    private void add(Erasure erasure, Set<ScanWarning> warnings) {
        String name = erasure.scope().name();
        boolean applies = !erasure.erasesTopics()
                && topic.asView().map(view -> name.startsWith(view.prefix())).orElse(name.equals(topic.name()))
                && seen.extent(erasure.id())
                        .filter(extent -> extent.tombstones() > 0)
                        .isEmpty();
        if (!applies) {
            return;
        }
        ErasedKeys erased = erasure.keys();
        if (key.isEmpty() || erasure.isFinished()) { // a finished erasure no longer knows its keys
            warnings.add(ScanWarning.RECORDS_ERASED);
        } else if (erased.contains(ErasedKeys.hash(erased.salt(), ByteBuffer.wrap(key.get())))) {
            warnings.add(ScanWarning.KEY_ERASED);
        }
    }
}
