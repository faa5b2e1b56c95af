package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;

/**
 * The entries that are not in a run yet, in the order of the log, with hash chains for lookups.
 *
 * <p>One thread at a time adds entries. Any thread may look up the published ones, without a lock.
 */
final class KeyTail {
    static final int MIN_CAPACITY = 64;

    /** The heap usage of an entry without its name and copy, including its place in {@link TailNames}. */
    private static final int ROW_BYTES = 40;

    private static final int TOPIC_BYTES = 96;
    private static final int CHUNK_BITS = 18;
    private static final int MIN_CHUNK_BYTES = 1024;

    /** A group ends at each multiple of this row number, so that a page of a frequent name visits few other rows. */
    private static final int GROUP_ROWS = 512;

    /** The number of entries that a lookup may visit without blocking. */
    static final int MAX_INLINE_STEPS = 8192;

    private static final VarHandle INTS = MethodHandles.arrayElementVarHandle(int[].class);

    /**
     * The columns of the entries. The chains number rows from 1, and end with 0. Only {@link #newest} changes for a linked
     * row, and a larger capacity needs a new object.
     */
    static final class Rows {
        final long[] tags;
        final long[] offsets;
        final int[] topics;

        /** The chunk and position of the entry's data: the lengths of both parts as uint16, the name after its topic id, and the copy. */
        private final int[] places;

        private final int[] newest;
        private final int[] older;

        /** The next older row in the chain that is in another <em>group</em>. A group is a series with one topic and tag. */
        private final int[] olderGroup;

        private volatile byte[][] chunks;
        private int linked;

        private Rows(int capacity, Rows old) {
            tags = old == null ? new long[capacity] : Arrays.copyOf(old.tags, capacity);
            offsets = old == null ? new long[capacity] : Arrays.copyOf(old.offsets, capacity);
            topics = old == null ? new int[capacity] : Arrays.copyOf(old.topics, capacity);
            places = old == null ? new int[capacity] : Arrays.copyOf(old.places, capacity);
            chunks = old == null ? new byte[0][] : old.chunks;
            newest = new int[capacity];
            older = new int[capacity];
            olderGroup = new int[capacity];
        }

        private int bucket(int topic, long hash) {
            return ((int) hash + topic * 0x9E3779B9) & (newest.length - 1);
        }

        private void link(int size) {
            for (; linked < size; linked++) {
                int bucket = bucket(topics[linked], Tags.hash(tags[linked]));
                int previous = newest[bucket];
                boolean same = previous > linked / GROUP_ROWS * GROUP_ROWS
                        && tags[previous - 1] == tags[linked]
                        && topics[previous - 1] == topics[linked];
                older[linked] = previous;
                olderGroup[linked] = same ? olderGroup[previous - 1] : previous;
                INTS.setRelease(newest, bucket, linked + 1);
            }
        }

        byte[] chunk(int row) {
            return chunks[places[row] >>> CHUNK_BITS];
        }

        /** Returns the position of the name's space in {@link #chunk}. */
        int nameAt(int row) {
            return (places[row] & ((1 << CHUNK_BITS) - 1)) + 2 * Short.BYTES;
        }

        int nameEnd(int row) {
            return nameAt(row) + uint16(row, 2 * Short.BYTES);
        }

        /** Compares at most the first bytes of a row's name with another name of its topic. */
        int compare(int row, int maxBytes, byte[] name) {
            int at = nameAt(row);
            int end = Math.min(nameEnd(row), at + maxBytes - Names.TOPIC_BYTES);
            return Arrays.compareUnsigned(chunk(row), at, end, name, Names.TOPIC_BYTES, name.length);
        }

        int copyBytes(int row) {
            return uint16(row, Short.BYTES);
        }

        private int uint16(int row, int beforeName) {
            byte[] chunk = chunk(row);
            int at = nameAt(row) - beforeName;
            return (chunk[at] & 0xFF) << Byte.SIZE | (chunk[at + 1] & 0xFF);
        }
    }

    private record Published(Rows rows, int size) {}

    final KeyRun.Vintage vintage;

    private final Map<Uuid, Integer> topicNumbers = new ConcurrentHashMap<>();
    private final TailNames names = new TailNames();
    private Rows rows;
    private int size;
    private Bytes chunk = new Bytes(new byte[0], 0);
    private long chunkBytes;
    private long dataBytes;
    private volatile Published published;

