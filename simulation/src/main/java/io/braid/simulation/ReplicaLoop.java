package io.braid.simulation;

import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ReplicaFetch;
import org.apache.kafka.common.protocol.Errors;

/**
 * A follower's fetch loop for one shard, which resends a fetch on timeout. Late and duplicate responses are also
 * applied, because the replica core must tolerate them.
 */
final class ReplicaLoop {
    private static final long TIMEOUT_MS = 1_200;
    private static final long BACKOFF_MS = 100;
    private static final int MAX_BYTES = 1 << 20;

    private final SimCluster cluster;
    private final SimBroker broker;
    private final SimShard shard;
    private long round;
    private int leader = -1;
    private int leaderEpoch = -1;
    /** Identifies the snapshot copy in progress; null if there is none. */
    private Object copying;

    ReplicaLoop(SimCluster cluster, SimBroker broker, SimShard shard) {
        this.cluster = cluster;
        this.broker = broker;
        this.shard = shard;
    }

    /** Called when the shard's assignment may have changed. */
    void onAssigned() {
        FollowerPosition position = shard.position();
        boolean follows = position.leaderId() >= 0
                && (position.error() == Errors.NONE || position.error() == Errors.OFFSET_OUT_OF_RANGE);
        if (!follows) {
            leader = -1;
            leaderEpoch = -1;
            copying = null;
            round++;
        } else if (position.leaderId() != leader || position.leaderEpoch() != leaderEpoch) {
            leader = position.leaderId();
            leaderEpoch = position.leaderEpoch();
            copying = null;
            round++;
            // Connecting is sometimes slow.
            long connectMs = cluster.chance.percent(20) ? cluster.chance.between(50, 700) : 0;
            broker.after(connectMs, this::fetch);
        }
    }

    /** Called when the replica is removed from this broker. */
    void stop() {
        leader = -1;
        leaderEpoch = -1;
        copying = null;
        round++;
    }

    /** Sends a new fetch, superseding any fetch in flight. */
    void fetch() {
        if (copying != null) {
            return;
        }
        long mine = ++round;
        FollowerPosition position = shard.position();
        if (position.error() == Errors.OFFSET_OUT_OF_RANGE && position.leaderId() >= 0) {
            copy(position.leaderId());
        }
        if (!position.follows()) {
            return;
        }
        int to = position.leaderId();
        ReplicaFetch fetch = position.fetch(broker.id(), broker.session().brokerEpoch(), MAX_BYTES);
        cluster.network.send(broker.machine(), to, () -> {
            SimBroker target = cluster.broker(to);
            if (target != null) {
                target.run(() -> target.serve(
                        fetch,
                        response -> cluster.network.send(
                                to, broker.machine(), () -> broker.run(() -> onResponse(mine, response)))));
            }
        });
        broker.afterUnless(TIMEOUT_MS, () -> mine != round, this::fetch);
    }

    private void onResponse(long mine, SimShard.Response response) {
        shard.apply(response);
        if (mine != round) {
            return;
        }
        if (response.response().error() == Errors.NONE) {
            fetch();
            return;
        }
        long now = ++round;
        if (response.response().error() == Errors.OFFSET_OUT_OF_RANGE) {
            copy(leader);
        } else {
            retryLater(now);
        }
    }

    /** Replaces the log with a snapshot. Fetching pauses until the copy ends. */
    private void copy(int from) {
        cluster.trace.log("shard %d: broker %d needs a snapshot", shard.shardId(), broker.id());
        Object mine = new Object();
        copying = mine;
        round++;
        new SimSnapshotCopy(
                        cluster,
                        broker,
                        shard.shardId(),
                        from,
                        disk -> {
                            if (copying == mine) {
                                copying = null;
                                broker.install(shard.shardId(), disk);
                            }
                        },
                        () -> {
                            if (copying == mine) {
                                copying = null;
                                retryLater(round);
                            }
                        })
                .start();
    }

    private void retryLater(long since) {
        broker.afterUnless(BACKOFF_MS, () -> since != round, this::fetch);
    }
}
