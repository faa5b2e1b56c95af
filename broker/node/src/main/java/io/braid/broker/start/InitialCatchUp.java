package io.braid.broker.start;

import io.braid.image.placement.ShardImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks whether a broker's shards have leaders, and whether it has rejoined its ISRs since it started, so that a rolling update can
 * stop the next broker. Later changes are ignored, because a load balancer must not drop a broker that is serving. Thread-safe.
 */
public final class InitialCatchUp {
    /** An election may need a broker that a rollout starts only when this one is ready. */
    static final long MAX_ELECTION_WAIT_MS = 30_000;

    private final int brokerId;
    private final Supplier<Collection<ShardImage>> shards;
    private final LongSupplier clockMs;
    private final long startMs;
    private volatile boolean elected;
    private volatile boolean done;

    public InitialCatchUp(int brokerId, Supplier<Collection<ShardImage>> shards, LongSupplier clockMs) {
        this.brokerId = brokerId;
        this.shards = shards;
        this.clockMs = clockMs;
        this.startMs = clockMs.getAsLong();
    }

    /** Names a shard of this broker that still waits for a leader. Once the result is empty, it stays empty. */
    public Optional<String> leaderless() {
        Optional<String> reason = elected || clockMs.getAsLong() - startMs >= MAX_ELECTION_WAIT_MS
                ? Optional.empty()
                : shards.get().stream()
                        .filter(shard -> shard.leader() == ShardImage.NO_LEADER
                                && shard.replicas().contains(brokerId))
                        .findFirst()
                        .map(shard -> "shard " + shard.id() + " has no leader yet");
        if (reason.isEmpty()) {
            elected = true;
        }
        return reason;
    }

    /**
     * Describes the replicas that must still catch up, or the lack of any leader. A broker with some available shards is ready, because
     * clients need it. The result stays empty once all shards have had this broker in sync.
     */
    public Optional<String> pending() {
        List<ShardImage> held = done
                ? List.of()
                : shards.get().stream()
                        .filter(shard -> shard.settledReplicas().contains(brokerId))
                        .toList();
        List<ShardImage> led = held.stream()
                .filter(shard -> shard.leader() != ShardImage.NO_LEADER)
                .toList();
        if (led.isEmpty() && !held.isEmpty()) {
            return Optional.of("none of the " + held.size() + " shards of broker " + brokerId
                    + " has a leader; start the other replicas, such as brokers "
                    + held.get(0).replicas() + " of shard " + held.get(0).id() + ", or run braid health");
        }
        List<ShardImage> lagging =
                led.stream().filter(shard -> !shard.isr().contains(brokerId)).toList();
        if (lagging.isEmpty()) {
            if (led.size() == held.size()) {
                done = true;
            }
            return Optional.empty();
        }
        return Optional.of("broker " + brokerId + " is not yet in sync for " + lagging.size()
                + " of its shards, such as shard " + lagging.get(0).id());
    }
}
