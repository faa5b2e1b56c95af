package io.braid.chaos;

import io.braid.chaos.fault.Fault;
import io.braid.perf.measure.Named;
import java.util.Map;
import java.util.Set;

/** A setup that is known to lose, duplicate or reorder records. The checker must detect it. */
@SuppressWarnings("ImmutableEnumChecker") // The maps and sets are immutable.
enum PlantedBug implements Named {
    NONE("safe producer and topic settings", Map.of(), Set.of()),
    ACKS_1(
            "acks=1: the leader acknowledges unreplicated writes, then is isolated and killed",
            Map.of("acks", "1", "enable.idempotence", "false", "retries", 0),
            Set.of(Fault.ISOLATE, Fault.KILL)),
    NO_IDEMPOTENCE(
            "enable.idempotence=false: retries duplicate writes whose acknowledgment was late",
            Map.of("enable.idempotence", "false", "retries", Integer.MAX_VALUE, "request.timeout.ms", 1_000),
            Set.of(Fault.PAUSE)),
    SENT_TWICE(
            "a gateway sends a pending batch to both the old and the new leader",
            Map.of("enable.idempotence", "false", "retries", 0),
            Set.of(Fault.PAUSE)),
    PLAIN_QUEUES(
            "share.ordering=none and share.delay.enable=false: queues ignore keys and delays",
            Map.of(),
            Set.of(Fault.ELECT)),
    UNCLEAN("min.insync.replicas=1, and an out-of-sync replica is elected leader", Map.of(), Set.of());

    final String description;
    final Map<String, Object> producerSettings;

    /** The faults that expose the bug; empty if it has a dedicated scenario. */
    final Set<Fault> faults;

    PlantedBug(String description, Map<String, Object> producerSettings, Set<Fault> faults) {
        this.description = description;
        this.producerSettings = producerSettings;
        this.faults = faults;
    }

    Map<String, String> queueSettings() {
        return this == PLAIN_QUEUES ? Map.of("share.ordering", "none", "share.delay.enable", "false") : Map.of();
    }
}
