package io.braid.broker.queue.read;

import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.view.OffsetSelection;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongArrayList;

/** The acquired records of one queue, and which of them a read has found. Used by one thread at a time. */
public final class Selection implements OffsetSelection {

    private final List<AcquiredRange> ranges;
    /** The first and last offset of each run of found records. */
    private final LongArrayList found = new LongArrayList();

    private long fullAt = Long.MAX_VALUE;
    private int index;

    /** @param ranges ascending */
    public Selection(List<AcquiredRange> ranges) {
        this.ranges = ranges;
    }

    /** Returns the index of the first range that ends at or after an offset. Successive offsets are close to each other. */
    private int seek(long offset) {
        while (index > 0 && ranges.get(index - 1).lastOffset() >= offset) {
            index--;
        }
        while (index < ranges.size() && ranges.get(index).lastOffset() < offset) {
            index++;
        }
        return index;
    }

    @Override
    public long ceiling(long offset) {
        int i = seek(offset);
        return i == ranges.size()
                ? Long.MAX_VALUE
                : Math.max(offset, ranges.get(i).firstOffset());
    }

    /** Returns the exclusive end of the ranges from a selected offset on that are at most {@code maxGap} apart. */
    long endOfRun(long offset, long maxGap) {
        int i = seek(offset);
        while (i + 1 < ranges.size()
                && ranges.get(i + 1).firstOffset() - ranges.get(i).lastOffset() <= maxGap) {
            i++;
        }
        return ranges.get(i).lastOffset() + 1;
    }

    long endOffset() {
        return ranges.get(ranges.size() - 1).lastOffset() + 1;
    }

    /** Counts the selected offsets between two offsets, both inclusive. */
    long count(long first, long last) {
        long count = 0;
        for (int i = seek(first); i < ranges.size() && ranges.get(i).firstOffset() <= last; i++) {
            count += Math.min(last, ranges.get(i).lastOffset())
                    - Math.max(first, ranges.get(i).firstOffset())
                    + 1;
        }
        return count;
    }

    @Override
    public void onFound(long firstOffset, long lastOffset) {
        if (!found.isEmpty() && found.getLong(found.size() - 1) + 1 >= firstOffset) {
            found.setLong(found.size() - 1, lastOffset);
        } else {
            found.addLong(firstOffset);
            found.addLong(lastOffset);
        }
    }

    /** Forgets the results of an unfinished read. */
    public Selection restart() {
        found.clear();
        fullAt = Long.MAX_VALUE;
        return this;
    }

    @Override
    public void onFull(long offset) {
        fullAt = offset;
    }

    /**
     * Returns the records to deliver.
     *
     * @param corrections receives a GAP for records that no longer exist, and a RETURN for those that were not read
     */
    public List<AcquiredRange> delivered(List<Acknowledgement> corrections) {
        List<AcquiredRange> delivered = new ArrayList<>(ranges.size());
        int run = 0;
        for (AcquiredRange range : ranges) {
            long next = range.firstOffset();
            long last = Math.min(range.lastOffset(), fullAt - 1);
            while (next <= last) {
                while (run < found.size() && found.getLong(run + 1) < next) {
                    run += 2;
                }
                long runStart = run < found.size() ? found.getLong(run) : Long.MAX_VALUE;
                long to = Math.min(last, runStart <= next ? found.getLong(run + 1) : runStart - 1);
                if (runStart <= next) {
                    boolean entire = next == range.firstOffset() && to == range.lastOffset();
                    delivered.add(entire ? range : new AcquiredRange(next, to, range.deliveryCount()));
                } else {
                    corrections.add(new Acknowledgement(next, to, Acknowledgement.Type.GAP));
                }
                next = to + 1;
            }
            if (next <= range.lastOffset()) {
                corrections.add(new Acknowledgement(next, range.lastOffset(), Acknowledgement.Type.RETURN));
            }
        }
        return delivered;
    }
}
