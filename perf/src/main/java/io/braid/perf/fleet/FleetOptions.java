package io.braid.perf.fleet;

import io.braid.perf.measure.LoadTopics;
import io.braid.perf.wire.RecordPattern;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--limit",
            paramLabel = "SECONDS",
            description = "Stop a scenario that makes no progress for this long.")
    private int limitSeconds = 300;

    /** Describes the first invalid option. */
    Optional<String> problem() {
        Stream<Integer> counts = Stream.concat(
                Stream.of(topics, replicas, producers, rate, seconds).flatMap(Optional::stream),
                Stream.of(groups, idleSeconds, perRequest, limitSeconds));
        if (counts.anyMatch(count -> count < 1) || warmUpSeconds < 0) {
            return Optional.of("counts, rates and durations must be positive; only --warm-up may be 0");
        }
        if (idleTopics.orElse(0) < 0) {
            return Optional.of("--idle-topics must not be negative");
        }
        if (recordBytes < RecordPattern.MIN_VALUE_BYTES || recordBytes > MAX_RECORD_BYTES) {
            return Optional.of(
                    "--record-bytes must be from " + RecordPattern.MIN_VALUE_BYTES + " to " + MAX_RECORD_BYTES);
        }
        if (!configs.getOrDefault("retention.ms", "0").matches("-1|\\d{1,18}")) {
            return Optional.of("retention.ms must be -1 or a number of milliseconds");
        }
        return Optional.empty();
    }

    LoadTopics topics(Scenario first, String prefix, int partitions, boolean kafka) {
        int widest = kafka ? KAFKA_PER_TOPIC : BRAID_PER_TOPIC;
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
