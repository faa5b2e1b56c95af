package io.braid.log.erase;

import io.braid.log.archive.LogArchive;
import io.braid.log.compact.CompactionBudget;
import io.braid.log.disk.IoTask;
import io.braid.log.merge.CompactionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The operations that erasure needs from a log. Called on the shard thread unless a method says "any thread". */
public interface ErasableLog {
    CompactionView view();

    /** Returns the records as of {@link #view}. */
    PartitionViews partitions();

    LogArchive archive();

    long committedLsn();

    /** Rolls the active segment if it starts below an LSN. */
    void sealBelow(long lsn);

    /** Requests the checkpoint and the scans that rewrite or delete the marked segments. */
    void onMarked(List<Segment> marked);

    /** Returns whether the next {@link #view} and the archive name every file with records, including unfinished files. */
    boolean isSettled();

    /** Returns the reason why a marked segment is not being rewritten, if it is known. */
    Optional<String> obstacle(Segment marked);

    /**
     * Removes erased data from the key index, once the segments are clean. Returns false if it must be called again. Any
     * thread; blocks.
     */
    boolean purgeKeyIndex(ErasedData erased, CompactionBudget budget) throws IOException;

    /** Runs a task unless the log has been closed, and delays its closing meanwhile. Any thread. */
    void whileOpen(IoTask task) throws IOException;
}
