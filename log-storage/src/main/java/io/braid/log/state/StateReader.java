package io.braid.log.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a set of runs, and keeps them open until it is closed. Lookups by ascending key cost about as much as a scan.
 * Owned by one thread; blocks.
 */
public final class StateReader implements AutoCloseable {
    private final StateRuns runs;
    private final RunCursor[] cursors;
    private final StateKey prefix = new StateKey();
    private boolean closed;

    StateReader(StateRuns runs, int maxReadAhead, boolean mayBlock) {
        this.runs = runs;
        this.cursors = new RunCursor[runs.size()];
        Arrays.setAll(cursors, i -> new RunCursor(runs.get(i), maxReadAhead, mayBlock));
    }

    /** Returns the value of a key, or null. The value is valid until the next call. Ends any scan. */
    public StateValue get(StateKey key) throws IOException {
        long hash = key.hash();
        for (int i = 0; i < cursors.length; i++) {
            if (cursors[i].find(key, hash)) {
                return cursors[i].value();
            }
            if (deletesPrefix(i, key)) {
                return null;
            }
        }
        return null;
    }

    private boolean deletesPrefix(int run, StateKey key) throws IOException {
        return runs.get(run).hasDeletedPrefixes()
                && cursors[run].find(prefix.set(key.part(0), key.part(1), 0, 0), prefix.hash());
    }

    /** Returns the entries from a key on, including deletions. Valid until the next lookup or scan. */
    public StateSource scan(StateKey from) throws IOException {
        return scan(List.of(), from, cursors.length);
    }

    /** Like {@link #scan(StateKey)}, with changes that are newer than all runs. Changes before the key appear too. */
    public StateSource scan(StateSource changes, StateKey from) throws IOException {
        return scan(List.of(changes), from, cursors.length);
    }

    /** Merges newer sources with the newest {@code count} runs. */
    StateSource scan(List<StateSource> newer, StateKey from, int count) throws IOException {
        List<StateSource> sources = new ArrayList<>(newer);
        int deletedBy = Integer.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            if (deletedBy == Integer.MAX_VALUE && !from.isPrefix() && deletesPrefix(i, from)) {
                deletedBy = sources.size();
            }
            cursors[i].seek(from);
            sources.add(cursors[i]);
        }
        return new MergedSource(sources, from, deletedBy);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            runs.release();
        }
    }
}
