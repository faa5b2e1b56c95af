package io.braid.broker.group.assignment;

import io.braid.protocol.scan.RangeSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * A set of partitions of several topics, such as a member's current or target assignment. Stored as ranges per topic,
 * sorted by topic id, so the cost of set operations depends on the number of topics and ranges. Contains no empty
 * topics. Immutable.
 */
@SuppressWarnings("ReferenceEquality") // identity is a fast path
public final class PartitionSet {

    public static final PartitionSet EMPTY = new PartitionSet(new Uuid[0], new RangeSet[0]);

    private final Uuid[] topics;
    private final RangeSet[] ranges;

    private PartitionSet(Uuid[] topics, RangeSet[] ranges) {
        this.topics = topics;
        this.ranges = ranges;
    }

    public static PartitionSet of(Uuid topic, RangeSet ranges) {
        return ranges.isEmpty() ? EMPTY : new PartitionSet(new Uuid[] {topic}, new RangeSet[] {ranges});
    }

    /** Creates a set, omitting topics without partitions. */
    public static PartitionSet of(Map<Uuid, RangeSet> byTopic) {
        Builder builder = new Builder(byTopic.size());
        new TreeMap<>(byTopic).forEach(builder::add);
        return builder.build();
    }

    public boolean isEmpty() {
        return topics.length == 0;
    }

    public int topicCount() {
        return topics.length;
    }

    /** Returns the total number of partitions. */
    public int size() {
        int size = 0;
        for (RangeSet r : ranges) {
            size += r.size();
        }
        return size;
    }

    /** Returns the total number of ranges, which determines the cost of the set. */
    public int rangeCount() {
        int count = 0;
        for (RangeSet r : ranges) {
            count += r.rangeCount();
        }
        return count;
    }

    /** Returns the partitions of a topic, which may be empty. */
    public RangeSet get(Uuid topic) {
        int at = Arrays.binarySearch(topics, topic);
        return at < 0 ? RangeSet.EMPTY : ranges[at];
    }

    public boolean contains(Uuid topic, int partition) {
        return get(topic).contains(partition);
    }

    public boolean containsAll(PartitionSet other) {
        return other == this || other.minus(this).isEmpty();
    }

    public boolean intersects(PartitionSet other) {
        return !intersect(other).isEmpty();
    }

    public PartitionSet intersect(PartitionSet other) {
        return other == this ? this : merge(other, false, false, RangeSet::intersect);
    }

    public PartitionSet minus(PartitionSet other) {
        return other.isEmpty() ? this : merge(other, true, false, RangeSet::minus);
    }

    /** Returns the union of both sets. */
    public PartitionSet plus(PartitionSet other) {
        if (isEmpty() || other == this) {
            return other;
        }
        return other.isEmpty() ? this : merge(other, true, true, RangeSet::union);
    }

    /** Returns the subset whose topics match the predicate. */
    public PartitionSet ofTopics(Predicate<Uuid> wanted) {
        Builder builder = new Builder(topics.length);
        for (int i = 0; i < topics.length; i++) {
            if (wanted.test(topics[i])) {
                builder.add(topics[i], ranges[i]);
            }
        }
        return builder.size == topics.length ? this : builder.build();
    }

    /** Returns the first {@code count} partitions by topic id and number, or all if there are fewer. */
    public PartitionSet lowest(int count) {
        int rest = count;
        Builder builder = new Builder(topics.length);
        for (int i = 0; i < topics.length && rest > 0; i++) {
            RangeSet taken = ranges[i].lowest(rest);
            builder.add(topics[i], taken);
            rest -= taken.size();
        }
        return builder.build();
    }

    /** Visits the topics in ascending order of their ids. */
    public void forEach(BiConsumer<Uuid, RangeSet> action) {
        for (int i = 0; i < topics.length; i++) {
            action.accept(topics[i], ranges[i]);
        }
    }

    /** Returns the topic ids in ascending order. */
    public Collection<Uuid> topics() {
        return Arrays.asList(topics.clone());
    }

    private PartitionSet merge(
            PartitionSet other, boolean keepMine, boolean keepOthers, BinaryOperator<RangeSet> common) {
        Builder builder = new Builder(keepOthers ? topics.length + other.topics.length : topics.length);
        boolean same = true;
        int i = 0;
        int j = 0;
        while (i < topics.length || j < other.topics.length) {
            int order = i == topics.length ? 1 : j == other.topics.length ? -1 : topics[i].compareTo(other.topics[j]);
            if (order < 0) {
                same &= keepMine;
                if (keepMine) {
                    builder.add(topics[i], ranges[i]);
                }
                i++;
            } else if (order > 0) {
                same &= !keepOthers;
                if (keepOthers) {
                    builder.add(other.topics[j], other.ranges[j]);
                }
                j++;
            } else {
                RangeSet merged = common.apply(ranges[i], other.ranges[j]);
                same &= merged.equals(ranges[i]);
                builder.add(topics[i], merged);
                i++;
                j++;
            }
        }
        return same ? this : builder.build();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof PartitionSet that
                        && Arrays.equals(topics, that.topics)
                        && Arrays.equals(ranges, that.ranges));
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(topics) + Arrays.hashCode(ranges);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        forEach((topic, r) -> text.append(text.length() == 1 ? "" : " ")
                .append(topic)
                .append(':')
                .append(r));
        return text.append('}').toString();
    }

    /** Builds a set from topics in ascending order of their ids. */
    public static final class Builder {
        private Uuid[] topics;
        private RangeSet[] ranges;
        private int size;

        public Builder(int expectedTopics) {
            topics = new Uuid[Math.max(1, expectedTopics)];
            ranges = new RangeSet[topics.length];
        }

        /**
         * Adds a topic, unless it has no partitions.
         *
         * @throws IllegalArgumentException if the id is not greater than the previous one
         */
        public Builder add(Uuid topic, RangeSet partitions) {
            if (partitions.isEmpty()) {
                return this;
            }
            if (size > 0 && topics[size - 1].compareTo(topic) >= 0) {
                throw new IllegalArgumentException("topic=" + topic + " after=" + topics[size - 1]);
            }
            if (size == topics.length) {
                topics = Arrays.copyOf(topics, 2 * size);
                ranges = Arrays.copyOf(ranges, 2 * size);
            }
            topics[size] = topic;
            ranges[size++] = partitions;
            return this;
        }

        public PartitionSet build() {
            return size == 0 ? EMPTY : new PartitionSet(Arrays.copyOf(topics, size), Arrays.copyOf(ranges, size));
        }
    }
}
