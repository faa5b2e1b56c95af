package io.braid.broker.group;

import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Visits the offsets of queued {@link OverflowOffsets} in bounded steps, for a sweep or for a snapshot of the log. Each
 * step reads the runs on another thread, and then adds the changes since. Owned by the core's thread.
 */
public final class OverflowScans {
    /** About 2,500 offsets, so that a step delays the appends of the shard's thread only briefly. */
    private static final int STEP_BYTES = 320 << 10;

    /** Receives the current value of each offset that exists when its step runs. */
    public interface Visitor {
        /** Visits the offsets of one step, and may remove them. */
        void visit(DecisionContext context, Step step);
    }

    /** Consecutive offsets of an overflow, and whether they start and end its scan. */
    public record Step(OverflowOffsets overflow, List<OffsetCommitted> offsets, boolean first, boolean last) {}

    /** The next key of each unfinished scan. The scans take turns. */
    private final Map<OverflowOffsets, OverflowKey> cursors = new LinkedHashMap<>();

    private boolean loading;

    /** Queues an overflow, unless it is already queued or being visited. */
    public void add(OverflowOffsets overflow) {
        cursors.putIfAbsent(overflow, OverflowKey.before(overflow.id()));
    }

    public boolean isFinished() {
        return cursors.isEmpty();
    }

    /** Returns whether {@link #poll} has a step to start. */
    public boolean isDue() {
        return !loading && !cursors.isEmpty();
    }

    public void poll(DecisionContext context, Visitor visitor) {
        if (!isDue() || context.stepBytes() <= 0) {
            return;
        }
        OverflowOffsets overflow = cursors.keySet().iterator().next();
        Window window = new Window(overflow, cursors.get(overflow));
        OffsetChanges unflushed = context.state().store().unflushed();
        OffsetReads reads = new OffsetReads(context.state().store());
        reads.finishWith(window::read);
        loading = true;
        reads.load(
                context,
                later -> {
                    loading = false;
                    unflushed.overflowLayers(window.from, window.end).forEach(window::overlay);
                    Step step = window.toStep();
                    cursors.remove(overflow);
                    if (!step.last()) {
                        cursors.put(overflow, window.end);
                    }
                    if (later.state().store().contains(overflow)) {
                        visitor.visit(later, step);
                    }
                },
                error -> {});
    }

    /** The values in a range of keys, whose end moves down to keep them within the size of a step. */
    private static final class Window {
        private final OverflowOffsets overflow;
        private final OverflowKey from;
        private final TreeMap<OverflowKey, byte[]> values = new TreeMap<>();
        private OverflowKey end;
        private long bytes;

        Window(OverflowOffsets overflow, OverflowKey from) {
            this.overflow = overflow;
            this.from = from;
            this.end = OverflowKey.before(overflow.id() + 1);
        }

        long read(StateReader reader) throws IOException {
            StateSource entries = reader.scan(from.encode(new StateKey()));
            boolean inside = true;
            while (inside && entries.next()) {
                inside = put(OverflowKey.of(entries.key()), OverflowValue.of(entries.value()));
            }
            return bytes;
        }

        void overlay(SortedMap<OverflowKey, byte[]> changes) {
            for (Map.Entry<OverflowKey, byte[]> change : changes.entrySet()) {
                if (!put(change.getKey(), change.getValue())) {
                    return;
                }
            }
        }

        /** Applies a change, or returns false if its key is past the end. */
        private boolean put(OverflowKey key, byte[] value) {
            if (key.compareTo(end) >= 0) {
                return false;
            }
            bytes += recordBytes(value)
                    - recordBytes(OverflowValue.exists(value) ? values.put(key, value) : values.remove(key));
            while (bytes > STEP_BYTES && values.size() > 1) {
                end = values.lastKey();
                bytes -= recordBytes(values.remove(end));
            }
            return true;
        }

        private int recordBytes(byte[] value) {
            return OverflowValue.exists(value)
                    ? CommitAdmission.RECORD_BYTES + overflow.groupId().length() + value.length
                    : 0;
        }

        Step toStep() {
            List<OffsetCommitted> offsets = new ArrayList<>(values.size());
            values.forEach((key, value) -> offsets.add(OverflowValue.decode(overflow.groupId(), key, value)));
            return new Step(
                    overflow,
                    offsets,
                    from.equals(OverflowKey.before(overflow.id())),
                    end.overflowId() > overflow.id());
        }
    }
}
