package io.braid.perf.fleet;

import io.braid.perf.measure.Range;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.RecordPattern;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options that describe the load; a picocli mixin. Some defaults depend on the scenario that fills the cluster,
 * which the methods call {@code first}.
 */
final class FleetOptions {
    /** The default of {@code max.topic.partitions}. */
    private static final int BRAID_PER_TOPIC = 1_000_000;

    /** Apache Kafka rejects a topic of 10,000 partitions. */
    private static final int KAFKA_PER_TOPIC = 1_000;

    private static final int MAX_RECORD_BYTES = 1 << 16;

    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "Topics that share the partitions (default: one per 1,000,000 partitions, or per 1,000 on"
                    + " Apache Kafka).")
    private Optional<Integer> topics = Optional.empty();

    @Range(min = 0)
    @Option(
            names = "--idle-topics",
            paramLabel = "N",
            description = "In the topics scenario, first create each topic together with N topics that stay empty.")
    Optional<Integer> idleTopics = Optional.empty();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor (default: 1; soak and failover: 3).")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "Idempotent producers, which write to each partition in turn (default: 1; producers: 20).")
    private Optional<Integer> producers = Optional.empty();

    @Option(names = "--groups", paramLabel = "N", description = "Groups of the groups scenario.")
    int groups = 20;

    @Option(
            names = "--read-group",
            paramLabel = "NAME",
            description =
                    "Also run a consumer group, which must receive every record before it expires or is compacted.")
    Optional<String> readGroup = Optional.empty();

    @Option(names = "--rate", paramLabel = "N", description = "Records per second (default: 20000; soak: 10000).")
    private Optional<Integer> rate = Optional.empty();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Measured duration of a load (default: 120; soak: 1800).")
    private Optional<Integer> seconds = Optional.empty();

    @Range(min = 0)
    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Unmeasured load before append, retention and compaction.")
    int warmUpSeconds = 120;

    @Option(
            names = "--idle-seconds",
            paramLabel = "N",
            description = "Measured duration of idle, which first waits half as long.")
    int idleSeconds = 60;

    @Range(min = RecordPattern.MIN_VALUE_BYTES, max = MAX_RECORD_BYTES)
    @Option(names = "--record-bytes", paramLabel = "N", description = "Value size.")
    int recordBytes = 100;

    @Option(
            names = "--per-request",
            paramLabel = "N",
            description = "Records that a load sends together, one per partition.")
    int perRequest = 100;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "Topic configuration, which overrides the scenario's; repeatable. Ignored by topics.")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "Stop a scenario that makes no progress for this long.")
    private int limitSeconds = 300;

    LoadTopics topics(Scenario first, String prefix, int partitions, ClientKind system) {
        int widest = system == ClientKind.KAFKA ? KAFKA_PER_TOPIC : BRAID_PER_TOPIC;
        int perTopic = topics.map(count -> (partitions - 1) / count + 1).orElse(Math.min(partitions, widest));
        return new LoadTopics(prefix, partitions, first == Scenario.TOPICS ? 1 : perTopic, replicas(first));
    }

    Map<String, String> configs(Scenario first) {
        Map<String, String> all = new LinkedHashMap<>();
        if (first == Scenario.RETENTION || first == Scenario.SOAK) {
            all.put("retention.ms", "60000");
        }
        if (first == Scenario.RETENTION) {
            all.put("segment.ms", "1000"); // Otherwise a partition keeps its expired records while it is written to.
        } else if (first == Scenario.COMPACTION) {
            all.put("cleanup.policy", "compact");
            all.put("segment.ms", "30000");
        }
        all.putAll(first == Scenario.TOPICS ? Map.of() : configs);
        return all;
    }

    int replicas(Scenario first) {
        return replicas.orElse(first == Scenario.SOAK || first == Scenario.FAILOVER ? 3 : 1);
    }

    int producers(Scenario first) {
        return producers.orElse(first == Scenario.PRODUCERS ? 20 : 1);
    }

    int rate(Scenario first) {
        return rate.orElse(first == Scenario.SOAK ? 10_000 : 20_000);
    }

    int seconds(Scenario first) {
        return seconds.orElse(first == Scenario.SOAK ? 1_800 : 120);
    }

    Duration limit() {
        return Duration.ofSeconds(limitSeconds);
    }
}
