package io.braid.log.archive;

import io.braid.log.catalog.OpenArchive;
import io.braid.log.damage.LogDamage;
import io.braid.log.disk.IoTask;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.Compactor;
import io.braid.log.segment.Segment;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.EpochTable;
import java.io.IOException;
import java.util.List;

/** The operations that the archive needs from a log. Called on the shard thread unless a method says "any thread". */
public interface ArchivableLog {
    ArchiveMarks marks();

    /** Returns the replica's own segments. */
    List<Segment> segments();

    CompactionView view();

    /** Any thread. */
    LogDamage damage();

    long nextLsn();

    /** Returns a copy of the leader epochs. */
    EpochTable epochs();

    /** Returns the LSN below which entries are known to be committed. */
    long committedLsn();

    /** Returns a value that changes whenever data becomes dead. */
    long deaths();

    /** Returns the LSN below which recovery does not need the replica's own segments. */
    long replaceableLsn();

    /** Requests the checkpoint that raises {@link #replaceableLsn} to an LSN. */
    void requestCheckpoint(long lsn);

    /** Stops the replica's own merges and compaction for good. Returns false while one is still running. */
    boolean stopRewriting();

    /** Returns whether a snapshot forbids deleting files. */
    boolean isPinned();

    /** Switches readers to an archive, and returns the replica's own segments that it replaces. */
    List<Segment> install(OpenArchive archive, List<Compactor.Change> changes);

    /** Fsyncs all entries. Any thread. */
    void flush() throws IOException;

    /** Runs a task while no segment is sealed or deleted. Any thread. */
    void exclusively(IoTask task) throws IOException;

    /** Deletes the replica's own segments after {@link #install}. Must run {@link #exclusively}. */
    void delete(List<Segment> replaced) throws IOException;
}
