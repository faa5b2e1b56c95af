package io.braid.broker;

import io.braid.broker.transaction.coordinator.TransactionService;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Detects transactions whose commit requires fewer in-sync replicas than their records. Losing those replicas would abort an
 * acknowledged transaction. Thread-safe.
 */
final class CommitDurability {
    static final long WINDOW_MS = 3600_000;

    private final Supplier<ClusterImage> metadata;
    private final ToIntFunction<TopicImage> configured;
    private final LongSupplier clockMs;

    /** The topic with the highest requirement among recent transactions. A lost update lasts until the topic's next marker. */
    private volatile Strictest strictest = new Strictest(Uuid.ZERO_UUID, 1, 0);

    private record Strictest(Uuid topicId, int replicas, long seenMs) {}

    /** @param configured returns a topic's effective {@code min.insync.replicas} */
    CommitDurability(Supplier<ClusterImage> metadata, ToIntFunction<TopicImage> configured, LongSupplier clockMs) {
        this.metadata = metadata;
        this.configured = configured;
        this.clockMs = clockMs;
    }

    /** Records that a transaction ends in a topic. Returns its {@code min.insync.replicas}, or 1 if it is deleted. */
    int onMarker(Uuid topicId) {
        ClusterImage image = metadata.get();
        TopicImage topic = image.topic(topicId).orElse(null);
        int setting = topic == null ? 1 : configured.applyAsInt(topic);
        if (setting > 1) {
            int replicas = capped(image, topic, setting);
            long nowMs = clockMs.getAsLong();
            Strictest known = strictest;
            long ageMs = nowMs - known.seenMs();
            if (replicas > known.replicas() || ageMs >= (replicas == known.replicas() ? WINDOW_MS / 60 : WINDOW_MS)) {
                strictest = new Strictest(topicId, replicas, nowMs);
            }
        }
        return setting;
    }

    /** Returns how many more in-sync replicas a topic of a recent transaction requires than the commit, with the current settings. */
    int shortfall() {
        Strictest known = strictest;
        if (known.replicas() == 1 || clockMs.getAsLong() - known.seenMs() >= WINDOW_MS) {
            return 0;
        }
        ClusterImage image = metadata.get();
        int records = image.topic(known.topicId())
                .map(topic -> capped(image, topic, configured.applyAsInt(topic)))
                .orElse(0);
        int commit = image.topic(Topic.TRANSACTION_STATE_TOPIC_NAME)
                .map(state -> capped(
                        image, state, TransactionService.minInSyncReplicas(image, state, configured.applyAsInt(state))))
                .orElse(records);
        return Math.max(0, records - commit);
    }

    private static int capped(ClusterImage image, TopicImage topic, int setting) {
        return Math.min(setting, image.shardOf(topic, 0).settledReplicas().size());
    }
}
