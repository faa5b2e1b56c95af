package io.braid.quorum;

import io.braid.quorum.raft.Lateness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds silent brokers before their sessions expire in {@link Liveness}. Every controller tracks them, so a new active
 * controller need not wait again for a machine that failed before the election.
 *
 * <p>A silence counts only while half of the brokers are heard, which shows that this controller's network and threads
 * work. The timeout grows by the recent {@link Lateness} of the broker or of this controller. Pure; owned by the
 * controller thread.
 */
final class SilentBrokers {
    /** After a stall of this length, which may exceed the limit of {@link Lateness}, only sessions expire. */
    private static final long LONG_STALL_NS = 2_500_000_000L;

    private static final class Heartbeats {
        final long brokerEpoch;
        final long firstNs;
        final Lateness lateness;
        boolean expected;

        Heartbeats(long brokerEpoch, long intervalNs, long nowNs) {
            this.brokerEpoch = brokerEpoch;
            this.firstNs = nowNs;
            this.lateness = new Lateness(intervalNs, nowNs);
        }
    }

    private final LivenessConfig config;
    private Lateness ticks;
    private final Map<Integer, Heartbeats> brokers = new TreeMap<>();

    SilentBrokers(LivenessConfig config, long tickNs, long nowNs) {
        this.config = config;
        this.ticks = new Lateness(tickNs, nowNs);
    }

    void onTickChanged(long tickNs, long nowNs) {
        ticks = new Lateness(tickNs, nowNs);
    }

    /** Measures the controller's own stalls. */
    void tick(long nowNs) {
        ticks.onEvent(nowNs);
    }

    void onHeartbeat(int brokerId, long brokerEpoch, long nowNs) {
        Heartbeats broker = brokers.get(brokerId);
        if (broker == null || broker.brokerEpoch != brokerEpoch) {
            broker = new Heartbeats(brokerEpoch, config.heartbeatInterval().toNanos(), nowNs);
            brokers.put(brokerId, broker);
        }
        broker.lateness.onEvent(nowNs);
        broker.expected = true;
    }

    /** Ignores a broker until its next heartbeat. If it had only paused, that heartbeat lengthens its timeout. */
    void ignore(int brokerId) {
        Heartbeats broker = brokers.get(brokerId);
        if (broker != null) {
            broker.expected = false;
        }
    }

    /** Forgets all other brokers, which were fenced while another controller was active. */
    void retain(Set<Integer> brokerIds) {
        brokers.keySet().retainAll(brokerIds);
    }

    /** Returns the brokers that were silent at the last tick and have not been heard since. */
    List<Liveness.Expired> silent() {
        if (ticks.recentNs() >= LONG_STALL_NS) {
            return List.of();
        }
        List<Liveness.Expired> silent = new ArrayList<>();
        int expected = 0;
        int heard = 0;
        for (Map.Entry<Integer, Heartbeats> entry : brokers.entrySet()) {
            Heartbeats broker = entry.getValue();
            if (broker.expected) {
                expected++;
                long silenceNs = ticks.lastNs() - broker.lateness.lastNs();
                if (silenceNs >= timeoutNs(broker)) {
                    silent.add(new Liveness.Expired(entry.getKey(), broker.brokerEpoch));
                } else if (silenceNs < config.silenceTimeout().toNanos() / 2) {
                    heard++;
                }
            }
        }
        return 2 * heard >= expected ? silent : List.of();
    }

    private long timeoutNs(Heartbeats broker) {
        long sessionNs = config.sessionTimeout().toNanos();
        // A new broker may use a longer heartbeat interval, which its lateness does not reflect yet.
        boolean known = broker.lateness.lastNs() - broker.firstNs >= sessionNs;
        return (known ? config.silenceTimeout().toNanos() : sessionNs)
                + Math.max(broker.lateness.recentNs(), ticks.recentNs());
    }
}
