package io.braid.broker.shard.read;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The {@link ViewMark} of each recently used view of one shard, for one leader epoch. Thread-safe. */
public final class ViewMarks {
    static final int MAX_VIEWS = 512;

    private final Map<Uuid, ViewMark> marks = new LinkedHashMap<>(16, 0.75f, true);
    private final ReaderTrails trails = new ReaderTrails();
    private long unknownBelow;

    /**
     * Creates an empty cache.
     *
     * @param epochStartOffset the first offset of the leader epoch; earlier leaders may have reported end offsets
     *     up to it
     */
    public ViewMarks(long epochStartOffset) {
        this.unknownBelow = epochStartOffset;
    }

    public synchronized ViewMark of(Uuid viewId) {
        ViewMark mark = marks.computeIfAbsent(viewId, id -> new ViewMark(unknownBelow));
        if (marks.size() > MAX_VIEWS) {
            Iterator<ViewMark> eldest = marks.values().iterator();
            unknownBelow = Math.max(unknownBelow, eldest.next().end().offset());
            eldest.remove();
        }
        return mark;
    }

    public ReaderTrails trails() {
        return trails;
    }
}
