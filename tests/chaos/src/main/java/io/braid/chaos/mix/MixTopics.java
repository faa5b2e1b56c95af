package io.braid.chaos.mix;

import io.braid.chaos.clock.NodeClocks;
import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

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

    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(3);

    private MixTopics() {}

    static void create(Admin admin) {
        rule(admin, PREFIX, "auto.create.topics.enable", true);
        rule(admin, PREFIX, "empty.topic.retention.ms", EMPTY_RETENTION_MS);
        rule(admin, KEPT_LOG, "empty.topic.retention.ms", -1);
        rule(admin, EXPIRING, "retention.ms", RETENTION_MS);
        rule(admin, EXPIRING, "segment.ms", RETENTION_MS / 2);
        rule(admin, EXPIRING, "num.partitions", 2);
        rule(admin, EXPIRING_LOG, "empty.topic.retention.ms", -1);
        rule(admin, JOBS, "empty.topic.retention.ms", -1);
        rule(admin, INPUT, "empty.topic.retention.ms", -1);
        create(admin, AdminCalls.topic(INPUT, INPUT_PARTITIONS));
        create(admin, AdminCalls.topic(JOBS, JOBS_PARTITIONS));
        create(admin, AdminCalls.topic(KEPT_LOG, KEPT_PARTITIONS));
        create(admin, AdminCalls.topic(EXPIRING_LOG, 16));
        create(
                admin,
                AdminCalls.view(ALL_VIEW, PREFIX).configs(Map.of("view.of", PREFIX, "view.reordering.enable", "true")));
        create(admin, AdminCalls.view(EXPIRING_VIEW, EXPIRING));
        create(
                admin,
                AdminCalls.topic(TABLE, TABLE_PARTITIONS)
                        .configs(Map.of(
                                "cleanup.policy",
                                "compact",
                                "segment.ms",
                                "4000",
                                "min.cleanable.dirty.ratio",
                                "0.01",
                                "delete.retention.ms",
                                "2000")));
    }

    static void create(Admin admin, NewTopic topic) {
        retry(() -> AdminCalls.createMissing(admin, List.of(topic)));
    }

    static int partitionCount(Admin admin, String topic) {
        AtomicInteger count = new AtomicInteger();
        retry(() -> count.set(AdminCalls.partitions(admin, topic).size()));
        return count.get();
    }

    private static void rule(Admin admin, String prefix, String key, Object value) {
        configure(admin, ConfigResource.Type.TOPIC, prefix + "*", Map.of(key, value.toString()));
    }

    static void configure(Admin admin, ConfigResource.Type type, String name, Map<String, String> settings) {
        retry(() -> AdminCalls.configure(admin, type, List.of(name), settings));
    }

    private static void retry(Runnable request) {
        Wait.retry(SETUP_TIMEOUT, 500, request);
    }
}
