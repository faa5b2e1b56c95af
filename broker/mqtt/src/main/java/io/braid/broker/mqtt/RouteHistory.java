package io.braid.broker.mqtt;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The topics from which one subscription accepts each name. The writers of a topic must not reach the names of another. After a change
 * of the routes, a resumed subscription also follows the former ones until it has caught up there. Owned by the connection's event loop.
 */
final class RouteHistory {
    /** Covers a rolling restart, during which some brokers still write to the former topics. */
    private static final long OVERLAP_MS = 3_600_000;

    final NameRoutes current;

    /** The earliest time at which each ends. */
    private Map<NameRoutes, Long> former = Map.of();

    RouteHistory(NameRoutes current) {
        this.current = current;
    }

    /** Returns the topics of the former routes. */
    List<String> resume(List<StoredRoutes> stored, long nowMs) {
        for (StoredRoutes one : stored) {
            NameRoutes routes = NameRoutes.of(one);
            if (!routes.equals(current)) {
                former = new LinkedHashMap<>(former);
                former.put(routes, one.untilMs() == 0 ? nowMs + OVERLAP_MS : one.untilMs());
            }
        }
        return former.keySet().stream()
                .flatMap(routes -> routes.topics().stream())
                .distinct()
                .toList();
    }

    boolean leadsTo(String name, String topic) {
        return current.topicOf(name).equals(topic)
                || former.keySet().stream()
                        .anyMatch(routes -> routes.topicOf(name).equals(topic));
    }

    boolean isFormer(String topic) {
        return former.keySet().stream().anyMatch(routes -> routes.topics().contains(topic));
    }

    /** Forgets the former routes whose time is over, and returns whether it had any. The subscription must have caught up. */
    boolean expire(long nowMs) {
        return !former.isEmpty() && former.values().removeIf(untilMs -> untilMs <= nowMs);
    }

    List<StoredRoutes> snapshot() {
        return Stream.concat(
                        Stream.of(current.toStored(0)),
                        former.entrySet().stream().map(one -> one.getKey().toStored(one.getValue())))
                .toList();
    }
}
