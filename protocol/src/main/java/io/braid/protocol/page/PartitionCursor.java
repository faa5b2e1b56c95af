package io.braid.protocol.page;

import java.util.Objects;

/**
 * A page boundary among all partitions, ordered by topic name and then by partition.
 *
 * @param topic a topic name, which need not exist; empty in {@link #START}
 */
public record PartitionCursor(String topic, int partition) implements Comparable<PartitionCursor> {
    /** The position before all partitions. As the cursor for the next page, it means that there are no more pages. */
    public static final PartitionCursor START = new PartitionCursor("", 0);

    public PartitionCursor {
        Objects.requireNonNull(topic);
        if (partition < 0) {
            throw new IllegalArgumentException("the partition must not be negative: " + partition);
        }
    }

    public boolean isStart() {
        return topic.isEmpty();
    }

    /** Returns the first partition of a topic that a page starting here can contain. */
    public int firstPartitionOf(String name) {
        return name.equals(topic) ? partition : 0;
    }

    @Override
    public int compareTo(PartitionCursor other) {
        int names = topic.compareTo(other.topic);
        return names != 0 ? names : Integer.compare(partition, other.partition);
    }

    /** Returns the cursor between a topic and the next. "!" sorts before every character that is legal in a topic name. */
    public static PartitionCursor after(String topic) {
        return new PartitionCursor(topic + '!', 0);
    }
}
