package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The offsets of dead-lettered records, kept for a redrive, in the order in which they failed. Owned by the shard thread.
 *
 * <p>Records that are copied to a dead-letter topic stop growing the history while the node's queues use more than 35% of their
 * budget. It forgets no other record, and those count toward the memory at which the queue stops reading.
 */
final class DeadLetterHistory extends Stored {
    /** The first offset, count, record size, lane and tenant of a range. */
    private static final int WIDTH = 5;

    /** Marks the record size of a range whose content no dead letter has. All ranges of a page have the same mark. */
    private static final long UNCOPIED = 1L << 32;

    private static final int PAGE_RANGES = 32;
    private static final int PAGE_BYTES = 64 + PAGE_RANGES * WIDTH * Long.BYTES;

    static final class Page extends Stored {
        final long id;
        /** Replaced, never changed, because rows share it. */
        long[] ranges;

        Page(long id, long[] ranges) {
            this.id = id;
            this.ranges = ranges;
        }

        Stream<RecordRange> ranges() {
            return IntStream.iterate(0, at -> at < ranges.length, at -> at + WIDTH)
                    .mapToObj(at -> new RecordRange(
                            ranges[at],
                            ranges[at] + ranges[at + 1] - 1,
                            (int) ranges[at + 2],
                            ranges[at + 3],
                            ranges[at + 4]));
        }

        /** Removes the deleted records at the start of each range, and returns their number. */
        long trim(DeletedOffsets deleted) {
            if (IntStream.range(0, ranges.length / WIDTH)
                    .allMatch(i -> deleted.skip(ranges[i * WIDTH]) == ranges[i * WIDTH])) {
                return 0;
            }
            long before = records();
            boolean uncopied = isUncopied();
            ranges = ranges().filter(range -> !deleted.covers(range))
                    .map(range -> range.cutAt(deleted.skip(range.first)))
                    .flatMapToLong(range -> Arrays.stream(fieldsOf(range, uncopied)))
                    .toArray();
            return before - records();
        }

        static long[] fieldsOf(RecordRange range, boolean uncopied) {
            long size = range.recordBytes | (uncopied ? UNCOPIED : 0);
            return new long[] {range.first, range.count(), size, range.lane, range.tenant};
        }

        boolean isUncopied() {
            return (ranges[2] & UNCOPIED) != 0;
        }

        long records() {
            long records = 0;
            for (int at = 0; at < ranges.length; at += WIDTH) {
                records += ranges[at + 1];
            }
            return records;
        }

        @Override
        protected Row row(long[] fields) {
            return new Row(Row.Table.DEAD_LETTER_PAGE, id, fields);
        }

        @Override
        protected long[] fields() {
            return ranges;
        }
    }

    private final ArrayDeque<Page> pages = new ArrayDeque<>(1);
    private final Changes changes;
    /** The pages with a lower id are being redriven. 0 if there are none. */
    private long redriveBelow;

    DeadLetterHistory(Changes changes) {
        this.changes = changes;
    }

    void restore(ReplayedRows rows) {
        for (Row row : rows.of(Row.Table.DEAD_LETTER_PAGE)) {
            pages.add(new Page(row.key(), row.fieldsFrom(0)));
            pages.getLast().markWritten();
        }
        for (Row row : rows.of(Row.Table.REDRIVE)) {
            redriveBelow = row.field(0);
            markWritten();
        }
    }

    void add(RecordRange range, boolean uncopied) {
        Page page = pages.peekLast();
        if (page == null
                || page.id < redriveBelow
                || page.ranges.length == PAGE_RANGES * WIDTH
                || page.isUncopied() != uncopied) {
            page = new Page(page == null ? 0 : page.id + 1, new long[0]);
            pages.add(page);
        }
        long[] added = Page.fieldsOf(range, uncopied);
        page.ranges = Arrays.copyOf(page.ranges, page.ranges.length + WIDTH);
        System.arraycopy(added, 0, page.ranges, page.ranges.length - WIDTH, WIDTH);
        changes.put(page);
    }

    /** Starts to redrive all records, and returns the number of those that were not being redriven yet. */
    long redrive() {
        long records = records(false);
        if (records > 0) {
            redriveBelow = pages.getLast().id + 1;
            changes.put(this);
        }
        return records;
    }

    boolean isRedriving() {
        return redriveBelow > 0;
    }

    /** Returns the oldest pages that are being redriven. They no longer grow. */
    List<Page> redriving(int maxPages) {
        return pages.stream()
                .limit(maxPages)
                .filter(page -> page.id < redriveBelow)
                .toList();
    }

    boolean isOldest(Page page) {
        return pages.peek() == page;
    }

    /** Removes the oldest page, and returns its records. */
    Stream<RecordRange> takeOldest() {
        Page page = pages.remove();
        changes.remove(page);
        if (page.id + 1 == redriveBelow) {
            redriveBelow = 0;
            changes.remove(this);
        }
        return page.ranges();
    }

    /** Forgets the oldest copied records until the rest fit. Returns whether it forgot any. A redrive in progress loses nothing. */
    boolean shrinkTo(long maxBytes) {
        int before = pages.size();
        Page newest = pages.peekLast();
        for (Iterator<Page> each = pages.iterator(); each.hasNext() && heapBytes() > maxBytes && !isRedriving(); ) {
            Page page = each.next();
            if (page.id != newest.id && !page.isUncopied()) {
                each.remove();
                changes.remove(page);
            }
        }
        return pages.size() < before;
    }

    /** Forgets the records that the log no longer has, and returns their number. */
    long onDeleted(DeletedOffsets deleted) {
        long forgotten = 0;
        long below = 0;
        for (Page page : pages) {
            long records = page.trim(deleted);
            forgotten += records;
            if (page.ranges.length == 0) {
                changes.remove(page);
                continue;
            }
            if (records > 0) {
                changes.put(page);
            }
            below = page.id < redriveBelow ? page.id + 1 : below;
        }
        pages.removeIf(page -> page.ranges.length == 0);
        if (below != redriveBelow) {
            redriveBelow = below;
            if (isRedriving()) {
                changes.put(this);
            } else {
                changes.remove(this);
            }
        }
        return forgotten;
    }

    Stream<RecordRange> ranges() {
        return pages.stream().flatMap(Page::ranges);
    }

    /** Returns the lowest offset of all records or of the uncopied ones, or {@link Long#MAX_VALUE} if there are none. */
    long firstOffset(boolean all) {
        long first = Long.MAX_VALUE;
        for (Page page : pages) {
            for (int at = 0; at < page.ranges.length && (all || page.isUncopied()); at += WIDTH) {
                first = Math.min(first, page.ranges[at]);
            }
        }
        return first;
    }

    long copiedHeapBytes() {
        return PAGE_BYTES * pages.stream().filter(page -> !page.isUncopied()).count();
    }

    /** Counts the records that are, or are not, being redriven. */
    long records(boolean redriven) {
        return pages.stream()
                .filter(page -> (page.id < redriveBelow) == redriven)
                .mapToLong(Page::records)
                .sum();
    }

    void snapshot(Consumer<Stored> parts) {
        pages.forEach(parts);
        if (isRedriving()) {
            parts.accept(this);
        }
    }

    long heapBytes() {
        return (long) PAGE_BYTES * pages.size();
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.REDRIVE, 0, fields);
    }

    @Override
    protected long[] fields() {
        return new long[] {redriveBelow};
    }
}
