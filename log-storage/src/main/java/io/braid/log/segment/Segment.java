package io.braid.log.segment;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.files.LogFiles;
import io.braid.log.index.ActiveIndex;
import io.braid.log.index.ActiveIndexView;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.Ordinals;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentInfo;
import io.braid.log.rows.RowCursor;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionTableSnapshot;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One file of the log. A segment is <em>active</em> while entries are appended, <em>rolled</em> when it is complete but
 * indexed only in memory, and <em>sealed</em> once its index file exists.
 *
 * <p>The shard thread owns the mutable state of an active segment, and rolling freezes it. Sealing, on a background
 * thread, only sets the index and renames the file.
 */
public final class Segment {
    private static final int MAX_FAILED_MERGES = 3;

    private static final long NO_CRC = -1;

    private final int ordinal;
    private final int lastOrdinal;

    private final long firstLsn;
    private final SegmentFile file;

    private long endLsn;
    private long endPosition;
    private long firstAppendMs;

    /** The in-memory index of an unsealed segment. */
    private ActiveIndex rows;

    /** The clock that dates the writes of an unsealed segment. */
    private NodeClock clock;

    /** The directory entry that was live at the last {@link #holdsLive} check, or null. */
    private DirectoryEntry liveWitness;

    /** Whether the segment is an input of a running merge. Set by the shard thread. */
    private volatile boolean merging;

    /** Whether a merge found the segment corrupt. Set by the shard thread. */
    private volatile boolean corrupt;

    private final AtomicInteger failedMerges = new AtomicInteger();

    /** The CRC32C of a sealed segment's verified file, or {@link #NO_CRC} until it is first needed. */
    private volatile long fileCrc = NO_CRC;

    /** Whether the index was rebuilt from a corrupt file, and therefore omits batches. */
    private volatile boolean incomplete;

    private volatile boolean holes;
    private volatile boolean entriesGivenUp;
    private volatile long deletedByMs = Long.MAX_VALUE;
    private volatile InMemory inMemory;
    private volatile SegmentInfo info;
    private volatile SegmentIndex index;
    private volatile IndexHealth indexHealth = IndexHealth.GOOD;
    /** Replaced corrupt indexes, kept open because lookups may still be using them. */
    private final List<SegmentIndex> oldIndexes = new ArrayList<>();

    /** Null unless the segment must be rewritten or deleted now. */
    private volatile BatchFilter erasure;

    private volatile boolean absorbed;
    private volatile boolean replaced;
    private volatile boolean deleted;
    private volatile boolean dropped;

    /** The state of a sealed segment's index file. */
    public enum IndexHealth {
        GOOD,
        /** A lookup found corruption, and the index will be rebuilt. */
        CORRUPT
    }

    /** The state that a rolled segment keeps until its index file is written. */
    public record InMemory(ActiveIndexView rows, PartitionTableSnapshot partitions) {}

    private Segment(int ordinal, int lastOrdinal, long firstLsn, SegmentFile file) {
        this.ordinal = ordinal;
        this.lastOrdinal = lastOrdinal;
        this.firstLsn = firstLsn;
        this.file = file;
        this.endLsn = firstLsn;
    }

    /** Creates a segment that is or will be indexed in memory. */
    public static Segment unindexed(int ordinal, long firstLsn, SegmentFile file, NodeClock clock) {
        Segment segment = new Segment(ordinal, ordinal, firstLsn, file);
        segment.rows = new ActiveIndex(ordinal);
        segment.clock = clock;
        return segment;
    }

    public static Segment sealed(SegmentInfo info, SegmentFile file) {
        Segment segment = new Segment(info.firstSegment(), info.lastSegment(), info.firstLsn(), file);
        segment.endLsn = info.endLsn();
        segment.endPosition = info.endPosition();
        segment.info = info;
        return segment;
    }

    /** Returns the segment's sequence number in the log. A merged segment returns the first ordinal that it covers. */
    public int ordinal() {
        return ordinal;
    }

    /** Returns the last ordinal covered, inclusive. It exceeds {@link #ordinal} in a merged segment. */
    public int lastOrdinal() {
        return lastOrdinal;
    }

    public long firstLsn() {
        return firstLsn;
    }

    /** Returns the exclusive end LSN. */
    public long endLsn() {
        return endLsn;
    }

    /** Returns the end position of the last entry in the file. */
    public long endPosition() {
        return endPosition;
    }

    /** Sets the end LSN and end position. Must be called on the shard thread. */
    public void endsAt(long lsn, long position) {
        endLsn = lsn;
        endPosition = position;
    }

