package io.braid.simulation;

import io.braid.broker.shard.replica.LogComparison;
import io.braid.controller.ReplicaLog;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the {@link LogComparison} of one broker over the simulated network. */
final class SimRecovery {
    private static final int TICKS_PER_ROUND = 10;
    private static final long TIMEOUT_MS = 1_000;

    private final SimCluster cluster;
    private final SimBroker broker;
    private int ticks;

    SimRecovery(SimCluster cluster, SimBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    void tick() {
        if (++ticks % TICKS_PER_ROUND == 0) {
            ClusterImage image = broker.session().image();
            image.shards().stream()
                    .filter(shard -> LogComparison.isDue(image, shard, broker.id()))
                    .forEach(this::compare);
        }
    }

    private void compare(ShardImage shard) {
        List<ReplicaLog> logs = new ArrayList<>();
        for (int replica : shard.replicas()) {
            cluster.network.<SimBroker, ReplicaLog>call(
                    broker,
                    replica,
                    () -> cluster.broker(replica),
                    (target, response) -> Optional.ofNullable(target.shard(shard.id()))
                            .flatMap(held -> held.replica().describeLog(false))
                            .ifPresent(response),
                    TIMEOUT_MS,
                    log -> {
                        logs.add(log);
                        LogComparison.decide(shard, logs).election().ifPresent(command -> broker.session()
                                .submit(command, result -> {}));
                    },
                    () -> {});
        }
    }
}