    /** @param capacity a power of two */
    KeyTail(int capacity, KeyRun.Vintage vintage) {
        this.vintage = vintage;
        this.rows = new Rows(capacity, null);
        publish();
    }

    int size() {
        return size;
    }

    int capacity() {
        return rows.tags.length;
    }

    /** Returns the memory that the entries need. */
    long usedBytes() {
        return (long) size * ROW_BYTES + dataBytes;
    }

    /** Returns the memory beyond that of a new tail with the minimum capacity. */
    long heapBytes() {
        return (long) (capacity() - MIN_CAPACITY) * ROW_BYTES + chunkBytes + (long) topicNumbers.size() * TOPIC_BYTES;
    }

    /** Returns the number by which {@link #add} refers to a topic. */
    int number(Uuid topic) {
        return topicNumbers.computeIfAbsent(topic, added -> topicNumbers.size());
    }

    /**
     * Adds an entry whose offset is not below any earlier one of its partition.
     *
     * @param data the name after its topic id, followed by a copy of less than 64 KiB
     */
    void add(int topic, long tag, long offset, Bytes data, int nameBytes) {
        int length = 2 * Short.BYTES + data.position;
        rows = size == capacity() ? new Rows(2 * size, rows) : rows;
        if (chunk.position + length > chunk.array.length) {
            int wanted = (int) Math.min(1 << CHUNK_BITS, MIN_CHUNK_BYTES + chunkBytes / 4);
            chunk = new Bytes(new byte[Math.max(length, wanted)], 0);
            chunkBytes += chunk.array.length;
            byte[][] chunks = Arrays.copyOf(rows.chunks, rows.chunks.length + 1);
            chunks[chunks.length - 1] = chunk.array;
            rows.chunks = chunks;
        }
        rows.tags[size] = tag;
        rows.offsets[size] = offset;
        rows.topics[size] = topic;
        rows.places[size++] = (rows.chunks.length - 1) << CHUNK_BITS | chunk.position;
        chunk.putFixed(nameBytes, Short.BYTES)
                .putFixed(data.position - nameBytes, Short.BYTES)
                .put(data.array, 0, data.position);
        dataBytes += length;
    }

    /** Removes entries that were not published. Their data stays, and still counts as used. */
    void truncate(int newSize) {
        size = newSize;
    }

    void publish() {
        rows.link(size);
        published = new Published(rows, size);
    }

    /** Sorts and writes the entries. No entry may be added concurrently. */
    void writeTo(KeyRunWriter writer) throws IOException {
        List<Uuid> ordered = new ArrayList<>(topicNumbers.keySet());
        ordered.sort(TopicGaps.ID_ORDER);
        int[] ranks = new int[ordered.size()];
        for (int rank = 0; rank < ranks.length; rank++) {
            ranks[number(ordered.get(rank))] = rank;
        }
        ByteBuffer name = ByteBuffer.allocate(Names.MAX_BYTES);
        for (int row : TailOrder.of(rows, size, ranks)) {
            Uuid topic = ordered.get(ranks[rows.topics[row]]);
            byte[] data = rows.chunk(row);
            int nameEnd = rows.nameEnd(row);
            name.clear()
                    .putLong(topic.getMostSignificantBits())
                    .putLong(topic.getLeastSignificantBits())
                    .put(data, rows.nameAt(row), nameEnd - rows.nameAt(row));
            writer.add(
                    name.array(),
                    0,
                    name.position(),
                    Tags.partition(rows.tags[row]),
                    rows.offsets[row],
                    data,
                    nameEnd,
                    rows.copyBytes(row));
        }
    }

    /** Returns the published names of a prefix's topic, including all with that prefix. */
    NameMerge.Source names(byte[] prefix, boolean mayBlock) throws WouldBlockException {
        Published all = published;
        int number = topicNumbers.getOrDefault(Names.topic(prefix, 0), -1);
        return names.open(all.rows(), all.size(), number, prefix, mayBlock);
    }

    /** Returns false if no published entry has a topic. */
    boolean hasTopic(Uuid topic) {
        return topicNumbers.containsKey(topic);
    }

