package io.braid.simulation.operators;

import io.braid.broker.config.value.ConfigKey;
import io.braid.simulation.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates values from the type of a key, so that a new key needs no change here. */
final class SettingValues {
    private static final List<String> COMMON = List.of(
            "-2",
            "-1",
            "0",
            "1",
            "2",
            "0.5",
            "100",
            "2000",
            "10000",
            "50000",
            "1048576",
            "2147483647",
            "9223372036854775807",
            "*");

    /** Low values of these limits reject, delete or stall the load, as they should. */
    private static final Pattern LIMITS = Pattern.compile(
            "(log.)?retention.(ms|bytes)|.*message.*(bytes|max.ms)|max.connections.*|producer.id.expiration.ms|.*per.second|.*rate");

    /** Periods of a few milliseconds would multiply the events of a run. */
    private static final Pattern PERIODS =
            Pattern.compile("log.(cleaner.backoff|flush.interval|roll).ms|segment.ms|balancer.*ms");

    /** These keys change the guarantees that the oracles assume. */
    private static final Pattern GUARANTEES = Pattern.compile(
            ".*cleanup.policy|.*schema.validation|.*subject.name.strategy|key.partitioner|min.insync.replicas|unclean.leader.election.enable|empty.topic.retention.ms|default.replication.factor");

    /** By feature: the keys whose values its own actions and oracles track. */
    private static final Map<String, String> OWNED = Map.of(
            "retention", ".*retention.(ms|bytes|paused)|.*timestamp.type",
            "compaction", "compression.type|min.cleanable.dirty.ratio|.*compaction.lag.ms|segment.ms",
            "balancer", "balancer.*",
            "archive", ".*remote.storage.enable|.*retention.paused|local.retention.(ms|bytes)",
            "queues", "share.(?!assignment|heartbeat).*|errors.deadletterqueue.*");

    private SettingValues() {}

    /** Returns valid values: common ones, the default, and the bounds and words that the type's description names. */
    static List<String> valid(ConfigKey<?> key) {
        return Stream.of(
                        COMMON,
                        List.of(key.defaultText()),
                        List.of(key.type().allowed().split("[ ,()]+", -1)))
                .flatMap(List::stream)
                .distinct()
                .filter(value -> !value.isEmpty() && key.check(value).isEmpty())
                .filter(value -> !PERIODS.matcher(key.name()).matches() || value.matches("\\d{4,}"))
                .toList();
    }

    /** Returns the values that the load of all features must tolerate. In a run with fsync, no topic with load opts out. */
    static List<String> tolerated(ConfigKey<?> key, Cluster cluster) {
        if (GUARANTEES.matcher(key.name()).matches()
                || cluster.world.features().stream()
                        .anyMatch(feature -> key.name().matches(OWNED.getOrDefault(feature, "")))) {
            return List.of();
        }
        return valid(key).stream()
                .filter(value -> !LIMITS.matcher(key.name()).matches() || value.matches("\\d{9,}"))
                .filter(value -> !(cluster.fsyncs() && key.name().equals("flush") && value.equals("replicated")))
                .toList();
    }
}
