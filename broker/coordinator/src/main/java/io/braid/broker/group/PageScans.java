package io.braid.broker.group;

import io.braid.broker.group.record.CommittedOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Visits the stored offsets of queued pages in bounded steps, for expiry or for a snapshot of the log. Each step loads
 * its values on another thread. Owned by the core's thread.
 */
public final class PageScans {
    /** About 3,500 offsets, so that a step delays the appends of the shard's thread only briefly. */
    private static final int STEP_BYTES = 256 << 10;

    /** Receives the current value of each offset that exists when its step runs. */
    public interface Visitor {
        /** Called before the first offset of a page. */
        default void onPageStart(OffsetPage page) {}

        /** Visits an offset, and may remove it. */
        void visit(DecisionContext context, StoredOffsets topic, OffsetPage page, int slot, CommittedOffset offset);
    }

    /** The slots of a page from {@code from} to just below {@code end}. */
    private record Range(StoredOffsets topic, OffsetPage page, int from, int end) {}

    private final Visitor visitor;
    private final ArrayDeque<Range> queue = new ArrayDeque<>();
    private final Set<OffsetPage> unfinished = new HashSet<>();
    private boolean loading;

    public PageScans(Visitor visitor) {
        this.visitor = visitor;
    }

    /** Queues a page, unless it is already queued or being visited. */
    public void add(StoredOffsets topic, OffsetPage page) {
        if (unfinished.add(page)) {
            queue.add(new Range(topic, page, 0, OffsetPage.SLOTS));
        }
    }

    public boolean isFinished() {
        return unfinished.isEmpty();
    }

    /** Returns whether {@link #poll} has a step to start. */
    public boolean isDue() {
        return !loading && !queue.isEmpty();
    }

    public void poll(DecisionContext context) {
        long room = Math.min(context.stepBytes(), STEP_BYTES);
        if (!isDue() || room <= 0) {
            return;
        }

        OffsetLookup lookup = new OffsetLookup(context.state().store(), true);
        List<Range> step = new ArrayList<>();
        while (room > 0 && !queue.isEmpty()) {
            Range range = queue.remove();
            OffsetPage page = range.page();
            int slot = page.next(range.from());
            for (; slot < OffsetPage.SLOTS && room > 0; slot = page.next(slot + 1)) {
                lookup.request(page.key(slot));
                room -= range.topic().recordBytes() + page.maxMetadataLength();
            }
            step.add(new Range(range.topic(), page, range.from(), slot));
            if (slot < OffsetPage.SLOTS) {
                queue.addFirst(new Range(range.topic(), page, slot, OffsetPage.SLOTS));
            }
        }

        loading = true;
        lookup.load(context, later -> visit(later, step, lookup), error -> {});
    }

    private void visit(DecisionContext context, List<Range> step, OffsetLookup lookup) {
        loading = false;
        for (Range range : step) {
            OffsetPage page = range.page();
            if (range.from() == 0) {
                visitor.onPageStart(page);
            }
            for (int slot = page.next(range.from()); slot < range.end(); slot = page.next(slot + 1)) {
                visitor.visit(context, range.topic(), page, slot, lookup.get(page.key(slot)));
            }
            if (range.end() == OffsetPage.SLOTS) {
                unfinished.remove(page);
            }
        }
    }
}
