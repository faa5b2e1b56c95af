package io.braid.controller.balance;

import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes balance and drain plans. Replicas move from brokers above the average load to brokers below it, starting
 * with the largest replica that takes neither broker past the average, so only the imbalance is copied. If no replica
 * is small enough, a move may overshoot, provided that it reduces the highest load. <em>Light</em> shards, whose size and load
 * hardly matter, weigh nothing, and even out the number of replicas instead. Leadership is balanced by
 * reordering replicas, which copies nothing. Moves preserve rack diversity. Deterministic.
 */
public final class Balancer {
    /** A shard is light up to this size, or up to a hundredth of the average. */
    private static final long LIGHT_BYTES = 256 << 10;

    private static final double LIGHT_SHARE = 0.01;

    private final Layout layout;
    private final Goal goal;
    private final double tolerance;
    private final Map<Integer, Double> weights = new HashMap<>();
    private final Map<Integer, Integer> counts = new HashMap<>();
    private final Set<Integer> light = new LinkedHashSet<>();
    private final Map<Integer, Pool> pools = new TreeMap<>();
    private double average;

    /** The light shards of a pool, and the number of its replicas by broker. */
    private record Pool(List<Integer> light, Map<Integer, Integer> counts) {
        int surplus(int from, int to) {
            return counts.getOrDefault(from, 0) - counts.getOrDefault(to, 0);
        }
    }

    private Balancer(Layout layout, Goal goal, double tolerance) {
        this.layout = layout;
        this.goal = goal;
        this.tolerance = tolerance;
        double bytes = Math.max(LIGHT_BYTES, LIGHT_SHARE * averageShard(Goal.BYTES));
        double load = goal == Goal.BYTES ? bytes : LIGHT_SHARE * averageShard(goal);
        for (int shard : layout.shards()) {
            if (layout.load(shard).bytes() <= bytes && goal.weight(layout.load(shard)) <= load) {
                light.add(shard);
                poolOf(shard).light().add(shard);
            }
        }
    }

    private Pool poolOf(int shard) {
        return pools.computeIfAbsent(ShardImage.poolId(shard), id -> new Pool(new ArrayList<>(), new HashMap<>()));
    }

    private double averageShard(Goal by) {
        return layout.shards().stream()
                .mapToDouble(shard -> by.weight(layout.load(shard)))
                .average()
                .orElse(0);
    }

    private double weight(int shard) {
        return light.contains(shard) ? 0 : goal.weight(layout.load(shard));
    }

    private void move(int shard, int from, int to) {
        layout.move(shard, from, to);
        count(shard, from, -1);
        count(shard, to, 1);
    }

    private void count(int shard, int broker, int sign) {
        weights.computeIfPresent(broker, (id, sum) -> sum + sign * weight(shard));
        counts.computeIfPresent(broker, (id, sum) -> sum + sign);
        poolOf(shard).counts().merge(broker, sign, Integer::sum);
    }

    /**
     * Plans to balance the running, uncordoned brokers. Other brokers keep their replicas.
     *
     * @param loads the loads by shard id
     * @param tolerance the allowed deviation from the average as a fraction, such as 0.05
     */
    public static BalancePlan balance(ClusterImage image, Map<Integer, ShardLoad> loads, Goal goal, double tolerance) {
        Layout layout = new Layout(image, loads);
        Map<Integer, BrokerLoad> before = layout.brokerLoads();
        Balancer balancer = new Balancer(layout, goal, tolerance);
        long bound = 0;
        if (goal != Goal.LEADERS && layout.eligibleBrokers().size() > 1) {
            Map<Integer, List<Integer>> held = balancer.held();
            balancer.weigh();
            Map<Integer, Double> first = Map.copyOf(balancer.weights);
            balancer.even();
            bound = balancer.lowerBound(first, held);
        }
        new LeaderSpread(layout).even();
        return plan(layout, before, bound, List.of());
    }

    /** Plans to move all replicas off a broker. */
    public static BalancePlan drain(ClusterImage image, Map<Integer, ShardLoad> loads, int brokerId) {
        Layout layout = new Layout(image, loads);
        Map<Integer, BrokerLoad> before = layout.brokerLoads();
        Balancer balancer = new Balancer(layout, Goal.BYTES, 0);
        balancer.weigh();
        List<String> stuck = new ArrayList<>();
        long bound = 0;
        List<Integer> shards = new ArrayList<>(layout.shards());
        shards.removeIf(shard -> !layout.on(shard, brokerId));
        shards.sort(
                Comparator.comparingLong((Integer shard) -> -layout.load(shard).bytes()));
        for (int shard : shards) {
            if (!layout.movable(shard)) {
                stuck.add("shard " + shard + " is being moved; try again when the move completes");
            } else if (balancer.leave(shard, brokerId)) {
                bound += layout.load(shard).bytes();
            } else {
                stuck.add(
                        "no other broker is available for shard " + shard + " with replicas " + layout.replicas(shard));
            }
        }
        return plan(layout, before, bound, stuck);
    }

    private static BalancePlan plan(Layout layout, Map<Integer, BrokerLoad> before, long bound, List<String> stuck) {
        return new BalancePlan(layout.moves(), layout.bytesToMove(), bound, before, layout.brokerLoads(), stuck);
    }

    /** Moves a replica to the best broker by rack diversity, then by load. Returns false if there is none. */
    private boolean leave(int shard, int from) {
        Map<Integer, ? extends Number> fill = light.contains(shard) ? counts : weights;
        int best = -1;
        for (int to : layout.eligibleBrokers()) {
            if (to == from || layout.on(shard, to)) {
                continue;
            }
            int more = best < 0 ? 1 : layout.racks(shard, from, to) - layout.racks(shard, from, best);
            if (more > 0
                    || (more == 0 && fill.get(to).doubleValue() < fill.get(best).doubleValue())) {
                best = to;
            }
        }
        if (best >= 0) {
            move(shard, from, best);
        }
        return best >= 0;
    }

