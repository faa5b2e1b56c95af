package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.AssignmentInput.Candidate;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Balances the number of partitions per member with as few moves as possible. With identical subscriptions, no two
 * members differ by more than one partition. Otherwise it balances, for at most {@value #MAX_ROUNDS} rounds, until no
 * partition's owner has two or more partitions more than another subscriber of that topic.
 *
 * <p>It first computes each member's partition count, one {@link TopicClass} at a time, and then picks the partitions:
 * a member keeps its lowest ones and takes free ones in order, which keeps ranges long.
 */
final class UniformAssignor implements Assignor {

    static final String NAME = "uniform";

    private static final int MAX_ROUNDS = 32;

    @Override
    public Map<String, PartitionSet> assign(AssignmentInput input) {
        Map<Uuid, RangeSet> owned = new HashMap<>();
        List<Shares> all = shares(input, owned);
        balance(all, new int[input.members().size()]);

        PartitionSet[] result = new PartitionSet[input.members().size()];
        for (Shares shares : all) {
            shares.assignPartitions(input, owned, result);
        }
        Map<String, PartitionSet> byMember = new LinkedHashMap<>();
        for (int i = 0; i < result.length; i++) {
            byMember.put(input.members().get(i).memberId(), result[i] == null ? PartitionSet.EMPTY : result[i]);
        }
        return byMember;
    }

    /** Returns the partitions that each member may keep, by topic class, and stores their union in {@code owned}. */
    private static List<Shares> shares(AssignmentInput input, Map<Uuid, RangeSet> owned) {
        List<Shares> all = new ArrayList<>();
        Map<Uuid, Shares> ofTopic = new HashMap<>();
        for (TopicClass topics : TopicClass.of(input)) {
            Shares shares = new Shares(topics, topics.partitions(input));
            all.add(shares);
            topics.topics().forEach(t -> ofTopic.put(t, shares));
        }
        int[] position = new int[all.size()];
        for (int i = 0; i < all.size(); i++) {
            all.get(i).index = i;
        }
        List<Candidate> members = input.members();
        for (int m = 0; m < members.size(); m++) {
            Candidate member = members.get(m);
            PartitionSet.Builder[] kept = new PartitionSet.Builder[all.size()];
            member.current().forEach((topic, ranges) -> {
                Shares shares = ofTopic.get(topic);
                if (shares != null && member.topics().contains(topic)) {
                    RangeSet before = owned.getOrDefault(topic, RangeSet.EMPTY);
                    RangeSet keep = ranges.intersect(
                                    RangeSet.of(0, input.partitionCounts().get(topic)))
                            .minus(before);
                    owned.put(topic, before.union(keep));
                    if (kept[shares.index] == null) {
                        kept[shares.index] =
                                new PartitionSet.Builder(member.current().topicCount());
                    }
                    kept[shares.index].add(topic, keep);
                }
            });
            for (Shares shares : all) {
                int[] subscribers = shares.topics.members();
                int at = position[shares.index];
                if (at < subscribers.length && subscribers[at] == m) {
                    shares.keep(at, kept[shares.index]);
                    position[shares.index]++;
                }
            }
        }
        all.sort(Comparator.comparingInt(s -> s.topics.members().length));
        return all;
    }

    private static void balance(List<Shares> all, int[] loads) {
        all.forEach(s -> s.addTo(loads));
        all.forEach(s -> s.distributeFree(loads));
        boolean moved = true;
        for (int round = 0; moved && round < MAX_ROUNDS; round++) {
            moved = false;
            for (Shares shares : all) {
                moved |= shares.shaveAboveMean(loads);
            }
        }
        moved = true;
        for (int round = 0; moved && round < MAX_ROUNDS; round++) {
            moved = false;
            for (Shares shares : all) {
                moved |= shares.level(loads);
            }
        }
    }

    /**
     * The partition count of each subscriber in one class of topics. Arrays are indexed by position among the
     * subscribers.
     */
    private static final class Shares {
        final TopicClass topics;
        final int total;
        final PartitionSet[] kept;
        int[] counts;
        int index;

        Shares(TopicClass topics, int total) {
            this.topics = topics;
            this.total = total;
            this.kept = new PartitionSet[topics.members().length];
            this.counts = new int[kept.length];
        }

        void keep(int position, PartitionSet.Builder partitions) {
            kept[position] = partitions == null ? PartitionSet.EMPTY : partitions.build();
            counts[position] = kept[position].size();
        }

        void addTo(int[] loads) {
            for (int i = 0; i < counts.length; i++) {
                loads[topics.members()[i]] += counts[i];
            }
        }

        /** Gives the unowned partitions to the least-loaded members. */
        void distributeFree(int[] loads) {
            int free = total;
            for (int count : counts) {
                free -= count;
            }
            distribute(free, loads);
        }

        /** Moves partitions from members whose load exceeds the subscribers' mean to the least-loaded members. */
        boolean shaveAboveMean(int[] loads) {
            long sum = 0;
            for (int member : topics.members()) {
                sum += loads[member];
            }
            int ceiling = (int) ((sum + counts.length - 1) / counts.length);
            int shaved = 0;
            for (int i = 0; i < counts.length; i++) {
                int member = topics.members()[i];
                int taken = Math.min(counts[i], Math.max(0, loads[member] - ceiling));
                counts[i] -= taken;
                loads[member] -= taken;
                shaved += taken;
            }
            distribute(shaved, loads);
            return shaved > 0;
        }

        /** Fully balances this topic class while the other classes stay fixed. */
        boolean level(int[] loads) {
            int[] base = new int[counts.length];
            for (int i = 0; i < base.length; i++) {
                base[i] = loads[topics.members()[i]] - counts[i];
            }
            int[] levelled = WaterFilling.distribute(base, total, counts);
            boolean moved = false;
            for (int i = 0; i < base.length; i++) {
                moved |= levelled[i] != counts[i];
                loads[topics.members()[i]] = base[i] + levelled[i];
            }
            counts = levelled;
            return moved;
        }

        private void distribute(int amount, int[] loads) {
            int[] base = new int[counts.length];
            int[] lost = new int[counts.length];
            for (int i = 0; i < base.length; i++) {
                base[i] = loads[topics.members()[i]];
                lost[i] = kept[i].size() - counts[i];
            }
            int[] given = WaterFilling.distribute(base, amount, lost);
            for (int i = 0; i < base.length; i++) {
                counts[i] += given[i];
                loads[topics.members()[i]] += given[i];
            }
        }

        /** Converts counts to partitions: each member keeps its lowest ones and takes the rest from the free ones. */
        void assignPartitions(AssignmentInput input, Map<Uuid, RangeSet> owned, PartitionSet[] result) {
            for (int i = 0; i < counts.length; i++) {
                PartitionSet keep = kept[i].size() > counts[i] ? kept[i].lowest(counts[i]) : kept[i];
                kept[i].minus(keep).forEach((topic, given) -> owned.computeIfPresent(topic, (t, o) -> o.minus(given)));
                kept[i] = keep;
            }
            TreeMap<Uuid, RangeSet> free = new TreeMap<>();
            for (Uuid topic : topics.topics()) {
                RangeSet every = RangeSet.of(0, input.partitionCounts().get(topic));
                free.put(topic, every.minus(owned.getOrDefault(topic, RangeSet.EMPTY)));
            }
            for (int i = 0; i < counts.length; i++) {
                PartitionSet share = kept[i].plus(take(free, counts[i] - kept[i].size()));
                int member = topics.members()[i];
                result[member] = result[member] == null ? share : result[member].plus(share);
            }
        }

        private static PartitionSet take(NavigableMap<Uuid, RangeSet> free, int count) {
            PartitionSet.Builder taken = new PartitionSet.Builder(1);
            int rest = count;
            while (rest > 0) {
                Map.Entry<Uuid, RangeSet> next = free.firstEntry();
                RangeSet part = next.getValue().lowest(rest);
                taken.add(next.getKey(), part);
                rest -= part.size();
                RangeSet left = next.getValue().minus(part);
                if (left.isEmpty()) {
                    free.pollFirstEntry();
                } else {
                    free.put(next.getKey(), left);
                }
            }
            return taken.build();
        }
    }
}
