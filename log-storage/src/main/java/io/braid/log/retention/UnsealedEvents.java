package io.braid.log.retention;

import io.braid.log.index.ActiveIndexView;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.index.MergedKeys;
import io.braid.log.rows.RowSort;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTableSnapshot;
import java.util.List;
import org.agrona.collections.IntArrayList;

/**
 * Like {@link SealedEvents}, for the batches that are indexed in memory. Also finds the shortest retention time in the
 * active segment. Does no work if nothing has been appended and nothing is due. Used by one thread at a time.
 */
final class UnsealedEvents implements MergedKeys.Source {
    /**
     * The state after a check.
     *
     * @param segment the newest segment that was checked
     * @param rows the number of its batches that were checked
     * @param dueMs none of the checked batches expires until after this time
     * @param shortestMs the shortest {@code retention.ms} in that segment
     */
    record Checked(int segment, int rows, long dueMs, long shortestMs) {
        static final Checked NOTHING = new Checked(-1, 0, Long.MAX_VALUE, Long.MAX_VALUE);

        boolean covers(int inSegment, int row) {
            return inSegment < segment || (inSegment == segment && row < rows);
        }
    }

    private final PartitionTableSnapshot partitions;
    private final IndexSnapshot index;
    private final SettingsLookup settings;
    private final Checked before;
    private final boolean due;
    private final ExpiryWindow ofChecked;
    private final ExpiryWindow ofNew;
    private final IntArrayList found = new IntArrayList();
    private final Checked after;
    private final int[] sorted;
    private long shortestMs = Long.MAX_VALUE;
    private boolean sawUnknownTopic;
    private int next;

    /**
     * Finds the partitions.
     *
     * @param checkedMs the time of the check that resulted in {@code before}
     */
    UnsealedEvents(PartitionRetention.View log, SettingsLookup settings, Checked before, long checkedMs, long nowMs) {
        List<Segment> all = log.segments().all();
        int firstSegment = log.firstUnsealed();
        int lastSegment = all.isEmpty() ? -1 : all.get(all.size() - 1).lastOrdinal();
        this.partitions = log.tables().cached();
        this.index = log.index();
        this.settings = settings;
        this.before = before;
        this.due = before.dueMs() < nowMs;
        this.ofChecked = new ExpiryWindow(checkedMs, nowMs);
        this.ofNew = new ExpiryWindow(Long.MIN_VALUE, nowMs);
        int rows = index.inMemory(lastSegment).map(ActiveIndexView::rows).orElse(0);
        if (firstSegment <= lastSegment && (due || !before.covers(lastSegment, rows - 1))) {
            partitions.forEach(row -> visit(row, firstSegment, lastSegment));
        }
        this.sorted = found.toIntArray();
        RowSort.sort(sorted, partitions::compare);
        shortestMs = Math.min(shortestMs, before.segment() == lastSegment ? before.shortestMs() : Long.MAX_VALUE);
        long dueMs = Math.min(ofNew.dueMs(), due ? ofChecked.dueMs() : before.dueMs());
        this.after = sawUnknownTopic ? Checked.NOTHING : new Checked(lastSegment, rows, dueMs, shortestMs);
    }

    private void visit(int row, int firstSegment, int lastSegment) {
        int segment = partitions.newestSegment(row);
        int head = partitions.newestActiveRow(row);
        if (segment < firstSegment || (!due && before.covers(segment, head))) {
            return;
        }
        Retention retention = settings.of(partitions.topicIdMsb(row), partitions.topicIdLsb(row));
        sawUnknownTopic |= retention.equals(Retention.UNKNOWN);
        if (retention.endsByTime() && segment == lastSegment) {
            shortestMs = Math.min(shortestMs, retention.ms());
        }
        boolean bySize = retention.endsBySize() && !before.covers(segment, head);
        if ((retention.endsByTime() && hasExpiredBatch(segment, head, firstSegment, retention)) || bySize) {
            found.addInt(row);
        }
    }

    private boolean hasExpiredBatch(int newestSegment, int newestRow, int firstSegment, Retention retention) {
        boolean expired = false;
        int head = newestRow;
        for (int segment = newestSegment; segment >= firstSegment; ) {
            ActiveIndexView view = index.inMemory(segment).orElseThrow();
            int oldest = head;
            for (int row = head; row >= 0; row = view.previous(row)) {
                long newestMs = ExpiryWindow.newestMs(view.maxTimestamp(row), view.sizeBytes(row), Long.MAX_VALUE);
                expired |= (before.covers(segment, row) ? ofChecked : ofNew).includes(newestMs, newestMs, retention);
                oldest = row;
            }
            segment = view.previousSegment(oldest);
            head = view.previousSegmentRow(oldest);
        }
        return expired;
    }

    /** Returns the shortest {@code retention.ms} in the newest segment, or {@code Long.MAX_VALUE}. */
    long shortestMs() {
        return shortestMs;
    }

    Checked checked() {
        return after;
    }

    @Override
    public PartitionKey next() {
        return next == sorted.length ? null : PartitionKey.of(partitions, sorted[next++]);
    }
}