    private void weigh() {
        for (int broker : layout.eligibleBrokers()) {
            weights.put(broker, 0.0);
            counts.put(broker, 0);
        }
        for (int shard : layout.shards()) {
            layout.replicas(shard).forEach(broker -> count(shard, broker, 1));
        }
        average = weights.values().stream()
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(0);
    }

    private void even() {
        while (moveOne(false) || moveOne(true)) {
            // Each iteration moves the best remaining replica.
        }
        while (moveLight()) {
            // Light shards do not change the weights.
        }
    }

    /** Moves a light shard from a broker with many replicas to one with few. Returns false if no move helps. */
    private boolean moveLight() {
        List<Integer> byCount = new ArrayList<>(layout.eligibleBrokers());
        byCount.sort(Comparator.comparing(counts::get));
        for (int i = byCount.size() - 1; i > 0; i--) {
            int from = byCount.get(i);
            for (int j = 0; counts.get(byCount.get(j)) + 1 < counts.get(from); j++) {
                if (moveLight(from, byCount.get(j))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Prefers the most uneven pool, because a topic's partitions stay within one pool. */
    private boolean moveLight(int from, int to) {
        List<Pool> bySurplus = new ArrayList<>(pools.values());
        bySurplus.sort(Comparator.comparingInt(pool -> -pool.surplus(from, to)));
        for (Pool pool : bySurplus) {
            for (int shard : pool.light()) {
                if (layout.mayMove(shard, from, to)) {
                    move(shard, from, to);
                    return true;
                }
            }
        }
        return false;
    }

    /** Makes the move that helps most. Returns false if none helps, or if all brokers are within the tolerance. */
    private boolean moveOne(boolean overshoot) {
        List<Integer> byWeight = new ArrayList<>(layout.eligibleBrokers());
        byWeight.sort(
                Comparator.comparingDouble((Integer id) -> -weights.get(id)).thenComparingInt(id -> id));
        double heaviest = weights.get(byWeight.get(0));
        double lightest = weights.get(byWeight.get(byWeight.size() - 1));
        if (heaviest <= average * (1 + tolerance) && lightest >= average * (1 - tolerance)) {
            return false;
        }
        for (int from : byWeight) {
            if (weights.get(from) <= average || (overshoot && weights.get(from) < heaviest)) {
                return false;
            }
            int[] best = best(from, byWeight, overshoot);
            if (best != null) {
                move(best[0], from, best[1]);
                return true;
            }
        }
        return false;
    }

    /** Returns the best shard and its destination broker, or null if none fits. */
    private int[] best(int from, List<Integer> byWeight, boolean overshoot) {
        double surplus = weights.get(from) - average;
        int[] best = null;
        double bestValue = 0;
        long bestBytes = 0;
        for (int shard : layout.shards()) {
            if (!layout.on(shard, from) || !layout.movable(shard)) {
                continue;
            }
            double weight = weight(shard);
            long bytes = layout.load(shard).bytes();
            for (int i = byWeight.size() - 1; i >= 0; i--) {
                int to = byWeight.get(i);
                double deficit = average - weights.get(to);
                double value;
                if (overshoot) {
                    // the reduction of the higher of the two loads
                    value = weights.get(from) - Math.max(weights.get(from) - weight, weights.get(to) + weight);
                    value = value > average * 1e-6 ? value : 0;
                } else {
                    value = weight <= Math.min(surplus, deficit) * (1 + 1e-9) ? weight : 0;
                }
                boolean better = value > bestValue * (1 + 1e-9) || (value >= bestValue && bytes < bestBytes);
                if (value > 0 && better && layout.mayMove(shard, from, to)) {
                    best = new int[] {shard, to};
                    bestValue = value;
                    bestBytes = bytes;
                }
            }
        }
        return best;
    }

    private Map<Integer, List<Integer>> held() {
        Map<Integer, List<Integer>> held = new HashMap<>();
        for (int shard : layout.shards()) {
            for (int broker : layout.replicas(shard)) {
                held.computeIfAbsent(broker, id -> new ArrayList<>()).add(shard);
            }
        }
        return held;
    }

    /**
     * Returns the minimum bytes to copy so that no broker exceeds the highest planned load. Each broker sheds its
     * surplus through the replicas with the fewest bytes per unit of weight, as if replicas were divisible.
     */
    private long lowerBound(Map<Integer, Double> first, Map<Integer, List<Integer>> held) {
        double most =
                weights.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
        double least =
                weights.values().stream().mapToDouble(Double::doubleValue).min().orElse(0);
        double given = 0;
        double taken = 0;
        for (Map.Entry<Integer, Double> broker : first.entrySet()) {
            given += shed(held.getOrDefault(broker.getKey(), List.of()), broker.getValue() - most);
            taken += goal == Goal.BYTES ? Math.max(0, least - broker.getValue()) : 0;
        }
        return (long) Math.floor(Math.max(given, taken));
    }

    private double shed(List<Integer> shards, double surplus) {
        List<Integer> cheapest = new ArrayList<>(shards);
        cheapest.removeIf(shard -> weight(shard) == 0);
        cheapest.sort(Comparator.comparingDouble(shard -> layout.load(shard).bytes() / weight(shard)));
        double bytes = 0;
        double left = surplus;
        for (int shard : cheapest) {
            if (left <= 0) {
                break;
            }
            double weight = weight(shard);
            bytes += layout.load(shard).bytes() * Math.min(1, left / weight);
            left -= weight;
        }
        return bytes;
    }
}