    public SegmentFile file() {
        return file;
    }

    /**
     * Retains the file, which the caller must release.
     *
     * @throws SegmentDeletedException if the file is closed
     */
    public SegmentFile retainFile() throws SegmentDeletedException {
        if (!file.tryRetain()) {
            throw deleted();
        }
        return file;
    }

    /**
     * Returns the mapping of a sealed segment's retained file, which covers nothing if the file is truncated. The JVM reports an access
     * beyond a file's end only later, in unrelated code.
     */
    public FileMapping mapping() throws IOException {
        return file.isLocal() && file.reader().size() >= endPosition ? file.mapping() : FileMapping.NONE;
    }

    /** Returns the in-memory index of an unsealed segment. */
    public ActiveIndex rows() {
        return rows;
    }

    /** Returns the wall-clock time of the first append. */
    public long firstAppendMs() {
        return firstAppendMs;
    }

    public void firstAppendMs(long nowMs) {
        firstAppendMs = nowMs;
    }

    /** Returns whether the segment is being merged, in which case only the merge may delete it. */
    public boolean isMerging() {
        return merging;
    }

    /** Sets whether the segment is being merged. Must be called on the shard thread. */
    public void merging(boolean isMerged) {
        merging = isMerged;
    }

    /** Returns whether the segment has a corrupt entry, which excludes it from merging. */
    public boolean isCorrupt() {
        return corrupt;
    }

    /** Marks the segment as corrupt. Must be called on the shard thread. */
    public void onCorrupt() {
        failedMerges.incrementAndGet();
        corrupt = true;
    }

    /**
     * Allows merges again, after the file was found intact. A failed merge may have read the file before its repair, or
     * received a wrong byte once. It may also have a cause that no check finds, so an unrepaired file gets few attempts. Any thread.
     */
    public void onIntact(boolean repaired) {
        if (repaired) {
            failedMerges.set(0);
        }
        if (failedMerges.get() < MAX_FAILED_MERGES) {
            corrupt = false;
        }
    }

    /** Returns whether the file is known to lack entries. Any thread. */
    public boolean hasHoles() {
        return holes || incomplete;
    }

    public void hasHoles(boolean lacksEntries) {
        holes = lacksEntries;
    }

    /** Returns whether fillers have replaced entries. Only the manifest names their offsets, so no replica may receive them alone. */
    public boolean hasGivenUpEntries() {
        return entriesGivenUp;
    }

    public void onEntriesGivenUp() {
        entriesGivenUp = true;
    }

    /** Returns whether the index omits batches that were lost. */
    public boolean isIncomplete() {
        return incomplete;
    }

    public void onIncomplete() {
        incomplete = true;
        file.suspect();
    }

    /** Requires the segment to be rewritten through a filter, or deleted, however little space that frees. Any thread. */
    public void erase(BatchFilter filter) {
        erasure = filter;
    }

    public void cancelErasure() {
        erasure = null;
    }

    public boolean awaitsErasure() {
        return erasure != null;
    }

    /** Returns the filter that every rewrite must apply to the segment's batches. */
    public BatchFilter filter() {
        return Objects.requireNonNullElse(erasure, BatchFilter.NONE);
    }

    /** Returns the time by which retention is expected to delete all of the data, or {@code Long.MAX_VALUE}. */
    public long deletedByMs() {
        return deletedByMs;
    }

    public void deletedByMs(long timeMs) {
        deletedByMs = timeMs;
    }

    /** Tests whether a partition's batches in a segment are still readable. */
    public interface LiveTest {
        boolean isLive(DirectoryEntry entry) throws IOException;
    }

    /**
     * Returns whether a sealed segment has any live data. Checks the last known live partition first. Blocks; used by
     * one background thread at a time.
     */
    public boolean holdsLive(LiveTest test) throws IOException {
        if (absorbed) {
            return false;
        }
        // The lost batches of an incomplete segment may be live, and deleting it would hide their loss.
        if (incomplete || (liveWitness != null && test.isLive(liveWitness))) {
            return true;
        }
        liveWitness = null;
        index().forEach(entry -> {
            liveWitness = test.isLive(entry) ? entry : null;
            return liveWitness == null;
        });
        return liveWitness != null;
    }

    /** Records that an installed run holds all live batches of this compacted segment, which saves checking each. */
    public void onAbsorbed() {
        absorbed = true;
    }

    /** Freezes the segment. {@code partitions} must be taken before the first append to the next segment. */
    public void roll(PartitionTableSnapshot partitions) {
        inMemory = new InMemory(rows.view(), partitions);
    }

