package io.braid.client.consumer;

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
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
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

    // No value is empty.
    private final NavigableMap<Topic, RangeSet> ranges;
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

    private PartitionSet(NavigableMap<Topic, RangeSet> ranges) {
        this(ranges, null);
    }

    private PartitionSet(NavigableMap<Topic, RangeSet> ranges, Lazy lazy) {
        this.lazy = lazy;
        this.ranges = ranges;
        this.size = Math.toIntExact(
                ranges.values().stream().mapToLong(RangeSet::size).sum());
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

    private NavigableMap<Topic, RangeSet> ranges() {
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
        return rangesOf(topic).stream();
    }

    public boolean contains(Topic topic, int partition) {
        return rangesOf(topic).contains(partition);
    }

    /** Returns whether this set contains the partition of a topic with this name, regardless of the topic id. */
    public boolean contains(String topic, int partition) {
        for (var entry = ranges().ceilingEntry(new Topic(topic, LEAST_ID));
                entry != null && entry.getKey().name().equals(topic);
                entry = ranges().higherEntry(entry.getKey())) {
            if (entry.getValue().contains(partition)) {
                return true;
            }
        }
        return false;
    }

    private RangeSet rangesOf(Topic topic) {
        return ranges().getOrDefault(topic, RangeSet.EMPTY);
    }

    /** Returns the partitions of the topics with this name, regardless of the topic id. */
    RangeSet rangesOf(String topic) {
        return ranges().subMap(new Topic(topic, LEAST_ID), true, new Topic(topic, GREATEST_ID), true).values().stream()
                .reduce(RangeSet.EMPTY, RangeSet::union);
    }

    static PartitionSet ofRanges(String topic, RangeSet partitions) {
        return partitions.isEmpty()
                ? EMPTY
                : new PartitionSet(new TreeMap<>(Map.of(new Topic(topic, Uuid.ZERO_UUID), partitions)));
    }

    /** Visits all ranges, ordered by topic and then by partition. */
    public void forEachRange(RangeVisitor visitor) {
        ranges().forEach((topic, set) -> {
            for (int i = 0; i < set.rangeCount(); i++) {
                visitor.visit(topic, set.first(i), set.end(i));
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
        return combine(other, RangeSet::union);
    }

    /** Returns the partitions that are in this set but not in the other. */
    public PartitionSet minus(PartitionSet other) {
        return combine(other, RangeSet::minus);
    }

    public PartitionSet intersect(PartitionSet other) {
        return combine(other, RangeSet::intersect);
    }

    private PartitionSet combine(PartitionSet other, BinaryOperator<RangeSet> operation) {
        TreeMap<Topic, RangeSet> result = new TreeMap<>();
        Set<Topic> all = new LinkedHashSet<>(ranges().keySet());
        all.addAll(other.ranges().keySet());
        for (Topic topic : all) {
            RangeSet combined = operation.apply(rangesOf(topic), other.rangesOf(topic));
            if (!combined.isEmpty()) {
                result.put(topic, combined);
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
        return other instanceof PartitionSet set && ranges().equals(set.ranges());
    }

    @Override
    public int hashCode() {
        return ranges().hashCode();
    }

    /** Returns a string such as {@code orders[0-2 5] payments[0]}, in which ranges are inclusive. */
    @Override
    public String toString() {
        if (lazy != null) {
            return lazy.description;
        }
        StringJoiner text = new StringJoiner(" ");
        ranges.forEach((topic, set) -> text.add(topic.name() + set));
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
            TreeMap<Topic, RangeSet> ranges = new TreeMap<>();
            lists.forEach((topic, list) -> ranges.put(topic, list.toSet()));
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

        RangeSet toSet() {
            RangeSet.Builder set = new RangeSet.Builder();
            Arrays.stream(ranges, 0, count).sorted().forEach(range -> set.add((int) (range >>> 32), (int) range));
            return set.build();
        }
    }
}
