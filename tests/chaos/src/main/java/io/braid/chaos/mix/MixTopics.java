package io.braid.chaos.mix;

import io.braid.chaos.clock.NodeClocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;

/** The topics, views and rules (topic settings for a name prefix) that the workloads share. */
final class MixTopics {
    /** Topics with this prefix are created automatically, and deleted when they stay empty. */
    static final String PREFIX = "mix.";

    /** Topics with this prefix also have a short retention. */
    static final String EXPIRING = PREFIX + "expiring.";

    static final String KEPT_LOG = PREFIX + "log";
    static final String JOBS = PREFIX + "jobs";
    static final String EXPIRING_LOG = EXPIRING + "log";
    static final String ALL_VIEW = "mix-all";
    static final String EXPIRING_VIEW = "mix-expiring";

    /** A compacted topic. It is outside the prefix, because views reject compacted topics. */
    static final String TABLE = "mix-table";

    /** A topic without records. The transactions commit consumer offsets for its partitions. */
    static final String INPUT = PREFIX + "input";

    static final int INPUT_PARTITIONS = 1_000;
    static final int JOBS_PARTITIONS = 3;
    static final int KEPT_PARTITIONS = 4;
    static final int TABLE_PARTITIONS = 2;

    static final long EMPTY_RETENTION_MS = 2_000;
    static final long RETENTION_MS = 5_000;

    /**
     * The furthest that a node's clock can be ahead. Allows for drift between this process's wall clock and
     * monotonic clock.
     */
    static final long CLOCK_ERROR_MS = NodeClocks.MAX_AHEAD_MS + 500;

    /** The minimum time for which an expiring record is readable. */
    static final long KEPT_MS = RETENTION_MS - CLOCK_ERROR_MS;

    private static final int ATTEMPTS = 20;

    private MixTopics() {}

    static void create(Admin admin) throws InterruptedException {
        rule(admin, PREFIX, "auto.create.topics.enable", true);
        rule(admin, PREFIX, "empty.topic.retention.ms", EMPTY_RETENTION_MS);
        rule(admin, KEPT_LOG, "empty.topic.retention.ms", -1);
        rule(admin, EXPIRING, "retention.ms", RETENTION_MS);
        rule(admin, EXPIRING, "segment.ms", RETENTION_MS / 2);
        rule(admin, EXPIRING, "num.partitions", 2);
        rule(admin, EXPIRING_LOG, "empty.topic.retention.ms", -1);
        rule(admin, JOBS, "empty.topic.retention.ms", -1);
        rule(admin, INPUT, "empty.topic.retention.ms", -1);
        create(admin, topic(INPUT, Optional.of(INPUT_PARTITIONS)));
        create(admin, topic(JOBS, Optional.of(JOBS_PARTITIONS)));
        create(admin, topic(KEPT_LOG, Optional.of(KEPT_PARTITIONS)));
        create(admin, topic(EXPIRING_LOG, Optional.of(16)));
        create(admin, topic(ALL_VIEW, Optional.empty()).configs(Map.of("view.of", PREFIX)));
        create(admin, topic(EXPIRING_VIEW, Optional.empty()).configs(Map.of("view.of", EXPIRING)));
        create(
                admin,
                topic(TABLE, Optional.of(TABLE_PARTITIONS))
                        .configs(Map.of(
                                "cleanup.policy", "compact",
                                "segment.ms", "4000",
                                "min.cleanable.dirty.ratio", "0.01",
                                "delete.retention.ms", "2000")));
    }

    /** A topic with the default replication factor. */
    static NewTopic topic(String name, Optional<Integer> partitions) {
        return new NewTopic(name, partitions, Optional.empty());
    }

    static void create(Admin admin, NewTopic topic) throws InterruptedException {
        retry(() -> admin.createTopics(List.of(topic)).all());
    }

    static int partitionCount(Admin admin, String topic) throws InterruptedException {
        AtomicInteger count = new AtomicInteger();
        retry(() -> admin.describeTopics(List.of(topic)).allTopicNames().thenApply(found -> {
            count.set(found.get(topic).partitions().size());
            return null;
        }));
        return count.get();
    }

    private static void rule(Admin admin, String prefix, String key, Object value) throws InterruptedException {
        configure(admin, new ConfigResource(ConfigResource.Type.TOPIC, prefix + "*"), Map.of(key, value.toString()));
    }

    static void configure(Admin admin, ConfigResource resource, Map<String, String> settings)
            throws InterruptedException {
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach(
                (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        retry(() -> admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }

    private static void retry(Supplier<KafkaFuture<Void>> request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                request.get().get();
                return;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TopicExistsException) {
                    return; // An earlier attempt succeeded.
                }
                if (attempt == ATTEMPTS) {
                    throw new KafkaException("cannot set up the feature mix: " + e.getCause(), e.getCause());
                }
                Thread.sleep(500);
            }
        }
    }
}
