package io.braid.controller.balance;

import io.braid.controller.Command.ShardMove;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The planned replicas of each shard while a plan is computed. A shard that is already moving is treated as if its move
 * had completed, and the plan does not change it. Owned by one thread.
 */
final class Layout {
    private final Map<Integer, ShardLoad> loads;
    private final Map<Integer, List<Integer>> original = new LinkedHashMap<>();
    private final Map<Integer, List<Integer>> replicas = new LinkedHashMap<>();
    private final Map<Integer, String> racks = new LinkedHashMap<>();
    private final Set<Integer> fixed = new HashSet<>();
    private final List<Integer> eligibleBrokers;

    Layout(ClusterImage image, Map<Integer, ShardLoad> loads) {
        this.loads = loads;
        for (ShardImage shard : image.shards()) {
            original.put(shard.id(), shard.target());
            replicas.put(shard.id(), new ArrayList<>(shard.target()));
            if (shard.moving()) {
                fixed.add(shard.id());
            }
        }
        for (BrokerImage broker : image.brokers()) {
            racks.put(broker.id(), broker.rack().orElse("broker " + broker.id()));
        }
        this.eligibleBrokers = image.brokers().stream()
                .filter(BrokerImage::acceptsReplicas)
                .map(BrokerImage::id)
                .toList();
    }

    /** Returns the sorted ids of the brokers that may receive replicas. */
    List<Integer> eligibleBrokers() {
        return eligibleBrokers;
    }

    Set<Integer> shards() {
        return replicas.keySet();
    }

    List<Integer> replicas(int shard) {
        return replicas.get(shard);
    }

    ShardLoad load(int shard) {
        return loads.getOrDefault(shard, ShardLoad.NONE);
    }

    boolean on(int shard, int broker) {
        return replicas.get(shard).contains(broker);
    }

    /** Returns whether a plan may change the shard. */
    boolean movable(int shard) {
        return !fixed.contains(shard);
    }

    /** Returns whether a replica may move between two brokers without reducing the shard's rack count. */
    boolean mayMove(int shard, int from, int to) {
        if (!movable(shard) || !on(shard, from) || on(shard, to)) {
            return false;
        }
        return racks(shard, from, to) >= racks(shard, from, from);
    }

    /** Returns the number of racks that the shard would span if broker {@code to} replaced broker {@code from}. */
    int racks(int shard, int from, int to) {
        Set<String> distinct = new HashSet<>();
        for (int broker : replicas.get(shard)) {
            int at = broker == from ? to : broker;
            distinct.add(racks.containsKey(at) ? racks.get(at) : "broker " + at);
        }
        return distinct.size();
    }

    void move(int shard, int from, int to) {
        replicas.get(shard).replaceAll(broker -> broker == from ? to : broker);
    }

    /** Makes a replica the preferred leader by swapping it with the current one. */
    void prefer(int shard, int broker) {
        List<Integer> of = replicas.get(shard);
        int at = of.indexOf(broker);
        of.set(at, of.get(0));
        of.set(0, broker);
    }

    Map<Integer, BrokerLoad> brokerLoads() {
        Map<Integer, BrokerLoad> sums = new TreeMap<>();
        racks.keySet().forEach(broker -> sums.put(broker, BrokerLoad.NONE));
        replicas.forEach((shard, on) -> {
            for (int i = 0; i < on.size(); i++) {
                BrokerLoad sum = sums.getOrDefault(on.get(i), BrokerLoad.NONE);
                sums.put(on.get(i), sum.plus(load(shard), i == 0));
            }
        });
        return sums;
    }

    /** Returns the moves that lead to this layout. */
    List<ShardMove> moves() {
        List<ShardMove> moves = new ArrayList<>();
        replicas.forEach((shard, on) -> {
            if (!on.equals(original.get(shard))) {
                moves.add(new ShardMove(shard, on));
            }
        });
        return moves;
    }

    /** Returns the bytes that brokers must copy to reach this layout. */
    long bytesToMove() {
        long bytes = 0;
        for (ShardMove move : moves()) {
            List<Integer> had = original.get(move.shardId());
            bytes += move.replicas().stream().filter(id -> !had.contains(id)).count()
                    * load(move.shardId()).bytes();
        }
        return bytes;
    }
}
