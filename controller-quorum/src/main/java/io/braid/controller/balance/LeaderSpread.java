package io.braid.controller.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Balances the number of preferred leaders per broker, as far as the replicas allow. It searches for augmenting paths:
 * chains of shards from an overloaded broker to an underloaded one, in which each shard has a replica on the leader of
 * the next. Owned by one thread.
 */
final class LeaderSpread {
    private final Layout layout;
    /** The shards for which each broker is the preferred leader. */
    private final Map<Integer, List<Integer>> preferred = new TreeMap<>();

    LeaderSpread(Layout layout) {
        this.layout = layout;
        layout.eligibleBrokers().forEach(broker -> preferred.put(broker, new ArrayList<>()));
        for (int shard : layout.shards()) {
            List<Integer> leads = preferred.get(layout.replicas(shard).get(0));
            if (leads != null && layout.movable(shard)) {
                leads.add(shard);
            }
        }
    }

    /** Balances the leaders. Terminates because each path moves a leadership to a broker with at least two fewer. */
    void even() {
        while (giveOneAway()) {
            // Each iteration starts with the broker that leads the most shards.
        }
    }

    private boolean giveOneAway() {
        List<Integer> byCount = new ArrayList<>(preferred.keySet());
        byCount.sort(Comparator.comparingInt((Integer broker) -> -count(broker)).thenComparingInt(broker -> broker));
        for (int from : byCount) {
            if (giveOneAway(from)) {
                return true;
            }
        }
        return false;
    }

    private int count(int broker) {
        return preferred.get(broker).size();
    }

    /** One step of a path: a shard and the leader that gives it up. */
    private record Step(int shard, int from) {}

    private boolean giveOneAway(int from) {
        Map<Integer, Step> reached = new HashMap<>();
        Deque<Integer> next = new ArrayDeque<>(List.of(from));
        while (!next.isEmpty()) {
            int at = next.poll();
            if (count(at) <= count(from) - 2) {
                follow(reached, from, at);
                return true;
            }
            for (int shard : preferred.get(at)) {
                for (int to : layout.replicas(shard)) {
                    if (to != from && preferred.containsKey(to) && !reached.containsKey(to)) {
                        reached.put(to, new Step(shard, at));
                        next.add(to);
                    }
                }
            }
        }
        return false;
    }

    private void follow(Map<Integer, Step> reached, int from, int end) {
        for (int to = end; to != from; ) {
            Step step = reached.get(to);
            layout.prefer(step.shard(), to);
            preferred.get(step.from()).remove(Integer.valueOf(step.shard()));
            preferred.get(to).add(step.shard());
            to = step.from();
        }
    }
}
