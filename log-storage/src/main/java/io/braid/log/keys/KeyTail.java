package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;
import org.apache.kafka.common.Uuid;

/**
 * The entries that are not in a run yet, in the order of the log. Adding one only appends to three arrays. The first lookup
 * links the entries into hash chains, so a topic that is only written never pays for them.
 *
 * <p>One thread at a time adds entries. Any thread may look up the published ones.
 */
final class KeyTail {
    /** The heap usage of an entry, including its links. */
    static final int ENTRY_BYTES = 32;

    static final int MIN_CAPACITY = 64;

    private static final int TOPIC_BYTES = 96;

    /** The number of entries that a lookup may link or visit without blocking. */
    private static final int MAX_INLINE_STEPS = 8192;

    @SuppressWarnings("ArrayRecordComponent") // shares the arrays, and is never compared
    private record Rows(long[] tags, long[] offsets, int[] topics, int size) {}

    /** Rows are numbered from 1 here, and 0 ends a chain. The links of a row never change. */
    private static final class Links {
        final int[] newest;
        final int[] older;
        /** The next older row in the chain that has another topic or tag. */
        final int[] olderGroup;

        int size;

        Links(int capacity) {
            newest = new int[capacity];
            older = new int[capacity];
            olderGroup = new int[capacity];
        }

        int bucket(int topic, long hash) {
            return ((int) hash + topic * 0x9E3779B9) & (newest.length - 1);
        }
    }

    private final Map<Uuid, Integer> topicNumbers = new ConcurrentHashMap<>();
    private final ReentrantLock linking = new ReentrantLock();
    private long[] tags;
    private long[] offsets;
    private int[] topics;
    private int size;
    private volatile Rows published;
    private Links links = new Links(0);

    /** @param capacity a power of two */
    KeyTail(int capacity) {
        tags = new long[capacity];
        offsets = new long[capacity];
        topics = new int[capacity];
        publish();
    }

    int size() {
        return size;
    }

    /** Returns the memory beyond that of a new tail with the minimum capacity. */
    long heapBytes() {
        return (long) (tags.length - MIN_CAPACITY) * ENTRY_BYTES + (long) topicNumbers.size() * TOPIC_BYTES;
    }

    /** Returns the number by which {@link #add} refers to a topic. */
    int number(Uuid topic) {
        return topicNumbers.computeIfAbsent(topic, added -> topicNumbers.size());
    }

    /** Adds an entry whose offset is above all earlier ones of its partition. */
    void add(int topic, long tag, long offset) {
        if (size == tags.length) {
            tags = Arrays.copyOf(tags, 2 * size);
            offsets = Arrays.copyOf(offsets, 2 * size);
            topics = Arrays.copyOf(topics, 2 * size);
        }
        tags[size] = tag;
        offsets[size] = offset;
        topics[size++] = topic;
    }

    /** Removes entries that were not published. */
    void truncate(int newSize) {
        size = newSize;
    }

    void publish() {
        published = new Rows(tags, offsets, topics, size);
    }

    /** Sorts and writes the entries. No entry may be added concurrently. */
    void writeTo(KeyRunWriter writer) throws IOException {
        List<Uuid> ordered = new ArrayList<>(topicNumbers.keySet());
        ordered.sort(TopicGaps.ID_ORDER);
        int[] next = new int[ordered.size()];
        for (int i = 0; i < size; i++) {
            next[topics[i]]++;
        }
        int start = 0;
        for (Uuid topic : ordered) {
            int count = next[number(topic)];
            next[number(topic)] = start;
            start += count;
        }
        Entries sorted = new Entries(size);
        for (int i = 0; i < size; i++) {
            int at = next[topics[i]]++;
            sorted.tags[at] = tags[i];
            sorted.offsets[at] = offsets[i];
        }
        start = 0;
        for (Uuid topic : ordered) {
            int end = next[number(topic)];
            sorted.sort(start, end);
            writer.add(topic, sorted, start, end);
            start = end;
        }
    }

    /** Returns the published entries that may have a topic and hash, or null if the topic has none. */
    Chain chain(Uuid topic, long hash, boolean mayBlock) throws WouldBlockException {
        Integer number = topicNumbers.get(topic);
        if (number == null) {
            return null;
        }
        if (mayBlock) {
            linking.lock();
        } else if (!linking.tryLock()) {
            throw new WouldBlockException();
        }
        try {
            Rows rows = published;
            boolean grew = links.newest.length != rows.tags().length;
            if (!mayBlock && (grew ? rows.tags().length : rows.size() - links.size) > MAX_INLINE_STEPS) {
                throw new WouldBlockException();
            }
            links = grew ? new Links(rows.tags().length) : links;
            link(rows);
            return new Chain(rows, links, number, hash, mayBlock ? Long.MAX_VALUE : MAX_INLINE_STEPS);
        } finally {
            linking.unlock();
        }
    }

    private void link(Rows rows) {
        for (int i = links.size; i < rows.size(); i++) {
            int bucket = links.bucket(rows.topics()[i], Entries.hash(rows.tags()[i]));
            int older = links.newest[bucket];
            boolean same = older > 0
                    && rows.tags()[older - 1] == rows.tags()[i]
                    && rows.topics()[older - 1] == rows.topics()[i];
            links.older[i] = older;
            links.olderGroup[i] = same ? links.olderGroup[older - 1] : older;
            links.newest[bucket] = i + 1;
        }
        links.size = rows.size();
    }

    /** The entries of one bucket, newest first. Owned by one thread. */
    static final class Chain {
        private final Rows rows;
        private final Links links;
        private final int topic;
        private final long hash;
        private final int newest;
        private long stepsLeft;

        private Chain(Rows rows, Links links, int topic, long hash, long maxSteps) {
            this.rows = rows;
            this.links = links;
            this.topic = topic;
            this.hash = hash;
            this.newest = links.newest[links.bucket(topic, hash)];
            this.stepsLeft = maxSteps;
        }

        private int step(int[] next, int row) throws WouldBlockException {
            if (--stepsLeft < 0) {
                throw new WouldBlockException();
            }
            return next[row - 1];
        }

        void addPartitions(IntArrayList into) throws WouldBlockException {
            for (int row = newest; row > 0; row = step(links.olderGroup, row)) {
                if (rows.topics()[row - 1] == topic && Entries.hash(rows.tags()[row - 1]) == hash) {
                    into.addInt(Entries.partition(rows.tags()[row - 1]));
                }
            }
        }

        KeyLookup.Offsets descending(long tag, long endOffset) {
            int[] row = {newest};
            return () -> {
                while (row[0] > 0) {
                    int at = row[0] - 1;
                    boolean matches = rows.topics()[at] == topic && rows.tags()[at] == tag;
                    row[0] = step(matches ? links.older : links.olderGroup, row[0]);
                    if (matches && rows.offsets()[at] < endOffset) {
                        return rows.offsets()[at];
                    }
                }
                return KeyLookup.END;
            };
        }

        KeyLookup.Offsets ascending(long tag, long fromOffset) throws IOException {
            LongArrayList found = new LongArrayList();
            KeyLookup.Offsets all = descending(tag, Long.MAX_VALUE);
            for (long offset = all.next(); offset >= fromOffset; offset = all.next()) {
                found.addLong(offset);
            }
            return () -> found.isEmpty() ? KeyLookup.END : found.popLong();
        }
    }
}
