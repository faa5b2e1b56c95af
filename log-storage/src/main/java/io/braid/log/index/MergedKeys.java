package io.braid.log.index;

import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.Set;

/** Merges ascending sequences of partitions, and removes duplicates. Used by one thread at a time; may block. */
public final class MergedKeys {
    /** A sequence of partitions in key order. */
    public interface Source {
        /** Returns the next partition, or null at the end. */
        PartitionKey next() throws IOException;
    }

    private record Head(PartitionKey key, Source source) {}

    private final PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::key));

    /** Adds a source unless it is exhausted, and returns whether it has more partitions. */
    public boolean add(Source source) throws IOException {
        PartitionKey key = source.next();
        return key != null && heads.add(new Head(key, source));
    }

    public void addAll(Set<PartitionKey> keys) throws IOException {
        Iterator<PartitionKey> sorted = keys.stream().sorted().iterator();
        add(() -> sorted.hasNext() ? sorted.next() : null);
    }

    /** Returns the number of sources that have more partitions. */
    public int sources() {
        return heads.size();
    }

    /** Returns the next partition, or null at the end. */
    public PartitionKey next() throws IOException {
        PartitionKey key = heads.isEmpty() ? null : heads.peek().key();
        while (!heads.isEmpty() && heads.peek().key().equals(key)) {
            add(heads.poll().source());
        }
        return key;
    }
}
