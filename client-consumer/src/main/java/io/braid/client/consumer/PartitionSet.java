package io.braid.client.consumer;

import io.braid.protocol.range.Ranges;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.RangeSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * An immutable set of partitions, stored as ranges of partition numbers. Each range takes 8 bytes, even if it covers a
 * million partitions.
 *
 * <p>A topic is identified by its name and its id, which is {@link Uuid#ZERO_UUID} if unknown. Topics with the same
 * name but different ids are distinct, so a recreated topic differs from the deleted one.
 *
 * <p>The partitions of a {@linkplain Consumer#subscribeMatching scanned pattern} are listed on first use, which blocks and
 * can throw like {@link Consumer#endOffsets}. Only {@link #isEmpty} and {@link #toString} do not list them.
 */
public final class PartitionSet {
    public static final PartitionSet EMPTY = new PartitionSet(new TreeMap<>());

    private static final Uuid LEAST_ID = new Uuid(Long.MIN_VALUE, Long.MIN_VALUE);
    private static final Uuid GREATEST_ID = new Uuid(Long.MAX_VALUE, Long.MAX_VALUE);

    // Pairs of from and to (exclusive); ascending, non-empty and non-adjacent.
    private final NavigableMap<Topic, int[]> ranges;
    private final int size;

    private final Lazy lazy; // null unless it replaces the other fields

    private static final class Lazy {
        final String description;
        private final Supplier<PartitionSet> source;
        private final AtomicReference<PartitionSet> listed = new AtomicReference<>();

        Lazy(String description, Supplier<PartitionSet> source) {
            this.description = description;
            this.source = source;
        }

        PartitionSet get() {
            return listed.updateAndGet(known -> known == null ? source.get() : known);
        }
    }

    /** Identifies a topic in the set. */
    public record Topic(String name, Uuid id) implements Comparable<Topic> {
        public Topic {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(id, "id");
        }

        @Override
        public int compareTo(Topic other) {
            int byName = name.compareTo(other.name);
            return byName != 0 ? byName : id.compareTo(other.id);
        }
    }

    /** Visits ranges of consecutive partitions. */
    @FunctionalInterface
    public interface RangeVisitor {
        /**
         * Visits one range.
         *
         * @param to the end of the range, exclusive
         */
        void visit(Topic topic, int from, int to);
    }

    private PartitionSet(NavigableMap<Topic, int[]> ranges) {
        this(ranges, null);
    }

    private PartitionSet(NavigableMap<Topic, int[]> ranges, Lazy lazy) {
        this.lazy = lazy;
        this.ranges = ranges;
        long count = 0;
        for (int[] bounds : ranges.values()) {
            count += Ranges.count(bounds);
        }
        this.size = Math.toIntExact(count);
    }

    /** Returns a set of the given partitions, without topic ids. */
    public static PartitionSet of(TopicPartition... partitions) {
        return of(Arrays.asList(partitions));
    }

    /** Returns a set of the given partitions, without topic ids. */
    public static PartitionSet of(Collection<TopicPartition> partitions) {
        Builder builder = builder();
        for (TopicPartition partition : partitions) {
            builder.add(partition.topic(), Uuid.ZERO_UUID, partition.partition());
        }
        return builder.build();
    }

    /**
     * Returns a set of consecutive partitions of one topic.
     *
     * @param to the end of the range, exclusive
     */
    public static PartitionSet range(String topic, Uuid id, int from, int to) {
        return builder().add(topic, id, from, to).build();
    }

    static PartitionSet lazy(String description, Supplier<PartitionSet> source) {
        return new PartitionSet(EMPTY.ranges, new Lazy(description, source));
    }

    static PartitionSet ofNamed(List<NamedPartition> partitions) {
        Builder builder = builder();
        partitions.forEach(name -> builder.add(name.topic(), name.topicId(), name.partition()));
        return builder.build();
    }

    private NavigableMap<Topic, int[]> ranges() {
        return lazy == null ? ranges : lazy.get().ranges;
    }

    public static Builder builder() {
        return new Builder();
    }

    public int size() {
        return lazy == null ? size : lazy.get().size;
    }

    public boolean isEmpty() {
        return lazy == null && size == 0;
    }

    /** Returns the topics that have partitions in this set, sorted by name. */
    public Set<Topic> topics() {
        return Collections.unmodifiableSet(ranges().keySet());
    }

    /** Returns the names of the topics in this set. */
    public Set<String> topicNames() {
        Set<String> names = new LinkedHashSet<>();
        ranges().keySet().forEach(topic -> names.add(topic.name()));
        return names;
    }

    /** Returns a topic's partitions in ascending order. The stream is empty if the topic is not in this set. */
    public IntStream partitions(Topic topic) {
        int[] bounds = ranges().getOrDefault(topic, Ranges.NONE);
        return IntStream.range(0, bounds.length / 2).flatMap(i -> IntStream.range(bounds[2 * i], bounds[2 * i + 1]));
    }

    public boolean contains(Topic topic, int partition) {
        return Ranges.contains(ranges().getOrDefault(topic, Ranges.NONE), partition);
    }

    /** Returns whether this set contains the partition of a topic with this name, regardless of the topic id. */
    public boolean contains(String topic, int partition) {
        for (var entry = ranges().ceilingEntry(new Topic(topic, LEAST_ID));
                entry != null && entry.getKey().name().equals(topic);
                entry = ranges().higherEntry(entry.getKey())) {
            if (Ranges.contains(entry.getValue(), partition)) {
                return true;
            }
        }
        return false;
    }

    private Collection<int[]> named(String topic) {
        return ranges().subMap(new Topic(topic, LEAST_ID), true, new Topic(topic, GREATEST_ID), true)
                .values();
    }

    /** Returns the partitions of the topics with this name, regardless of the topic id. */
    RangeSet rangesOf(String topic) {
        return named(topic).stream()
                .map(RangeSet::ofBounds)
                .reduce(RangeSet::union)
                .orElse(RangeSet.EMPTY);
    }

    static PartitionSet ofRanges(String topic, RangeSet partitions) {
        return partitions.isEmpty()
                ? EMPTY
                : new PartitionSet(new TreeMap<>(Map.of(new Topic(topic, Uuid.ZERO_UUID), partitions.bounds())));
    }

    /** Visits all ranges, ordered by topic and then by partition. */
    public void forEachRange(RangeVisitor visitor) {
        ranges().forEach((topic, bounds) -> {
            for (int i = 0; i < bounds.length; i += 2) {
                visitor.visit(topic, bounds[i], bounds[i + 1]);
            }
        });
    }

    /** Expands this set into one object per partition, in order. */
    public Set<TopicPartition> toTopicPartitions() {
        Set<TopicPartition> all = new LinkedHashSet<>();
        forEachRange((topic, from, to) -> {
            for (int partition = from; partition < to; partition++) {
                all.add(new TopicPartition(topic.name(), partition));
            }
        });
        return all;
    }

    public PartitionSet union(PartitionSet other) {
        return combine(other, Ranges.Rule.UNION);
    }

    /** Returns the partitions that are in this set but not in the other. */
    public PartitionSet minus(PartitionSet other) {
        return combine(other, Ranges.Rule.MINUS);
    }

    public PartitionSet intersect(PartitionSet other) {
        return combine(other, Ranges.Rule.INTERSECT);
    }

    private PartitionSet combine(PartitionSet other, Ranges.Rule rule) {
        TreeMap<Topic, int[]> result = new TreeMap<>();
        Set<Topic> all = new LinkedHashSet<>(ranges().keySet());
        all.addAll(other.ranges().keySet());
        for (Topic topic : all) {
            int[] bounds = Ranges.combine(
                    ranges().getOrDefault(topic, Ranges.NONE), other.ranges().getOrDefault(topic, Ranges.NONE), rule);
            if (bounds.length > 0) {
                result.put(topic, bounds);
            }
        }
        return new PartitionSet(result);
    }

    /** Returns the same partitions without topic ids. */
    public PartitionSet withoutIds() {
        Builder builder = builder();
        forEachRange((topic, from, to) -> builder.add(topic.name(), Uuid.ZERO_UUID, from, to));
        return builder.build();
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof PartitionSet set) || set.size() != size()) {
            return false;
        }
        return ranges().keySet().equals(set.ranges().keySet())
                && ranges().entrySet().stream()
                        .allMatch(entry ->
                                Arrays.equals(entry.getValue(), set.ranges().get(entry.getKey())));
    }

    @Override
    public int hashCode() {
        int hash = 0;
        for (Map.Entry<Topic, int[]> entry : ranges().entrySet()) {
            hash = 31 * hash + entry.getKey().hashCode() * 31 + Arrays.hashCode(entry.getValue());
        }
        return hash;
    }

    /** Returns a string such as {@code orders[0-2 5] payments[0]}, in which ranges are inclusive. */
    @Override
    public String toString() {
        if (lazy != null) {
            return lazy.description;
        }
        StringBuilder text = new StringBuilder();
        ranges().forEach((topic, bounds) ->
                text.append(text.length() == 0 ? "" : " ").append(topic.name()).append(Ranges.toString(bounds)));
        return text.toString();
    }

    /** Builds a set from partitions in any order, ignoring duplicates. Not thread-safe. */
    public static final class Builder {
        private final TreeMap<Topic, IntRangeList> lists = new TreeMap<>();

        public Builder add(String topic, Uuid id, int partition) {
            return add(topic, id, partition, Math.addExact(partition, 1));
        }

        /**
         * Adds a range, which may be empty.
         *
         * @param to the end of the range, exclusive
         * @throws IllegalArgumentException if {@code from} is negative or greater than {@code to}
         */
        public Builder add(String topic, Uuid id, int from, int to) {
            if (from < 0 || to < from) {
                throw new IllegalArgumentException(
                        "invalid range of partitions " + from + " to " + to + " of " + topic);
            }
            if (from < to) {
                lists.computeIfAbsent(new Topic(topic, id), t -> new IntRangeList())
                        .add(from, to);
            }
            return this;
        }

        public Builder addAll(PartitionSet set) {
            set.forEachRange((topic, from, to) -> add(topic.name(), topic.id(), from, to));
            return this;
        }

        public PartitionSet build() {
            TreeMap<Topic, int[]> ranges = new TreeMap<>();
            lists.forEach((topic, list) -> ranges.put(topic, list.toBounds()));
            return new PartitionSet(ranges);
        }
    }

    /** Ranges in insertion order. A range that continues the previous one is merged with it immediately. */
    private static final class IntRangeList {
        private long[] ranges = new long[4]; // from in the upper half, to in the lower
        private int count;

        void add(int from, int to) {
            if (count > 0 && (int) ranges[count - 1] == from) {
                ranges[count - 1] = ranges[count - 1] >>> 32 << 32 | to;
                return;
            }
            if (count == ranges.length) {
                ranges = Arrays.copyOf(ranges, 2 * count);
            }
            ranges[count++] = (long) from << 32 | to;
        }

        int[] toBounds() {
            long[] sorted = Arrays.copyOf(ranges, count);
            Arrays.sort(sorted);
            int[] bounds = new int[2 * count];
            int used = 0;
            for (long range : sorted) {
                int from = (int) (range >>> 32);
                int to = (int) range;
                if (used > 0 && from <= bounds[used - 1]) {
                    bounds[used - 1] = Math.max(bounds[used - 1], to);
                } else {
                    bounds[used++] = from;
                    bounds[used++] = to;
                }
            }
            return Arrays.copyOf(bounds, used);
        }
    }
}
