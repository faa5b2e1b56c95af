package io.braid.cli.operator;

import io.braid.broker.operations.ReplicaStatuses;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.controller.balance.ShardLoad;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two samples of the cluster's shards, and the rates derived from them. Immutable. */
public record ShardView(DescribeShardsResponse cluster, ReplicaStatuses before, ReplicaStatuses now, double seconds) {
    private static final double NS = 1e9;
    private static final long WATCH_MS = 1_000;

    /** Takes two samples {@code sampleMs} apart to measure rates, or a single sample without rates if it is 0. */
    public static ShardView take(OperatorClient client, long sampleMs) {
        DescribeShardsResponse cluster = client.describe("");
        ReplicaStatuses before = client.stats(cluster);
        if (sampleMs == 0) {
            return new ShardView(cluster, before, before, 0);
        }
        long startedNs = System.nanoTime();
        KafkaFutures.pause(sampleMs);
        DescribeShardsResponse later = client.describe("");
        return new ShardView(later, before, client.stats(later), (System.nanoTime() - startedNs) / NS);
    }

    public ClusterImage image() {
        return cluster.image();
    }

    /** Returns the shards that have left a running broker, but whose logs it has not deleted yet. */
    public List<Integer> removedReplicas(int broker) {
        return image().shards().stream()
                .filter(shard -> !shard.replicas().contains(broker)
                        && now.of(broker, shard).isPresent())
                .map(ShardImage::id)
                .toList();
    }

    /** Returns the brokers that are not fenced, but did not respond. */
    public List<Integer> silentBrokers() {
        return image().brokers().stream()
                .filter(broker -> !broker.fenced() && !now.hasResponded(broker.id()))
                .map(BrokerImage::id)
                .toList();
    }

    /** Returns a warning if the sizes or leaders may be wrong. */
    public Optional<String> caveat() {
        List<Integer> silent = silentBrokers();
        if (!silent.isEmpty()) {
            return Optional.of(
                    "sizes and leaders may be wrong, because brokers " + silent + " did not respond; run braid health");
        }
        long unknown = image().shards().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER
                        && shard.replicas().stream()
                                .allMatch(id -> now.of(id, shard).isEmpty()))
                .count();
        return unknown == 0
                ? Optional.empty()
                : Optional.of("offline shards whose unknown size counts as 0: " + unknown + "; run braid health");
    }

    /** Returns the size of the shard's largest replica. */
    public long bytes(ShardImage shard) {
        return shard.replicas().stream()
                .flatMap(id -> now.of(id, shard).stream())
                .mapToLong(ShardStatus::bytes)
                .max()
                .orElse(0);
    }

    /** Returns the bytes per second that the leader appended between the two samples. */
    double rate(ShardImage shard) {
        Optional<ShardStatus> then = before.of(shard.leader(), shard);
        Optional<ShardStatus> last = now.of(shard.leader(), shard);
        return seconds == 0 || then.isEmpty() || last.isEmpty()
                ? 0
                : Math.max(0, last.get().appendedBytes() - then.get().appendedBytes()) / seconds;
    }

    /** Returns the load of each shard, as input for the balancer. */
    public Map<Integer, ShardLoad> loads() {
        Map<Integer, ShardLoad> loads = new HashMap<>();
        image().shards().forEach(shard -> loads.put(shard.id(), new ShardLoad(bytes(shard), rate(shard))));
        return loads;
    }

    /** Returns the output fields of a shard. */
    public Map<String, Object> line(ShardImage shard) {
        Fields line = Fields.of("shard", shard.id())
                .with("pool", shard.poolId())
                .with("leader", shard.leader())
                .with("epoch", shard.leaderEpoch())
                .with("replicas", shard.replicas())
                .with("isr", shard.isr())
                .with("bytes", bytes(shard));
        if (seconds > 0) {
            line.put("bytes-per-second", Math.round(rate(shard)));
        }
        if (shard.moving()) {
            line.put("adding", shard.adding());
            line.put("removing", shard.removing());
            progress(shard, line);
        }
        return line;
    }

    /** Adds the percentage of the leader's entries that the slowest new replica has, and its estimated time left. */
    private void progress(ShardImage shard, Map<String, Object> line) {
        Optional<ShardStatus> leader = now.of(shard.leader(), shard);
        if (leader.isEmpty() || shard.adding().isEmpty()) {
            return;
        }
        long end = Math.max(1, leader.get().nextLsn());
        int slowest = now.slowestNewReplica(shard).orElseThrow();
        long has = now.nextLsn(slowest, shard);
        line.put("copied-percent", Math.min(100, 100 * has / end));
        if (seconds > 0) {
            double entriesPerSecond = (has - before.nextLsn(slowest, shard)) / seconds;
            line.put("seconds-left", entriesPerSecond > 0 ? Math.round((end - has) / entriesPerSecond) : -1);
        }
    }

    /** Returns the shards with the given ids, or all shards if the list is empty. */
    public List<ShardImage> shards(List<Integer> ids) {
        return ids.isEmpty()
                ? image().shards()
                : ids.stream()
                        .map(id -> image().shard(id)
                                .orElseThrow(() -> CliException.failed("shard " + id + " does not exist")))
                        .toList();
    }

    /** Prints the shards that are still moving about once per second, until all moves have completed. */
    public static void awaitMoves(OperatorCommand command, OperatorClient client, List<Integer> shards) {
        while (true) {
            ShardView view = take(client, WATCH_MS);
            List<ShardImage> moving =
                    view.shards(shards).stream().filter(ShardImage::moving).toList();
            if (shards.isEmpty() || moving.isEmpty()) {
                return;
            }
            moving.forEach(shard -> command.print(view.line(shard)));
            command.flush();
        }
    }
}