    /** Returns the published entries that may have a topic and hash. */
    Chain chain(Uuid topic, long hash, boolean mayBlock) {
        return new Chain(
                published.rows(),
                topicNumbers.getOrDefault(topic, -1),
                hash,
                mayBlock ? Long.MAX_VALUE : MAX_INLINE_STEPS);
    }

    /** The entries of one bucket, newest first. Owned by one thread. */
    final class Chain {
        private final Rows in;
        private final int topic;
        private final long hash;
        private final int newest;
        private long stepsLeft;

        private Chain(Rows in, int topic, long hash, long maxSteps) {
            this.in = in;
            this.topic = topic;
            this.hash = hash;
            this.newest = topic < 0 ? 0 : (int) INTS.getAcquire(in.newest, in.bucket(topic, hash));
            this.stepsLeft = maxSteps;
        }

        private int step(int[] next, int row) throws WouldBlockException {
            if (--stepsLeft < 0) {
                throw new WouldBlockException();
            }
            return next[row - 1];
        }

        void addPartitions(IntArrayList into) throws WouldBlockException {
            for (int row = newest; row > 0; row = step(in.olderGroup, row)) {
                if (in.topics[row - 1] == topic && Tags.hash(in.tags[row - 1]) == hash) {
                    into.addInt(Tags.partition(in.tags[row - 1]));
                }
            }
        }

        /** Returns the first row with a tag from a row of the chain on, or 0. */
        private int group(int from, long tag) throws WouldBlockException {
            int row = from;
            while (row > 0 && (in.tags[row - 1] != tag || in.topics[row - 1] != topic)) {
                row = step(in.olderGroup, row);
            }
            return row;
        }

        private boolean hasName(int row, byte[] name) {
            int at = row - 1;
            return Arrays.equals(in.chunk(at), in.nameAt(at), in.nameEnd(at), name, Names.TOPIC_BYTES, name.length);
        }

        private long offsetOf(int row) {
            return row == 0 ? KeyLookup.END : in.offsets[row - 1];
        }

        private abstract class Walk implements Candidates {
            /** The current row of the chain, 0 after the last, or -1 before the first. */
            int row = -1;

            @Override
            public RecordCopy copy(long doubts) {
                int bytes = in.copyBytes(row - 1);
                return bytes == 0
                        ? null
                        : new RecordCopy(in.chunk(row - 1), in.nameEnd(row - 1), bytes, vintage.doubts() == doubts);
            }

            @Override
            public byte[] referencedKey() {
                return KeyReference.key(in.chunk(row - 1), in.nameEnd(row - 1), in.copyBytes(row - 1));
            }
        }

        Candidates descending(byte[] name, long tag, long endOffset) {
            return new Walk() {
                @Override
                public long next() throws WouldBlockException {
                    row = row < 0 ? start() : group(step(in.older, row), tag);
                    while (row > 0 && (offsetOf(row) >= endOffset || !hasName(row, name))) {
                        row = group(step(in.older, row), tag);
                    }
                    return offsetOf(row);
                }

                // Returns the oldest group that reaches the end offset, or else the newest.
                private int start() throws WouldBlockException {
                    int first = group(newest, tag);
                    for (int at = first; offsetOf(at) >= endOffset; at = group(step(in.olderGroup, at), tag)) {
                        first = at;
                    }
                    return first;
                }
            };
        }

        Candidates ascending(byte[] name, long tag, long fromOffset) {
            return new Walk() {
                // Newest first. Only the last group is expanded into the rows.
                private IntArrayList groups;

                private IntArrayList rows;

                @Override
                public long next() throws WouldBlockException {
                    if (groups == null) {
                        groups = new IntArrayList();
                        rows = new IntArrayList();
                        for (int at = group(newest, tag); isWanted(at); at = group(step(in.olderGroup, at), tag)) {
                            groups.addInt(at);
                        }
                    }
                    while (rows.isEmpty() && !groups.isEmpty()) {
                        expand(groups.popInt());
                    }
                    row = rows.isEmpty() ? 0 : rows.popInt();
                    return offsetOf(row);
                }

                private void expand(int group) throws WouldBlockException {
                    for (int at = group; at != in.olderGroup[group - 1] && isWanted(at); at = step(in.older, at)) {
                        if (hasName(at, name)) {
                            rows.addInt(at);
                        }
                    }
                }

                private boolean isWanted(int at) {
                    return offsetOf(at) >= fromOffset;
                }
            };
        }
    }
}
