package io.braid.controller;

import io.braid.image.BrokerImage;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assigns replicas to the shards of a pool. Leaders are assigned round-robin. The followers shift by one in each round,
 * so the shards that one broker leads fail over to all other brokers. The replicas of a shard are on different racks if
 * there are enough racks.
 */
public final class ReplicaPlacement {
    private ReplicaPlacement() {}

    /**
     * Returns the replicas of the shard at an index, leader first.
     *
     * @param brokers at least {@code replicationFactor} brokers, sorted by id
     */
    public static List<Integer> replicas(List<BrokerImage> brokers, int replicationFactor, int shard) {
        return replicas(brokers, replicationFactor, shard % brokers.size(), shard / brokers.size());
    }

    /**
     * Returns the replicas of each shard of a new pool, leader first. If brokers share racks, plain rotation would be
     * uneven, so followers are placed on the brokers that have received the fewest in the current round. In one round,
     * each broker leads one shard.
     *
     * @param brokers at least {@code replicationFactor} brokers, sorted by id
     */
    public static List<List<Integer>> evenly(List<BrokerImage> brokers, int replicationFactor, int shards) {
        boolean racked = brokers.stream().map(ReplicaPlacement::rack).distinct().count() < brokers.size();
        List<List<Integer>> all = new ArrayList<>(shards);
        Map<Integer, Integer> followed = new HashMap<>();
        for (int index = 0; index < shards; index++) {
            int leader = index % brokers.size();
            if (!racked) {
                all.add(replicas(brokers, replicationFactor, index));
                continue;
            }
            if (leader == 0) {
                followed.clear();
            }
            List<BrokerImage> others = new ArrayList<>(new Candidates(brokers, leader, index / brokers.size()));
            BrokerImage first = others.remove(0);
            others.sort(Comparator.comparingInt(broker -> followed.getOrDefault(broker.id(), 0)));
            List<Integer> chosen = extended(List.of(first.id()), replicationFactor, others, List.of(first));
            chosen.subList(1, chosen.size()).forEach(id -> followed.merge(id, 1, Integer::sum));
            all.add(chosen);
        }
        return all;
    }

    /**
     * Returns the replicas of a shard, leader first.
     *
     * @param leader the leader's index in {@code brokers}
     * @param round the number of shards that this broker already leads
     */
    static List<Integer> replicas(List<BrokerImage> brokers, int replicationFactor, int leader, int round) {
        List<Integer> chosen = new ArrayList<>(replicationFactor);
        fill(chosen, new HashSet<>(), new Candidates(brokers, leader, round), replicationFactor);
        return chosen;
    }

    /**
     * Appends replicas to a shard's existing ones.
     *
     * @param candidates the candidate brokers, best first
     * @param all all registered brokers, to look up the racks of the existing replicas
     */
    static List<Integer> extended(
            List<Integer> replicas, int replicationFactor, List<BrokerImage> candidates, Iterable<BrokerImage> all) {
        List<Integer> chosen = new ArrayList<>(replicas);
        Set<String> racks = new HashSet<>();
        for (BrokerImage broker : all) {
            if (replicas.contains(broker.id())) {
                racks.add(rack(broker));
            }
        }
        fill(chosen, racks, candidates, replicationFactor);
        return chosen;
    }

    private static void fill(List<Integer> chosen, Set<String> racks, List<BrokerImage> candidates, int count) {
        for (int i = 0; i < candidates.size() && chosen.size() < count; i++) {
            BrokerImage broker = candidates.get(i);
            if (!chosen.contains(broker.id()) && racks.add(rack(broker))) {
                chosen.add(broker.id());
            }
        }
        for (int i = 0; i < candidates.size() && chosen.size() < count; i++) {
            BrokerImage broker = candidates.get(i);
            if (!chosen.contains(broker.id())) {
                chosen.add(broker.id());
            }
        }
    }

    /** The leader, followed by the other brokers rotated by one per round. Elements are computed on access. */
    private static final class Candidates extends AbstractList<BrokerImage> {
        private final List<BrokerImage> brokers;
        private final int leader;
        private final int round;

        Candidates(List<BrokerImage> brokers, int leader, int round) {
            this.brokers = brokers;
            this.leader = leader;
            this.round = round;
        }

        @Override
        public BrokerImage get(int index) {
            int n = brokers.size();
            int step = index == 0 ? 0 : 1 + (round + index - 1) % (n - 1);
            return brokers.get((leader + step) % n);
        }

        @Override
        public int size() {
            return brokers.size();
        }
    }

    private static String rack(BrokerImage broker) {
        return broker.rack().orElse("broker " + broker.id());
    }
}
