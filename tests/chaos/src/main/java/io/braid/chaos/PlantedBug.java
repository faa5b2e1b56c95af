package io.braid.chaos;

import io.braid.chaos.fault.Fault;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A setup that is known to lose, duplicate or reorder records. The checker must detect it. */
@SuppressWarnings("ImmutableEnumChecker") // The maps and sets are immutable.
enum PlantedBug {
    NONE("safe producer and topic settings", Map.of(), 2, Set.of()),
    ACKS_1(
            "acks=1: the leader acknowledges unreplicated writes, then is isolated and killed",
            Map.of("acks", "1", "enable.idempotence", "false", "retries", 0),
            2,
            Set.of(Fault.ISOLATE, Fault.KILL)),
    NO_IDEMPOTENCE(
            "enable.idempotence=false: retries duplicate writes whose acknowledgment was late",
            Map.of("enable.idempotence", "false", "retries", Integer.MAX_VALUE, "request.timeout.ms", 1_000),
            2,
            Set.of(Fault.PAUSE)),
    SENT_TWICE(
            "a gateway sends a pending batch to both the old and the new leader",
            Map.of("enable.idempotence", "false", "retries", 0),
            2,
            Set.of(Fault.PAUSE)),
    PLAIN_QUEUES(
            "share.ordering=none and share.delay.enable=false: queues ignore keys and delays",
            Map.of(),
            2,
            Set.of(Fault.ELECT)),
    UNCLEAN("min.insync.replicas=1, and an out-of-sync replica is elected leader", Map.of(), 1, Set.of());

    private final String description;
    private final Map<String, Object> producerSettings;
    private final int minInSync;
    private final Set<Fault> faults;

    PlantedBug(String description, Map<String, Object> producerSettings, int minInSync, Set<Fault> faults) {
        this.description = description;
        this.producerSettings = producerSettings;
        this.minInSync = minInSync;
        this.faults = faults;
    }

    String description() {
        return description;
    }

    Map<String, Object> producerSettings() {
        return producerSettings;
    }

    Map<String, String> queueSettings() {
        return this == PLAIN_QUEUES ? Map.of("share.ordering", "none", "share.delay.enable", "false") : Map.of();
    }

    int minInSync() {
        return minInSync;
    }

    /** The faults that expose the bug; empty if it has a dedicated scenario. */
    Set<Fault> faults() {
        return faults;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException for an unknown name */
    static PlantedBug parse(String name) {
        return Arrays.stream(values())
                .filter(plant -> plant.text().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown planted bug '" + name + "'; use one of "
                        + Arrays.stream(values()).map(PlantedBug::text).collect(Collectors.joining(", "))));
    }
}
