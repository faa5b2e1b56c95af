package io.braid.broker.queue.store;

import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a queue that differ from their stored rows. A part that is created and removed between two writes costs no
 * row. Owned by the shard thread.
 */
public final class Changes {
    private static final long[] NO_FIELDS = {};

    /** Replaced at each write, because references are much cheaper to store into a young object than into an old one. */
    private List<Stored> parts = new ArrayList<>();

    public void put(Stored part) {
        part.removed = false;
        mark(part);
    }

    public void remove(Stored part) {
        part.removed = true;
        if (part.written) {
            mark(part);
        }
    }

    private void mark(Stored part) {
        if (!part.changed) {
            part.changed = true;
            parts.add(part);
        }
    }

    public int size() {
        return parts.size();
    }

    /** Moves the changes to a list of rows. Deletions come first, because a new part may have the key of a removed one. */
    public void drainTo(List<Row> rows) {
        List<Row> puts = new ArrayList<>(size());
        for (Stored part : parts) {
            if (!part.removed) {
                puts.add(part.toRow());
            } else if (part.written) {
                rows.add(part.row(NO_FIELDS));
            }
            part.written = !part.removed;
            part.changed = false;
        }
        rows.addAll(puts);
        parts = new ArrayList<>();
    }
}
