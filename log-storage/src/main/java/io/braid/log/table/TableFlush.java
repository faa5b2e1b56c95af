package io.braid.log.table;

import io.braid.log.state.RunStore;
import io.braid.log.state.StateBudget;
import io.braid.log.state.StateRuns;
import java.io.IOException;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Writes the changes of a log's tables to a run. The shard thread creates it with {@link LogTables#flush}, any thread
 * calls {@link #write}, and the shard thread passes it to {@link LogTables#install} or calls {@link #discard}.
 */
public final class TableFlush {
    final TableSnapshot tables;
    final int firstUnindexedSegment;
    private final StateBudget budget;
    private final long changedProducers;
    final long deletedEntries;
    private StateRuns written;

    TableFlush(
            TableSnapshot tables,
            int firstUnindexedSegment,
            StateBudget budget,
            long changedProducers,
            long deletedEntries) {
        this.tables = tables;
        this.firstUnindexedSegment = firstUnindexedSegment;
        this.budget = budget;
        this.changedProducers = changedProducers;
        this.deletedEntries = deletedEntries;
    }

    public TableSnapshot tables() {
        return tables;
    }

    /**
     * Writes and fsyncs the run, unless nothing has changed. Blocks.
     *
     * @param newestBelow returns a cached row's newest segment below the first unindexed one, or -1; called only for
     *     rows with newer batches (see IndexSnapshot.newestBelow)
     */
    public void write(RunStore store, IntUnaryOperator newestBelow) throws IOException {
        UnflushedEntries changes = new UnflushedEntries(tables, row -> {
            int newest = tables.cached().newestSegment(row);
            return newest < firstUnindexedSegment ? newest : newestBelow.applyAsInt(row);
        });
        StateRuns.Filter filter =
                StateEntries.withoutProducersBefore(tables.producers().expiredBeforeMs());
        StateRuns before = tables.stored().runs();
        written = changes.size() == 0 && !before.isSmall()
                ? before.share()
                : before.with(changes, changes.size() + changedProducers, deletedEntries, filter, store, budget);
    }

    /** Returns the ids of the runs that the tables used when the flush started. */
    public List<Long> runsBefore() {
        return tables.stored().runs().ids();
    }

    /** Returns the runs that hold the entire snapshot, or null if they have not been written. */
    public StateRuns written() {
        return written;
    }

    /** Closes the written runs. The changes remain in the tables, and the next flush writes them. */
    public void discard() {
        if (written != null) {
            written.release();
            written = null;
        }
    }
}
