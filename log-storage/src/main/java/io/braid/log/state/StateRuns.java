package io.braid.log.state;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The runs that together hold some state, newest first. The newest entry of a key is its value. {@link #with} adds
 * changes and merges runs of similar size, so there are logarithmically many runs, and each entry is rewritten
 * logarithmically often.
 *
 * <p>Immutable and thread-safe. Whoever opens or creates a set must {@link #release} it.
 */
public final class StateRuns {
    public static final StateRuns NONE = new StateRuns(List.of());

    /** A new run absorbs the next older one unless that has more than this many times its entries. */
    private static final int GROWTH = 2;

    /** Runs up to this size are always absorbed, so that a small state is one file that no checkpoints share. */
    private static final int SMALL_ENTRIES = 1024;

    /** Runs up to this size are verified when they are opened; larger ones, as they are read. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int SCAN_READ_AHEAD = 64 << 10;
    private static final int LOOKUP_READ_AHEAD = 4 << 10;

    private final List<StateRun> runs;

    private StateRuns(List<StateRun> runs) {
        this.runs = List.copyOf(runs);
    }

    /** Decides which entries a merge keeps. */
    @FunctionalInterface
    public interface Filter {
        /** Returns false to delete the key. */
        boolean keeps(StateKey key, StateValue value);
    }

    /** Opens runs by their ids, newest first. Blocks. */
    public static StateRuns open(RunStore store, List<Long> ids, StateBudget budget) throws IOException {
        List<StateRun> opened = new ArrayList<>();
        try {
            for (long id : ids) {
                StateRun run = StateRun.open(store, id, budget.indexes());
                opened.add(run);
                if (run.fileBytes() <= SMALL_BYTES) {
                    verify(run);
                }
            }
            return new StateRuns(opened);
        } catch (IOException | RuntimeException e) {
            opened.forEach(StateRun::release);
            throw e;
        }
    }

    /** Receives the entries of a new run by ascending key. */
    @FunctionalInterface
    public interface Appender {
        void add(StateKey key, StateValue value) throws IOException;
    }

    /** Provides the entries of a new run. */
    @FunctionalInterface
    public interface Contents {
        void writeTo(Appender out) throws IOException;
    }

    /** Writes a set of one run, for an owner that merges its runs itself. Blocks. */
    public static StateRuns write(RunStore store, StateBudget budget, Contents contents) throws IOException {
        long id = store.create((runId, out) -> {
            RunWriter writer = new RunWriter(runId, out);
            contents.writeTo(writer::add);
            writer.finish(0);
        });
        return new StateRuns(List.of(StateRun.open(store, id, budget.indexes())));
    }

    /** Reads the indexes of all groups into the cache, so that {@link #nonBlockingLookups} succeed. Blocks. */
    public void cacheIndexes() throws IOException {
        for (StateRun run : runs) {
            for (int group = 0; group < run.groups(); group++) {
                run.index(group, true);
            }
        }
    }

    /**
     * Verifies the files of runs without using or changing any cache. Blocks.
     *
     * @param files opens the files
     */
    public static void verify(RunFiles store, SegmentStore files, List<Long> ids) throws IOException {
        RunStore reading = new RunStore() {
            @Override
            public long create(RunStore.Contents contents) throws IOException {
                return store.create(contents);
            }

            @Override
            public RangeReader open(long id) throws IOException {
                return files.open(store.file(id));
            }

            @Override
            public CorruptStateException onCorrupt(long id, String reason) {
                return store.onCorrupt(id, reason);
            }
        };
        StateRuns opened = open(reading, ids, new StateBudget(0));
        try {
            opened.verify();
        } finally {
            opened.release();
        }
    }

    /** Reads every run and verifies its checksums. Blocks. */
    public void verify() throws IOException {
        for (StateRun run : runs) {
            verify(run);
        }
    }

    private static void verify(StateRun run) throws IOException {
        RunCursor cursor = new RunCursor(run, SCAN_READ_AHEAD, true);
        cursor.seek(new StateKey());
        while (cursor.next()) {}
    }

    /** Returns the ids of the runs, newest first. */
    public List<Long> ids() {
        return runs.stream().map(StateRun::id).toList();
    }

    public int size() {
        return runs.size();
    }

    public long fileBytes() {
        return runs.stream().mapToLong(StateRun::fileBytes).sum();
    }

    /** Returns whether any change would rewrite all runs. */
    public boolean isSmall() {
        return runs.stream().allMatch(run -> run.entries() <= SMALL_ENTRIES);
    }

    /** Returns an equal set for another owner, who must release it too. */
    public StateRuns share() throws SegmentDeletedException {
        retain();
        return new StateRuns(runs);
    }

    StateRun get(int index) {
        return runs.get(index);
    }

    /** Returns false if the cached filters show that no run has the key, so that a lookup need not read a file. */
    public boolean mayContain(StateKey key) {
        long hash = key.hash();
        for (int i = runs.size() - 1; i >= 0; i--) { // The oldest run is the largest, and most likely to have the key.
            if (runs.get(i).mayContain(key, hash)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Opens a reader for scans and ascending lookups. Does not block.
     *
     * @throws SegmentDeletedException if the runs have been closed; retry with the current ones
     */
    public StateReader reader() throws SegmentDeletedException {
        retain();
        return new StateReader(this, SCAN_READ_AHEAD, true);
    }

    /** Like {@link #reader}, with small buffers, for scattered lookups. */
    public StateReader lookups() throws SegmentDeletedException {
        retain();
        return new StateReader(this, LOOKUP_READ_AHEAD, true);
    }

    /** Like {@link #lookups}, but a lookup throws an {@link IOException} unless memory and the page cache suffice. */
    public StateReader nonBlockingLookups() throws SegmentDeletedException {
        retain();
        return new StateReader(this, LOOKUP_READ_AHEAD, false);
    }

    private void retain() throws SegmentDeletedException {
        for (int i = 0; i < runs.size(); i++) {
            if (!runs.get(i).tryRetain()) {
                runs.subList(0, i).forEach(StateRun::release);
                throw new SegmentDeletedException("the state was rewritten after the view was taken");
            }
        }
    }

    /**
     * Writes changes as a new run, and returns the resulting set. This set remains valid. Blocks.
     *
     * @param changed the approximate number of changes
     * @param deletedEntries the approximate number of entries that the deleted prefixes among the changes hide
     */
    public StateRuns with(
            StateSource changes, long changed, long deletedEntries, Filter filter, RunStore store, StateBudget budget)
            throws IOException {
        try (StateReader reader = reader()) {
            int absorbed = 0;
            long entries = changed;
            long hidden = deletedEntries;
            while (absorbed < size()
                    && get(absorbed).entries() <= Math.max(SMALL_ENTRIES, GROWTH * (entries + hidden))) {
                entries += get(absorbed).entries();
                hidden += get(absorbed++).deletedEntries();
            }
            boolean oldest = absorbed == size();
            long stillHidden = oldest ? 0 : hidden;
            StateSource merged = reader.scan(List.of(changes), new StateKey(), absorbed);
            long id = store.create((runId, out) -> {
                RunWriter writer = new RunWriter(runId, out);
                copy(merged, filter, oldest, writer);
                writer.finish(stillHidden);
            });
            List<StateRun> next = new ArrayList<>(List.of(StateRun.open(store, id, budget.indexes())));
            next.addAll(new StateRuns(runs.subList(absorbed, size())).share().runs);
            return new StateRuns(next);
        }
    }

    /** @param oldest whether no older run remains, in which case deletions have nothing to hide */
    private static void copy(StateSource source, Filter filter, boolean oldest, RunWriter writer) throws IOException {
        while (source.next()) {
            StateValue value = source.value();
            if (value != null && filter.keeps(source.key(), value)) {
                writer.add(source.key(), source.value());
            } else if (!oldest) {
                writer.add(source.key(), null);
            }
        }
    }

    /** Closes each run once no other set or reader uses it. */
    public void release() {
        runs.forEach(StateRun::release);
    }
}
