package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Lists the names of a {@link KeyTail}, which has only hash chains. A listing searches the rows that an earlier one has sorted, and
 * visits the later ones. Once those visits have cost as much as sorting, the next listing sorts all rows. Thread-safe.
 */
final class TailNames {
    /** One pass over the unsorted rows collects this many names. */
    private static final int NAMES_PER_PASS = 1024;

    /** The work of sorting a row, in visits. */
    private static final int SORT_COST = 8;

    private final AtomicLong visits = new AtomicLong();

    /** The first rows, by topic number and name. */
    private volatile int[] sorted = new int[0];

    /** Returns the names of a topic number in the first rows. Each name with the prefix is among them. */
    NameMerge.Source open(KeyTail.Rows rows, int size, int topic, byte[] prefix, boolean mayBlock)
            throws WouldBlockException {
        int[] order = sorted;
        if (order.length > size) { // The order has rows that were published after this listing started.
            order = new int[0];
        }
        int unsorted = size - order.length;
        boolean due = visits.get() > (long) SORT_COST * size && unsorted > 0;
        if (!mayBlock && (due || unsorted > KeyTail.MAX_INLINE_STEPS)) {
            throw new WouldBlockException();
        }
        if (due) {
            visits.set(0);
            int topics = Arrays.stream(rows.topics, 0, size).max().orElse(0) + 1;
            order = TailOrder.of(rows, size, IntStream.range(0, topics).toArray());
            sorted = order;
        }
        return new Listing(rows, order, size, topic, prefix);
    }

    /** Owned by one thread. */
    private final class Listing implements NameMerge.Source {
        private final KeyTail.Rows rows;
        private final int[] order;
        private final int size;
        private final int topic;
        private final byte[] prefix;

        /** The first names of the unsorted rows, or null before the first pass. */
        private NavigableSet<byte[]> later;

        Listing(KeyTail.Rows rows, int[] order, int size, int topic, byte[] prefix) {
            this.rows = rows;
            this.order = order;
            this.size = size;
            this.topic = topic;
            this.prefix = prefix;
        }

        @Override
        public byte[] ceiling(byte[] from) {
            if (later == null || (later.size() == NAMES_PER_PASS && later.ceiling(from) == null)) {
                later = visit(from);
            }
            byte[] first = later.ceiling(from);
            int row = search(from);
            return row >= 0 && (first == null || rows.compare(row, Names.MAX_BYTES, first) < 0) ? name(row) : first;
        }

        /** Returns the topic's first sorted row that is not below a name, or -1. */
        private int search(byte[] from) {
            int low = 0;
            for (int high = order.length; low < high; ) {
                int middle = (low + high) >>> 1;
                int other = rows.topics[order[middle]];
                if (other == topic ? rows.compare(order[middle], Names.MAX_BYTES, from) < 0 : other < topic) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low < order.length && rows.topics[order[low]] == topic ? order[low] : -1;
        }

        private NavigableSet<byte[]> visit(byte[] from) {
            visits.addAndGet(size - order.length);
            NavigableSet<byte[]> first = new TreeSet<>(Arrays::compareUnsigned);
            for (int row = order.length; row < size; row++) {
                if (rows.topics[row] == topic
                        && rows.compare(row, prefix.length, prefix) == 0
                        && rows.compare(row, Names.MAX_BYTES, from) >= 0
                        && (first.size() < NAMES_PER_PASS || rows.compare(row, Names.MAX_BYTES, first.last()) < 0)
                        && first.add(name(row))
                        && first.size() > NAMES_PER_PASS) {
                    first.pollLast();
                }
            }
            return first;
        }

        private byte[] name(int row) {
            int length = rows.nameEnd(row) - rows.nameAt(row);
            byte[] name = Arrays.copyOf(prefix, Names.TOPIC_BYTES + length);
            System.arraycopy(rows.chunk(row), rows.nameAt(row), name, Names.TOPIC_BYTES, length);
            return name;
        }
    }
}