    /** Marks the index file as written. Existing views of the in-memory index remain valid. */
    public void seal(SegmentInfo written) {
        info = written;
        inMemory = null;
        rows = null;
    }

    public boolean isSealed() {
        return info != null;
    }

    /** Returns the metadata from the index file, or null if the segment is not sealed. */
    public SegmentInfo info() {
        return info;
    }

    /** Returns whether the segment holds sorted batches instead of entries. */
    public boolean isSorted() {
        return info != null && info.rewrite() > 0;
    }

    /** Returns whether compaction wrote the segment, which then covers a range of partitions instead of LSNs. */
    public boolean isCompacted() {
        return ordinal >= SegmentManifest.FIRST_COMPACTED;
    }

    /** Returns whether the segment is an object in the archive, which only the leader may delete. */
    public boolean isArchived() {
        return Ordinals.isArchived(ordinal);
    }

    /** Returns the in-memory state of a rolled segment, or null if the segment is active or sealed. */
    public InMemory inMemory() {
        return inMemory;
    }

    /** Returns whether the data starting at a position may be absent from the page cache. Any thread. */
    public boolean mayBeCold(long position) {
        return isSealed() || !file.recent().covers(position, clock.nowNs());
    }

    /** Returns whether the recent writes of an unsealed segment are being read, according to {@link #mayBeCold}. */
    public boolean hasRecentReaders() {
        return file.recent().hasReaders(clock.nowNs());
    }

    /** Returns the index of a sealed segment, opening it on first use. Any thread; blocks. */
    public SegmentIndex index() throws IOException {
        SegmentIndex open = index;
        if (open != null) {
            return open;
        }
        RowCursor.requireBlocking();
        return openIndex();
    }

    /** Like {@link #index}, but returns empty if the segment was deleted, and not merely replaced or closed. */
    Optional<SegmentIndex> indexUnlessDeleted() throws IOException {
        try {
            return Optional.of(index());
        } catch (SegmentDeletedException e) {
            if (deleted) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private synchronized SegmentIndex openIndex() throws IOException {
        if (dropped) {
            throw deleted();
        }
        if (index == null) {
            Path path = file.path();
            try {
                index = IndexFile.open(file.store(), path, this::onIndexCorrupt);
            } catch (NoSuchFileException e) {
                onIndexCorrupt();
                throw new CorruptIndexException("the index of " + path + " is missing");
            }
        }
        return index;
    }

    /** Has the index rebuilt. Any thread. */
    public void onIndexCorrupt() {
        indexHealth = IndexHealth.CORRUPT;
    }

    public IndexHealth indexHealth() {
        return indexHealth;
    }

    /** Switches later lookups to the rebuilt index file. */
    public synchronized void onIndexRebuilt() {
        if (index != null) {
            oldIndexes.add(index);
            index = null;
        }
        indexHealth = IndexHealth.GOOD;
    }

    public SegmentDeletedException deleted() {
        return new SegmentDeletedException(
                "segment " + ordinal + (replaced ? " was merged" : deleted ? " was deleted" : " was closed"));
    }

    public void forgetFileCrc() {
        fileCrc = NO_CRC;
    }

    public OptionalInt fileCrc() {
        long crc = fileCrc;
        return crc == NO_CRC ? OptionalInt.empty() : OptionalInt.of((int) crc);
    }

    public void fileCrc(int crc32c) {
        fileCrc = Integer.toUnsignedLong(crc32c);
    }

    /** Releases the files. Readers that have retained them can continue. */
    public synchronized void close() throws IOException {
        if (!dropped) {
            dropped = true;
            file.release();
            if (index != null) {
                SegmentIndex closed = index;
                index = null; // later callers get a SegmentDeletedException
                closed.close();
            }
            for (SegmentIndex old : oldIndexes) {
                old.close();
            }
        }
    }

    /**
     * Like {@link #close}, for a segment that has been replaced. Readers that have not retained the file must repeat
     * their lookup.
     */
    public void closeReplaced() throws IOException {
        replaced = true;
        close();
    }

    /** Returns whether the segment was deleted as dead. It may still be in the segment list for a moment. */
    public boolean isDeleted() {
        return deleted;
    }

    public boolean isDropped() {
        return dropped;
    }

    /**
     * Deletes both files. The index is deleted first: after a crash, a segment without an index is reindexed and
     * deleted again, whereas an index without a segment indicates data loss.
     */
    public void delete() throws IOException {
        deleted = true;
        close();
        Files.deleteIfExists(LogFiles.index(file.path()));
        Files.deleteIfExists(file.path());
    }
}
