package io.braid.controller.balance;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tracks restarts, outages and operators' moves, during which the balancer keeps out of the way. Owned by one thread. */
final class Stability {
    private record Seen(long epoch, boolean fenced, long sinceMs) {}

    private final Map<Integer, Seen> brokers = new TreeMap<>();
    private long disturbedMs;
    private String disturbance;

    Stability(long nowMs) {
        disturb("the controller became active", nowMs);
    }

    void disturb(String event, long nowMs) {
        disturbance = event;
        disturbedMs = nowMs;
    }

    void observe(ClusterImage image, long nowMs) {
        boolean first = brokers.isEmpty();
        brokers.keySet().removeIf(id -> image.broker(id).isEmpty());
        for (BrokerImage broker : image.brokers()) {
            if (broker.demoted() && !broker.fenced()) {
                disturb("broker " + broker.id() + " was demoted for a slow disk", nowMs);
            }
            Seen seen = brokers.get(broker.id());
            if (seen == null || seen.epoch() != broker.epoch() || seen.fenced() != broker.fenced()) {
                brokers.put(broker.id(), new Seen(broker.epoch(), broker.fenced(), nowMs));
                if (!first) {
                    disturb("broker " + broker.id() + (broker.fenced() ? " stopped" : " started"), nowMs);
                }
            }
        }
    }

    boolean isLost(int brokerId, BalancerSettings settings, long nowMs) {
        Seen seen = brokers.get(brokerId);
        return seen.fenced() && settings.brokerLostMs() >= 0 && nowMs - seen.sinceMs() >= settings.brokerLostMs();
    }

    /** Returns the reason why moves that are not urgent must wait, if there is one. */
    Optional<String> obstacle(Collection<PlannedBroker> all, BalancerSettings settings, long nowMs) {
        for (PlannedBroker broker : all) {
            if (broker.image.demoted() && !broker.image.fenced()) {
                return Optional.of(broker + " has a slow disk");
            }
            if (broker.image.fenced() && !broker.shards.isEmpty() && !isLost(broker.id, settings, nowMs)) {
                long leftMs = settings.brokerLostMs()
                        - (nowMs - brokers.get(broker.id).sinceMs());
                return Optional.of(broker + " is down"
                        + (leftMs < 0 ? "" : "; its replicas will be replaced in " + seconds(leftMs)));
            }
        }
        long leftMs = disturbedMs + settings.settleMs() - nowMs;
        if (leftMs > 0) {
            return Optional.of(disturbance + "; balancing resumes in " + seconds(leftMs));
        }
        return all.stream()
                .filter(broker -> broker.image.acceptsReplicas() && !broker.isEligible())
                .findFirst()
                .map(broker -> broker + " has not reported its load");
    }

    static String seconds(long ms) {
        return Math.round(Math.ceil(ms / 1000.0)) + " s";
    }
}
